import { getLastList } from '../base/loaded.ts';
import type { Mute } from '../base/mutes.ts';
import type { NodeRecord } from '../cluster/nodes/node.ts';
import { isProblemFinding } from '../cluster/status/finding-kinds.ts';
import { isAbout } from '../cluster/status/finding-subject.ts';
import { markBystanders } from './causes/bystanders.ts';
import { markUnseenStarts } from './causes/causes.ts';
import { withAnnouncedOutages } from './causes/last-run.ts';
import { withFreshTimeoutsAsNotices, withoutTransientFindings } from './causes/starting.ts';
import { withUpgradeBlame } from './causes/upgrades.ts';
import type { DiagnosedCluster } from './checks.ts';
import { listNotReadyNodes, runClusterChecks } from './checks.ts';
import { isClusterProblem } from './confirmation.ts';
import { foreignEtcdDataKey } from './etcd/etcd-data.ts';
import { withMissingEtcdStatus } from './etcd/etcd-health.ts';
import { withoutUntimelyBootstrap } from './etcd/etcd-member.ts';
import {
  collectFindings,
  completeFindings,
  type DoctorCheck,
  type DoctorFinding,
  isPermanentFailure,
} from './finding.ts';
import { linkJobTests } from './jobs/job-tests.ts';
import { withEndpointCause, withFailingJobs } from './jobs/jobs.ts';
import { withApiOutage } from './kubernetes/api-server.ts';
import { withRollbackRemedies } from './kubernetes/kubernetes.ts';
import { withLogEvidence } from './logs/evidence-logs.ts';
import { findLogStorms } from './logs/log-storm.ts';
import { withTalosLogEvidence } from './logs/talos-log-check.ts';
import { withTellingNotices } from './logs/telling-notices.ts';
import { withDamagedImages } from './machine/damaged-images.ts';
import { withSilentMachinesExplained } from './machine/silent-machines.ts';
import { type MutedSplit, splitMutedFindings } from './muted-findings.ts';
import { listStatusFindings, withOwnStatus } from './own-status.ts';
import { toAppFacts } from './pods/app-facts.ts';
import { withApplications, withBlockedApps, withKilledPods } from './pods/applications.ts';
import { withVolumeOwners } from './pods/full-volumes.ts';
import { listSurplusNotices } from './pods/surplus-pods.ts';
import { isFindingAbout } from './pods/system-pods.ts';
import { withPodObstacles } from './pods/waiting-pods.ts';
import { withFittingRemedies, withSpecificRemedies } from './remedies/remedies.ts';
import { listAdvisedNodes, withUsedPlaces } from './remedies/used-places.ts';

interface PassInput extends DiagnosedCluster {
  readonly statuses: readonly DoctorFinding[];
}

/** What the passes set aside, because it is no problem yet. */
interface SetAside {
  /** These machines are starting or restarting, so what they still wait for is not a problem. */
  readonly starting: readonly NodeRecord[];
  /** Those of them that still wait for something. Most machines need less time than they are given. */
  readonly unsettled: readonly NodeRecord[];
  /** Missing data replicas that a rebuild or a planned restart explains. */
  readonly recovering: readonly DoctorFinding[];
  /** The addresses of the nodes whose configurations a remedy needs, to name its settings. */
  readonly advisedNodes: readonly string[];
}

type PassResult = Partial<SetAside> & { readonly findings: readonly DoctorFinding[] };

type Pass = (findings: readonly DoctorFinding[], cluster: PassInput) => readonly DoctorFinding[] | PassResult;

const withOwnedVolumes: Pass = (findings, cluster) =>
  withVolumeOwners(findings, cluster.apps ?? null, toAppFacts(cluster));

const withoutRecoveringData: Pass = (findings) => {
  const recovering = findings.filter((finding) => finding.name === 'data-degraded' && !isProblemFinding(finding));
  return { findings: findings.filter((finding) => !recovering.includes(finding)), recovering };
};

