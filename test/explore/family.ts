import type { CountsByRule, Violation } from './verdicts.ts';

export interface Judgement {
  readonly violations: readonly Violation[];
  readonly counts: CountsByRule;
  readonly transcript: string;
}

/** One kind of story. A story is plain JSON, and always plays the same way. */
export interface StoryFamily<S extends object = object> {
  generate(number: number): S;
  /** Whether a story from a file is one of these. */
  owns(story: object): boolean;
  /** The search gives a score for each task. */
  getTask(story: S): string;
  describe(story: S): string;
  /** Plays the story in a simulation that the caller has started. */
  judge(story: S): Promise<Judgement>;
  /** Lists the stories that are one step shorter, the biggest steps first. */
  listShorter(story: S): readonly S[];
}
