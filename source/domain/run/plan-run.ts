import { getLastValue } from '../base/loaded.ts';
import { getNodeIdentity } from '../cluster/nodes/machine.ts';
import type { NodeRecord } from '../cluster/nodes/node.ts';
import { getKubernetesVersion, isControlPlane } from '../cluster/nodes/node-facts.ts';
import type { PowerPlan } from '../power/types.ts';
import { findPlanPools } from '../preflight/order.ts';
import type { NodePlan, PlanInput, TalosUpgradeStep, UpgradePlan } from '../preflight/plan.ts';
import { needsSnapshot } from '../preflight/preparation.ts';
import type { PlanSurvey } from '../preflight/survey.ts';
import { listFindingKeys, type WarningKey } from '../preflight/warning-keys.ts';
import { getMinorVersion } from '../talos/minor-versions.ts';
import { findRelease, type ReleaseTable } from '../talos/releases.ts';
import { applyExtensionEdits } from '../talos/schematic-change.ts';
import { compareVersions } from '../talos/versions.ts';
import { listFailingSinceUpgrade } from '../upgrade/going-back.ts';
import { isDowngrade } from '../upgrade/path.ts';
import { findChangedParts, isKubernetesDowngrade, withoutTagVariant } from '../upgrade-k8s/images.ts';
import { type KubernetesPart, kubernetesParts } from '../upgrade-k8s/pods.ts';
import { buildStoragePlan } from './drain/storage-wait.ts';
import { hasOldEtcd } from './kinds/upgrade.ts';
import { isDownAfterTask, isPowerTask } from './kinds.ts';
import type { PowerStepTask, RunNodeRef, RunPlan, RunPlanNode, RunState, RunTask } from './types.ts';
import { buildProblemBaseline } from './verify/final-check.ts';
import { listUpgradedBefore } from './verify/upgraded-before.ts';

/** These settings of a `RunPlan` do not come from the preflight plan. */
type RunPlanOptions = Pick<RunPlan, 'soak' | 'gateCommand' | 'gateRetries' | 'gateAtEnds'>;

/** Freezes the plan for a run. Returns null if it is not ready or lacks something that a run needs. */
export function buildUpgradeRunPlan(plan: UpgradePlan, input: PlanInput, options: RunPlanOptions): RunPlan | null {
  const clusterId = getLastValue(input.survey.cluster.clusterId);
  const { step } = plan;
  if (plan.verdict !== 'ready' || step === null || clusterId === null) return null;
  const upgraded = plan.nodes.filter(({ part }) => part === 'upgrade');
  const nodes = upgraded.map((node) => toRunNode(node, input)).filter((node) => node !== null);
  if (nodes.length < upgraded.length) return null;
  const { soak, gateCommand, gateRetries } = options;
  const upgradedBefore = listUpgradedBefore(plan, input);
  return {
    clusterId,
    clusterName: input.clusterName,
    task: { kind: 'upgrade' },
    step,
    choices: input.choices,
    nodes: withPools(nodes, input),
    ...(upgradedBefore.length > 0 && { upgradedBefore }),
    soak,
    gateCommand,
    gateRetries,
    ...(gateCommand && options.gateAtEnds && { gateAtEnds: true }),
    overridden: listOverriddenReasons(plan),
    warningKeys: listPlanWarningKeys(plan),
    etcdMinor: getEtcdMinorChange(step, input.releases),
    controlPlanesStaying: plan.nodes.filter((node) => isStayingOnOldEtcd(node, step)).length,
    afterwards: [],
    baseline: buildProblemBaseline(input),
    ...(isDowngrade(step) && { failing: listFailingSinceUpgrade(input) }),
    ...buildStoragePlan(input),
  };
}

function toRunNode({ image, command, from, to, ...node }: NodePlan, input: PlanInput): RunPlanNode | null {
  if (!command || from === null || to === null) return null;
  const { address, name, role, confirmation, isRollback } = node;
  const about = { address, name, identity: findNodeIdentity(address, input), role, fromVersion: from, toVersion: to };
  if (isRollback) {
    const drain = node.isDrainedByRun === true;
    const task = { kind: 'rollback', snapshot: needsSnapshot([node]), drain, overrides: [] } as const;
    return { ...about, image: null, schematic: null, extensions: [], command, confirmation, task };
  }
  if (!image?.image) return null;
  return {
    ...about,
    image: image.image,
    schematic: image.schematicAfter,
    extensions: ['kept', 'changed'].includes(image.extensionsAfter)
      ? applyExtensionEdits(listExtensionNames(address, input), image.edits ?? [])
      : [],
    command,
    confirmation,
  };
}

