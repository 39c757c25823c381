import type { PageStep } from '../../../source/domain/run/page/types.ts';
import { isWell, type NodeTruth } from '../cluster.ts';
import { isRealNodeTime } from '../node-time.ts';
import {
  isAsleep,
  isCalm,
  isStepCalm,
  isStopped,
  listChoices,
  listRecent,
  type Rules,
  type StoryRecord,
} from '../record.ts';
import { failIf } from '../verdicts.ts';
import {
  getBegunAt,
  hasHappened,
  isNode,
  isQuestion,
  type Look,
  lagsS,
  listFreshLooks,
  listLooks,
  wasTrue,
} from './looks.ts';

// The answer, the nodes, the steps and the choices of the typed page, beside the simulator's state.

const isSound = (node: NodeTruth): boolean => isWell(node) && !node.hasCrashingPods;

const listRows = (looks: readonly Look[]) =>
  looks.flatMap((look) => look.data.nodes.map((row) => ({ ...row, name: row.node.name, look, at: look.at })));

/** Returns nothing if the simulator does not know. */
function isStepOver(record: StoryRecord, look: Look, name: PageStep['name']): boolean | undefined {
  const was = (isSo: (node: NodeTruth) => boolean) => wasTrue(record, look.at, lagsS.run, isNode(look.current, isSo));
  // Up to 1.12, the simulator records an installation a moment after the installer's last line.
  const leadMs = record.story.step === 'from 1.12' ? 3000 : 0;
  if (name === 'install') return hasHappened(record, { ...look, at: look.at + leadMs }, 'install');
  // Somebody else may have rebooted it into the new version.
  if (name === 'reboot')
    return hasHappened(record, look, 'reboot') || was((node) => node.bootedAt > getBegunAt(record, look));
  if (!isStepCalm(record, look.at)) return undefined;
  if (name === 'start') return hasHappened(record, look, 'reboot') && was((node) => node.responds);
  if (name === 'move pods')
    return hasHappened(record, look, 'reboot') || was((node) => node.isCordoned || node.movablePods.length === 0);
  return undefined;
}

/** Such a step has really taken longer than usual. */
const isLateAfterSleep = ({ moments }: StoryRecord, { isLate, startedAt }: PageStep, at: number): boolean =>
  isLate && moments.some((one) => isAsleep(one) && one.at >= (startedAt ?? at) && one.at < at);

