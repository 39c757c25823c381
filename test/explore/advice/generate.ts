import { pickBySeed, seededRandom } from '../../../source/simulator/seeded-random.ts';
import { drawMinors } from '../mixed-minors.ts';
import { listNodeNames } from '../story-cluster.ts';
import { type ReadingName, readings } from './readings.ts';
import type { AdviceStory, Interlude, StoryTrouble } from './story.ts';
import { getTrouble, type Trouble, type TroubleName, troubleNames } from './troubles.ts';

/** These make a second failure dangerous, so they are the second trouble more often than others. */
const threats: readonly TroubleName[] = [
  ...(['it is dead', 'it is dead', 'only its Talos API is silent', 'it boots'] as const),
  ...(['it was removed from etcd', 'it hangs in a reboot', 'its etcd lags', 'its etcd is full'] as const),
];

/** A cluster has these from its start, or never. */
const builtIn: readonly TroubleName[] = [
  'a worker is an endpoint',
  'it lacks an extension',
  'its machine is gone',
  'it was off during a restore',
  'its kubelet fails since an upgrade',
];

const canComeLater = (name: TroubleName): boolean => !builtIn.includes(name) && !getTrouble(name).asks;

const terminals: readonly AdviceStory['terminal'][] = [
  ...Array<'the same'>(6).fill('the same'),
  ...(['twin by variables', 'twin by files', 'twin by files', 'after a practice'] as const),
];

function createDice(seed: number) {
  return {
    pick: <T>(what: string, all: readonly T[]): T => pickBySeed(all, seededRandom('advice', seed, what)),
    isIn: (what: string, percent: number): boolean => seededRandom('advice', seed, what) % 100 < percent,
  };
}

type Dice = ReturnType<typeof createDice>;

const controlPlanes = listNodeNames({ controlPlanes: 3, workers: 0 });

function pickTrouble({ pick, isIn }: Dice, what: string): StoryTrouble {
  const names = isIn(`${what} threatens`, 65) ? threats : troubleNames.filter(canComeLater);
  return { name: pick(what, names), node: pick(`node of ${what}`, controlPlanes) };
}

function pickInterludes(dice: Dice, { end }: Trouble, isSmall: boolean): readonly Interlude[] {
  const interludes: Interlude[] = [];
  if (end && dice.isIn('heals', 30)) interludes.push({ does: 'heals' });
  if (!isSmall && dice.isIn('breaks', 35)) interludes.push({ does: 'breaks', trouble: pickTrouble(dice, 'later') });
  if (dice.isIn('pauses', 25)) interludes.push({ does: 'pauses', seconds: dice.pick('pause', [30, 600, 3600]) });
  return interludes;
}

function pickMissing({ pick, isIn }: Dice, { without }: Trouble): AdviceStory['missing'] {
  const lasts = isIn('lasts', 40);
  if (without && isIn('telling', 50)) return { reading: without, lasts };
  return isIn('missing', 25) ? { reading: pick('reading', Object.keys(readings) as ReadingName[]), lasts } : null;
}

/** The first trouble comes in turn, so that a few dozen seeds have them all. */
export function generateAdviceStory(seed: number): AdviceStory {
  const dice = createDice(seed);
  const name = troubleNames[seed % troubleNames.length] as TroubleName;
  const trouble = getTrouble(name);
  const terminal = dice.pick('terminal', terminals);
  const first = { name, node: dice.pick('node', controlPlanes) };
  if (terminal === 'after a practice' && trouble.fault && !trouble.follows)
    return { controlPlanes: 3, workers: 0, troubles: [first], missing: null, interludes: [], terminal };

  const mayBeSmall = !trouble.isOfEtcd && name !== 'it lacks an extension';
  // An upgrade of Kubernetes costs too much time on more than one node.
  const isSmall = trouble.follows !== undefined || (mayBeSmall && dice.isIn('small', 25));
  const others = dice.isIn('pair', 40) ? [pickTrouble(dice, 'second')] : [];
  const size = { controlPlanes: isSmall ? 1 : 3, workers: name === 'a worker is an endpoint' ? 1 : 0 } as const;
  let draws = 0;
  return {
    ...size,
    // The other troubles name versions of 1.13 in their commands.
    ...(trouble.isOfEtcd && drawMinors(size, (all) => dice.pick(`minor ${draws++}`, all))),
    troubles: isSmall ? [{ name, node: 'ryzen' }] : [first, ...others],
    missing: pickMissing(dice, trouble),
    interludes: pickInterludes(dice, trouble, isSmall),
    terminal: terminal === 'after a practice' ? 'the same' : terminal,
  };
}
