import { type Advise, lookWithKubectl } from '../../advice/steps.ts';
import { pluralize } from '../../base/count-text.ts';
import { getLastValue, getLoadError } from '../../base/loaded.ts';
import {
  createGroupFinding,
  createUnreadWarnings,
  describePendingRead,
  groupReadResults,
} from '../../preflight/answers.ts';
import { checkForwardedDrain } from '../../preflight/check-endpoints.ts';
import { canRunDrain, getDrainMode, isFullyDrained } from '../../preflight/drain-mode.ts';
import {
  checkSlowPods,
  checkUndrainedSlowPods,
  listRefusedEvictions,
  talosRefusalText,
} from '../../preflight/evictions.ts';
import { type CheckResult, makeFinding, makeWarning, warnAbout } from '../../preflight/finding.ts';
import {
  checkUnmovablePods,
  filterNodesWithFinding,
  getKubernetesNodeName,
  getRegistration,
} from '../../preflight/kubernetes-state.ts';
import type { NodePlan, PlanInput } from '../../preflight/plan.ts';
import { checkPodLosses } from '../../preflight/pod-losses.ts';
import { listStoppablePods, makeStopPodBlocker } from '../../preflight/stop-pods.ts';
import type { Finding, KubernetesReport } from '../../preflight/survey.ts';
import { checkVirtualMachines, warnUnreadVirtualMachines } from '../../preflight/virtual-machines.ts';
import { getUpgradeTargets, type PlanDraft, type UpgradeRule } from './check.ts';

const cordonSubjectText = 'the cordon';

/** The run never lets talosctl drain a cordoned node, and Talos lifts only its own cordons (docs/dev/talos.md). */
function buildCordonedTargetWarning(node: NodePlan, input: PlanInput): Finding {
  const { name, address } = node;
  const reason =
    getDrainMode(node) === 'nobody'
      ? `${name} is cordoned, and stays cordoned`
      : `${name} is cordoned; it is drained and stays cordoned, so pods that can run only there stay down`;
  const command = input.advise({ action: 'uncordon', name: getKubernetesNodeName(input, node) });
  return makeWarning('cordon-stays', reason, `to let pods return: ${command}`, { address });
}

/** Warns about a cordon that an interrupted run left behind. All other checks treat that node as uncordoned. */
function buildLeftoverCordonWarning(node: NodePlan, input: PlanInput): Finding {
  const { address, name, part } = node;
  const after = part === 'upgrade' ? '; it will be drained again, and uncordoned after its upgrade' : '';
  const reason = `${name} is still cordoned from an interrupted run${after}`;
  const command = input.advise({ action: 'uncordon', name: getKubernetesNodeName(input, node) });
  return makeWarning('cordon-left', reason, `to uncordon it now: ${command}`, { address });
}

/** Checks which nodes are cordoned, and whether they will stay cordoned. */
export const cordonsCheck: UpgradeRule = (input, { nodes }) => {
  const { reading, unread } = groupReadResults(nodes, input, (_, node) => getRegistration(input, node));
  const cordoned = filterNodesWithFinding(nodes, 'cordon', input);
  const targets = cordoned.filter(({ part }) => part === 'upgrade');
  const others = cordoned.filter(({ part }) => part !== 'upgrade');
  return {
    passed: 'no node is cordoned',
    findings: [
      ...nodes
        .filter(({ address }) => input.survey.ownCordons.includes(address))
        .map((node) => buildLeftoverCordonWarning(node, input)),
      ...targets.map((node) => buildCordonedTargetWarning(node, input)),
      ...createGroupFinding(others, (left) =>
        makeWarning('cordoned', `cordoned, and stays cordoned: ${left}; evicted pods cannot move there`, null),
      ),
      ...createUnreadWarnings(cordonSubjectText, unread),
    ],
    reading: describePendingRead(cordonSubjectText, reading),
  };
};

/** Talos before 1.13 drains every node it upgrades, even the only one (DrainTimeout in its source). */
const singleNodeDrainText = 'only one node; it still drains itself, for up to 5 minutes';

