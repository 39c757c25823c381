import { expect, it } from 'vitest';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import type { ConfigChangeStatus } from '../../../source/domain/apply/change.ts';
import { checkConfigChanges, describeApplySteps } from '../../../source/domain/power/apply.ts';
import type { ApplyTask } from '../../../source/domain/power/types.ts';
import type { PlanInput } from '../../../source/domain/preflight/plan.ts';
import { makeNode } from '../../helpers/nodes.ts';

const task: ApplyTask = { kind: 'apply', source: 'folder', trial: 120, kubernetes: false };
const ryzen = '192.168.1.101';
const intel = '192.168.1.102';

const inputWith = (changes: Readonly<Record<string, ConfigChangeStatus>>) =>
  ({
    nodes: [makeNode(ryzen, { hostname: 'ryzen' }), makeNode(intel, { hostname: 'intel' })],
    survey: { changes },
    advise: formatUnboundStep,
  }) as unknown as PlanInput;

it('a plan lists retained node-only values once for all nodes that share them', () => {
  const stays = ['machine.nodeLabels.gpu'];
  const left = { kind: 'left out', reason: 'configuration already up to date', stays } as const;
  const findings = checkConfigChanges(inputWith({ [ryzen]: left, [intel]: left }), [ryzen, intel], []);
  expect(findings.at(-1)).toMatchObject({
    status: 'warning',
    reason: 'ryzen, intel: not in the folder, and stays: machine.nodeLabels.gpu',
    remedy: expect.stringContaining(`talos-tui apply --remove ${ryzen} ${intel}`),
  });
});

it('a plan counts what it removes from a node', () => {
  const gone = { kind: 'v1alpha1', name: null, path: ['machine', 'env'], isSecret: false };
  const change = {
    differences: [{ ...gone, folder: undefined, node: 'A' }],
    ...{ lines: ['machine.env: A, removed'], notes: [], method: 'staged' as const },
  };
  expect(describeApplySteps(inputWith({ [ryzen]: { kind: 'ready', change } }), task, ryzen)).toEqual([
    expect.stringMatching(/^1 change \(1 removal\), active after a reboot/),
    'machine.env: A, removed',
  ]);
});
