import { expect, it } from 'vitest';
import { displayWidth } from '../../../source/text/width.ts';
import { lineToText } from '../../../source/ui/text/lines.ts';
import { foldedPhaseLine, type ProgressPhase } from '../../../source/ui/text/progress.ts';

const names = ['pull', 'cordon', 'drain', 'watch moved pods', 'install', 'down', 'boot', 'etcd', 'uncordon', 'verify'];

const phasesAt = (at: number, state: ProgressPhase['state'] = 'running'): readonly ProgressPhase[] =>
  names.map((name, index) => ({
    name,
    state: index === at ? state : index < at ? 'done' : 'waiting',
    startedAt: index <= at ? 0 : null,
    endedAt: index < at ? 0 : null,
    usualMs: 90_000,
  }));

const fold = (phases: readonly ProgressPhase[], columns: number, now = 42_000) =>
  lineToText(foldedPhaseLine(phases, now, columns));
const listNames = (text: string) => names.filter((name) => text.includes(` ${name}`));

it('names every phase if they fit, then counts those ahead, and then those that are done', () => {
  expect(listNames(fold(phasesAt(4), 200))).toEqual(names);
  expect(listNames(fold(phasesAt(4), 99))).toEqual(names.slice(0, 5));
  expect(fold(phasesAt(4), 49)).toMatch(/^ +✔ 4 \w+ +. install 42 s.* 5 more steps$/);
});

it.each([42_000, 761_000])('fits 80 columns with the running phase and its time, after %i ms', (now) => {
  for (const [at, name] of names.entries()) {
    const text = fold(phasesAt(at), 80, now);
    expect(text).toMatch(new RegExp(`${name} \\d`));
    expect(displayWidth(text), text).toBeLessThanOrEqual(80);
  }
});

it('never folds a failed phase', () => {
  expect(listNames(fold(phasesAt(5, 'failed'), 40))).toEqual(['down']);
});
