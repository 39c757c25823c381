import { changeTasks } from '../fault-kind.ts';
import { type FaultKindName, getFaultKind } from '../faults.ts';
import { addComputer, createDice, type Dice, generateFault, generateWhim, takeInTurn } from '../generate.ts';
import { drawMinors } from '../mixed-minors.ts';
import type { Story, StoryFault, UserWhim } from '../story.ts';
import { listNodeNames } from '../story-cluster.ts';
import type { StoryTime } from '../times.ts';
import {
  type ChangeStory,
  countControlPlaneTargets,
  type FolderEdit,
  listTargets,
  type ResetChoices,
} from './story.ts';

type Task = ChangeStory['task'];

const sharedFaults: readonly FaultKindName[] = [
  'dies',
  'dies before a reboot',
  'swallows packets',
  'refuses connections',
  'loses its kubelet',
  'loses its etcd member',
  'reboots by itself',
  'is cordoned by somebody',
  'gets a budget that blocks its drain',
  'runs a backup',
  'cuts talosctl off',
  'loses the Kubernetes API',
  'is locked by another computer',
  'cannot be reached from here',
  'crashes its API server',
  'allows only a reader',
  'is switched off',
  'lets every call hang',
  'becomes an etcd learner',
  'loses its quorum',
  'dies before a reboot',
  'dies before a reboot',
];

const faultsByTask: Readonly<Record<Task, readonly FaultKindName[]>> = {
  apply: [
    ...sharedFaults,
    'refuses a configuration',
    'gets a trial from somebody else',
    'loses its kubelet with a new configuration',
    'stays away after a reboot',
    'never goes down',
    'makes talosctl hang',
    'cannot save an etcd snapshot',
  ],
  reset: [...sharedFaults, 'stays away after a reboot', 'cannot save an etcd snapshot'],
  shutdown: sharedFaults,
};

const whimNames: readonly UserWhim['does'][] = [
  'is killed',
  'is killed',
  'is killed',
  'quits',
  'quits',
  'mistypes',
  'pauses',
  'abort',
  'skip',
  'end talosctl',
];

const folderEdits: readonly (readonly FolderEdit[])[] = [
  ['sysctl'],
  ['sysctl'],
  ['sysctl', 'password'],
  ['boot setting'],
  ['sysctl', 'boot setting'],
  ['installation'],
  ['address'],
  ['sysctl', 'address'],
  ['address', 'boot setting'],
  ['new file'],
  ['overwritten file'],
];

function generateReset({ below, pick }: Dice): ResetChoices {
  const system = pick(['everything', 'STATE and EPHEMERAL', 'EPHEMERAL', 'EPHEMERAL', 'nothing'] as const);
  return {
    isGraceful: below(3) > 0,
    reboots: below(4) > 0,
    system,
    wipesUserDisk: system === 'nothing' || below(4) === 0,
    savesSnapshot: below(4) > 0,
    hasSecondDisk: below(4) === 0,
  };
}

/** The plan is blocked if the last control plane is to leave etcd, so few stories try that. */
function fitReset({ below }: Dice, story: ChangeStory): Pick<ChangeStory['change'], 'reset'> {
  const { reset } = story.change;
  const endsCluster = countControlPlaneTargets(story) === story.controlPlanes;
  return reset && endsCluster && below(5) > 0 ? { reset: { ...reset, isGraceful: false } } : {};
}

function generateChoices(dice: Dice, task: Task): ChangeStory['change'] {
  const { below, pick } = dice;
  const overrides = below(2) === 0;
  if (task === 'reset') return { reset: generateReset(dice), overrides };
  if (task === 'shutdown') return { isForced: below(4) === 0, overrides };
  const edits = pick(folderEdits);
  return {
    edits,
    trialS: pick([60, 120] as const),
    keepsEditing: edits.includes('sysctl') && below(3) === 0,
    // The run would wait for that boot longer than a story lasts.
    overrides: overrides && !edits.includes('overwritten file'),
  };
}

