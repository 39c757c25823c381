import { setImmediate } from 'node:timers/promises';
import type { Settings } from '../config/settings.ts';
import { defaultCallTimeoutMs } from '../state/call-limits.ts';
import { createEndpointSelector, planFirstReads } from '../state/reader/endpoints.ts';
import type { CallResult, RunnerCall, TalosctlRunner } from '../talosctl/runner.ts';
import { getInitialNodes, type Transport } from './transport.ts';

/** Lists the first calls that an engine with these settings makes (state/reader/arrivals.ts). */
export function listStartupCalls(settings: Settings): readonly [RunnerCall, ...RunnerCall[]] {
  const { nodes } = getInitialNodes(settings);
  const { machineStatus, services, members } = planFirstReads(nodes);
  const endpoints = createEndpointSelector(settings.endpoints);
  const call = (command: readonly string[], targets: readonly string[]): RunnerCall => ({
    command,
    nodes: targets,
    endpoint: endpoints.for(targets[0] ?? ''),
    timeoutMs: Math.max(defaultCallTimeoutMs, settings.poll.probeTimeout),
  });
  return [
    call(['get', 'machinestatus', '-o', 'json'], machineStatus),
    call(['service'], services),
    call(['get', 'members', '-o', 'json'], [members]),
  ];
}

const getCallKey = ({ command, nodes, endpoint }: RunnerCall): string => JSON.stringify([command, nodes, endpoint]);

export interface PrefetchedCalls {
  /** The first use of a prefetched call gets its response. Any other call runs as usual. */
  readonly runner: TalosctlRunner;
  readonly firstAnswer: Promise<CallResult>;
}

export function prefetchCalls(runner: TalosctlRunner, calls: readonly [RunnerCall, ...RunnerCall[]]): PrefetchedCalls {
  const started = new Map<string, { readonly result: Promise<CallResult>; readonly abort: AbortController }>();
  const responses = calls.map((call) => {
    const abort = new AbortController();
    const response = runner.run({ ...call, signal: abort.signal });
    // A failed prefetch is dropped. The real call then runs again and reports the error itself.
    response.catch(() => started.delete(getCallKey(call)));
    started.set(getCallKey(call), { result: response, abort });
    return response;
  });
  const prefetching: TalosctlRunner = {
    ...runner,
    run(call) {
      const known = started.get(getCallKey(call));
      if (!known) return runner.run(call);
      started.delete(getCallKey(call));
      const stop = (): void => known.abort.abort();
      if (call.signal?.aborted) stop();
      call.signal?.addEventListener('abort', stop, { once: true });
      return known.result.finally(() => call.signal?.removeEventListener('abort', stop));
    },
  };
  return { runner: prefetching, firstAnswer: responses[0] as Promise<CallResult> };
}

/** Holds the transport for one engine, and the pending machine status response. */
export interface StartupPrefetch {
  readonly transport: Transport;
  readonly machineStatus: Promise<CallResult>;
}

/** Starts the first talosctl calls early, so that they run while the rest of the program is still loading. */
export async function prefetchStartupCalls(transport: Transport, settings: Settings): Promise<StartupPrefetch> {
  const calls = listStartupCalls(settings);
  const { runner, firstAnswer } = prefetchCalls(transport.open(settings.talosctlPath), calls);
  let first: TalosctlRunner | null = runner;
  // Each call starts in its own turn of the event loop.
  for (const _ of calls) await setImmediate();
  const prefetchTransport: Transport = {
    ...transport,
    open(path) {
      if (first === null || path !== settings.talosctlPath) return transport.open(path);
      const taken = first;
      first = null;
      return taken;
    },
  };
  return { transport: prefetchTransport, machineStatus: firstAnswer };
}
