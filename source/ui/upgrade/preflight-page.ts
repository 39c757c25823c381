import { pluralize } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import type { Check, CheckStatus, NodePlan, PlannedCommand, UpgradePlan } from '../../domain/preflight/plan.ts';
import type { ImagePullState, PlanSurvey } from '../../domain/preflight/survey.ts';
import type { RunCheck } from '../../domain/run/preflight/recheck-repair.ts';
import { statusGlyphs } from '../../views/check-text.ts';
import type { Screen } from '../core/screen.ts';
import { getPageViewState } from '../pages/commands.ts';
import { checkDetailLines, defineOverrides } from '../pages/override.ts';
import { emptyContent, type PageContent } from '../pages/page.ts';
import {
  checkSentenceLines,
  foldedRowText,
  formatCheckRows,
  formatFoldedRow,
  isCheckFolded,
  listUnfoldedChecks,
} from '../text/check-lines.ts';
import { plannedStepLines } from '../text/command-lines.ts';
import { blankLine, type Line, toLine, wrapHanging } from '../text/lines.ts';
import { getWizardPlan } from './kubernetes/planned-upgrade.ts';

interface PlannedPull {
  readonly node: NodePlan;
  readonly image: string;
  readonly command: PlannedCommand;
}

function isPullCommand({ command }: PlannedCommand): boolean {
  return command[0] === 'image' && command[1] === 'pull';
}

/** Returns the images pulled before the first node goes down, or none if the versions do not support that. */
export function listPlannedPulls({ nodes, steps }: UpgradePlan): readonly PlannedPull[] {
  const commands = steps.flatMap((step) => step.commands.filter(isPullCommand));
  return nodes.flatMap((node) => {
    const image = node.image?.image ?? null;
    const command = commands.find((plannedCommand) => plannedCommand.node === node.address);
    return node.part === 'upgrade' && image !== null && command ? [{ node, image, command }] : [];
  });
}

/** Returns null if no pull was requested for the node, or if it was for a different image. */
function getPullProgress({ pulls }: PlanSurvey, { node, image }: PlannedPull): ImagePullState | null {
  const known = pulls[node.address];
  return known?.image === image ? known.pull : null;
}

/** Returns the images that are neither pulled nor being pulled. */
export function listRemainingPulls(plan: UpgradePlan, survey: PlanSurvey): readonly PlannedPull[] {
  return listPlannedPulls(plan).filter((plannedPull) => {
    const pull = getPullProgress(survey, plannedPull);
    return pull === null || pull.state === 'failed';
  });
}

/** Returns e.g. "images: 1 pulled, 2 pulling, of 3", or null if no pull was requested. */
function pullSummaryText(plan: UpgradePlan, survey: PlanSurvey): string | null {
  const states = listPlannedPulls(plan).map((pull) => getPullProgress(survey, pull)?.state ?? null);
  const items = (['pulled', 'pulling', 'failed'] as const)
    .filter((state) => states.includes(state))
    .map((state) => `${states.filter((candidate) => candidate === state).length} ${state}`);
  return items.length === 0 ? null : `images: ${items.join(', ')}, of ${states.length}`;
}

function describePull(pull: ImagePullState): { readonly text: string; readonly tone: CheckStatus } {
  if (pull.state === 'pulled') return { text: 'pulled', tone: 'passed' };
  if (pull.state === 'pulling') return { text: 'pulling; this may take minutes', tone: 'reading' };
  return { text: `pull failed: ${pull.message}`, tone: 'blocked' };
}

function pullProgressLines(screen: Screen, columns: number): readonly Line[] {
  const survey = screen.upgrade.survey.getState();
  return listPlannedPulls(screen.plan()).flatMap((plannedPull) => {
    const pull = getPullProgress(survey, plannedPull);
    if (!pull) return [];
    const { text, tone } = describePull(pull);
    return wrapHanging(` ${statusGlyphs[tone]} `, `${plannedPull.node.name}: ${text}`, columns, tone);
  });
}

