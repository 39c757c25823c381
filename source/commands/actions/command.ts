import type { RebootMode } from '../../domain/power/types.ts';
import { noLeaseKey } from '../../domain/run/machine/unattended.ts';
import { type AnyCommand, defineCommand, overrideOption, type SharedValues } from '../command.ts';
import { parseNodeArguments, parseOptionChoice, requireTerminal, usageError } from '../usage.ts';
import { type FixName, fixNames, getFix } from './fixes.ts';

const changeOptions = {
  yes: {
    type: 'string',
    value: 'NAME',
    help: 'skip the prompt by giving the node’s exact name',
  },
  'dry-run': { type: 'boolean', help: 'only print the command and any blockers' },
} as const;

const rebootModes: readonly RebootMode[] = ['default', 'powercycle', 'force'];

const rebootOptions = {
  ...changeOptions,
  mode: {
    type: 'string',
    value: 'MODE',
    choices: rebootModes,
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
  | { readonly kind: 'cordon' | 'drain' | 'uncordon' }
  | {
      readonly kind: 'fix';
      readonly name: FixName;
      readonly subject: string;
      readonly isGraceful: boolean;
      readonly overrides?: readonly string[];
    };

/** These phrases complete the prompt "Type NAME to …". */
const confirmPurposeByKind = {
  reboot: 'reboot it',
  restart: 'restart the service',
  cordon: 'cordon it',
  drain: 'drain it',
  uncordon: 'uncordon it',
};

export const getConfirmPurpose = (change: RequestedChange): string =>
  change.kind === 'fix' ? getFix(change.name).purpose : confirmPurposeByKind[change.kind];

export const getChangeName = (change: RequestedChange): string => (change.kind === 'fix' ? change.name : change.kind);

export interface ChangeRequest {
  readonly change: RequestedChange;
  /** The node's name or address, as the user typed it. */
  readonly node: string;
  /** The node name given with `--yes`. If it is null, the user is prompted for the name. */
  readonly yes: string | null;
  readonly dryRun: boolean;
}

type ChangeOptionValues = SharedValues & {
  readonly yes?: string | undefined;
  readonly 'dry-run'?: boolean | undefined;
};

/** `words` holds the nodes given as positional arguments. `--nodes` may name more. */
function parseChangeRequest(
  change: RequestedChange,
  values: ChangeOptionValues,
  words: readonly string[],
  example: string,
): ChangeRequest {
  const { yes = null, 'dry-run': dryRun = false } = values;
  const [node, ...others] = parseNodeArguments([...words, ...(values.nodes ?? [])]);
  if (node === undefined) throw usageError(`${change.kind} needs a node`, `run: talos-tui ${example}`);
  if (others.length > 0) throw usageError(`${change.kind} takes one node at a time`, 'run it once for each node');
  if (values.json && !dryRun) throw usageError('--json works only with --dry-run');
  return { change, node, yes, dryRun };
}

/** Fails with a usage error if the change needs a confirmation and there is no terminal to ask on. */
async function runChangeCommand(...[program, request, shutdown]: Parameters<AnyCommand['run']>): Promise<void> {
  const changeRequest = request as ChangeRequest;
  const { change, yes, dryRun } = changeRequest;
  if (yes === null && !dryRun)
    requireTerminal(`${change.kind} asks for the name of the node; without a terminal, give it with --yes`);
  return (await import('./run.ts')).runChange(program, changeRequest, shutdown);
}

const exitCodesText =
  'Exit codes: 0 done or nothing to do; 1 blocked, not confirmed or failed; 2 the cluster could not be read; 64 invalid usage, e.g. --yes with the wrong name.';

const changeCommandDefaults = {
  group: 'change',
  refusesOnce: '--dry-run prints what would be done',
  checksAllNodes: true,
} as const;

const rebootCommand = defineCommand({
  ...changeCommandDefaults,
  name: 'reboot',
  text: 'NODE',
  summary: 'drain and reboot a node, then wait until it is Ready',
  details: `Checks etcd health and quorum first. Ctrl+C does not stop a reboot that has started; run the same command again to keep watching it.\n${exitCodesText}`,
  options: rebootOptions,
  read: (values, words) =>
    parseChangeRequest(
      {
        kind: 'reboot',
        mode: parseOptionChoice('mode', values.mode, rebootModes) ?? 'default',
        drain: !values['no-drain'],
        ...(values.override && { overrides: values.override }),
      },
      values,
      words,
      'reboot NODE',
    ),
  run: runChangeCommand,
});

const restartCommand = defineCommand({
  ...changeCommandDefaults,
  name: 'restart',
  text: 'NODE SERVICE',
  summary: 'restart a service and wait until it is healthy',
  details: `Talos allows restarting the kubelet and extension services (ext-…).\n${exitCodesText}`,
  options: changeOptions,
  read(values, words) {
    const service = words.at(-1);
    const example = 'restart NODE SERVICE';
    const isNamed = words.length > (values.nodes ? 0 : 1);
    if (service === undefined || !isNamed)
      throw usageError('restart needs a node and a service', `run: talos-tui ${example}`);
    return parseChangeRequest({ kind: 'restart', service }, values, words.slice(0, -1), example);
  },
  run: runChangeCommand,
});

function defineSchedulingCommand(kind: 'cordon' | 'drain' | 'uncordon', summary: string, details: string): AnyCommand {
  return defineCommand({
    ...changeCommandDefaults,
    name: kind,
    text: 'NODE',
    summary,
    details: `${details}\n${exitCodesText}`,
    options: changeOptions,
    read: (values, words) => parseChangeRequest({ kind }, values, words, `${kind} NODE`),
    run: runChangeCommand,
  });
}

const fixCommand = defineCommand({
  ...changeCommandDefaults,
  name: 'fix',
  text: 'STEP SUBJECT',
  choices: fixNames,
  summary: 'take a step that talos-tui has advised, after checking it again',
  details: `The steps are: ${fixNames.map((name) => `${name} ${getFix(name).subject}`).join(', ')}. ID is that of an etcd member, and NAME that of a Kubernetes Node.\nA wipe runs only while the doctor advises it.\n${exitCodesText}`,
  options: {
    ...changeOptions,
    graceful: { type: 'boolean', help: 'before a wipe, drain the node and let it leave etcd' },
    override: overrideOption,
  },
  read(values, [word, ...subjects]) {
    const name = fixNames.find((known) => known === word);
    if (!name) throw usageError(`fix takes one of: ${fixNames.join(', ')}`, 'run: talos-tui doctor');
    const isGraceful = values.graceful === true;
    if (isGraceful && !name.startsWith('wipe-')) throw usageError('--graceful works only with a wipe');
    if (values.override?.some((key) => key !== noLeaseKey) && !name.startsWith('wipe-'))
      throw usageError(`--override works only with a wipe, except for ${noLeaseKey}`);
    const overrides = values.override && { overrides: values.override };
    const change = { kind: 'fix', name, subject: subjects[0] ?? '', isGraceful, ...overrides } as const;
    const { subject } = getFix(name);
    if (subject !== 'NODE' && subjects.length !== 1) throw usageError(`fix ${name} takes one ${subject}`);
    return parseChangeRequest(change, values, subjects, `fix ${name} ${subject}`);
  },
  run: runChangeCommand,
});

export const nodeChangeCommands: readonly AnyCommand[] = [
  rebootCommand,
  restartCommand,
  defineSchedulingCommand('cordon', 'mark a node as unschedulable', 'Works like kubectl cordon.'),
  defineSchedulingCommand(
    'drain',
    'cordon a node and evict its pods',
    'Works like kubectl drain --ignore-daemonsets --delete-emptydir-data. Waits until the pods are gone, for up to 5 minutes (upgrade.drainTimeout in config.json). If a disruption budget never allows an eviction, it offers to delete that pod; with --yes it never does.',
  ),
  defineSchedulingCommand('uncordon', 'mark a node as schedulable', 'Works like kubectl uncordon.'),
  fixCommand,
];
