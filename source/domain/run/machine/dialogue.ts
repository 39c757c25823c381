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
import { getRowForecast, listRowWarnings, listRowWorkers } from './worker-row.ts';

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
      listDecisiveDifferences(comparison).map((one) => formatDifference(one)),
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

const splitImage = ({ command }: PlannedCommand) => {
  const at = command.indexOf('--image') + 1;
  return { image: at > 0 ? command[at] : undefined, rest: JSON.stringify(command.toSpliced(at, 1)) };
};

/** Once the user has confirmed a worker, one line is enough for a command that differs at most in its image. */
export function shortenRepeatedCommand(
  state: RunState,
): { readonly text: string; readonly sameAs: string | null } | null {
  const command = state.pendingConfirmation?.command;
  if (!command || listRowWorkers(state).length === 0) return null;
  const { image, rest } = splitImage(command);
  const alike = state.plan.nodes.filter(
    (node, at) => state.nodes[at]?.state === 'done' && splitImage(node.command).rest === rest,
  );
  if (image === undefined || alike.length === 0) return null;
  const same = alike.findLast((node) => splitImage(node.command).image === image);
  const registry = image.slice(0, image.indexOf('/') + 1);
  const isRegistryKnown = alike.some((node) => splitImage(node.command).image?.startsWith(registry));
  const shortImage = same
    ? `…${image.slice(image.lastIndexOf(':'))}`
    : (isRegistryKnown ? image.replace(/^[^/]*\//, '…/') : image).replace(/([0-9a-f]{8})[0-9a-f]{56}/, '$1…');
  const reboot = command.parts ? ', then reboot' : '';
  return { text: `talosctl upgrade --image ${shortImage} … -n ${command.node}${reboot}`, sameAs: same?.name ?? null };
}

/** The steps of a plan, each with what stays up meanwhile. A step lacks commands if an image or endpoint is missing. */
export const describePlannedSteps = ({ steps, nodes }: UpgradePlan, format: (command: PlannedCommand) => string) =>
  steps.map(({ title, commands }) => {
    const down = nodes.filter(
      ({ command, meanwhile }) =>
        command && commands.some((one) => one.command === getCall(command, 'install').command) && meanwhile.length > 0,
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
