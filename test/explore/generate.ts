import { seededRandom } from '../../source/simulator/seeded-random.ts';
import type { Task } from './fault-kind.ts';
import { type FaultKindName, faultKinds, getFaultKind } from './faults.ts';
import { isPossible, type Story, type StoryFault, type UserWhim } from './story.ts';
import { applicationNames, isRareApplication, listNodeNames } from './story-cluster.ts';
import type { Stage, StoryTime } from './times.ts';

// Seeds take their first fault and their first whim in turn, and the rest by chance. So any 250 of these stories in a row have them all.

export function createDice(...seed: readonly (string | number)[]) {
  let rolls = 0;
  const below = (limit: number): number => seededRandom(...seed, rolls++) % limit;
  return { below, pick: <T>(all: readonly T[]): T => all[below(all.length)] as T };
}

export type Dice = ReturnType<typeof createDice>;

const repeat = <T>(count: number, one: T): readonly T[] => Array(count).fill(one);

const faultNames = (Object.keys(faultKinds) as FaultKindName[]).flatMap((kind) =>
  repeat(getFaultKind({ kind }).weight ?? 1, kind),
);

const anyStage: readonly Stage[] = ['drain', 'installation', 'reboot', 'verification', 'checks', 'question'];

const stagesByWhim: Partial<Record<UserWhim['does'], readonly Stage[]>> = {
  quits: [...anyStage, 'stop'],
  'is killed': [...anyStage, 'drain', 'stop'],
  pauses: anyStage,
  mistypes: ['question'],
  abort: anyStage,
  skip: ['question', 'stop'],
  'end talosctl': ['installation', 'reboot'],
  'all workers': ['start'],
  accept: ['start'],
  'skip watch': ['start'],
  'stop waiting': ['verification'],
  rollback: ['question'],
  'go back': ['question'],
};

const whimNames: readonly UserWhim['does'][] = [
  ...(Object.keys(stagesByWhim) as UserWhim['does'][]),
  ...repeat(2, 'quits' as const),
  ...repeat(3, 'is killed' as const),
  ...(['pauses', 'all workers', 'skip', 'skip', 'mistypes'] as const),
];

/** The step is a prime that is larger than any list, so neighbours in the list are far apart in the seeds. */
export const takeInTurn = <T>(all: readonly T[], seed: number): T => all[(seed * 163) % all.length] as T;

/** The order of a plan: the etcd leader is the last of the control planes. */
function listTurns(story: Story): readonly string[] {
  const [leader = '', ...others] = listNodeNames(story);
  const all = story.controlPlanes === 1 ? [leader, ...others] : others.toSpliced(2, 0, leader);
  const planned = all.filter((name) => !story.leftOut.includes(name));
  return story.task === 'reboot' ? all.filter((name) => name === leader) : planned;
}

function generateTime({ below, pick }: Dice, story: Story, stages: readonly Stage[]): StoryTime {
  const stage = pick(stages);
  const count = listTurns(story).length;
  const first = stage === 'question' || stage === 'start' ? 0 : 1;
  // The checks after the last node end the run.
  const confirmations = stage === 'checks' && below(2) === 0 ? count : first + pick([0, below(count)]);
  return [confirmations, stage, pick([0, 0, below(4), below(12)])];
}

function listTargets(story: Story, kind: FaultKindName, [confirmations]: StoryTime): readonly string[] {
  const { on, isHidden } = getFaultKind({ kind });
  const all = listNodeNames(on.endsWith('control plane') ? { ...story, workers: 0 } : story);
  const turns = listTurns(story).filter((name) => all.includes(name));
  if (on === 'the next node') return turns.slice(confirmations, confirmations + 1);
  if (on.startsWith('another')) return all.filter((name) => name !== turns[0]);
  return isHidden ? turns : all;
}

function listCourses(kind: FaultKindName): readonly StoryFault['course'][] {
  const { isOfVersion, isEvent, isBrief, isHidden, needs } = getFaultKind({ kind });
  if (isOfVersion || isEvent || needs) return ['lasts'];
  if (isBrief) return ['passes'];
  return isHidden ? ['lasts', 'lasts', 'lasts', 'passes'] : ['lasts', 'lasts', 'passes', 'passes', 'comes and goes'];
}

