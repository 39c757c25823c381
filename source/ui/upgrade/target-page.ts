import { listProblemApps } from '../../domain/apps/summary.ts';
import { formatAllCount, pluralize } from '../../domain/base/count-text.ts';
import { failureThreshold, isUnresponsive, type NodeRecord, nodeName } from '../../domain/cluster/nodes/node.ts';
import { getKubernetesVersion, getTalosVersion } from '../../domain/cluster/nodes/node-facts.ts';
import { isBeingRead } from '../../domain/preflight/answers.ts';
import { isTargetSet, type UpgradePath } from '../../domain/preflight/plan.ts';
import { findFailedUpgrade, findWayBackResult } from '../../domain/preflight/survey.ts';
import type { UpgradeTarget } from '../../domain/talos/image-reference.ts';
import { describeReleaseTableAge } from '../../domain/talos/releases.ts';
import { findOpenPart, suggestNewestGoal } from '../../domain/upgrade/goal.ts';
import { findPreviousVersion } from '../../domain/upgrade/going-back.ts';
import { isDowngrade } from '../../domain/upgrade/path.ts';
import { createRegressionWarnings, listBrokenSubjects, listRegressionHits } from '../../domain/upgrade/regressions.ts';
import { computePathForNodes, suggestTargets, type TargetSuggestion } from '../../domain/upgrade/targets.ts';
import { suggestKubernetesVersions } from '../../domain/upgrade-k8s/offers.ts';
import { selectLinkAnswer } from '../../state/cluster-answer.ts';
import { selectNodes } from '../../state/selectors.ts';
import { displayWidth, fitToWidth } from '../../text/width.ts';
import type { Screen } from '../core/screen.ts';
import { getPageViewState } from '../pages/commands.ts';
import type { PageContent } from '../pages/page.ts';
import { findingLines, upgradePathLines } from '../pages/plan-lines.ts';
import { answerLines } from '../text/frame-lines.ts';
import { type Line, labelledLines, toLine, wrapHanging } from '../text/lines.ts';
import { getKubernetesPlan } from './kubernetes/planned-upgrade.ts';
import { getNodeVersions, kubernetesPathLines, kubernetesTargetCells } from './kubernetes/targets.ts';
import { releaseLines } from './release-lines.ts';
import { wizardTabsLine } from './tabs-line.ts';
import { describeWholeWay } from './way-text.ts';

/** A row offers a target, or lets the user type another one. */
export interface TargetRow {
  readonly target: UpgradeTarget | null;
  readonly suggestion: TargetSuggestion | null;
  /** Only Kubernetes rows have this. It is the version, or null in the row for typing one. */
  readonly kubernetes?: string | null;
  /** Only the row that goes back has this. It is the day of the upgrade. */
  readonly upgradedOn?: string;
  /** Only the row with the newest Talos and Kubernetes has this. */
  readonly isNewest?: true;
  /** Only the row that shows the remaining targets has this. */
  readonly isMore?: true;
}

const countBlamedApps = (screen: Screen): number =>
  listProblemApps(screen.cluster()).filter(({ blame }) => blame?.isProven).length;

function isSameTarget(a: UpgradeTarget, b: UpgradeTarget | null): boolean {
  return b !== null && a.version === b.version && a.image === b.image && a.kubernetes === b.kubernetes;
}

/** Returns true while no node has reported its version yet, but at least one may still respond. */
export function isReadingVersions(screen: Screen): boolean {
  const nodes = selectNodes(screen.cluster().nodes);
  const isKnown = nodes.some(getTalosVersion);
  const mayStillRespond = ({ facts, contact }: NodeRecord) =>
    facts.version.status === 'loading' && contact.failures < failureThreshold;
  return !isKnown && nodes.some(mayStillRespond);
}

const listSuggestions = (screen: Screen): readonly TargetSuggestion[] =>
  suggestTargets(getNodeVersions(screen).talos, screen.upgrade.releases, screen.cluster().wantedVersions?.Talos);

