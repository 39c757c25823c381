import { type CommandLine, parseTalosctlArguments } from './arguments.ts';
import { findContext, parseTalosconfig } from './bare/talosconfig.ts';
import { failCall, findNodeState, getTargetNodes, type SimulatorEnvironment, type TalosctlCall } from './call.ts';
import type { FaultName } from './cluster/fault-catalogue.ts';
import { isFaultActive } from './cluster/faults.ts';
import { getCallDemand, waitForProcessors } from './cluster/overload.ts';
import type { Scenario } from './cluster/scenario.ts';
import { getWorldAt } from './cluster/world.ts';
import type { World } from './cluster/world-state.ts';
import { simulateApplyConfig } from './commands/apply-config.ts';
import { simulateBootstrap } from './commands/bootstrap.ts';
import { simulateConfig } from './commands/config.ts';
import { simulateContainers, simulateStats } from './commands/containers.ts';
import { simulateDisks, simulateMounts } from './commands/disks.ts';
import { simulateDmesg } from './commands/dmesg.ts';
import { simulateEtcd } from './commands/etcd.ts';
import { simulateEvents } from './commands/events.ts';
import { simulateList, simulateRead, simulateUsage } from './commands/files.ts';
import { simulateGet } from './commands/get.ts';
import { simulateHealth } from './commands/health.ts';
import { simulateKubeconfig } from './commands/kubeconfig.ts';
import { simulateLogs } from './commands/logs.ts';
import { simulateProcesses } from './commands/processes.ts';
import { simulateReboot, simulateRollback, simulateShutdown } from './commands/reboot.ts';
import { simulateReset } from './commands/reset.ts';
import { simulateService } from './commands/service.ts';
import { simulateSupport } from './commands/support.ts';
import { simulateMemory, simulateTime } from './commands/time.ts';
import { simulateUpgrade } from './commands/upgrade.ts';
import { simulateUpgradeK8s } from './commands/upgrade-k8s.ts';
import { simulateVersion } from './commands/version.ts';
import { runNetstatCommand } from './machine/sockets.ts';
import { simulateImage } from './upgrade/images.ts';

/** A hostile or broken machine may send these: cursor moves, a window title, a link, bells, C1 and NUL bytes. */
const hostileOutputText =
  '\u001b[2J\u001b[10;10H\u001b]0;owned\u0007\u001b]8;;http://192.0.2.1/\u001b\\click\u001b]8;;\u001b\\\u0000\u0007\u009b31m\b\b\r';

/**
 * Runs a command and corrupts its output. The JSON of `get cpustat` and `get extensions` is cut in half, and noise is
 * added to tables, events and stderr. Host names and logs get their control characters elsewhere (see `getWorldAt` and
 * `faultLogGenerators`).
 */
async function runWithGarbageOutput(call: TalosctlCall, run: (call: TalosctlCall) => Promise<number>): Promise<number> {
  const [command] = call.line.args;
  if (command === 'logs') return run(call);
  if (command === 'events') return run({ ...call, stdout: (text) => call.stdout(`${hostileOutputText}\n${text}`) });
  let output = '';
  const exitCode = await run({
    ...call,
    stdout: (text) => {
      output += text;
    },
    stderr: (text) => call.stderr(hostileOutputText + text),
  });
  call.stdout(corruptOutput(output, call));
  call.stderr(`${hostileOutputText}\n`);
  return exitCode;
}

function corruptOutput(text: string, { line }: TalosctlCall): string {
  const [command, type = ''] = line.args;
  if (command === 'get' && line.output === 'json') {
    if (!['cpustat', 'extensions'].includes(type)) return text;
    return text.slice(0, Math.floor(text.length / 2)) + hostileOutputText;
  }
  return line.json ? text : `${hostileOutputText}\n${text}${hostileOutputText}\n`;
}

