import { parseImage, type UpgradeTarget } from '../../domain/image-reference.ts';
import { getLastValue } from '../../domain/loaded.ts';
import { isFullVersion } from '../../domain/minors.ts';
import { failureThreshold, type NodeRecord, nodeName } from '../../domain/node.ts';
import type { UpgradePath } from '../../domain/preflight/plan.ts';
import { describeReleaseTableAge, findRelease, parseVersionInput } from '../../domain/releases.ts';
import { getKubeUpgrade } from '../../domain/run/turn.ts';
import { isDowngrade } from '../../domain/upgrade/path.ts';
import { computePathForNodes, suggestTargets, type TargetSuggestion } from '../../domain/upgrade/targets.ts';
import { suggestKubernetesVersions } from '../../domain/upgrade-k8s/offers.ts';
import { formatAllCount, pluralize } from '../../domain/words.ts';
import { selectNodes } from '../../state/selectors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { displayWidth, fitToWidth } from '../../text/width.ts';
import { type WizardPage, wizardPages } from '../core/page-names.ts';
import type { Screen } from '../core/screen.ts';
import { pageView } from '../pages/commands.ts';
import type { PageContent } from '../pages/page.ts';
import { findingLines, pathLines, verdictInShort } from '../pages/plan-lines.ts';
import { getRunProgress } from '../pages/run-view.ts';
import { hanging, type Line, labelled, lineToText, type Span, span, toLine } from '../text/lines.ts';
import { chosenKubernetes, wizardPlan } from './kubernetes/chosen.ts';
import { kubernetesCells, kubernetesPathLines, nodeVersions } from './kubernetes/targets.ts';

/** A row offers a target, or lets the user type another one. */
export interface TargetRow {
  readonly target: UpgradeTarget | null;
  readonly suggestion: TargetSuggestion | null;
  /** Only Kubernetes rows have this. It is the version, or null in the row for typing one. */
  readonly kubernetes?: string | null;
}

function sameTarget(a: UpgradeTarget, b: UpgradeTarget | null): boolean {
  return b !== null && a.version === b.version && a.image === b.image;
}

function listTalosVersions(screen: Screen): readonly (string | null)[] {
  const nodes = selectNodes(screen.cluster().nodes);
  return nodes.map(({ facts }) => getLastValue(facts.version)?.talosVersion ?? null);
}

/** Returns true while no node has reported its version and at least one still may. */
export function isReadingVersions(screen: Screen): boolean {
  const nodes = selectNodes(screen.cluster().nodes);
  const isKnown = listTalosVersions(screen).some((version) => version !== null);
  const mayStillRespond = ({ facts, contact }: NodeRecord) =>
    facts.version.status === 'loading' && contact.failures < failureThreshold;
  return !isKnown && nodes.some(mayStillRespond);
}

/** Lists Talos suggestions, the chosen target if not among them, Kubernetes versions, and the input rows. */
export function targetRows(screen: Screen): readonly TargetRow[] {
  const { target } = screen.view.getState().upgrade.choices;
  const suggested = suggestTargets(listTalosVersions(screen), screen.upgrade.releases).map((suggestion) => ({
    target: { version: suggestion.version, image: null },
    suggestion,
  }));
  const isGiven = hasTarget(target) && !suggested.some((row) => sameTarget(target, row.target));
  return [
    ...suggested,
    ...(isGiven ? [{ target, suggestion: null }] : []),
    ...[...suggestKubernetesVersions(nodeVersions(screen), screen.upgrade.releases, screen.now()), null].map(
      (kubernetes) => ({
        target: null,
        suggestion: null,
        kubernetes,
      }),
    ),
    { target: null, suggestion: null },
  ];
}

export function hasTarget({ version, image }: UpgradeTarget): boolean {
  return version !== null || image !== null;
}

function rowKey({ target, kubernetes }: TargetRow): string {
  if (kubernetes !== undefined) return kubernetes === null ? 'another Kubernetes' : `Kubernetes ${kubernetes}`;
  return target ? targetText(target) : 'another';
}

/** This placeholder matches the first Kubernetes row, whose real key is unknown while the versions load. */
export const firstKubernetesKey = 'Kubernetes';

/** Until the user moves it, the cursor is on the chosen target, or else on the first Talos row. */
export function targetCursor(screen: Screen): number {
  const { target } = screen.view.getState().upgrade.choices;
  const rows = targetRows(screen);
  const { cursor } = pageView(screen, 'target');
  const moved = rows.findIndex((row) =>
    cursor === firstKubernetesKey ? row.kubernetes !== undefined : rowKey(row) === cursor,
  );
  return moved >= 0
    ? moved
    : Math.max(
        rows.findIndex((row) => row.kubernetes === undefined),
        rows.findIndex((row) => sameTarget(target, row.target)),
      );
}

