import { keyLabel } from '../../domain/base/custom-keys.ts';
import { describeStartFirst } from '../../domain/drain/moves.ts';
import type { UpgradePlan } from '../../domain/preflight/plan.ts';
import { describePlannedSteps, formatStepsAsScript } from '../../domain/run/machine/dialogue.ts';
import { isDowngrade } from '../../domain/upgrade/path.ts';
import { selectAdvise } from '../../state/advice.ts';
import { listOverriddenFindings } from '../../views/check-text.ts';
import type { Screen } from '../core/screen.ts';
import type { PageContent } from '../pages/page.ts';
import { longVerdictLabel } from '../pages/plan-lines.ts';
import { findRunStartBlocker } from '../pages/upgrade-view.ts';
import { findPowerStartBlocker } from '../power/commands.ts';
import { plannedStepLines } from '../text/command-lines.ts';
import { joinParagraphs, type Tone, wrapHanging } from '../text/lines.ts';
import { describeKubernetesSteps, kubernetesScriptLines } from './kubernetes/plan-pages.ts';
import { getKubernetesPlan, getWizardPlan } from './kubernetes/planned-upgrade.ts';
import { upgradeTargetText } from './target-page.ts';

const isKubernetesFirst = ({ path }: UpgradePlan): boolean => path.steps[0]?.kind === 'kubernetes';

/** Returns null if the start key simply starts the run. */
function startKeyHint(screen: Screen): { readonly text: string; readonly tone: Tone } | null {
  const start = keyLabel('start-run', 'R');
  const copy = keyLabel('copy', 'y');
  const write = keyLabel('write', 'w');
  const isKubernetes = getKubernetesPlan(screen) !== null;
  if (!isKubernetes && isKubernetesFirst(screen.plan())) {
    return { text: `${start} plans this Kubernetes upgrade. Talos comes after it.`, tone: 'accent' };
  }
  const blocker = isKubernetes ? findPowerStartBlocker(screen) : findRunStartBlocker(screen);
  if (blocker !== null && getWizardPlan(screen).checks.some(({ status }) => status === 'blocked')) {
    return { text: `Cannot start a run: ${blocker}. Press 3 to see the blockers.`, tone: 'plain' };
  }
  if (blocker !== null && getWizardPlan(screen).verdict === 'reading') {
    return { text: `Cannot start a run: ${blocker}. Press 3 to see the checks.`, tone: 'plain' };
  }
  if (blocker !== null) {
    return {
      text: `Cannot start a run: ${blocker}. ${copy} copies the commands, ${write} writes them to a file.`,
      tone: 'dim',
    };
  }
  return null;
}

export function commandsPageContent(screen: Screen, columns: number): PageContent {
  const kubernetes = getKubernetesPlan(screen);
  const steps = kubernetes
    ? describeKubernetesSteps(screen, kubernetes)
    : describePlannedSteps(screen.plan(), screen.upgrade.shown);
  const canStart = !kubernetes && findRunStartBlocker(screen) === null;
  const drains = canStart ? describeStartFirst(screen.plan().nodes) : [];
  const hint = startKeyHint(screen);
  return {
    head: hint ? wrapHanging(' ', hint.text, columns, hint.tone) : [],
    rows: [],
    keys: [],
    title: steps.length === 0 ? 'no commands' : 'the commands, in order',
    details: joinParagraphs([
      plannedStepLines(steps, columns),
      drains.flatMap((text) => wrapHanging(' ', text, columns, 'dim')),
    ]),
  };
}

/**
 * Formats the commands for a file or the clipboard, one per line, with shell comments. If the upgrade is blocked, the
 * commands are commented out, so that pasting them into a shell does nothing.
 */
export function upgradeScriptLines(screen: Screen): readonly string[] {
  const kubernetes = getKubernetesPlan(screen);
  if (kubernetes) return kubernetesScriptLines(kubernetes, selectAdvise(screen.cluster()));
  const plan = screen.plan();
  if (isKubernetesFirst(plan)) {
    return plan.steps.flatMap(({ title, commands }) => [`# ${title}`, ...commands.map(screen.upgrade.shown)]);
  }
  const prefix = plan.verdict === 'ready' ? '' : '# ';
  return [
    `# ${isDowngrade(plan.step) ? 'downgrade' : 'upgrade'} to ${upgradeTargetText(plan.target)}: ${longVerdictLabel(plan).text}`,
    ...listOverriddenFindings(plan.checks).map(({ reason }) => `# overridden: ${reason}`),
    '# run one after the other; if one fails, fix that before you continue',
    ...(plan.verdict === 'ready' ? [] : ['# not ready: run these only once nothing blocks the upgrade']),
    ...formatStepsAsScript(plan, (command) => `${prefix}${screen.upgrade.shown(command)}`),
  ];
}

export async function copyUpgradeCommands(screen: Screen): Promise<void> {
  screen.showNote(
    await screen.exporter.copy(
      upgradeScriptLines(screen)
        .map((text) => `${text}\n`)
        .join(''),
    ),
  );
}