const commandHandlers: Readonly<Record<string, (call: TalosctlCall) => number | Promise<number>>> = {
  'apply-config': simulateApplyConfig,
  bootstrap: simulateBootstrap,
  version: simulateVersion,
  service: simulateService,
  services: simulateService,
  etcd: simulateEtcd,
  memory: simulateMemory,
  config: simulateConfig,
  disks: simulateDisks,
  dmesg: simulateDmesg,
  get: simulateGet,
  events: simulateEvents,
  kubeconfig: simulateKubeconfig,
  logs: simulateLogs,
  health: simulateHealth,
  image: simulateImage,
  mounts: simulateMounts,
  read: simulateRead,
  reboot: simulateReboot,
  reset: simulateReset,
  rollback: simulateRollback,
  shutdown: simulateShutdown,
  support: simulateSupport,
  upgrade: simulateUpgrade,
  'upgrade-k8s': simulateUpgradeK8s,
  containers: simulateContainers,
  list: simulateList,
  netstat: runNetstatCommand,
  processes: simulateProcesses,
  stats: simulateStats,
  time: simulateTime,
  usage: simulateUsage,
};

/** These commands work only on files, and need large modules that are imported lazily. */
const offlineCommands = ['gen', 'machineconfig', 'mc', 'validate'];

/** Runs one talosctl command line against the practice cluster and returns its exit code. */
export async function executeTalosctl(argv: readonly string[], environment: SimulatorEnvironment): Promise<number> {
  const { scenario: declared, hasTalosconfig: checkTalosconfig, talosconfigOf, ...effects } = environment;
  if (offlineCommands.includes(argv[0] ?? '')) {
    const { runOfflineCommand } = await import('./generate/commands.ts');
    return runOfflineCommand(argv, { ...effects, talosctlVersion: declared.talosctlVersion });
  }
  const parsed = parseTalosctlArguments(argv);
  if ('problem' in parsed) {
    effects.stderr(`${parsed.problem}\n`);
    return 1;
  }
  const talosconfig = talosconfigOf(parsed);
  const { scenario, line, hasTalosconfig } = declared.bare
    ? await applyTalosconfigContext(declared, parsed, effects.files.read(talosconfig))
    : { scenario: declared, line: parsed, hasTalosconfig: checkTalosconfig(parsed) };
  function readWorld(): World {
    const { actions, now } = effects.readActionLog();
    return getWorldAt(scenario, actions, now);
  }
  let failsInPart = false;
  const failInPart = (): void => {
    failsInPart = true;
  };
  let call: TalosctlCall = { ...effects, world: readWorld(), line, hasTalosconfig, talosconfig, failInPart };
  const hasFault = (name: FaultName) => hasFaultForCall(call, name);
  const asksNodes = !argv.includes('--client');
  if (asksNodes && hasFault('hang')) await call.wait(Number.POSITIVE_INFINITY);
  const demand = getCallDemand(call);
  if (asksNodes && demand.size > 0) {
    const delayed = await waitForProcessors(call, demand);
    if (!delayed) return 1;
    call = delayed;
  }
  if (hasFault('half')) return runWithHalfOutput(call);
  const exitCode = await (hasFault('garbage') ? runWithGarbageOutput(call, dispatchCommand) : dispatchCommand(call));
  return failsInPart ? 1 : exitCode;
}

/** With bare machines, the CA, endpoints and default nodes come from the real talosconfig file. */
async function applyTalosconfigContext(declared: Scenario, line: CommandLine, text: string | null) {
  const context = findContext(await parseTalosconfig(text ?? ''), line.context);
  const { ca = '', endpoints = [], nodes = [], name = '' } = context ?? {};
  return {
    scenario: { ...declared, authority: ca, endpoints, context: name },
    line: line.nodes.length > 0 ? line : { ...line, nodes },
    hasTalosconfig: context !== null,
  };
}

async function dispatchCommand(call: TalosctlCall): Promise<number> {
  const [name = ''] = call.line.args;
  const command = Object.hasOwn(commandHandlers, name) ? commandHandlers[name] : undefined;
  return command ? command(call) : failCall(call, `unknown command ${JSON.stringify(name)} for "talosctl"`);
}

/** Returns whether the fault is active for the whole cluster or for a node that this call targets. */
function hasFaultForCall(call: TalosctlCall, name: FaultName): boolean {
  const { world } = call;
  return getTargetNodes(call).some((target) =>
    isFaultActive(world.faults, name, findNodeState(world, target)?.node.address ?? target),
  );
}

/** A streaming command is cut off when it would have to wait for more data. */
async function runWithHalfOutput(call: TalosctlCall): Promise<number> {
  let output = '';
  await dispatchCommand({
    ...call,
    pause: () => Promise.resolve(false),
    stdout: (text) => {
      output += text;
    },
  });
  call.stdout(output.slice(0, Math.floor(output.length / 2)));
  return 1;
}
