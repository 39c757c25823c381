import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { FactName } from '../../source/domain/cluster/nodes/node.ts';
import { assessNode } from '../../source/domain/cluster/status/health.ts';
import { createTalosClient } from '../../source/talosctl/client.ts';
import { createEventLineParser } from '../../source/talosctl/parse/events.ts';
import { createHealthProgressParser } from '../../source/talosctl/parse/health.ts';
import {
  type OutputParser,
  parseContainerLogSources,
  parseEtcdMembers,
  parseEtcdStatus,
  parseImages,
  parseServices,
} from '../../source/talosctl/parsers.ts';
import type { RequestOptions } from '../../source/talosctl/reading.ts';
import { type ReadingRequest, readingsByName } from '../../source/talosctl/readings/table.ts';
import type { CallResult } from '../../source/talosctl/runner.ts';
import { answer } from '../helpers/fake-runner.ts';
import { makeNode } from '../helpers/nodes.ts';
import { questionOf, readRecordings, realScenarios } from '../helpers/recordings.ts';

const first = '10.77.0.11';
const second = '10.77.0.12';
const third = '10.77.0.13';
const worker = '10.77.0.14';
const all = [first, second, third, worker];
const via: RequestOptions = { endpoint: first, timeoutMs: 1000 };

const readAt = Date.parse('2026-12-21T04:30:00Z');
beforeEach(() => vi.useFakeTimers({ now: readAt, toFake: ['Date'] }));
afterEach(() => vi.useRealTimers());

/**
 * Exactly what was asked of the real machines; else an error.
 *
 * @param others - answers that were not recorded, or are others, by the first words of the command
 */
function clientOf(scenario: string, others: Readonly<Record<string, Partial<CallResult>>> = {}) {
  const recordings = readRecordings('v1.13.3', scenario);
  return createTalosClient({
    async run({ command, nodes }) {
      const other = Object.keys(others).find((start) => command.join(' ').startsWith(start));
      if (other !== undefined) return answer(others[other] ?? {});
      const asked = questionOf([...command, '-n', nodes.join(',')]);
      const found = recordings.find(({ argv }) => {
        const question = questionOf(argv);
        return question.key === asked.key && question.nodes.join() === asked.nodes.join();
      });
      if (!found) throw new Error(`not recorded: ${command.join(' ')} -n ${nodes.join(',')}`);
      return answer(found);
    },
    follow: async () => Promise.reject(new Error('not recorded')),
    stop: async () => {},
  });
}