/** The etcd service is also down while a member joins, which should not be reported twice. */
const withoutJoiningService: Pass = (findings) => {
  const joins = findings.filter(({ name, key }) => name === 'etcd-join' || key === foreignEtcdDataKey);
  const joining = new Set(joins.map(({ node }) => node));
  return findings.filter(
    (finding) => !isAbout(finding, 'service', 'etcd') || !joining.has(finding.node) || isPermanentFailure(finding),
  );
};

const withLogStorms: Pass = (findings, { diagnosedNodes }) => [
  ...findings,
  ...completeFindings(findLogStorms(diagnosedNodes, findings.filter(isClusterProblem))),
];

const withSurplusPods: Pass = (findings, { appsWithSurplus = [], machines }) => [
  ...findings,
  ...listSurplusNotices(appsWithSurplus, getLastList(machines)),
];

const withFailingApps: Pass = (findings, cluster) => {
  const { problemApps = [], diagnosedNodes } = cluster;
  return withApplications(findings, problemApps, diagnosedNodes, toAppFacts(cluster), listNotReadyNodes(cluster));
};

const withBlamedUpgrades: Pass = (findings, cluster) => {
  const { problemApps = [] } = cluster;
  return findings.map((finding) => {
    const apps = problemApps.filter((app) => isProblemFinding(finding) && isFindingAbout(finding, app));
    return withUpgradeBlame(finding, apps, cluster);
  });
};

const withNamedSettings: Pass = (findings, { diagnosedNodes }) => ({
  findings: findings.map((finding) => withUsedPlaces(finding, diagnosedNodes)),
  advisedNodes: listAdvisedNodes(findings, diagnosedNodes),
});

/** Everything that rewrites the checks' findings, in order. A pass that lacks its readings changes nothing. */
const passes: readonly Pass[] = [
  // Evidence comes first, because the later passes go by the errors that it quotes.
  withTalosLogEvidence,
  withRollbackRemedies,
  withLogEvidence,
  withSilentMachinesExplained,
  withDamagedImages,
  withSpecificRemedies,
  withKilledPods,
  withOwnedVolumes,
  // What is over, expected or said twice must not count as a problem in the passes below.
  markBystanders,
  withoutRecoveringData,
  withoutJoiningService,
  withoutUntimelyBootstrap,
  // These add a finding only if the ones before do not explain the same thing.
  withMissingEtcdStatus,
  withApiOutage,
  withOwnStatus,
  withLogStorms,
  withSurplusPods,
  withFailingApps,
  // These tie findings to their causes.
  withPodObstacles,
  withAnnouncedOutages,
  linkJobTests,
  withBlamedUpgrades,
  withEndpointCause,
  withFailingJobs,
  withBlockedApps,
  // Only all findings of a node together show whether it is merely starting.
  withoutTransientFindings,
  withFreshTimeoutsAsNotices,
  markUnseenStarts,
  withTellingNotices,
  // The remedies are final, so they can be fitted to each node's configuration.
  withFittingRemedies,
  withNamedSettings,
];

export interface Evaluation extends SetAside, MutedSplit {
  readonly checks: readonly DoctorCheck[];
  /** What the nodes, etcd and the API servers say about themselves, even if that is no problem. */
  readonly statuses: readonly DoctorFinding[];
  /** The findings after the last pass, including muted ones. */
  readonly findings: readonly DoctorFinding[];
}

/** Finds what is wrong in the readings that it is given, and groups it by root cause. */
export function evaluateCluster(
  cluster: DiagnosedCluster,
  mutedKinds: readonly string[],
  mutes?: readonly Mute[],
): Evaluation {
  const checks = runClusterChecks(cluster);
  const statuses = listStatusFindings(cluster);
  const input = { ...cluster, statuses };
  let result: Required<PassResult> = {
    findings: collectFindings(checks),
    starting: [],
    unsettled: [],
    recovering: [],
    advisedNodes: [],
  };
  for (const pass of passes) {
    const revised = pass(result.findings, input);
    result = 'findings' in revised ? { ...result, ...revised } : { ...result, findings: revised };
  }
  return { ...result, checks, statuses, ...splitMutedFindings(result.findings, cluster, mutedKinds, mutes) };
}
