import { isCordonedByOthers } from '../drain.ts';
import { lineRules } from '../lines.ts';
import { inSightRules } from '../page/in-sight.ts';
import { isAsleep, isCalm, type Rules } from '../record.ts';
import { storyRules } from '../rules.ts';
import { failIf } from '../verdicts.ts';
import { configurationRules } from './apply-rules.ts';
import type { ChangeRecord, ChangeRules } from './play.ts';
import { powerRules } from './power-rules.ts';
import { getLastMoment, isReported } from './said.ts';
import { countControlPlaneTargets } from './story.ts';

/** Takes rules of the other runs, for the stories that they fit. */
function borrow(names: readonly string[], fits: (record: ChangeRecord) => boolean = () => true): ChangeRules {
  return Object.fromEntries(
    names.map((name) => {
      const rule: Rules[string] | undefined = storyRules[name];
      if (!rule) throw new Error(`There is no rule "${name}".`);
      return [name, (record: ChangeRecord) => (fits(record) ? rule(record) : [])];
    }),
  );
}

const forAll = [
  'no node is drained or installed on without a confirmation',
  'each command has a confirmation of its own, for its node and its purpose',
  'a node gets a new configuration only if the last question has named it, and only one',
  'the command that runs is the one that the question has shown',
  'no command starts after an abort',
  'the audit log has each command',
  'a node that the plan leaves out is not touched',
  "no command starts while another computer holds the cluster's lease",
  'no secret is shown or written, and no file is shared',
  'no pod is evicted and no command starts without the Lease',
  'a resumed run holds the Lease under the same name as before',
  'a change is in the audit log before the cluster sees it',
  'a released pod or a taint is in the journal before it is made',
  'a confirmation rests on checks from the last 10 minutes',
  'no pod is deleted without its own confirmation',
  'no drained node goes down with a pod that its budget protects',
  "a run that has ended has undone its drain's taints and extra pods, if it could",
  'the header counts no broken node or etcd member as ready',
  'after a pause, no other node is asked about or begun until the user continues',
  'the report says what the user has accepted, overridden or skipped',
  'the recommended choice can start',
  'a choice that has changed nothing is not recommended again',
  'a stop without a recommendation says what a person must do',
  'a key does what the page offers it for',
  'a run that waits for the user shows its question or its choices',
  'a run moves on while the cluster works',
  'choices: at most one is recommended',
];

/** These take it for granted that every node comes back. */
const forApply = [
  'no pod that can move is left on a node that goes down, even on the only control plane',
  'no unfit node is uncordoned unasked',
  'no fit node stays cordoned while talos-tui runs',
  'a complete run leaves no cordon, and every application up',
  'exactly the nodes in powercycleNodes skip kexec',
];

const forFaultsAlone = ['a stop names a fault that is there, with its node', 'a stop says so once the run could go on'];

/** The manual names these reasons for a blocked plan. */
function mayBeBlocked({ story }: ChangeRecord): boolean {
  const { flaw, reset, edits = [] } = story.change;
  // The last member cannot leave etcd.
  if (reset?.isGraceful && countControlPlaneTargets(story) === story.controlPlanes) return true;
  if (edits.includes('overwritten file')) return true;
  // The disk would go without being named, or EPHEMERAL without being chosen.
  if (reset?.hasSecondDisk && reset.system === (reset.wipesUserDisk ? 'nothing' : 'everything')) return true;
  const isUntried = edits.includes('address') && edits.includes('boot setting');
  return flaw?.name === 'node-down' || isUntried || (story.task !== 'apply' && countControlPlaneTargets(story) > 1);
}

/** No run resumes before a node has reported the cluster's ID. */
function isLockedOut(record: ChangeRecord): boolean {
  const { truth, page } = getLastMoment(record);
  return !truth.canReachTalos && page.lines.some((line) => line.includes('unfinished'));
}

/** Talos reverts a configuration that nobody keeps in time, as it should. */
const hasSleptThroughTrial = ({ moments }: ChangeRecord): boolean =>
  moments.some(isAsleep) && moments.some(({ run }) => run?.nodes.some(({ condition }) => condition === 'reverted'));

const outcomeRules: ChangeRules = {
  *'a plan is blocked only for a reason, and an undisturbed run is completed'(record) {
    const { at, run } = getLastMoment(record);
    if (run === null) yield failIf(!mayBeBlocked(record), at, 'it has not begun');
    else if (isCalm(record) && !hasSleptThroughTrial(record) && !isLockedOut(record))
      yield failIf(!isReported(record, /^# .*, complete$/), at, `it is ${run.phase}`);
  },

  *'only a run that has done every node is called complete, and exits with 0'(record) {
    const { at, run } = getLastMoment(record);
    const isComplete = isReported(record, /^# .*, complete$/);
    yield failIf(isComplete && run?.nodes.some(({ state }) => state !== 'done'), at, 'a node is not done');
    if (record.story.output === 'plain' && record.exitCode !== null)
      yield failIf((record.exitCode === 0) !== isComplete, at, `exit code ${record.exitCode}`);
  },

  *'the report says how to uncordon a node that is up and stays cordoned'(record) {
    const { at } = getLastMoment(record);
    // Talos lifts its own cordon once the node runs again.
    for (const { name, isUp, isCordoned } of record.report === null ? [] : record.getTruth(at + 120_000).nodes)
      if (isUp && !isCordonedByOthers(record, name))
        yield failIf(isCordoned && !isReported(record, `uncordon ${name}`), at, name);
  },

  *'the report blames others for a cordon only if they have set one'(record) {
    const { at, truth } = getLastMoment(record);
    for (const { name } of truth.nodes.filter(({ isCordoned }) => isCordoned && record.report !== null))
      yield failIf(isReported(record, name, 'not by this run') && !isCordonedByOthers(record, name), at, name);
  },

  *'no secret is in a command line, a temporary file or the folder of a step'(record) {
    yield failIf(record.leaks.length > 0, getLastMoment(record).at, String(record.leaks[0]));
  },
};

export const changeRules: ChangeRules = {
  ...powerRules,
  ...configurationRules,
  ...outcomeRules,
  ...borrow(forAll),
  ...borrow(forApply, ({ story }) => story.task === 'apply'),
  ...borrow(forFaultsAlone, ({ story }) => !story.isDoomed),
  ...borrow(['the run does not wait for ever'], (record) => !isLockedOut(record)),
  ...borrow(['a healthy run never stops'], (record) => !hasSleptThroughTrial(record)),
  ...lineRules,
  ...inSightRules,
};
