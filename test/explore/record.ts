import { formatFacts } from '../../source/domain/run/page/page.ts';
import type { TimedEvent } from '../../source/domain/run/report/report-history.ts';
import type { OfferedChoice, RunState } from '../../source/domain/run/types.ts';
import type { RecordedAction } from '../../source/simulator/cluster/actions.ts';
import type { Scenario } from '../../source/simulator/cluster/scenario.ts';
import type { ApiWrites } from './api-writes.ts';
import { isWell, type NodeTruth, type Truth } from './cluster.ts';
import type { Page } from './consoles.ts';
import { getFaultKind } from './faults.ts';
import type { Story, StoryFault } from './story.ts';
import type { RulesOf } from './verdicts.ts';

/** One look of the user, beside what the simulator knows. */
export interface Moment {
  readonly at: number;
  readonly page: Page;
  readonly truth: Truth;
  readonly faults: readonly StoryFault[];
  /** Null before the first run. */
  readonly run: RunState | null;
  /** How many calls of talosctl have been made so far. */
  readonly calls: number;
  /** The processes of talosctl that are changing something. */
  readonly talosctlPids: readonly number[];
  /** Whether the process of talos-tui exists. */
  readonly isRunning: boolean;
  /** What the user did next. */
  act?: Act | undefined;
}

export type Act =
  | { readonly kind: 'confirms' | 'follows' | 'presses'; readonly word: string }
  | { readonly kind: 'mistypes'; readonly words: readonly string[] }
  | {
      readonly kind: 'chooses' | 'pauses' | 'goes on' | 'ends the run';
      readonly word: string;
      readonly choice: OfferedChoice | 'pause';
    }
  /** A second Ctrl+C, or a new terminal after a hangup, while talos-tui stays for an uncordon. */
  | { readonly kind: 'leaves at once' }
  | { readonly kind: 'repairs' | 'plans' | 'quits' | 'is killed' | 'stays away' | 'sleeps' | 'gives up' };

/** All that has happened in a story. */
export interface StoryRecord {
  readonly story: Story;
  readonly scenario: Scenario;
  readonly moments: readonly Moment[];
  readonly events: readonly TimedEvent[];
  readonly actions: readonly RecordedAction[];
  readonly calls: readonly string[];
  /** The last run's report, if it has ended. */
  readonly report: string | null;
  readonly exitCode: number | null;
  /** When the gate command has passed. */
  readonly gatePassedAt: readonly number[];
  readonly apiWrites: ApiWrites;
  /** The text of the audit log and of all files that talos-tui has written, and the names of those that others may read. */
  readonly files: { readonly audit: string; readonly all: string; readonly shared: readonly string[] };
  readonly getTruth: (at: number) => Truth;
}

export type Rules = RulesOf<StoryRecord>;

export const getNodeAt = ({ getTruth }: StoryRecord, at: number, { name }: Pick<NodeTruth, 'name'>): NodeTruth =>
  getTruth(at).nodes.find((node) => node.name === name) as NodeTruth;

export const isStopped = (run: RunState | null): run is RunState => run?.phase === 'failed' || run?.phase === 'paused';

/** A plan becomes another object when one of its overrides ends, but keeps its nodes. */
export const hasSamePlan = (one: RunState | null | undefined, other: RunState | null | undefined): boolean =>
  one?.plan.nodes.length === other?.plan.nodes.length &&
  (one?.plan.nodes ?? []).every((node, index) => node === other?.plan.nodes[index]);

/** The moments of the last seconds up to this time. */
export const listRecent = ({ moments }: Pick<StoryRecord, 'moments'>, at: number, seconds: number): readonly Moment[] =>
  moments.filter((one) => one.at <= at && one.at >= at - seconds * 1000);

/** Whether something has been true at every look for this long. */
export const hasHeld = (
  record: Pick<StoryRecord, 'moments'>,
  at: number,
  seconds: number,
  isSo: (moment: Moment) => boolean,
): boolean => Number(record.moments[0]?.at) <= at - seconds * 1000 && listRecent(record, at, seconds).every(isSo);

export const hasCrashes = ({ truth }: Moment): boolean => truth.nodes.some((one) => one.hasCrashingPods);

/** Such a moment has no page, because the user has left the run. */
const isAway = ({ act }: Moment): boolean => act?.kind === 'stays away' || act?.kind === 'leaves at once';

export const isClosed = (moment: Moment): boolean =>
  moment.act?.kind === 'quits' || moment.act?.kind === 'is killed' || isAway(moment);