describe('real machines', () => {
  it.each<FactName>(['machineStatus', 'services', 'kubernetes', 'kubernetesVersion', 'etcdMemberId'])(
    'report %s',
    async (fact) => {
      const reading = await clientOf('real-healthy').read(fact, all, via);
      expect([...reading.errors]).toEqual([]);
      expect(reading.values.get(worker)).toMatchSnapshot();
      expect(reading.values.get(second)).toMatchSnapshot();
    },
  );

  it('report an etcd status on control planes only', async () => {
    const reading = await clientOf('real-healthy').read('etcdStatus', all, via);
    expect([...reading.values.keys()].sort()).toEqual([first, second, third]);
    expect(reading.errors.get(worker)).toMatchObject({ kind: 'unimplemented', connection: false });
  });

  it.each<ReadingRequest>([
    { reading: 'addresses', args: [] },
    { reading: 'routes', args: [] },
    { reading: 'resolvers', args: [] },
    { reading: 'timeStatus', args: [] },
    { reading: 'volumes', args: [] },
    { reading: 'encryption', args: [] },
    { reading: 'diagnostics', args: [] },
    { reading: 'staticPods', args: [] },
    { reading: 'talosContainers', args: [] },
    { reading: 'serviceEvents', args: ['etcd'] },
    { reading: 'images', args: ['system'] },
  ])('fill the tabs: $reading $args', async (request) => {
    const reading = await clientOf('real-healthy').read(request, [first], via);
    expect([...reading.errors]).toEqual([]);
    expect(reading.values.get(first)).toMatchSnapshot();
  });

  it('report the Kubernetes version to os:reader if only one kubelet image is present', async () => {
    const images = readRecordings('v1.13.3', 'real-healthy').find(({ argv }) => argv.includes('system'));
    const versionBy = async (stdout = '') => {
      const client = clientOf('real-healthy', {
        'get kubeletspec': {
          exitCode: 1,
          stderr: 'rpc error: code = PermissionDenied desc = not authorized\n',
        },
        'get kubeletstatus': {
          exitCode: 1,
          stderr: 'rpc error: code = NotFound desc = resource "kubeletstatus" is not registered\n',
        },
        'image list': { stdout },
      });
      return (await client.read('kubernetesVersion', [first], via)).values.get(first);
    };
    expect(await versionBy(images?.stdout)).toBeNull();
    expect(await versionBy(images?.stdout.replace(/^.*kubelet:v1\.36\.0.*\n/m, ''))).toBe('v1.36.1');
  });

  it('list their Kubernetes containers and images', async () => {
    const { values } = await clientOf('real-healthy').read({ reading: 'pods', args: [] }, all, via);
    const pods = [...values].map(([node, rows]) => [node, (rows as readonly unknown[]).length]);
    expect(pods.toSorted()).toMatchSnapshot();
    const images = readRecordings('v1.13.3', 'real-healthy').find(
      ({ argv }) => argv.join(' ') === `image list -n ${first}`,
    );
    const read = parseImages(images?.stdout ?? '', [first], () => true, readAt).values.get(first);
    expect(read?.map(({ name }) => name).filter((name) => !name.includes('sha256:'))).toMatchSnapshot();
  });

  it.each(['real-healthy', 'real-worker-without-power'])('send events: %s', (scenario) => {
    const stdout = readRecordings('v1.13.3', scenario).find(({ argv }) => argv[0] === 'events')?.stdout ?? '';
    const events = createEventLineParser().push(stdout.split('\n'));
    const last = new Map(events.map(({ node, kind, subject, message }) => [node, { kind, subject, message }]));
    expect([...last].toSorted()).toMatchSnapshot();
  });

  it.each(['real-healthy', 'real-no-quorum'])('go through the checks of `talosctl health`: %s', (scenario) => {
    const progress = createHealthProgressParser();
    const reported = readRecordings('v1.13.3', scenario).find(({ argv }) => argv[0] === 'health');
    progress.push(reported?.stderr ?? '');
    const steps = progress.steps();
    expect(steps.map(({ name, state, message }) => [name, state, message])).toMatchSnapshot();
  });

  it('list cluster members and etcd members', async () => {
    const client = clientOf('real-healthy');
    expect((await client.read('members', [first], via)).values.get(first)).toMatchSnapshot();
    expect((await client.read('etcdMembers', [first], via)).values.get(first)).toMatchSnapshot();
  });
});

describe('real machines that are starting', () => {
  it('are running but not ready while they wait for their static pods', async () => {
    const client = clientOf('real-starting');
    const { values } = await client.read('machineStatus', all, via);
    expect(values.get(first)).toMatchObject({
      stage: 'running',
      ready: false,
      unmetConditions: [{ name: 'staticPods' }],
    });
    const pods = await client.read({ reading: 'staticPods', args: [] }, [first], via);
    expect(pods.values.get(first)).toMatchSnapshot();
  });
});

describe('a real control plane without quorum', () => {
  it('has an etcd without a leader, which fails its check', async () => {
    const client = clientOf('real-no-quorum');
    const status = await client.read('etcdStatus', [first], via);
    expect(status.values.get(first)).toMatchObject({ leaderId: null, learner: false, alarms: [] });
    const services = (await client.read('services', [first], via)).values.get(first);
    expect(services?.find(({ id }) => id === 'etcd')).toMatchObject({ state: 'Running', health: 'Fail' });
    const members = await client.read('etcdMembers', [first], via);
    expect(members.errors.get(first)).toMatchObject({
      message: 'etcdserver: no leader',
      connection: false,
      isFromNode: true,
    });
    expect(members.endpointFailure).toBeNull();
  });
});

describe('a real worker without power', () => {
  it('is still a member', async () => {
    const members = (await clientOf('real-worker-without-power').read('members', [first], via)).values.get(first);
    expect(members?.map(({ hostname }) => hostname)).toContain('lab-4');
  });

  it.each<FactName>(['services', 'memory'])('does not prevent reading %s from the other nodes', async (fact) => {
    const reading = await clientOf('real-worker-without-power').read(fact, all, via);
    expect([...reading.values.keys()].sort()).toEqual([first, second, third]);
    expect(reading.errors.get(worker)).toMatchObject({ kind: 'timeout', connection: true });
    expect(reading.endpointFailure).toBeNull();
  });
});

