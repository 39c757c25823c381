import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { FaultName } from '../../source/simulator/cluster/fault-catalogue.ts';
import { openOnlooker, type PlacedFault } from '../helpers/laws.ts';

const nodeCount = 5;
const on = (node: string | null, ...names: FaultName[]): PlacedFault[] => names.map((name) => ({ name, node }));

/** None of these stops its node or causes another, so two of them may hit the same node. */
const mildFaults: FaultName[] = ['disk-full', 'name-servers-down', 'link-renamed', 'volume-failed', 'request-pending'];

/** Faults of different groups are unrelated. */
const groups: readonly (readonly PlacedFault[])[] = [
  on('worker-001', 'node-down', 'powered-off', 'service-failed', 'not-ready', 'cni-missing', 'image-missing'),
  on('worker-002', 'clock-off', 'extension-waits', 'out-of-memory', 'maintenance', 'reboot-hangs'),
  on(
    'm1mac',
    'etcd-nearly-full',
    'etcd-slow',
    'etcd-behind',
    'etcd-alarm',
    'api-server-crashes',
    'static-pods-missing',
  ),
  on('intel', 'tied-app-crashes', 'tied-app-updated'),
  on(null, 'volume-faulted', 'ceph-unavailable'),
  ...on(null, 'app-volume-full', 'app-out-of-memory', 'cron-job-fails', 'pod-security').map((fault) => [fault]),
  ...on('ryzen', ...mildFaults).map((fault) => [fault]),
];

const placedArbitrary = fc.constantFrom(
  ...groups.flatMap((faults, group) => faults.map((fault) => ({ fault, group }))),
);

const pairArbitrary = fc.tuple(
  fc.uniqueArray(placedArbitrary, { minLength: 2, maxLength: 2, selector: ({ group }) => group }),
  fc.constantFrom(0, 60, 360),
);

const samples = await fc.sample<[{ fault: PlacedFault }[], number]>(pairArbitrary, {
  seed: Number(process.env.PAIR_SEED ?? 1),
  numRuns: Number(process.env.PAIR_COUNT ?? 5),
  plugins: [fc.unbiased()],
});

const pairs = samples.map(([placed, seconds]) => {
  const [first = expect.unreachable(), second = expect.unreachable()] = placed.map(({ fault }) => fault);
  return { first, second, seconds };
});

/** What each fault gives alone. A test has only one cluster, so the tests before the pair's fill this. */
const alone = new Map<PlacedFault, readonly string[]>();

describe.each(pairs)('$first.name, and $seconds s later $second.name', ({ first, second, seconds }) => {
  it.each([first, second])('$name has an explanation alone', async (fault) => {
    if (!alone.has(fault)) {
      const onlooker = await openOnlooker(nodeCount, true);
      onlooker.begin(fault);
      alone.set(fault, await onlooker.watch(420_000));
    }
    expect(alone.get(fault)).not.toEqual([]);
  });

  it('each keeps its explanation beside the other, and the second after the repair of the first', async () => {
    const ofFirst = alone.get(first) ?? expect.unreachable('run the whole group');
    const ofSecond = alone.get(second) ?? expect.unreachable('run the whole group');
    const onlooker = await openOnlooker(nodeCount, true);
    onlooker.begin(first);
    if (seconds > 0) await onlooker.pass(seconds * 1000);
    onlooker.begin(second);
    onlooker.expectAll('alone or together', [...ofFirst, ...ofSecond], await onlooker.watch(420_000));
    await onlooker.repair(first, ofSecond);
    onlooker.expectLawsKept();
  });
});
