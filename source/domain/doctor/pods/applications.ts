import { findPressureOn } from '../../apps/pressure.ts';
import type { Application, AppPod, AppRecord } from '../../apps/types.ts';
import { joinFirst } from '../../base/count-text.ts';
import { minuteMs } from '../../base/duration.ts';
import { withDetails } from '../../base/sentence.ts';
import { isApplicationFinding, isProblemFinding } from '../../cluster/status/finding-kinds.ts';
import { getAppName } from '../../kubernetes/workload.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import type { DoctorFinding, FindingEvidenceItem } from '../finding.ts';
import { completeFindings, getTopic, withRemedy } from '../finding.ts';
import { getPressureCure } from '../remedies/error-cures.ts';
import { type AppFacts, listFailingPods } from './app-facts.ts';
import { findAppProblems, getAppFindingKey } from './app-findings.ts';
import { sigkillExitCode } from './pod-failure.ts';
import { isFindingAbout } from './system-pods.ts';

/** What several failing pods have in common. */
function describeShared(apps: readonly Application[]): readonly string[] {
  const pods = apps.flatMap(listFailingPods);
  const starts = apps.map(({ since }) => since);
  const shared = (['node', 'image'] as const).flatMap((field) =>
    pods[1]?.[field] && pods.every((pod) => pod[field] === pods[1]?.[field]) ? `the ${field} ${pods[1][field]}` : [],
  );
  return apps.length > 1 && Math.max(...starts) - Math.min(...starts) < 2 * minuteMs
    ? [...shared, 'their start, within two minutes']
    : shared;
}

const getPressure = (finding: DoctorFinding | undefined) => getTopic(finding, 'pressure')?.pressure;

/** Returns the finding about the pressure that has evicted the application or keeps it waiting. */
export function findPressureFinding(app: Application, findings: readonly DoctorFinding[]): DoctorFinding | undefined {
  const pressures = findings.flatMap((finding) => getPressure(finding) ?? []);
  const pressure = findPressureOn(app, pressures);
  return pressure && findings.find((finding) => getPressure(finding) === pressure);
}

/** The finding may be dated by the latest kill, while a pod that was killed earlier still waits for its restart. */
const maxKillLeadMs = 10 * minuteMs;

/** Whether the application fails only because its pods were killed while the node where it fails ran out of memory. */
export function isKilledForMemory(app: Application, { name, since }: DoctorFinding): boolean {
  if (name !== 'out-of-memory' || since == null) return false;
  // Talos kills the sandbox too, and a pod that runs again then looks as if it had been rebooted.
  const findRecorded = (id: string) => app.failures.findLast(({ pod, crash }) => pod === id && crash !== null);
  const isKilled = ({ id, node, crash, failing }: AppPod): boolean => {
    const last = crash ?? findRecorded(id);
    const hasHitOwnLimit = failing?.exit?.reason === 'OOMKilled' && failing.memoryLimitBytes !== null;
    return (
      node === app.node && last?.exitCode === sigkillExitCode && last.at > since - maxKillLeadMs && !hasHitOwnLimit
    );
  };
  const isBetweenCrashes = app.trouble === 'between crashes';
  const pods = isBetweenCrashes ? app.pods.filter(({ id }) => id === app.failures.at(-1)?.pod) : listFailingPods(app);
  return pods.length > 0 && pods.every(isKilled);
}

/** Makes a finding the effect of a node's pressure, if that explains all of its applications. */
function withPressureAsCause(
  finding: DoctorFinding,
  apps: readonly Application[],
  findings: readonly DoctorFinding[],
): DoctorFinding {
  if (!finding.pods || finding.node !== null) return finding;
  const [cause, ...others] = apps
    .filter((app) => isFindingAbout(finding, app))
    .map((app) => findPressureFinding(app, findings));
  const pressure = getPressure(cause);
  if (!cause || !pressure || cause.node === null || others.includes(undefined)) return finding;
  return { ...withRemedy(finding, getPressureCure(pressure)), causedBy: [cause.name], concerns: [cause.node] };
}

/** The record has no pods of Jobs, so an unknown pod counts as gone only once the kills have paused for this long. */
const unknownPodQuietMs = 2 * minuteMs;

/** Names the pods that the kernel has killed in. Once they are gone, the finding is over. */
export function withKilledPods(
  findings: readonly DoctorFinding[],
  { apps, now }: { readonly apps?: AppRecord | null; readonly now: number },
): readonly DoctorFinding[] {
  return findings.map((finding): DoctorFinding => {
    const killed = getTopic(finding, 'kills');
    if (!apps || !killed?.podUids.length) return finding;
    const pods = [...apps.values()]
      .flatMap((app) => app.pods)
      .flatMap(({ id, uid }) => (killed.podUids.includes(uid) ? id : []));
    if (pods.length === 0) return now - killed.lastAt > unknownPodQuietMs ? { ...finding, isOver: true } : finding;
    return {
      ...finding,
      pods,
      ...withDetails(
        `${joinFirst(pods, 2)} reached ${pods.length === 1 ? 'its' : 'their'} memory limit`,
        'the kernel killed a process',
      ),
    };
  });
}

/** Adds the troubled applications that no finding covers, and ties failing pods to the nodes that may explain them. */
export function withApplications(
  findings: readonly DoctorFinding[],
  apps: readonly Application[],
  nodes: readonly DiagnosedNode[],
  facts: AppFacts,
  notReadyNodes: ReadonlySet<string>,
): readonly DoctorFinding[] {
  const missed = apps.filter(
    (app) => !findings.some((finding) => isProblemFinding(finding) && isFindingAbout(finding, app)),
  );
  const ofApps = completeFindings(findAppProblems(missed, facts, notReadyNodes));
  const all = [...findings, ...ofApps.map((finding) => ({ command: 'kubectl get pods -A', ...finding }))];
  const linked = all.map((finding) => withPressureAsCause(finding, apps, findings));
  return linked.map((finding) => {
    if (!finding.pods && finding.podHost === undefined) return finding;
    const own = apps.filter((app) => finding.pods && isFindingAbout(finding, app));
    const down = own.filter(({ state }) => state === 'down').map(({ key }) => getAppName(key));
    const isOwn = own.some((app) => getAppFindingKey(app) === finding.key);
    const more: readonly FindingEvidenceItem[] = [
      { kind: 'scope', key: isOwn ? 'cause' : undefined, label: 'down', text: joinFirst(down, 5) },
      { kind: 'scope', label: 'they share', text: describeShared(own).join('; ') },
    ];
    // Each condition of a node comes with a taint.
    const hosts = nodes.filter(
      ({ object }) => object && (finding.causedBy ? object.problems : object.name === finding.podHost),
    );
    return {
      ...finding,
      concerns: finding.concerns ?? hosts.map(({ node }) => node.address),
      evidence: [...(finding.evidence ?? []), ...more.filter(({ text }) => text !== '')],
    };
  });
}

/** Tells each finding which applications name it as their cause, e.g. a webhook that refuses their pods. */
export function withBlockedApps(findings: readonly DoctorFinding[]): readonly DoctorFinding[] {
  const byCause = Map.groupBy(findings.filter(isApplicationFinding), ({ causeKey }) => causeKey);
  return findings.map((finding) => {
    const blockedApps = byCause.get(finding.key)?.flatMap(({ apps = [] }) => apps);
    return blockedApps ? { ...finding, blockedApps } : finding;
  });
}
