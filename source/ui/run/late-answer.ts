import type { KeyName } from '../input/keys.ts';

/** A slow terminal shows the old question for five more seconds, and people look at their keyboard while they type. */
const lateAnswerMs = 10_000;

/** Keeps the answer to a withdrawn question from acting as keys. Any other key works at once. */
export interface LateAnswerFilter {
  /** @param rest - the part of the answer that the user has not typed yet */
  expect(rest: string): void;
  forget(): void;
  /** Call this for every key. */
  drops(key: KeyName): boolean;
}

export function createLateAnswerFilter(later: (ms: number, callback: () => void) => () => void): LateAnswerFilter {
  let expected: readonly KeyName[] = [];
  let cancel = (): void => {};

  function forget(): void {
    cancel();
    expected = [];
  }

  return {
    forget,
    expect(rest) {
      cancel();
      expected = [...rest, 'enter'];
      cancel = later(lateAnswerMs, forget);
    },
    drops(key) {
      const isNext = key === expected[0];
      expected = isNext ? expected.slice(1) : [];
      return isNext;
    },
  };
}
