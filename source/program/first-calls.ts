import { setImmediate } from 'node:timers/promises';
import type { Settings } from '../config/settings.ts';
import { dialledMs } from '../state/channel.ts';
import { createEndpoints } from '../state/endpoints.ts';
import { askedFirst } from '../state/opening.ts';
import type { Answer, Call, Runner } from '../talosctl/runner.ts';
import { startNodes, type Transport } from './way.ts';

/** What an engine with these settings asks first (state/opening.ts). */
export function firstCalls(settings: Settings): readonly [Call, ...Call[]] {
  const { nodes } = startNodes(settings);
  const { machineStatus, services, members } = askedFirst(nodes);
  const endpoints = createEndpoints(settings.endpoints);
  const call = (command: readonly string[], asked: readonly string[], timeoutMs = dialledMs): Call => ({
    command,
    nodes: asked,
    endpoint: endpoints.for(asked[0] ?? ''),
    timeoutMs,
  });
  // A node alone has its own time limit.
  const limit = machineStatus.length === 1 ? settings.poll.probeTimeout : dialledMs;
  return [
    call(['get', 'machinestatus', '-o', 'json'], machineStatus, limit),
    call(['service'], services),
    call(['get', 'members', '-o', 'json'], [members]),
  ];
}

const keyOf = ({ command, nodes, endpoint, timeoutMs }: Call): string =>
  JSON.stringify([command, nodes, endpoint, timeoutMs]);

export interface Started {
  /** Whoever makes one of the calls for the first time gets its answer; any other call is made as usual. */
  readonly runner: Runner;
  /** That of the first call. */
  readonly firstAnswer: Promise<Answer>;
}

/** Starts these calls now. */
export function startCalls(runner: Runner, calls: readonly [Call, ...Call[]]): Started {
  const started = new Map<string, { readonly answer: Promise<Answer>; readonly abort: AbortController }>();
  const answers = calls.map((call) => {
    const abort = new AbortController();
    const answer = runner.run({ ...call, signal: abort.signal });
    // A call that is refused is refused again when it is made.
    answer.catch(() => started.delete(keyOf(call)));
    started.set(keyOf(call), { answer, abort });
    return answer;
  });
  const taking: Runner = {
    ...runner,
    run(call) {
      const known = started.get(keyOf(call));
      if (!known) return runner.run(call);
      started.delete(keyOf(call));
      const stop = (): void => known.abort.abort();
      if (call.signal?.aborted) stop();
      call.signal?.addEventListener('abort', stop, { once: true });
      return known.answer.finally(() => call.signal?.removeEventListener('abort', stop));
    },
  };
  return { runner: taking, firstAnswer: answers[0] as Promise<Answer> };
}

/** The way for one engine, and what the machines say of themselves. */
export interface FirstAsked {
  readonly way: Transport;
  readonly machineStatus: Promise<Answer>;
}

/** Has talosctl work on the first questions while the rest of the program is loaded, which takes longer. */
export async function askFirst(way: Transport, settings: Settings): Promise<FirstAsked> {
  const calls = firstCalls(settings);
  const { runner, firstAnswer } = startCalls(way.open(settings.talosctlPath), calls);
  let first: Runner | null = runner;
  // Each starts in a turn of its own.
  for (const _ of calls) await setImmediate();
  const once: Transport = {
    ...way,
    open(path) {
      if (first === null || path !== settings.talosctlPath) return way.open(path);
      const taken = first;
      first = null;
      return taken;
    },
  };
  return { way: once, machineStatus: firstAnswer };
}
