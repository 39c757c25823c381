import type { RelatedObject, Revision, WorkloadHistory } from '../../apps/history.ts';
import { findImageBefore, isSameImage } from '../../apps/images.ts';
import type { Application, AppPod, SeenImage } from '../../apps/types.ts';
import { findFailingPod, listFailingPods } from '../pods/app-facts.ts';
import { estimateFailureStart, type FailureStart, hasBegunWith, isNearEarliest } from '../pods/failure-start.ts';

/** What differs from when an application worked, and began with its failure. */
export interface AppChanges {
  /** The revision to go back to. */
  readonly revision: Revision | undefined;
  /** An image that no revision tells of. */
  readonly image: { readonly from: SeenImage; readonly to: SeenImage } | undefined;
  readonly related: readonly RelatedObject[];
  /** These may have been changed before the failure began, or after. */
  readonly undated: readonly RelatedObject[];
}

/** Kubernetes' times are whole seconds, and objects that are applied together may differ by a few. */
const sameTimeMs = 5000;
/** Pods and revisions are read apart, and a slow response makes the cluster's clock seem late. */
const maxClockErrorMs = 30_000;

/** Its containers run, so its trouble lies outside it, e.g. with its node. */
const isIntact = ({ phase, failing }: AppPod): boolean => phase === 'Running' && !failing;

/** A change is not to blame if a pod fails without it. */
const explainsAllPods = (app: Application, hasChange: (pod: AppPod) => boolean): boolean =>
  listFailingPods(app).every((pod) => hasChange(pod) && !isIntact(pod));

function findRevisionBefore(app: Application, revisions: readonly Revision[], start: FailureStart) {
  // Of several updates in a row, the first may have begun the failure.
  const candidates = revisions.flatMap((before, index) => {
    const next = revisions[index + 1];
    if (!next || before.differences.length === 0 || before.at > start.latest - sameTimeMs) return [];
    const isOnlyRestarted = JSON.stringify(before.differences) === JSON.stringify(next.differences);
    const hasChange = ({ createdAt }: AppPod): boolean => (createdAt ?? 0) > next.at - maxClockErrorMs;
    // After a rollback, the revision before is the one that somebody has given up.
    if (isOnlyRestarted || next.at < before.at || !explainsAllPods(app, hasChange)) return [];
    const isStillServing = before.hasReadyPods && app.isRollingOut;
    return isStillServing || hasBegunWith(next.at, start) ? before : [];
  });
  return candidates.findLast(({ hasReadyPods }) => hasReadyPods) ?? candidates[0];
}

function findImageChange(app: Application, pod: AppPod | undefined, start: FailureStart): AppChanges['image'] {
  const { seenImages = [] } = app;
  const used = pod?.images?.find(({ container }) => container === pod.failing?.name);
  const to = used && seenImages.find((seen) => isSameImage(seen, used));
  const from = to && findImageBefore(seenImages, to);
  if (!from || !hasBegunWith(to.since, start)) return undefined;
  const hasChange = ({ images = [] }: AppPod): boolean => !images.some((image) => isSameImage(image, from));
  return explainsAllPods(app, hasChange) ? { from, to } : undefined;
}

const isNamedByError = ({ kind, name }: RelatedObject, pod: AppPod | undefined): boolean =>
  kind === 'ConfigMap' && pod?.failing?.waiting?.message.endsWith(`/${name}`) === true;

/** Helm applies a release's objects one after another. */
const maxApplyMs = 30_000;

/** An object's time also moves if only its labels change, as they do with each version of a chart. */
function mayBeOnlyRelabeled(object: RelatedObject, blamed: Revision, revisions: readonly Revision[]): boolean {
  const { kind, createdAt, changedAt } = object;
  if (createdAt === changedAt) return false;
  if (kind === 'ConfigMap' && blamed.differences.some((difference) => difference.kind === 'checksum')) return false;
  return revisions.some(({ number, at }) => number > blamed.number && Math.abs(at - changedAt) < maxApplyMs);
}

/** Only a program that has run can be hurt by a network policy or a file's content. */
function canAffect(object: RelatedObject, pod: AppPod): boolean {
  const { failing } = pod;
  if (!failing) return false;
  if (isNamedByError(object, pod)) return true;
  if (object.kind !== 'ConfigMap' && failing.exit?.reason === 'OOMKilled') return false;
  return failing.isRunning || (failing.exit !== null && !failing.waiting?.reason.includes('Image'));
}

export function findAppChanges(app: Application, history: WorkloadHistory | undefined): AppChanges {
  const { revisions = [], related = [] } = history ?? {};
  const pod = findFailingPod(app);
  const start = estimateFailureStart(app);
  const revision = findRevisionBefore(app, revisions, start);
  const image = findImageChange(app, pod, start);
  const isImageInRevisions = image?.from.image !== image?.to.image && revisions.length > 1;

  function isSuspect(object: RelatedObject): boolean {
    const { kind, createdAt, changedAt } = object;
    // A new ConfigMap comes with the revision that names it, and what is as old as the workload never differed.
    if (kind === 'ConfigMap' && revision && createdAt === changedAt) return false;
    if (revision && mayBeOnlyRelabeled(object, revision, revisions) && !isNamedByError(object, pod)) return false;
    const [first] = revisions;
    if (first?.number === 1 && Math.min(changedAt, start.latest) < first.at + sameTimeMs) return false;
    const isInTime = hasBegunWith(changedAt, start) && changedAt < start.latest + sameTimeMs;
    return pod !== undefined && isInTime && canAffect(object, pod);
  }

  const suspects = related.filter(isSuspect);
  const blamed = suspects.filter(({ changedAt }) => isNearEarliest(changedAt, start));
  return {
    revision,
    image: isImageInRevisions ? undefined : image,
    related: blamed,
    undated: suspects.filter((object) => !blamed.includes(object)),
  };
}
