import { pluralize } from '../../domain/count-text.ts';
import { keyLabel } from '../../domain/custom-keys.ts';
import type { PowerCheck } from '../../domain/power/types.ts';
import { pickNextBlockerPerNode } from '../../domain/preflight/finding.ts';
import type { Check, NodePlan, PlannedCommand, UpgradePlan } from '../../domain/preflight/plan.ts';
import type { Finding, ImagePullState, PlanSurvey } from '../../domain/preflight/survey.ts';
import { checkCountsText } from '../../views/check-text.ts';
import type { Screen } from '../core/screen.ts';
import { getPageViewState } from '../pages/commands.ts';
import type { PageContent } from '../pages/page.ts';
import { findingLines } from '../pages/plan-lines.ts';
import { listOverrideWords } from '../power/override.ts';
import {
  checkSentenceLines,
  foldedRowText,
  formatCheckRows,
  formatFoldedRow,
  isCheckFolded,
  listUnfoldedChecks,
  ownSummaryLines,
} from '../text/check-lines.ts';
import { plannedStepLines } from '../text/command-lines.ts';
import { blankLine, type Line, type Tone, toLine, wrapHanging } from '../text/lines.ts';
import { getKubernetesPlan, getWizardPlan } from './kubernetes/planned-upgrade.ts';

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
    const command = commands.find((one) => one.node === node.address);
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
  return listPlannedPulls(plan).filter((one) => {
    const pull = getPullProgress(survey, one);
    return pull === null || pull.state === 'failed';
  });
}

/** Returns e.g. "images: 1 pulled, 2 pulling, of 3", or null if no pull was requested. */
function pullSummaryText(plan: UpgradePlan, survey: PlanSurvey): string | null {
  const states = listPlannedPulls(plan).map((one) => getPullProgress(survey, one)?.state ?? null);
  const count = (state: ImagePullState['state']): number => states.filter((one) => one === state).length;
  const parts = [
    [count('pulled'), 'pulled'],
    [count('pulling'), 'pulling'],
    [count('failed'), 'failed'],
  ] as const;
  const items = parts.filter(([number]) => number > 0).map(([number, word]) => `${number} ${word}`);
  return items.length === 0 ? null : `images: ${items.join(', ')}, of ${states.length}`;
}

function describePull(pull: ImagePullState): { readonly text: string; readonly tone: Tone } {
  if (pull.state === 'pulled') return { text: 'pulled', tone: 'passed' };
  if (pull.state === 'pulling') return { text: 'pulling; this may take minutes', tone: 'reading' };
  return { text: `pull failed: ${pull.message}`, tone: 'blocked' };
}

const glyphByPullState: Readonly<Record<ImagePullState['state'], string>> = { pulling: '…', pulled: '✔', failed: '✖' };

