import { lastValue } from '../loaded.ts';
import { isVersion } from '../minors.ts';
import { type NodeRecord, nodeName, roleOfNode } from '../node.ts';
import { findLeaderAddress, getTalosVersion, memberOn } from '../node-facts.ts';
import { onlyServingAddress } from '../preflight/api-servers.ts';
import { meanwhile } from '../preflight/availability.ts';
import { orderNodes } from '../preflight/order.ts';
import type { Check, NodePart, NodePlan, Plan, PlanInput, TalosStep, UpgradePath } from '../preflight/plan.ts';
import { plannedSteps, planUpgradeCommand } from '../preflight/planned-commands.ts';
import { isStorageCheckShown } from '../preflight/storage.ts';
import { getNodeSurvey } from '../preflight/survey.ts';
import { compareVersions } from '../versions.ts';
import { rules } from './checks/rules.ts';
import { chooseImage, isAtTarget } from './image.ts';
import { isDowngrade } from './path.ts';
import { currentStep, getTargetVersion, nextTalosStep, pathFor } from './targets.ts';

interface Goal {
  /** This is the next Talos step, even if a Kubernetes upgrade comes first. */
  readonly step: TalosStep | null;
  /** This is the step's version, or else the target version. It is null if both are unknown. */
  readonly version: string | null;
}

/** Always returns false for a downgrade to an older patch. */
function isNewer(running: string, wanted: string, step: TalosStep | null): boolean {
  return !isDowngrade(step) && compareVersions(running, wanted) > 0;
}

/** A node that runs the target version is `not known` until it is clear whether it also runs the target image. */
function classifyNode(input: PlanInput, { step, version }: Goal, node: NodeRecord): NodePart {
  const { target, leftOut } = input.choices;
  const running = getTalosVersion(node);
  if (leftOut.includes(node.address)) return 'left out';
  if (version === null || running === null || !isVersion(running)) return 'not known';
  if (isNewer(running, version, step)) return 'newer';
  const survey = getNodeSurvey(input.survey, node.address);
  const isThere = isAtTarget({ node, survey, target, stepVersion: version });
  if (isThere === null) return 'not known';
  return isThere ? 'at target' : 'upgrade';
}

function reasonFor(part: Exclude<NodePart, 'upgrade'>, version: string | null, goal: Goal): string {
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
function buildBaseNodePlan({ production }: PlanInput, node: NodeRecord, part: NodePart): NodePlan {
  const role = roleOfNode(node);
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

function upgradedNode(input: PlanInput, step: TalosStep, node: NodeRecord, place: string | null): NodePlan {
  const { etcd, nodes, choices } = input;
  const survey = getNodeSurvey(input.survey, node.address);
  const image = chooseImage({
    node,
    survey,
    version: step.to,
    given: choices.target.image,
    targetVersion: getTargetVersion(choices.target),
    schematics: choices.target.schematics,
  });
  const command = image.image === null ? null : planUpgradeCommand(input, node, image.image);
  const member = { role: roleOfNode(node), memberId: memberOn(node, etcd) };
  const kubernetes = lastValue(input.survey.cluster.kubernetes);
  return {
    ...buildBaseNodePlan(input, node, 'upgrade'),
    to: step.to,
    image,
    command,
    place,
    meanwhile: meanwhile(etcd, { ...member, address: node.address }, nodes, kubernetes),
  };
}

/**
 * Returns a plan for each node: first the nodes to upgrade, in upgrade order, then the others in list order.
 * @param step - null if Kubernetes comes first; the waiting nodes are then `upgrade` without an image or command
 */
function planNodes(input: PlanInput, step: TalosStep | null, goal: Goal): readonly NodePlan[] {
  const parts = new Map(input.nodes.map((node) => [node, classifyNode(input, goal, node)]));
  const going = input.nodes.filter((node) => parts.get(node) === 'upgrade');
  const byAddress = new Map(going.map((node) => [node.address, node]));
  const leaderAddress = findLeaderAddress(input.nodes, input.etcd);
  const upgraded = orderNodes({
    nodes: going,
    leaderAddress,
    lastServerAddress: onlyServingAddress(input),
    choices: input.choices,
  }).flatMap(({ address, place }): readonly NodePlan[] => {
    const node = byAddress.get(address);
    if (!node) return [];
    return step
      ? [upgradedNode(input, step, node, place)]
      : [{ ...buildBaseNodePlan(input, node, 'upgrade'), to: goal.version, place: 'waits for Kubernetes' }];
  });
  const others = input.nodes.flatMap((node): readonly NodePlan[] => {
    const part = parts.get(node) ?? 'not known';
    if (part === 'upgrade') return [];
    return [{ ...buildBaseNodePlan(input, node, part), place: reasonFor(part, getTalosVersion(node), goal) }];
  });
  return [...upgraded, ...others];
}

/** Returns true if every node is known to be at the target or to stay as it is. */
function isNothingToDo(path: UpgradePath, nodes: readonly NodePlan[]): boolean {
  const isBlocked = path.problems.some(({ status }) => status === 'blocked');
  const isSettled = nodes.every(({ part }) => part !== 'upgrade' && part !== 'not known');
  return !isBlocked && isSettled && nodes.length > 0;
}

function getPlanVerdict(path: UpgradePath, nodes: readonly NodePlan[], checks: readonly Check[]): Plan['verdict'] {
  if (isNothingToDo(path, nodes)) return 'nothing to do';
  if (checks.some(({ status }) => status === 'blocked')) return 'blocked';
  if (checks.some(({ status }) => status === 'reading')) return 'reading';
  return nodes.some(({ part }) => part === 'upgrade') ? 'ready' : 'nothing to do';
}

/** Builds the upgrade plan from the current cluster state and the user's choices. */
export function makePlan(input: PlanInput): Plan {
  const path = pathFor(input);
  const step = currentStep(path);
  const next = nextTalosStep(path);
  const { target } = input.choices;
  const nodes = planNodes(input, step, { step: next, version: next?.to ?? getTargetVersion(target) });
  const checks = rules
    .map((rule) => rule(input, { path, step, nodes }))
    .filter(({ id, status }) => !['api-servers', 'extensions'].includes(id) || status !== 'skipped')
    .filter(({ id, findings }) => id !== 'storage' || isStorageCheckShown(input, findings));
  const steps = plannedSteps(input, path, step, nodes);
  return { target, path, step, nodes, checks, steps, verdict: getPlanVerdict(path, nodes, checks) };
}
