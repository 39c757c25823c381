import { describe, expect, it } from 'vitest';
import { toStepNode } from '../../../../source/domain/cluster/nodes/node.ts';
import {
  groupByRootCause,
  markUnseenStarts,
  withoutRefutedStart,
} from '../../../../source/domain/doctor/causes/causes.ts';
import type { DiagnosedNode } from '../../../../source/domain/doctor/diagnosed-node.ts';
import { withoutUntimelyBootstrap } from '../../../../source/domain/doctor/etcd/etcd-member.ts';
import type { DoctorFinding } from '../../../../source/domain/doctor/finding.ts';
import { completeFinding } from '../../../../source/domain/doctor/finding.ts';
import { commandsOf } from '../../../helpers/advice.ts';
import { about, ago, talos } from '../../../helpers/doctor-findings.ts';
import { homelabNode, ok } from '../../../helpers/nodes.ts';

const node = homelabNode('intel');

const found = (
  name: DoctorFinding['name'],
  minutes: number | null,
  more: Partial<DoctorFinding> = {},
): DoctorFinding => ({
  ...{ name, key: name, node: node.address, severity: 'warning', text: name, next: '', opens: { tab: 'overview' } },
  since: minutes && ago(minutes),
  ...more,
});

function group(findings: readonly DoctorFinding[], logMinutes = 1000): readonly string[] {
  const diagnosed = { node, getReading: () => ok([talos(logMinutes, 'first line')]) } as unknown as DiagnosedNode;
  return groupByRootCause(markUnseenStarts(findings, { diagnosedNodes: [diagnosed] }))
    .map(({ cause, follows }) => [cause, ...follows].map(({ name }) => name).join(' > '))
    .sort();
}

it('lists nothing under a finding that began later, but allows for a late report', () => {
  expect(group([found('controller', 10), found('kubernetes', 40)])).toEqual(['controller', 'kubernetes']);
  expect(group([found('controller', 10), found('kubernetes', 13)])).toEqual(['controller > kubernetes']);
});

it('does not reach a later cause through a finding without a time', () => {
  expect(group([found('disk', 10), found('service', null), found('kubernetes', 40)])).toEqual([
    'disk',
    'service > kubernetes',
  ]);
});

it('keeps a cause, without its time, if the log has lost its start', () => {
  const cause = found('controller', 10);
  const effect = found('kubernetes', 40);
  expect(group([cause, effect], 11)).toEqual(['controller > kubernetes']);
  expect(withoutRefutedStart(cause, [effect]).since).toBeNull();
});

it.each([
  ['image:etcd', undefined, ['dns > image-pull > bootstrap']],
  ['image:kubelet', expect.stringContaining('talos-tui fix bootstrap'), ['bootstrap', 'dns > image-pull']],
])('if %s cannot be pulled, the command for a waiting etcd is %s', (key, run, groups) => {
  const waiting = found('bootstrap', 10, {
    node: null,
    concerns: [node.address],
    steps: [{ action: 'bootstrap', node: toStepNode(node) }],
  });
  const findings = withoutUntimelyBootstrap([waiting, found('dns', 10), found('image-pull', 10, about(key))]);
  expect([commandsOf(findings[0]), group(findings)]).toEqual([run, groups]);
});

describe('the age of a cause', () => {
  const cause = completeFinding({ name: 'stuck', text: 'hangs', next: 'Reboot.', since: 3_600_000 });
  const earlier = completeFinding({ name: 'application', text: 'is down', next: 'Check it.', since: 1 });

  it('is dropped if an effect on the node began earlier', () => {
    expect(withoutRefutedStart(cause, [{ ...earlier, name: 'service' }]).since).toBeNull();
  });

  it('stays if only pods failed earlier', () => {
    expect(withoutRefutedStart(cause, [{ ...earlier, pods: ['default/web-1'] }]).since).toBe(cause.since);
  });
});
