import { describe, expect, it } from 'vitest';
import type { UpgradeChoices } from '../../../../source/domain/preflight/plan.ts';
import { listAvailableChoices } from '../../../../source/domain/run/choices/choices.ts';
import { listOffers } from '../../../../source/domain/run/stop/offers.ts';
import type { UpgradedNode } from '../../../../source/domain/run/types.ts';
import { beginMoveBack, listNodesToUncordonFirst, planMoveBack } from '../../../../source/domain/run/undo/move-back.ts';
import { isComparisonDue, isPodWatchDue, listNewNodes } from '../../../../source/domain/run/verify/comparison.ts';
import { listUpgradedBefore } from '../../../../source/domain/run/verify/upgraded-before.ts';
import { buildUpgradePlan } from '../../../../source/domain/upgrade/make-plan.ts';
import { addExtension } from '../../../helpers/extensions.ts';
import { type FactOverrides, homelabNode, schematic } from '../../../helpers/nodes.ts';
import { makeChoices } from '../../../helpers/plans.ts';
import { makeInput } from '../../upgrade/preflight/homelab.ts';
import { buildPage } from '../overview-lab.ts';
import { drive, runPlan } from '../run-lab.ts';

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

describe('the nodes that were upgraded before', () => {
  function list(facts: FactOverrides, choices: Partial<UpgradeChoices> = {}) {
    const nodes = [homelabNode('ryzen'), homelabNode('intel', facts), homelabNode('m1mac')];
    const input = makeInput({ nodes, choices: makeChoices(choices) });
    return listUpgradedBefore(buildUpgradePlan(input), input);
  }
  const intel = { name: 'intel', identity: 'identity-intel', kubernetesName: 'intel', takesPods: true };

  it('are those that run the target, even if they are left out', () => {
    const facts: FactOverrides = { version: { talosVersion: 'v1.13.9', architecture: 'amd64', platform: 'metal' } };
    expect(list(facts)).toMatchObject([intel]);
    expect(list(facts, { leftOut: ['192.168.1.102'] })).toMatchObject([intel]);
    expect(list({}, { leftOut: ['192.168.1.102'] })).toEqual([]);
  });

  it('are only those with the new schematic, if just the extensions change', () => {
    const next = 'ab'.repeat(32);
    const schematics = [{ from: schematic, to: next, edits: [addExtension('iscsi-tools')] }];
    const target = { version: 'v1.13.1', image: null, schematics };
    expect(list({ extensions: { list: [], schematic: next } }, { target })).toMatchObject([intel]);
    expect(list({}, { target, leftOut: ['192.168.1.102'] })).toEqual([]);
  });
});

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
    const difference = {
      key: 'web',
      subject: { kind: 'workload' },
      node: null,
      verdict: 'worse',
      text: 'crashes',
      extent: 1,
    } as const;
    run.send({
      type: 'compared',
      comparison: { workloads: null, differences: [{ ...difference, failsOn: ['canary'] }] },
    });
    run.send({ type: 'not started', reason: 'crashes', address: '10.0.0.3', ticket: run.state().ticket });
    return run.state();
  }

  it('the stop blames it, and offers the downgrade', () => {
    expect(buildPage(stop()).answer.text).toContain('canary has a new problem');
    expect(listOffers(stop(), null).slice(0, 2)).toMatchObject([{ choice: 'move back' }, { choice: 'go back' }]);
  });

  it('its pods can move back, and no node goes down until it is uncordoned', () => {
    expect(listAvailableChoices(stop())).toContain('move back');
    expect(planMoveBack(stop())).toMatchObject({ from: [canary], uncordon: [{ name: 'm1mac' }] });
    expect(listNodesToUncordonFirst(beginMoveBack(stop()).state)).toEqual([canary]);
  });
});
