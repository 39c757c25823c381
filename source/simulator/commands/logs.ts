import {
  dialEndpoint,
  failCall,
  findClientError,
  formatNodeError,
  getTargetNodes,
  type TalosctlCall,
  waitForDials,
} from '../call.ts';
import { isTalosctlAtLeast } from '../cluster/scenario.ts';
import type { World } from '../cluster/world-state.ts';
import type { SimulatedLogLine } from '../logs/kernel-lines.ts';
import {
  getSimulatedContainerLog,
  getSimulatedServiceLog,
  maxRetainedLogLines,
  type ServiceLog,
} from '../logs/logs.ts';
import {
  brokenStreamMessage,
  followStream,
  memoizePerNode,
  type NodeSubscription,
  signalMessage,
  subscribeToNodes,
} from '../logs/stream.ts';
import { createLogCutFault, type LogCutFault } from './dmesg.ts';

/** A line this long hangs talosctl up to 1.13, because `bufio.Scanner` gives up (observed with 1.13.3). */
const maxLineBytes = 65_536;

/** Simulates `logs [-k] NAME [-f] [--tail N]`, one node after another. A node's failure is reported at once. */
export async function simulateLogs(call: TalosctlCall): Promise<number> {
  const [, service, ...rest] = call.line.args;
  if (service === undefined || rest.length > 0) {
    return failCall(call, `accepts 1 arg(s), received ${call.line.args.length - 1}`);
  }
  const problem = findClientError(call);
  if (problem) return failCall(call, problem);
  const unreachable = await dialEndpoint(call);
  if (unreachable) {
    return failCall(
      call,
      formatNodeError(call, getTargetNodes(call)[0] ?? '', unreachable, `error fetching logs: ${unreachable}`),
    );
  }
  const subscriptions = subscribeToNodes(call).map((subscription) => withMissingLogError(call, subscription, service));
  const print = createLogPrinter(call);
  const { line, world } = call;
  const count = line.tail === null || line.tail < 0 ? maxRetainedLogLines : line.tail;
  for (const { target, loss } of subscriptions) {
    if (!loss) await print(target, getRequestedLog(call, world, target)?.tail(count, world.now) ?? []);
  }
  return line.follow ? followLogs(call, subscriptions, print) : reportNodeFailures(call, subscriptions);
}

async function reportNodeFailures(call: TalosctlCall, subscriptions: readonly NodeSubscription[]): Promise<number> {
  const all = subscriptions.map(({ target }) => target);
  await waitForDials(call, all);
  const errors = subscriptions.flatMap(({ target, loss }) =>
    loss ? [`${formatNodeError(call, target, loss.error, `ERROR: ${loss.error}`)}\n`] : [],
  );
  for (const error of errors) call.stderr(error);
  return errors.length > 0 ? 1 : 0;
}

async function followLogs(
  call: TalosctlCall,
  subscriptions: readonly NodeSubscription[],
  print: LogPrinter,
): Promise<number> {
  let exitCode = 0;
  const cut = createLogCutFault(call);
  const log = memoizePerNode((world, { target }) => getRequestedLog(call, world, target));
  const ending = await followStream(call, subscriptions, {
    read: (subscription, world, from, to) => {
      // A stream opened before a reboot does not receive what the machine writes afterwards.
      if (world.byName.get(subscription.target)?.bootedAt !== subscription.bootedAt) return;
      return print(
        subscription.target,
        log(subscription, world)?.between(from, to) ?? [],
        cut.isDue(world, to) ? cut : null,
      );
    },
    lost: (error, target) => {
      exitCode = 1;
      call.stderr(`${formatNodeError(call, target, error, `ERROR: ${error}`)}\n`);
    },
    hasEnded: (subscription, world) => call.line.kubernetes && log(subscription, world) === null,
    isCut: cut.isDue,
  });
  if (ending === 'signal') call.stderr(signalMessage);
  return ending === 'endpoint' ? failCall(call, `error getting logs: ${brokenStreamMessage}`) : exitCode;
}

function getRequestedLog({ line, world: opened }: TalosctlCall, world: World, target: string): ServiceLog | null {
  const [, name = ''] = line.args;
  const state = world.byName.get(target);
  if (!state) return null;
  return line.kubernetes
    ? getSimulatedContainerLog(world, state, name, opened.now)
    : getSimulatedServiceLog(world, state, name);
}

/** A log that the machine does not have is reported like a failed node. */
function withMissingLogError(call: TalosctlCall, subscription: NodeSubscription, name: string): NodeSubscription {
  if (subscription.loss || getRequestedLog(call, call.world, subscription.target)) return subscription;
  const error = call.line.kubernetes
    ? `rpc error: code = Unknown desc = container ${JSON.stringify(name)} not found`
    : `rpc error: code = NotFound desc = log ${JSON.stringify(name)} was not registered`;
  return { ...subscription, loss: { at: call.world.now, error } };
}

type LogPrinter = (target: string, lines: readonly SimulatedLogLine[], cut?: LogCutFault | null) => Promise<void>;

function createLogPrinter(call: TalosctlCall): LogPrinter {
  return async (target, lines, cut = null) => {
    const mayStall = !isTalosctlAtLeast(14, call.world.scenario);
    const stall = mayStall ? lines.findIndex(({ text }) => text.length >= maxLineBytes) : -1;
    const readable = stall === -1 ? lines : lines.slice(0, stall);
    const text = readable.map((line) => `${target}: ${line.text}\n`).join('');
    if (text !== '') call.stdout(cut ? cut.part(text) : text);
    if (stall !== -1) await call.wait(Number.POSITIVE_INFINITY);
  };
}