const getRegressionInput = (screen: Screen) => ({
  nodes: selectNodes(screen.cluster().nodes),
  survey: screen.upgrade.survey.getState(),
  releases: screen.upgrade.releases,
});

/** The first suggestion is the folder's, or else the nearest, through which every path leads. It must break nothing. */
const listSoundSuggestions = (screen: Screen): readonly TargetSuggestion[] =>
  listSuggestions(screen).filter(({ version }) => listBrokenSubjects(getRegressionInput(screen), version).length === 0);

/** The rows of Kubernetes then have the rest of the way. */
function isOnlyKubernetesLeft(screen: Screen): boolean {
  const { target } = screen.view.getState().upgrade.choices;
  return findOpenPart(target, getNodeVersions(screen)) === 'kubernetes';
}

/** Lists Talos suggestions, the previous version, the chosen target if not among them, Kubernetes versions, and the input rows. */
function listAllTargetRows(screen: Screen): readonly TargetRow[] {
  const { target } = screen.view.getState().upgrade.choices;
  const kubernetesVersions = new Set([
    ...[screen.cluster().wantedVersions?.Kubernetes ?? []].flat(),
    ...suggestKubernetesVersions(getNodeVersions(screen), screen.upgrade.releases, screen.now()),
  ]);
  const suggested = listSuggestions(screen).map((suggestion) => ({
    target: { version: suggestion.version, image: null },
    suggestion,
  }));
  const previous = findPreviousVersion(screen.upgrade.survey.getState(), selectNodes(screen.cluster().nodes));
  const back = previous
    ? [{ target: { version: previous.version, image: null }, suggestion: null, upgradedOn: previous.day }]
    : [];
  const added = back.filter(
    (earlierRelease) => !suggested.some((row) => isSameTarget(earlierRelease.target, row.target)),
  );
  const offered = countBlamedApps(screen) > 0 ? [...added, ...suggested] : [...suggested, ...added];
  const newest = suggestNewestGoal(getNodeVersions(screen), screen.upgrade.releases);
  const goals = newest?.kubernetes ? [{ target: newest, suggestion: null, isNewest: true as const }] : [];
  const isGiven =
    isTargetSet(target) &&
    !isOnlyKubernetesLeft(screen) &&
    ![...offered, ...goals].some((row) => isSameTarget(target, row.target));
  return [
    ...offered,
    ...goals,
    ...(isGiven ? [{ target, suggestion: null }] : []),
    ...[...kubernetesVersions, null].map((kubernetes) => ({
      target: null,
      suggestion: null,
      kubernetes,
    })),
    { target: null, suggestion: null },
  ];
}

/** The nearest Talos versions that the short list offers. */
const maxNextVersions = 2;

/** The next Talos versions, the newest, the way back, what the user or the folder has chosen, and the nearest Kubernetes version. */
function isNextStep(row: TargetRow, all: readonly TargetRow[], screen: Screen): boolean {
  const { target, suggestion, kubernetes } = row;
  if (kubernetes) {
    const upgrade = getKubernetesPlan(screen)?.upgrade;
    return row === all.find((other) => other.kubernetes) || kubernetes === (upgrade?.way ?? upgrade)?.to;
  }
  if (!target) return false;
  if (!suggestion || isSameTarget(screen.view.getState().upgrade.choices.target, target)) return true;
  const newest = all.some(({ isNewest }) => isNewest) ? [] : listSuggestions(screen).slice(-1);
  const next = [
    ...listSuggestions(screen).slice(0, maxNextVersions),
    ...listSoundSuggestions(screen).slice(0, 1),
    ...newest,
  ];
  return next.some(({ version }) => version === suggestion.version);
}

