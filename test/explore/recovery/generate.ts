import { createDice, type Dice } from '../generate.ts';
import { drawMinors } from '../mixed-minors.ts';
import { listNodeNames } from '../story-cluster.ts';
import { type DamageName, type MishapName, mishaps } from './faults.ts';
import {
  type QuestionKind,
  type RecoveryEvent,
  type RecoveryJob,
  type RecoveryStory,
  type RecoveryTime,
  repairs,
} from './story.ts';

const deaths: readonly DamageName[] = [
  ...(['it is dead', 'it is dead', 'it is dead', 'it is dead', 'it is dead', 'it is dead'] as const),
  ...(['it swallows packets', 'only its Talos API is silent', 'another control plane is dead'] as const),
];

const calm: readonly DamageName[] = ['nothing is wrong', 'nothing is wrong', 'nothing is wrong', 'its etcd is full'];

const damagesByJob: Readonly<Record<RecoveryJob, readonly DamageName[]>> = {
  replace: deaths,
  'remove member': deaths,
  restore: [
    ...(['the others have lost their data', 'the others have lost their data'] as const),
    ...(['the others have lost their data', 'one other is dead, and one has lost its data'] as const),
    ...(['the other control planes are dead', 'the other control planes are dead'] as const),
    ...(['the other control planes are dead', 'its etcd is lost', 'another control plane is dead'] as const),
  ],
  defragment: [...calm, 'another control plane is dead'],
  'defragment all': calm,
  disarm: ['its etcd is full'],
  'hand over': [...calm, 'another control plane is dead'],
};

const questionsByJob: Readonly<Record<RecoveryJob, readonly QuestionKind[]>> = {
  replace: ['remove member', 'remove member', 'delete Node'],
  restore: ['wipe', 'wipe', 'wipe', 'restore', 'restore', 'choose data'],
  defragment: ['defragment'],
  'defragment all': ['defragment'],
  disarm: ['disarm'],
  'remove member': ['remove member'],
  'hand over': ['hand over'],
};

const commonMishaps: readonly MishapName[] = [
  ...(['dies', 'dies', 'dies', 'swallows packets', 'reboots by itself', 'lags behind', 'has a slow disk'] as const),
  ...(['refuses to be an endpoint', 'cannot be reached from here', 'loses the Kubernetes API'] as const),
  'is locked by another computer',
];

const ownMishapsByJob: Partial<Record<RecoveryJob, readonly MishapName[]>> = {
  replace: ['cannot save a snapshot', 'cannot save any snapshot', 'loses the Kubernetes API'],
  restore: ['cannot save any snapshot', 'fails its first restore', 'forgets its first restore'],
  defragment: ['cannot be defragmented', 'lags behind'],
  'defragment all': ['cannot be defragmented', 'lags behind'],
};

type Setting = Omit<RecoveryStory, 'events'>;

function listQuestions({ recovery, node, damage, workers }: Setting): readonly QuestionKind[] {
  if (node.startsWith('worker')) return ['delete Node'];
  const kinds = [...questionsByJob[recovery]];
  if (recovery === 'restore' && damage.includes('dead')) kinds.push('give up');
  if (recovery === 'restore' && workers > 0) kinds.push('restart kubelet');
  return kinds;
}

function generateTime({ below, pick }: Dice, setting: Setting): RecoveryTime {
  const { recovery, readsS } = setting;
  const of = pick(listQuestions(setting));
  const index = recovery === 'defragment all' ? below(3) : 0;
  if (below(2) === 0) return { stage: 'question', of, index, afterMs: below(readsS * 1000) };
  return { stage: 'step', of, index, afterMs: below(pick([600, 1500, 4000, 15_000])) };
}