/** talosctl cannot drain if this computer cannot reach the Kubernetes API. A node that drains itself is unaffected. */
function warnKubernetesUnreachable(targets: readonly NodePlan[], cause: string, advise: Advise): readonly Finding[] {
  const isUndrained = (node: NodePlan) => getDrainMode(node) !== 'node';
  const prefix = `the Kubernetes API cannot be reached from here (${cause})`;
  return [
    ...createGroupFinding(targets.filter(isUndrained), (names) => ({
      ...makeWarning(
        'undrained',
        `${prefix}, so ${names} will not be drained: pods stop with the node, and disruption budgets are ignored`,
        `run this from a machine that reaches the API server, or drain each node from there first`,
      ),
      brief: `${names} will not be drained without the Kubernetes API: pods stop with the node, and disruption budgets are ignored`,
    })),
    ...createGroupFinding(
      targets.filter((node) => !isUndrained(node)),
      (names) =>
        makeWarning(
          'drain-unknown',
          `${prefix}: the nodes (${names}) drain themselves; unknown whether anything blocks that`,
          `check the disruption budgets: ${advise(lookWithKubectl('get', 'pdb', '-A'))}`,
        ),
    ),
  ];
}

function describeRefusal(node: NodePlan, timeoutSeconds: number): string {
  if (isFullyDrained(node))
    return `; the drain would time out after ${timeoutSeconds} s, with the new Talos installed but not booted`;
  return getDrainMode(node) === 'node' ? `; ${talosRefusalText}` : '';
}

/**
 * Talos 1.13 and newer is installed before a drain ends, so after a failed drain any reboot starts the new Talos
 * (docs/dev/talos.md, "Upgrades"). That case blocks. With an older Talos, the run drains first and asks the user if
 * that fails, so only a pod that can be stopped instead is a blocker.
 */
function checkBlockedEvictions(
  node: NodePlan,
  kubernetes: string,
  report: KubernetesReport,
  { choices }: PlanInput,
): readonly Finding[] {
  const isRequired = isFullyDrained(node);
  const isByRun = getDrainMode(node) === 'node' && canRunDrain(report, kubernetes);
  const end = isByRun ? '' : describeRefusal(node, choices.drainTimeout);
  const stoppable = isRequired || isByRun ? listStoppablePods(report, kubernetes) : [];
  const others = listRefusedEvictions(report, kubernetes).filter(
    ({ pod }) => !stoppable.some((stoppablePod) => stoppablePod.pod === pod),
  );
  const findings = others.map((eviction) => ({
    ...makeFinding(
      isRequired && !eviction.hasStandby ? 'blocked' : 'warning',
      `${eviction.pod} on ${node.name} cannot be evicted now because of disruption budget ${eviction.budget}${eviction.hasStandby ? ', until another pod takes its role' : end}`,
      eviction.remedy,
      {
        address: node.address,
        key: `budget/${eviction.budget.replaceAll(' ', '-')}`,
        topics: `budget/${eviction.budget}`,
      },
    ),
    ...(isRequired &&
      !eviction.hasStandby && { brief: `disruption budget ${eviction.budget} would block the drain of ${node.name}` }),
  }));
  return [...stoppable.map((pod) => makeStopPodBlocker(pod, node)), ...findings];
}

/** A node that reports no registration in Kubernetes (skipNodeRegistration) gets no pods. */
function isUnregistered(input: PlanInput, node: NodePlan): boolean {
  const loaded = getRegistration(input, node);
  return loaded.status === 'ok' && loaded.value === null;
}

