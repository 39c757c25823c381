import { parseImage, parseInstallerName } from '../../domain/image-reference.ts';
import type { ImageChoice, NodeParticipation, NodePlan, UpgradePlan } from '../../domain/preflight/plan.ts';
import { describeSchematicEdits } from '../../domain/schematic-change.ts';
import {
  describeExtensionOutcome,
  describeImageOrigin,
  formatSchematicChange,
} from '../../domain/upgrade/image-words.ts';
import { formatAllCount, pluralize } from '../../domain/words.ts';
import { displayWidth } from '../../text/width.ts';
import type { Screen } from '../core/screen.ts';
import { cursorIndex } from '../core/view-state.ts';
import { fitNames, roleText, unknownCell } from '../format/cells.ts';
import { pageView } from '../pages/commands.ts';
import type { PageContent } from '../pages/page.ts';
import { findingLines, findingsAtNode, stepLines, summarizeNodeFindings } from '../pages/plan-lines.ts';
import { type ColumnLayout, cellText, columnGap, placeColumns } from '../text/columns.ts';
import { quieted } from '../text/commands.ts';
import { hanging, type Line, labelled, paragraphs, span, statusGlyphs } from '../text/lines.ts';
import { chosenKubernetes } from './kubernetes/chosen.ts';
import { kubernetesNodes } from './kubernetes/plan-pages.ts';

function schematicText(choice: ImageChoice): string {
  return formatSchematicChange(choice) ?? (choice.schematicBefore === null ? 'none' : 'unchanged');
}

function isOpen({ image, refusals }: ImageChoice): boolean {
  return image === null && refusals.length === 0;
}

function imageLines(choice: ImageChoice, columns: number): readonly Line[] {
  const notes = choice.notes.flatMap((note) => labelled('note', note, columns));
  if (isOpen(choice)) return [...labelled('image', 'loading', columns, 'dim'), ...notes];
  const isWorse = choice.extensionsAfter === 'dropped' || choice.extensionsAfter === 'unknown';
  const isOther = choice.schematicBefore !== choice.schematicAfter;
  return [
    ...labelled(
      'image',
      choice.image ?? describeImageOrigin(choice),
      columns,
      choice.image === null ? 'blocked' : 'plain',
    ).map(quieted),
    ...(choice.image === null ? [] : labelled('', describeImageOrigin(choice), columns, 'dim')),
    ...labelled('schematic', schematicText(choice), columns, isOther ? 'warning' : 'plain'),
    ...labelled('extensions', describeExtensionOutcome(choice), columns, isWorse ? 'warning' : 'plain'),
    ...notes,
  ];
}

/** Shows only the refusals that no check reports, so that no reason appears twice. */
function refusalLines({ image }: NodePlan, reportedReasons: readonly string[], columns: number): readonly Line[] {
  const untold = (image?.refusals ?? []).filter(({ reason }) => !reportedReasons.some((one) => one.includes(reason)));
  return untold.flatMap(({ reason, remedy }) => [
    ...hanging(` ${statusGlyphs.blocked} `, `refused: ${reason}`, columns, 'blocked'),
    ...hanging('   → ', remedy, columns),
  ]);
}

function nodeDetails(screen: Screen, node: NodePlan, columns: number): readonly Line[] {
  const findings = findingsAtNode(screen.plan(), node.address);
  const reportedReasons = findings.map(({ reason }) => reason);
  const confirmHint = node.confirmation === 'name' ? 'type the node’s name' : 'type y';
  const problems = [
    ...findings.flatMap((one) => findingLines(one, null, columns)),
    ...refusalLines(node, reportedReasons, columns),
  ];
  const facts = [
    ...(node.image ? imageLines(node.image, columns) : []),
    ...node.meanwhile.flatMap((sentence, index) => labelled(index === 0 ? 'while down' : '', sentence, columns)),
    ...(node.part === 'upgrade' && node.place !== null ? labelled('place', node.place, columns) : []),
    ...(node.part === 'upgrade' ? labelled('to confirm', confirmHint, columns, 'dim') : []),
    ...(node.part === 'upgrade' || node.place === null ? [] : hanging(' ', node.place, columns)),
  ];
  return paragraphs([problems, facts]);
}

const labelByNodePart: Readonly<Record<NodeParticipation, string>> = {
  upgrade: '',
  'at target': 'at the target',
  newer: 'newer than the target',
  'left out': 'excluded',
  'not known': 'version unknown',
};

/** Abbreviates the image to the start of its schematic id and the installer's name. */
function imageTexts({ image }: NodePlan): { readonly image: string; readonly installer: string } {
  if (!image) return { image: '', installer: '' };
  if (image.image === null) return { image: isOpen(image) ? 'loading' : 'no image', installer: '' };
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
  return part === 'upgrade' ? `${from ?? '?'} → ${to ?? '?'}` : (from ?? unknownCell);
}

