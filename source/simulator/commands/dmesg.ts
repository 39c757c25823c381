import { type Call, clientProblem, dialEndpoint, endWith, fail, nodeError, targets, waitForDials } from '../call.ts';
import { holds } from '../faults.ts';
import type { LogLine } from '../kernel-lines.ts';
import { getSimulatedKernelLog, type ServiceLog } from '../logs.ts';
import { seeded } from '../seeded.ts';
import { brokenStream, follow, remember, signalNotice, subscribe } from '../stream.ts';
import type { World } from '../world-state.ts';

/** Implements the `log-cut` fault, which breaks off a log that is being followed. */
export interface LogCut {
  /** Returns whether the log has broken off by `now`, which is in ms since the epoch. */
  readonly isDue: (world: World, now: number) => boolean;
  /** Returns the part of the last text that still arrives. It may end in the middle of a line. */
  readonly part: (text: string) => string;
}

/** Each stream needs its own instance, created when the stream starts. */
export function createLogCut(call: Call): LogCut {
  const names = targets(call);
  const chance = seeded(call.world.now, names.join(), call.line.words.join());
  const delay = 1000 + (chance % 9000);
  /** This is when the stream first noticed the fault. */
  let since: number | null = null;
  return {
    isDue(world, now) {
      const isOn = names.some((name) => holds(world.faults, 'log-cut', world.byName.get(name)?.node.address ?? name));
      since = isOn ? (since ?? now) : null;
      return since !== null && now >= since + delay;
    },
    part: (text) => text.slice(0, seeded(chance, text.length) % (text.length + 1)),
  };
}

/** The kernel's log buffer holds this many messages. */
const keptMessages = 400;

/** Simulates `dmesg [-f] [--tail]`. `--tail` prints only new messages, and node errors are printed last. */
export async function dmesg(call: Call): Promise<number> {
  const problem = clientProblem(call) ?? (await dialEndpoint(call));
  if (problem) return fail(call, nodeError(call, targets(call)[0] ?? '', problem, problem));
  const { line, world } = call;
  const opened = subscribe(call);
  const errors: string[] = [];
  const all = opened.map(({ target }) => target);
  for (const { target, loss } of opened) {
    if (!loss && !line.onlyNew) print(call, target, logOn(world, target)?.tail(keptMessages, world.now) ?? []);
  }
  if (!line.follow) {
    await waitForDials(call, all);
    return endWith(
      call,
      opened.flatMap(({ target, loss }) => (loss ? nodeError(call, target, loss.error, loss.error) : [])),
    );
  }
  const cut = createLogCut(call);
  const log = remember((now, { target }) => logOn(now, target));
  const ending = await follow(call, opened, {
    read: (one, now, from, to) => {
      if (now.byName.get(one.target)?.bootedAt !== one.bootedAt) return;
      print(call, one.target, log(one, now)?.between(from, to) ?? [], cut.isDue(now, to) ? cut.part : undefined);
    },
    lost: (error, target) => errors.push(nodeError(call, target, error, error)),
    isCut: cut.isDue,
  });
  if (ending === 'signal') call.stderr(signalNotice);
  return ending === 'endpoint' ? fail(call, `error getting dmesg: ${brokenStream}`) : endWith(call, errors);
}

function logOn(world: World, target: string): ServiceLog | null {
  const state = world.byName.get(target);
  return state ? getSimulatedKernelLog(world, state) : null;
}

function print(
  { stdout }: Call,
  target: string,
  lines: readonly LogLine[],
  truncate = (text: string): string => text,
): void {
  const text = lines.map((line) => `${target}: ${line.text}\n`).join('');
  if (text !== '') stdout(truncate(text));
}
