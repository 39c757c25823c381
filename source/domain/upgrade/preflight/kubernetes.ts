import { type Advise, lookWithKubectl } from '../../advice/steps.ts';
import { formatNameList } from '../../base/count-text.ts';
import { getLastValue } from '../../base/loaded.ts';
import { getKubernetesVersion } from '../../cluster/nodes/node-facts.ts';
import { formatRemedyClause } from '../../doctor/finding.ts';
import { findStaleNodeObjects } from '../../doctor/kubernetes/kubernetes.ts';
import {
  createGroupFinding,
  createUnreadWarnings,
  describePendingRead,
  groupFact,
  groupReadResults,
  groupSurvey,
} from '../../preflight/answers.ts';
import { findStuckBootReason } from '../../preflight/availability.ts';
import { nodeListPlaces } from '../../preflight/check-nodes.ts';
import { makeFinding, makeOverridableBlocker, makeWarning } from '../../preflight/finding.ts';
import {
  formatKubernetesRange,
  listBootedKubernetes,
  listUnsupportedKubernetes,
} from '../../preflight/kubernetes-range.ts';
import { filterNodesWithFinding, getKubernetesNodeName, getRegistration } from '../../preflight/kubernetes-state.ts';
import type { KubernetesUpgradeStep, NodePlan, PlanInput, TalosUpgradeStep } from '../../preflight/plan.ts';
import type { Finding } from '../../preflight/survey.ts';
import { getMinorVersion } from '../../talos/minor-versions.ts';
import { findRelease } from '../../talos/releases.ts';
import { hasFeature } from '../../talos/talos-features.ts';
import { findKubeDefaultChanges, formatPinImagesRemedy } from '../../upgrade-k8s/talos-default.ts';
import { getUpgradeTargets, type PlanDraft, type UpgradeRule } from './check.ts';

const kubernetesSubjectText = 'the Kubernetes state';

/**
 * The blocker can be overridden, because no node is ever Ready in a cluster without a CNI. A machine that is stuck
 * booting gets only a warning, because that already explains why it is not Ready.
 */
function createNotReadyFinding(input: PlanInput, node: NodePlan): Finding {
  const { name, address } = node;
  const reason = `${name} is not Ready in Kubernetes`;
  const remedy = `find out why: ${input.advise(lookWithKubectl('describe', 'node', getKubernetesNodeName(input, node)))}`;
  if (findStuckBootReason(input, address) !== null) return makeWarning('not-ready', reason, remedy, { address });
  return makeOverridableBlocker('not-ready', reason, remedy, node);
}

/** An unregistered node may have a failing kubelet. If no node is registered, that is by design and gets no warning. */
function warnUnregisteredNodes(absent: readonly NodePlan[], nodes: readonly NodePlan[]): readonly Finding[] {
  if (absent.length === nodes.length) return [];
  return createGroupFinding(absent, (names) =>
    makeWarning(
      'unregistered',
      `not registered in Kubernetes: ${names}`,
      'check its kubelet, unless skipNodeRegistration is set',
    ),
  );
}

/** A Node object without a known machine is left over from an earlier name, or belongs to an unlisted node. */
function warnUnknownNodeObjects(nodes: readonly NodePlan[], input: PlanInput): readonly Finding[] {
  const listed = getLastValue(input.survey.cluster.kubernetes)?.nodes ?? [];
  const known = new Set(nodes.map((node) => getKubernetesNodeName(input, node)));
  const former = findStaleNodeObjects(listed, input.nodes);
  const left = nodes.flatMap(({ name, address }) =>
    [...former.values()]
      .filter(({ node }) => node === address)
      .map((found) =>
        makeWarning(`former-node/${found.key}`, `${name} ${found.text}`, formatRemedyClause(found, input.advise), {
          address,
        }),
      ),
  );
  const unknownNodes = listed.filter(({ name }) => !known.has(name) && !former.has(name));
  if (unknownNodes.length === 0) return left;
  const names = unknownNodes.map(({ name, ready }) => (ready ? name : `${name} (not Ready)`));
  const reason = `Kubernetes has nodes that talos-tui does not know, so they are not checked or upgraded: ${formatNameList(names)}`;
  return [
    ...left,
    makeWarning(
      unknownNodes.map(({ name, ready }) => ({ id: `unknown-node/${name}`, extent: ready ? 1 : 2 })),
      reason,
      `list all nodes of the cluster in ${nodeListPlaces}`,
    ),
  ];
}

export const kubernetesCheck: UpgradeRule = (input, { nodes }) => {
  const {
    responses: reported,
    reading,
    unread,
  } = groupReadResults(nodes, input, (_, node) => getRegistration(input, node));
  const absent = reported.filter(({ value }) => value === null).map(({ node }) => node);
  return {
    title: 'Kubernetes nodes',
    passed: absent.length === nodes.length ? `no node is registered in Kubernetes` : 'every node is Ready',
    findings: [
      ...filterNodesWithFinding(nodes, 'kubernetes', input).map((node) => createNotReadyFinding(input, node)),
      ...warnUnregisteredNodes(absent, nodes),
      // While some node names are unknown, any Node object could belong to one of those nodes.
      ...(unread.length + reading.length > 0 ? [] : warnUnknownNodeObjects(nodes, input)),
      ...createUnreadWarnings(kubernetesSubjectText, unread),
    ],
    reading: describePendingRead(kubernetesSubjectText, reading),
  };
};