export function listTargetRows(screen: Screen): readonly TargetRow[] {
  const all = listAllTargetRows(screen);
  if (screen.view.getState().upgrade.showsAllTargets) return all;
  const next = all.filter((row) => isNextStep(row, all, screen));
  // Without a newer Talos, typing a version or an image is the next step.
  if (!next.some(({ suggestion }) => suggestion)) return all;
  return [...next, { target: null, suggestion: null, isMore: true }];
}

/** The key of the first row that the short list leaves out. */
export function findFirstHiddenTargetKey(screen: Screen): string | null {
  const all = listAllTargetRows(screen);
  const hidden = all.find((row) => !isNextStep(row, all, screen));
  return hidden ? getRowKey(hidden) : null;
}

function getRowKey({ target, kubernetes, isMore }: TargetRow): string {
  if (isMore) return 'more';
  if (kubernetes !== undefined) return kubernetes === null ? 'another Kubernetes' : `Kubernetes ${kubernetes}`;
  if (!target) return 'another';
  return `${upgradeTargetText(target)}${target.kubernetes ? ` and Kubernetes ${target.kubernetes}` : ''}`;
}

/** This placeholder matches the first Kubernetes row, whose real key is unknown while the versions load. */
export const firstKubernetesRowKey = 'Kubernetes';

/** Until the user moves the cursor, it is on the chosen target, on the way back after a broken upgrade, or on the recommended row. */
export function getTargetCursorIndex(screen: Screen): number {
  const { target } = screen.view.getState().upgrade.choices;
  const rows = listTargetRows(screen);
  const { Talos: talos, Kubernetes: kubernetes } = screen.cluster().wantedVersions ?? {};
  const cursor =
    getPageViewState(screen, 'target').cursor ??
    (kubernetes && !talos && !isTargetSet(target) ? firstKubernetesRowKey : null);
  const moved = rows.findIndex((row) =>
    cursor === firstKubernetesRowKey ? row.kubernetes !== undefined : getRowKey(row) === cursor,
  );
  const chosen = isOnlyKubernetesLeft(screen)
    ? rows.findIndex((row) => row.kubernetes === target.kubernetes)
    : rows.findIndex((row) => isSameTarget(target, row.target));
  const back = countBlamedApps(screen) > 0 ? rows.findIndex((row) => row.upgradedOn !== undefined) : -1;
  const first = rows.findIndex((row) => row.kubernetes === undefined && row.upgradedOn === undefined);
  const [sound] = listSoundSuggestions(screen);
  const recommended = rows.findIndex((row) => row.suggestion?.version === (sound?.version ?? null));
  return [moved, chosen, back, recommended].find((at) => at >= 0) ?? first;
}

export function upgradeTargetText({ version, image }: UpgradeTarget): string {
  return image ?? version ?? 'no target yet';
}

function getUpgradePathTo(screen: Screen, target: UpgradeTarget): UpgradePath {
  const nodes = selectNodes(screen.cluster().nodes);
  return computePathForNodes(nodes, nodes, target.version, screen.upgrade.releases, target);
}

function pathSummaryText({ steps, problems }: UpgradePath, { schematics }: UpgradeTarget): string {
  if (steps.some((step) => step.kind === 'talos' && isDowngrade(step))) return 'downgrade';
  if (steps.length > 0) return pluralize(steps.length, 'step');
  if (problems.some(({ status }) => status === 'blocked')) return 'no path';
  return schematics ? 'same version' : 'up to date';
}

function suggestionNoteText({ version, note }: TargetSuggestion, screen: Screen): string {
  if (findFailedUpgrade(screen.upgrade.survey.getState(), version)) return `${note}, failed here before`;
  const [broken] = listBrokenSubjects(getRegressionInput(screen), version);
  if (broken) return `${note}, breaks ${broken}`;
  if (countBlamedApps(screen) > 0) return note;
  const all = listSoundSuggestions(screen);
  return version === all[0]?.version ? `${note}, ${all.length > 1 ? 'start here' : 'recommended'}` : note;
}

