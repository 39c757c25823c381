import { expect, it } from 'vitest';
import type { Scenario } from '../../source/simulator/practice/practice.ts';
import type { ClusterState } from '../../source/state/cluster.ts';
import { selectClusterVerdict, selectProblems } from '../../source/state/problems.ts';
import { type RunnerCall, toTerminationFailure } from '../../source/talosctl/runner.ts';
import { openEngineLab } from '../helpers/engine-lab.ts';
import { answer } from '../helpers/fake-runner.ts';
import { allReports, listPassingReports } from '../helpers/reports.ts';

/** The lab's own live view would only add calls. */
async function openLab(scenario: Partial<Scenario> = {}) {
  const lab = await openEngineLab(scenario);
  await lab.stopView();
  return lab;
}

/** The logs of all containers are read in the same way, so they count as one reading. */
const nameReading = ({ command }: RunnerCall): string => command.join(' ').replace(/^logs -k .*/, 'logs -k');

/** It only saves calls: without it, the files are read one by one. */
const shortcut = 'list -l /var/log';

/** Returns what is wrong with the reports of a snapshot that has missed this reading. */
function judge(reading: string, state: ClusterState): readonly string[] {
  const passing = listPassingReports(state);
  if (passing.length > 0) return [`${reading}: ${passing.join(', ')} exit with 0`];
  return selectClusterVerdict(state).reasons.length === 0 ? [`${reading}: nothing is named`] : [];
}

const fail = () => answer({ exitCode: 1, stderr: 'rpc error: code = Internal desc = it broke\n' });

async function timeOut({ timeoutMs }: RunnerCall) {
  await new Promise((resolve) => setTimeout(resolve, timeoutMs));
  return answer({ exitCode: null, durationMs: timeoutMs, failure: toTerminationFailure('timeout', timeoutMs) });
}

it.each([
  ['fails', fail],
  ['times out', timeOut],
])('no report exits with 0 if a single reading of talosctl %s', async (_, respond) => {
  const { intercept, readSnapshot } = await openLab();
  const readings = new Set<string>();
  intercept((call) => {
    readings.add(nameReading(call));
    return null;
  });
  expect(listPassingReports(await readSnapshot())).toEqual(allReports);
  readings.delete(shortcut);
  expect(readings.size).toBeGreaterThan(30);
  const wrong: string[] = [];
  for (const reading of readings) {
    intercept((call) => (nameReading(call) === reading ? respond(call) : null));
    wrong.push(...judge(reading, await readSnapshot()));
  }
  expect(wrong).toEqual([]);
});

/** Backups, volumes, a database's standbys and the pods' owners only say whether a drain is safe, and hide no problem. */
const forDrainsPattern = /\/(backups|persistentvolumes|pg\/status|replicasets\/[\w-]+|v1|v1beta2)$/;

it('no report exits with 0 if a single request to Kubernetes fails', async () => {
  const { practice, pass, interceptApi, readSnapshot } = await openLab({ storage: true });
  const getPath = (url = ''): string => url.split('?')[0] ?? '';
  const paths = new Set<string>();
  interceptApi(({ url }) => void paths.add(getPath(url)));
  await readSnapshot();
  expect(paths.size).toBeGreaterThan(10);
  const wrong: string[] = [];
  const broken = { code: 500, value: { message: 'it broke' } };
  for (const path of paths) {
    if (forDrainsPattern.test(path)) continue;
    interceptApi(({ url }) => (getPath(url) === path ? broken : undefined));
    wrong.push(...judge(path, await readSnapshot()));
  }
  expect(wrong).toEqual([]);

  interceptApi(({ url }) => (forDrainsPattern.test(getPath(url)) ? broken : undefined));
  for (const name of ['volume-faulted', 'ceph-unavailable'] as const) practice.applyFault({ name, node: null });
  // Rook reports Ceph's status once a minute.
  await pass(120_000);
  const reasons = selectClusterVerdict(await readSnapshot()).reasons.join('\n');
  expect(reasons).toContain('is faulted');
  expect(reasons).toContain('PG_AVAILABILITY');
});

it('with named nodes, the reports fail only while the Kubernetes API is lost', async () => {
  const { practice, readSnapshot } = await openLab();
  const named = { nodes: ['192.168.1.101'], nodesFrom: 'configuration' } as const;
  expect(listPassingReports(await readSnapshot(named))).toEqual(allReports);
  practice.applyFault({ name: 'api-down', node: null });
  const state = await readSnapshot(named);
  expect(listPassingReports(state)).toEqual([]);
  expect(selectClusterVerdict(state).reasons).toEqual([expect.stringMatching(/^cannot read the Kubernetes API: /)]);
});

it('with named nodes, a live view raises an alarm for a lost Kubernetes API', async () => {
  const { practice, openEngine, pass } = await openLab();
  const { store } = openEngine(undefined, { nodes: ['192.168.1.101'], nodesFrom: 'configuration' });
  await pass(30_000);
  expect(selectProblems(store.getState())).toEqual([]);
  practice.applyFault({ name: 'api-down', node: null });
  await pass(180_000);
  expect(selectProblems(store.getState())[0]).toMatchObject({ finding: { name: 'api-down' }, excuse: null });
  expect(store.getState().nodes.ids).toEqual(['192.168.1.101']);
});
