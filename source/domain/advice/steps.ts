export interface StepNode {
  readonly address: string;
  readonly name: string;
}

export interface StepWorkload {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

/** A program and its arguments, without the flags that choose a cluster. */
export interface UnboundCommand {
  readonly program: 'talosctl' | 'kubectl' | 'talos-tui';
  readonly args: readonly string[];
}

/** Stands for a version that only the user knows. */
export const versionPlaceholder = 'VERSION';

type OnNode<Action> = { readonly action: Action; readonly node: StepNode };

/** One thing that the user is advised to do. `actionsByName` says what each action costs. */
export type AdviceStep =
  /** Only reads. Build it with one of the functions below. */
  | ({ readonly action: 'look' } & UnboundCommand)
  /** What a plan shows as its own command, beside its checks. It is no advice. */
  | ({ readonly action: 'planned' } & UnboundCommand)
  /** A command of talos-tui that shows a plan, or the run to resume, and asks. Build it with `openPlan`. */
  | { readonly action: 'open plan'; readonly args: readonly string[] }
  | OnNode<'reboot'>
  | OnNode<'force reboot'>
  | OnNode<'rollback'>
  | OnNode<'defragment'>
  | OnNode<'disarm'>
  | OnNode<'bootstrap'>
  | OnNode<'drain'>
  | OnNode<'out of service'>
  | OnNode<'in service'>
  | OnNode<'forfeit leadership'>
  | (OnNode<'downgrade etcd'> & { readonly verb: 'validate' | 'enable'; readonly to: string })
  | (OnNode<'restart'> & { readonly service: string })
  | (OnNode<'wipe'> & { readonly partition: 'EPHEMERAL' | 'ETCD'; readonly isGraceful: boolean })
  | { readonly action: 'remove member'; readonly memberId: string }
  /** `name` is the node's name in Kubernetes. */
  | { readonly action: 'delete node'; readonly name: string }
  | { readonly action: 'clean up'; readonly name: string }
  | { readonly action: 'uncordon'; readonly name: string; readonly address?: string }
  | { readonly action: 'untaint'; readonly names: readonly string[]; readonly taints: readonly string[] }
  /** Without `node`, any member serves the snapshot. */
  | { readonly action: 'snapshot'; readonly file: string; readonly node?: StepNode }
  | { readonly action: 'restore' }
  /** Without `to`, the user chooses the version or the image. */
  | { readonly action: 'upgrade'; readonly to?: string; readonly node?: StepNode; readonly isDryRun?: boolean }
  | { readonly action: 'upgrade Kubernetes'; readonly to?: string; readonly isDryRun?: boolean }
  | (OnNode<'change extensions'> & { readonly verb: 'add' | 'remove'; readonly names: readonly string[] })
  /** Asks a control plane for a new certificate. An expired one can only be made from the secrets. */
  | { readonly action: 'renew certificate'; readonly role: string; readonly address?: string | null | undefined }
  | { readonly action: 'create talosconfig' }
  /** `endpoints` replaces the talosconfig's whole list. */
  | { readonly action: 'set endpoints'; readonly endpoints: readonly string[] }
  | { readonly action: 'annotate upgrader'; readonly kind: string; readonly name: string; readonly annotation: string }
  /** Gives a pod that a drain has released back to its ReplicaSet. */
  | { readonly action: 'label pod'; readonly namespace: string; readonly name: string; readonly label: string }
  | { readonly action: 'restart system pods' }
  | { readonly action: 'undo rollout'; readonly workload: StepWorkload; readonly revision: number }
  | {
      readonly action: 'set image';
      readonly workload: StepWorkload;
      readonly container: string;
      readonly image: string;
    }
  | { readonly action: 'edit'; readonly object: StepWorkload }
  | { readonly action: 'run job'; readonly cronJob: StepWorkload }
  | { readonly action: 'allow pods'; readonly namespace: string }
  /** For a pod that does not work, and that its workload creates again. */
  | { readonly action: 'recreate pod'; readonly namespace: string; readonly name: string };

export type ActionName = AdviceStep['action'];

export type StepOf<Name extends ActionName> = Extract<AdviceStep, { readonly action: Name }>;

/**
 * Returns the line to paste for a step, or else why it must wait. It can end a sentence after a colon. Today's readings
 * say nothing about a step for `later`, such as after a plan or in a report, so only its paste checks that.
 */
export type Advise = (step: AdviceStep, when?: 'later') => string;

/** Returns the line to paste for a step, without asking its guard. */
export type FormatStep = (step: AdviceStep) => string;

type Words = readonly string[];

export const lookWithKubectl = (verb: 'get' | 'describe' | 'logs' | 'version', ...args: Words): AdviceStep => ({
  action: 'look',
  program: 'kubectl',
  args: [verb, ...args],
});

type TalosctlRead =
  | readonly ['get' | 'dmesg' | 'version' | 'copy', ...Words]
  | readonly ['service', id: string]
  | readonly ['etcd', 'members' | 'status']
  | readonly ['config', 'info'];

/** @param address - null: the nodes of the talosconfig */
export const lookWithTalosctl = (address: string | null, ...args: TalosctlRead): AdviceStep => ({
  action: 'look',
  program: 'talosctl',
  args: [...args, ...(address === null ? [] : ['-n', address])],
});

/** The command must change nothing, as a report or a dry run does. */
export const lookWithTalosTui = (...args: Words): AdviceStep => ({ action: 'look', program: 'talos-tui', args });

type PlanCommand = 'apply' | 'deploy' | 'upgrade' | 'upgrade-k8s' | 'etcd' | 'replace' | 'trust' | 'kubeconfig';

export const openPlan = (command: PlanCommand, ...args: Words): AdviceStep => ({
  action: 'open plan',
  args: [command, ...args],
});

export const asPlanned = (program: UnboundCommand['program'], ...args: Words): AdviceStep => ({
  action: 'planned',
  program,
  args,
});