function describeWayBack(day: string, screen: Screen): string {
  const count = countBlamedApps(screen);
  return count > 0 ? `${pluralize(count, 'app')} failing since the upgrade` : `ran until ${day}`;
}

function targetRowCells(
  { target, suggestion, kubernetes, upgradedOn, isMore, isNewest }: TargetRow,
  screen: Screen,
): readonly string[] {
  if (isMore) return ['other versions or an image…'];
  if (kubernetes === null) return ['another Kubernetes version…'];
  if (kubernetes) return kubernetesTargetCells(screen, kubernetes);
  if (!target) return ['another Talos version or image…'];
  const summary = pathSummaryText(getUpgradePathTo(screen, target), target);
  if (target.kubernetes)
    return [
      `Talos ${target.version}`,
      summary,
      `${isNewest ? 'the newest, ' : ''}with Kubernetes ${target.kubernetes}`,
    ];
  return [
    target.image ?? `Talos ${target.version}`,
    upgradedOn ? 'downgrade' : summary,
    suggestion
      ? suggestionNoteText(suggestion, screen)
      : upgradedOn
        ? describeWayBack(upgradedOn, screen)
        : 'your choice',
  ];
}

const cellSeparator = '   ';
const maxCellWidth = 60;

function targetListLines(screen: Screen): readonly Line[] {
  const { target: chosen } = screen.view.getState().upgrade.choices;
  const rows = listTargetRows(screen).map((row) => ({ row, texts: targetRowCells(row, screen) }));
  const upgrade = getKubernetesPlan(screen)?.upgrade;
  const isVersionRow = ({ target, kubernetes }: TargetRow) => Boolean(kubernetes) || target?.image === null;
  const versions = rows.filter(({ row }) => isVersionRow(row));
  const getColumnWidth = (column: number): number =>
    Math.min(maxCellWidth, Math.max(0, ...versions.map(({ texts }) => displayWidth(texts[column] ?? ''))));
  return rows.map(({ row, texts }) => {
    const isChosen = upgrade ? row.kubernetes === (upgrade.way ?? upgrade).to : isSameTarget(chosen, row.target);
    const box = isChosen ? '●' : ' ';
    const cells = isVersionRow(row)
      ? texts.map((text, column) => fitToWidth(text, getColumnWidth(column)))
      : texts.filter((text) => text !== '');
    return toLine(`${box} ${cells.join(cellSeparator)}`.trimEnd());
  });
}

/** Returns e.g. "Talos v1.13.1 on 2 nodes, v1.12.11 on intel". */
function runningVersionsText(nodes: readonly NodeRecord[], program: 'Talos' | 'Kubernetes'): string {
  const byVersion = Map.groupBy(nodes, (node) => {
    const [known, loaded] =
      program === 'Talos'
        ? [getTalosVersion(node), node.facts.version]
        : [getKubernetesVersion(node), node.facts.kubernetesVersion];
    return known ?? (isBeingRead(node, loaded) ? 'loading' : 'unknown');
  });
  const parts = [...byVersion].map(([version, on]) => {
    const count = on.length === nodes.length ? formatAllCount(on.length, 'node') : `${on.length} nodes`;
    return `${version} on ${on.length === 1 ? on.map(nodeName).join() : count}`;
  });
  return `${program} ${parts.join(', ') || 'unknown'}`;
}

/** Returns null once it is known whether the cluster has an unfinished run. That takes its ID, which a node must report. */
function describeRunLookup(screen: Screen): string | null {
  if (screen.upgrade.run.getState().kind !== 'looking') return null;
  return selectNodes(screen.cluster().nodes).every(isUnresponsive)
    ? '… an unfinished run resumes once a node responds'
    : '… looking for an unfinished run to resume';
}

