import { getLastValue, getLoadError } from '../base/loaded.ts';
import { getNodeRole, type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { findLeaderAddress, findNodeMemberId, getTalosVersion } from '../cluster/nodes/node-facts.ts';
import { findSoleServingAddress } from '../preflight/api-servers.ts';
import { describeAvailability, requestRunForecast } from '../preflight/availability.ts';
import { canRunDrain, getDrainMode, isFullyDrained } from '../preflight/drain-mode.ts';
import { listHostedWorkloads } from '../preflight/hosted.ts';
import { getKubernetesNodeName } from '../preflight/kubernetes-state.ts';
import { estimateDrainCosts, findPlanPools, orderNodes } from '../preflight/order.ts';
import type {
  Check,
  NodeParticipation,
  NodePlan,
  PlanInput,
  TalosUpgradeStep,
  UpgradePath,
  UpgradePlan,
} from '../preflight/plan.ts';
import { planCommandOnNode, planUpgradeCommand, planUpgradeSteps } from '../preflight/planned-commands.ts';
import { runChecks } from '../preflight/run-checks.ts';
import { getNodeSurvey } from '../preflight/survey.ts';
import { isFullVersion } from '../talos/minor-versions.ts';
import { compareVersions } from '../talos/versions.ts';
import { canBootPreviousImage, findPreviousSchematic, listBrokenNodes, listFailingSinceUpgrade } from './going-back.ts';
import { chooseImage, isAtTarget } from './image.ts';
import { isDowngrade } from './path.ts';
import { upgradeCheckRules } from './preflight/rules.ts';
import { computePlanPath, findNextTalosStep, getCurrentTalosStep, getTargetVersion } from './targets.ts';

interface StepTarget {
  /** The next Talos step, even if a Kubernetes upgrade comes first. */
  readonly step: TalosUpgradeStep | null;
  /** The step's version, or else the target version. It is null if both are unknown. */
  readonly version: string | null;
}

/** Whether the node runs a newer version than the step installs. In a downgrade, no node counts as newer. */
function isNewerThanStep(running: string, stepVersion: string, step: TalosUpgradeStep | null): boolean {
  return !isDowngrade(step) && compareVersions(running, stepVersion) > 0;
}

/** A node that runs the target version is `not known` until it is clear whether it also runs the target image. */
function classifyNode(input: PlanInput, { step, version }: StepTarget, node: NodeRecord): NodeParticipation {
  const { target, leftOut } = input.choices;
  const running = getTalosVersion(node);
  if (leftOut.includes(node.address)) return 'left out';
  if (version === null || running === null || !isFullVersion(running)) return 'not known';
  if (isNewerThanStep(running, version, step)) return 'newer';
  const survey = getNodeSurvey(input.survey, node.address);
  const isDone = isAtTarget({ node, survey, target, stepVersion: version });
  if (isDone === null) return 'not known';
  return isDone ? 'at target' : 'upgrade';
}

function explainSkip(part: Exclude<NodeParticipation, 'upgrade'>, version: string | null, goal: StepTarget): string {
  switch (part) {
    case 'left out':
      return 'left out';
    case 'at target':
      return 'already at the target';
    case 'newer':
      return `newer than ${goal.version}`;
    case 'not known':
      if (version === null) return 'its version is unknown';
      return goal.version === null ? 'the target is unknown' : 'unknown whether it runs the image';
  }
}

/** Builds the fields that every node's plan has, whether or not the node is upgraded. */
function buildBaseNodePlan({ production }: PlanInput, node: NodeRecord, part: NodeParticipation): NodePlan {
  const role = getNodeRole(node);
  const version = getTalosVersion(node);
  return {
    address: node.address,
    name: nodeName(node),
    role,
    part,
    from: version,
    to: version,
    image: null,
    command: null,
    place: null,
    meanwhile: [],
    // A node that may be a control plane needs the same confirmation as one.
    confirmation: role === 'worker' && !production ? 'y' : 'name',
  };
}

const evictedByDrainMode = { talosctl: 'all', node: 'owned', run: 'owned', nobody: 'none' } as const;

/** If pods have failed since the upgrade, a drain would only move them to another suspect. */
function shouldDrainForRollback(input: PlanInput, node: NodeRecord): boolean {
  const { kubernetes } = input.survey.cluster;
  const isWanted = input.isRollbackDrained ?? listFailingSinceUpgrade(input).length === 0;
  if (!isWanted || getLoadError(kubernetes) !== null) return false;
  const report = getLastValue(kubernetes);
  // The drain check waits for the report.
  if (report === null) return input.nodes.length > 1;
  return canRunDrain(report, getKubernetesNodeName(input, { address: node.address, name: nodeName(node) }));
}

function planVersionChange(
  input: PlanInput,
  step: TalosUpgradeStep,
  node: NodeRecord,
): Pick<NodePlan, 'image' | 'command' | 'isRollback' | 'isDrainedByRun'> {
  if (!input.choices.isInstalling && canBootPreviousImage(input, node, step.to)) {
    const isDrainedByRun = shouldDrainForRollback(input, node);
    return { image: null, command: planCommandOnNode(input, node, ['rollback']), isRollback: true, isDrainedByRun };
  }
  const { choices } = input;
  const survey = getNodeSurvey(input.survey, node.address);
  const image = chooseImage({
    node,
    survey,
    version: step.to,
    given: choices.target.image,
    targetVersion: getTargetVersion(choices.target),
    schematics: choices.target.schematics,
    previousSchematic: findPreviousSchematic(input, node, step.to),
  });
  return { image, command: image.image === null ? null : planUpgradeCommand(input, node, image.image, step.to) };
}

function planNodeUpgrade(input: PlanInput, step: TalosUpgradeStep, node: NodeRecord, place: string | null): NodePlan {
  const { etcd, nodes } = input;
  const change = planVersionChange(input, step, node);
  const member = { role: getNodeRole(node), memberId: findNodeMemberId(node, etcd) };
  const hosted = listHostedWorkloads(input.survey, node.address);
  const plan = {
    ...buildBaseNodePlan(input, node, 'upgrade'),
    ...(hosted.length > 0 && { hosted }),
    to: step.to,
    ...change,
    place: change.isRollback ? ['boots its previous installation', ...(place ? [place] : [])].join(', ') : place,
    meanwhile: describeAvailability(etcd, { ...member, address: node.address }, nodes),
  };
  return {
    ...plan,
    forecastRequest: requestRunForecast(
      input,
      node,
      isFullyDrained(plan) ? 'all' : evictedByDrainMode[getDrainMode(plan)],
    ),
  };
}

/**
 * Returns a plan for each node: first the nodes to upgrade, in upgrade order, then the others in list order.
 * @param step - null if Kubernetes comes first; the waiting nodes are then `upgrade` without an image or command
 */
function planNodes(input: PlanInput, step: TalosUpgradeStep | null, goal: StepTarget): readonly NodePlan[] {
  const parts = new Map(input.nodes.map((node) => [node, classifyNode(input, goal, node)]));
  const toUpgrade = input.nodes.filter((node) => parts.get(node) === 'upgrade');
  const byAddress = new Map(toUpgrade.map((node) => [node.address, node]));
  const leaderAddress = findLeaderAddress(input.nodes, input.etcd);
  const upgraded = orderNodes({
    nodes: toUpgrade,
    leaderAddress,
    lastServerAddress: findSoleServingAddress(input),
    ...(isDowngrade(step) && { broken: listBrokenNodes(input) }),
    costs: estimateDrainCosts(input, toUpgrade),
    pools: findPlanPools(input),
    choices: input.choices,
  }).flatMap(({ address, place }): readonly NodePlan[] => {
    const node = byAddress.get(address);
    if (!node) return [];
    return step
      ? [planNodeUpgrade(input, step, node, place)]
      : [{ ...buildBaseNodePlan(input, node, 'upgrade'), to: goal.version, place: 'waits for Kubernetes' }];
  });
  const others = input.nodes.flatMap((node): readonly NodePlan[] => {
    const part = parts.get(node) ?? 'not known';
    if (part === 'upgrade') return [];
    return [{ ...buildBaseNodePlan(input, node, part), place: explainSkip(part, getTalosVersion(node), goal) }];
  });
  // A node whose version is unknown blocks the plan, so it must not hide behind those that are left alone.
  const { unknown = [], settled = [] } = Object.groupBy(others, ({ part }) =>
    part === 'not known' ? 'unknown' : 'settled',
  );
  return [...upgraded, ...unknown, ...settled];
}

/** Returns true if every node is known to be at the target or to stay as it is. */
function isNothingToDo(path: UpgradePath, nodes: readonly NodePlan[]): boolean {
  const isBlocked = path.problems.some(({ status }) => status === 'blocked');
  const isSettled = nodes.every(({ part }) => part !== 'upgrade' && part !== 'not known');
  return !isBlocked && isSettled && nodes.length > 0;
}

function getPlanVerdict(
  path: UpgradePath,
  nodes: readonly NodePlan[],
  checks: readonly Check[],
): UpgradePlan['verdict'] {
  if (isNothingToDo(path, nodes)) return 'nothing to do';
  if (checks.some(({ status }) => status === 'blocked')) return 'blocked';
  if (checks.some(({ status }) => status === 'reading')) return 'reading';
  return nodes.some(({ part }) => part === 'upgrade') ? 'ready' : 'nothing to do';
}

/** Builds the upgrade plan from the current cluster state and the user's choices. */
export function buildUpgradePlan(input: PlanInput): UpgradePlan {
  const path = computePlanPath(input);
  const step = getCurrentTalosStep(path);
  const next = findNextTalosStep(path);
  const { target } = input.choices;
  const nodes = planNodes(input, step, { step: next, version: next?.to ?? getTargetVersion(target) });
  const checks = runChecks('upgrade', input, input.choices.overrides, (id) =>
    upgradeCheckRules[id](input, { path, step, nodes }),
  );
  const steps = planUpgradeSteps(input, path, step, nodes);
  return { target, path, step, nodes, checks, steps, verdict: getPlanVerdict(path, nodes, checks) };
}
