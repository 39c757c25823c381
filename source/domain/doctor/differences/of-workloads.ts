import type { AdviceStep } from '../../advice/steps.ts';
import { lookWithKubectl } from '../../advice/steps.ts';
import type { NeededObject, RelatedObject, Revision, WorkloadManager } from '../../apps/history.ts';
import { watchedOwnerKinds } from '../../apps/recorder.ts';
import { describeDifferences, describeImages, shortenImage } from '../../apps/template-differences.ts';
import type { Application, AppRecord } from '../../apps/types.ts';
import { capitalize, formatNameList } from '../../base/count-text.ts';
import { hourMs } from '../../base/duration.ts';
import { getKubernetesName } from '../../cluster/inventory/kubernetes-nodes.ts';
import { getAppName, isOfKind, parseWorkloadKey } from '../../kubernetes/workload.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import { type DoctorFinding, type Remedy, toClause } from '../finding.ts';
import {
  type AppCause,
  type AppFacts,
  findFailingPod,
  formatOwner,
  listFailingPods,
  splitPodId,
  toAppFacts,
} from '../pods/app-facts.ts';
import { isFindingAbout, isSystemPod } from '../pods/system-pods.ts';
import { type AppChanges, findAppChanges } from './app-baseline.ts';
import type { FoundDifference } from './difference.ts';

// What Kubernetes remembers: an application's revisions, images and objects, and the DaemonSets on a node.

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

function describeRevision(app: Application, { number, differences, doubts = [] }: Revision, cause?: AppCause): Change {
  const kinds = new Set(differences.map(({ kind }) => kind));
  const change = { text: describeDifferences(differences), brief: 'it fails since its update' };
  if (!kinds.has('image') && !kinds.has('spec') && kinds.has('checksum')) return change;
  // An update also reveals what any new pod would meet, such as a full quota or a registry that is down.
  const isRevealed =
    cause?.shared?.name === 'image-pull' ? !kinds.has('image') : !findFailingPod(app)?.failing && !kinds.has('spec');
  if (isRevealed && cause?.brief) return change;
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

function adviseUndoing(
  changes: readonly Change[],
  cause: Pick<AppCause, 'brief' | 'remedy'>,
  manager: WorkloadManager | null,
): Remedy {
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

/** Lists how an application differs from when it worked, its own update first. */
function listChanges(
  app: Application,
  facts: AppFacts,
  cause?: AppCause,
): readonly (Change & { readonly at: number })[] {
  const history = facts.histories.get(app.key);
  const { revision, image, related, undated } = findAppChanges(app, history);
  const updatedAt = history?.revisions.find(({ number }) => number > (revision?.number ?? 0))?.at ?? app.since;
  return [
    ...(revision ? [{ ...describeRevision(app, revision, cause), at: updatedAt }] : []),
    ...(image ? [{ ...describeImage(app, image), at: image.to.since }] : []),
    ...related.map((object) => ({ ...describeRelated(app, object, facts), at: object.changedAt })),
    ...undated.map((object) => ({ ...describeUndated(app, object), at: object.changedAt })),
  ];
}

export const maxShownDifferences = 2;

/** Adds what has changed since the application worked. If nothing else is known, that change is the cause. */
export function withWhatChanged(cause: AppCause, app: Application, facts: AppFacts): AppCause {
  const history = facts.histories.get(app.key);
  const changes = listChanges(app, facts, cause).slice(0, maxShownDifferences);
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

export interface WorkloadSources extends Partial<Pick<AppFacts, 'crashErrors' | 'histories'>> {
  readonly apps?: AppRecord | null;
  readonly problemApps?: readonly Application[];
}

const noCause = { brief: null, remedy: { next: '' } };

function toWayBack(change: Change | undefined, app: Application, { histories }: AppFacts): Remedy | undefined {
  return change?.undo ? adviseUndoing([change], noCause, histories.get(app.key)?.manager ?? null) : undefined;
}

/** Lists the changes of a finding's applications that it does not show yet. */
export function listWorkloadChanges(finding: DoctorFinding, sources: WorkloadSources): readonly FoundDifference[] {
  const facts = toAppFacts(sources);
  const shown = finding.evidence?.some(({ kind }) => kind === 'change') ? maxShownDifferences : 0;
  return (sources.problemApps ?? [])
    .filter((app) => isFindingAbout(finding, app))
    .flatMap((app) =>
      listChanges(app, facts)
        .slice(shown)
        .map((change): FoundDifference => {
          const { text, at } = change;
          return { kind: 'application', key: text, node: null, what: text, at, wayBack: toWayBack(change, app, facts) };
        }),
    );
}

/** Pods and their owner are dated by different clocks. */
const maxClockErrorMs = 30_000;

/** A node stands on the DaemonSets that give it its network, its storage and its drivers. The key is the application's. */
export function listRollouts(nodes: readonly DiagnosedNode[], sources: WorkloadSources): readonly FoundDifference[] {
  const facts = toAppFacts(sources);
  const addresses = new Map(nodes.map(({ node }) => [getKubernetesName(node), node.address]));
  const all = nodes.length === 0 ? [] : [...(sources.apps?.values() ?? [])];
  return all.flatMap((app) => {
    const { key, changedAt, pods } = app;
    if (!changedAt || !isOfKind(key, 'DaemonSet') || !isSystemPod(getAppName(key))) return [];
    const [before, current] = facts.histories.get(key)?.revisions.slice(-2) ?? [];
    const change =
      before && current && changedAt - current.at < maxClockErrorMs ? describeRevision(app, before) : undefined;
    const what = `${formatOwner(app)} was rolled out${change?.text ? `: ${change.text}` : ''}`;
    const rollout = {
      kind: 'rollout',
      key,
      what,
      names: [parseWorkloadKey(key).name],
      wayBack: toWayBack(change, app, facts),
    } as const;
    // A pod that comes much later is only a replacement.
    return pods.flatMap(({ node, createdAt: at }) => {
      const isNew = at !== null && at > changedAt - maxClockErrorMs && at - changedAt < hourMs;
      return isNew && addresses.has(node) ? { ...rollout, at, node: addresses.get(node) ?? null } : [];
    });
  });
}
