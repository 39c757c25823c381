import {
  dialEndpoint,
  exitWithNodeErrors,
  failCall,
  findClientError,
  formatNodeError,
  getTargetNodes,
  type TalosctlCall,
  waitForDials,
} from '../call.ts';
import { isFaultActive } from '../cluster/faults.ts';
import type { World } from '../cluster/world-state.ts';
import type { SimulatedLogLine } from '../logs/kernel-lines.ts';
import { getSimulatedKernelLog, type ServiceLog } from '../logs/logs.ts';
import { brokenStreamMessage, followStream, memoizePerNode, signalMessage, subscribeToNodes } from '../logs/stream.ts';
import { seededRandom } from '../seeded-random.ts';

/** Implements the `log-cut` fault, which breaks off a log that is being followed. */
export interface LogCutFault {
  /** Returns whether the log has broken off by `now`, which is in ms since the epoch. */
  readonly isDue: (world: World, now: number) => boolean;
  /** Returns the part of the last text that still arrives. It may end in the middle of a line. */
  readonly part: (text: string) => string;
}

/** Each stream needs its own instance, created when the stream starts. */
export function createLogCutFault(call: TalosctlCall): LogCutFault {
  const names = getTargetNodes(call);
  const seed = seededRandom(call.world.now, names.join(), call.line.args.join());
  const delay = 1000 + (seed % 9000);
  /** When the stream first noticed the fault. */
  let since: number | null = null;
  return {
    isDue(world, now) {
      const isOn = names.some((name) =>
        isFaultActive(world.faults, 'log-cut', world.byName.get(name)?.node.address ?? name),
      );
      since = isOn ? (since ?? now) : null;
      return since !== null && now >= since + delay;
    },
    part: (text) => text.slice(0, seededRandom(seed, text.length) % (text.length + 1)),
  };
}

/** The boot has about 500, and stays in the buffer for weeks. */
const kernelBufferMessages = 2000;

/** Simulates `dmesg [-f] [--tail]`. `--tail` prints only new messages, and node errors are printed last. */
export async function simulateDmesg(call: TalosctlCall): Promise<number> {
  const problem = findClientError(call) ?? (await dialEndpoint(call));
  if (problem) return failCall(call, formatNodeError(call, getTargetNodes(call)[0] ?? '', problem, problem));
  const { line, world } = call;
  const subscriptions = subscribeToNodes(call);
  const errors: string[] = [];
  const all = subscriptions.map(({ target }) => target);
  for (const { target, loss } of subscriptions) {
    if (!loss && !line.onlyNew)
      printLogLines(call, target, getKernelLog(world, target)?.tail(kernelBufferMessages, world.now) ?? []);
  }
  if (!line.follow) {
    await waitForDials(call, all);
    return exitWithNodeErrors(
      call,
      subscriptions.flatMap(({ target, loss }) => (loss ? formatNodeError(call, target, loss.error, loss.error) : [])),
    );
  }
  const cut = createLogCutFault(call);
  const log = memoizePerNode((now, { target }) => getKernelLog(now, target));
  const ending = await followStream(call, subscriptions, {
    read: (subscription, now, from, to) => {
      if (now.byName.get(subscription.target)?.bootedAt !== subscription.bootedAt) return;
      printLogLines(
        call,
        subscription.target,
        log(subscription, now)?.between(from, to) ?? [],
        cut.isDue(now, to) ? cut.part : undefined,
      );
    },
    lost: (error, target) => errors.push(formatNodeError(call, target, error, error)),
    isCut: cut.isDue,
  });
  if (ending === 'signal') call.stderr(signalMessage);
  return ending === 'endpoint'
    ? failCall(call, `error getting dmesg: ${brokenStreamMessage}`)
    : exitWithNodeErrors(call, errors);
}

function getKernelLog(world: World, target: string): ServiceLog | null {
  const state = world.byName.get(target);
  return state ? getSimulatedKernelLog(world, state) : null;
}

function printLogLines(
  { stdout }: TalosctlCall,
  target: string,
  lines: readonly SimulatedLogLine[],
  truncate = (text: string): string => text,
): void {
  const text = lines.map((line) => `${target}: ${line.text}\n`).join('');
  if (text !== '') stdout(truncate(text));
}