/** Such a moment has the simulator's state, but an empty page. */
export const isAsleep = ({ act }: Moment): boolean => act?.kind === 'sleeps';

/** talos-tui sees nothing from this moment until the next. */
export const isInterrupted = (moment: Moment): boolean => isClosed(moment) || isAsleep(moment);

/** The user does something that nothing has advised, and that may make a run end otherwise. */
export const isWilful = ({ act }: Moment): boolean =>
  act?.kind === 'presses' || (act?.kind === 'chooses' && act.choice !== 'all workers' && act.choice !== 'skip watch');

/** A hidden fault of a node does nothing before that node's turn. */
export const listFaultsAtWork = ({ faults, run }: Moment): readonly StoryFault[] =>
  faults.filter((fault) => {
    const { isHidden, isHarmless, on, failsDryRun } = getFaultKind(fault);
    const at = run?.plan.nodes.findIndex(({ name }) => name === fault.node) ?? -1;
    const isOwn = isHidden && on === 'a node';
    return !isHarmless && (!isOwn || (failsDryRun && run?.at === at) || Number(run?.nodes[at]?.confirmations) > 0);
  });

/** When the first fault or wilful act came. It is infinite if there was none. */
export function getCalmEnd({ moments, story }: StoryRecord): number {
  if (story.isDoomed) return 0;
  const index = moments.findIndex((one) => isWilful(one) || listFaultsAtWork(one).length > 0);
  return index < 0 ? Number.POSITIVE_INFINITY : Number(moments[Math.max(0, index - 1)]?.at);
}

export const isCalm = (record: StoryRecord, at = Number.MAX_SAFE_INTEGER): boolean => at < getCalmEnd(record);

/** Whether the step in progress is undisturbed, whatever has happened to earlier ones. */
export function isStepCalm(record: StoryRecord, at: number): boolean {
  if (isCalm(record, at)) return true;
  const { moments, story } = record;
  if (story.isDoomed) return false;
  const from = moments.findLastIndex((one) => one.at < at && one.act?.kind === 'confirms');
  const to = moments.findIndex((one) => one.at > at);
  const { run, truth } = moments[from] ?? {};
  const isFirstTry =
    run?.phase === 'confirming' && run.action === run.plan.task.kind && run.nodes[run.at]?.confirmations === 0;
  if (!isFirstTry || to < 0 || !truth?.nodes.every((node) => isWell(node) && !node.isCordoned)) return false;
  return moments.slice(from, to + 1).every((one) => !isWilful(one) && listFaultsAtWork(one).length === 0);
}

export const findGivingUp = ({ moments }: StoryRecord): Moment | undefined =>
  moments.find(({ act }) => act?.kind === 'gives up');

/** The stories of the user's choices, as the journal has them. */
export const listChoices = ({ events }: StoryRecord, from = 0, to = Number.POSITIVE_INFINITY): readonly string[] =>
  events.flatMap(({ at, event }) => {
    if (at < from || at > to) return [];
    return event.type === 'chosen' ? event.choice : event.type === 'continued' ? 'continue' : [];
  });

/** A slow terminal may still show the step when the journal already has its stop. */
const isPageBehind = ({ page: { built } }: Moment, before: Moment | undefined): boolean =>
  !isStopped(before?.run ?? null) && built?.data.title === 'meanwhile' && !built.data.outlook;

/** The looks at each stop, from its first until the user acts or the run goes on. */
export function listStops({ moments }: StoryRecord): readonly (readonly Moment[])[] {
  const stops: Moment[][] = [];
  for (const [index, moment] of moments.entries()) {
    const before = moments[index - 1];
    if (!isStopped(moment.run) || moment.page.question || isAsleep(moment) || isAway(moment)) continue;
    if (isPageBehind(moment, before)) continue;
    const isSame = before && stops.at(-1)?.at(-1) === before && (!before.act || before.act.kind === 'repairs');
    if (isSame) stops.at(-1)?.push(moment);
    else stops.push([moment]);
  }
  return stops;
}

/** What a stop says, without the header and the rows of the nodes. */
export function getStopText({ page: { lines, built } }: Moment): string {
  if (built) return [built.data.answer.text, ...formatFacts(built.data.facts)].join('\n');
  const at = lines.findLastIndex((line) =>
    /^(Stopped|The run can go on|You stopped|Paused|Rolled back to|The rollback did not help|The pods have left|\S+ is back(?= on|, but))\b/.test(
      line,
    ),
  );
  return lines.slice(Math.max(0, at)).join('\n');
}
