import { kubectlLine } from '../../command-line.ts';
import { getLoadError, lastValue } from '../../loaded.ts';
import { forAll, groupNodeReadResults, readingText, unreadFindings } from '../../preflight/answers.ts';
import { heldEvictions, slowPodFindings } from '../../preflight/evictions.ts';
import { type CheckFindings, finding } from '../../preflight/finding.ts';
import {
  filterNodesWithFinding,
  getKubernetesNodeFact,
  kubernetesName,
  stuckFindings,
} from '../../preflight/kubernetes-state.ts';
import type { NodePlan, PlanInput } from '../../preflight/plan.ts';
import type { Finding, KubernetesReport } from '../../preflight/survey.ts';
import { unreadMachineFindings, virtualMachineFindings } from '../../preflight/virtual-machines.ts';
import { counted } from '../../words.ts';
import { type CheckRule, conclude, type Draft, getDrainMode, getUpgradeTargets } from './check.ts';

const what = 'the cordon';

/**
 * A node that drains itself keeps a cordon that it did not set (Client.Uncordon without force and
 * NodeApplyController.ApplyCordoned in Talos). talosctl 1.13 and newer uncordons every node that it drained
 * (docs/dev/talos.md, "Upgrades").
 */
function targetFinding(node: NodePlan, input: PlanInput): Finding {
  const { name, address, command } = node;
  const mode = getDrainMode(node);
  const again = kubectlLine('cordon', kubernetesName(input, node));
  if (mode === 'node') {
    const reason = `${name} is cordoned; Talos removes only its own cordons, so this one stays`;
    return finding('warning', reason, `check afterwards; if it is gone: ${again}`, { address });
  }
  if (mode === 'talosctl' && command !== null) {
    const reason = `${name} is cordoned, but talosctl uncordons every node it drains`;
    return finding('warning', reason, `cordon it again afterwards: ${again}`, { address });
  }
  const reason = `${name} is cordoned; it is upgraded with --drain=false, so its cordon stays`;
  return finding('warning', reason, `check afterwards; if it is gone: ${again}`, { address });
}

/** All other checks treat the node as uncordoned. */
function leftFinding(node: NodePlan, input: PlanInput): Finding {
  const { address, name, part } = node;
  const after = part === 'upgrade' ? '; it will be drained again, and uncordoned after its upgrade' : '';
  const reason = `${name} is still cordoned from an interrupted run${after}`;
  return finding('warning', reason, `to uncordon it now: ${kubectlLine('uncordon', kubernetesName(input, node))}`, {
    address,
  });
}

/** Checks which nodes are cordoned, and whether they will stay cordoned. */
export const cordonsCheck: CheckRule = (input, { nodes }) => {
  const { reading, unread } = groupNodeReadResults(nodes, input, (address) => getKubernetesNodeFact(input, address));
  const cordoned = filterNodesWithFinding(nodes, 'cordon', input);
  const targets = cordoned.filter(({ part }) => part === 'upgrade');
  const others = cordoned.filter(({ part }) => part !== 'upgrade');
  return conclude(
    {
      id: 'cordons',
      title: 'Cordons',
      passed: 'no node is cordoned',
      findings: [
        ...nodes
          .filter(({ address }) => input.survey.ownCordons.includes(address))
          .map((node) => leftFinding(node, input)),
        ...targets.map((node) => targetFinding(node, input)),
        ...forAll(others, (left) =>
          finding('warning', `cordoned, and stays cordoned: ${left}; evicted pods cannot move there`, null),
        ),
        ...unreadFindings(what, unread),
      ],
      reading: readingText(what, reading),
    },
    input,
  );
};

/** Talos before 1.13 drains every node it upgrades, even the only one (DrainTimeout in its source). */
const ownDrain = 'only one node; it still drains itself, for up to 5 minutes';

const base = { id: 'drain', title: 'Drain' } as const;

/** talosctl cannot drain without the Kubernetes API. A node that drains itself does not depend on our access. */
function unreachable(targets: readonly NodePlan[], cause: string): readonly Finding[] {
  const isKilled = (node: NodePlan) => getDrainMode(node) !== 'node';
  const prefix = `the Kubernetes API cannot be reached from here (${cause})`;
  return [
    ...forAll(targets.filter(isKilled), (names) =>
      finding(
        'warning',
        `${prefix}, so ${names} will not be drained: pods stop with the node, and disruption budgets are ignored`,
        `run this from a machine that reaches the API server, or drain by hand: ${kubectlLine('drain', 'NODE', '--ignore-daemonsets', '--delete-emptydir-data')}`,
      ),
    ),
    ...forAll(
      targets.filter((node) => !isKilled(node)),
      (names) =>
        finding(
          'warning',
          `${prefix}: the nodes (${names}) drain themselves; unknown whether anything blocks that`,
          `check the disruption budgets: ${kubectlLine('get', 'pdb', '-A')}`,
        ),
    ),
  ];
}

