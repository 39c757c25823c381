import type { Application } from '../../apps/types.ts';
import { withDetails } from '../../base/sentence.ts';
import { getAppName, isOfKind, parseWorkloadKey } from '../../kubernetes/workload.ts';
import type { FindingEvidenceItem } from '../finding.ts';
import { completeFinding, type DoctorFinding, type FindingDraft, getEarliestTime } from '../finding.ts';
import { asLongerDetails } from '../finding-facts.ts';
import { explainApp } from './app-cause.ts';
import { type AppCause, type AppFacts, findFailingPod, listFailingPods, type SharedFault } from './app-facts.ts';
import { withoutPreemption } from './start-causes.ts';
import { isCorePod, isSystemPod } from './system-pods.ts';

// Turns the explanations of applications into findings, without changing a cause or a remedy.

interface ExplainedApp {
  readonly app: Application;
  readonly cause: AppCause;
}

/** The creation of a running pod says nothing about when it failed. */
const getStart = ({ state, pods, since }: Application): number | null =>
  state === 'up' || pods.some(({ phase, changedAt }) => phase === 'Running' && changedAt === null) ? null : since;

export const getAppFindingKey = ({ key }: Application): string => `application:${key}`;

/** An application's reason quotes the start of its error. */
const markStatedError = (item: FindingEvidenceItem): FindingEvidenceItem =>
  item.kind === 'error' ? asLongerDetails(item) : item;

const toOwnFinding = ({ app, cause: { brief, evidence, remedy, shared } }: ExplainedApp): FindingDraft => ({
  name: 'application',
  key: getAppFindingKey(app),
  text: withDetails(
    `${getAppName(app.key)} is ${app.state === 'down' ? 'down' : 'degraded'}`,
    withoutPreemption(app.reason),
  ),
  ...remedy,
  evidence: evidence.map(markStatedError),
  ...(brief && { appCause: brief }),
  ...(shared && { quotesError: true }),
  since: getStart(app),
  podHost: app.failedPod?.node ?? app.node,
  pods: listFailingPods(app).map(({ id }) => id),
  apps: [app.key],
});

/** Returns the finding about this application alone. */
export const toAppFinding = (app: Application, facts: AppFacts): DoctorFinding =>
  completeFinding(toOwnFinding({ app, cause: explainApp(app, facts) }));

const maxQuotedApps = 3;

function listSharedEvidence(group: readonly ExplainedApp[]): AppCause['evidence'] {
  if (group.length === 1) return group.flatMap(({ cause }) => cause.evidence);
  const error = group[0]?.cause.evidence.filter(({ kind }) => kind === 'error') ?? [];
  const pods = group
    .slice(0, maxQuotedApps)
    .flatMap(({ cause }) => cause.evidence.filter(({ kind }) => kind === 'pod'));
  return [...error, ...pods];
}

function toSharedFinding(
  group: readonly ExplainedApp[],
  { brief, remedy }: AppCause,
  fault: SharedFault,
): FindingDraft {
  const apps = group.map(({ app }) => app);
  const pods = apps.flatMap(listFailingPods);
  const [host, ...otherHosts] = new Set(pods.map(({ node }) => node));
  const podHost = otherHosts.length === 0 ? host : undefined;
  const names = apps.map(({ key }) => parseWorkloadKey(key));
  const place = podHost ? ` on ${podHost}` : '';
  const subject = pods.length === 1 ? `pod ${pods[0]?.id}` : `${pods.length} pods`;
  return {
    name: fault.name,
    key: fault.key,
    ...(fault.text
      ? { text: fault.text, namespace: names[0]?.namespace ?? '' }
      : {
          text: `${subject}${place} cannot ${host === '' ? 'be scheduled' : 'start'}`,
          variant: names
            .map(({ name }) => name)
            .toSorted()
            .join(),
          isAlone: true,
        }),
    ...remedy,
    evidence: listSharedEvidence(group),
    ...(brief && group.length === 1 && { appCause: brief }),
    quotesError: true,
    opens: { tab: 'containers' },
    since: getEarliestTime(apps.map(getStart)),
    ...(podHost && { podHost }),
    pods: pods.map(({ id }) => id),
    apps: apps.map(({ key }) => key),
  };
}

/** The nodes or other pods depend on it, so its failure is the cluster's. */
const isPartOfCluster = ({ key }: Application): boolean =>
  isCorePod(getAppName(key)) || (isOfKind(key, 'DaemonSet') && isSystemPod(getAppName(key)));

/** A node that is not Ready explains its own pods, and may explain those that have no node. */
function waitsForNode(app: Application, notReadyNodes: ReadonlySet<string>): boolean {
  const node = findFailingPod(app)?.node;
  return node === '' ? notReadyNodes.size > 0 : notReadyNodes.has(node ?? '');
}

/** Returns a finding for each application, or one for several that have the same error and the same remedy. */
export function findAppProblems(
  apps: readonly Application[],
  facts: AppFacts,
  notReadyNodes: ReadonlySet<string>,
): readonly FindingDraft[] {
  function getGroupKey({ app, cause: { shared, remedy } }: ExplainedApp): string {
    if (!shared || (shared.name === 'pods' && waitsForNode(app, notReadyNodes))) return `own ${app.key}`;
    return JSON.stringify([shared.key, shared.error, remedy.next]);
  }
  const explained = apps.map((app): ExplainedApp => ({ app, cause: explainApp(app, facts) }));
  const findings = [...Map.groupBy(explained, getGroupKey)].flatMap(([key, group]) => {
    const [first] = group;
    if (!first?.cause.shared || key === `own ${first.app.key}`) return group.map(toOwnFinding);
    const isShared = group.length > 1 || isPartOfCluster(first.app);
    return isShared ? toSharedFinding(group, first.cause, first.cause.shared) : toOwnFinding(first);
  });
  // Two errors in one namespace are two problems.
  return findings.map((finding, index) =>
    findings.findIndex(({ key }) => key === finding.key) < index && finding.variant === undefined
      ? { ...finding, variant: finding.apps?.join() ?? '' }
      : finding,
  );
}
