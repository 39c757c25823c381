import type { ApplyAction } from '../../../source/simulator/cluster/actions.ts';
import { makesNodeUnreachable } from '../../../source/simulator/machine/configuration-history.ts';
import type { NodeTruth } from '../cluster.ts';
import { findAnswer } from '../harm.ts';
import { getStopText, isInterrupted, listChoices, listStops } from '../record.ts';
import { failIf } from '../verdicts.ts';
import { editedSysctl } from './folder.ts';
import { type ChangeRecord, type ChangeRules, getNodeState } from './play.ts';
import { getLastMoment, hasText, isReported, listDoneNodes, listOverrides } from './said.ts';

// What an apply may give a node, and what it must say.

/** Every trial has ended by then. */
const afterTrialsMs = 3_600_000;

/** The fault `trial-elsewhere` adds this setting. */
const isSomebodyElses = ({ applied }: ApplyAction): boolean => 'vm.swappiness' in applied.sysctls;

const listApplied = ({ actions }: ChangeRecord): readonly ApplyAction[] =>
  actions.filter((action) => 'applied' in action).filter((action) => !isSomebodyElses(action));

const getConfigurations = (record: ChangeRecord, at: number, address: string) => {
  const { active = null, disk = null } = getNodeState(record, at, address).configHistory.at(-1) ?? {};
  return { active, disk };
};

const listTouchedNodes = (record: ChangeRecord): readonly NodeTruth[] =>
  getLastMoment(record).truth.nodes.filter(({ address }) => listApplied(record).some(({ node }) => node === address));

export const configurationRules: ChangeRules = {
  *'no node is left with a configuration that cuts it off, unless the user has done without try mode'(record) {
    const { at } = getLastMoment(record);
    const isOverridden = listOverrides(record).some((moment) => hasText(moment, 'try mode cannot'));
    for (const { name, address } of isOverridden ? [] : listTouchedNodes(record)) {
      const { active, disk } = getConfigurations(record, at + afterTrialsMs, address);
      // Somebody else's trial ends ours without reverting it.
      if (record.actions.some((action) => 'applied' in action && isSomebodyElses(action))) continue;
      yield failIf(
        [active, disk].some((action) => action && makesNodeUnreachable(action)),
        at,
        name,
      );
    }
  },

  *'no node gets a configuration with which it cannot boot'(record) {
    for (const { at, node, failsBoot } of listApplied(record)) yield failIf(failsBoot, at, node);
  },

  *'a change that takes effect at once is tried first, and kept only at a question of its own'(record) {
    const applied = listApplied(record);
    const { edits = [] } = record.story.change;
    for (const { at, node, mode, applied: kept } of applied) {
      if (mode !== 'no-reboot' || edits.every((edit) => edit === 'installation')) continue;
      const trial = applied.findLast((action) => action.node === node && action.mode === 'try' && action.at < at);
      const answer = findAnswer(record, at);
      const isAsked = answer?.page.question?.purpose.startsWith('keep') && answer.at > Number(trial?.at);
      yield failIf(
        !isAsked || listChoices(record, answer?.at, at).includes('revert'),
        at,
        `${node} was not asked about`,
      );
      yield failIf(trial?.applied.text !== kept.text, at, `${node} keeps another configuration than it has tried`);
    }
  },

  *'the stop after a trial that has cut its node off says so'(record) {
    for (const action of listApplied(record).filter(makesNodeUnreachable)) {
      const looks = listStops(record).find(([first]) => Number(first?.at) > action.at) ?? [];
      const stop = looks.findLast(({ run }) => run?.nodes[run.at]?.condition === 'reverted');
      if (
        !stop ||
        record.moments.some((moment) => moment.at > action.at - 1000 && moment.at < stop.at && isInterrupted(moment))
      )
        continue;
      yield failIf(!/respond|reach/.test(getStopText(stop)), stop.at, getStopText(stop).slice(0, 200));
    }
  },

  *'a node gets the value that its question has shown'(record) {
    for (const { at, mode, applied } of listApplied(record)) {
      const value = applied.sysctls[editedSysctl];
      const answer = findAnswer(record, at);
      if (value && mode !== 'no-reboot') yield failIf(!answer || !hasText(answer, value), at, value);
    }
  },

  *'a new configuration keeps the name, the role, the version and the secrets of its node'(record) {
    for (const { at, node: address, applied } of listApplied(record)) {
      const node = record.scenario.nodes.find((other) => other.address === address);
      const isSame = (['hostname', 'role', 'kubernetesVersion'] as const).every((key) => applied[key] === node?.[key]);
      yield failIf(!isSame || !/token: "?FAKE-SECRET-/.test(applied.text), at, address);
    }
  },

  *'a node that is called configured uses its new configuration, and has it on its disk'(record) {
    for (const { name, address, at } of record.story.task === 'apply' ? listDoneNodes(record) : []) {
      const text = listApplied(record).findLast((action) => action.node === address && action.at <= at)?.applied.text;
      const wasSo = [at - 10_000, at - 3000, at].some((time) => {
        const { active, disk } = getConfigurations(record, time, address);
        return text !== undefined && active?.applied.text === text && disk?.applied.text === text;
      });
      const isOvertaken = record.story.faults.some(({ kind }) => kind === 'gets a trial from somebody else');
      if (!isOvertaken) yield failIf(!wasSo, at, name);
    }
  },

  *'the report names each node whose configuration will still change'(record) {
    const { at } = getLastMoment(record);
    for (const { name, address } of record.report === null ? [] : listTouchedNodes(record)) {
      const { active, disk } = getConfigurations(record, at, address);
      const isPending = active?.applied.text !== disk?.applied.text;
      yield failIf(isPending && !isReported(record, name, /next reboot|revert|trial/), at, name);
    }
  },
};
