import { describe, expect, it } from 'vitest';
import { findCordonBlockers } from '../../../source/domain/actions/plan-node-object.ts';
import type { PlanInput } from '../../../source/domain/preflight/plan.ts';
import type { KubernetesReport } from '../../../source/domain/preflight/survey.ts';
import { homelabNode } from '../../helpers/nodes.ts';
import { inputOf, intel, silent, stepOf } from './lab.ts';

const cordoned = (name: 'ryzen' | 'm1mac') => homelabNode(name, { kubernetes: { name, ready: true, cordoned: true } });

const uncordon = { kind: 'uncordon', addresses: [intel] } as const;

describe('cordon', () => {
  const request = { kind: 'cordon', address: intel } as const;

  it('uses the Kubernetes API, so it works even if the machine does not respond', () => {
    expect(stepOf(request, inputOf({ intel: homelabNode('intel', {}, silent) }))).toMatchObject({
      command: null,
      instead: 'kubectl cordon intel',
      blocked: [],
      warnings: [],
      word: 'intel',
    });
  });

  it('warns when no other node can take new pods', () => {
    const last = inputOf({ ryzen: cordoned('ryzen'), m1mac: cordoned('m1mac') });
    expect(stepOf(request, last).warnings).toEqual(['no other node is Ready and uncordoned, so new pods have to wait']);
  });

  it('needs a node that Kubernetes knows, and that is not cordoned', () => {
    const nodes = [
      { name: 'intel', cordoned: false, ready: true },
      { name: 'm1mac', cordoned: true, ready: true },
    ];
    expect(['intel', 'm1mac', 'other'].map((name) => findCordonBlockers(name, nodes))).toEqual([
      [],
      ['m1mac is already cordoned'],
      ['Kubernetes has no node other'],
    ]);
  });
});

describe('uncordon', () => {
  it('lifts a manual cordon only when explicitly requested', () => {
    expect(stepOf(uncordon).blocked).toEqual(['intel was not cordoned by a talos-tui run']);
    const { blocked, does } = stepOf({ ...uncordon, includesManualCordons: true });
    expect([blocked, does]).toEqual([[], ['Kubernetes can schedule pods on intel again.']]);
  });
});

describe('drain', () => {
  function planned(changes: Partial<KubernetesReport> = {}) {
    const nodes = ['ryzen', 'intel', 'm1mac'].map((name) => ({ name, cordoned: false, ready: true }));
    const value = { nodes, evictable: { intel: 2 }, blocked: [], ...changes };
    const input: PlanInput = inputOf();
    const cluster = { ...input.survey.cluster, kubernetes: { status: 'ok', value, at: 0 } as const };
    return stepOf({ kind: 'drain', address: intel }, { ...input, survey: { ...input.survey, cluster } });
  }

  it('says how many pods are evicted and that the node stays cordoned', () => {
    const { does, instead, warnings } = planned();
    expect(does).toContain('2 pods on intel are evicted, and emptyDir volumes are deleted.');
    expect(does.at(-1)).toBe('intel stays cordoned until you uncordon it.');
    expect(instead).toBe('kubectl drain intel --ignore-daemonsets --delete-emptydir-data');
    expect(warnings).toEqual([]);
    expect(planned({ evictable: { intel: 0 } }).does).toContain('intel has no pods to evict.');
  });

  it('warns about pods that cannot be evicted or will not be recreated', () => {
    const { instead, warnings } = planned({
      blocked: [
        { node: 'intel', pod: 'default/db-0', budget: 'default/db' },
        { node: 'ryzen', pod: 'default/db-1', budget: 'default/db' },
        { node: 'intel', pod: 'default/web-1', budget: 'default/a and default/b', isIrreversible: true },
      ],
      unmanaged: [{ node: 'intel', pod: 'default/debug' }],
    });
    expect(warnings).toEqual([
      'disruption budget default/db blocks the eviction of default/db-0 now, so the drain would time out: add a replica, or wait until the others are Ready',
      'disruption budget default/a and default/b blocks the eviction of default/web-1 now, so the drain would time out: delete all but one of these budgets: Kubernetes never evicts a pod with several',
      'without a controller, so gone for good: default/debug',
    ]);
    expect(instead).toMatch(/ --force$/);
  });
});

it.each([
  [false, ['intel is not Ready, so it gets no pods until it is']],
  [true, []],
])('an uncordon of a node whose Ready is %s warns %j', (ready, warnings) => {
  const node = homelabNode('intel', { kubernetes: { name: 'intel', ready, cordoned: true } });
  expect(stepOf(uncordon, inputOf({ intel: node })).warnings).toEqual(warnings);
});
