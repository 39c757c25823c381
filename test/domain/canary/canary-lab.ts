import type { NodeStep } from '../../../source/domain/canary/disruptions.ts';
import { type JudgeInput, judgeSignals } from '../../../source/domain/canary/judge.ts';
import { type Signal, SignalLog } from '../../../source/domain/canary/signals.ts';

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

export type TimedSignal = Signal & { readonly at: readonly number[] };

const signal =
  (kind: Signal['kind'], signature: string, text: string) =>
  (at: readonly number[], more: Partial<Signal> = {}): TimedSignal => ({
    ...{ kind, signature, text, subject: 'apps/web', node: 'intel', at },
    ...more,
  });

export const warning = signal('warning', 'event Odd', 'Odd: something is odd');
export const crash = signal('crash', 'crash', 'crashed with OOMKilled, exit code 137');
export const unready = signal('unready', 'unready', 'became unready');
export const failure = signal('failed', 'failed', 'a pod failed: exit code 1');

export const withNewNodes = (...names: string[]) => ({ newNodes: new Map(names.map((name) => [name, { name }])) });

/** The run began at 800 s, and intel has been back with the change since 1000 s. Later signals are left out. */
export function inputAt(now: number, signals: readonly TimedSignal[], more: Partial<JudgeInput> = {}): JudgeInput {
  const log = new SignalLog();
  for (const { at, ...one } of signals) for (const time of at) if (time <= now) log.add(one, [[time * 1000, 1]]);
  return {
    ...{ now: now * 1000, begunAt: 800_000, patienceMs: 300_000, ignored: [], changed: [], outages: [] },
    ...{ signals: log.list(), steps: [step('intel', 900, 1000)], ...withNewNodes('intel') },
    ...more,
  };
}

export const judgeAt = (...args: Parameters<typeof inputAt>) => judgeSignals(inputAt(...args));

/** The worst verdict, or "nothing". */
export function verdictAt(...args: Parameters<typeof judgeAt>): string {
  const verdicts = judgeAt(...args).map(({ verdict }) => verdict);
  return (['worse', 'settling', 'fine'] as const).find((one) => verdicts.includes(one)) ?? 'nothing';
}

/** How the verdict changes from second to second, e.g. "1100 settling, 1300 worse". */
export function trace(signals: readonly TimedSignal[], more: Partial<JudgeInput> = {}, until = 1800): string {
  const changes: string[] = [];
  let last = 'nothing';
  for (const now of every(5, 1000, until)) {
    const verdict = verdictAt(now, signals, more);
    if (verdict !== last) changes.push(`${now} ${verdict}`);
    last = verdict;
    if (verdict === 'worse') break;
  }
  return changes.join(', ');
}