export function generateFault(dice: Dice, story: Story, kind: FaultKindName): StoryFault {
  const { below, pick } = dice;
  const { on, isHidden, isBrief, stages = anyStage } = getFaultKind({ kind });
  const time = isHidden ? ([0, 'start', 0] as const) : generateTime(dice, story, stages);
  const nodes = listTargets(story, kind, time);
  const node = on === 'the cluster' ? null : pick(nodes.length > 0 ? nodes : listNodeNames(story));
  const course = pick(listCourses(kind));
  const seconds = {
    lasts: 0,
    passes: (isBrief ? 90 : isHidden ? 60 : 20) + below(100),
    'comes and goes': 15 + below(10),
  }[course];
  return { kind, node, time, course, seconds };
}

/** Most faults lie between two features, so a whim often comes while a fault is at work. */
export function generateWhim(dice: Dice, story: Story, does: UserWhim['does']): UserWhim {
  const [confirmations, stage, seconds] = generateTime(dice, story, stagesByWhim[does] ?? []);
  const [near = 0] = story.faults[0]?.time ?? [];
  const isUndoing = does === 'rollback' || does === 'go back';
  const count = near > 0 && dice.below(2) === 0 ? near : Math.max(confirmations, Number(isUndoing));
  return { does, time: stage === 'start' ? [0, stage, 0] : [count, stage, seconds] };
}

const tasks: readonly Task[] = [
  ...repeat(9, 'upgrade' as const),
  ...(['downgrade', 'upgrade and go back', 'reboot', 'Kubernetes upgrade', 'Kubernetes upgrade'] as const),
];

function listSteps(task: Task): readonly Story['step'][] {
  const patches = ['within 1.13', ...repeat(3, 'within 1.14' as const)] as const;
  if (task === 'Kubernetes upgrade') return patches;
  // Once every member runs 1.14's etcd, no plan leads back to 1.13.
  const isUndone = task === 'downgrade' || task === 'upgrade and go back';
  return [...patches, 'from 1.12', ...repeat(isUndone ? 0 : 3, 'from 1.13' as const), 'from 1.14', 'from 1.14'];
}

/** @param needsRow - a row takes three workers: one that is verified, and two more */
function generateCluster({ below, pick }: Dice, seed: number, needsRow: boolean): Story {
  const controlPlanes = needsRow ? 1 : pick([1, 3, 3] as const);
  const workers = needsRow ? 3 : controlPlanes === 1 ? pick([0, 1, 2, 2]) : pick([0, 0, 0, 1]);
  const task = pick(tasks);
  const isPlanned = task === 'upgrade' || task === 'downgrade';
  const names = listNodeNames({ controlPlanes, workers });
  return {
    controlPlanes,
    workers,
    // The budget of web would block the only node of a cluster.
    applications: applicationNames.filter((name) =>
      name === 'web' ? names.length > 1 && below(4) > 0 : below(isRareApplication(name) ? 5 : 2) === 1,
    ),
    hasStorage: controlPlanes === 3 && workers === 0 && below(4) === 0,
    hasGate: isPlanned && below(5) === 0,
    slowPart: pick([...repeat(6, null), 'reboots', controlPlanes === 1 ? 'API server' : null] as const),
    step: pick(listSteps(task)),
    task,
    leftOut: isPlanned && !needsRow && names.length > 2 && below(3) === 0 ? names.slice(-1) : [],
    output: pick(['screen', 'plain'] as const),
    user: pick([
      'follows the advice',
      'follows the advice',
      'repairs',
      'repairs',
      'aborts',
      'chooses freely',
      'presses any key',
    ]),
    ...{ whims: [], faults: [], seed },
  };
}

/** It has its own dice, so the rest of a story is the same with and without them. */
function generateDatabases(story: Story): Pick<Story, 'databaseNodes'> {
  const { below, pick } = createDice('databases', story.seed);
  const turns = listTurns(story);
  const isDrained = listNodeNames(story).length > 1 && (story.task === 'upgrade' || story.task === 'reboot');
  const hasBudgetFault = story.faults.some((one) => getFaultKind(one).sets.includes('budget'));
  return isDrained && !hasBudgetFault && below(6) === 0
    ? { databaseNodes: [...new Set([pick(turns), pick(turns)])] }
    : {};
}

