import type { AdviceStep } from '../../advice/steps.ts';
import { lookWithKubectl } from '../../advice/steps.ts';
import type { NeededObject, RelatedObject, Revision, WorkloadManager } from '../../apps/history.ts';
import { watchedOwnerKinds } from '../../apps/recorder.ts';
import { describeDifferences, describeImages, shortenImage } from '../../apps/template-differences.ts';
import type { Application } from '../../apps/types.ts';
import { capitalize, formatNameList } from '../../base/count-text.ts';
import { isOfKind, parseWorkloadKey } from '../../kubernetes/workload.ts';
import { type Remedy, toClause } from '../finding.ts';
import { type AppChanges, findAppChanges } from './app-changes.ts';
import { type AppCause, type AppFacts, findFailingPod, formatOwner, listFailingPods, splitPodId } from './app-facts.ts';

/** One change in words, and how to undo it. */
interface Change {
  readonly text: string;
  /** As in `AppCause`. */
  readonly brief: string;
  /** Continues a sentence, e.g. "go back to revision 3". It is absent if that would not help. */
  readonly undo?: string;
  readonly steps?: readonly AdviceStep[];
  readonly editsWorkload?: true;
  /** A sentence that says why it cannot simply be undone. */
  readonly obstacle?: string;
}

/** A StatefulSet waits for its broken pod to become ready before it replaces any ("Forced rollback" in Kubernetes' manual). */
function listPodSteps(app: Application): readonly AdviceStep[] {
  if (!isOfKind(app.key, 'StatefulSet')) return [];
  return listFailingPods(app).map((pod) => ({ action: 'recreate pod', ...splitPodId(pod) }));
}

const describePodSteps = (steps: readonly AdviceStep[]): string =>
  steps.length === 0 ? '' : `, and then delete its broken ${steps.length === 1 ? 'pod' : 'pods'}`;

const nameObjects = (objects: readonly NeededObject[]): string =>
  formatNameList(objects.map(({ kind, name }) => `${kind} ${name}`));

function describeRevision(app: Application, { number, differences, doubts = [] }: Revision, cause: AppCause): Change {
  const kinds = new Set(differences.map(({ kind }) => kind));
  const change = { text: describeDifferences(differences), brief: 'it fails since its update' };
  if (!kinds.has('image') && !kinds.has('spec') && kinds.has('checksum')) return change;
  // An update also reveals what any new pod would meet, such as a full quota or a registry that is down.
  const isRevealed =
    cause.shared?.name === 'image-pull' ? !kinds.has('image') : !findFailingPod(app)?.failing && !kinds.has('spec');
  if (isRevealed && cause.brief !== null) return change;
  const gone = doubts.filter(({ isGone }) => isGone);
  if (gone.length > 0)
    return {
      ...change,
      obstacle: `Revision ${number} cannot run without ${nameObjects(gone)}. To go back, apply the earlier manifests again.`,
    };
  const workload = parseWorkloadKey(app.key);
  const podSteps = listPodSteps(app);
  const condition = doubts.length === 0 ? '' : ` if it still finds ${nameObjects(doubts)}`;
  return {
    ...change,
    undo: `go back to revision ${number} of ${formatOwner(app)}${condition}${describePodSteps(podSteps)}`,
    steps: [
      ...doubts.map(({ kind, name }) => lookWithKubectl('get', kind.toLowerCase(), '-n', workload.namespace, name)),
      { action: 'undo rollout', workload, revision: number },
      ...podSteps,
    ],
    editsWorkload: true,
  };
}

const shortenDigest = (digest: string): string => digest.slice(0, 'sha256:'.length + 12);

function describeImage(app: Application, { from, to }: NonNullable<AppChanges['image']>): Change {
  const isSameTag = from.image === to.image;
  const image = isSameTag ? `${from.image.replace(/@.*/, '')}@${from.digest}` : from.image;
  const words = isSameTag
    ? {
        text: `digest of ${to.image} ${shortenDigest(from.digest)} → ${shortenDigest(to.digest)}`,
        undo: `go back to the previous image, by pinning its digest in ${formatOwner(app)}`,
      }
    : {
        text: describeImages(from.image, to.image),
        undo: `go back to ${shortenImage(from.image, to.image)} in ${formatOwner(app)}`,
      };
  const step: AdviceStep = {
    action: 'set image',
    workload: parseWorkloadKey(app.key),
    container: from.container,
    image,
  };
  const podSteps = listPodSteps(app);
  return {
    ...words,
    brief: 'its new image fails',
    editsWorkload: true,
    ...(isOfKind(app.key, ...watchedOwnerKinds) && {
      undo: words.undo + describePodSteps(podSteps),
      steps: [step, ...podSteps],
    }),
  };
}