function checkNodeDrain(node: NodePlan, input: PlanInput, report: KubernetesReport): readonly Finding[] {
  const kubernetes = getKubernetesNodeName(input, node);
  const isRegistered = !isUnregistered(input, node);
  if (isRegistered && !report.nodes.some(({ name }) => name === kubernetes)) {
    const reason = `could not check the pods of ${node.name}: Kubernetes does not list this node`;
    return warnAbout(
      node.address,
      'unlisted',
      reason,
      `check its name: ${input.advise(lookWithKubectl('get', 'nodes'))}`,
    );
  }
  if (getDrainMode(node) !== 'nobody') {
    const { name, address } = node;
    return [
      ...checkBlockedEvictions(node, kubernetes, report, input),
      ...checkVirtualMachines(report, { address, kubernetes }, isFullyDrained(node), input.advise),
      ...checkUnmovablePods(report, { name, address, kubernetes }),
    ];
  }
  const pods = report.evictable[kubernetes] ?? 0;
  // The forecast names what stops in a rollback.
  if (pods === 0 || node.isRollback) return [];
  return warnAbout(
    node.address,
    'undrained-pods',
    `${node.name} is upgraded with --drain=false, so its ${pluralize(pods, 'pod')} will stop with the node`,
    `drain it first: ${input.advise({ action: 'drain', node })}`,
  );
}

function checkSingleNode(node: NodePlan, input: PlanInput, report: KubernetesReport): readonly Finding[] {
  const kubernetes = getKubernetesNodeName(input, node);
  if (getDrainMode(node) !== 'node') return checkUndrainedSlowPods(report, kubernetes);
  return [
    ...checkBlockedEvictions(node, kubernetes, report, input),
    ...checkSlowPods(report, [{ kubernetes, drainsItself: true }], input.choices.drainTimeout),
  ];
}

function checkSingleNodeCluster(input: PlanInput, targets: readonly NodePlan[]): CheckResult {
  const { kubernetes } = input.survey.cluster;
  const report = getLastValue(kubernetes);
  const drainsItself = targets.some((node) => getDrainMode(node) === 'node');
  return {
    passed: drainsItself ? singleNodeDrainText : 'only one node, so pods have nowhere to move',
    findings: report ? targets.flatMap((node) => checkSingleNode(node, input, report)) : [],
    reading: kubernetes.status === 'loading' && input.accessFailure === null ? 'pods' : null,
  };
}

function checkDrains(input: PlanInput, targets: readonly NodePlan[]): CheckResult {
  if (input.nodes.length === 1) return checkSingleNodeCluster(input, targets);
  const { kubernetes } = input.survey.cluster;
  const report = getLastValue(kubernetes);
  const cause =
    getLoadError(kubernetes)?.message ??
    (kubernetes.status === 'loading' ? (input.accessFailure?.message ?? null) : null);
  if (cause !== null) return { passed: '', findings: warnKubernetesUnreachable(targets, cause, input.advise) };
  if (targets.every((node) => node.isRollback && getDrainMode(node) === 'nobody'))
    return { passed: 'none: pods restart with their node, and so never move to the newer version', findings: [] };
  if (!report) return { passed: '', findings: [], reading: 'pods and disruption budgets' };
  const drained = targets
    .filter((node) => getDrainMode(node) !== 'nobody')
    .map((node) => ({ kubernetes: getKubernetesNodeName(input, node), drainsItself: getDrainMode(node) === 'node' }));
  const pods = drained.reduce((sum, node) => sum + (report.evictable[node.kubernetes] ?? 0), 0);
  return {
    passed:
      pods === 0 ? 'no pods to evict' : `nothing blocks it: ${pluralize(pods, 'pod')} to evict, one node at a time`,
    findings: [
      ...targets.flatMap((node) => checkNodeDrain(node, input, report)),
      ...checkForwardedDrain(
        input,
        targets.filter((node) => getDrainMode(node) === 'talosctl'),
      ),
      ...checkSlowPods(report, drained, input.choices.drainTimeout),
      ...warnUnreadVirtualMachines(report, input.advise),
    ],
  };
}

export function drainCheck(input: PlanInput, draft: PlanDraft): CheckResult {
  const targets = getUpgradeTargets(draft);
  if (targets.length === 0) return { passed: '', findings: [], isNeeded: false };
  const names = targets.map((node) => getKubernetesNodeName(input, node));
  const losses = checkPodLosses(getLastValue(input.survey.cluster.kubernetes), names);
  const drains = checkDrains(input, targets);
  return { ...drains, findings: [...drains.findings, ...losses] };
}