export function targetAnswerLine(screen: Screen, columns: number): Line {
  const question = { mood: 'plain', text: 'Which version do you want?' } as const;
  const aside = describeReleaseTableAge(screen.upgrade.releases, screen.cluster().clock);
  return answerLines(selectLinkAnswer(screen.cluster()) ?? { ...question, aside }, columns)[0] ?? [];
}

function headerLines(screen: Screen, columns: number): readonly Line[] {
  const nodes = selectNodes(screen.cluster().nodes);
  // The screen's first row has the Talos version if all nodes share it.
  const versions = new Set(nodes.map(getTalosVersion));
  const programs =
    versions.size === 1 && !versions.has(null) ? (['Kubernetes'] as const) : (['Talos', 'Kubernetes'] as const);
  const lookup = describeRunLookup(screen);
  return [
    wizardTabsLine(screen),
    ...programs.flatMap((program, index) =>
      labelledLines(index === 0 ? 'running now' : '', runningVersionsText(nodes, program), columns),
    ),
    ...(lookup === null ? [] : wrapHanging(' ', lookup, columns, 'dim')),
  ];
}

/** The row says all about a single Talos upgrade. */
function stepLines(path: UpgradePath, columns: number): readonly Line[] {
  const [first, second] = path.steps;
  return first?.kind === 'talos' && !second && first.from !== first.to ? [] : upgradePathLines(path, columns);
}

/** Shows the upgrade path to the selected target, and anything that blocks it. */
function targetDetailLines(screen: Screen, row: TargetRow | undefined, columns: number): readonly Line[] {
  if (row?.isMore) return [];
  if (row?.kubernetes) return kubernetesPathLines(screen, row.kubernetes, columns);
  if (row?.kubernetes === null)
    return wrapHanging(' ', 'Type a version, e.g. v1.36.3, or 1.36 for its latest patch.', columns);
  if (!row?.target) {
    return wrapHanging(
      ' ',
      'Type a version, e.g. v1.13.9, or an installer image, e.g. factory.talos.dev/metal-installer/SCHEMATIC:v1.13.9. A version alone keeps each node’s schematic, platform and secure boot.',
      columns,
    );
  }
  const path = getUpgradePathTo(screen, row.target);
  const isReading = selectNodes(screen.cluster().nodes).some(
    (node) => isBeingRead(node, node.facts.version) || isBeingRead(node, node.facts.kubernetesVersion),
  );
  // The checks wait for what is still unknown, and report it.
  const hits = listRegressionHits({ ...getRegressionInput(screen), target: row.target }, path);
  const regressions = createRegressionWarnings(
    hits.filter(({ isCertain }) => isCertain),
    screen.upgrade.releases,
  );
  const problems = [...path.problems, ...regressions].filter(({ status }) => status === 'blocked' || !isReading);
  const image = row.target.image === null ? [] : labelledLines('image', row.target.image, columns);
  const result = findWayBackResult(screen.upgrade.survey.getState(), row.target.version);
  return [
    ...(result ? wrapHanging(' ', `After going back on ${result.day}, ${result.result}.`, columns) : []),
    ...image,
    ...problems.flatMap((finding) => findingLines(finding, null, columns)),
    ...describeWholeWay(screen, path).flatMap((text) => wrapHanging(' ', text, columns)),
    ...(row.target.schematics && path.steps.length === 0
      ? wrapHanging(' ', 'Only the extensions or kernel arguments change.', columns)
      : stepLines(path, columns)),
    ...releaseLines(path, screen.upgrade.releases, columns),
  ];
}

export function targetPageContent(screen: Screen, columns: number): PageContent {
  const rows = listTargetRows(screen);
  const row = rows[getTargetCursorIndex(screen)];
  return {
    head: headerLines(screen, columns),
    rows: targetListLines(screen),
    keys: rows.map(getRowKey),
    ...(row && { initial: getRowKey(row) }),
    title: row?.target || row?.kubernetes ? `path to ${getRowKey(row)}` : 'another target',
    details: targetDetailLines(screen, row, columns),
  };
}