/** @param needsMembers - its fault shows something only if etcd has several members */
function generateCluster(dice: Dice, task: Task, seed: number, needsMembers: boolean): ChangeStory {
  const { below, pick } = dice;
  const controlPlanes = needsMembers ? 3 : pick([1, 3, 3] as const);
  const workers = controlPlanes === 1 ? pick([1, 2]) : pick([0, 1]);
  const names = listNodeNames({ controlPlanes, workers });
  const targets = Array.from({ length: pick([1, 1, 2]) }, () => pick(names));
  const applications = pick([[], ['web'], ['web', 'valkey']] as const);
  // The simulated budget of web counts nodes, so one that stays away would block the next.
  const hasWeb = task === 'apply' || new Set(targets).size === 1;
  return {
    task,
    controlPlanes,
    workers,
    leftOut: names.filter((name) => !targets.includes(name)),
    applications: applications.filter((name) => hasWeb || name !== 'web'),
    hasStorage: false,
    hasGate: false,
    slowPart: null,
    step: pick(['from 1.12', 'within 1.13', 'within 1.14', 'within 1.14'] as const),
    // Only the screen can begin a reset or a shutdown.
    output: task === 'apply' && below(4) > 0 ? 'plain' : 'screen',
    user: pick(['follows the advice', 'follows the advice', 'repairs', 'repairs', 'aborts', 'chooses freely']),
    change: generateChoices(dice, task),
    whims: [],
    faults: [],
    seed,
  };
}

function generateFlaw({ pick }: Dice, story: ChangeStory): Pick<ChangeStory['change'], 'flaw'> {
  const node = pick(listTargets(story));
  const flaws: NonNullable<ChangeStory['change']['flaw']>[] = [];
  if (story.task === 'shutdown') flaws.push({ name: 'shutdown-hangs', node });
  if (story.task === 'reset') flaws.push({ name: 'reset-fails', node }, { name: 'etcd-stays', node });
  const other = story.leftOut.find((name) => !name.startsWith('worker'));
  if (other && story.controlPlanes > 1) flaws.push({ name: 'node-down', node: other });
  return flaws.length > 0 ? { flaw: pick(flaws) } : {};
}

/** An apply asks twice about most nodes. */
function spreadTime({ below }: Dice, { task }: Story, time: StoryTime): StoryTime {
  const [confirmations, stage, seconds] = time;
  if (task !== 'apply' || stage === 'start') return time;
  return [Math.max(0, 2 * confirmations + (stage === 'question' ? below(2) : -below(2))), stage, seconds];
}

function canHappen(story: ChangeStory, fault: StoryFault): boolean {
  const { sets } = getFaultKind(fault);
  // The simulator cuts a node off with this same fault, and ends both together.
  if (sets.includes('node-down') && story.change.edits?.includes('address'))
    return story.leftOut.includes(String(fault.node));
  return true;
}

function generateWhims(dice: Dice, story: ChangeStory, count: number): readonly UserWhim[] {
  const whims = Array.from({ length: count }, () => generateWhim(dice, story, dice.pick(whimNames))).map((whim) => ({
    ...whim,
    time: spreadTime(dice, story, whim.time),
  }));
  const reverts = story.task === 'apply' && dice.below(6) === 0;
  return reverts ? [...whims, { does: 'revert', time: [1, 'question', 0] }] : whims;
}

/** The stories take the tasks in turn, and each task takes its faults in turn. */
export function generateChangeStory(seed: number): ChangeStory {
  const dice = createDice('change', seed);
  const task = changeTasks[seed % changeTasks.length] as Task;
  const number = Math.floor(seed / changeTasks.length);
  const kind = takeInTurn([...faultsByTask[task], ...Array(10).fill(null)], number) as FaultKindName | null;
  const needsMembers = kind !== null && (kind === 'dies before a reboot' || getFaultKind({ kind }).needs !== undefined);
  const cluster = generateCluster(dice, task, seed, needsMembers);
  const faults = (kind ? [generateFault(dice, cluster, kind)] : [])
    .map((fault) => ({ ...fault, time: spreadTime(dice, cluster, fault.time) }))
    .filter((fault) => canHappen(cluster, fault));
  const flaw = kind === null && dice.below(2) === 0 ? generateFlaw(dice, cluster) : {};
  const story: ChangeStory = {
    ...cluster,
    faults,
    change: { ...cluster.change, ...flaw, ...fitReset(createDice('graceful', seed), cluster) },
  };
  const whims = generateWhims(dice, story, dice.pick(kind ? [0, 0, 1, 2] : [0, 1, 1, 2]));
  // The drawn minors decide which talosctl and which documents fit, so they come after the computer's own.
  const minors = drawMinors(cluster, createDice('minors', seed).pick);
  return { ...addComputer({ ...story, whims }), ...minors, task, change: story.change };
}
