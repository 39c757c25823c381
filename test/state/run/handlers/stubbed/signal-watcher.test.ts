import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { ClusterListener } from '../../../../../source/domain/apps/types.ts';
import { getLastList, loadingState, withError } from '../../../../../source/domain/base/loaded.ts';
import type { NodeRecord } from '../../../../../source/domain/cluster/nodes/node.ts';
import type { RunState } from '../../../../../source/domain/run/types.ts';
import { SignalWatcher } from '../../../../../source/state/run/handlers/signal-watcher.ts';
import { loadSignals } from '../../../../../source/state/run/signal-file.ts';
import { cancelledFailure } from '../../../../../source/talosctl/runner.ts';
import { appKey, appPod, openRecorder } from '../../../../helpers/apps.ts';
import { toDifferences } from '../../../../helpers/findings.ts';
import { mutingApp } from '../../../../helpers/mutes.ts';
import { homelabNode, ok } from '../../../../helpers/nodes.ts';
import { signal, stubHandlers } from './handler-stubs.ts';

const web = appPod('web-1', 'intel');

/** A run whose first node, intel, is done. */
function openRun(task: object = { kind: 'upgrade' }) {
  const lab = stubHandlers({}, { apps: ok(openRecorder(web).at(0)) });
  const logs = new Map<string, string[]>();
  const logReads: string[] = [];
  const readFromNodes = async (addresses: readonly string[]) => {
    logReads.push(...addresses);
    return { values: new Map(addresses.map((one) => [one, [...(logs.get(one) ?? [])]])), errors: new Map() };
  };
  const feed = { ...lab.options.feed, readFromNodes } as unknown as typeof lab.options.feed;
  const folder = mkdtempSync(path.join(tmpdir(), 'signals-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const nodes = ['intel', 'm1mac'].map((name) => ({
    name,
    address: homelabNode(name as 'intel').address,
    role: 'worker',
  }));
  const waiting = { state: 'waiting', starts: 0 };
  const first = {
    plan: { task, nodes },
    phase: 'working',
    at: 0,
    action: 'upgrade',
    step: { ticket: 1, isStarted: true },
  };
  const run = {
    state: { ...first, nodes: [{ state: 'working', starts: 1 }, waiting], workloadBaseline: {} } as unknown as RunState,
  };
  const begunAt = Date.now();

  function start() {
    let listener: ClusterListener | undefined;
    const listen = (one: ClusterListener) => {
      listener = one;
      return () => {};
    };
    const watcher = new SignalWatcher({ ...lab.options, feed, apps: { listen, expire: () => {}, findPod: () => web } });
    const watch = watcher.watch({
      getState: () => run.state,
      journal: path.join(folder, 'run.jsonl'),
      begunAt,
      onEvidence: () => undefined,
    });
    onTestFinished(watch.stop);
    return {
      ...watch,
      watcher,
      list: () => listener?.onCurrent(Date.now()),
      judge: async (more: Partial<RunState> = {}) =>
        toDifferences(await watcher.judge({ ...run.state, ...more }, signal), Date.now()).map(
          ({ verdict, text }) => `${verdict}: ${text}`,
        ),
      crash() {
        vi.advanceTimersByTime(100_000);
        const crash = { at: Date.now(), reason: 'exit code 1', container: 'main' };
        listener?.onPod(web, { ...web, problem: 'not ready', crash }, Date.now());
        listener?.onPod(web, web, Date.now());
        listener?.onCurrent(Date.now());
      },
    };
  }

  const session = start();
  session.list();
  session.noteRun();
  vi.advanceTimersByTime(60_000);
  run.state = {
    ...run.state,
    at: 1,
    step: null,
    phase: 'checking',
    nodes: [{ state: 'done', starts: 1 }, waiting],
  } as unknown as RunState;
  session.noteRun();
  return { ...lab, ...session, run, start, logs, logReads, file: path.join(folder, 'run.signals') };
}

it.each(['upgrade', 'reboot', 'apply'])(
  'stops a run of the kind %s for two crashes on the node that is done',
  async (kind) => {
    const { crash, judge } = openRun({ kind });
    expect(await judge()).toEqual([]);
    crash();
    crash();
    expect(await judge()).toEqual([
      'worse: apps/web: crashed with exit code 1 (2 times on intel; never on other nodes, never before)',
    ]);
  },
);

