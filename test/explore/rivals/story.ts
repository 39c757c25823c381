import type { SleepingSystem } from '../../helpers/simulation/system.ts';
import { createDice, type Dice } from '../generate.ts';
import { listNodeNames, type StoryCluster, versionsByStep } from '../story-cluster.ts';
import { describeTime, type Stage, type StoryTime } from '../times.ts';

/** What one user wants from talos-tui. */
export interface Wish {
  readonly does: 'upgrade' | 'reboot' | 'reset' | 'defragment';
  /** Only an upgrade has several. */
  readonly nodes: readonly string[];
  readonly output: 'screen' | 'plain';
}

export interface SecondUser {
  readonly by: 'talos-tui';
  readonly wish: Wish;
  readonly computer: 'the same computer' | 'another computer' | 'another computer without Kubernetes';
  /** The user has come as far as the question beforehand, and only confirms at the story's time. */
  readonly isPrepared: boolean;
  /** The user takes the Lease instead of waiting for it. */
  readonly takesOver: boolean;
}

/** The first talos-tui is gone for a while, from the moment at which the rival begins. */
export type Absence =
  | { readonly kind: 'is killed'; readonly seconds: number }
  | { readonly kind: 'sleeps'; readonly seconds: number; readonly on: SleepingSystem };

/** A run, and somebody else who wants to change the cluster in the middle of it. */
export interface RivalStory extends Pick<StoryCluster, 'controlPlanes' | 'workers'> {
  readonly talosctl: NonNullable<StoryCluster['talosctl']>;
  readonly step: 'within 1.13' | 'within 1.14';
  readonly isSlow: boolean;
  readonly first: Wish;
  readonly rival: SecondUser | { readonly by: 'tuppr' | 'talosctl' };
  /** When the rival begins. Its `start` is the first question, and its `stop` is a pause at the second. */
  readonly time: StoryTime;
  /** From then on, the first user answers nothing for this long. */
  readonly hesitatesS: number;
  readonly absence: Absence | null;
}

export const getTarget = ({ step }: RivalStory): string => versionsByStep[step].new;

const stagesByWish: Readonly<Record<'upgrade' | 'reboot', readonly Stage[]>> = {
  upgrade: ['start', 'start', 'drain', 'installation', 'reboot', 'verification', 'question', 'stop'],
  reboot: ['start', 'start', 'drain', 'reboot', 'verification'],
};

/** Every node costs time, so an upgrade leaves out all but two. */
function pickTwo({ pick }: Dice, names: readonly string[]): readonly string[] {
  const first = pick(names);
  return [first, pick(names.filter((name) => name !== first))];
}

function generateSecondUser(dice: Dice, names: readonly string[], first: Wish): SecondUser {
  const { below, pick } = dice;
  const others = names.filter((name) => name !== first.nodes[0]);
  const controlPlanes = names.filter((name) => !name.startsWith('worker'));
  const wishes: readonly Wish[] = [
    { does: 'upgrade', nodes: pickTwo(dice, names), output: 'plain' },
    { does: 'upgrade', nodes: first.nodes, output: pick(['plain', 'screen'] as const) },
    { does: 'reboot', nodes: [pick(others)], output: 'plain' },
    { does: 'reboot', nodes: [pick(names)], output: 'plain' },
    { does: 'reset', nodes: [String(names.at(-1))], output: 'screen' },
    { does: 'defragment', nodes: [pick(controlPlanes)], output: 'screen' },
  ];
  return {
    by: 'talos-tui',
    wish: pick(wishes),
    computer: pick([
      'the same computer',
      'the same computer',
      'another computer',
      'another computer',
      'another computer',
      'another computer without Kubernetes',
    ] as const),
    isPrepared: below(2) === 0,
    takesOver: below(2) === 0,
  };
}

function generateAbsence({ pick }: Dice, rival: RivalStory['rival']): Absence | null {
  const seconds = pick([40, 100, 200]);
  const kind = pick([null, null, null, 'is killed', 'sleeps'] as const);
  if (kind === null) return null;
  // Nobody can start anything on a computer that sleeps.
  const isShared = rival.by === 'talos-tui' && rival.computer === 'the same computer';
  if (kind === 'is killed' || isShared) return { kind: 'is killed', seconds };
  return { kind, seconds, on: pick(['Linux', 'macOS'] as const) };
}

