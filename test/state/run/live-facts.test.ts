import { expect, it } from 'vitest';
import { toLivePageInput } from '../../../source/state/run/live-facts.ts';
import { drive, runNode, runPlan } from '../../domain/run/run-lab.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { homelabMembers, ok } from '../../helpers/nodes.ts';
import { makeInput } from '../../helpers/plans.ts';
import { progressOf } from '../../helpers/runs.ts';

it.each([
  [3, null, []],
  [2, 0, ['192.168.1.103']],
])('sees a risk to quorum only if a control plane has left etcd: %i members', (count, etcdSpare, faulty) => {
  const run = progressOf(drive(runPlan({ nodes: [runNode('m1mac', '192.168.1.103')] })).state());
  const cluster = clusterOf(homelabNodes, { etcdMembers: ok(homelabMembers.slice(0, count)) });
  const { live, nodeProblems } = toLivePageInput(run, cluster, makeInput().survey);
  expect(live?.etcdSpare).toBe(etcdSpare);
  expect([...(nodeProblems?.keys() ?? [])]).toEqual(faulty);
});