it('leaves out an application that is muted, or whose missing pods were accepted', async () => {
  const { crash, judge, cluster } = openRun();
  crash();
  expect(
    await judge({
      acceptedDifferences: [
        { key: '', subject: { kind: 'DaemonSet pod', app: 'apps/web' }, node: null, text: '', extent: 1 },
      ],
    }),
  ).toEqual([]);
  expect(
    await judge({
      acceptedDifferences: [
        { key: '', subject: { kind: 'workload', app: 'apps/db' }, node: null, text: '', extent: 1 },
      ],
    }),
  ).toHaveLength(1);
  cluster.setState({ incidents: mutingApp(appKey('web')) });
  expect(await judge()).toEqual([]);
});

it('remembers a crash after the program was killed, in a private file that goes with the run', async () => {
  const { crash, start, run, file } = openRun();
  crash();
  vi.advanceTimersByTime(30_000);
  expect(statSync(file).mode & 0o777).toBe(0o600);
  const resumed = start();
  resumed.list();
  resumed.crash();
  expect(await resumed.judge()).toEqual([expect.stringMatching(/^worse.*2 times/)]);
  run.state = { ...run.state, phase: 'ended' };
  resumed.stop();
  expect(existsSync(file)).toBe(false);
});

it('still judges a resumed run whose file is damaged or missing, as after an older version', async () => {
  const { stop, start, file } = openRun();
  stop();
  writeFileSync(file, '{"version":1,');
  const resumed = start();
  resumed.list();
  resumed.crash();
  resumed.crash();
  expect(await resumed.judge()).toEqual([expect.stringMatching(/^worse.*2 times/)]);
});

it('holds the run for as long as the watch is lost', async () => {
  const { judge, cluster } = openRun();
  cluster.setState(({ apps }) => ({ apps: withError(apps ?? expect.unreachable(), cancelledFailure, 0) }));
  expect(await judge()).toEqual([expect.stringMatching(/^settling: events and crashes are not seen/)]);
  vi.advanceTimersByTime(120_000);
  expect(await judge()).toEqual([expect.stringMatching(/^settling: events and crashes are not seen/)]);
});

it('takes a failing Talos service from the live view', async () => {
  const { judge, setNode } = openRun();
  const healthy = homelabNode('intel');
  const services = getLastList(healthy.facts.services).map((one) =>
    one.id === 'kubelet' ? { ...one, state: 'Waiting' } : one,
  );
  for (const node of [homelabNode('intel', { services }), healthy, homelabNode('intel', { services })]) {
    vi.advanceTimersByTime(60_000);
    setNode(node);
  }
  expect(await judge()).toEqual([expect.stringMatching(/^worse: the service kubelet failed.*2 times on intel/)]);
});

it('holds the run while a service stays unhealthy, and stops it after the patience', async () => {
  const { judge, setNode } = openRun();
  const services = getLastList(homelabNode('intel').facts.services).map((one) =>
    one.id === 'kubelet' ? { ...one, health: 'Fail' as const } : one,
  );
  setNode(homelabNode('intel', { services }));
  vi.advanceTimersByTime(20_000);
  expect(await judge()).toEqual([expect.stringMatching(/^settling: the service kubelet failed/)]);
  vi.advanceTimersByTime(300_000);
  expect(await judge()).toEqual([expect.stringMatching(/^worse: the service kubelet failed/)]);
});

it('stops the run for a finished node that does not respond now and then', async () => {
  const { judge, setNode } = openRun();
  const node = homelabNode('intel');
  const contact = { state: 'failing', failures: 2, since: 0, error: { ...cancelledFailure, kind: 'timeout' } } as const;
  for (const one of [1, 2, 3].flatMap(() => [{ ...node, contact }, node])) {
    vi.advanceTimersByTime(70_000);
    setNode(one);
  }
  expect(await judge()).toEqual([expect.stringMatching(/^worse: it stopped responding.*3 times on intel/)]);
});

it('does not blame a node that comes back after the others, when the whole cluster was out of reach', async () => {
  const { judge, setNode, options } = openRun();
  const { cluster } = options;
  const node = homelabNode('intel');
  const contact = { state: 'failing', failures: 2, since: 0, error: { ...cancelledFailure, kind: 'timeout' } } as const;
  for (let outage = 0; outage < 3; outage++) {
    vi.advanceTimersByTime(70_000);
    cluster.setState({ accessFailure: contact.error });
    setNode({ ...node, contact });
    cluster.setState({ accessFailure: null });
    setNode(node);
  }
  expect(await judge()).toEqual([]);
});

