import { limitLines } from '../../base/count-text.ts';
import { type FactItem, toFactItems } from '../../base/frame.ts';
import { formatDifference, listDecisiveDifferences } from '../../comparison/findings.ts';
import { listInterruptions } from '../../forecast/interruptions.ts';
import { describeInterruptions } from '../../forecast/text.ts';
import type { PlannedCommand, UpgradePlan } from '../../preflight/plan.ts';
import { getCall } from '../../preflight/split-upgrade.ts';
import type { RunState, RunUserChoice } from '../types.ts';
import { listMoveBackEffects } from '../undo/move-back-text.ts';
import { describeNotes } from '../verify/comparison.ts';
import { describeTried, isStoppedAsUntried } from '../verify/tried.ts';
import { getCurrentStep } from './transitions.ts';
import { getRowForecast, listRowWarnings } from './worker-row.ts';

/** The question before a node, without its command and its forecast. */
export function describeStepQuestion(state: RunState, maxWarnings = Infinity): readonly FactItem[] {
  const { warnings = [], does = [], meanwhile = [] } = state.pendingConfirmation ?? {};
  const whileDown =
    meanwhile.length > 0 ? [`While ${getCurrentStep(state)?.node.name} is down: ${meanwhile.join('; ')}`] : [];
  return [
    ...toFactItems('risk', limitLines(warnings, maxWarnings)),
    ...toFactItems('effect', [...describeTried(state), ...describeNotes(state), ...does, ...whileDown]),
  ];
}

/** What the user must see before typing the word for a choice. */
export function describeChoiceEffects(choice: RunUserChoice, state: RunState): readonly FactItem[] {
  const { pendingConfirmation: pending, comparison } = state;
  if (choice === 'move back') return toFactItems('effect', listMoveBackEffects(state));
  if (choice === 'accept' || choice === 'accept all')
    return toFactItems(
      isStoppedAsUntried(state) ? 'risk' : 'error',
      listDecisiveDifferences(comparison).map((difference) => formatDifference(difference)),
    );
  if (choice !== 'all workers' || !pending) return [];
  if (state.action === 'apply') return toFactItems('risk', listRowWarnings(pending));
  const lines = describeInterruptions(listInterruptions(getRowForecast(pending), 'all'), 'its node');
  return [
    ...toFactItems('risk', listRowWarnings(pending)),
    ...toFactItems(
      'effect',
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

/** Flags that say how talosctl reports or waits, and not what it does. */
const quietFlags = ['--progress', '--drain-timeout'];
/** All before the version, in an image such as "factory.talos.dev/installer/376567:v1.13.3". */
const imageNamePattern = /^[^@]+(?=:[^/:@]+$)/;

/** The command in short, for a question. Only the image's name and the flags that change nothing are left out. */
export function summarizeCommand({ command, node, parts }: PlannedCommand): string {
  // Without --wait, --timeout says when the node takes a configuration back.
  const omitted = command.includes('--wait') ? [...quietFlags, '--timeout'] : quietFlags;
  const words = command.flatMap((word, index) => {
    const previous = command[index - 1] ?? '';
    if (omitted.includes(word) || omitted.includes(previous)) return [];
    return previous === '--image' ? word.replace(imageNamePattern, '…') : word;
  });
  return `talosctl ${words.join(' ')} -n ${node}${parts ? ', then reboot' : ''}`;
}

/** The steps of a plan, each with what stays up meanwhile. A step lacks commands if an image or endpoint is missing. */
export const describePlannedSteps = ({ steps, nodes }: UpgradePlan, format: (command: PlannedCommand) => string) =>
  steps.map(({ title, commands }) => {
    const down = nodes.filter(
      ({ command, meanwhile }) =>
        command &&
        commands.some((plannedCommand) => plannedCommand.command === getCall(command, 'install').command) &&
        meanwhile.length > 0,
    );
    const notes = down.flatMap(({ name, command, meanwhile }) => [
      `while ${name} is down: ${meanwhile.join('; ')}`,
      ...(command?.drainByRun && command.command.includes('--drain-timeout')
        ? [`talos-tui drains ${name} itself; --drain is for running this by hand`]
        : []),
    ]);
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
