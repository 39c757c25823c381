import { formatAllCount, pluralize } from '../../domain/base/count-text.ts';
import { forecastInterruptions } from '../../domain/forecast/interruptions.ts';
import type { ImageChoice, NodePlan, UpgradePlan } from '../../domain/preflight/plan.ts';
import { parseImage, parseInstallerName } from '../../domain/talos/image-reference.ts';
import { describeSchematicEdits } from '../../domain/talos/schematic-change.ts';
import {
  describeExtensionOutcome,
  describeImageOrigin,
  formatSchematicChange,
} from '../../domain/upgrade/image-text.ts';
import { displayWidth } from '../../text/width.ts';
import type { Screen } from '../core/screen.ts';
import { getCursorIndex } from '../core/view-state.ts';
import { fitNodeNames, roleText, unknownCellText } from '../format/cells.ts';
import type { DetailSection } from '../format/layout.ts';
import { getPageViewState } from '../pages/commands.ts';
import type { PageContent } from '../pages/page.ts';
import {
  findingLines,
  listNodeFindings,
  nodeTurnLines,
  pathSummaryLines,
  planPartLabels,
  summarizeNodeFindings,
} from '../pages/plan-lines.ts';
import { type ColumnLayout, columnGap, formatCell, layoutColumns } from '../text/columns.ts';
import { dimFlagsAndHashes } from '../text/command-lines.ts';
import { splitForecastLines } from '../text/forecast-lines.ts';
import { joinParagraphs, type Line, labelledLines, span, statusGlyphs, wrapHanging } from '../text/lines.ts';
import { kubernetesNodesContent } from './kubernetes/plan-pages.ts';
import { getKubernetesPlan } from './kubernetes/planned-upgrade.ts';

function schematicText(choice: ImageChoice): string {
  return formatSchematicChange(choice) ?? (choice.schematicBefore === null ? 'none' : 'unchanged');
}

function isImageLoading({ image, refusals }: ImageChoice): boolean {
  return image === null && refusals.length === 0;
}

function imageLines(choice: ImageChoice, columns: number): readonly Line[] {
  const notes = choice.notes.flatMap((note) => labelledLines('note', note, columns));
  if (isImageLoading(choice)) return [...labelledLines('image', 'loading', columns, 'dim'), ...notes];
  const mayLoseExtensions = choice.extensionsAfter === 'dropped' || choice.extensionsAfter === 'unknown';
  const isSchematicChanged = choice.schematicBefore !== choice.schematicAfter;
  return [
    ...labelledLines(
      'image',
      choice.image ?? describeImageOrigin(choice),
      columns,
      choice.image === null ? 'blocked' : 'plain',
    ).map(dimFlagsAndHashes),
    ...(choice.image === null ? [] : labelledLines('', describeImageOrigin(choice), columns, 'dim')),
    ...labelledLines('schematic', schematicText(choice), columns, isSchematicChanged ? 'warning' : 'plain'),
    ...labelledLines('extensions', describeExtensionOutcome(choice), columns, mayLoseExtensions ? 'warning' : 'plain'),
    ...notes,
  ];
}

/** Shows why the node's image was refused, leaving out the reasons that a check already reports. */
function refusalLines({ image }: NodePlan, reportedReasons: readonly string[], columns: number): readonly Line[] {
  const unreported = (image?.refusals ?? []).filter(
    ({ reason }) => !reportedReasons.some((one) => one.includes(reason)),
  );
  return unreported.flatMap(({ reason, remedy }) => [
    ...wrapHanging(` ${statusGlyphs.blocked} `, `refused: ${reason}`, columns, 'blocked'),
    ...wrapHanging('   → ', remedy, columns),
  ]);
}

function nodeDetailLines(screen: Screen, node: NodePlan, columns: number): readonly Line[] {
  const findings = listNodeFindings(screen.plan(), node.address);
  const reportedReasons = findings.map(({ reason }) => reason);

  const problems = [
    ...findings.flatMap((one) => findingLines(one, null, columns)),
    ...refusalLines(node, reportedReasons, columns),
  ];
  const facts = [
    ...(node.image ? imageLines(node.image, columns) : []),
    ...(node.part === 'upgrade' ? nodeTurnLines(node, columns) : []),
    ...(node.part === 'upgrade' || node.place === null ? [] : wrapHanging(' ', node.place, columns)),
  ];
  const { noticed, rest } = splitForecastLines(forecastInterruptions(node.forecastRequest), node.name, columns);
  return joinParagraphs([[...problems, ...noticed], facts, rest]);
}

/** Abbreviates the image to the start of its schematic id and the installer's name. */
function imageCells({ image, isRollback }: NodePlan): { readonly image: string; readonly installer: string } {
  if (!image) return { image: isRollback ? 'on its disk' : '', installer: '' };
  if (image.image === null) return { image: isImageLoading(image) ? 'loading' : 'no image', installer: '' };
  const reference = parseImage(image.image);
  const installer = reference && parseInstallerName(reference);
  return {
    image: installer?.schematic
      ? `schematic ${installer.schematic.slice(0, 8)}`
      : `${installer?.isStock ? 'stock' : 'given'} image`,
    installer: installer?.name ?? reference?.repository.split('/').at(-1) ?? image.image,
  };
}

