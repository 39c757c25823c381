import { toCanonicalHost } from '../../base/address.ts';
import { hourMs, minuteMs } from '../../base/duration.ts';
import { outOfServiceTaint, templateHashLabel, upcomingDrainTaint } from '../../kubernetes/drain-marks.ts';
import { findSchematicId, parseImage } from '../../talos/image-reference.ts';
import { getNodeIdentity } from '../nodes/machine.ts';
import type { NodeRecord } from '../nodes/node.ts';

/** Describes what a command or a Kubernetes request does. */
export type AuditedOperation =
  /** `version` is the image's tag, or null if the tag is not a version. */
  | {
      readonly kind: 'upgrade';
      readonly version: string | null;
      readonly schematic?: string;
      readonly fromVersion?: string;
      readonly isNotInstalled?: true;
      /** For an upgrade that only installed: the last reboot that was to start its image. */
      readonly reboot?: ChangeResult;
    }
  | { readonly kind: 'reboot'; readonly finishesUpgrade?: true }
  /** The versions are known only if the rollback was a step of a run that changes them. */
  | { readonly kind: 'rollback'; readonly version?: string; readonly fromVersion?: string }
  /** With `keepsConfiguration`, the machine rejoins without needing a new configuration. */
  | { readonly kind: 'reset'; readonly wipesEtcd: boolean; readonly keepsConfiguration: boolean }
  /** `mode` is talosctl's, e.g. "try". A trial reverts after `trialMs`. For `summary`, see `AuditLine`. */
  | {
      readonly kind: 'configure';
      readonly mode: string;
      readonly trialMs?: number;
      readonly summary?: string;
    }
  /** A replacement member may have the same `name` and `hosts`. */
  | { readonly kind: 'remove member'; readonly name: string | null; readonly hosts: readonly string[] }
  /** `name` is the name of the Node object, or NAMESPACE/POD. */
  | { readonly kind: 'delete node' | 'cordon' | 'uncordon' | 'evict'; readonly name: string }
  /** A read changes nothing that runs. Examples are an etcd snapshot, an image pull and a dry run. */
  | { readonly kind: 'read'; readonly isSnapshot?: true }
  | { readonly kind: 'service'; readonly service: string; readonly verb: string }
  /** `install` applies a machine's first configuration. */
  | {
      readonly kind: 'shutdown' | 'install' | 'manifests' | 'restore' | 'other';
    };

interface ChangeResult {
  /** The start and the end are in epoch milliseconds. The end is null if none was recorded. */
  readonly at: number;
  readonly endedAt: number | null;
  readonly end: 'succeeded' | 'failed' | 'unknown';
}

export type PastChange = AuditedOperation &
  ChangeResult & {
    /** The node's address, or null if the change concerns no single node. */
    readonly node: string | null;
    /** The machine's node ID and its cluster's key. They are null in old audit lines, or if unknown at the time. */
    readonly machine: string | null;
    readonly clusterKey: string | null;
    /** Whether the machine restarts. If `waits` is true, the command only succeeds once it is back. */
    readonly restarts: boolean;
    readonly waits: boolean;
    /** This text is for display only, e.g. "upgrade --image …" or "cordoned". */
    readonly what: string;
    /** Who made it on another computer (see colleagues.ts), and whether the machine has booted since. */
    readonly by?: string;
    readonly isOver?: true;
  };

export interface AuditLine {
  readonly at: number;
  /** The name of the context or of the cluster. Several clusters may share it. */
  readonly cluster: string;
  readonly clusterKey?: string | undefined;
  readonly node: string | null;
  readonly machine?: string | undefined;
  /** A command with its program first, or the method, path and body of a request. */
  readonly what: readonly string[];
  /** Describes for display what a new machine config changes, e.g. "API server to v1.34.5". */
  readonly summary?: string | undefined;
  /** The Talos versions that an upgrade or a rollback leaves, and goes to. Old lines lack them. */
  readonly fromVersion?: string | undefined;
  readonly toVersion?: string | undefined;
  readonly member?: string | undefined;
  readonly hosts?: readonly string[] | undefined;
  readonly outcome: string;
}

/** The stored values of `outcome`. Any other text is a display message and leaves the result unknown. */
export const auditOutcomes = {
  begun: 'begun',
  done: 'done',
  exited: (code: number): string => `exit code ${code}`,
  notStarted: (reason: string): string => `not started: ${reason}`,
  notInstalled: (outcome: string): string => `${outcome}, nothing installed`,
} as const;

