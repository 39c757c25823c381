import { formatDifference, listDecisiveDifferences } from '../compare/patience.ts';
import { limitLines } from '../count-text.ts';
import { listInterruptions } from '../forecast/interruptions.ts';
import { describeInterruptions } from '../forecast/text.ts';
import type { PlannedCommand, UpgradePlan } from '../preflight/plan.ts';
import { describeRunChoice, listAvailableChoices } from './choices.ts';
import { listFailureReasons } from './comparison.ts';
import { listBlamedSteps } from './move-back.ts';
import { describeBlame, listMoveBackEffects } from './move-back-text.ts';
import type { ReportedProgress } from './progress.ts';
import { getCurrentStep } from './transitions.ts';
import { adviseOnUntried, describeTried } from './tried.ts';
import type { NodeCondition, RunState, RunUserChoice } from './types.ts';
import { getRowForecast, listRowWarnings } from './worker-row.ts';

/** What a run says, made once for the screen and for `--plain`. */
export interface Statement {
  readonly role: 'problem' | 'warning' | 'fact' | 'advice';
  readonly text: string;
}

const say = (role: Statement['role'], texts: readonly string[]): readonly Statement[] =>
  texts.map((text) => ({ role, text }));

/** The question before a node, without its command and its forecast. */
export function describeStepQuestion(state: RunState, maxWarnings = Infinity): readonly Statement[] {
  const { warnings = [], does = [], meanwhile = [] } = state.pendingConfirmation ?? {};
  const whileDown =
    meanwhile.length > 0 ? [`While ${getCurrentStep(state)?.node.name} is down: ${meanwhile.join('; ')}`] : [];
  return [
    ...say('warning', limitLines(warnings, maxWarnings)),
    ...say('fact', [...describeTried(state), ...does, ...whileDown]),
  ];
}

/** What the user must see before typing the word for a choice. */
export function describeChoiceEffects(
  choice: RunUserChoice,
  state: RunState,
  maxNames = Infinity,
): readonly Statement[] {
  const { pendingConfirmation: pending, comparison } = state;
  if (choice === 'move back') return say('fact', listMoveBackEffects(state));
  if (choice === 'accept' || choice === 'accept all')
    return say(
      'problem',
      listDecisiveDifferences(comparison).map((one) => formatDifference(one)),
    );
  if (choice !== 'all workers' || !pending) return [];
  const lines = describeInterruptions(listInterruptions(getRowForecast(pending), 'all'), 'its node', maxNames);
  return [
    ...say('warning', listRowWarnings(pending)),
    ...say(
      'fact',
      lines.length > 0
        ? lines
        : [
            pending.ahead
              ? 'No application is interrupted.'
              : 'What this interrupts is unknown, because the pods cannot be read.',
          ],
    ),
  ];
}

/** @param errors - talosctl's, which come after the run's own reasons because they may only be a consequence */
export function describeStop(state: RunState, errors: readonly string[], maxLines: number): readonly Statement[] {
  const reasons = listFailureReasons(state);
  const own = state.phase === 'failed' ? [...(getCurrentStep(state)?.nodeState.reasons ?? []), ...errors] : [];
  return [
    ...say(state.phase === 'failed' ? 'problem' : 'warning', limitLines(reasons, maxLines)),
    ...say(
      'fact',
      limitLines(
        own.filter((one) => !reasons.includes(one)),
        maxLines,
      ),
    ),
    ...say('advice', [...describeBlame(state), ...adviseOnUntried(state)]),
  ];
}

/** Whether the blamed nodes have failing workloads, and none of them can run on another node. */
function areFailingPodsTied(state: RunState): boolean {
  const forecast = listBlamedSteps(state).flatMap(({ nodeState }) => nodeState.before?.forecast ?? []);
  const listPods = (key: string) => forecast.flatMap((one) => (one.key === key ? one.pods : []));
  const failing = (state.comparison?.differences ?? [])
    .filter(({ verdict, failsOn }) => verdict !== 'fine' && failsOn)
    // A difference may also be about something else than a workload.
    .filter(({ key }) => state.workloadBaseline?.[key] !== undefined || listPods(key).length > 0)
    .map(({ key }) => listPods(key));
  return failing.length > 0 && failing.every((pods) => pods.length > 0 && pods.every(({ fate }) => fate === 'stays'));
}

/** Accepting, overriding and skipping are never recommended. */
function recommendChoice(state: RunState, offered: readonly RunUserChoice[]): RunUserChoice | undefined {
  const byCondition: Partial<Record<NodeCondition, RunUserChoice>> = {
    'left cordoned': 'uncordon',
    'not as planned': 'rollback',
    // A retry would install what the user has just rejected.
    'rolled back': state.action === 'rollback' ? 'abort' : 'rollback',
    untouched: 'retry',
  };
  const own = byCondition[getCurrentStep(state)?.nodeState.condition ?? 'on its way'];
  const waysBack = areFailingPodsTied(state)
    ? (['rollback earlier', own, 'rollback'] as const)
    : (['move back', 'rollback earlier', own] as const);
  return ([...waysBack, 'reboot', 'watch', 'retry'] as const).find((one) => one && offered.includes(one));
}

/** The choices that are open now, with their texts. At a stop, one is recommended. */
export function listOffers(state: RunState, reported: ReportedProgress | null) {
  const offered = listAvailableChoices(state);
  const recommended = recommendChoice(state, offered);
  return offered.map((choice) => ({
    choice,
    ...describeRunChoice(choice, state, reported),
    isRecommended: choice === recommended,
  }));
}

/** The steps of a plan, each with what stays up meanwhile. A step lacks commands if an image or endpoint is missing. */
export const describePlannedSteps = ({ steps, nodes }: UpgradePlan, format: (command: PlannedCommand) => string) =>
  steps.map(({ title, commands }) => {
    const down = nodes.filter(
      ({ command, meanwhile }) => command && commands.includes(command) && meanwhile.length > 0,
    );
    const notes = down.map(({ name, meanwhile }) => `while ${name} is down: ${meanwhile.join('; ')}`);
    return {
      title,
      down,
      notes: commands.length > 0 ? notes : ['no command: see the checks'],
      commands: commands.map(format),
    };
  });

/** The same as shell input, with comments. */
export const formatStepsAsScript = (...args: Parameters<typeof describePlannedSteps>): readonly string[] =>
  describePlannedSteps(...args).flatMap(({ title, notes, commands }) => [
    '',
    ...[title, ...notes].map((text) => `# ${text}`),
    ...commands,
  ]);
