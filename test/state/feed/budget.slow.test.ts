import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { fullAllowance } from '../../../source/domain/base/allowance.ts';
import { getLastList, getLastValue } from '../../../source/domain/base/loaded.ts';
import { abortableDelay } from '../../../source/state/pause.ts';
import { createEventLineParser, parseEventNews } from '../../../source/talosctl/parse/events.ts';
import { createReadPace } from '../../../source/talosctl/read-pace.ts';
import type { StreamCall } from '../../../source/talosctl/runner.ts';
import { addresses, type FeedLab, type FeedLabOptions, standardPoll, startLab } from '../../helpers/feed-lab.ts';
import { readRecordings } from '../../helpers/recordings.ts';

const [ryzen, intel, m1mac] = addresses;
const { signal } = new AbortController();
const pass = vi.advanceTimersByTimeAsync;
const timedOut = 'RUNNING: Health check failed: rpc error: code = DeadlineExceeded desc = context deadline exceeded';
let lab: FeedLab;
let stream: StreamCall;

beforeEach(() => vi.useFakeTimers());
afterEach(() => {
  lab?.feed.stop();
  vi.useRealTimers();
});

/** Each response is `delayMs` old when it arrives. */
async function open(delayMs = 0, options: FeedLabOptions = {}): Promise<void> {
  lab = startLab({
    poll: standardPoll,
    async intercept(_, answer) {
      const response = await answer();
      await abortableDelay(delayMs);
      return { ...response, durationMs: response.durationMs + delayMs };
    },
    follow(call) {
      if (call.command[0] === 'events') stream = call;
      return new Promise(() => {});
    },
    ...options,
  });
  await pass(130_000);
}

const send = (kind: string, subject: string, message: string): void =>
  stream.onBytes(
    Buffer.from(`${intel}   ${'a'.repeat(20)}   talos/runtime/machine.${kind}\n    ${subject}   ${message}\n`),
  );

function flap(isFailing: boolean): void {
  send('ServiceStateEvent', 'cri', isFailing ? timedOut : 'RUNNING: Health check successful');
  send('MachineStatusEvent', 'RUNNING', `ready: ${!isFailing}, unmet conditions: [${isFailing ? 'services' : ''}]`);
}

const getService = (name: string) => getLastList(lab.node(intel).facts.services).find(({ id }) => id === name);

async function listCalls(ms: number, act = (): unknown => null): Promise<readonly string[]> {
  const before = lab.runner.calls.length;
  act();
  await pass(ms);
  return lab.runner.calls.slice(before).map(({ text }) => text);
}

const readVersion = (node: string, priority: 'guard' | 'screen' | 'background' = 'screen') =>
  lab.feed.readFromNodes([node], (nodes, via) => lab.client.read('version', nodes, via), { signal, priority });

describe("a service event of the run's node", () => {
  async function openInStage(stage: 'booting' | 'running'): Promise<void> {
    await open();
    lab.store.setState({ runNode: intel });
    const status = getLastValue(lab.node(intel).facts.machineStatus);
    if (status) lab.feed.note('machineStatus', new Map([[intel, { ...status, stage }]]));
  }
  const crash = () => send('ServiceStateEvent', 'cri', 'WAITING: Error running Process, going to restart forever');
  const countReads = async (ms: number, act?: () => unknown) =>
    (await listCalls(ms, act)).filter((text) => text.startsWith('service')).length;

  it('renews a healthy etcd status at once, even while the node boots', async () => {
    await openInStage('booting');
    const calls = await listCalls(1000, () =>
      send('ServiceStateEvent', 'etcd', 'FINISHED: Service finished successfully'),
    );
    expect(calls.join()).toContain('etcd status');
  });

  it('is read at once while the node runs', async () => {
    await openInStage('running');
    expect(await countReads(1000, crash)).toBe(1);
  });

  it.each([
    ['after 15 s', 15_000, () => null, 1],
    ['as soon as the run stops', 100, () => lab.store.setState({ runNode: undefined }), 1],
    ['only by the run, if that is first', 15_000, () => lab.feed.note('services', new Map([[intel, []]])), 0],
  ])('is read %s while the node boots', async (_, ms, act, reads) => {
    await openInStage('booting');
    expect(await countReads(1000, crash)).toBe(0);
    expect(await countReads(ms, act)).toBe(reads);
  });
});

describe('a health check that times out', () => {
  it('shows and clears without a read', async () => {
    await open();
    expect(await listCalls(1000, () => flap(true))).toEqual([]);
    expect(getService('cri')?.health).toBe('Fail');
    expect(getLastValue(lab.node(intel).facts.machineStatus)).toMatchObject({
      ready: false,
      unmetConditions: [{ name: 'services', reason: 'cri not healthy' }],
    });
    expect(await listCalls(1000, () => flap(false))).toEqual([]);
    expect(getService('cri')?.health).toBe('OK');
    expect(getLastValue(lab.node(intel).facts.machineStatus)?.ready).toBe(true);
    expect(lab.state().allowance).toBe(fullAllowance);
  });

  it('is not undone by an older response', async () => {
    await open(1400);
    lab.feed.refresh();
    await pass(500);
    flap(true);
    await pass(2800);
    expect(getService('cri')?.health).toBe('Fail');
  });

  it('pauses the graphs of a slow cluster for a while, but not etcd', async () => {
    await open(1400);
    expect((await listCalls(120_000)).join()).toContain('cpustat');
    const spared = await listCalls(170_000, () => flap(true));
    expect(spared.join()).not.toMatch(/cpustat|memory/);
    expect(spared.filter((call) => call.startsWith('etcd status')).length).toBeGreaterThanOrEqual(5);
    expect((await listCalls(60_000)).join()).toContain('cpustat');
    expect(lab.state().allowance).toBe(fullAllowance);
  });
});

