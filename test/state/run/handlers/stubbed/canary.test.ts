import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { getAppMuteId } from '../../../../../source/domain/apps/summary.ts';
import type { ClusterListener } from '../../../../../source/domain/apps/types.ts';
import { getKernelDigest } from '../../../../../source/domain/compare/inventory.ts';
import type { NodeBaseline } from '../../../../../source/domain/compare/types.ts';
import { getLastList, withError } from '../../../../../source/domain/loaded.ts';
import type { RunState } from '../../../../../source/domain/run/types.ts';
import { Canary } from '../../../../../source/state/run/handlers/canary.ts';
import { cancelledFailure } from '../../../../../source/talosctl/runner.ts';
import { ryzen } from '../../../../domain/compare/compare-lab.ts';
import { appKey, appPod, openRecorder } from '../../../../helpers/apps.ts';
import { homelabNode, ok } from '../../../../helpers/nodes.ts';
import { stubHandlers } from './handler-stubs.ts';

const web = appPod('web-1', 'intel');

/** A run whose first node, intel, is done. */
function openRun(task: object = { kind: 'upgrade' }) {
  const lab = stubHandlers({}, { apps: ok(openRecorder(web).at(0)) });
  const folder = mkdtempSync(path.join(tmpdir(), 'canary-'));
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
    const canary = new Canary({ ...lab.options, apps: { listen, findPod: () => web } });
    const watch = canary.watch({
      getState: () => run.state,
      journal: path.join(folder, 'run.jsonl'),
      begunAt,
      onEvidence: () => undefined,
    });
    onTestFinished(watch.stop);
    return {
      ...watch,
      canary,
      list: () => listener?.onCurrent(Date.now()),
      judge: (more: Partial<RunState> = {}) =>
        canary.judge({ ...run.state, ...more }).map(({ verdict, text }) => `${verdict}: ${text}`),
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
  return { ...lab, ...session, run, start, file: path.join(folder, 'run.signals') };
}

it.each(['upgrade', 'reboot', 'apply'])(
  'stops a run of the kind %s for two crashes on the node that is done',
  (kind) => {
    const { crash, judge } = openRun({ kind });
    expect(judge()).toEqual([]);
    crash();
    crash();
    expect(judge()).toEqual([
      'worse: apps/web: crashed with exit code 1 (2 times on intel; never on other nodes, never before)',
    ]);
  },
);

it('leaves out an application that is muted, or whose missing pods were accepted', () => {
  const { crash, judge, cluster } = openRun();
  crash();
  expect(judge({ acceptedDifferences: [{ key: 'DaemonSet pod apps/web', node: null, text: '', extent: 1 }] })).toEqual(
    [],
  );
  expect(judge({ acceptedDifferences: [{ key: appKey('db'), node: null, text: '', extent: 1 }] })).toHaveLength(1);
  cluster.setState({ muted: [getAppMuteId(appKey('web'))] });
  expect(judge()).toEqual([]);
});

it('remembers a crash after the program was killed, in a private file that goes with the run', () => {
  const { crash, start, run, file } = openRun();
  crash();
  vi.advanceTimersByTime(30_000);
  expect(statSync(file).mode & 0o777).toBe(0o600);
  const resumed = start();
  resumed.list();
  resumed.crash();
  expect(resumed.judge()).toEqual([expect.stringMatching(/^worse.*2 times/)]);
  run.state = { ...run.state, phase: 'ended' };
  resumed.stop();
  expect(existsSync(file)).toBe(false);
});

it('still judges a resumed run whose file is damaged or missing, as after an older version', () => {
  const { stop, start, file } = openRun();
  stop();
  writeFileSync(file, '{"version":1,');
  const resumed = start();
  resumed.list();
  resumed.crash();
  resumed.crash();
  expect(resumed.judge()).toEqual([expect.stringMatching(/^worse.*2 times/)]);
});

it('waits half a minute for a lost watch, and then says that nothing is seen', () => {
  const { judge, cluster } = openRun();
  cluster.setState(({ apps }) => ({ apps: withError(apps ?? expect.unreachable(), cancelledFailure, 0) }));
  expect(judge()).toEqual([expect.stringMatching(/^settling: events and crashes are not seen/)]);
  vi.advanceTimersByTime(30_000);
  expect(judge()).toEqual([expect.stringMatching(/^fine: events and crashes are not seen/)]);
});

it('takes a failing Talos service from the live view', () => {
  const { judge, setNode } = openRun();
  const healthy = homelabNode('intel');
  const services = getLastList(healthy.facts.services).map((one) =>
    one.id === 'kubelet' ? { ...one, state: 'Waiting' } : one,
  );
  for (const node of [homelabNode('intel', { services }), healthy, homelabNode('intel', { services })]) {
    vi.advanceTimersByTime(60_000);
    setNode(node);
  }
  expect(judge()).toEqual([expect.stringMatching(/^worse: the service kubelet failed.*2 times on intel/)]);
});

it('holds the run while a service stays unhealthy, and stops it after the patience', () => {
  const { judge, setNode } = openRun();
  const services = getLastList(homelabNode('intel').facts.services).map((one) =>
    one.id === 'kubelet' ? { ...one, health: 'Fail' as const } : one,
  );
  setNode(homelabNode('intel', { services }));
  vi.advanceTimersByTime(20_000);
  expect(judge()).toEqual([expect.stringMatching(/^settling: the service kubelet failed/)]);
  vi.advanceTimersByTime(300_000);
  expect(judge()).toEqual([expect.stringMatching(/^worse: the service kubelet failed/)]);
});

it.each([
  [[], 1],
  [[getKernelDigest('eth0: Detected Hardware Unit Hang')], 0],
  [null, 0],
])('counts each new kernel error once, if the last boot had the patterns %j', (kernelPatterns, count) => {
  const { canary, judge } = openRun();
  const kernelLog: string[] = [];
  for (let round = 0; round < 12; round++) {
    vi.advanceTimersByTime(30_000);
    kernelLog.push(`kern:     err: [${new Date().toISOString()}]: eth0: Detected Hardware Unit Hang`);
    canary.noteKernelLog(ryzen({ kernelLog: [...kernelLog] }).diagnosed, {
      kubernetesName: 'intel',
      kernelPatterns,
    } as NodeBaseline);
  }
  expect(judge()).toEqual(
    Array(count).fill(expect.stringMatching(/^worse: the kernel logged: eth0.*12 times on intel/)),
  );
});

it.each([
  ['is right', 0],
  ['is an hour behind', -3_600_000],
  ['is an hour ahead', 3_600_000],
])('counts only the kernel errors since the step of a node whose clock %s', (_, clockDifferenceMs) => {
  const { canary, judge } = openRun();
  const logError = (at: number, text: string) =>
    `kern:     err: [${new Date(at + clockDifferenceMs).toISOString()}]: ${text}`;
  const kernelLog = [logError(Date.now() - 30_000, 'ata1: link is slow during the boot')];
  for (let round = 0; round < 12; round++) {
    vi.advanceTimersByTime(30_000);
    kernelLog.push(logError(Date.now(), 'eth0: Detected Hardware Unit Hang'));
  }
  const { diagnosed } = ryzen({ kernelLog });
  const baseline = { kubernetesName: 'intel', kernelPatterns: [] } as unknown as NodeBaseline;
  canary.noteKernelLog({ ...diagnosed, node: { ...diagnosed.node, clockDifferenceMs } }, baseline);
  expect(judge()).toEqual([expect.stringMatching(/^worse: the kernel logged: eth0.*12 times on intel/)]);
});
