import { type Call, clientProblem, dialEndpoint, endWith, fail, nodeError, targets } from '../call.ts';
import { eventId, listRuntimeEvents, type RuntimeEvent } from '../events.ts';
import { brokenStream, follow, remember, signalNotice, subscribe } from '../stream.ts';
import type { World } from '../world-state.ts';

/**
 * Simulates `events [--tail N] [--duration D]`, which runs until a signal. As in the recordings, node errors are
 * printed on exit, and the header is printed with the first event.
 */
export async function events(call: Call): Promise<number> {
  const problem = clientProblem(call) ?? (await dialEndpoint(call));
  if (problem) return fail(call, nodeError(call, targets(call)[0] ?? '', problem, problem));
  const subscriptions = subscribe(call);
  const errors: string[] = [];
  const print = createPrinter(call);
  for (const { target, bootedAt } of subscriptions) {
    if (bootedAt === null) continue;
    const kept = sentBy(call.world, target, bootedAt).filter(({ at }) => at <= call.world.now);
    print(target, past(call, kept));
  }
  const coming = remember((world, { target, bootedAt }) => sentBy(world, target, bootedAt));
  const ending = await follow(call, subscriptions, {
    read: (subscription, world, from, to) => {
      const known = coming(subscription, world);
      if ((known.at(-1)?.at ?? 0) <= from) return;
      print(
        subscription.target,
        known.filter(({ at }) => at > from && at <= to),
      );
    },
    lost: (error, target) => errors.push(nodeError(call, target, error, error)),
  });
  if (ending === 'signal') call.stderr(signalNotice);
  if (ending === 'endpoint') return fail(call, `error streaming results: ${brokenStream}`);
  return endWith(call, errors);
}

function sentBy(world: World, target: string, bootedAt: number | null): readonly RuntimeEvent[] {
  const state = world.byName.get(target);
  return state ? listRuntimeEvents(world, state).filter((event) => event.bootedAt === bootedAt) : [];
}

/** Selects the events that `--duration` or `--tail` requests. */
function past({ line, world }: Call, kept: readonly RuntimeEvent[]): readonly RuntimeEvent[] {
  const { tail, duration } = line;
  if (duration !== null) return kept.filter(({ at }) => at >= world.now - duration);
  if (tail === null || tail === 0) return [];
  return tail < 0 ? kept : kept.slice(-tail);
}

/** Each event takes two lines. Column widths follow Go's tabwriter, which talosctl flushes after each event. */
function createPrinter(call: Call): (target: string, events: readonly RuntimeEvent[]) => void {
  let hasHeader = false;
  return (target, all) => {
    let text = '';
    for (const event of all) {
      const id = eventId(call.world.byName.get(target)?.node.address ?? target, event);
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