/** Kubernetes keeps no earlier content of these, so no command can restore it. Deleting a policy would open the pods. */
function describeObject({ key }: Application, { kind, name, createdAt, changedAt }: RelatedObject): Change {
  const isNew = createdAt === changedAt;
  const object = `${kind} ${name}`;
  const undoNew = kind === 'ConfigMap' ? `restore what ${object} held before` : `allow its traffic in ${object}`;
  return {
    text: `${object} ${isNew ? 'created' : 'edited'}`,
    brief: `it fails since a ${kind === 'ConfigMap' ? kind : 'NetworkPolicy'} changed`,
    undo: isNew ? undoNew : `undo the edit of ${object}`,
    steps: [{ action: 'edit', object: { kind, namespace: parseWorkloadKey(key).namespace, name } }],
  };
}

/** What a client prints if its packets are dropped. */
const blockedConnectionPattern = /timeout|timed out|deadline exceeded|no route to host/i;

/** A pod does not fail for want of visitors. But such a policy may also keep it from its database, and its log then shows that. */
function describeRelated(app: Application, object: RelatedObject, { crashErrors }: AppFacts): Change {
  const change = describeObject(app, object);
  if (!object.isIngressOnly) return change;
  const errors = listFailingPods(app).flatMap(({ id }) => crashErrors.get(id)?.lines ?? []);
  if (errors.some((line) => blockedConnectionPattern.test(line))) return change;
  return { text: `${change.text}, for incoming traffic only`, brief: change.brief };
}

function describeUndated(app: Application, object: RelatedObject): Change {
  const { text, brief } = describeObject(app, object);
  return { text: `${text}, perhaps after the failure began`, brief };
}

function adviseManager({ tool, source }: WorkloadManager): string {
  if (tool === 'Helm') return `Undo the change in the Helm ${source} too, or the next upgrade brings it back.`;
  if (tool === 'operator') return `Undo the change in ${source}, or its operator brings it back.`;
  return `Revert the change in Git too (${source}), or ${tool} brings it back.`;
}

function adviseUndoing(changes: readonly Change[], cause: AppCause, manager: WorkloadManager | null): Remedy {
  const undo = changes.flatMap((change) => change.undo ?? []).join(', and ');
  const obstacles = changes.flatMap((change) => change.obstacle ?? []);
  if (undo === '')
    return obstacles.length === 0
      ? cause.remedy
      : { ...cause.remedy, next: [cause.remedy.next, ...obstacles].join(' ') };
  const { next, isCauseUnknown } = cause.remedy;
  const steps = changes.flatMap((change) => change.steps ?? []);
  const lasting = manager && changes.some(({ editsWorkload }) => editsWorkload) ? ` ${adviseManager(manager)}` : '';
  const goBack = `${capitalize(undo)}.${lasting}`;
  let advice = `${next} Or ${undo}.${lasting}`;
  if (cause.brief === null) advice = goBack;
  else if (isCauseUnknown) advice = `${goBack} To keep the change, ${toClause(next)}.`;
  return { next: [advice, ...obstacles].join(' '), ...(steps.length > 0 && { steps }) };
}

/** Adds what has changed since the application worked. If nothing else is known, that change is the cause. */
export function withWhatChanged(cause: AppCause, app: Application, facts: AppFacts): AppCause {
  const history = facts.histories.get(app.key);
  const { revision, image, related, undated } = findAppChanges(app, history);
  const changes = [
    ...(revision ? [describeRevision(app, revision, cause)] : []),
    ...(image ? [describeImage(app, image)] : []),
    ...related.map((object) => describeRelated(app, object, facts)),
    ...undated.map((object) => describeUndated(app, object)),
  ];
  if (changes.length === 0) return cause;
  return {
    ...cause,
    brief: cause.brief ?? changes.find(({ undo }) => undo)?.brief ?? null,
    evidence: [
      ...cause.evidence,
      { kind: 'change', label: 'changed', text: changes.map(({ text }) => text).join('; ') },
    ],
    remedy: adviseUndoing(changes, cause, history?.manager ?? null),
  };
}