function withPools(nodes: readonly RunPlanNode[], input: PlanInput): RunPlanNode[] {
  const pools = findPlanPools(input);
  return nodes.map((node) => (pools.has(node.address) ? { ...node, pool: pools.get(node.address) } : node));
}

function findNodeIdentity(address: string, { nodes }: PlanInput): string | null {
  const node = nodes.find((record) => record.address === address);
  return node ? getNodeIdentity(node) : null;
}

/** Extension versions are left out, because they change with the Talos version. */
function listExtensionNames(address: string, { nodes }: PlanInput): readonly string[] {
  const node = nodes.find((record) => record.address === address);
  return (node && getLastValue(node.facts.extensions))?.list.map(({ name }) => name) ?? [];
}

function listOverriddenReasons({ checks }: Pick<UpgradePlan, 'checks'>): readonly string[] {
  const findings = checks.flatMap((check) => check.findings);
  return findings.filter(({ isOverridden }) => isOverridden).map(({ reason }) => reason);
}

function listPlanWarningKeys({ checks }: UpgradePlan | PowerPlan): readonly WarningKey[] {
  return checks.flatMap(({ id, findings }) =>
    findings.filter(({ status }) => status === 'warning').flatMap((finding) => listFindingKeys(id, finding)),
  );
}

function getEtcdMinorChange({ etcd, from, to }: TalosUpgradeStep, releases: ReleaseTable): RunPlan['etcdMinor'] {
  if (etcd) return 'changes';
  const isKnown = [from, to].every((version) => findRelease(releases, version)?.etcd);
  return isKnown ? 'same' : 'not known';
}

/** Whether the node is a control plane that is left out of the run and is sure to keep the old etcd. */
function isStayingOnOldEtcd({ part, role, from }: NodePlan, step: TalosUpgradeStep): boolean {
  if (part !== 'left out' || role !== 'controlplane' || from === null) return false;
  return compareVersions(from, step.to) < 0 && hasOldEtcd(from, step);
}

/**
 * Each component is upgraded on all nodes before the next component. In a downgrade the API servers come last, as no
 * component may be newer than they are. An API server that is down always comes first, as most steps wait for it.
 */
export function orderKubernetesSteps<Node extends { readonly address: string }>(
  nodes: readonly Node[],
  survey: PlanSurvey,
): readonly { readonly node: Node; readonly part: KubernetesPart }[] {
  const differencesOn = ({ address }: Node) => {
    const status = survey.changes?.[address];
    return status?.kind === 'ready' ? status.change.differences : [];
  };
  const isBack = nodes.some((node) => isKubernetesDowngrade(differencesOn(node)));
  const steps = (isBack ? kubernetesParts.toReversed() : kubernetesParts).flatMap((part) =>
    nodes.filter((node) => findChangedParts(differencesOn(node)).includes(part)).map((node) => ({ node, part })),
  );
  const repairs = steps.filter(({ node, part }) => part === 'kube-apiserver' && survey.repairs?.includes(node.address));
  return [...repairs, ...steps.filter((step) => !repairs.includes(step))];
}

/** Returns the patch being upgraded from: the newest running one that is older than `to` and of the same minor. */
function findPreviousPatch(to: string, nodes: readonly NodeRecord[]): string | undefined {
  const running = nodes.map((node) => withoutTagVariant(getKubernetesVersion(node) ?? ''));
  return running
    .filter(
      (version) =>
        getMinorVersion(version) !== null &&
        getMinorVersion(version) === getMinorVersion(to) &&
        compareVersions(version, to) < 0,
    )
    .toSorted(compareVersions)
    .at(-1);
}

/** Whether the task leaves all control planes down, or enough of them to lose quorum. */
function isTakingClusterDown(task: PowerStepTask, nodes: readonly RunPlanNode[], input: PlanInput): boolean {
  const addresses = new Set(nodes.map(({ address }) => address));
  const planes = input.nodes.filter(isControlPlane);
  const isEveryPlane =
    planes.length >= (input.etcd.memberCount ?? 1) && planes.every(({ address }) => addresses.has(address));
  return isDownAfterTask(task) && (isEveryPlane || task.overrides.some(({ check }) => check === 'quorum'));
}