/**
 * talosctl 1.13 and newer installs before it drains. If the drain fails, the new Talos starts with the next reboot,
 * whoever triggers it (docs/dev/talos.md, "Upgrades"). An older node is drained first, and the run asks the user if
 * that fails.
 */
function blockedFindings(
  node: NodePlan,
  kubernetes: string,
  report: KubernetesReport,
  { choices }: PlanInput,
): readonly Finding[] {
  const isByTalosctl = getDrainMode(node) === 'talosctl';
  const end = isByTalosctl
    ? `; the drain would time out after ${choices.drainTimeout} s, with the new Talos installed but not booted`
    : '';
  return heldEvictions(report, kubernetes).map((eviction) =>
    finding(
      isByTalosctl ? 'blocked' : 'warning',
      `${eviction.pod} on ${node.name} cannot be evicted now because of disruption budget ${eviction.budget}${end}`,
      eviction.remedy,
      { address: node.address, key: `budget/${eviction.budget.replaceAll(' ', '-')}` },
    ),
  );
}

/** A node that reports no registration in Kubernetes (skipNodeRegistration) gets no pods. */
function isUnregistered(input: PlanInput, { address }: NodePlan): boolean {
  const loaded = getKubernetesNodeFact(input, address);
  return loaded.status === 'ok' && loaded.value === null;
}

function nodeFindings(node: NodePlan, input: PlanInput, report: KubernetesReport): readonly Finding[] {
  const kubernetes = kubernetesName(input, node);
  const isRegistered = !isUnregistered(input, node);
  if (isRegistered && !report.nodes.some(({ name }) => name === kubernetes)) {
    const reason = `could not check the pods of ${node.name}: Kubernetes does not list this node`;
    return [finding('warning', reason, `check its name: ${kubectlLine('get', 'nodes')}`, { address: node.address })];
  }
  if (getDrainMode(node) !== 'nobody') {
    const { name, address } = node;
    return [
      ...blockedFindings(node, kubernetes, report, input),
      ...virtualMachineFindings(report, { address, kubernetes }, getDrainMode(node) === 'talosctl'),
      ...stuckFindings(report, { name, address, kubernetes }),
    ];
  }
  const pods = report.evictable[kubernetes] ?? 0;
  if (pods === 0) return [];
  return [
    finding(
      'warning',
      `${node.name} is upgraded with --drain=false, so its ${counted(pods, 'pod')} will stop with the node`,
      `drain it by hand first: ${kubectlLine('drain', kubernetes, '--ignore-daemonsets', '--delete-emptydir-data')}`,
      { address: node.address },
    ),
  ];
}

function find(input: PlanInput, draft: Draft): Omit<CheckFindings<'drain'>, 'id' | 'title'> {
  const targets = getUpgradeTargets(draft);
  if (targets.length === 0) return { passed: '', findings: [], isNeeded: false };
  if (input.nodes.length === 1) {
    const isByItself = targets.some((node) => getDrainMode(node) === 'node');
    return { passed: isByItself ? ownDrain : 'only one node, so pods have nowhere to move', findings: [] };
  }
  const { kubernetes } = input.survey.cluster;
  const report = lastValue(kubernetes);
  const cause =
    getLoadError(kubernetes)?.message ?? (kubernetes.status === 'loading' ? (input.trouble?.message ?? null) : null);
  if (cause !== null) return { passed: '', findings: unreachable(targets, cause) };
  if (!report) return { passed: '', findings: [], reading: 'pods and disruption budgets' };
  const pods = targets.reduce((sum, node) => sum + (report.evictable[kubernetesName(input, node)] ?? 0), 0);
  const drained = targets
    .filter((node) => getDrainMode(node) !== 'nobody')
    .map((node) => ({ kubernetes: kubernetesName(input, node), drainsItself: getDrainMode(node) === 'node' }));
  return {
    passed: pods === 0 ? 'no pods to evict' : `nothing blocks it: ${counted(pods, 'pod')} to evict, one node at a time`,
    findings: [
      ...targets.flatMap((node) => nodeFindings(node, input, report)),
      ...slowPodFindings(report, drained, input.choices.drainTimeout),
      ...unreadMachineFindings(report),
    ],
  };
}

/** Checks that the pods can leave each node before it goes down. */
export const drainCheck: CheckRule = (input, draft) => conclude({ ...base, ...find(input, draft) }, input);
