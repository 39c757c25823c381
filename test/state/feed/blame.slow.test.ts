import { once } from 'node:events';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createHomelabScenario } from '../../../source/simulator/practice/practice.ts';
import { selectClusterAnswer } from '../../../source/state/cluster-answer.ts';
import { abortableDelay } from '../../../source/state/pause.ts';
import { selectClusterVerdict, selectProblems } from '../../../source/state/problems.ts';
import type { RequestOptions } from '../../../source/talosctl/reading.ts';
import type { CallResult, RunnerCall } from '../../../source/talosctl/runner.ts';
import { addresses, type FeedLab, type FeedLabOptions, standardPoll, startLab } from '../../helpers/feed-lab.ts';

type Network = (call: RunnerCall, answer: () => Promise<CallResult>) => Promise<CallResult>;

const [ryzen, intel, m1mac] = addresses;
const pass = (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1000);
/** talosctl gives up connecting after this time. */
const dialTimeoutMs = 20_000;

async function timeOut({ timeoutMs, signal }: RunnerCall): Promise<CallResult> {
  await abortableDelay(timeoutMs, signal);
  const kind = signal?.aborted ? 'cancelled' : 'timeout';
  return {
    stdout: '',
    stderr: '',
    exitCode: null,
    durationMs: timeoutMs,
    failure: { kind, message: kind, hint: null },
  };
}

async function failAfter(durationMs: number, call: RunnerCall, error: string): Promise<CallResult> {
  if (call.timeoutMs < durationMs) return timeOut(call);
  await abortableDelay(durationMs);
  return { stdout: '', stderr: `rpc error: code = ${error}\n`, exitCode: 1, durationMs, failure: null };
}

const toDialError = ({ endpoint }: RunnerCall, reason: string): string =>
  `Unavailable desc = connection error: desc = "transport: Error while dialing: dial tcp ${endpoint}:50000: ${reason}"`;

const working: Network = async (_, answer) => {
  await abortableDelay(50);
  return { ...(await answer()), durationMs: 50 };
};
const deadVpn: Network = (call) => failAfter(dialTimeoutMs, call, toDialError(call, 'i/o timeout'));
const outages: Readonly<Record<string, Network>> = {
  'all packets vanish': deadVpn,
  'the network is gone': (call) => failAfter(50, call, toDialError(call, 'connect: network is unreachable')),
  'talosctl reports a deadline of its own': (call) =>
    failAfter(dialTimeoutMs, call, 'DeadlineExceeded desc = context deadline exceeded'),
};

const withSilent =
  (address: string): Network =>
  (call, answer) =>
    call.nodes.includes(address) || call.endpoint === address ? timeOut(call) : working(call, answer);

let lab: FeedLab;
let network: Network;
/** Everything that has ever been listed as a fault of the cluster. */
let blamed: Set<string>;
let linkChanges: boolean[];

function listBlamed(): readonly string[] {
  return selectProblems(lab.state())
    .flatMap((problem) => [problem, ...problem.effects])
    .filter(({ subject }) => subject.kind !== 'link')
    .filter(({ severity, finding }) => severity !== 'unknown' || finding?.name === 'not-responding')
    .map(({ key, finding }) => (finding ? `${finding.name} ${finding.node}` : key));
}

async function watchFor(seconds: number, options: FeedLabOptions = {}): Promise<void> {
  lab = startLab({
    ...options,
    poll: standardPoll,
    intercept: (call, answer) => network(call, answer),
    follow: async ({ signal }) => {
      await once(signal, 'abort');
      return { stderr: '', exitCode: null, durationMs: 0, failure: null };
    },
  });
  await pass(seconds);
  lab.store.subscribe(({ linkOutage, accessFailure }) => {
    for (const fault of listBlamed()) blamed.add(fault);
    const isLost = Boolean(linkOutage ?? accessFailure);
    if (isLost !== (linkChanges.at(-1) ?? false)) linkChanges.push(isLost);
  });
}

