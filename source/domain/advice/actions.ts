import { quoteForShell } from '../base/shell-quote.ts';
import { expiredCertRemedy } from '../talos/talosconfig.ts';
import type {
  ActionName,
  AdviceStep,
  Advise,
  FormatStep,
  StepNode,
  StepOf,
  StepWorkload,
  UnboundCommand,
} from './steps.ts';

interface Action<Step> {
  readonly harm: 'none' | 'undoable' | 'interrupts' | 'destroys';
  /**
   * A `write` needs an etcd with quorum and space. An `action` and a `run` are planned before they are advised. A command with its
   * `own plan` shows that first.
   */
  readonly guard: 'none' | 'write' | 'action' | 'run' | 'own plan';
  /** What it destroys or interrupts, if its goal does not say so. */
  readonly cost?: string;
  /** It loses data, or helps only in some cases, so the user must weigh it. */
  readonly needsDecision?: true;
  toCommand(step: Step): UnboundCommand;
}

const talosTui = (...args: readonly string[]): UnboundCommand => ({ program: 'talos-tui', args });
const talosctl = (...args: readonly string[]): UnboundCommand => ({ program: 'talosctl', args });
const kubectl = (...args: readonly string[]): UnboundCommand => ({ program: 'kubectl', args });

const hostNamePattern = /^[a-z\d][\w.-]*$/i;

/** A name stays with its machine if addresses are handed out anew. It comes from outside, so it could pass for an option. */
const nameNode = ({ name, address }: StepNode): string => (hostNamePattern.test(name) ? name : address);

const nameWorkload = ({ kind, namespace, name }: StepWorkload): readonly string[] => [
  '-n',
  namespace,
  `${kind.toLowerCase()}/${name}`,
];

const withValue = (flag: string, value: string | null | undefined): readonly string[] => (value ? [flag, value] : []);
const withFlag = (flag: string, isSet: boolean | undefined): readonly string[] => (isSet ? [flag] : []);

/** This stands for the file name of a new talosconfig in a command that is only displayed. */
export const talosconfigPlaceholder = 'NEW-TALOSCONFIG';

/**
 * The command creates a talosconfig that is valid for a year. It needs os:admin and an unexpired certificate.
 * @param file - must not exist yet
 */
export const buildConfigNewArgs = (roles: readonly string[], file: string): readonly string[] => [
  ...['config', 'new', '--roles', roles.join(',')],
  ...['--crt-ttl', '8760h', file],
];