const isNothingInstalled = (outcome: string): boolean =>
  outcome.startsWith(auditOutcomes.notStarted('')) || outcome.endsWith(auditOutcomes.notInstalled(''));

/** A step that is refused logs no start, so its outcome must not be taken for that of an earlier attempt. */
const isLaterRefusal = ({ endedAt }: PastChange, { outcome }: AuditLine): boolean =>
  endedAt !== null && outcome.startsWith(auditOutcomes.notStarted(''));

function withOutcome(change: PastChange, { at, outcome }: AuditLine): PastChange {
  const ended = { ...change, endedAt: at, end: parseOutcome(outcome) };
  return ended.kind === 'upgrade' && isNothingInstalled(outcome) ? { ...ended, isNotInstalled: true } : ended;
}

function parseOutcome(outcome: string): PastChange['end'] {
  if (outcome === auditOutcomes.done || outcome === auditOutcomes.exited(0)) return 'succeeded';
  return /^(?:exit code \d|not started: )/.test(outcome) ? 'failed' : 'unknown';
}

const isAddressFlag = (word: string | undefined): boolean =>
  ['-e', '-n', '--nodes', '--endpoints'].includes(word ?? '');

/** Returns every value of `--flag VALUE` and `--flag=VALUE`. */
const getFlagValues = (args: readonly string[], flag: string): readonly string[] =>
  args.flatMap((word, at) => {
    if (word === flag) return args.slice(at + 1, at + 2);
    return word.startsWith(`${flag}=`) ? [word.slice(flag.length + 1)] : [];
  });

const isFlagSet = (args: readonly string[], flag: string): boolean =>
  args.includes(flag) || args.includes(`${flag}=true`);

function parseReset(args: readonly string[]): AuditedOperation {
  const labels = getFlagValues(args, '--system-labels-to-wipe').flatMap((value) => value.split(','));
  const wipesSystem = !getFlagValues(args, '--wipe-mode').includes('user-disks');
  // Without labels, Talos wipes the whole system disk.
  const wipes = (label: string): boolean => wipesSystem && (labels.length === 0 || labels.includes(label));
  return {
    kind: 'reset',
    wipesEtcd: wipes('EPHEMERAL') || wipes('ETCD'),
    keepsConfiguration: !wipes('STATE'),
  };
}

function parseConfigure(args: readonly string[], { summary }: AuditLine): AuditedOperation {
  const [mode = 'auto'] = getFlagValues(args, '--mode');
  const seconds = /^(\d+)s$/.exec(getFlagValues(args, '--timeout')[0] ?? '')?.[1];
  return {
    kind: 'configure',
    mode,
    ...(seconds !== undefined && { trialMs: Number(seconds) * 1000 }),
    ...(summary !== undefined && { summary }),
  };
}

const readOnlyCommands = ['support', 'kubeconfig', 'config', 'image pull'];

function toUpgradeOperation([image = '']: readonly string[], { fromVersion }: AuditLine): AuditedOperation {
  const version = /:(v\d+\.\d+\.\d+[\w.-]*)/.exec(image)?.[1] ?? null;
  const reference = parseImage(image);
  const schematic = reference && findSchematicId(reference);
  return { kind: 'upgrade', version, ...(schematic && { schematic }), ...(fromVersion && { fromVersion }) };
}

function parseOperation(args: readonly string[], line: AuditLine): AuditedOperation {
  const { member = null, hosts = [], fromVersion, toVersion } = line;
  const [command, verb = '', serviceVerb = ''] = args;
  if (command === 'etcd' && verb === 'snapshot') return { kind: 'read', isSnapshot: true };
  const isRead = readOnlyCommands.includes(command ?? '') || readOnlyCommands.includes(`${command} ${verb}`);
  if (isRead || isFlagSet(args, '--dry-run')) return { kind: 'read' };
  switch (command) {
    case 'upgrade':
      return toUpgradeOperation(getFlagValues(args, '--image'), line);
    case 'reboot':
    case 'shutdown':
      return { kind: command };
    case 'rollback':
      return { kind: command, ...(fromVersion && toVersion && { fromVersion, version: toVersion }) };
    case 'reset':
      return parseReset(args);
    case 'apply-config':
    case 'patch':
      if (isFlagSet(args, '--insecure')) return { kind: 'install' };
      return parseConfigure(args, line);
    case 'upgrade-k8s':
      return { kind: 'manifests' };
    case 'service':
      return { kind: 'service', service: verb, verb: serviceVerb };
    case 'bootstrap':
      return { kind: getFlagValues(args, '--recover-from').length > 0 ? 'restore' : 'other' };
    case 'etcd':
      return verb === 'remove-member' ? { kind: 'remove member', name: member, hosts } : { kind: 'other' };
    default:
      return { kind: 'other' };
  }
}