/** A minor version without a patch number means its latest known patch. */
export function readTypedTarget(text: string, screen: Screen): UpgradeTarget | { readonly problem: string } {
  const typed = text.trim();
  const meant = parseVersionInput(typed, screen.upgrade.releases);
  if (meant === 'no release') return { problem: `no known release of ${sanitizeLine(typed)}` };
  if (meant !== 'no version') return { version: meant.version, image: null };
  const image = typed.includes('/') ? parseImage(typed) : null;
  if (!image) return { problem: 'type a version, e.g. v1.13.9, or an image, e.g. ghcr.io/…/installer:v1.13.9' };
  return { version: image.tag !== null && isFullVersion(image.tag) ? image.tag : null, image: typed };
}

export function targetText({ version, image }: UpgradeTarget): string {
  return image ?? version ?? 'no target yet';
}

function pathTo(screen: Screen, target: UpgradeTarget): UpgradePath {
  const nodes = selectNodes(screen.cluster().nodes);
  return computePathForNodes(nodes, nodes, target.version, screen.upgrade.releases);
}

function pathSummaryText({ steps, problems }: UpgradePath, { schematics }: UpgradeTarget): string {
  if (steps.some((step) => step.kind === 'talos' && isDowngrade(step))) return 'downgrade';
  if (steps.length > 0) return pluralize(steps.length, 'step');
  if (problems.some(({ status }) => status === 'blocked')) return 'no path';
  return schematics ? 'same version' : 'up to date';
}

/** The first suggestion is the nearest one, and every path leads through it. */
function suggestionNote({ version, note, isNewestStable }: TargetSuggestion, screen: Screen): string {
  const all = suggestTargets(listTalosVersions(screen), screen.upgrade.releases);
  const advice = version === all[0]?.version ? [all.length > 1 ? 'recommended first' : 'recommended'] : [];
  return [note, ...advice, ...(isNewestStable ? [] : ['unsupported'])].join(', ');
}

function rowTexts({ target, suggestion, kubernetes }: TargetRow, screen: Screen): readonly string[] {
  if (kubernetes === null) return ['another Kubernetes version…'];
  if (kubernetes) return kubernetesCells(screen, kubernetes);
  if (!target) return ['another Talos version or image…'];
  const release = target.version === null ? null : findRelease(screen.upgrade.releases, target.version);
  const range = release?.kubernetesRange;
  return [
    target.image ?? `Talos ${target.version}`,
    pathSummaryText(pathTo(screen, target), target),
    suggestion ? suggestionNote(suggestion, screen) : 'given',
    release?.etcd ? `etcd ${release.etcd}` : '',
    range ? `for Kubernetes ${range.oldest} to ${range.newest}` : '',
  ];
}

const gap = '   ';
const maxCellWidth = 60;
/** Any further cells are left out if they do not fit. */
const keptCells = 3;
/** The prefix holds the cursor and the mark of the chosen target. */
const marksWidth = 5;

function targetListLines(screen: Screen, columns: number): readonly Line[] {
  const { target: chosen } = screen.view.getState().upgrade.choices;
  const rows = targetRows(screen).map((row) => ({ row, texts: rowTexts(row, screen) }));
  const upgrade = chosenKubernetes(screen)?.upgrade;
  const isVersionRow = ({ target, kubernetes }: TargetRow) => Boolean(kubernetes) || target?.image === null;
  const versions = rows.filter(({ row }) => isVersionRow(row));
  const getColumnWidth = (column: number): number =>
    Math.min(maxCellWidth, Math.max(0, ...versions.map(({ texts }) => displayWidth(texts[column] ?? ''))));
  return rows.map(({ row, texts }) => {
    const isChosen = upgrade ? row.kubernetes === (upgrade.way ?? upgrade).to : sameTarget(chosen, row.target);
    const box = isChosen ? '●' : ' ';
    const cells = isVersionRow(row)
      ? texts.map((text, column) => fitToWidth(text, getColumnWidth(column)))
      : texts.filter((text) => text !== '');
    const fitting = cells.filter(
      (_, at) => at < keptCells || displayWidth(cells.slice(0, at + 1).join(gap)) <= columns - marksWidth,
    );
    return toLine(`${box} ${fitting.join(gap)}`.trimEnd());
  });
}

/** Returns e.g. "Talos v1.13.1 on 2 nodes, v1.12.11 on intel". */
function runningText(nodes: readonly NodeRecord[], of: (node: NodeRecord) => string | null, program: string): string {
  const names = new Map<string, readonly string[]>();
  for (const node of nodes) {
    const version = of(node) ?? 'unknown';
    names.set(version, [...(names.get(version) ?? []), nodeName(node)]);
  }
  const parts = [...names].map(([version, on]) => {
    if (on.length === nodes.length)
      return `${version} on ${on.length === 1 ? on[0] : formatAllCount(on.length, 'node')}`;
    return `${version} on ${on.length === 1 ? on[0] : `${on.length} nodes`}`;
  });
  return `${program} ${parts.join(', ') || 'unknown'}`;
}