/** Freezes the plan for a run. Returns null if it is not ready or the cluster has not been identified. */
export function buildPowerRunPlan(plan: PowerPlan, input: PlanInput, options: RunPlanOptions): RunPlan | null {
  const clusterId = getLastValue(input.survey.cluster.clusterId);
  const { task, overrides } = plan.request;
  if (plan.verdict !== 'ready' || clusterId === null) return null;
  const nodes = plan.nodes.flatMap((node): readonly RunPlanNode[] => {
    const { address, name, role, version, command, confirmation } = node;
    if (version === null || !command) return [];
    const target = { fromVersion: version, toVersion: version, image: null, schematic: null, extensions: [] };
    const identity = findNodeIdentity(address, input);
    return [{ address, name, identity, role, ...target, command, confirmation }];
  });
  if (nodes.length < plan.nodes.length) return null;
  const findings = plan.checks.flatMap((check) => check.findings);
  const upgrade = task.kind === 'apply' ? task.upgrade : undefined;
  const from = upgrade && findPreviousPatch(upgrade.to, input.nodes);
  const whole = task.kind === 'apply' && upgrade && from ? { ...task, upgrade: { ...upgrade, from } } : task;
  const rollback = task.kind === 'rollback' && {
    snapshot: needsSnapshot(nodes.map(({ role }) => ({ role, isRollback: true }))),
  };
  const shared = { task: { ...whole, ...rollback, overrides }, step: null };
  // If the machine stays down, there is no need for a soak time or a gate.
  const { soak, gateCommand, gateRetries } = isDownAfterTask(shared.task)
    ? { soak: 0, gateCommand: null, gateRetries: 0 }
    : options;
  return {
    ...shared,
    clusterId,
    clusterName: input.clusterName,
    choices: input.choices,
    nodes:
      task.kind === 'apply' && upgrade
        ? orderKubernetesSteps(nodes, input.survey).map(({ node, part }) => ({
            ...node,
            task: { ...task, upgrade: { ...upgrade, part }, overrides },
          }))
        : withPools(nodes, input),
    soak,
    gateCommand,
    gateRetries,
    ...(gateCommand && options.gateAtEnds && { gateAtEnds: true }),
    overridden: findings.filter(({ isOverridden }) => isOverridden).map(({ reason }) => reason),
    warningKeys: listPlanWarningKeys(plan),
    etcdMinor: 'same',
    controlPlanesStaying: 0,
    afterwards: plan.afterwards,
    ...(!isTakingClusterDown(shared.task, nodes, input) && { baseline: buildProblemBaseline(input) }),
    ...buildStoragePlan(input),
  };
}

/** The machine may have come back with another address from DHCP. */
function findCurrentAddress({ address, identity }: RunNodeRef, nodes: readonly NodeRecord[]): string {
  const isIt = (node: NodeRecord): boolean => getNodeIdentity(node) === identity;
  const relocate = nodes.find((node) => node.address === address);
  if (identity === null || (relocate && isIt(relocate))) return address;
  return nodes.find(isIt)?.address ?? address;
}

export function withCurrentAddress<Node extends RunNodeRef>(node: Node, nodes: readonly NodeRecord[]): Node {
  const address = findCurrentAddress(node, nodes);
  return address === node.address ? node : { ...node, address };
}

/** Returns a copy. The run itself keeps the planned addresses, because they are the keys of its journal. */
export function withCurrentAddresses(run: RunState, nodes: readonly NodeRecord[]): RunState {
  const { plan } = run;
  const now = plan.nodes.map((node) => withCurrentAddress(node, nodes));
  const moved = new Map(
    now.flatMap(({ address }, index) => {
      const before = plan.nodes[index]?.address ?? address;
      return before === address ? [] : [[before, address] as const];
    }),
  );
  if (moved.size === 0) return run;
  const relocate = <T extends { readonly address: string | null }>(item: T): T => ({
    ...item,
    address: moved.get(item.address ?? '') ?? item.address,
  });
  const movedTask = (task: RunTask): RunTask =>
    isPowerTask(task) ? { ...task, overrides: task.overrides.map(relocate) } : task;
  const { task, choices } = plan;
  return {
    ...run,
    plan: {
      ...plan,
      nodes: now.map((node) => (node.task ? { ...node, task: movedTask(node.task) } : node)),
      task: movedTask(task),
      choices: { ...choices, overrides: choices.overrides.map(relocate) },
    },
  };
}
