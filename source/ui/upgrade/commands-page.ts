import { actionKeyLabel } from '../../domain/own-keys.ts';
import type { NodePlan, PlannedStep, UpgradePlan } from '../../domain/preflight/plan.ts';
import { talosTuiProgramName } from '../../domain/preflight/planned-commands.ts';
import { isDowngrade } from '../../domain/upgrade/path.ts';
import type { Screen } from '../core/screen.ts';
import type { PageContent } from '../pages/page.ts';
import { listOverriddenFindings, planVerdict } from '../pages/plan-lines.ts';
import { findRunStartBlocker } from '../pages/upgrade-view.ts';
import { findPowerStartBlocker } from '../power/commands.ts';
import { plannedStepLines, type StepText } from '../text/commands.ts';
import { hanging, type Tone } from '../text/lines.ts';
import { chosenKubernetes, wizardPlan } from './kubernetes/chosen.ts';
import { kubernetesCommands, kubernetesCommandTexts } from './kubernetes/plan-pages.ts';
import { targetText } from './target-page.ts';

/** A node goes down in the step that contains its own upgrade command. */
function goingDown(plan: UpgradePlan, { commands }: PlannedStep): readonly NodePlan[] {
  return plan.nodes.filter(({ address, command }) =>
    commands.some((one) => one.node === address && one.command.join('\0') === command?.command.join('\0')),
  );
}

/** Returns texts such as "while intel is down: etcd 2/3, can lose 0; 2 of 3 control planes". */
function meanwhileTexts(plan: UpgradePlan, step: PlannedStep): readonly string[] {
  return goingDown(plan, step)
    .filter(({ meanwhile }) => meanwhile.length > 0)
    .map(({ name, meanwhile }) => `while ${name} is down: ${meanwhile.join('; ')}`);
}

/** Such a plan contains a talos-tui command, which asks before it changes anything. */
const isKubernetesFirst = ({ steps }: UpgradePlan): boolean =>
  steps.some(({ commands }) => commands.some(({ program }) => program === talosTuiProgramName));

/** This is shown if an image or endpoint is missing. The preflight explains which one and why. */
const noCommand = 'no commands yet';

const stepText = (screen: Screen, plan: UpgradePlan, step: PlannedStep): StepText => ({
  title: step.title,
  notes: [...meanwhileTexts(plan, step), ...(step.commands.length === 0 ? [noCommand] : [])],
  commands: step.commands.map(screen.upgrade.shown),
});

/** Explains what the start key does, or why a run cannot start. */
function startNote(screen: Screen): { readonly text: string; readonly tone: Tone } {
  const [start, copy, write] = [
    actionKeyLabel('start-run', 'R'),
    actionKeyLabel('copy', 'y'),
    actionKeyLabel('write', 'w'),
  ];
  const isKubernetes = chosenKubernetes(screen) !== null;
  if (!isKubernetes && isKubernetesFirst(screen.plan())) {
    return { text: `${start} plans this Kubernetes upgrade. Talos comes after it.`, tone: 'accent' };
  }
  const blocker = isKubernetes ? findPowerStartBlocker(screen) : findRunStartBlocker(screen);
  if (blocker !== null && wizardPlan(screen).checks.some(({ status }) => status === 'blocked')) {
    return { text: `Cannot start a run: ${blocker}. Press 3 to see the blockers.`, tone: 'plain' };
  }
  if (blocker !== null && wizardPlan(screen).verdict === 'reading') {
    return { text: `Cannot start a run: ${blocker}. Press 3 to see the checks.`, tone: 'plain' };
  }
  if (blocker !== null) {
    return {
      text: `Cannot start a run: ${blocker}. ${copy} copies the commands, ${write} writes them to a file.`,
      tone: 'dim',
    };
  }
  const order = isKubernetes
    ? 'etcd snapshot first; then you confirm each component and each kubelet'
    : 'etcd snapshot and images first; then you confirm each node';
  return { text: `${start} starts the run: ${order}.`, tone: 'accent' };
}

export function commandsContent(screen: Screen, columns: number): PageContent {
  const kubernetes = chosenKubernetes(screen);
  const steps = kubernetes
    ? kubernetesCommands(screen, kubernetes)
    : screen.plan().steps.map((step) => stepText(screen, screen.plan(), step));
  return {
    head: [planVerdict(wizardPlan(screen)), startNote(screen)].flatMap(({ text, tone }) =>
      hanging(' ', text, columns, tone),
    ),
    rows: [],
    keys: [],
    title: steps.length === 0 ? 'no commands' : 'the commands, in order',
    details: plannedStepLines(steps, columns),
  };
}

/**
 * Formats the commands for a file or the clipboard, one per line, with shell comments. If the upgrade is blocked, the
 * commands are commented out, so that pasting them into a shell does nothing.
 */
export function commandTexts(screen: Screen): readonly string[] {
  const kubernetes = chosenKubernetes(screen);
  if (kubernetes) return kubernetesCommandTexts(kubernetes);
  const plan = screen.plan();
  if (isKubernetesFirst(plan)) {
    return plan.steps.flatMap(({ title, commands }) => [`# ${title}`, ...commands.map(screen.upgrade.shown)]);
  }
  const prefix = plan.verdict === 'ready' ? '' : '# ';
  return [
    `# ${isDowngrade(plan.step) ? 'downgrade' : 'upgrade'} to ${targetText(plan.target)}: ${planVerdict(plan).text}`,
    ...listOverriddenFindings(plan).map(({ reason }) => `# overridden: ${reason}`),
    '# run one after the other; if one fails, fix that before you continue',
    ...(plan.verdict === 'ready' ? [] : ['# not ready: run these only once nothing blocks the upgrade']),
    ...plan.steps.flatMap((step) => [
      '',
      `# ${step.title}`,
      ...meanwhileTexts(plan, step).map((text) => `# ${text}`),
      ...(step.commands.length === 0 ? [`# ${noCommand}`] : []),
      ...step.commands.map((command) => `${prefix}${screen.upgrade.shown(command)}`),
    ]),
  ];
}

export async function copyCommands(screen: Screen): Promise<void> {
  screen.showNote(
    await screen.exporter.copy(
      commandTexts(screen)
        .map((text) => `${text}\n`)
        .join(''),
    ),
  );
}
