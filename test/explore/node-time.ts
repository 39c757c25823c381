import { hasSamePlan, type Moment, type StoryRecord } from './record.ts';

const errorS = 2;

export function toSeconds(text = ''): number {
  const get = (unit: string): number => Number(new RegExp(`(\\d+) ${unit}\\b`).exec(text)?.[1] ?? 0);
  return 3600 * get('h') + 60 * get('min') + get('s');
}

/** A node's turn lasts from its confirmation until it is verified, but a stop need not count. Each end lies between two looks. */
export function isRealNodeTime({ moments }: StoryRecord, now: Moment, name: string, saidS: number): boolean {
  const isAtWork = ({ at, run }: Moment): boolean =>
    at <= now.at &&
    hasSamePlan(run, now.run) &&
    run?.plan.nodes[run.at]?.name === name &&
    ['working', 'failed'].includes(run.phase);
  const first = moments.findIndex(isAtWork);
  const last = moments.findLastIndex(isAtWork);
  const lastQuestion = moments.slice(0, last).findLastIndex(({ run }) => run?.phase === 'confirming');
  const getSpanS = (from: number, to: number): number =>
    (Number((moments[to] ?? now).at) - Number(moments[from]?.at)) / 1000;
  const from = Math.max(first, lastQuestion + 1);
  const isWorking = (index: number): boolean => moments[index]?.run?.phase === 'working';
  const workS = Array.from({ length: Math.max(0, last - from) }, (_, offset) => from + offset)
    .filter((index) => isWorking(index) && isWorking(index + 1))
    .reduce((sum, index) => sum + getSpanS(index, index + 1), 0);
  return saidS >= workS - errorS && saidS <= getSpanS(first - 1, last + 1) + errorS;
}
