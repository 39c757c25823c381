import { expect, it, onTestFinished, vi } from 'vitest';
import { getLastValue, getLoadError, loadingState } from '../../../source/domain/base/loaded.ts';
import { selectEtcd, selectMembers } from '../../../source/state/selectors.ts';
import { updateStore } from '../../../source/state/store.ts';
import type { StreamCall, StreamResult } from '../../../source/talosctl/runner.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { type FactOverrides, failingContact, homelabNode } from '../../helpers/nodes.ts';
import { startSurveyLab } from '../../helpers/survey-lab.ts';

const silent = homelabNode('m1mac', {}, { contact: failingContact(2) });
const nodes = [homelabNode('ryzen'), homelabNode('intel'), homelabNode('m1mac')] as const;

it('defers talosctl health while a node is unresponsive, and runs it once the node is back', async () => {
  const lab = startSurveyLab({ cluster: clusterOf([nodes[0], nodes[1], silent]) });
  lab.reader.start();
  await lab.reader.whenComplete();
  const { health } = lab.survey.getState().cluster;
  expect(getLoadError(health)?.message).toBe('not run: it would wait for m1mac');
  expect(lab.calls.filter((call) => call.startsWith('health'))).toEqual([]);
  const seen: string[] = [];
  lab.survey.subscribe(({ cluster }) => {
    const report = getLastValue(cluster.health);
    seen.push(report === null ? cluster.health.status : report.isOver ? 'over' : 'under way');
  });
  updateStore(lab.cluster, () => clusterOf(nodes));
  await expect.poll(() => getLastValue(lab.survey.getState().cluster.health)?.isOver).toBe(true);
  // A plan that was ready with a warning is not "reading" again meanwhile.
  expect(seen).not.toContain('under way');
  lab.reader.stop();
});

it('cancels talosctl health if a node stops responding, because it would wait for that node', async () => {
  const lab = startSurveyLab({
    cluster: clusterOf(nodes),
    follow: ({ command }) => (command[0] === 'health' ? new Promise<StreamResult>(() => {}) : undefined),
  });
  lab.reader.start();
  await expect.poll(() => lab.calls.some((call) => call.startsWith('health'))).toBe(true);
  updateStore(lab.cluster, () => clusterOf([nodes[0], nodes[1], silent]));
  await lab.reader.whenComplete();
  const { health } = lab.survey.getState().cluster;
  expect(getLoadError(health)?.message).toBe('not run: it would wait for m1mac');
  lab.reader.stop();
});

it('does not wait for a cluster that nobody has bootstrapped, and says so', async () => {
  const unread = {
    status: 'failed',
    at: 0,
    error: { kind: 'unavailable', message: 'no etcd', hint: null },
  } as const;
  const etcd = {
    id: 'etcd',
    state: 'Preparing',
    health: '?',
    message: 'Running pre state',
    changedAt: 0,
  } as const;
  const fresh = (services: NonNullable<FactOverrides['services']>) =>
    clusterOf(
      (['ryzen', 'intel', 'm1mac'] as const).map((name) => homelabNode(name, { services, etcdStatus: unread })),
      { etcdMembers: unread },
    );
  const lab = startSurveyLab({ cluster: fresh(loadingState) });
  lab.reader.start();
  // Whether it waits for that is known only once the services are.
  updateStore(lab.cluster, () => fresh([etcd]));
  await lab.reader.whenComplete();
  expect(getLoadError(lab.survey.getState().cluster.health)?.message).toContain('waits for its bootstrap');
  expect(lab.calls.filter((call) => call.startsWith('health'))).toEqual([]);
  const state = lab.cluster.getState();
  expect(selectEtcd(state).error?.message).toContain('waits for its bootstrap');
  expect(selectMembers(state).map(({ reason }) => reason)).toEqual(Array(3).fill('has not started'));
  lab.reader.stop();
});

it('tries no other control plane if talosctl health times out without output', async () => {
  vi.useFakeTimers();
  onTestFinished(() => {
    vi.useRealTimers();
  });
  const follow = (call: StreamCall): Promise<StreamResult> | undefined =>
    call.command[0] === 'health' ? new Promise(() => {}) : undefined;
  const lab = startSurveyLab({ cluster: clusterOf(nodes), follow });
  lab.reader.start();
  const complete = lab.reader.whenComplete();
  await vi.advanceTimersByTimeAsync(80_000);
  await complete;
  expect(getLoadError(lab.survey.getState().cluster.health)?.message).toBe('no response within 75 s');
  expect(lab.calls.filter((call) => call.startsWith('health'))).toHaveLength(1);
  lab.reader.stop();
});
