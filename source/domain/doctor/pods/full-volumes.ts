import { lookWithKubectl } from '../../advice/steps.ts';
import type { Application, AppPod, AppRecord, VolumeClaim } from '../../apps/types.ts';
import { withDetails } from '../../base/sentence.ts';
import { parseWorkloadKey } from '../../kubernetes/workload.ts';
import type { DoctorFinding, FindingDraft, FindingEvidenceItem, PodVolume } from '../finding.ts';
import { getPodVolume, withRemedy } from '../finding.ts';
import { adviseLargerClaim } from '../remedies/pod-cures.ts';
import {
  type AppCause,
  type AppFacts,
  findFailingPod,
  formatOwner,
  listPodClaims,
  type PodCase,
  splitPodId,
} from './app-facts.ts';

export const fullVolumeCause = 'its volume is full';

/** The kubelet names a volume's directory after its plugin, and after its PersistentVolume if it has one. */
const volumePathPattern = /^\/var\/lib\/kubelet\/pods\/([^/]+)\/volumes\/kubernetes\.io~([^/]+)\/([^/]+)/;

/** Describes a full volume as far as its mount points allow, which is without its pod's name. */
export function describePodVolume(
  mountPoints: readonly string[],
  usage: string,
  readAt?: number,
): Pick<FindingDraft, 'text' | 'next' | 'steps' | 'topic'> {
  const [, podUid, plugin, name] = mountPoints.map((path) => volumePathPattern.exec(path)).find(Boolean) ?? [];
  const text = withDetails('a pod’s volume is full', usage);
  const next = 'Enlarge the volume’s claim, or delete data that is not needed.';
  if (!podUid || !name) return { text, next };
  const isEmptyDir = plugin === 'empty-dir';
  return {
    text,
    next,
    ...(!isEmptyDir && { steps: [lookWithKubectl('get', 'pv', name)] }),
    topic: { kind: 'pod volume', volume: { podUid, name, isEmptyDir, usage, ...(readAt && { readAt }) } },
  };
}

export function findVolumeUser({ podUid }: PodVolume, apps: AppRecord | null) {
  for (const app of apps?.values() ?? []) {
    const pod = app.pods.find(({ uid }) => uid === podUid);
    if (pod) return { app, pod };
  }
  return null;
}

function describeClaim(claim: VolumeClaim | undefined, pod: AppPod): string {
  if (claim) return claim.storageClass === '' ? claim.id : `${claim.id} (${claim.storageClass})`;
  const { namespace } = splitPodId(pod);
  return (pod.claims ?? []).map((name) => `${namespace}/${name}`).join(' or ');
}

function explainVolume(volume: PodVolume, { app, pod, facts }: PodCase): AppCause {
  const claim = listPodClaims({ pod, facts }).find((candidate) => candidate.volume === volume.name);
  const next = volume.isEmptyDir
    ? `Raise the sizeLimit of the emptyDir in ${formatOwner(app)}, or make the pod write less.`
    : adviseLargerClaim(claim);
  const source: FindingEvidenceItem = volume.isEmptyDir
    ? { kind: 'object', label: 'emptyDir', text: volume.name }
    : { kind: 'object', label: 'claim', text: describeClaim(claim, pod) };
  return { brief: fullVolumeCause, evidence: source.text === '' ? [] : [source], remedy: { next } };
}

/** Only a program that has run can have failed to write. */
function mayFailForSpace({ failing }: AppPod): boolean {
  if (!failing || ['OOMKilled', 'StartError'].includes(failing.exit?.reason ?? '')) return false;
  return (failing.waiting?.reason ?? 'CrashLoopBackOff') === 'CrashLoopBackOff';
}

export function explainFullVolume(podCase: PodCase): AppCause | null {
  const { pod, facts } = podCase;
  const volume = facts.fullVolumes.find(({ podUid }) => podUid === pod.uid);
  if (!volume || !mayFailForSpace(pod)) return null;
  const cause = explainVolume(volume, podCase);
  return { ...cause, evidence: [{ label: 'size', text: volume.usage }, ...cause.evidence] };
}

const hasRecoveredSince = ({ state, since, periods }: Application, { readAt = Infinity }: PodVolume): boolean =>
  state === 'up' && periods.length > 1 && since > readAt;

function withOwner(finding: DoctorFinding, volume: PodVolume, podCase: PodCase): DoctorFinding {
  const { app, pod } = podCase;
  const { evidence, remedy } = explainVolume(volume, podCase);
  return {
    ...withRemedy(finding, remedy),
    ...withDetails(`the volume of ${parseWorkloadKey(app.key).name} is full`, volume.usage),
    topic: {
      kind: 'pod volume',
      volume: { ...volume, owner: app.key, ...(hasRecoveredSince(app, volume) && { isOutdated: true }) },
    },
    pods: [pod.id],
    apps: findFailingPod(app) === pod && mayFailForSpace(pod) ? [app.key] : [],
    evidence,
  };
}

/** Names the application and the claim of each full volume. */
export const withVolumeOwners = (
  findings: readonly DoctorFinding[],
  apps: AppRecord | null,
  facts: AppFacts,
): readonly DoctorFinding[] =>
  findings.map((finding) => {
    const volume = getPodVolume(finding);
    const user = volume && findVolumeUser(volume, apps);
    return volume && user ? withOwner(finding, volume, { ...user, facts }) : finding;
  });