function generateMeeting(number: number): RivalStory {
  const dice = createDice('rivals', number);
  const { below, pick } = dice;
  const controlPlanes = pick([1, 3, 3, 3, 3, 3] as const);
  const size = { controlPlanes, workers: controlPlanes === 1 ? 2 : below(2) };
  const names = listNodeNames(size);
  const does = pick(['upgrade', 'upgrade', 'reboot'] as const);
  const first: Wish =
    does === 'reboot'
      ? { does, nodes: [pick(names)], output: 'plain' }
      : { does, nodes: pickTwo(dice, names), output: below(4) === 0 ? 'screen' : 'plain' };
  const rival =
    number % 3 === 0 ? { by: pick(['tuppr', 'talosctl'] as const) } : generateSecondUser(dice, names, first);
  const stage = pick(stagesByWish[does]);
  return {
    ...size,
    ...pick([
      { step: 'within 1.14', talosctl: '1.14.9' },
      { step: 'within 1.14', talosctl: '1.14.9' },
      { step: 'within 1.13', talosctl: '1.13.9' },
      { step: 'within 1.13', talosctl: '1.13.3' },
    ] as const),
    isSlow: below(3) === 0,
    first,
    rival,
    time: stage === 'start' ? [0, stage, 0] : [1, stage, pick([0, 0, 1, 3])],
    hesitatesS: pick([0, 2, 8, 14, 20, 45]),
    absence: generateAbsence(dice, rival),
  };
}

/** Only a run that is past its plan waits for the Lease, and only a holder that stays away lets it wait for long. */
function withTakeover(story: RivalStory, { pick }: Dice): RivalStory {
  const nodes = listNodeNames(story).filter((name) => !story.first.nodes.includes(name));
  return {
    ...story,
    rival: {
      by: 'talos-tui',
      wish: {
        does: 'upgrade',
        nodes: pick([nodes, story.first.nodes]),
        output: pick(['plain', 'plain', 'screen'] as const),
      },
      computer: 'another computer',
      isPrepared: true,
      takesOver: true,
    },
    time: [1, pick(['drain', 'installation', 'reboot', 'verification'] as const), 1],
    absence: pick([
      { kind: 'is killed', seconds: 150 },
      { kind: 'sleeps', seconds: pick([90, 150]), on: pick(['Linux', 'macOS'] as const) },
    ] as const),
  };
}

/** Two stories in three have a second talos-tui, and a quarter of those lead to a takeover. */
export function generateRivalStory(number: number): RivalStory {
  const story = generateMeeting(number);
  return number % 6 === 5 ? withTakeover(story, createDice('takeover', number)) : story;
}

const describeWish = ({ does, nodes, output }: Wish): string => `${does} ${nodes.join(' and ')} (${output})`;

function describeRival({ rival }: RivalStory): string {
  if (rival.by !== 'talos-tui') return `${rival.by} begins to upgrade`;
  const verb = rival.isPrepared ? 'confirms to' : 'starts to';
  return `bob, on ${rival.computer}${rival.takesOver ? ' and impatient' : ''}, ${verb} ${describeWish(rival.wish)}`;
}

export function describeRivalStory(story: RivalStory): string {
  const { step, talosctl, isSlow, first, time, hesitatesS, absence } = story;
  const parts = [
    `${isSlow ? 'slow ' : ''}${listNodeNames(story).join(', ')} ${step}, talosctl ${talosctl}`,
    `alice wants to ${describeWish(first)}`,
    describeRival(story) + describeTime(time),
    `alice hesitates for ${hesitatesS} s`,
  ];
  if (absence) parts.push(`her talos-tui ${absence.kind}, and is back after ${absence.seconds} s`);
  return parts.join('; ');
}

export function listShorterRivalStories(story: RivalStory): readonly RivalStory[] {
  const { first, rival } = story;
  const changes: Partial<RivalStory>[] = [
    { absence: null },
    { isSlow: false },
    { first: { ...first, output: 'plain' } },
  ];
  if (rival.by === 'talos-tui') changes.push({ rival: { ...rival, takesOver: false } });
  return changes
    .map((change) => ({ ...story, ...change }))
    .filter((shorter) => JSON.stringify(shorter) !== JSON.stringify(story));
}