/** Explains the node's position in the order, or why the node is not upgraded. */
function placeText({ part, place }: NodePlan): string {
  return part === 'left out' ? labelByNodePart[part] : (place ?? labelByNodePart[part]);
}

const maxNameWidth = 20;
const markWidth = 3;

/** The columns are position, name, role, versions, image, installer, findings and reason for the position. */
const columns: readonly ColumnLayout[] = [
  { align: 'right' },
  {},
  { dropOrder: 1 },
  {},
  { dropOrder: 2, hidesEmpty: true },
  { dropOrder: 3, max: 28, hidesEmpty: true },
  { hidesEmpty: true },
  { grows: true, min: 22, hidesEmpty: true },
];
const [standsAt, placeAt] = [6, 7];

/** Cuts the text at its first comma if it is too wide. */
const firstClause = (text: string, width: number): string =>
  displayWidth(text) > width ? (text.split(', ')[0] ?? text) : text;

function nodeRows(plan: UpgradePlan, room: number): readonly Line[] {
  const names = fitNames(plan.nodes, maxNameWidth);
  const images = plan.nodes.map(imageTexts);
  const installersDiffer = new Set(images.flatMap(({ installer }) => installer || [])).size > 1;
  const rows = plan.nodes.map((node, index) => {
    const stands = summarizeNodeFindings(findingsAtNode(plan, node.address));
    const { image = '', installer = '' } = images[index] ?? {};
    const cells = [
      node.part === 'upgrade' ? String(index + 1) : unknownCell,
      names[index] ?? node.name,
      roleText(node.role),
      versionsText(node),
      image,
      installersDiffer ? installer : '',
      stands.text,
      placeText(node),
    ];
    return { cells, tone: node.part === 'upgrade' ? ('plain' as const) : ('dim' as const), stands };
  });
  const placed = placeColumns(
    columns,
    rows.map(({ cells }) => cells),
    room - markWidth,
  );
  return rows.map(({ cells, tone, stands }) =>
    placed.map((column, index) => {
      const end = index === placed.length - 1 ? '' : ' '.repeat(columnGap);
      const shown =
        column.at === placeAt ? cells.with(placeAt, firstClause(cells[placeAt] ?? '', column.width)) : cells;
      return span(cellText(shown, column) + end, column.at === standsAt ? stands.tone : tone);
    }),
  );
}

const orders = {
  'controlplanes-first': 'control planes first',
  'workers-first': 'workers first',
} as const;

/** The order of the roles matters only if both control planes and workers are upgraded. */
export const hasBothRoles = ({ nodes }: UpgradePlan): boolean =>
  new Set(nodes.filter(({ part }) => part === 'upgrade').map(({ role }) => role)).size > 1;

function headerLines(screen: Screen, plan: UpgradePlan, columns: number): readonly Line[] {
  const { order, sequence, canary } = screen.view.getState().upgrade.choices;
  const upgraded = plan.nodes.filter(({ part }) => part === 'upgrade').length;
  const all = plan.nodes.length;
  const changes = new Set(
    plan.nodes.flatMap(({ image }) => image?.edits ?? []).map((one) => describeSchematicEdits([one])),
  );
  const phrases = [
    upgraded === all ? formatAllCount(all, 'node') : `${upgraded} of ${pluralize(all, 'node')}`,
    ...(upgraded > 1 ? ['one at a time'] : []),
    ...(hasBothRoles(plan) ? [orders[order]] : []),
    ...(sequence.length > 0 ? ['moved by hand'] : []),
    ...(canary === null ? [] : [`${screen.nodeName(canary)} as canary`]),
  ];
  return [
    ...stepLines(plan.path, plan.step, columns),
    ...(changes.size > 0 ? labelled('change', [...changes].join(', '), columns, 'bold') : []),
    ...labelled('order', all === 1 ? 'the only node' : phrases.join(' · '), columns),
  ];
}

export function plannedNode(screen: Screen): NodePlan | undefined {
  const { nodes } = screen.plan();
  const addresses = nodes.map(({ address }) => address);
  return nodes[cursorIndex(addresses, pageView(screen, 'plan').cursor)];
}

export function nodesContent(screen: Screen, columns: number): PageContent {
  const kubernetes = chosenKubernetes(screen);
  if (kubernetes) return kubernetesNodes(screen, kubernetes, columns);
  const plan = screen.plan();
  const node = plannedNode(screen);
  const title = node
    ? node.name === node.address
      ? node.name
      : `${node.name} · ${node.address}`
    : 'no nodes found yet';
  return {
    head: headerLines(screen, plan, columns),
    rows: nodeRows(plan, columns),
    keys: plan.nodes.map(({ address }) => address),
    title,
    details: node ? nodeDetails(screen, node, columns) : [],
  };
}
