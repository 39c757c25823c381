import { limitLines } from '../../domain/count-text.ts';
import { describeDamage } from '../../domain/run/breakage.ts';
import { describeAccepted } from '../../domain/run/comparison.ts';
import { describeStepCondition } from '../../domain/run/condition-text.ts';
import { describeRunLeftovers } from '../../domain/run/leftovers.ts';
import { describeDowntimes } from '../../domain/run/report-downtime.ts';
import { describeRunPhase } from '../../domain/run/run-text.ts';
import type { FollowedStep, RunProgress } from './run-view.ts';
/** talosctl's step, unless it is that of an earlier attempt. */
export const getOwnStep = ({ step, state }: RunProgress): FollowedStep | null =>
  step?.ticket === state.step?.ticket ? step : null;

export const describeFailedStep = (run: RunProgress, index: number) =>
  describeStepCondition(run.state, index, getOwnStep(run)?.reported.isPostCheckPassed === true);

export type SummaryItem = readonly [label: string, text: string];
const label = (name: string, texts: readonly string[] = []): readonly SummaryItem[] =>
  texts.map((text) => [name, text]);

/** How a run ended, for the screen, `--plain` and the lines at exit. `damage` and `reported` come with its report. */
export function summarizeRun({ state, journal, alsoLeft, ended, report }: RunProgress, maxLines: number) {
  const left = describeRunLeftovers(state);
  return {
    outcome: describeRunPhase({ ...state, reasons: state.reasons.filter((reason) => !left.includes(reason)) }),
    damage: describeDamage(ended ?? {}, maxLines),
    known: [
      ...label('problem', state.finalProblems),
      ...label('accepted', describeAccepted(state)),
      ...label('left', left),
    ],
    reported: [
      ...label('downtime', limitLines(describeDowntimes(ended?.downtime), maxLines)),
      ...label('left', alsoLeft),
      ...label('report', report === null ? [] : [journal.replace(/jsonl$/, 'md')]),
    ],
  };
}

export const formatSummaryItem = (item: SummaryItem): string => item.join(': ');

/** In ms. */
export const listDoneNodeDurations = ({ state, turns }: RunProgress): readonly number[] =>
  turns.flatMap(({ startedAt, endedAt }, at) =>
    state.nodes[at]?.state === 'done' && startedAt !== null && endedAt !== null ? endedAt - startedAt : [],
  );
