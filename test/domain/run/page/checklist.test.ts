import { expect, it } from 'vitest';
import type { Subject } from '../../../../source/domain/comparison/findings.ts';
import { buildRunPage } from '../../../../source/domain/run/page/page.ts';
import type { RunPageData } from '../../../../source/domain/run/page/types.ts';
import type { NodeObservation } from '../../../../source/domain/run/types.ts';
import { failingOn } from '../overview-lab.ts';
import { newVersion, oldVersion, upgraded, working } from '../run-lab.ts';

function verify(subject: Subject, crashing: readonly string[] = [], seen: Partial<NodeObservation> = {}) {
  const run = working();
  const differences = [failingOn('m1mac', { verdict: 'settling', subject })];
  const comparison = { workloads: { back: 2, total: 3 }, differences };
  run.see({ ...upgraded, ready: false, workloads: { state: 'starting', problems: [], comparison }, ...seen });
  const crashes = crashing.map((app) => ({ app, reason: 'exit code 1' }));
  const live = { apps: null, etcdSpare: null, risks: [], blocked: [], crashes };
  return buildRunPage({ state: run.state(), turns: [], reported: null, live }, 0);
}

const rowOf = ({ checklist }: RunPageData, name: string) => checklist?.find((row) => row.name === name);
const flannel = { kind: 'DaemonSet pod', app: 'kube-system/flannel' } as const;
const scheduler = { kind: 'static pod', app: 'kube-system/kube-scheduler' } as const;

it.each<[string, string, Subject]>([
  ['flannel', 'pod network', flannel],
  ['kube-scheduler', 'control plane', scheduler],
  ['rook-ceph-osd-1', 'storage', { kind: 'workload', app: 'rook-ceph/rook-ceph-osd-1' }],
  ['web', 'apps', { kind: 'workload', app: 'apps/web' }],
])('waits calmly for %s in the row "%s"', (app, name, subject) => {
  const page = verify(subject);
  expect(rowOf(page, name)).toEqual({ name, state: 'running', text: `waiting for ${app}` });
  expect(page.answer.text).toBe('Verifying m1mac.');
  expect(page.facts.map(({ label }) => label)).not.toContain('waiting');
});

it('makes a crash loop the headline', () => {
  const page = verify(flannel, [flannel.app]);
  expect(page.answer).toMatchObject({ mood: 'warning', text: `flannel is crashing on m1mac with ${newVersion}.` });
  expect(rowOf(page, 'pod network')).toMatchObject({ state: 'failed', text: 'flannel: exit code 1' });
});

it('raises no alarm for a scheduler that restarts, or for an app that was broken before', () => {
  expect(verify(scheduler, [scheduler.app, 'apps/broken']).answer.mood).toBe('planned');
});

it('makes the old version the headline if the node has booted that', () => {
  const page = verify(flannel, [flannel.app], { version: oldVersion, stage: 'booting' });
  expect(page.answer.text).toBe(`m1mac has booted ${oldVersion}, not ${newVersion}.`);
});

it('ticks no row of pods while something cannot be read', () => {
  expect(rowOf(verify({ kind: 'unread' }), 'storage')).toMatchObject({ state: 'waiting', text: 'not checked yet' });
  expect(rowOf(verify(flannel), 'storage')?.state).toBe('done');
});

it('makes a lost etcd member the headline, once the node has booted', () => {
  const page = verify(flannel, [], { member: 'gone' });
  expect(page.answer).toMatchObject({ mood: 'warning', text: 'm1mac is back, but is not an etcd member.' });
  expect(rowOf(page, 'etcd')?.state).toBe('failed');
});

it('waits for a node that is still booting to join etcd', () => {
  expect(rowOf(verify(flannel, [], { member: 'gone', stage: 'booting' }), 'etcd')?.state).toBe('running');
});
