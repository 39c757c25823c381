import { pickBySeed, seededRandom } from '../../../source/simulator/seeded-random.ts';
import { listNodeNames } from '../story-cluster.ts';
import { type ReadingName, readings } from './readings.ts';
import type { AdviceStory, Interlude, StoryTrouble } from './story.ts';
import { getTrouble, type TroubleName, troubleNames } from './troubles.ts';

/** These make a second failure dangerous, so they are the second trouble more often than others. */
const threats: readonly TroubleName[] = [
  ...(['it is dead', 'it is dead', 'only its Talos API is silent', 'it boots'] as const),
  ...(['it was removed from etcd', 'it hangs in a reboot', 'its etcd lags', 'its etcd is full'] as const),
];

/** A cluster has these from its start, or never. */
const builtIn: readonly TroubleName[] = troubleNames.filter(
  (name) => name === 'a worker is an endpoint' || getTrouble(name).shape || getTrouble(name).planFlags,
);

const terminals: readonly AdviceStory['terminal'][] = [
  ...Array<'the same'>(6).fill('the same'),
  ...(['twin by variables', 'twin by files', 'twin by files', 'after a practice'] as const),
];

/** The first trouble comes in turn, so that a few dozen seeds have them all. */
export function generateAdviceStory(seed: number): AdviceStory {
  const pick = <T>(what: string, all: readonly T[]): T => pickBySeed(all, seededRandom('advice', seed, what));
  const isIn = (what: string, percent: number): boolean => seededRandom('advice', seed, what) % 100 < percent;
  const name = troubleNames[seed % troubleNames.length] as TroubleName;
  const { fault, without, end, isOfEtcd, planFlags } = getTrouble(name);
  const terminal = pick('terminal', terminals);
  if (terminal === 'after a practice' && fault) {
    const troubles = [{ name, node: pick('node', listNodeNames({ controlPlanes: 3, workers: 0 })) }];
    return { controlPlanes: 3, workers: 0, troubles, asks: 'the doctor', missing: null, interludes: [], terminal };
  }

  const isPair = isIn('pair', 30);
  const breaks = isIn('breaks', 25);
  const isSmall = !isOfEtcd && name !== 'it lacks an extension' && !isPair && !breaks && isIn('small', 60);
  const size = { controlPlanes: isSmall ? 1 : 3, workers: name === 'a worker is an endpoint' ? 1 : 0 } as const;
  const nodes = listNodeNames({ ...size, workers: 0 });
  const pickOther = (what: string): StoryTrouble => {
    const names = isIn(`${what} threatens`, 65) ? threats : troubleNames.filter((one) => !builtIn.includes(one));
    return { name: pick(what, names), node: pick(`node of ${what}`, nodes) };
  };
  const interludes: Interlude[] = [];
  if (end && isIn('heals', 20)) interludes.push({ does: 'heals' });
  if (breaks) interludes.push({ does: 'breaks', trouble: pickOther('later') });
  if (isIn('pauses', 25)) interludes.push({ does: 'pauses', seconds: pick('pause', [30, 600, 3600]) });
  const isTelling = without !== undefined && isIn('telling', 50);
  const reading = isTelling ? without : pick('reading', Object.keys(readings) as ReadingName[]);
  return {
    ...size,
    troubles: [{ name, node: pick('node', nodes) }, ...(isPair ? [pickOther('second')] : [])],
    asks: planFlags || isIn('plans', 15) ? 'a plan' : 'the doctor',
    missing: isTelling || isIn('missing', 25) ? { reading, lasts: isIn('lasts', 40) } : null,
    interludes,
    terminal: terminal === 'after a practice' ? 'the same' : terminal,
  };
}
