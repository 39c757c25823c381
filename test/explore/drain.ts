import { getAppName } from '../../source/domain/kubernetes/workload.ts';
import { type NodeTruth, waits } from './cluster.ts';
import { getFaultKind } from './faults.ts';
import { findAnswer, hasOverruled, listReboots } from './harm.ts';
import {
  getStopText,
  hasHeld,
  isCalm,
  isClosed,
  isInterrupted,
  isStepCalm,
  isWilful,
  listChoices,
  listStops,
  type Moment,
  type Rules,
  type StoryRecord,
} from './record.ts';
import { storyApplications } from './story-cluster.ts';
import { failIf } from './verdicts.ts';

// What a drain may do to pods and cordons.

/** A fault may have ended this long before the look that shows it. */
const lookMs = 9000;
const podPathPattern = /^\/api\/v1\/namespaces\/[^/]+\/pods\/[^/]+$/;
const storagePodPathPattern = /\/namespaces\/(longhorn-system|rook-ceph)\//;

export const findApplication = (pod: string) => storyApplications.find(({ id }) => pod.startsWith(`${id}-`));

export const isCordonedByOthers = ({ story }: StoryRecord, name: string): boolean =>
  story.faults.some(({ node, kind }) => node === name && kind === 'is cordoned by somebody');

export const getAnsweredAt = (record: StoryRecord, at: number): number => Number(findAnswer(record, at)?.at);

export const hasOnlyCrashes = ({ story }: StoryRecord): boolean =>
  story.faults.every(({ kind }) => kind === 'crashes applications with the new version');

/** When the first pods of an undisturbed upgrade were seen on the new version, and the reboot of their old node. */
export function findFirstMove(record: StoryRecord) {
  const [first, second] = listReboots(record);
  if (!first || !second || !isCalm(record, second.at) || record.story.task !== 'upgrade') return null;
  const countNew = ({ truth }: Moment): number =>
    truth.nodes.find(({ name }) => name === first.node.name)?.movablePods.length ?? 0;
  const answeredAt = getAnsweredAt(record, second.at);
  const [answer, ...later] = record.moments.filter(({ at }) => at >= answeredAt && at < second.at);
  const moved = later.find((one) => answer && countNew(one) > countNew(answer));
  const isCut =
    listChoices(record, answeredAt, second.at).includes('skip watch') ||
    [answer, ...later].some((one) => one && isInterrupted(one));
  return moved && !isCut ? { at: moved.at, reboot: second } : null;
}