function buildKubernetesFirstBlocker({ from, to, why }: KubernetesUpgradeStep, advise: Advise): Finding {
  const reason = `upgrade Kubernetes ${from} to ${to} first: ${why}`;
  return makeFinding('blocked', reason, `run ${advise({ action: 'upgrade Kubernetes', to: to })}, then plan again`);
}

/**
 * Checks every kubelet and every image that a boot checks, not just the oldest version that the path is based on. A patch upgrade
 * within the running minor only warns, because it makes nothing worse and may lead to a Talos that supports the version.
 */
function checkVersionsInRange(input: PlanInput, { from, to }: TalosUpgradeStep): readonly Finding[] {
  const isSameMinor = getMinorVersion(from) === getMinorVersion(to);
  const versions = [
    ...input.nodes.flatMap((node) => getKubernetesVersion(node) ?? []),
    ...(hasFeature('kubernetesCheckAtBoot', to) ? input.nodes : []).flatMap((node) =>
      listBootedKubernetes(input.survey, node),
    ),
  ];
  return listUnsupportedKubernetes(input, to, versions).map(({ version, supported }) =>
    makeFinding(
      isSameMinor ? 'warning' : 'blocked',
      `Talos ${to} works with ${supported}, but the cluster runs ${version}`,
      isSameMinor ? 'continue to a Talos that works with it' : 'choose a Talos that works with it',
      { topics: `out-of-range/${version}` },
    ),
  );
}

function warnUnknownVersions(input: PlanInput, { nodes }: PlanDraft): readonly Finding[] {
  const { responses: reported, reading } = groupFact(nodes, input, 'kubernetesVersion');
  const known = reported.filter(({ value }) => value !== null).map(({ node }) => node);
  const unknown = nodes.filter((node) => !known.includes(node) && !reading.includes(node));
  return createGroupFinding(unknown, (names) =>
    makeWarning('version-unknown', `could not check: the Kubernetes version of ${names} is unknown`, null),
  );
}

function checkKubernetesSupport(input: PlanInput, draft: PlanDraft): readonly Finding[] {
  const [first] = draft.path.steps;
  if (first?.kind === 'kubernetes') return [buildKubernetesFirstBlocker(first, input.advise)];
  if (!draft.step) return [];
  const range = findRelease(input.releases, draft.step.to)?.kubernetesRange ?? null;
  if (range) return [...checkVersionsInRange(input, draft.step), ...warnUnknownVersions(input, draft)];
  const reason = `could not check: unknown which Kubernetes versions Talos ${draft.step.to} works with`;
  return [makeWarning('range-unknown', reason, 'check its release notes'), ...warnUnknownVersions(input, draft)];
}

/** Without an image in the configuration, a component runs the default version of the new Talos. */
function checkDefaultVersionChanges(input: PlanInput, nodes: readonly NodePlan[], to: string): readonly Finding[] {
  const changes = findKubeDefaultChanges(
    input,
    nodes.map((node) => ({ ...node, to })),
  );
  // A version skew can be overridden, because it lasts only during the run and a half-upgraded cluster already has it.
  const skews = changes.filter(({ kind }) => kind === 'skew');
  const others = Map.groupBy(
    changes.filter(({ kind }) => kind !== 'skew'),
    ({ message }) => message,
  );
  return [
    ...skews.map(({ node, message }) =>
      makeOverridableBlocker('version-skew', `${node.name}: ${message}`, formatPinImagesRemedy(), node),
    ),
    ...[...others].flatMap(([message, same]) => {
      const status = same.some(({ kind }) => kind === 'back' || kind === 'skips') ? 'blocked' : 'warning';
      return createGroupFinding(
        same.map(({ node }) => node),
        (names) =>
          makeFinding(status, `${names}: ${message}`, formatPinImagesRemedy(), {
            topics: same.flatMap(({ kind, parts }) => parts.map((part) => `default-version/${kind}/${part}`)),
          }),
      );
    }),
  ];
}

function rangePassedText(input: PlanInput, { step }: PlanDraft): string {
  const range = step && findRelease(input.releases, step.to)?.kubernetesRange;
  return range ? `Talos ${step.to} works with ${formatKubernetesRange(range)}` : '';
}

export const kubernetesRangeCheck: UpgradeRule = (input, draft) => {
  const { reading } = groupFact(draft.nodes, input, 'kubernetesVersion');
  const { step } = draft;
  const changing = step ? getUpgradeTargets(draft).filter(({ from }) => from !== step.to) : [];
  const images = groupSurvey(changing, input, 'configuration');
  return {
    passed: rangePassedText(input, draft),
    isNeeded: draft.step !== null,
    findings: [
      ...checkKubernetesSupport(input, draft),
      ...(step ? checkDefaultVersionChanges(input, changing, step.to) : []),
      ...createUnreadWarnings('the Kubernetes images', images.unread),
    ],
    reading:
      describePendingRead('the Kubernetes version', reading) ??
      describePendingRead('the machine configuration', images.reading),
  };
};