async function countSecondsUntilBlamed(address: string): Promise<number> {
  let seconds = 0;
  for (; seconds < 120 && !blamed.has(`not-responding ${address}`); seconds += 1) await pass(1);
  return seconds;
}

beforeEach(() => {
  vi.useFakeTimers();
  network = working;
  blamed = new Set();
  linkChanges = [];
});

afterEach(() => {
  lab.feed.stop();
  vi.useRealTimers();
});

describe.each(Object.entries(outages))('if %s', (_, outage) => {
  it.each([
    [3, 8],
    [40, 17],
    [55, 33],
    [61, 300],
    [110, 124],
  ])('after %i s, for %i s, no node is blamed at any moment', async (start, seconds) => {
    await watchFor(start);
    network = outage;
    await pass(seconds);
    network = working;
    await pass(90);
    expect([...blamed]).toEqual([]);
    expect(linkChanges.length).toBeLessThanOrEqual(2);
    expect(selectClusterVerdict(lab.state()).health).toBe('healthy');
  });

  it('a node that died meanwhile is blamed within 40 s of the return, and no other', async () => {
    await watchFor(40);
    network = outage;
    await pass(120);
    expect(selectClusterAnswer(lab.state()).text).toBe('No node responds. A power cut, or this computer’s network?');
    network = withSilent(m1mac);
    expect(await countSecondsUntilBlamed(m1mac)).toBeLessThan(40);
    await pass(60);
    expect([...blamed].filter((fault) => !fault.includes(m1mac))).toEqual([]);
    expect(linkChanges).toEqual([true, false]);
  });
});

it('does not take output from before the outage for the return of the link', async () => {
  await watchFor(40);
  network = async (call, answer) => {
    network = deadVpn;
    const { stdout } = await answer();
    return { ...(await timeOut(call)), stdout };
  };
  const { signal } = new AbortController();
  const readStatus = (nodes: readonly string[], via: RequestOptions) => lab.client.read('machineStatus', nodes, via);
  const pending = lab.feed.readFromNodes([ryzen, intel, '192.168.1.200'], readStatus, { signal, timeoutMs: 60_000 });
  await pass(120);
  expect((await pending).values.size).toBeGreaterThan(0);
  expect(linkChanges).toEqual([true]);
  expect([...blamed]).toEqual([]);
});

describe('a node that dies while the link works', () => {
  it.each<[string, number, string, FeedLabOptions]>([
    ['behind the endpoint', 20, m1mac, { endpoints: [ryzen] }],
    ['the endpoint in use', 20, ryzen, {}],
    ['the only one named', 40, m1mac, { source: 'configuration', nodes: [m1mac], endpoints: [ryzen] }],
  ])('and is %s is blamed within %i s', async (_, seconds, address, options) => {
    await watchFor(40, options);
    network = withSilent(address);
    lab.feed.refresh();
    expect(await countSecondsUntilBlamed(address)).toBeLessThan(seconds);
    expect(linkChanges).toEqual([]);
  });

  it('and is the whole cluster is reported within 25 s, although nothing else can respond', async () => {
    const scenario = { nodes: createHomelabScenario(Date.now()).nodes.slice(0, 1) };
    await watchFor(40, { scenario, nodes: [ryzen], endpoints: [ryzen] });
    network = withSilent(ryzen);
    lab.feed.refresh();
    await pass(24);
    expect(selectClusterAnswer(lab.state()).mood).toBe('failure');
  });
});

it('stops speaking of a power cut once the endpoints respond by refusing the talosconfig', async () => {
  const refusal =
    'Unavailable desc = connection error: desc = "error reading server preface: remote error: tls: bad certificate"';
  await watchFor(30);
  network = deadVpn;
  await pass(60);
  expect(selectClusterAnswer(lab.state()).text).toContain('A power cut');
  network = (call) => failAfter(50, call, refusal);
  await pass(120);
  expect(selectClusterAnswer(lab.state()).text).toBe('The TLS handshake fails.');
  expect(lab.state().accessFailure?.hint).toContain('create a new talosconfig');
});
