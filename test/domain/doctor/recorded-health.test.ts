import { afterEach, expect, it, vi } from 'vitest';
import type { ReadingName } from '../../../source/domain/base/freshness.ts';
import type { FactName } from '../../../source/domain/cluster/nodes/node.ts';
import { initialDoctorState } from '../../../source/state/doctor/doctor.ts';
import { selectDiagnosis } from '../../../source/state/doctor/select-diagnosis.ts';
import { createTalosClient } from '../../../source/talosctl/client.ts';
import { parseEtcdMembers } from '../../../source/talosctl/parsers.ts';
import { getReadingKey } from '../../../source/talosctl/readings/table.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { answer } from '../../helpers/fake-runner.ts';
import { makeNode, ok } from '../../helpers/nodes.ts';
import { questionOf, readRecordings } from '../../helpers/recordings.ts';

const first = '10.77.0.11';
const all = [first, '10.77.0.12', '10.77.0.13', '10.77.0.14'];
const via = { endpoint: first, timeoutMs: 1000 };
const facts: readonly FactName[] = ['machineStatus', 'services', 'kubernetes', 'etcdMemberId', 'etcdStatus'];
const parts: readonly (ReadingName & ReadingName)[] = [
  'addresses',
  'timeStatus',
  'volumes',
  'diagnostics',
  'staticPods',
  'etcdLog',
  'kubeletLog',
];

afterEach(() => vi.useRealTimers());

/** The diagnosis from what real machines said. Earlier scenarios take precedence. */
async function diagnosisAt(time: string, scenarios: readonly string[], ageMs = 0) {
  const clock = Date.parse(time);
  vi.useFakeTimers({ now: clock, toFake: ['Date'] });
  const recordings = scenarios.flatMap((name) => readRecordings('v1.13.3', name));
  const recorded = (command: readonly string[]) =>
    recordings.find(({ argv }) =>
      command[0] === 'logs'
        ? argv.slice(0, 2).join() === command.slice(0, 2).join()
        : questionOf(argv).key === questionOf([...command, '-n', first]).key,
    ) ?? expect.unreachable(`not recorded: ${command.join(' ')}`);
  const client = createTalosClient({
    run: async ({ command }) => answer(recorded(command)),
    follow: async () => expect.unreachable(),
    stop: async () => {},
  });
  const reported = await Promise.all(facts.map(async (fact) => [fact, await client.read(fact, all, via)] as const));
  const nodes = all.map((address, at) =>
    makeNode(address, {
      hostname: `lab-${at + 1}`,
      identity: address,
      machineType: at < 3 ? 'controlplane' : 'worker',
      version: { talosVersion: 'v1.13.3', architecture: 'amd64', platform: 'container' },
      ...Object.fromEntries(
        reported.map(([fact, { values }]) => [
          fact,
          values.has(address) ? ok(values.get(address)) : { status: 'loading' },
        ]),
      ),
    }),
  );
  const readings = await Promise.all(
    parts.map(async (reading) => {
      const { values } = await client.read({ reading, args: [] }, [first], via);
      expect(values.has(first)).toBe(true);
      return [
        getReadingKey({ reading, args: [] }),
        { loaded: { ...ok(values.get(first)), at: clock }, at: clock, previous: null },
      ];
    }),
  );
  const members = parseEtcdMembers(recorded(['etcd', 'members']).stdout, [first], () => true, clock);
  const etcdMembers = ok(members.values.get(first) ?? expect.unreachable());
  const read = new Map([[first, { address: first, readings: Object.fromEntries(readings) }]]);
  const cluster = clusterOf(nodes, { clock: clock + ageMs, etcdMembers, certificateNotAfter: null });
  return selectDiagnosis(cluster, { ...initialDoctorState, nodes: read });
}

it.each([0, 5, 15])('recordings of healthy real machines produce no findings %i minutes later', async (minutes) => {
  expect(await diagnosisAt('2026-12-21T04:31:00Z', ['real-healthy'], minutes * 60_000)).toMatchObject({
    groups: [],
    starting: [],
  });
});

it('real machines count as starting a minute after boot, but not an hour later', async () => {
  const scenarios = ['real-starting', 'real-healthy'];
  const early = await diagnosisAt('2026-12-21T04:25:10Z', scenarios);
  expect([early.groups, early.starting.length]).toEqual([[], 4]);
  expect((await diagnosisAt('2026-12-21T05:25:10Z', scenarios)).groups).not.toEqual([]);
});