function isRestart(operation: AuditedOperation, args: readonly string[]): boolean {
  if (operation.kind === 'upgrade') return !isFlagSet(args, '--no-reboot');
  if (operation.kind === 'reset') return isFlagSet(args, '--reboot');
  if (operation.kind === 'configure') return operation.mode === 'reboot';
  return operation.kind === 'reboot' || operation.kind === 'rollback' || operation.kind === 'install';
}

type ParsedOperation = AuditedOperation & Pick<PastChange, 'restarts' | 'waits' | 'what'>;

function parseKubernetesRequest([method, path = '', body = '']: readonly string[]): ParsedOperation | null {
  const [, kind, name = '', , pod] = path.split('/').slice(2);
  const request = { name, restarts: false, waits: false };
  if (method === 'DELETE' && kind === 'nodes') {
    return { ...request, kind: 'delete node', what: `Node object ${name} deleted` };
  }
  if (method === 'PATCH' && body.startsWith(outOfServiceTaint.key))
    return { restarts: false, waits: false, kind: 'other', what: `${name}: ${body}` };
  if (method === 'PATCH' && kind === 'nodes') {
    const cordons = body.includes('"unschedulable":true');
    return { ...request, kind: cordons ? 'cordon' : 'uncordon', what: cordons ? 'cordoned' : 'uncordoned' };
  }
  if (method !== 'POST' || !path.endsWith('/eviction')) return null;
  return { ...request, kind: 'evict', name: `${name}/${pod}`, what: `pod ${name}/${pod} evicted` };
}

function parseCommand(line: AuditLine): ParsedOperation {
  const args = line.what.slice(1).filter((word, at, all) => !isAddressFlag(word) && !isAddressFlag(all[at - 1]));
  const operation = parseOperation(args, line);
  const restarts = isRestart(operation, args);
  return {
    ...operation,
    restarts,
    waits: restarts && (operation.kind === 'upgrade' || operation.kind === 'reboot') && !args.includes('--wait=false'),
    what: `${args.join(' ')}${line.member === undefined ? '' : ` (${line.member})`}`,
  };
}

export interface ClusterSelector {
  /** Null if the talosconfig has no CA, as with Omni. */
  readonly clusterKey: string | null;
  /** The context's name, and the cluster's own name if that is known. */
  readonly names: readonly string[];
}

/** A line without a cluster key gets the key of the next line with the same cluster name, or is matched by name. */
function filterClusterLines(lines: readonly AuditLine[], { clusterKey, names }: ClusterSelector): readonly AuditLine[] {
  const nextKey = new Map<string, string>();
  const isOwn = (line: AuditLine): boolean => {
    if (line.clusterKey !== undefined) nextKey.set(line.cluster, line.clusterKey);
    const key = nextKey.get(line.cluster);
    return key === undefined ? names.includes(line.cluster) : key === clusterKey;
  };
  return lines.toReversed().filter(isOwn).reverse();
}

/** A drain's taints and labels are gone when it ends, so they explain nothing later. */
const isTemporaryChange = ({ what: [method, , change = ''] }: AuditLine): boolean =>
  method === 'PATCH' && [templateHashLabel, upcomingDrainTaint.key].some((key) => change.startsWith(key));

/** `upgrade --no-reboot` restarts nothing. If it has succeeded, its image awaits the next boot. */
export const isInstallationOnly = ({ kind, restarts }: PastChange): boolean => kind === 'upgrade' && !restarts;

export const isUpgradeReboot = (change: PastChange): boolean =>
  change.kind === 'reboot' && change.finishesUpgrade === true;

/** After this long, the machine has probably booted the image without us. */
const maxRebootDelayMs = 24 * hourMs;