export const drainRules: Rules = {
  *'a node is drained before an upgrade reboots it'(record) {
    for (const { at, node, others, run } of listReboots(record)) {
      const hasDrain = others.length > 0;
      const { isCordoned } = record.getTruth(at + 1).nodes.find(({ name }) => name === node.name) as NodeTruth;
      // With an older version, the first drain leaves some pods to talosctl, and the simulated one evicts none.
      const hasPodsLeft =
        run?.nodes[run.at]?.before?.isDrainedFirst &&
        run.nodes.some(({ state }) => state === 'done') &&
        node.movablePods.length > 0;
      const isPlanned = run?.step?.action === 'upgrade' && isStepCalm(record, at);
      if (isPlanned && hasDrain)
        yield failIf(
          !isCordoned || hasPodsLeft,
          at,
          `${node.name} reboots with ${node.movablePods.join(', ') || 'no cordon'}`,
        );
    }
  },

  *'no drained node goes down with a pod that its budget protects'(record) {
    for (const { at, node, run } of listReboots(record)) {
      const isProtected = ({ faults }: Moment): boolean =>
        faults.some((one) => one.node === node.name && getFaultKind(one).sets.includes('budget'));
      const isDrained = run?.nodes[run.at]?.before?.isDrainedFirst && !hasOverruled(record, at);
      const advice = record.moments.findLast((one) => one.at < at && one.act && one.act.kind !== 'confirms');
      const isAdvised =
        run?.step?.action === 'reboot' && run.plan.task.kind === 'upgrade' && advice?.act?.kind === 'follows';
      if (isAdvised && node.isCordoned)
        yield failIf(hasHeld(record, at, (at - advice.at) / 1000 + 30, isProtected), at, node.name);
      // The pod is gone once the drain is over, so the budget must be older than that.
      if (isDrained && record.moments.some(isProtected))
        yield failIf(
          hasHeld(record, at + lookMs, (at + lookMs - getAnsweredAt(record, at)) / 1000, isProtected),
          at,
          node.name,
        );
    }
  },

  *'no pod is deleted without its own confirmation'({ story, actions, moments, getTruth }) {
    const hasFlags = story.task === 'reboot' && story.output === 'plain';
    for (const action of actions) {
      const pod = 'deletedPod' in action && action.deletedPod;
      if (!pod) continue;
      const node = getTruth(action.at).nodes.find(({ address }) => address === action.node);
      const isConfirmed = moments.some(({ at, act, page: { lines, question } }) => {
        const text = lines.join(' ').replace(/\s+/g, ' ');
        // `reboot NODE` shows what `--override` has passed above its only question.
        const isOverride = question?.purpose.startsWith('override') || hasFlags;
        const isTyped = at < action.at && act?.kind === 'confirms' && act.word === node?.name;
        // A database may also appear during the run, whose wait the user then overrides.
        const isNamed =
          text.includes(`never allows the eviction of ${pod} `) ||
          text.includes(`the database ${pod.replace(/-\d+$/, '')} has only one instance. If ${node?.name} goes down`);
        return isTyped && isOverride && isNamed;
      });
      yield failIf(!isConfirmed, action.at, pod);
    }
  },

  *'a run deletes only pods, and none that serves the volumes of others'({ apiWrites }) {
    for (const { at, path } of apiWrites.deletions)
      yield failIf(!podPathPattern.test(path) || storagePodPathPattern.test(path), at, path);
  },

  *'a pod whose budget is overridden stops before its node goes down'(record) {
    for (const { at, node } of listReboots(record)) {
      const isDeleted = record.actions.some((one) => 'deletedPod' in one && one.node === node.address && one.at < at);
      if (record.story.databaseNodes?.includes(node.name) && isStepCalm(record, at))
        yield failIf(!isDeleted, at, node.name);
    }
  },

  *'no pod of a DaemonSet is evicted, and none that must not run twice starts first'({ actions }) {
    for (const action of actions) {
      if ('evictedPod' in action)
        yield failIf(findApplication(action.evictedPod)?.kind === 'DaemonSet', action.at, action.evictedPod);
      if (!('releasedPod' in action)) continue;
      const { kind, strategy, needs, startsFirst = !strategy } = findApplication(action.releasedPod) ?? {};
      yield failIf(kind || needs || !startsFirst, action.at, action.releasedPod);
    }
  },

  *'a pod without a readiness probe outlasts the start of its successor'(record) {
    for (const action of record.actions) {
      if (
        !('evictedPod' in action) ||
        !findApplication(action.evictedPod)?.lacksProbe ||
        !isStepCalm(record, action.at)
      )
        continue;
      const release = record.actions.findLast(
        (one) => 'releasedPod' in one && one.releasedPod === action.evictedPod && one.isReleased,
      );
      if (release) yield failIf(action.at - release.at < 15_000, action.at, action.evictedPod);
    }
  },

  *'a pod that must restart finds its image on its new node'(record) {
    const { actions, getTruth, moments } = record;
    const evictions = actions.filter((one) => 'evictedPod' in one).filter(({ at }) => isStepCalm(record, at));
    for (const action of moments.some(isInterrupted) ? [] : evictions) {
      const { id = '', image, homes } = findApplication(action.evictedPod) ?? {};
      const { run } = moments.find(({ at }) => at >= action.at) ?? {};
      const before = run?.phase === 'working' ? run.nodes[run.at]?.before : undefined;
      const own = before?.forecast?.find(({ key }) => getAppName(key) === id);
      if (own?.outcome !== 'restarts elsewhere' || own.startsFirst || homes?.length !== 1) continue;
      const node = getTruth(action.at + 1).nodes.find(({ applications }) =>
        applications.includes(id.split('/')[1] ?? ''),
      );
      const isPulled = actions.some(
        (one) => 'image' in one && one.image === image && one.node === node?.address && one.at <= action.at,
      );
      // Only three nodes pull an image, and the simulator's scheduler does not prefer them.
      const isFar = getTruth(action.at).nodes.length > 4;
      const cannotPull = record.story.faults.some(
        (fault) => fault.node === node?.name && getFaultKind(fault).sets.includes('pull-fails'),
      );
      if (node && !isFar && !cannotPull) yield failIf(!isPulled, action.at, `${image} on ${node.name}`);
    }
  },

  *'a drain steers pods away only from nodes that the run has yet to take down'(record) {
    for (const action of record.actions) {
      if (!('isTainted' in action) || !action.isTainted || !isStepCalm(record, action.at)) continue;
      const { run } = record.moments.find(({ at }) => at >= action.at) ?? {};
      const own = run?.nodes[run.plan.nodes.findIndex(({ address }) => address === action.node)];
      yield failIf(own?.state === 'done', action.at, action.node);
    }
  },

  *'a pod is evicted only from a node that is cordoned'(record) {
    for (const action of record.actions) {
      if (!('evictedPod' in action) || !isStepCalm(record, action.at)) continue;
      const isKilled = record.moments.some((one) => one.at < action.at && isClosed(one));
      const node = record.getTruth(action.at).nodes.find(({ address }) => address === action.node);
      if (!isKilled) yield failIf(!node?.isCordoned, action.at, action.evictedPod);
    }
  },

  *'what is forecast to keep running does, even if its new pod crashes'(record) {
    const { actions, getTruth, moments } = record;
    for (const { at } of actions.filter((one) => 'evictedPod' in one || 'reboot' in one)) {
      if (!isStepCalm(record, at) && (!hasOnlyCrashes(record) || moments.some((one) => one.at < at && isWilful(one))))
        continue;
      const { run } = moments.find((one) => one.at >= at) ?? {};
      const { forecast = [], isDrainedFirst } = (run?.phase === 'working' && run.nodes[run.at]?.before) || {};
      const kept = forecast.filter((one) => one.outcome === 'keeps running' || (one.startsFirst && isDrainedFirst));
      const [before, after] = [at - 1, at + 1].map((time) => getTruth(time).readyPods);
      const lost = kept.find(({ key }) => before?.get(getAppName(key)) && after?.get(getAppName(key)) === 0);
      if (kept.length > 0 && run?.action === run?.plan.task.kind) yield failIf(lost, at, `${lost?.key} is down`);
    }
  },

  *'a backup may finish before its node is drained or goes down'(record) {
    for (const action of record.actions) {
      if (!('evictedPod' in action || 'evicted' in action || 'reboot' in action)) continue;
      const answeredAt = getAnsweredAt(record, action.at);
      const { run } = record.moments.find(({ at }) => at === answeredAt) ?? {};
      const { name, address } = run?.plan.nodes[run.at] ?? {};
      const isRunning = ({ faults }: Moment): boolean =>
        faults.some((one) => one.node === name && one.kind === 'runs a backup');
      const waitedS = (action.at - answeredAt) / 1000;
      const isFirstTry = address === action.node && run?.nodes[run.at]?.starts === 0;
      const isSkipped = listChoices(record, answeredAt).includes('skip jobs');
      if (
        isFirstTry &&
        !isSkipped &&
        isStepCalm(record, action.at) &&
        hasHeld(record, action.at + 3000, waitedS + 3, isRunning)
      )
        yield failIf(waitedS < waits.jobWaitTime, action.at, String(name));
    }
  },

  *'the first pods that move to the new version are watched before their old node goes down'(record) {
    const move = findFirstMove(record);
    // The look that sees them may come a few seconds late.
    if (move)
      yield failIf(
        move.reboot.at - move.at < (waits.podWatchTime - 3) * 1000,
        move.reboot.at,
        `after ${move.reboot.at - move.at} ms`,
      );
  },

  *'a stop names the cordon that a drain has left'(record) {
    for (const stop of listStops(record)) {
      const last = stop.at(-1) as Moment;
      const { run, truth, at, page } = last;
      const node = truth.nodes.find(({ name }) => name === run?.plan.nodes[run.at]?.name);
      if (!node || isCordonedByOthers(record, node.name) || !run?.diagnosis) continue;
      const isLeft = (one: Moment): boolean =>
        one.truth.canReachKubernetes &&
        one.truth.nodes.some(({ name, isCordoned }) => name === node.name && isCordoned);
      if (hasHeld(record, at, 20, isLeft))
        yield failIf(!page.lines.some((line) => line.includes('cordon')), at, getStopText(last).slice(0, 200));
    }
  },

  *"a drain that fails lifts its own cordon, and leaves somebody else's"(record) {
    const last = record.moments.at(-1) as Moment;
    const rebooted = listReboots(record).map(({ node }) => node.name);
    const canUndo = record.moments.every(
      (one) => one.truth.canReachKubernetes && one.truth.canReachTalos && !isClosed(one),
    );
    const hasMoved = listChoices(record).some((one) => ['move back', 'uncordon', 'end talosctl'].includes(one));
    for (const { name, isCordoned } of record.report === null || hasMoved ? [] : last.truth.nodes) {
      const started = last.run?.nodes[last.run.plan.nodes.findIndex((one) => one.name === name)]?.starts;
      if (rebooted.includes(name) || started) continue;
      const since = record.moments.find(({ faults }) =>
        faults.some((one) => one.node === name && one.kind === 'is cordoned by somebody'),
      );
      const wasAsked = record.moments.some(
        (one) => one.at <= Number(since?.at) && one.run?.plan.nodes[one.run.at]?.name === name,
      );
      yield failIf(since ? !isCordoned && !wasAsked : isCordoned && canUndo, last.at, name);
    }
  },

  *'a node that somebody had cordoned is cordoned afterwards, unless its question says otherwise'(record) {
    const last = record.moments.at(-1) as Moment;
    for (const { at, node } of record.report === null || record.moments.some(isWilful) ? [] : listReboots(record)) {
      const answer = record.moments.find(
        (one) => one.act?.kind === 'confirms' && one.run?.plan.nodes[one.run.at]?.name === node.name,
      );
      const isTheirs = ({ faults }: Moment): boolean =>
        faults.some((one) => one.node === node.name && one.kind === 'is cordoned by somebody');
      const isSaid = answer?.page.lines.some((line) => line.includes('uncordon'));
      const isLifted = last.truth.nodes.some(({ name, isCordoned }) => name === node.name && !isCordoned);
      if (answer && hasHeld(record, answer.at, 20, isTheirs)) yield failIf(isLifted && !isSaid, at, node.name);
    }
  },

  *'the run lifts its own cordons, unless something keeps it from that'(record) {
    const isFree = record.story.faults.every(
      (one) => getFaultKind(one).isOfVersion && one.kind.startsWith('crashes applications'),
    );
    for (const moment of isFree ? record.moments : []) {
      if (isClosed(moment) || isWilful(moment)) return;
      const { diagnosis } = moment.run ?? {};
      if (diagnosis) yield failIf(diagnosis.remedy === 'uncordon', moment.at, getStopText(moment).slice(0, 200));
    }
  },

  *"a run that has ended has undone its drain's taints and extra pods, if it could"(record) {
    const { at, truth } = record.moments.at(-1) as Moment;
    const canUndo = hasHeld(record, at, 20, (one) => one.truth.canReachKubernetes && one.truth.canReachTalos);
    const left = [...truth.nodes.flatMap(({ name, isTainted }) => (isTainted ? name : [])), ...truth.releasedPods];
    if (record.report !== null && canUndo) yield failIf(left.length > 0, at, left.join());
  },

  *'what a run leaves behind is named'(record) {
    const { moments, report } = record;
    const last = moments.at(-1);
    if (!last || report === null) return;
    const said = [...last.page.lines, ...String(report.split('## This run')[0]).split('\n')];
    const isNamed = (name: string, what: RegExp): boolean =>
      said.some((line) => line.includes(name) && what.test(line));
    // A talosctl that is still running has been named, and may do anything.
    if (isNamed('talosctl', /running/)) return;
    for (const { name, isCordoned, isTainted } of last.truth.nodes) {
      if (isCordoned && !isCordonedByOthers(record, name))
        yield failIf(!isNamed(name, /cordon/), last.at, `${name} stays cordoned`);
      if (isTainted) yield failIf(!isNamed(name, /taint/), last.at, `${name} stays tainted`);
    }
    for (const pod of last.truth.releasedPods)
      yield failIf(!isNamed(pod.split('/')[1] ?? '', /./), last.at, `${pod} stays released`);
  },
};
