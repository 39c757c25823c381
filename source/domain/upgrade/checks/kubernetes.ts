import { kubectlLine, talosctlLine, talosTuiLine } from '../../command-line.ts';
import { formatRemedyClause } from '../../doctor/finding.ts';
import { formerNames } from '../../doctor/kubernetes.ts';
import { lastValue } from '../../loaded.ts';
import { compareMinors, getMinorVersion } from '../../minors.ts';
import { getKubernetesVersion } from '../../node-facts.ts';
import { factsAt, forAll, groupNodeReadResults, readingText, unreadFindings } from '../../preflight/answers.ts';
import { stuckAt } from '../../preflight/availability.ts';
import { finding, overridable } from '../../preflight/finding.ts';
import { filterNodesWithFinding, getKubernetesNodeFact, kubernetesName } from '../../preflight/kubernetes-state.ts';
import type { KubernetesStep, NodePlan, PlanInput, TalosStep } from '../../preflight/plan.ts';
import { type Finding, getNodeSurvey } from '../../preflight/survey.ts';
import { findRelease, type MinorRange } from '../../releases.ts';
import { defaultChanges, pinImages } from '../../upgrade-k8s/talos-default.ts';
import { listed as listedNames } from '../../words.ts';
import { type CheckRule, conclude, type Draft, getUpgradeTargets } from './check.ts';

const what = 'the Kubernetes state';

/**
 * This can be overridden, because no node is ever Ready without a CNI. A stuck machine gets only a warning, because
 * being stuck is the cause.
 */
function notReadyFinding(input: PlanInput, node: NodePlan): Finding {
  const { name, address } = node;
  const reason = `${name} is not Ready in Kubernetes`;
  const remedy = `find out why: ${kubectlLine('describe', 'node', kubernetesName(input, node))}`;
  if (stuckAt(input, address) !== null) return finding('warning', reason, remedy, { address });
  return overridable('not-ready', reason, remedy, node);
}

/** If all nodes are missing, the cluster is set up that way. If only some are, their kubelet may be failing. */
function absentFindings(absent: readonly NodePlan[], nodes: readonly NodePlan[]): readonly Finding[] {
  if (absent.length === nodes.length) return [];
  return forAll(absent, (names) =>
    finding(
      'warning',
      `not registered in Kubernetes: ${names}`,
      'check its kubelet, unless skipNodeRegistration is set',
    ),
  );
}

/** A Node object without a known machine is left over from an earlier name, or belongs to an unlisted node. */
function strangerFindings(nodes: readonly NodePlan[], input: PlanInput): readonly Finding[] {
  const listed = lastValue(input.survey.cluster.kubernetes)?.nodes ?? [];
  const known = new Set(nodes.map((node) => kubernetesName(input, node)));
  const former = formerNames(listed, input.nodes);
  const left = nodes.flatMap(({ name, address }) =>
    [...former.values()]
      .filter(({ node }) => node === address)
      .map((found) => finding('warning', `${name} ${found.text}`, formatRemedyClause(found), { address })),
  );
  const strangers = listed.filter(({ name }) => !known.has(name) && !former.has(name));
  if (strangers.length === 0) return left;
  const names = strangers.map(({ name, ready }) => (ready ? name : `${name} (not Ready)`));
  const reason = `Kubernetes has nodes that talos-tui does not know, so they are not checked or upgraded: ${listedNames(names)}`;
  return [
    ...left,
    finding('warning', reason, `add all nodes of the cluster: ${talosctlLine('config', 'node', 'ADDRESS…')}`),
  ];
}

/** Checks that every node is Ready in Kubernetes. */
export const kubernetesCheck: CheckRule = (input, { nodes }) => {
  const {
    told: reported,
    reading,
    unread,
  } = groupNodeReadResults(nodes, input, (address) => getKubernetesNodeFact(input, address));
  const absent = reported.filter(({ value }) => value === null).map(({ node }) => node);
  return conclude(
    {
      id: 'kubernetes',
      title: 'Kubernetes nodes',
      passed: absent.length === nodes.length ? `no node is registered in Kubernetes` : 'every node is Ready',
      findings: [
        ...filterNodesWithFinding(nodes, 'kubernetes', input).map((node) => notReadyFinding(input, node)),
        ...absentFindings(absent, nodes),
        // While some node names are unknown, any Node object could belong to one of those nodes.
        ...(unread.length + reading.length > 0 ? [] : strangerFindings(nodes, input)),
        ...unreadFindings(what, unread),
      ],
      reading: readingText(what, reading),
    },
    input,
  );
};

function kubernetesFirst({ from, to, why }: KubernetesStep): Finding {
  const reason = `upgrade Kubernetes ${from} to ${to} first: ${why}`;
  return finding('blocked', reason, `run ${talosTuiLine('upgrade-k8s', '--to', to)}, then plan again`);
}

