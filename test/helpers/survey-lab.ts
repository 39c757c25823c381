import { vi } from 'vitest';
import type { KubernetesReport } from '../../source/domain/preflight/survey.ts';
import type { ClusterState } from '../../source/state/cluster.ts';
import {
  createSurveyReader,
  type SurveyReader,
  type SurveyReaderOptions,
} from '../../source/state/preflight/survey.ts';
import { createSurveyStore, type SurveyStore } from '../../source/state/preflight/survey-store.ts';
import { type ClusterStore, createClusterStore } from '../../source/state/store.ts';
import { createTalosClient } from '../../source/talosctl/client.ts';
import type { CallResult, RunnerCall, StreamCall, StreamResult, TalosctlRunner } from '../../source/talosctl/runner.ts';
import { clusterOf, homelabNodes } from './cluster.ts';
import { answer, callText, replayRunner } from './fake-runner.ts';

export const noPods: KubernetesReport = { nodes: [], evictable: {}, blocked: [] };

export interface SurveyLab {
  readonly survey: SurveyStore;
  readonly cluster: ClusterStore;
  readonly reader: SurveyReader;
  /** Every call that was made, as `callText` has it. */
  readonly calls: string[];
  /** How many children run now, and at most ran at once. */
  readonly running: { now: number; max: number };
  readonly readKubernetes: ReturnType<typeof vi.fn<SurveyReaderOptions['readKubernetes']>>;
}

export interface SurveyLabOptions {
  readonly cluster?: ClusterState;
  /** Instead of the recordings; undefined leaves it to them. */
  readonly run?: (call: RunnerCall) => Promise<CallResult> | undefined;
  readonly follow?: (call: StreamCall) => Promise<StreamResult> | undefined;
  readonly readProgramVersion?: SurveyReaderOptions['readProgramVersion'];
  readonly findLeaseHolder?: NonNullable<SurveyReaderOptions['findLeaseHolder']>;
  readonly programs?: Parameters<typeof createSurveyStore>[0];
}

const aborted: CallResult = answer({
  exitCode: null,
  failure: { kind: 'cancelled', message: 'canceled before it finished', hint: null },
});

/** As the runner does it: what is not wanted any more is over at once. */
export function untilAborted<T>(signal: AbortSignal | undefined, work: Promise<T>, otherwise: T): Promise<T> {
  return Promise.race([work, new Promise<T>((resolve) => signal?.addEventListener('abort', () => resolve(otherwise)))]);
}

/** The survey of the lab's three nodes, as talosctl 1.13.3 was recorded. The kubeconfig is of no matter. */
export function startSurveyLab(options: SurveyLabOptions = {}): SurveyLab {
  const recorded = replayRunner('v1.13.3/healthy');
  const calls: string[] = [];
  const running = { now: 0, max: 0 };

  async function counted<T>(call: RunnerCall | StreamCall, work: () => Promise<T>, otherwise: T): Promise<T> {
    calls.push(callText(call));
    running.now++;
    running.max = Math.max(running.max, running.now);
    try {
      return await untilAborted(call.signal, work(), otherwise);
    } finally {
      running.now--;
    }
  }
  const byRecording = (call: RunnerCall): Promise<CallResult> =>
    call.command[0] === 'kubeconfig'
      ? Promise.resolve(answer(call.file ? { file: 'kubeconfig' } : { stdout: 'kubeconfig' }))
      : recorded.run(call);
  const runner: TalosctlRunner = {
    run: (call) => counted(call, () => options.run?.(call) ?? byRecording(call), aborted),
    follow: (call) => counted(call, () => options.follow?.(call) ?? recorded.follow(call), aborted),
    async stop() {},
  };
  const client = createTalosClient(runner);
  const endpoint = '127.0.0.1';
  const cluster = createClusterStore(options.cluster ?? clusterOf(homelabNodes));
  const survey = createSurveyStore(options.programs ?? [{ path: 'talosctl', minor: null }]);
  const readKubernetes = vi.fn<SurveyReaderOptions['readKubernetes']>(async () => noPods);
  const reader = createSurveyReader({
    readApiServers: async () => [],
    survey,
    cluster,
    client,
    channel: {
      readFromNodes: (nodes, read, { signal, timeoutMs = 25_000 }) => read(nodes, { endpoint, timeoutMs, signal }),
      follow: (nodes, stream) => client.follow({ ...stream, nodes, endpoint }),
    },
    readProgramVersion: options.readProgramVersion ?? (async () => ({ value: 'v1.13.3' })),
    readKubernetes,
    ...(options.findLeaseHolder && { findLeaseHolder: options.findLeaseHolder }),
  });
  return { survey, cluster, reader, calls, running, readKubernetes };
}