/** Links each installation with the reboots that follow it, up to the first that succeeded. */
function linkUpgradeReboots(changes: readonly PastChange[]): readonly PastChange[] {
  const linked = [...changes];
  const waiting = new Map<string | null, number>();
  for (const [index, change] of changes.entries()) {
    const { node, at, endedAt, end } = change;
    const upgradeIndex = waiting.get(node) ?? -1;
    const upgrade = changes[upgradeIndex];
    if (change.kind === 'reboot' && upgrade?.kind === 'upgrade' && at - upgrade.at < maxRebootDelayMs) {
      linked[upgradeIndex] = { ...upgrade, reboot: { at, endedAt, end } };
      linked[index] = { ...change, finishesUpgrade: true };
    }
    if (end !== 'succeeded') continue;
    if (isInstallationOnly(change)) waiting.set(node, index);
    else if (change.restarts || ['shutdown', 'reset'].includes(change.kind)) waiting.delete(node);
  }
  return linked;
}

/** For the user, an installation and its reboot are one upgrade, which has the time and the result of the reboot. */
export const mergeUpgradeReboots = (changes: readonly PastChange[]): readonly PastChange[] =>
  changes
    .filter((change) => !isUpgradeReboot(change))
    .map((change) =>
      change.kind === 'upgrade' && change.reboot
        ? { ...change, ...change.reboot, restarts: true, waits: true }
        : change,
    );

/** Returns the changes of one cluster with their outcomes, oldest first. */
export function listPastChanges(lines: readonly AuditLine[], cluster: ClusterSelector): readonly PastChange[] {
  const changes: PastChange[] = [];
  const startIndexes = new Map<string, number>();
  for (const line of filterClusterLines(lines, cluster).filter((auditLine) => !isTemporaryChange(auditLine))) {
    const { at, node, machine = null, clusterKey = null } = line;
    // A resumed step ends in another process, so only the command can link an end to its start.
    const command = JSON.stringify([node, line.what]);
    const index = startIndexes.get(command) ?? -1;
    const change = changes[index];
    if (line.outcome === auditOutcomes.begun) {
      const parsed = parseKubernetesRequest(line.what) ?? parseCommand(line);
      startIndexes.set(command, changes.length);
      changes.push({ ...parsed, at, endedAt: null, end: 'unknown', node, machine, clusterKey });
    } else if (change && !isLaterRefusal(change, line)) changes[index] = withOutcome(change, line);
  }
  return linkUpgradeReboots(changes);
}

/** Returns a function that finds a machine by its listed address or by any other address that it has. */
export function createMachineFinder(nodes: readonly NodeRecord[]): (address: string) => NodeRecord | undefined {
  const others = nodes.flatMap((node) =>
    node.announced.addresses.map((address) => [toCanonicalHost(address), node] as const),
  );
  const byOther = new Map(others);
  const byListed = new Map(nodes.map((node) => [node.address, node]));
  return (address) => byListed.get(address) ?? byOther.get(toCanonicalHost(address));
}

/**
 * Returns the changes that still concern the cluster, each with its machine's current address. A change is dropped if
 * its address now belongs to a different machine. So is an old one without a cluster key whose address is not listed,
 * as it may come from another cluster of the same name.
 */
export function mapChangesToNodes(changes: readonly PastChange[], nodes: readonly NodeRecord[]): readonly PastChange[] {
  const findMachine = createMachineFinder(nodes);
  const byId = new Map(nodes.map((node) => [getNodeIdentity(node), node]));
  return changes.flatMap((change): PastChange[] => {
    if (change.node === null) return [change];
    const same = change.machine === null ? undefined : byId.get(change.machine);
    const current = same ?? findMachine(change.node);
    if (!current) return change.clusterKey === null ? [] : [change];
    const isReplaced = !same && change.machine !== null && getNodeIdentity(current) !== null;
    // A member stays removed, regardless of which machine removed it.
    return isReplaced && change.kind !== 'remove member' ? [] : [{ ...change, node: current.address }];
  });
}

export const maxStepDurationMs = 30 * minuteMs;
/** A configuration is dated by the machine's clock, but a command by this computer's. */
const clockToleranceMs = 20_000;

/** Returns true if this change gave the machine a new configuration at the given time. */
export function isCauseOfConfigUpdate(change: PastChange, address: string, at: number): boolean {
  const isAround = (from: number, to: number): boolean => at > from - clockToleranceMs && at < to + clockToleranceMs;
  if (change.kind === 'manifests') return isAround(change.at, change.endedAt ?? change.at + maxStepDurationMs);
  if (change.node !== address) return false;
  if (change.kind === 'install') return isAround(change.at, change.at + maxStepDurationMs);
  if (change.kind !== 'configure') return false;
  const end = change.endedAt ?? change.at + minuteMs;
  // The end of a trial changes the configuration back.
  const { trialMs = 0 } = change;
  return isAround(change.at, end) || isAround(change.at + trialMs, end + trialMs);
}
