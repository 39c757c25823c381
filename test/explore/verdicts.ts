/** One case that a rule has applied to. */
export interface Verdict {
  readonly isBroken: boolean;
  readonly at: number;
  /** What is wrong, if it is broken. */
  readonly text: string;
}

/** A rule yields a verdict for each case that it applies to, also for the good ones. */
export type RulesOf<T> = Readonly<Record<string, (record: T) => Iterable<Verdict>>>;

export interface Violation {
  readonly rule: string;
  readonly at: number;
  readonly text: string;
}

export type CountsByRule = Readonly<Record<string, number>>;

export const failIf = (problem: unknown, at: number, text: string): Verdict => ({
  isBroken: Boolean(problem),
  at,
  text,
});

/** Returns the first violation of each rule, and how often each has applied. */
export function applyRules<T>(rules: RulesOf<T>, record: T) {
  const violations: Violation[] = [];
  const counts: Record<string, number> = {};
  for (const [rule, judge] of Object.entries(rules)) {
    const verdicts = [...judge(record)];
    const broken = verdicts.find(({ isBroken }) => isBroken);
    if (broken) violations.push({ rule, at: broken.at, text: broken.text });
    counts[rule] = verdicts.length;
  }
  return { violations, counts };
}

/** A search of this many stories has had every kind of fault about three times. */
export const longSearchStories = 1000;

/** Lists the rarest rule first. A rule that never applies proves nothing, so it fails a long search. */
export function summarizeCounts(stories: readonly CountsByRule[]) {
  const rules = [...new Set(stories.flatMap((one) => Object.keys(one)))]
    .map((rule) => ({
      rule,
      stories: stories.filter((one) => one[rule]).length,
      cases: stories.reduce((sum, one) => sum + (one[rule] ?? 0), 0),
    }))
    .toSorted((a, b) => a.stories - b.stories);
  const idle = rules.flatMap(({ rule, cases }) => (cases === 0 ? rule : []));
  return { rules, idle, hasFailed: idle.length > 0 && stories.length >= longSearchStories };
}