function versionsText({ from, to, part }: NodePlan): string {
  return part === 'upgrade' ? `${from ?? '?'} → ${to ?? '?'}` : (from ?? unknownCellText);
}

/** Explains the node's position in the order, or why the node is not upgraded. */
function orderReasonText({ part, place }: NodePlan): string {
  return (part !== 'left out' && place) || (part === 'upgrade' ? '' : planPartLabels[part]);
}

const maxNameWidth = 20;
const cursorMarkWidth = 3;

/** The columns are position, name, role, versions, image, installer, findings and reason for the position. */
const nodeColumnLayouts: readonly ColumnLayout[] = [
  { align: 'right' },
  {},
  { dropOrder: 1 },
  {},
  { dropOrder: 2, hidesEmpty: true },
  { dropOrder: 3, max: 28, hidesEmpty: true },
  { hidesEmpty: true },
  { grows: true, min: 22, hidesEmpty: true },
];
const standsAt = 6;
const placeAt = 7;

/** Drops clauses from the end until the text fits, or only the first is left. */
function shortenByClause(text: string, width: number): string {
  const comma = text.lastIndexOf(', ');
  return displayWidth(text) > width && comma > 0 ? shortenByClause(text.slice(0, comma), width) : text;
}

function nodeRows(plan: UpgradePlan, width: number): readonly Line[] {
  const names = fitNodeNames(plan.nodes, maxNameWidth);
  const images = plan.nodes.map(imageCells);
  const installersDiffer = new Set(images.flatMap(({ installer }) => installer || [])).size > 1;
  const rows = plan.nodes.map((node, index) => {
    const status = summarizeNodeFindings(listNodeFindings(plan, node.address));
    const { image = '', installer = '' } = images[index] ?? {};
    const cells = [
      node.part === 'upgrade' ? String(index + 1) : unknownCellText,
      names[index] ?? node.name,
      roleText(node.role),
      versionsText(node),
      image,
      installersDiffer ? installer : '',
      status.text,
      orderReasonText(node),
    ];
    return { cells, tone: node.part === 'upgrade' ? ('plain' as const) : ('dim' as const), stands: status };
  });
  const placed = layoutColumns(
    nodeColumnLayouts,
    rows.map(({ cells }) => cells),
    width - cursorMarkWidth,
  );
  return rows.map(({ cells, tone, stands: status }) =>
    placed.map((column, index) => {
      const end = index === placed.length - 1 ? '' : ' '.repeat(columnGap);
      const shown =
        column.at === placeAt ? cells.with(placeAt, shortenByClause(cells[placeAt] ?? '', column.width)) : cells;
      return span(formatCell(shown, column) + end, column.at === standsAt ? status.tone : tone);
    }),
  );
}

const roleOrderLabels = {
  'controlplanes-first': 'control planes first',
  'workers-first': 'workers first',
} as const;

/** The order of the roles matters only if both control planes and workers are upgraded. */
export const hasBothRoles = ({ nodes }: UpgradePlan): boolean =>
  new Set(nodes.filter(({ part }) => part === 'upgrade').map(({ role }) => role)).size > 1;

function headerLines(screen: Screen, plan: UpgradePlan, columns: number): readonly Line[] {
  const { order, sequence, canary } = screen.view.getState().upgrade.choices;
  const upgradeCount = plan.nodes.filter(({ part }) => part === 'upgrade').length;
  const all = plan.nodes.length;
  const changes = new Set(
    plan.nodes.flatMap(({ image }) => image?.edits ?? []).map((one) => describeSchematicEdits([one])),
  );
  const phrases = [
    upgradeCount === all ? formatAllCount(all, 'node') : `${upgradeCount} of ${pluralize(all, 'node')}`,
    ...(upgradeCount > 1 ? ['one at a time'] : []),
    ...(hasBothRoles(plan) ? [roleOrderLabels[order]] : []),
    ...(sequence.length > 0 ? ['moved by hand'] : []),
    ...(canary === null ? [] : [`${screen.nodeName(canary)} as canary`]),
  ];
  return [
    ...pathSummaryLines(plan.path, plan.step, columns),
    ...(changes.size > 0 ? labelledLines('change', [...changes].join(', '), columns, 'bold') : []),
    ...labelledLines('order', all === 1 ? 'the only node' : phrases.join(' · '), columns),
  ];
}

export function getSelectedNodePlan(screen: Screen): NodePlan | undefined {
  const { nodes } = screen.plan();
  const addresses = nodes.map(({ address }) => address);
  return nodes[getCursorIndex(addresses, getPageViewState(screen, 'plan').cursor)];
}

export function nodesPageContent(screen: Screen, columns: number): PageContent {
  const kubernetes = getKubernetesPlan(screen);
  if (kubernetes) return kubernetesNodesContent(screen, kubernetes, columns);
  const plan = screen.plan();
  const describe = (node: NodePlan | undefined): DetailSection => ({
    title: node ? [...new Set([node.name, node.address])].join(' · ') : 'no nodes found yet',
    details: node ? nodeDetailLines(screen, node, columns) : [],
  });
  return {
    head: headerLines(screen, plan, columns),
    rows: nodeRows(plan, columns),
    keys: plan.nodes.map(({ address }) => address),
    ...describe(getSelectedNodePlan(screen)),
    describeRow: (index) => describe(plan.nodes[index]),
  };
}