function headerLines(screen: Screen, columns: number): readonly Line[] {
  const nodes = selectNodes(screen.cluster().nodes);
  const known = describeReleaseTableAge(screen.upgrade.releases, screen.cluster().clock);
  const isLooking = screen.upgrade.run.getState().kind === 'looking';
  return [
    ...labelled(
      'running now',
      runningText(nodes, ({ facts }) => getLastValue(facts.version)?.talosVersion ?? null, 'Talos'),
      columns,
    ),
    ...labelled(
      '',
      runningText(nodes, ({ facts }) => getLastValue(facts.kubernetesVersion), 'Kubernetes'),
      columns,
    ),
    ...labelled(
      'upgrade to',
      isLooking ? '… looking for an unfinished run to resume' : `choose a version below · ${known}`,
      columns,
      'dim',
    ),
  ];
}

/** Shows the upgrade path to the selected target, and anything that blocks it. */
function targetDetailLines(screen: Screen, row: TargetRow | undefined, columns: number): readonly Line[] {
  if (row?.kubernetes) return kubernetesPathLines(screen, row.kubernetes, columns);
  if (row?.kubernetes === null)
    return hanging(' ', 'Type a version, e.g. v1.36.3, or 1.36 for its latest patch.', columns);
  if (!row?.target) {
    return hanging(
      ' ',
      'Type a version, e.g. v1.13.9, or an installer image, e.g. factory.talos.dev/metal-installer/SCHEMATIC:v1.13.9. A version alone keeps each node’s schematic, platform and secure boot.',
      columns,
    );
  }
  const path = pathTo(screen, row.target);
  const image = row.target.image === null ? [] : labelled('image', row.target.image, columns);
  return [
    ...image,
    ...path.problems.flatMap((one) => findingLines(one, null, columns)),
    ...(row.target.schematics && path.steps.length === 0
      ? hanging(' ', 'Only the extensions or kernel arguments change.', columns)
      : pathLines(path, columns)),
    ...(path.steps.length > 1 ? [[span(' You plan and run one step at a time.', 'dim')]] : []),
  ];
}

export function targetContent(screen: Screen, columns: number): PageContent {
  const rows = targetRows(screen);
  const row = rows[targetCursor(screen)];
  return {
    head: headerLines(screen, columns),
    rows: targetListLines(screen, columns),
    keys: rows.map(rowKey),
    ...(row && { initial: rowKey(row) }),
    title: row?.target || row?.kubernetes ? `path to ${rowKey(row)}` : 'another target',
    details: targetDetailLines(screen, row, columns),
  };
}

function verdictSpan(screen: Screen): Span {
  const { target } = screen.view.getState().upgrade.choices;
  if (!hasTarget(target) && !chosenKubernetes(screen)) return span('no target yet', 'dim');
  const { text, tone } = verdictInShort(wizardPlan(screen));
  return span(text, tone);
}

/** If space is short, only the open page shows its name. */
function pageTabSpans(page: WizardPage, isNarrow: boolean): readonly Span[] {
  return wizardPages.flatMap((name, index): readonly Span[] => [
    span(index === 0 ? ' ' : '  '),
    name === page
      ? span(`▸${index + 1} ${name}`, 'accent')
      : span(isNarrow ? ` ${index + 1}` : ` ${index + 1} ${name}`, 'dim', String(index + 1)),
  ]);
}

/** Shows the current page and the plan's verdict, e.g. " ▸1 target   2 nodes …   ✖ 2 blocked". */
export function stepsLine(screen: Screen, columns: number): Line {
  const { page } = screen.view.getState().upgrade;
  const run = getRunProgress(screen.upgrade.run.getState());
  const plan = run?.state.plan;
  // The pages before the run page apply only to upgrades.
  if (page === 'run' && plan && plan.task.kind !== 'upgrade' && getKubeUpgrade(plan.task) === null) return [];
  // On the run page, the plan's verdict would be about a different upgrade.
  if (page === 'run') return pageTabSpans(page, false);
  const verdict = verdictSpan(screen);
  const roomIn = (steps: Line): number => columns - displayWidth(lineToText(steps)) - displayWidth(verdict.text) - 1;
  const whole = pageTabSpans(page, false);
  const steps = roomIn(whole) < 1 ? pageTabSpans(page, true) : whole;
  const room = roomIn(steps);
  return room < 1 ? steps : [...steps, span(' '.repeat(room)), verdict];
}