function pullProgressLines(screen: Screen, columns: number): readonly Line[] {
  const survey = screen.upgrade.survey.getState();
  return listPlannedPulls(screen.plan()).flatMap((one) => {
    const pull = getPullProgress(survey, one);
    if (!pull) return [];
    const { text, tone } = describePull(pull);
    return wrapHanging(` ${glyphByPullState[pull.state]} `, `${one.node.name}: ${text}`, columns, tone);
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
    head: [],
    rows: [],
    keys: [],
    title: `pull the image on ${pluralize(pulls.length, 'node')}?`,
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

type AnyCheck = Check | PowerCheck;

/** All passed and skipped checks are folded into one row with this key. */
const foldedRowKey = 'passed';

/** The selection defaults to the first blocker, then the first warning. On the row of passed checks, none is selected. */
function findSelectedCheck<One extends AnyCheck>(screen: Screen, checks: readonly One[]): One | undefined {
  const check = getPageViewState(screen, 'preflight').cursor;
  const first = (expected: Check['status']) => checks.find(({ status }) => status === expected);
  if (check === foldedRowKey) return undefined;
  return checks.find((one) => one.id === check && !isCheckFolded(one)) ?? first('blocked') ?? first('warning');
}

export const getCheckAtCursor = (screen: Screen): AnyCheck | undefined =>
  findSelectedCheck<AnyCheck>(screen, getWizardPlan(screen).checks);

/** Returns undefined while a Kubernetes upgrade is being planned. */
export const getSelectedTalosCheck = (screen: Screen): Check | undefined =>
  getKubernetesPlan(screen) ? undefined : findSelectedCheck(screen, screen.plan().checks);

/** Returns undefined while a Talos upgrade is being planned. */
export const getSelectedKubernetesCheck = (screen: Screen): PowerCheck | undefined =>
  findSelectedCheck(screen, getKubernetesPlan(screen)?.plan.checks ?? []);

/** Returns the next check after the cursor that blocks or warns, wrapping around at the end. */
export function findNextProblemCheck(screen: Screen): AnyCheck | undefined {
  const checks = listUnfoldedChecks<AnyCheck>(getWizardPlan(screen).checks);
  const current = getCheckAtCursor(screen);
  const at = current ? checks.indexOf(current) : -1;
  const others = [...checks.slice(at + 1), ...checks.slice(0, at)];
  return others.find(({ status }) => status === 'blocked' || status === 'warning');
}

interface OverridableNode {
  readonly address: string;
  /** The user types this to override the blocker. It is the node's address if two nodes share a name. */
  readonly name: string;
  /** Typing the name overrides this blocker next. */
  readonly finding: Finding;
}

/** Returns the nodes that the check blocks, each with its first blocker that can still be overridden. */
export function listOverridableNodes(screen: Screen, { findings }: Check): readonly OverridableNode[] {
  const { nodes } = screen.plan();
  return pickNextBlockerPerNode(findings).flatMap((finding) => {
    const { address } = finding;
    if (address === null) return [];
    const name = screen.nodeName(address);
    const isUniqueName = nodes.filter((node) => screen.nodeName(node.address) === name).length <= 1;
    return [{ address, name: isUniqueName ? name : address, finding }];
  });
}

/** Returns the words that the user can type to override a blocker of the selected check. */
export function listCheckOverrideWords(screen: Screen): readonly string[] {
  const [talos, kubernetes] = [getSelectedTalosCheck(screen), getSelectedKubernetesCheck(screen)];
  if (talos) return listOverridableNodes(screen, talos).map(({ name }) => name);
  return kubernetes ? listOverrideWords(screen, kubernetes) : [];
}

function getFindingNodeName(screen: Screen, { address }: Finding): string | null {
  return address === null ? null : screen.nodeName(address);
}

function checkDetailLines(screen: Screen, check: AnyCheck, columns: number): readonly Line[] {
  const { findings } = check;
  const next = pickNextBlockerPerNode(findings);
  const words = listCheckOverrideWords(screen);
  const typed = words.length === 1 ? words[0] : 'the node’s name';
  const hint = `to override it, press ${keyLabel('override-blocker', '!')} and type ${typed}`;
  // If several nodes in a row have the same problem, its remedy is shown only once.
  const remedies = findings.map(({ fix, remedy }) => fix ?? remedy);
  const remedyAt = (index: number): string | null =>
    remedies[index] === remedies[index - 1] ? null : (remedies[index] ?? null);
  const items = findings.flatMap((one, index) => [
    ...findingLines({ ...one, remedy: remedyAt(index), canOverride: false }, getFindingNodeName(screen, one), columns),
    ...(words.length > 0 && one === next[0] ? wrapHanging('     ', hint, columns, 'dim') : []),
  ]);
  const pulls = check.id === 'image-pulled' ? pullProgressLines(screen, columns) : [];
  return [...ownSummaryLines(check, columns), ...items, ...pulls];
}

export function preflightContent(screen: Screen, columns: number): PageContent {
  const plan = getWizardPlan(screen);
  const check = getCheckAtCursor(screen);
  const pulls = 'path' in plan ? pullSummaryText(plan, screen.upgrade.survey.getState()) : null;
  const all: readonly AnyCheck[] = plan.checks;
  const [own, folded] = [listUnfoldedChecks(all), all.filter(isCheckFolded)];
  return {
    head: [toLine(` ${checkCountsText(all)}`, 'bold'), ...(pulls === null ? [] : [toLine(` ${pulls}`)])],
    rows: [...formatCheckRows(own, columns), formatFoldedRow(folded)],
    keys: [...own.map(({ id }) => id), foldedRowKey],
    initial: check?.id ?? foldedRowKey,
    title: check?.title ?? foldedRowText(folded),
    details: check ? checkDetailLines(screen, check, columns) : checkSentenceLines(folded, columns),
  };
}
