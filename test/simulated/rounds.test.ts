import { describe, expect, it } from 'vitest';
import { getNodeMeters } from '../../source/domain/meters/meters.ts';
import { homelabApplications } from '../../source/simulator/applications/homelab.ts';
import { selectClusterAnswer } from '../../source/state/cluster-answer.ts';
import { selectFindings } from '../../source/state/findings.ts';
import { selectMeters } from '../../source/state/meters/select-meters.ts';
import { getStoredReading } from '../../source/state/tabs/tab-store.ts';
import { listClusterRows } from '../../source/ui/overview/cluster-rows.ts';
import { noDrift } from '../helpers/sources.ts';
import { openWatchedCluster } from '../helpers/watched-faults.ts';

const minute = 60_000;
const intel = '192.168.1.102';

type Lab = Awaited<ReturnType<typeof openWatchedCluster>>;

const listCalls = ({ runner }: Lab, since: number, pattern = /./) =>
  runner.calls
    .filter(({ at, text }) => at >= since && pattern.test(text))
    .map(({ text }) => ({ nodes: / -n (\S+)/.exec(text)?.[1]?.split(',') }));

const listProblems = ({ store }: Lab) => selectFindings(store.getState()).map(({ name }) => name);

async function passUntilCall(lab: Lab, pattern: RegExp): Promise<void> {
  const since = Date.now();
  while (listCalls(lab, since, pattern).length === 0) {
    expect(Date.now() - since).toBeLessThan(5 * minute);
    await lab.pass(1000);
  }
}

describe('an idle view', () => {
  it.each([
    [3, 5],
    [12, 5],
    [50, 15],
  ])('checks %i nodes within %i minutes', async (nodeCount, minutes) => {
    const lab = await openWatchedCluster(nodeCount, { applications: homelabApplications });
    const since = Date.now();
    const ends = new Set([since]);
    lab.doctor.store.subscribe(({ readAt }) => readAt && readAt > since && ends.add(readAt));
    await lab.pass((minutes + 4) * minute);

    const times = [...ends, Date.now()];
    expect(Math.max(...times.slice(1).map((at, index) => at - (times[index] ?? 0)))).toBeLessThan(minutes * minute);
    const withKernelLog = new Set(listCalls(lab, since, /^dmesg/).flatMap(({ nodes }) => nodes));
    expect(withKernelLog.size).toBe(nodeCount);
    const state = lab.store.getState();
    for (const address of state.nodes.ids) expect(getNodeMeters(selectMeters(state), address).disk).not.toBeNull();
    expect(selectClusterAnswer(state)).toMatchObject({
      text: 'Everything is healthy.',
      aside: expect.stringMatching(/^full check/),
    });
  });

  it('keeps no logs of the healthy workers of a large cluster', async () => {
    const { doctor, pass } = await openWatchedCluster(50);
    while (doctor.store.getState().readAt === null) await pass(5000);
    const readings = [...doctor.store.getState().nodes.values()];
    expect(readings.filter((read) => getStoredReading(read, 'kernelLog').at !== null)).toHaveLength(3);
  });
});

it('reads nothing while a run is busy, and then no longer claims everything', async () => {
  const lab = await openWatchedCluster(3);
  lab.store.setState({ isRunBusy: true });
  await lab.pass(1000);
  const before = lab.doctor.store.getState();
  await lab.pass(22 * minute);
  expect(lab.doctor.store.getState()).toBe(before);
  expect(selectClusterAnswer(lab.store.getState()).text).toBe('The nodes are healthy.');
  lab.store.setState({ isRunBusy: false });
  await lab.pass(5 * minute);
  expect(selectClusterAnswer(lab.store.getState()).text).toBe('Everything is healthy.');
});

it('examines only the failing node, within seconds of its failure', async () => {
  const lab = await openWatchedCluster(12);
  lab.practice.applyFault({ name: 'cni-missing', node: 'intel' });
  while (listProblems(lab).length === 0) await lab.pass(1000);
  const since = Date.now();
  await lab.pass(20_000);
  expect(listProblems(lab)).toContain('cni');
  expect(listCalls(lab, since, /^processes/).map(({ nodes }) => nodes)).toEqual([[intel]]);
});

it('raises no alarm for name servers that are silent at one read only, and spends one call on it', async () => {
  const lab = await openWatchedCluster(3);
  const seen = new Set<string>();
  lab.store.subscribe(() => listProblems(lab).map((name) => seen.add(name)));
  lab.practice.applyFault({ name: 'name-servers-down', node: 'intel' });
  await passUntilCall(lab, /dnsupstreams/);
  await lab.pass(2000);
  expect(selectClusterAnswer(lab.store.getState()).text).toBe('The nodes are healthy.');
  lab.practice.clearFaults();
  const since = Date.now();
  await lab.pass(minute);
  expect(seen).toEqual(new Set());
  expect(listCalls(lab, since, /dnsupstreams/)).toHaveLength(1);
  expect(selectClusterAnswer(lab.store.getState()).text).toBe('Everything is healthy.');
});

it('finds a full disk soon after a refresh, and ends it about a minute after its repair', async () => {
  const lab = await openWatchedCluster(7);
  lab.practice.applyFault({ name: 'disk-full', node: 'intel' });
  lab.engine.feed.refresh();
  await lab.pass(minute);
  expect(listProblems(lab)).toEqual(['disk-full']);
  lab.practice.clearFaults();
  await lab.pass(80_000);
  expect(listProblems(lab)).toEqual([]);
});

it('does not call a full disk repaired just because its node has rebooted', async () => {
  const lab = await openWatchedCluster(3);
  lab.practice.applyFault({ name: 'disk-full', node: 'intel' });
  expect((await lab.watch(6 * minute)).notifications).toHaveLength(1);
  lab.practice.applyFault({ name: 'rebooting', node: 'intel' });
  expect((await lab.watch(6 * minute)).notifications).toEqual([]);
  expect(listProblems(lab)).toEqual(['disk-full']);
});

it('names a possible problem in the cluster pane until it is confirmed', async () => {
  const lab = await openWatchedCluster(3);
  const findRow = () =>
    listClusterRows(lab.store.getState(), noDrift, null).find(({ text }) => text.startsWith('seen once'));
  expect(findRow()).toBeUndefined();
  lab.practice.applyFault({ name: 'name-servers-down', node: 'intel' });
  await passUntilCall(lab, /dnsupstreams/);
  await lab.pass(5000);
  expect(findRow()).toMatchObject({
    mood: 'unknown',
    text: expect.stringMatching(/^seen once on intel: .*(name|DNS) server/),
  });
  await lab.pass(5 * minute);
  expect(findRow()).toBeUndefined();
});
