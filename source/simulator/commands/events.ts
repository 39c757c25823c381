import {
  dialEndpoint,
  exitWithNodeErrors,
  failCall,
  findClientError,
  formatNodeError,
  getTargetNodes,
  type TalosctlCall,
} from '../call.ts';
import type { World } from '../cluster/world-state.ts';
import { buildEventId, listRuntimeEvents, type RuntimeEvent } from '../logs/events.ts';
import { brokenStreamMessage, followStream, memoizePerNode, signalMessage, subscribeToNodes } from '../logs/stream.ts';

/**
 * Simulates `events [--tail N] [--duration D]`, which runs until a signal. As in the recordings, node errors are
 * printed on exit, and the header is printed with the first event.
 */
export async function simulateEvents(call: TalosctlCall): Promise<number> {
  const problem = findClientError(call) ?? (await dialEndpoint(call));
  if (problem) return failCall(call, formatNodeError(call, getTargetNodes(call)[0] ?? '', problem, problem));
  const subscriptions = subscribeToNodes(call);
  const errors: string[] = [];
  const print = createEventPrinter(call);
  for (const { target, bootedAt } of subscriptions) {
    if (bootedAt === null) continue;
    const history = listEventsOfBoot(call.world, target, bootedAt).filter(({ at }) => at <= call.world.now);
    print(target, selectPastEvents(call, history));
  }
  const getEvents = memoizePerNode((world, { target, bootedAt }) => listEventsOfBoot(world, target, bootedAt));
  const ending = await followStream(call, subscriptions, {
    read: (subscription, world, from, to) => {
      const known = getEvents(subscription, world);
      if ((known.at(-1)?.at ?? 0) <= from) return;
      print(
        subscription.target,
        known.filter(({ at }) => at > from && at <= to),
      );
    },
    lost: (error, target) => errors.push(formatNodeError(call, target, error, error)),
  });
  if (ending === 'signal') call.stderr(signalMessage);
  if (ending === 'endpoint') return failCall(call, `error streaming results: ${brokenStreamMessage}`);
  return exitWithNodeErrors(call, errors);
}

function listEventsOfBoot(world: World, target: string, bootedAt: number | null): readonly RuntimeEvent[] {
  const state = world.byName.get(target);
  return state ? listRuntimeEvents(world, state).filter((event) => event.bootedAt === bootedAt) : [];
}

function selectPastEvents({ line, world }: TalosctlCall, history: readonly RuntimeEvent[]): readonly RuntimeEvent[] {
  const { tail, duration } = line;
  if (duration !== null) return history.filter(({ at }) => at >= world.now - duration);
  if (tail === null || tail === 0) return [];
  return tail < 0 ? history : history.slice(-tail);
}

/** Each event takes two lines. Column widths follow Go's tabwriter, which talosctl flushes after each event. */
function createEventPrinter(call: TalosctlCall): (target: string, events: readonly RuntimeEvent[]) => void {
  let hasHeader = false;
  return (target, all) => {
    let text = '';
    for (const event of all) {
      const id = buildEventId(call.world.byName.get(target)?.node.address ?? target, event);
      const first = target.length + 3;
      const second = Math.max(id.length, event.subject.length) + 3;
      if (!hasHeader) text += `${'NODE'.padEnd(first)}${'ID'.padEnd(second)}EVENT   ACTOR   SOURCE   MESSAGE\n`;
      hasHeader = true;
      text += `${target.padEnd(first)}${id.padEnd(second)}talos/runtime/machine.${event.type}\n`;
      text += `${' '.repeat(first)}${event.subject.padEnd(second)}${event.message}\n`;
    }
    if (text !== '') call.stdout(text);
  };
}