it('resumes from a file of version 1, which has no sources', async () => {
  const { stop, start, file } = openRun();
  stop();
  const saved = JSON.parse(readFileSync(file, 'utf8'));
  vi.advanceTimersByTime(200_000);
  const about = { kind: 'crash', node: 'intel', text: 'before', times: [Date.now() - 100_000, 1] };
  const signals = ['crash', 'event Odd', 'kernel 1x', 'service cri'].map((signature) => ({
    ...about,
    signature,
    subject: 'apps/web',
  }));
  writeFileSync(
    file,
    JSON.stringify({ version: 1, knownUntil: Date.now(), changed: [], outages: [], steps: saved.steps, signals }),
  );
  expect(loadSignals(file.replace('.signals', '.jsonl'))?.signals.map(({ source }) => source)).toEqual([
    'pods',
    'event',
    'log',
    'talos',
  ]);
  const resumed = start();
  resumed.list();
  resumed.crash();
  expect(await resumed.judge()).toEqual([expect.stringMatching(/^worse.*2 times/)]);
});

describe('an error in the kernel log', () => {
  const intel = homelabNode('intel');
  const hang = (at: number) => `kern:     err: [${new Date(at).toISOString()}]: eth0: Detected Hardware Unit Hang`;

  /** It is logged every 30 s on these nodes, since a minute after intel's return. Only the first reading is given. */
  async function logFor(seconds: number, nodes: readonly NodeRecord[], linesBefore = 0) {
    const lab = openRun();
    const past = Array.from({ length: linesBefore }, (_, index) =>
      hang(Date.now() - 60_000 - 30_000 * (linesBefore - index)),
    );
    const note = (node: NodeRecord, lines: readonly string[]) =>
      lab.watcher.noteLog({
        node,
        getReading: (reading) => (reading === 'kernelLog' ? { ...ok(lines), at: Date.now() } : loadingState) as never,
      });
    if (nodes[0]) lab.setNode(nodes[0]);
    note(nodes[0] ?? intel, past);
    vi.advanceTimersByTime(30_000);
    for (let passed = 0; passed < seconds; passed += 30) {
      vi.advanceTimersByTime(30_000);
      for (const { address, clockDifferenceMs } of nodes)
        lab.logs.set(address, [...(lab.logs.get(address) ?? []), hang(Date.now() + clockDifferenceMs)]);
      if (passed === 0) note(nodes[0] ?? intel, lab.logs.get(intel.address) ?? []);
      await lab.judge();
    }
    return lab;
  }

  it.each([0, -3_600_000, 3_600_000])(
    'is counted once, and stops the run if it goes on, with a clock that is %i ms ahead',
    async (clockDifferenceMs) => {
      const { judge } = await logFor(360, [{ ...intel, clockDifferenceMs }]);
      expect(await judge()).toEqual([expect.stringMatching(/^worse: the kernel logged: eth0.*12 times on intel/)]);
    },
  );

  it('is counted although the reboot has set the clock back by an hour', async () => {
    const { judge, watcher } = openRun();
    for (const clockDifferenceMs of [3_600_000, 0]) {
      vi.advanceTimersByTime(60_000);
      const log = { ...ok([hang(Date.now() + clockDifferenceMs)]), at: Date.now() };
      const getReading = (part: string) => (part === 'kernelLog' ? log : loadingState) as never;
      watcher.noteLog({ node: { ...intel, clockDifferenceMs }, getReading });
    }
    expect(await judge()).toEqual([expect.stringContaining('repeatedly on intel')]);
  });

  it('passes if the old log had it too, although that did not reach back to the boot', async () => {
    expect(await (await logFor(360, [intel], 10)).judge()).toEqual([]);
  });

  it('passes if it has begun on old nodes too', async () => {
    expect(await (await logFor(360, [intel, homelabNode('m1mac')])).judge()).toEqual([]);
  });

  it('is a note once a later reading lacks it, after which no log is read', async () => {
    const { judge, logReads } = await logFor(60, [intel]);
    vi.advanceTimersByTime(70_000);
    expect(await judge()).toEqual([expect.stringMatching(/^fine: the kernel logged/)]);
    logReads.length = 0;
    vi.advanceTimersByTime(70_000);
    await judge();
    expect(logReads).toEqual([]);
  });
});
