import type { Moment, StoryRecord } from '../record.ts';

/** A line may wrap anywhere, so this ignores spaces. */
export const hasText = ({ page }: Moment, text: string): boolean =>
  page.lines.join('').replace(/\s/g, '').includes(text.replace(/\s/g, ''));

export const getLastMoment = ({ moments }: StoryRecord): Moment => moments.at(-1) as Moment;

/** Whether one line of the report has all of these. Its commands and their times do not count. */
export function isReported({ report }: StoryRecord, ...patterns: readonly (string | RegExp)[]): boolean {
  const lines = (report ?? '').replaceAll('\\', '').split('## This run')[0]?.split('\n') ?? [];
  return lines.some((line) =>
    patterns.every((pattern) => (typeof pattern === 'string' ? line.includes(pattern) : pattern.test(line))),
  );
}

/** The looks at which the user has overridden a blocker of the plan. */
export const listOverrides = ({ moments }: StoryRecord): readonly Moment[] =>
  moments.filter(({ run, act }) => run === null && act?.kind === 'confirms');

/** The first look at which each node counts as done. */
export function listDoneNodes({ moments }: StoryRecord) {
  return (moments.at(-1)?.run?.plan.nodes ?? []).flatMap(({ name, address }, index) => {
    const moment = moments.find(({ run }) => run?.nodes[index]?.state === 'done');
    return moment ? { name, address, at: moment.at } : [];
  });
}
