import { findPressureOn } from '../../apps/pressure.ts';
import type { Application, AppPod, AppRecord } from '../../apps/types.ts';
import { joinFirst } from '../../base/count-text.ts';
import { minuteMs } from '../../base/duration.ts';
import { withDetails } from '../../base/sentence.ts';
import { isProblemFinding } from '../../cluster/status/finding-kinds.ts';
import { getAppName, parseWorkloadKey } from '../../kubernetes/workload.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import type { DoctorFinding } from '../finding.ts';
import { completeFindings, type FindingDraft, withRemedy } from '../finding.ts';
import { admitNoCause, getPressureCure } from '../remedies/error-cures.ts';
import { explainApp } from './app-cause.ts';
import { type AppFacts, findFailingPod } from './app-facts.ts';
import { sigkillExitCode } from './pod-failure.ts';
import { withoutPreemption } from './start-causes.ts';

const listFailingPods = ({ pods }: Application): readonly AppPod[] => pods.filter(({ problem }) => problem !== null);

/** What several failing pods have in common. */
function describeShared(apps: readonly Application[]): readonly string[] {
  const pods = apps.flatMap(listFailingPods);
  const starts = apps.map(({ since }) => since);
  const shared = (['node', 'image'] as const).flatMap((field) =>
    pods[1]?.[field] && pods.every((one) => one[field] === pods[1]?.[field]) ? `the ${field} ${pods[1][field]}` : [],
  );
  return apps.length > 1 && Math.max(...starts) - Math.min(...starts) < 2 * minuteMs
    ? [...shared, 'the time at which they began to fail']
    : shared;
}

/** Images, admission and system pods have findings of their own, which name no pods. */
export const isFindingAbout = (finding: DoctorFinding, app: Application): boolean =>
  finding.pods
    ? app.pods.some(({ id }) => finding.pods?.includes(id))
    : parseWorkloadKey(app.key).namespace === finding.namespace ||
      finding.key === `pod:${parseWorkloadKey(app.key).name}`;

/** Returns the finding about the pressure that has evicted the application or keeps it waiting. */
export function findPressureFinding(app: Application, findings: readonly DoctorFinding[]): DoctorFinding | undefined {
  const pressures = findings.flatMap(({ pressure }) => pressure ?? []);
  const pressure = findPressureOn(app, pressures);
  return pressure && findings.find((finding) => finding.pressure === pressure);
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

/** An application whose pods were all evicted has none by which to recognise its finding. */
const getFindingKey = ({ key }: Application): string => `application:${key}`;

const listAppsOf = (finding: DoctorFinding, apps: readonly Application[]): readonly Application[] =>
  apps.filter((app) => finding.key === getFindingKey(app) || isFindingAbout(finding, app));

const hasImageError = (app: Application): boolean =>
  findFailingPod(app)?.failing?.waiting?.reason.includes('Image') === true;

/** Gives a finding that is about one application the cause and the remedy that the live view shows for it. */
function withAppCause(finding: DoctorFinding, apps: readonly Application[], facts: AppFacts): DoctorFinding {
  const { name } = finding;
  if (name !== 'application' && name !== 'image-pull' && name !== 'pods') return finding;
  const [app, ...others] = listAppsOf(finding, apps).filter(
    (candidate) => name !== 'image-pull' || hasImageError(candidate),
  );
  if (!app || others.length > 0) return finding;
  const { brief, evidence, remedy } = explainApp(app, facts);
  // The cluster may be at fault, and then its own advice is better than a general one.
  const keepsRemedy = name === 'pods' || (name === 'image-pull' && remedy.isCauseUnknown);
  if (keepsRemedy && brief === null) return finding;
  return { ...(keepsRemedy ? finding : withRemedy(finding, remedy)), evidence, ...(brief && { appCause: brief }) };
}

/** Makes a finding the effect of a node's pressure, if that explains all of its applications. */
function withPressureAsCause(
  finding: DoctorFinding,
  apps: readonly Application[],
  findings: readonly DoctorFinding[],
): DoctorFinding {
  if (!finding.pods || finding.node !== null) return finding;
  const [cause, ...others] = listAppsOf(finding, apps).map((app) => findPressureFinding(app, findings));
  if (!cause?.pressure || cause.node === null || others.includes(undefined)) return finding;
  return { ...withRemedy(finding, getPressureCure(cause.pressure)), causedBy: [cause.name], concerns: [cause.node] };
}

const toFinding = (app: Application): FindingDraft => ({
  name: 'application',
  key: getFindingKey(app),
  text: withDetails(
    `${getAppName(app.key)} is ${app.state === 'down' ? 'down' : 'degraded'}`,
    withoutPreemption(app.reason),
  ),
  // `withAppCause` replaces this.
  ...admitNoCause(),
  // The creation of a running pod says nothing about when it failed.
  since:
    app.state === 'up' || app.pods.some((one) => one.phase === 'Running' && one.changedAt === null) ? null : app.since,
  podHost: app.failedPod?.node ?? app.node,
  pods: listFailingPods(app).map(({ id }) => id),
});

/** The record has no pods of Jobs, so an unknown pod counts as gone only once the kills have paused for this long. */
const unknownPodQuietMs = 2 * minuteMs;

/** Names the pods that the kernel has killed in. Once they are gone, the finding is over. */
export function withKilledPods(
  findings: readonly DoctorFinding[],
  apps: AppRecord | null,
  now: number,
): readonly DoctorFinding[] {
  return findings.map((one): DoctorFinding => {
    const { killed } = one;
    if (!apps || !killed?.podUids.length) return one;
    const pods = [...apps.values()]
      .flatMap((app) => app.pods)
      .flatMap(({ id, uid }) => (killed.podUids.includes(uid) ? id : []));
    if (pods.length === 0) return now - killed.lastAt > unknownPodQuietMs ? { ...one, isOver: true } : one;
    return {
      ...one,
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
): readonly DoctorFinding[] {
  const missed = apps.filter((app) => !findings.some((one) => isProblemFinding(one) && isFindingAbout(one, app)));
  const all = [...findings, ...completeFindings(missed.map(toFinding))];
  const linked = all.map((finding) => withPressureAsCause(withAppCause(finding, apps, facts), apps, findings));
  return linked.map((one) => {
    if (!one.pods && one.podHost === undefined) return one;
    const own = apps.filter((app) => one.pods && isFindingAbout(one, app));
    const down = own.filter(({ state }) => state === 'down').map(({ key }) => getAppName(key));
    const more = [
      { label: 'down', text: joinFirst(down, 5) },
      { label: 'they share', text: describeShared(own).join('; ') },
    ];
    // Each condition of a node comes with a taint.
    const hosts = nodes.filter(
      ({ object }) => object && (one.causedBy ? object.problems : object.name === one.podHost),
    );
    return {
      ...one,
      concerns: one.concerns ?? hosts.map(({ node }) => node.address),
      evidence: [...(one.evidence ?? []), ...more.filter(({ text }) => text !== '')],
    };
  });
}