export const actionsByName: { readonly [Name in ActionName]: Action<StepOf<Name>> } = {
  look: { harm: 'none', guard: 'none', toCommand: ({ program, args }) => ({ program, args }) },
  planned: { harm: 'none', guard: 'none', toCommand: ({ program, args }) => ({ program, args }) },
  snapshot: {
    harm: 'none',
    guard: 'none',
    toCommand: ({ file, node }) =>
      node ? talosctl('etcd', 'snapshot', file, '-n', node.address) : talosTui('etcd', 'snapshot', file),
  },
  'renew certificate': {
    harm: 'none',
    guard: 'none',
    toCommand: ({ role, address }) =>
      talosctl(...buildConfigNewArgs([role], talosconfigPlaceholder), ...withValue('-n', address)),
  },
  'create talosconfig': { harm: 'none', guard: 'none', toCommand: () => talosTui('talosconfig') },

  'set endpoints': {
    harm: 'undoable',
    guard: 'none',
    toCommand: ({ endpoints }) => talosctl('config', 'endpoint', ...endpoints),
  },
  'forfeit leadership': {
    harm: 'undoable',
    guard: 'none',
    toCommand: ({ node }) => talosctl('etcd', 'forfeit-leadership', '-n', node.address),
  },
  // etcd validates the downgrade itself, and it can be cancelled until a member has restarted.
  'downgrade etcd': {
    harm: 'undoable',
    guard: 'none',
    toCommand: ({ node, verb, to }) => talosctl('etcd', 'downgrade', verb, to, '-n', node.address),
  },
  // Flux removes what kubectl's own field manager has added.
  'annotate upgrader': {
    harm: 'undoable',
    guard: 'write',
    toCommand: ({ kind, name, annotation }) =>
      kubectl('annotate', '--field-manager=talos-tui', kind.toLowerCase(), name, annotation),
  },
  'label pod': {
    harm: 'undoable',
    guard: 'write',
    toCommand: ({ namespace, name, label }) => kubectl('label', 'pod', '-n', namespace, name, label),
  },
  'restart system pods': {
    harm: 'undoable',
    guard: 'write',
    toCommand: () => kubectl('-n', 'kube-system', 'rollout', 'restart', 'daemonset,deployment'),
  },
  uncordon: { harm: 'undoable', guard: 'write', toCommand: ({ name }) => kubectl('uncordon', name) },
  untaint: {
    harm: 'undoable',
    guard: 'write',
    toCommand: ({ names, taints }) => kubectl('taint', 'nodes', ...names, ...taints.map((taint) => `${taint}-`)),
  },
  'undo rollout': {
    harm: 'undoable',
    guard: 'write',
    toCommand: ({ workload, revision }) =>
      kubectl('rollout', 'undo', ...nameWorkload(workload), `--to-revision=${revision}`),
  },
  'set image': {
    harm: 'undoable',
    guard: 'write',
    toCommand: ({ workload, container, image }) =>
      kubectl('set', 'image', ...nameWorkload(workload), `${container}=${image}`),
  },
  edit: {
    harm: 'undoable',
    guard: 'write',
    toCommand: ({ object: { kind, namespace, name } }) => kubectl('edit', kind.toLowerCase(), '-n', namespace, name),
  },
  'run job': {
    harm: 'undoable',
    guard: 'write',
    toCommand: ({ cronJob: { namespace, name } }) =>
      kubectl('create', 'job', '-n', namespace, `--from=cronjob/${name}`, `${name}-manual`),
  },
  'recreate pod': {
    harm: 'undoable',
    guard: 'write',
    toCommand: ({ namespace, name }) => kubectl('delete', 'pod', '-n', namespace, name),
  },
  'allow pods': {
    harm: 'undoable',
    guard: 'write',
    needsDecision: true,
    toCommand: ({ namespace }) =>
      kubectl('label', 'namespace', namespace, 'pod-security.kubernetes.io/enforce=privileged', '--overwrite'),
  },

  restart: {
    harm: 'interrupts',
    guard: 'action',
    toCommand: ({ node, service }) => talosTui('restart', nameNode(node), service),
  },
  defragment: {
    harm: 'interrupts',
    guard: 'action',
    toCommand: ({ node }) => talosTui('fix', 'defrag', nameNode(node)),
  },
  disarm: { harm: 'interrupts', guard: 'action', toCommand: ({ node }) => talosTui('fix', 'disarm', nameNode(node)) },
  'clean up': { harm: 'interrupts', guard: 'action', toCommand: ({ name }) => talosTui('fix', 'clean-up', name) },
  drain: { harm: 'interrupts', guard: 'action', toCommand: ({ node }) => talosTui('drain', nameNode(node)) },
  'in service': {
    harm: 'undoable',
    guard: 'action',
    toCommand: ({ node }) => talosTui('fix', 'in-service', nameNode(node)),
  },
  'open plan': { harm: 'interrupts', guard: 'own plan', toCommand: ({ args }) => talosTui(...args) },
  reboot: { harm: 'interrupts', guard: 'run', toCommand: ({ node }) => talosTui('reboot', nameNode(node)) },
  'force reboot': {
    harm: 'interrupts',
    guard: 'run',
    cost: 'skips the shutdown',
    needsDecision: true,
    toCommand: ({ node }) => talosTui('reboot', nameNode(node), '--mode', 'force', '--no-drain'),
  },
  rollback: {
    harm: 'interrupts',
    guard: 'run',
    cost: 'reboots it',
    needsDecision: true,
    toCommand: ({ node }) => talosTui('fix', 'rollback', nameNode(node)),
  },
  upgrade: {
    harm: 'interrupts',
    guard: 'own plan',
    needsDecision: true,
    toCommand: ({ to, node, isDryRun }) =>
      talosTui(
        'upgrade',
        ...withFlag('--dry-run', isDryRun),
        ...withValue('--to', to),
        ...withValue('-n', node && nameNode(node)),
      ),
  },
  'upgrade Kubernetes': {
    harm: 'interrupts',
    guard: 'own plan',
    needsDecision: true,
    toCommand: ({ to, isDryRun }) =>
      talosTui('upgrade-k8s', ...withFlag('--dry-run', isDryRun), ...withValue('--to', to)),
  },
  'change extensions': {
    harm: 'interrupts',
    guard: 'own plan',
    toCommand: ({ verb, names, node }) => talosTui('extensions', verb, ...names, '-n', nameNode(node)),
  },

  wipe: {
    harm: 'destroys',
    guard: 'run',
    cost: 'deletes its local data',
    needsDecision: true,
    toCommand: ({ node, partition, isGraceful }) =>
      talosTui('fix', `wipe-${partition.toLowerCase()}`, nameNode(node), ...withFlag('--graceful', isGraceful)),
  },
  'remove member': {
    harm: 'destroys',
    guard: 'action',
    cost: 'it can rejoin only after a wipe',
    needsDecision: true,
    toCommand: ({ memberId }) => talosTui('fix', 'remove-member', memberId),
  },
  'out of service': {
    harm: 'destroys',
    guard: 'action',
    cost: 'only if it is off',
    needsDecision: true,
    toCommand: ({ node }) => talosTui('fix', 'out-of-service', nameNode(node)),
  },
  'delete node': { harm: 'destroys', guard: 'action', toCommand: ({ name }) => talosTui('fix', 'delete-node', name) },
  bootstrap: {
    harm: 'destroys',
    guard: 'action',
    cost: 'starts an empty cluster',
    needsDecision: true,
    toCommand: ({ node }) => talosTui('fix', 'bootstrap', nameNode(node)),
  },
  restore: {
    harm: 'destroys',
    guard: 'own plan',
    cost: 'loses all changes since',
    needsDecision: true,
    toCommand: () => talosTui('etcd', 'restore', 'SNAPSHOT'),
  },
};

export const getAction = (step: AdviceStep): Action<AdviceStep> => actionsByName[step.action];

export const toCommand = (step: AdviceStep): UnboundCommand => getAction(step).toCommand(step);

/** For a command that needs no cluster, and for tests. */
export const formatUnboundStep: FormatStep = (step) => {
  const { program, args } = toCommand(step);
  return quoteForShell([program, ...args]);
};

/** A run holds the cluster's Lease, so such a step is refused until the run ends. */
export const needsLease = (step: AdviceStep): boolean =>
  !['none', 'write'].includes(getAction(step).guard) && !('isDryRun' in step && step.isDryRun);

export const describeHeldStep = (blocker: string): string => `not yet, because ${blocker}`;

/** For a text that is made where no cluster is known. Such a command fails until the user names a context. */
export const formatStepWithoutCluster: Advise = (step) => `${formatUnboundStep(step)} --context CONTEXT`;

export const adviseNewTalosconfig = (advise: Advise): string =>
  `${expiredCertRemedy}: ${advise({ action: 'create talosconfig' })}`;
