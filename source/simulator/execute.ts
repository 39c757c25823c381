import { type CommandLine, readArguments } from './arguments.ts';
import { findTalosconfigContext, parseTalosconfig } from './bare/talosconfig.ts';
import { type Call, fail, findNodeState, type Surroundings, targets } from './call.ts';
import { applyConfig } from './commands/apply-config.ts';
import { bootstrap } from './commands/bootstrap.ts';
import { config } from './commands/config.ts';
import { containers, stats } from './commands/containers.ts';
import { disks, mounts } from './commands/disks.ts';
import { dmesg } from './commands/dmesg.ts';
import { etcd } from './commands/etcd.ts';
import { events } from './commands/events.ts';
import { list, read, usage } from './commands/files.ts';
import { get } from './commands/get.ts';
import { health } from './commands/health.ts';
import { kubeconfig } from './commands/kubeconfig.ts';
import { logs } from './commands/logs.ts';
import { processes } from './commands/processes.ts';
import { reboot, rollback, shutdown } from './commands/reboot.ts';
import { reset } from './commands/reset.ts';
import { service } from './commands/service.ts';
import { support } from './commands/support.ts';
import { memory, time } from './commands/time.ts';
import { upgrade } from './commands/upgrade.ts';
import { upgradeKubernetes } from './commands/upgrade-k8s.ts';
import { version } from './commands/version.ts';
import type { FaultName } from './fault-catalogue.ts';
import { holds } from './faults.ts';
import { image } from './images.ts';
import type { Scenario } from './scenario.ts';
import { netstat } from './sockets.ts';
import { worldAt } from './world.ts';

/** A hostile or broken machine may send these: cursor moves, a window title, a link, bells, C1 and NUL bytes. */
const noise =
  '\u001b[2J\u001b[10;10H\u001b]0;owned\u0007\u001b]8;;http://192.0.2.1/\u001b\\click\u001b]8;;\u001b\\\u0000\u0007\u009b31m\b\b\r';

/**
 * Runs a command and corrupts its output. The JSON of `get cpustat` and `get extensions` is cut in half, and noise is
 * added to tables, events and stderr. Host names (see `worldAt`) and logs (see `faultVoices`) are made hostile
 * elsewhere.
 */
async function withGarbage(call: Call, run: (call: Call) => Promise<number>): Promise<number> {
  const [command] = call.line.words;
  if (command === 'logs') return run(call);
  if (command === 'events') return run({ ...call, stdout: (text) => call.stdout(`${noise}\n${text}`) });
  let whole = '';
  const exitCode = await run({
    ...call,
    stdout: (text) => {
      whole += text;
    },
    stderr: (text) => call.stderr(noise + text),
  });
  call.stdout(spoil(whole, call));
  call.stderr(`${noise}\n`);
  return exitCode;
}

function spoil(text: string, { line }: Call): string {
  const [command, type = ''] = line.words;
  if (command === 'get' && line.output === 'json') {
    if (!['cpustat', 'extensions'].includes(type)) return text;
    return text.slice(0, Math.floor(text.length / 2)) + noise;
  }
  return line.json ? text : `${noise}\n${text}${noise}\n`;
}

const commands: Readonly<Record<string, (call: Call) => number | Promise<number>>> = {
  'apply-config': applyConfig,
  bootstrap,
  version,
  service,
  services: service,
  etcd,
  memory,
  config,
  disks,
  dmesg,
  get,
  events,
  kubeconfig,
  logs,
  health,
  image,
  mounts,
  read,
  reboot,
  reset,
  rollback,
  shutdown,
  support,
  upgrade,
  'upgrade-k8s': upgradeKubernetes,
  containers,
  list,
  netstat,
  processes,
  stats,
  time,
  usage,
};

/** These commands work only on files, and need large modules that are imported lazily. */
const generating = ['gen', 'machineconfig', 'mc', 'validate'];

/** Runs one talosctl command line against the practice cluster and returns its exit code. */
export async function execute(argv: readonly string[], surroundings: Surroundings): Promise<number> {
  const { scenario: declared, hasTalosconfig: checkTalosconfig, talosconfigOf, ...effects } = surroundings;
  if (generating.includes(argv[0] ?? '')) {
    const { generate } = await import('./generate/commands.ts');
    return generate(argv, { ...effects, talosctlVersion: declared.talosctlVersion });
  }
  const typed = readArguments(argv);
  if ('problem' in typed) {
    effects.stderr(`${typed.problem}\n`);
    return 1;
  }
  const talosconfig = talosconfigOf(typed);
  const { scenario, line, hasTalosconfig } = declared.bare
    ? await applyTalosconfigContext(declared, typed, effects.files.read(talosconfig))
    : { scenario: declared, line: typed, hasTalosconfig: checkTalosconfig(typed) };
  const { actions, now } = effects.look();
  const world = worldAt(scenario, actions, now);
  let failsInPart = false;
  const failInPart = (): void => {
    failsInPart = true;
  };
  const call: Call = { ...effects, world, line, hasTalosconfig, talosconfig, failInPart };
  const broken = (name: FaultName) => isBroken(call, name);
  if (broken('hang')) await call.wait(Number.POSITIVE_INFINITY);
  if (broken('half')) return printHalf(call);
  const exitCode = await (broken('garbage') ? withGarbage(call, run) : run(call));
  return failsInPart ? 1 : exitCode;
}

/** With bare machines, the CA, endpoints and default nodes come from the real talosconfig file. */
async function applyTalosconfigContext(declared: Scenario, line: CommandLine, text: string | null) {
  const context = findTalosconfigContext(await parseTalosconfig(text ?? ''), line.context);
  const { ca = '', endpoints = [], nodes = [], name = '' } = context ?? {};
  return {
    scenario: { ...declared, authority: ca, endpoints, context: name },
    line: line.nodes.length > 0 ? line : { ...line, nodes },
    hasTalosconfig: context !== null,
  };
}

async function run(call: Call): Promise<number> {
  const [name = ''] = call.line.words;
  const command = Object.hasOwn(commands, name) ? commands[name] : undefined;
  return command ? command(call) : fail(call, `unknown command ${JSON.stringify(name)} for "talosctl"`);
}

/** Returns whether the fault is active for the whole cluster or for a node that this call targets. */
function isBroken(call: Call, name: FaultName): boolean {
  const { world } = call;
  return targets(call).some((target) =>
    holds(world.faults, name, findNodeState(world, target)?.node.address ?? target),
  );
}

/** A streaming command is cut off when it would have to wait for more data. */
async function printHalf(call: Call): Promise<number> {
  let whole = '';
  await run({
    ...call,
    pause: () => Promise.resolve(false),
    stdout: (text) => {
      whole += text;
    },
  });
  call.stdout(whole.slice(0, Math.floor(whole.length / 2)));
  return 1;
}