function generateMishap(dice: Dice, setting: Setting, time: RecoveryTime): RecoveryEvent {
  const { below, pick } = dice;
  const own = ownMishapsByJob[setting.recovery] ?? [];
  const mishap = pick(own.length > 0 && below(3) === 0 ? own : commonMishaps);
  const isOfRestore = mishap.endsWith('restore');
  const controlPlane = isOfRestore ? 'ryzen' : pick(listNodeNames({ ...setting, workers: 0 }));
  const { on } = mishaps[mishap];
  return {
    does: 'goes wrong',
    mishap,
    node: on === 'a control plane' ? controlPlane : on,
    time: below(own.includes(mishap) ? 2 : 5) === 0 ? null : time,
    ...(below(2) === 0 && !isOfRestore && { seconds: pick([5, 20, 60]) }),
  };
}

function generateEvent(dice: Dice, setting: Setting, time: RecoveryTime): RecoveryEvent {
  const { below, pick } = dice;
  const canHeal = ['replace', 'restore', 'remove member'].includes(setting.recovery);
  const roll = below(canHeal ? 17 : 12);
  if (roll < 5) return generateMishap(dice, setting, time);
  if (roll < 8) {
    const seconds = pick(time?.stage === 'question' ? [30, 900, 8 * 3600] : [20, 120, 1200]);
    return { does: 'sleeps', seconds, on: pick(['Linux', 'macOS'] as const), time };
  }
  if (roll < 11) return { does: pick(['is killed', 'is interrupted'] as const), awayS: pick([1, 5, 40]), time };
  if (roll < 12) return { does: 'is started twice', lingers: below(2) === 0, time };
  const isPartial = setting.damage === 'the other control planes are dead' && below(2) === 0;
  return {
    does: 'heals',
    time,
    ...(isPartial && { onlyNode: 'intel' }),
    ...(below(3) === 0 && { seconds: pick([5, 20]) }),
  };
}

function chooseNode({ pick }: Dice, recovery: RecoveryJob, names: readonly string[]): string {
  if (recovery === 'restore') return 'ryzen';
  // The leader is ryzen, so intel is the wrong node.
  if (recovery === 'hand over') return pick(['ryzen', 'ryzen', 'ryzen', 'ryzen', 'ryzen', 'intel']);
  return pick(recovery === 'replace' ? names : names.slice(0, 3));
}

/** The numbers take a replacement, a restore and a repair in turn. */
export function generateRecoveryStory(number: number): RecoveryStory {
  const dice = createDice('recovery', number);
  const { below, pick } = dice;
  const repair = repairs[Math.floor(number / 3) % repairs.length] ?? 'defragment';
  const recovery = (['replace', 'restore', repair] as const)[number % 3] ?? repair;
  const damage = pick(damagesByJob[recovery]);
  const size = { controlPlanes: damage === 'its etcd is lost' ? 1 : 3, workers: pick([0, 0, 1]) } as const;
  const isOnScreen = recovery === repair || below(6) === 0;
  const setting: Setting = {
    ...{ recovery, damage, ...size, place: isOnScreen ? 'screen' : 'shell' },
    node: chooseNode(dice, recovery, listNodeNames({ ...size, workers: isOnScreen ? 0 : size.workers })),
    isCurrent: below(4) > 0,
    isBusy: recovery === 'restore' && below(2) === 0,
    readsS: pick([2, 2, 8, 30]),
    mistypes: below(5) === 0,
    takes: pick(['mine', 'newest'] as const),
    ...drawMinors(size, createDice('minors', number).pick),
  };
  const events: RecoveryEvent[] = [];
  for (let left = pick([1, 1, 2, 2, 2, 3]); left > 0; left--) {
    // Things that happen together are the hardest, such as a node that returns during a sleep.
    const shared = below(2) === 0 ? events.at(-1)?.time : null;
    events.push(generateEvent(dice, setting, shared ?? generateTime(dice, setting)));
  }
  // The user reads on until a quorum that has returned is lost again.
  const isBrief = events.some((event) => event.does === 'heals' && event.seconds);
  return { ...setting, events, readsS: setting.readsS + (isBrief ? 25 : 0) };
}