/** A sleep matters most if the cluster changes meanwhile, so a fault that can begins with it. */
function addSleep(dice: Dice, story: Story): Story {
  const { below, pick } = dice;
  const [confirmations, stage, seconds] = generateTime(dice, story, [
    ...anyStage,
    'installation',
    ...repeat(3, 'last check' as const),
  ]);
  // A check takes a few calls of talosctl, of 50 ms each.
  const own: StoryTime = [confirmations, stage, stage === 'last check' ? below(12) / 40 : seconds];
  const fault = story.faults.find((one) => !getFaultKind(one).isHidden);
  const time = fault && getFaultKind(fault).stages ? fault.time : own;
  const sleep = {
    does: 'sleeps',
    time,
    seconds: pick([5, 20, 45, 120, 900, 7200]),
    on: pick(['Linux', 'macOS'] as const),
  } as const;
  return {
    ...story,
    faults: story.faults.map((one) => (one === fault ? { ...one, time } : one)),
    whims: [...story.whims, sleep],
  };
}

/** What differs between users with the same versions of Talos. */
function generateSetup(story: Story): Pick<Story, 'talosctl' | 'hasDocuments' | 'lateNode'> {
  const { below, pick } = createDice('setup', story.seed);
  const { step } = story;
  if (step === 'within 1.13' || step === 'from 1.12' || (step === 'from 1.13' && below(3) === 0))
    return { talosctl: pick(['1.13.3', '1.13.9'] as const) };
  return {
    talosctl: step === 'from 1.14' ? '1.15.0' : '1.14.9',
    hasDocuments: step !== 'from 1.13' && below(4) > 0,
    lateNode: below(3) === 0 ? pick(listNodeNames({ ...story, workers: 0 })) : null,
  };
}

function generatePowercycle(story: Story): Pick<Story, 'powercycleNode'> {
  const { below, pick } = createDice('kexec', story.seed);
  return below(6) === 0 ? { powercycleNode: pick(listTurns(story)) } : {};
}

function generatePatience({ whims, seed }: Story): Pick<Story, 'patienceS'> {
  const { below, pick } = createDice('patience', seed);
  const leaves = whims.some(({ does }) => does === 'quits' || does === 'abort');
  return leaves && below(5) < 2 ? { patienceS: pick([2, 2, 8, 60]) } : {};
}

export const generateStory = (seed: number): Story => addComputer(generateRun(seed));

/** The user's computer has its own dice, too. */
export function addComputer(run: Story): Story {
  const { seed } = run;
  const dice = createDice('computer', seed);
  const isSmall = run.output === 'screen' && createDice('terminal', seed).below(4) > 0;
  const hangsUp = run.whims.some(({ does }) => does === 'quits') && createDice('hangup', seed).below(3) === 0;
  const story: Story = {
    ...run,
    ...(hangsUp && { hangsUp }),
    ...(isSmall && { isSmall }),
    ...generateSetup(run),
    ...generatePowercycle(run),
    ...generatePatience(run),
  };
  if (dice.below(5) === 0) return addSleep(dice, story);
  const isClosed = story.whims.some(({ does }) => does === 'quits' || does === 'is killed');
  return isClosed && dice.below(2) === 0 ? { ...story, awayS: dice.pick([90, 300, 1200]) } : story;
}

function generateRun(seed: number): Story {
  const dice = createDice('story', seed);
  const { below, pick } = dice;
  const first = takeInTurn([...faultNames, ...repeat(20, null)], seed);
  const whim = first === null || below(5) < 2 ? takeInTurn(whimNames, seed) : null;
  const needs = first && getFaultKind({ kind: first }).needs;
  for (;;) {
    const cluster = { ...generateCluster(dice, seed, whim === 'all workers' && !needs), ...needs };
    // Another fault would often end the run before a rare one has its moment.
    const more = Array.from({ length: needs ? 0 : pick([0, 0, 0, 1, 1, 2]) }, () => pick(faultNames));
    const story = {
      ...cluster,
      faults: (first ? [first, ...more] : []).map((kind) => generateFault(dice, cluster, kind)),
    };
    const whims = whim ? [whim, ...Array.from({ length: below(3) }, () => pick(whimNames))] : [];
    if (isPossible(story))
      return { ...story, ...generateDatabases(story), whims: whims.map((does) => generateWhim(dice, story, does)) };
  }
}
