import type { MixedMinors } from '../mixed-minors.ts';
import type { StoryCluster } from '../story-cluster.ts';
import type { ReadingName } from './readings.ts';
import type { TroubleName } from './troubles.ts';

export interface StoryTrouble {
  readonly name: TroubleName;
  readonly node: string;
}

/** What happens between the first advice and its paste. */
export type Interlude =
  | { readonly does: 'pauses'; readonly seconds: number }
  | { readonly does: 'heals' }
  | { readonly does: 'breaks'; readonly trouble: StoryTrouble };

/** A user asks the doctor, and runs what it prints. */
export interface AdviceStory extends Pick<StoryCluster, 'controlPlanes' | 'workers'>, MixedMinors {
  readonly troubles: readonly StoryTrouble[];
  /** It fails either for the first doctor only, or for every command. */
  readonly missing: { readonly reading: ReadingName; readonly lasts: boolean } | null;
  readonly interludes: readonly Interlude[];
  /**
   * The twin has the same name, addresses and troubles. It is the default of the terminal that gets the paste, either
   * through that terminal's variables or through the files in the home directory.
   */
  readonly terminal: 'the same' | 'twin by variables' | 'twin by files' | 'after a practice';
}

export const describeTrouble = ({ name, node }: StoryTrouble): string => `${name} (${node})`;

export function describeInterlude(interlude: Interlude): string {
  if (interlude.does === 'pauses') return `a pause of ${interlude.seconds} s`;
  return interlude.does === 'heals' ? 'the first trouble ends' : `then ${describeTrouble(interlude.trouble)}`;
}

export function describeAdviceStory(story: AdviceStory): string {
  const { missing } = story;
  const parts = [`advice for ${story.controlPlanes}+${story.workers} nodes`, ...story.troubles.map(describeTrouble)];
  if (missing) parts.push(`${missing.lasts ? 'always' : 'at first'} without ${missing.reading}`);
  return [...parts, ...story.interludes.map(describeInterlude), `terminal: ${story.terminal}`].join('; ');
}

export function listShorterAdviceStories(story: AdviceStory): readonly AdviceStory[] {
  const { troubles, interludes } = story;
  const shorter: AdviceStory[] = interludes.map((_, index) => ({
    ...story,
    interludes: interludes.toSpliced(index, 1),
  }));
  if (troubles.length > 1) shorter.push(...troubles.map((trouble) => ({ ...story, troubles: [trouble] })));
  if (story.missing) shorter.push({ ...story, missing: null });
  if (story.terminal !== 'the same') shorter.push({ ...story, terminal: 'the same' });
  return shorter;
}
