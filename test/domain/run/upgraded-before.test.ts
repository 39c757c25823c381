import { describe, expect, it } from 'vitest';
import { listAvailableChoices } from '../../../source/domain/run/choices.ts';
import { isComparisonDue, isPodWatchDue, listNewNodes } from '../../../source/domain/run/comparison.ts';
import { beginMoveBack, listNodesToUncordonFirst, planMoveBack } from '../../../source/domain/run/move-back.ts';
import { describeBlame } from '../../../source/domain/run/move-back-text.ts';
import type { UpgradedNode } from '../../../source/domain/run/types.ts';
import { drive, runPlan } from './run-lab.ts';

const canary: UpgradedNode = {
  address: '10.0.0.9',
  name: 'canary',
  identity: null,
  role: 'worker',
  kubernetesName: 'canary',
  bootedAt: null,
  takesPods: true,
};

function drainFirstNode(node: UpgradedNode) {
  const run = drive(runPlan({ upgradedBefore: [node] }));
  run.toQuestion({ isDrainedFirst: true, cordoned: false });
  run.confirm();
  return run;
}

describe('the drain of the first node', () => {
  it.each([true, false])('is compared and watched if a node that was upgraded before takes pods: %s', (takesPods) => {
    const state = drainFirstNode({ ...canary, takesPods }).state();
    expect(isComparisonDue(state, 'drained')).toBe(takesPods);
    expect(isPodWatchDue(state, 'drained')).toBe(takesPods);
    expect(listNewNodes(state, false)).toMatchObject([{ node: { name: 'canary' }, baseline: { items: [] } }]);
  });
});

describe('if pods fail on a node that was upgraded before', () => {
  function stop() {
    const run = drainFirstNode(canary);
    const difference = { key: 'web', node: null, verdict: 'worse', text: 'crashes', extent: 1 } as const;
    run.send({
      type: 'compared',
      comparison: { workloads: null, differences: [{ ...difference, failsOn: ['canary'] }] },
    });
    run.send({ type: 'not started', reason: 'crashes', address: '10.0.0.3', ticket: run.state().ticket });
    return run.state();
  }

  it('the stop blames it, and says how to roll it back', () => {
    expect(describeBlame(stop()).join()).toMatch(/The pods fail on canary.*talosctl -n 10.0.0.9 rollback/);
  });

  it('its pods can move back, and no node goes down until it is uncordoned', () => {
    expect(listAvailableChoices(stop())).toContain('move back');
    expect(planMoveBack(stop())).toMatchObject({ from: [canary], uncordon: [{ name: 'm1mac' }] });
    expect(listNodesToUncordonFirst(beginMoveBack(stop()).state)).toEqual([canary]);
  });
});