function isWithin(version: string, { oldest, newest }: MinorRange): boolean {
  const minor = getMinorVersion(version);
  return minor !== null && compareMinors(minor, oldest) >= 0 && compareMinors(minor, newest) <= 0;
}

const rangeText = ({ oldest, newest }: MinorRange): string => `Kubernetes ${oldest} to ${newest}`;

/**
 * Checks every kubelet, not just the oldest one that the path is based on. A patch upgrade within the running minor
 * only warns, because it makes nothing worse and may lead to a Talos that supports the version.
 */
function outOfRange(input: PlanInput, { from, to }: TalosStep, range: MinorRange): readonly Finding[] {
  const isSameMinor = getMinorVersion(from) === getMinorVersion(to);
  const versions = [...new Set(input.nodes.map(getKubernetesVersion).filter((version) => version !== null))];
  return versions
    .filter((version) => !isWithin(version, range))
    .map((version) =>
      finding(
        isSameMinor ? 'warning' : 'blocked',
        `Talos ${to} works with ${rangeText(range)}, but the cluster runs ${version}`,
        isSameMinor ? 'continue to a Talos that works with it' : 'choose a Talos that works with it',
      ),
    );
}

function unknownKubernetes(input: PlanInput, { nodes }: Draft): readonly Finding[] {
  const getFacts = factsAt(input);
  const { told: reported, reading } = groupNodeReadResults(
    nodes,
    input,
    (address) => getFacts(address).kubernetesVersion,
  );
  const known = reported.filter(({ value }) => value !== null).map(({ node }) => node);
  const unknown = nodes.filter((node) => !known.includes(node) && !reading.includes(node));
  return forAll(unknown, (names) =>
    finding('warning', `could not check: the Kubernetes version of ${names} is unknown`, null),
  );
}

function findingsFor(input: PlanInput, draft: Draft): readonly Finding[] {
  const [first] = draft.path.steps;
  if (first?.kind === 'kubernetes') return [kubernetesFirst(first)];
  if (!draft.step) return [];
  const range = findRelease(input.releases, draft.step.to)?.kubernetesRange ?? null;
  if (range) return [...outOfRange(input, draft.step, range), ...unknownKubernetes(input, draft)];
  const reason = `could not check: unknown which Kubernetes versions Talos ${draft.step.to} works with`;
  return [finding('warning', reason, 'check its release notes'), ...unknownKubernetes(input, draft)];
}

/** Without an image in the configuration, a component runs the default version of the new Talos. */
function defaultFindings(input: PlanInput, nodes: readonly NodePlan[], to: string): readonly Finding[] {
  const changes = defaultChanges(
    input,
    nodes.map((node) => ({ ...node, to })),
  );
  // Skew can be overridden, because it ends with the run and a half-upgraded cluster already has it.
  const skews = changes.filter(({ kind }) => kind === 'skew');
  const others = Map.groupBy(
    changes.filter(({ kind }) => kind !== 'skew'),
    ({ message }) => message,
  );
  return [
    ...skews.map(({ node, message }) => overridable('version-skew', `${node.name}: ${message}`, pinImages(), node)),
    ...[...others].flatMap(([message, same]) => {
      const status = same.some(({ kind }) => kind === 'back' || kind === 'skips') ? 'blocked' : 'warning';
      return forAll(
        same.map(({ node }) => node),
        (names) => finding(status, `${names}: ${message}`, pinImages()),
      );
    }),
  ];
}

function passedText(input: PlanInput, { step }: Draft): string {
  const range = step && findRelease(input.releases, step.to)?.kubernetesRange;
  return range ? `Talos ${step.to} works with ${rangeText(range)}` : '';
}

export const kubernetesRangeCheck: CheckRule = (input, draft) => {
  const getFacts = factsAt(input);
  const { reading } = groupNodeReadResults(draft.nodes, input, (address) => getFacts(address).kubernetesVersion);
  const { step } = draft;
  const changing = step ? getUpgradeTargets(draft).filter(({ from }) => from !== step.to) : [];
  const images = groupNodeReadResults(changing, input, (address) => getNodeSurvey(input.survey, address).configuration);
  return conclude(
    {
      id: 'kubernetes-range',
      title: 'Kubernetes range',
      passed: passedText(input, draft),
      isNeeded: draft.step !== null,
      findings: [
        ...findingsFor(input, draft),
        ...(step ? defaultFindings(input, changing, step.to) : []),
        ...unreadFindings('the Kubernetes images', images.unread),
      ],
      reading:
        readingText('the Kubernetes version', reading) ?? readingText('the machine configuration', images.reading),
    },
    input,
  );
};