/** Switches a command to the current endpoint and the default talosctl, which reads and pulls use, unlike a run. */
function withCurrentConnection(screen: Screen, planned: PlannedCommand): PlannedCommand {
  const [program] = screen.upgrade.survey.getState().cluster.programs;
  const { endpoint } = screen.cluster();
  return { ...planned, program: program?.path ?? planned.program, endpoint: endpoint ?? planned.endpoint };
}

/** Asks the user before pulling images, and shows every command that would run. */
export function pullPromptContent(screen: Screen, columns: number): PageContent {
  const pulls = listRemainingPulls(screen.plan(), screen.upgrade.survey.getState());
  return {
    ...emptyContent,
    answer: { mood: 'plain', text: `Pull the image on ${pluralize(pulls.length, 'node')}?` },
    title: 'if you confirm',
    details: [
      toLine(
        screen.cluster().production
          ? ' y asks for the name of the cluster, then pulls; any other key cancels'
          : ' y pulls; any other key cancels',
        'bold',
      ),
      ...wrapHanging(
        ' ',
        'The nodes keep running; the image is only stored. A wrong tag or registry shows up now, while nothing is down. If the endpoint fails, the next one is used.',
        columns,
      ),
      blankLine,
      ...plannedStepLines(
        pulls.map(({ node, command }) => ({
          title: node.name,
          commands: [screen.upgrade.shown(withCurrentConnection(screen, command))],
        })),
        columns,
      ),
    ],
  };
}

/** All passed and skipped checks are folded into one row with this key. */
const foldedRowKey = 'passed';

/** The selection defaults to the first blocker, then the first warning. On the row of passed checks, none is selected. */
export function getCheckAtCursor(screen: Screen): RunCheck | undefined {
  const checks: readonly RunCheck[] = getWizardPlan(screen).checks;
  const check = getPageViewState(screen, 'preflight').cursor;
  const first = (expected: Check['status']) => checks.find(({ status }) => status === expected);
  if (check === foldedRowKey) return undefined;
  return (
    checks.find((runCheck) => runCheck.id === check && !isCheckFolded(runCheck)) ?? first('blocked') ?? first('warning')
  );
}

export const preflightOverrides = defineOverrides('preflight', getCheckAtCursor);

/** Returns the next check after the cursor that blocks or warns, wrapping around at the end. */
export function findNextProblemCheck(screen: Screen): RunCheck | undefined {
  const checks = listUnfoldedChecks<RunCheck>(getWizardPlan(screen).checks);
  const current = getCheckAtCursor(screen);
  const at = current ? checks.indexOf(current) : -1;
  const others = [...checks.slice(at + 1), ...checks.slice(0, at)];
  return others.find(({ status }) => status === 'blocked' || status === 'warning');
}

export function preflightContent(screen: Screen, columns: number): PageContent {
  const plan = getWizardPlan(screen);
  const check = getCheckAtCursor(screen);
  const pulls = 'path' in plan ? pullSummaryText(plan, screen.upgrade.survey.getState()) : null;
  const all: readonly RunCheck[] = plan.checks;
  // The details show the selected check in full, so its row does not repeat them.
  const own = listUnfoldedChecks(all).map((runCheck) =>
    runCheck.id === check?.id ? { ...runCheck, summary: '' } : runCheck,
  );
  const folded = all.filter(isCheckFolded);
  return {
    head: pulls === null ? [] : [toLine(` ${pulls}`)],
    rows: [...formatCheckRows(own, columns), formatFoldedRow(folded)],
    keys: [...own.map(({ id }) => id), foldedRowKey],
    initial: check?.id ?? foldedRowKey,
    title: check?.title ?? foldedRowText(folded),
    details: check
      ? [
          ...checkDetailLines(screen, check, keyLabel('override-blocker', 'o'), columns),
          ...(check.id === 'image-pulled' ? pullProgressLines(screen, columns) : []),
        ]
      : checkSentenceLines(folded, columns),
  };
}
