import { describe, expect, it } from 'vitest';
import type { ClusterState } from '../../../source/state/cluster.ts';
import { createHealthRunner } from '../../../source/state/health/health-runner.ts';
import type { StreamRequest } from '../../../source/state/reader/channel.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import type { StreamResult } from '../../../source/talosctl/runner.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { failingContact, readAt } from '../../helpers/nodes.ts';
import { readRecordings } from '../../helpers/recordings.ts';
import { states } from '../../helpers/states.ts';

const end = (parts: Partial<StreamResult>): StreamResult => ({
  stderr: '',
  exitCode: 0,
  durationMs: 1,
  failure: null,
  ...parts,
});
const cancelled = end({ exitCode: null, failure: { kind: 'cancelled', message: 'ended', hint: null } });

/** A child, as it is told what to print and how to end. */
interface Child {
  readonly nodes: readonly string[];
  readonly stream: StreamRequest;
  print(text: string): void;
  end(parts: Partial<StreamResult>): Promise<void>;
}

function openRunner(state: ClusterState = clusterOf(homelabNodes)) {
  const cluster = createClusterStore(state);
  const children: Child[] = [];
  let now = readAt;
  const runner = createHealthRunner({
    cluster,
    now: () => (now += 1000),
    follow: (nodes, stream) => {
      const { promise, resolve } = Promise.withResolvers<StreamResult>();
      stream.signal.addEventListener('abort', () => resolve(cancelled));
      let printed = '';
      children.push({
        nodes,
        stream,
        print(text) {
          printed += text;
          stream.onErrors?.(text);
        },
        async end(parts) {
          resolve(end({ stderr: printed, ...parts }));
          await settle();
        },
      });
      return promise;
    },
  });
  const child = (index: number): Child => {
    const one = children[index];
    if (!one) throw new Error(`no child ${index}`);
    return one;
  };
  return { cluster, runner, children, child, state: () => runner.store.getState() };
}

/** All that follows from what is settled already. */
async function settle(): Promise<void> {
  for (let turn = 0; turn < 20; turn++) await Promise.resolve();
}

const recorded = (version: string, scenario: string) => {
  const recording = readRecordings(version, scenario).find(({ argv }) => argv[0] === 'health');
  if (!recording) throw new Error(scenario);
  return recording;
};

describe('talosctl health on demand', () => {
  it.each(['v1.6.4', 'v1.9.5', 'v1.13.3'])(
    'reports each step as it arrives, and then the result (%s)',
    async (version) => {
      const lab = openRunner();
      const seen: number[] = [];
      lab.runner.store.subscribe(({ report }) => seen.push(report?.steps.length ?? 0));
      lab.runner.start();
      await settle();
      expect(lab.state()).toMatchObject({
        isRunning: true,
        node: '192.168.1.101',
        report: null,
        endedAt: null,
      });
      expect(lab.child(0).nodes).toEqual(['192.168.1.101']);
      expect(lab.child(0).stream.command.slice(0, 3)).toEqual(['health', '--wait-timeout', '60s']);
      for (const line of recorded(version, 'healthy').stderr.split(/(?<=\n)/)) lab.child(0).print(line);
      await lab.child(0).end({ exitCode: 0 });
      expect(lab.state()).toMatchObject({
        isRunning: false,
        error: null,
        report: { isOver: true, problem: null },
      });
      expect(lab.state().report?.steps.every(({ state }) => state === 'passed')).toBe(true);
      expect(new Set(seen).size).toBeGreaterThan(10);
      expect(Number(lab.state().endedAt)).toBeGreaterThan(Number(lab.state().startedAt));
    },
  );

  it.each(['degraded', 'no-quorum', 'node-down'])('marks the last step as failed: %s', async (scenario) => {
    const lab = openRunner();
    lab.runner.start();
    await settle();
    lab.child(0).print(recorded('v1.13.3', scenario).stderr);
    await lab.child(0).end({ exitCode: 1 });
    expect(lab.state().report?.steps.at(-1)?.state).toBe('failed');
  });

  it('keeps its report after stop(), and ignores later output', async () => {
    const lab = openRunner();
    lab.runner.start();
    await settle();
    lab.child(0).print('waiting for apid to be ready: OK\n');
    lab.runner.stop();
    expect(lab.child(0).stream.signal.aborted).toBe(true);
    const stopped = lab.state();
    expect(stopped).toMatchObject({ isRunning: false, report: { steps: [{ name: 'apid to be ready' }] } });
    lab.child(0).print('waiting for coredns to report ready: OK\n');
    await settle();
    expect(lab.state()).toEqual(stopped);
    lab.runner.stop();
    expect(lab.state()).toEqual(stopped);
  });

  it('aborts the previous run when it is restarted', async () => {
    const lab = openRunner();
    lab.runner.start();
    await settle();
    lab.child(0).print('waiting for apid to be ready: OK\n');
    lab.runner.start();
    await settle();
    expect(lab.child(0).stream.signal.aborted).toBe(true);
    expect(lab.children).toHaveLength(2);
    expect(lab.state()).toMatchObject({ isRunning: true, report: null });
    lab.child(1).print('waiting for apid to be ready: OK\n');
    await lab.child(1).end({ exitCode: 0 });
    expect(lab.state().isRunning).toBe(false);
  });

  it('tries the next control plane if one fails before any check', async () => {
    const lab = openRunner();
    lab.runner.start();
    await settle();
    await lab.child(0).end({ exitCode: 1, failure: { kind: 'unavailable', message: 'closed', hint: null } });
    expect(lab.child(1).nodes).toEqual(['192.168.1.102']);
    expect(lab.state().node).toBe('192.168.1.102');
    lab.child(1).print('waiting for apid to be ready: OK\n');
    await lab.child(1).end({ exitCode: 0 });
    expect(lab.state()).toMatchObject({ isRunning: false, error: null, report: { isOver: true } });
  });

  it('reports an error with a hint if no control plane responds', async () => {
    const silent = homelabNodes.map((node) => ({ ...node, contact: failingContact(2) }));
    const lab = openRunner(clusterOf(silent));
    lab.runner.start();
    await settle();
    expect(lab.children).toEqual([]);
    expect(lab.state()).toMatchObject({
      isRunning: false,
      error: {
        message: 'this needs a control plane, and none is responding',
        hint: 'check the control planes, then run this again',
      },
    });
  });

  it('waits until it is known which nodes respond, and can be stopped while waiting', async () => {
    const { unread } = states;
    if (!unread) throw new Error('no state');
    const lab = openRunner(unread);
    lab.runner.start();
    await settle();
    expect(lab.state()).toMatchObject({ isRunning: true, node: null, error: null });
    lab.cluster.setState(clusterOf(homelabNodes), true);
    await settle();
    expect(lab.children).toHaveLength(1);
    const other = openRunner(unread);
    other.runner.start();
    other.runner.stop();
    other.cluster.setState(clusterOf(homelabNodes), true);
    await settle();
    expect(other.children).toEqual([]);
    expect(other.state().isRunning).toBe(false);
  });

  it("reports the cluster's access failure, such as an expired certificate", async () => {
    const { 'the view lost': lost } = states;
    if (!lost) throw new Error('no state');
    const lab = openRunner(lost);
    lab.runner.start();
    await settle();
    expect(lab.state().error).toMatchObject({ kind: 'certificate-expired', hint: 'renew it' });
  });
});