describe('real machines with faults', () => {
  it('name the etcd member that has reached its quota', async () => {
    const controlPlanes = [first, third, '10.77.0.15'];
    const { values } = await clientOf('real-troubles').read('etcdStatus', controlPlanes, via);
    const alarms = [{ alarm: 'NOSPACE', memberId: '8c68f5714c7ef1db' }];
    expect(values.get(third)).toMatchObject({ memberId: '8c68f5714c7ef1db', alarms });
    // Every member tells of all alarms.
    expect(values.get(first)).toMatchObject({ memberId: '47ff0165cf69a92c', alarms });
  });

  it.each<ReadingRequest>([
    { reading: 'diagnostics', args: [] },
    { reading: 'nameServers', args: [] },
  ])('report $reading', async (request) => {
    const reading = await clientOf('real-troubles').read(request, [worker], via);
    expect([...reading.errors]).toEqual([]);
    expect(reading.values.get(worker)).toMatchSnapshot();
  });
});

describe('every real recording of a parsed command', () => {
  const keyOf = (command: readonly string[]) =>
    questionOf(command)
      .key.replace(/ --tail=\d+/, '')
      .replace(/^logs \w+/, 'logs');
  const parsers: readonly (readonly [string, OutputParser<unknown>])[] = [
    ...Object.values(readingsByName).flatMap((part) => {
      const readers = part.kind === 'read' ? ['etcd', 'kubelet'].map((word) => part.reader([word])) : [];
      return readers.map(({ command, parse }) => [keyOf(command), parse] as const);
    }),
    ['service', parseServices],
    ['etcd status', parseEtcdStatus],
    ['etcd members', parseEtcdMembers],
    ['containers -k=', parseContainerLogSources],
  ];
  const cases = realScenarios().flatMap((scenario) =>
    readRecordings('v1.13.3', scenario)
      .filter(({ argv, exitCode }) => exitCode === 0 && parsers.some(([key]) => key === keyOf(argv)))
      .map((recording) => ({ scenario, command: recording.argv.join(' '), ...recording })),
  );

  it('is covered here, except for manifests and mutating commands, which have their own tests', () => {
    const tested = new Set(cases.map(({ scenario }) => scenario));
    expect(realScenarios().filter((scenario) => !tested.has(scenario))).toEqual([
      'real-manifests-pruned',
      'real-vm-commands',
    ]);
  });

  it.each(cases)('is parsed completely: $scenario: $command', ({ argv, stdout }) => {
    const named = questionOf(argv).nodes;
    const asked = named.length > 0 ? named : [first, second, third];
    for (const [, parse] of parsers.filter(([key]) => key === keyOf(argv))) {
      const { values, unreadable, garbage } = parse(stdout, asked, () => true, readAt);
      expect({ unreadable: [...unreadable], garbage }).toEqual({ unreadable: [], garbage: false });
      expect(values.size).toBeGreaterThan(0);
    }
  });
});

describe('real etcd members with faults', () => {
  it('report the alarm of a learner that is out of space', async () => {
    const { values } = await clientOf('real-etcd-nospace').read('etcdStatus', [first, second, worker], via);
    const alarms = [{ alarm: 'NOSPACE', memberId: 'dffeeb7b5cd4e042' }];
    expect(values.get(worker)).toMatchObject({
      memberId: 'dffeeb7b5cd4e042',
      learner: true,
      alarms,
      errors: [],
    });
  });

  it('report that there is no leader', async () => {
    const client = clientOf('real-quorum-lost');
    const { values } = await client.read('etcdStatus', [first], via);
    expect(values.get(first)).toMatchObject({ leaderId: null, errors: ['etcdserver: no leader'] });
    expect((await client.read('etcdMembers', [first], via)).errors.get(first)).toMatchObject({ isFromNode: true });
  });
});

it.each([
  ['between two starts', first, /^kubelet failed: exit code 1/],
  ['just after a start', second, /^kubelet not healthy/],
])('a real node whose kubelet keeps restarting is degraded %s', (_, address, reason) => {
  const recording = readRecordings('v1.13.3', 'real-kubelet-restart-loop').find(({ argv }) => argv[0] === 'services');
  const { values } = parseServices(recording?.stdout ?? '', [first, second, third], () => true, readAt);
  expect(assessNode(makeNode(address, { services: values.get(address) ?? [] }))).toEqual({
    health: 'degraded',
    reasons: [expect.stringMatching(reason)],
  });
});