describe('on a struggling cluster', () => {
  beforeEach(async () => {
    await open(1400);
    lab.feed.setRunActive(true);
  });

  it('a guard starts at once, and a background read after the run', async () => {
    const calls = await listCalls(100, () => [readVersion(intel, 'background'), readVersion(m1mac, 'guard')]);
    expect(calls).toEqual([`version --json -n ${m1mac} -e ${m1mac}`]);
    expect(await listCalls(3000, () => lab.feed.setRunActive(false))).toContain(
      `version --json -n ${intel} -e ${intel}`,
    );
  });

  it.each([
    ['the check of a quiet log gets a turn while the user watches', true, 'background', true],
    ['it gets none while nobody does', false, 'background', false],
    ['the check of a log that may have been rotated always gets one', false, 'followed log', true],
  ] as const)('%s', async (_, isWatched, priority, hasTurn) => {
    const onTurn = vi.fn();
    lab.feed.setWatched(isWatched);
    void lab.feed.awaitTurn(priority, signal).then(onTurn);
    await pass(12_000);
    expect(onTurn.mock.calls.length > 0).toBe(hasTurn);
  });

  it('health is still read while guards use up the budget', async () => {
    const calls = await listCalls(240_000, () => setInterval(readVersion, 2000, intel, 'guard'));
    for (const command of ['service', 'get machinestatus', 'get nodestatus']) expect(calls.join()).toContain(command);
  });

  it('a crash and a new stage are read at once, although the budget is spent', async () => {
    await listCalls(30_000, () => setInterval(readVersion, 2000, ryzen, 'guard'));
    lab.runner.fault({ name: 'service-failed', node: intel });
    send('ServiceStateEvent', 'kubelet', 'WAITING: Error running Containerd(kubelet), going to restart forever');
    await pass(2000);
    expect(getService('kubelet')?.health).toBe('Fail');
    const calls = await listCalls(1000, () => send('MachineStatusEvent', 'REBOOTING', ''));
    expect(calls).toContain(`get machinestatus -o json -n ${intel} -e ${intel}`);
  });

  it('a refresh reads everything', async () => {
    await pass(120_000);
    expect((await listCalls(20_000, lab.feed.refresh)).join()).toContain('cpustat');
  });
});

it('a slow cluster counts as slow until it is clearly quick again', () => {
  const pace = createReadPace(5000);
  const call = { command: ['get', 'links'], nodes: [intel], endpoint: intel, timeoutMs: 5000 };
  const verdicts = [800, 2000, 800, 200].map((durationMs) => {
    for (let count = 0; count < 15; count++)
      pace.record(call, { stdout: '', stderr: '', exitCode: 0, failure: null, durationMs });
    return pace.isSlow();
  });
  expect(verdicts).toEqual([false, true, true, false]);
});

describe('an endpoint', () => {
  it('that dies loses its share without a false alarm, and gets it back', async () => {
    await open();
    lab.runner.fault({ name: 'endpoint-dead', node: intel });
    const reading = readVersion(intel);
    await pass(30_000);
    expect((await reading).values.has(intel)).toBe(true);
    expect(await listCalls(100, () => readVersion(intel))).not.toContain(`version --json -n ${intel} -e ${intel}`);
    expect(lab.node(intel).contact.state).toBe('answering');
    lab.runner.clear();
    await pass(420_000);
    expect(await listCalls(100, () => readVersion(intel))).toContain(`version --json -n ${intel} -e ${intel}`);
  });

  it('is the only one in use if the talosconfig names no other', async () => {
    await open(0, { endpoints: [ryzen] });
    expect(new Set(lab.runner.calls.map(({ text }) => text.split(' -e ')[1]))).toEqual(new Set([ryzen]));
  });
});

describe('what lasts for a boot', () => {
  const read = async (nodes: readonly string[], priority: 'guard' | 'screen' = 'screen') =>
    (await listCalls(500, () => lab.client.read('security', nodes, { endpoint: ryzen, timeoutMs: 5000, priority })))
      .filter((call) => call.includes('securitystate'))
      .map((call) => / -n (\S+)/.exec(call)?.[1]);

  it('is read once, and again only after a reboot, after a refresh or by a guard', async () => {
    await open();
    expect(await read(addresses)).toEqual([addresses.join()]);
    expect(await read([intel])).toEqual([]);
    expect(await read([intel], 'guard')).toEqual([intel]);
    lab.runner.fault({ name: 'booting', node: intel });
    await pass(1000);
    lab.runner.clear();
    await pass(120_000);
    expect(await read(addresses)).toEqual([intel]);
    await listCalls(5000, lab.feed.refresh);
    expect(await read([m1mac])).toEqual([m1mac]);
  });
});

it('the recorded events of real machines carry news', () => {
  const { stdout = '' } = readRecordings('v1.13.3', 'real-healthy').find(({ argv }) => argv.includes('events')) ?? {};
  const news = createEventLineParser().push(stdout.split('\n')).map(parseEventNews);
  expect(news).toContainEqual({ kind: 'running', unmet: [] });
  expect(news).toContainEqual(expect.objectContaining({ service: 'kubelet', hasPassed: true }));
});