export const fieldRules: Rules = {
  *'answer: an undisturbed run raises no alarm'(record) {
    for (const {
      at,
      data: { answer, steps },
      run,
    } of listFreshLooks(record, lagsS.run))
      if (
        isCalm(record, at) &&
        !listRecent(record, at, lagsS.run).some((one) => isStopped(one.run)) &&
        !record.story.slowPart &&
        !steps.some((step) => isLateAfterSleep(record, step, at))
      )
        yield failIf(answer.mood === 'failure' || answer.mood === 'warning', at, `${run.phase}: ${answer.text}`);
  },

  *'answer: good news is not given while the current node is broken'(record) {
    for (const {
      at,
      data: { answer },
      current,
    } of listFreshLooks(record, lagsS.view))
      if (answer.mood === 'done' && current)
        yield failIf(!wasTrue(record, at, lagsS.view, isNode(current, isWell)), at, answer.text);
  },

  *'answer: a question names the node that then reboots, and the version that it then runs'(record) {
    for (const {
      at,
      data: { answer },
      act,
    } of listLooks(record).filter(isQuestion)) {
      const until = record.moments.find((one) => one.at > at && one.act?.kind === 'confirms')?.at ?? Infinity;
      const reboot = record.actions.filter((one) => 'reboot' in one).find((one) => one.at > at && one.at < until);
      if (act?.kind !== 'confirms' || reboot?.reboot !== 'well') continue;
      const node = record.getTruth(reboot.at + reboot.running).nodes.find(({ address }) => address === reboot.node);
      const version = /v\d[\d.]*\d/.exec(answer.text)?.[0] ?? node?.version;
      yield failIf(!answer.text.includes(String(node?.name)) || node?.version !== version, at, answer.text);
    }
  },

  *'nodes: the current one is the one that the run has reached'(record) {
    for (const { at, current } of listFreshLooks(record, lagsS.run).filter((one) => one.current)) {
      const names = listRecent(record, at, lagsS.run).map(({ run }) => run?.plan.nodes[run.at]?.name);
      yield failIf(!names.includes(current), at, String(current));
    }
  },

  *'nodes: each runs a version that its row has'(record) {
    for (const { at, name, versions } of listRows(listFreshLooks(record, lagsS.run))) {
      const isRight = isNode(name, (node) => !node.isUp || versions.includes(node.version));
      if (versions.length > 0) yield failIf(!wasTrue(record, at, lagsS.run, isRight), at, `${name} ${versions}`);
    }
  },

  *'nodes: one that is done has rebooted into its version, and one that went back has left it'(record) {
    for (const { at, name, mark, look } of listRows(listLooks(record))) {
      const own = look.run.plan.nodes.find((one) => one.name === name);
      if (!own || look.run.plan.task.kind === 'apply' || (mark !== 'done' && mark !== 'rolled back')) continue;
      const runsIt = isNode(name, ({ version }) => version === (mark === 'done' ? own.toVersion : own.fromVersion));
      // A node that was switched off after its installation starts the new version when it is switched on.
      const hasBooted = look.truth.nodes.some((one) => one.name === name && one.bootedAt > getBegunAt(record, look));
      yield failIf(
        !(hasBooted || hasHappened(record, look, 'reboot', name)) || !wasTrue(record, at, lagsS.run, runsIt),
        at,
        `${name} is ${mark}`,
      );
    }
  },

  *'nodes: none has a tick while it is broken, unless a fact names it'(record) {
    for (const { at, name, mark, look } of listRows(listFreshLooks(record, lagsS.view))) {
      const isAccepted = listChoices(record, 0, at).some((one) => one.startsWith('accept'));
      const isNamed =
        look.data.facts.some(({ items }) => items.some((one) => one.includes(name))) ||
        look.data.checklist?.some(({ text }) => text.includes(name));
      if (mark === 'done' && !isNamed && !isAccepted && look.run.plan.task.kind !== 'apply')
        yield failIf(!wasTrue(record, at, lagsS.view, isNode(name, isSound)), at, name);
    }
  },

  *'nodes: one that the run has not reached has a fault only if something is wrong'(record) {
    for (const { at, name, mark, status, isCurrent, look } of listRows(listFreshLooks(record, lagsS.view))) {
      if (mark !== 'faulty' || isCurrent || look.run.plan.nodes.findIndex((one) => one.name === name) <= look.run.at)
        continue;
      const hasFault = record.moments.some(
        (one) => one.at <= at && one.faults.some(({ node }) => (node ?? name) === name),
      );
      yield failIf(
        !hasFault && !wasTrue(record, at, lagsS.view, (truth) => !truth.canReachKubernetes),
        at,
        `${name}: ${status}`,
      );
    }
  },

  *'nodes: the time that one took is the real one'(record) {
    for (const { at, name, tookMs, look } of listRows(listLooks(record)))
      if (tookMs !== null && look.run.plan.task.kind !== 'apply')
        yield failIf(!isRealNodeTime(record, look, name, tookMs / 1000), at, `${name}: ${tookMs} ms`);
  },

  *'steps: one that is done has happened'(record) {
    for (const look of listLooks(record))
      for (const { name } of look.data.steps.filter(({ state }) => state === 'done')) {
        const isOver = isStepOver(record, look, name);
        if (isOver !== undefined) yield failIf(!isOver, look.at, `${name} of ${look.current}`);
      }
  },

  *'steps: one that is running is not long over'(record) {
    for (const look of listFreshLooks(record, lagsS.run)) {
      const { name } = look.data.steps.find(({ state }) => state === 'running') ?? {};
      if (!name || name === 'start' || name === 'verify' || !isStepCalm(record, look.at)) continue;
      const hasRebooted = hasHappened(record, { ...look, at: look.at - lagsS.run * 1000 }, 'reboot');
      const isBack = !wasTrue(
        record,
        look.at,
        lagsS.run,
        isNode(look.current, (node) => !node.isUp),
      );
      yield failIf(hasRebooted && isBack, look.at, `${name} of ${look.current}`);
    }
  },

  *'steps: one that is late raises an alarm, and says what it waits for'(record) {
    for (const { at, data } of listLooks(record).filter((one) => one.data.steps.some(({ isLate }) => isLate))) {
      const isExplained =
        data.facts.some(({ label }) => ['waiting', 'now', 'error'].includes(label)) ||
        data.checklist?.some(({ state }) => state === 'running' || state === 'failed');
      yield failIf(!isExplained || data.answer.mood === 'planned', at, data.answer.text);
    }
  },

  *'checklist: Talos and etcd have a tick only if they run on the node'(record) {
    for (const { at, data, current } of listFreshLooks(record, lagsS.run))
      for (const { name, state } of data.checklist ?? []) {
        if (state !== 'done' || (name !== 'Talos' && name !== 'etcd')) continue;
        const isSo = isNode(current, (node) => node.isUp && (name === 'etcd' ? node.hasEtcd : node.hasKubelet));
        yield failIf(!wasTrue(record, at, lagsS.view, isSo), at, `${name} of ${current}`);
      }
  },

  *'choices: at most one is recommended'(record) {
    for (const {
      at,
      data: { choices },
    } of listLooks(record).filter(({ data }) => data.choices.length > 0))
      yield failIf(choices.filter((one) => one.isRecommended).length > 1, at, choices.map(({ goal }) => goal).join());
  },

  *'choices: going back begins with a node that its cost names'(record) {
    const looks = listLooks(record);
    for (const { at, data, act } of looks) {
      const { choice, cost = '' } = data.choices.find((one) => one.isRecommended) ?? {};
      const next = looks.find((one) => one.at > at && one.act);
      if (act?.kind === 'follows' && choice === 'rollback' && next && isQuestion(next))
        yield failIf(!cost.includes(String(next.current)), at, `"${cost}" led to "${next.data.answer.text}"`);
    }
  },

  *'choices: going back leads to the version from before the run, and a skip to the next node'(record) {
    for (const look of listLooks(record)) {
      const { at, data, current, run } = look;
      const next = run.plan.nodes[Number(data.nodes.find((one) => one.isCurrent)?.at) + 1]?.name;
      for (const { choice, goal, cost } of data.choices) {
        if (choice === 'skip' && next) yield failIf(!cost.includes(next), at, cost);
        if (choice !== 'rollback' && choice !== 'go back') continue;
        const isOld = isNode(current, ({ version }) => goal.endsWith(version));
        yield failIf(!wasTrue(record, getBegunAt(record, look), 0, isOld), at, goal);
      }
    }
  },
};
