import type { RebootMode } from '../../domain/power/types.ts';
import { type AnyCommand, defineCommand, overrideOption, type SharedValues } from '../command.ts';
import { needsTerminal, parseNodeArguments, parseOptionChoice, usage } from '../usage.ts';

const shared = {
  yes: {
    type: 'string',
    value: 'NAME',
    help: 'skip the prompt by giving the node’s exact name',
  },
  'dry-run': { type: 'boolean', help: 'only print the command and any blockers' },
} as const;

const modes: readonly RebootMode[] = ['default', 'powercycle', 'force'];

const ofReboot = {
  ...shared,
  mode: {
    type: 'string',
    value: 'MODE',
    choices: modes,
    help: 'default (kexec), powercycle (through the firmware) or force (no graceful shutdown)',
  },
  'no-drain': { type: 'boolean', help: 'reboot without draining the node first' },
  override: overrideOption,
} as const;

export type RequestedChange =
  | {
      readonly kind: 'reboot';
      readonly mode: RebootMode;
      readonly drain: boolean;
      readonly overrides?: readonly string[];
    }
  | { readonly kind: 'restart'; readonly service: string }
  | { readonly kind: 'cordon' | 'drain' | 'uncordon' };

/** These phrases complete the prompt "Type NAME to …". */
export const purposes: Readonly<Record<RequestedChange['kind'], string>> = {
  reboot: 'reboot it',
  restart: 'restart the service',
  cordon: 'cordon it',
  drain: 'drain it',
  uncordon: 'uncordon it',
};

export interface ChangeRequest {
  readonly change: RequestedChange;
  /** The node's name or address, as the user typed it. */
  readonly node: string;
  /** The node name given with `--yes`. If it is null, the user is prompted for the name. */
  readonly yes: string | null;
  readonly dryRun: boolean;
}

type Typed = SharedValues & { readonly yes?: string | undefined; readonly 'dry-run'?: boolean | undefined };

/** `words` holds the nodes given as positional arguments. `--nodes` may name more. */
function parseChangeRequest(
  change: RequestedChange,
  values: Typed,
  words: readonly string[],
  example: string,
): ChangeRequest {
  const { yes = null, 'dry-run': dryRun = false } = values;
  const [node, ...others] = parseNodeArguments([...words, ...(values.nodes ?? [])]);
  if (node === undefined) throw usage(`${change.kind} needs a node`, `run: talos-tui ${example}`);
  if (others.length > 0) throw usage(`${change.kind} takes one node at a time`, 'run it once for each node');
  if (values.json && !dryRun) throw usage('--json works only with --dry-run');
  return { change, node, yes, dryRun };
}

/** Fails with a usage error if the change needs a confirmation and there is no terminal to ask on. */
async function run(...[program, request, shutdown]: Parameters<AnyCommand['run']>): Promise<void> {
  const wanted = request as ChangeRequest;
  const { change, yes, dryRun } = wanted;
  if (yes === null && !dryRun)
    needsTerminal(`${change.kind} asks for the name of the node; without a terminal, give it with --yes`);
  return (await import('./run.ts')).runChange(program, wanted, shutdown);
}

const exitCodes =
  'Exit codes: 0 done or nothing to do; 1 blocked, not confirmed or failed; 2 the cluster could not be read; 64 invalid usage, e.g. --yes with the wrong name.';

const common = {
  group: 'change',
  refusesOnce: '--dry-run prints what would be done',
  checksAllNodes: true,
} as const;

const reboot = defineCommand({
  ...common,
  name: 'reboot',
  words: 'NODE',
  summary: 'drain and reboot a node, then wait until it is Ready',
  details: `Checks etcd health and quorum first. Ctrl+C does not stop a reboot that has started; run the same command again to keep watching it.\n${exitCodes}`,
  options: ofReboot,
  read: (values, words) =>
    parseChangeRequest(
      {
        kind: 'reboot',
        mode: parseOptionChoice('mode', values.mode, modes) ?? 'default',
        drain: !values['no-drain'],
        ...(values.override && { overrides: values.override }),
      },
      values,
      words,
      'reboot NODE',
    ),
  run,
});

const restart = defineCommand({
  ...common,
  name: 'restart',
  words: 'NODE SERVICE',
  summary: 'restart a service and wait until it is healthy',
  details: `Talos allows restarting the kubelet and extension services (ext-…).\n${exitCodes}`,
  options: shared,
  read(values, words) {
    const service = words.at(-1);
    const example = 'restart NODE SERVICE';
    const isNamed = words.length > (values.nodes ? 0 : 1);
    if (service === undefined || !isNamed)
      throw usage('restart needs a node and a service', `run: talos-tui ${example}`);
    return parseChangeRequest({ kind: 'restart', service }, values, words.slice(0, -1), example);
  },
  run,
});

function schedulingCommand(kind: 'cordon' | 'drain' | 'uncordon', summary: string, details: string): AnyCommand {
  return defineCommand({
    ...common,
    name: kind,
    words: 'NODE',
    summary,
    details: `${details}\n${exitCodes}`,
    options: shared,
    read: (values, words) => parseChangeRequest({ kind }, values, words, `${kind} NODE`),
    run,
  });
}

export const nodeChanges: readonly AnyCommand[] = [
  reboot,
  restart,
  schedulingCommand('cordon', 'mark a node as unschedulable', 'Works like kubectl cordon.'),
  schedulingCommand(
    'drain',
    'cordon a node and evict its pods',
    'Works like kubectl drain --ignore-daemonsets --delete-emptydir-data. Waits until the pods are gone, for up to 5 minutes (upgrade.drainTimeout in config.json).',
  ),
  schedulingCommand('uncordon', 'mark a node as schedulable', 'Works like kubectl uncordon.'),
];
