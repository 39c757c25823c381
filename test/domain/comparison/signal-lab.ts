import { expect } from 'vitest';
import { countSignals, type SignalInput } from '../../../source/domain/comparison/count-signals.ts';
import type { NodeStep } from '../../../source/domain/comparison/disruptions.ts';
import { type Signal, SignalLog, type SignalSeries } from '../../../source/domain/comparison/signals.ts';
import { toDifferences } from '../../helpers/findings.ts';

/** Times are in seconds. A worker's step starts talosctl 20 s after its confirmation. */
export const step = (node: string, from: number, to: number | null, more: Partial<NodeStep> = {}): NodeStep => ({
  ticket: from,
  node,
  isControlPlane: false,
  from: from * 1000,
  downAt: (from + 20) * 1000,
  to: to && to * 1000,
  ...more,
});

export const outage = (subject: string, from: number, to: number | null, isDown = true) => ({
  subject,
  isDown,
  from: from * 1000,
  to: to && to * 1000,
});

export const every = (gap: number, from: number, to: number): number[] =>
  Array.from({ length: Math.floor((to - from) / gap) + 1 }, (_, index) => from + index * gap);

export type TimedSignal = Signal & Pick<SignalSeries, 'state'> & { readonly at: readonly number[] };

const signal =
  (kind: Signal['kind'], signature: string, text: string) =>
  (at: readonly number[], more: Partial<TimedSignal> = {}): TimedSignal => ({
    ...{ kind, signature, text, source: 'pods', subject: 'apps/web', node: 'intel', at },
    ...more,
  });

export const warning = signal('warning', 'event Odd', 'Odd: something is odd');
export const crash = signal('crash', 'crash', 'crashed with OOMKilled, exit code 137');
export const unready = signal('unready', 'unready', 'became unready');
export const failure = signal('failed', 'failed', 'a pod failed: exit code 1');

export const withNewNodes = (...names: string[]) => ({ newNodes: new Map(names.map((name) => [name, { name }])) });

/** The run began at 800 s, and intel has been back with the change since 1000 s. Later signals are left out. */
export function inputAt(now: number, signals: readonly TimedSignal[], more: Partial<SignalInput> = {}): SignalInput {
  const log = new SignalLog();
  for (const { at, state, ...one } of signals) {
    for (const time of at) if (time <= now) log.add(one, [[time * 1000, 1]]);
    log.setState(one, state);
  }
  return {
    ...{ now: now * 1000, begunAt: 800_000, patienceMs: 300_000, ignored: [], changed: [], outages: [] },
    ...{ failingJobs: [], knownUntil: now * 1000, logsReadAt: { intel: now * 1000 } },
    ...{ signals: log.list(), steps: [step('intel', 900, 1000)], ...withNewNodes('intel') },
    ...more,
  };
}

export const judgeAt = (...args: Parameters<typeof inputAt>) =>
  toDifferences(countSignals(inputAt(...args)), args[0] * 1000);

/** The worst verdict, or "nothing". */
export function verdictAt(...args: Parameters<typeof judgeAt>): string {
  const [worst] = judgeAt(...args);
  return worst ? { worse: 'stop', settling: 'wait', fine: 'note' }[worst.verdict] : 'nothing';
}

/** How the verdict changes from second to second, e.g. "1100 wait, 1300 stop". */
function trace(signals: readonly TimedSignal[], more: Partial<SignalInput> = {}, until = 1800): string {
  const changes: string[] = [];
  let last = 'nothing';
  for (const now of every(5, 1000, until)) {
    const verdict = verdictAt(now, signals, more);
    if (verdict !== last) changes.push(`${now} ${verdict}`);
    last = verdict;
    if (verdict === 'stop') break;
  }
  return changes.join(', ');
}

export type TraceCase = [title: string, signals: TimedSignal[], expected: string, more?: Partial<SignalInput>];

export const check = (_: string, ...[signals, expected, more]: [TimedSignal[], string, Partial<SignalInput>?]) =>
  expect(trace(signals, more)).toBe(expected);

export const twoNodes = {
  steps: [step('intel', 900, 1000), step('m1mac', 1100, 1200)],
  ...withNewNodes('intel', 'm1mac'),
};
