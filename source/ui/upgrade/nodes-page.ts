import { joinFirst } from '../../domain/base/count-text.ts';
import type { Fact } from '../../domain/base/frame.ts';
import { forecastInterruptions } from '../../domain/forecast/interruptions.ts';
import type { ImageChoice, NodePlan, UpgradePlan } from '../../domain/preflight/plan.ts';
import type { Finding } from '../../domain/preflight/survey.ts';
import { describeSchematicEdits } from '../../domain/talos/schematic-change.ts';
import {
  describeExtensionOutcome,
  describeImageOrigin,
  formatSchematicChange,
} from '../../domain/upgrade/image-text.ts';
import type { Screen } from '../core/screen.ts';
import { getCursorIndex } from '../core/view-state.ts';
import { roleText, unknownCellText } from '../format/cells.ts';
import { getPageViewState } from '../pages/commands.ts';
import type { PageContent } from '../pages/page.ts';
import { findingLines, listNodeFindings, nodeTurnLines, upgradePathText } from '../pages/plan-lines.ts';
import { dimFlagsAndHashes } from '../text/command-lines.ts';
import { splitForecastLines } from '../text/forecast-lines.ts';
import { joinParagraphs, type Line, labelledLines, statusGlyphs, wrapHanging } from '../text/lines.ts';
import { kubernetesNodesContent } from './kubernetes/plan-pages.ts';
import { getKubernetesPlan } from './kubernetes/planned-upgrade.ts';
import { listUpgradeChoices } from './plan-choices.ts';
import { describeWholeWay } from './way-text.ts';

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

/** The check of the images reports the refusals itself once it has read the node, with their keys. */
function refusalLines({ image }: NodePlan, findings: readonly Finding[], columns: number): readonly Line[] {
  const blockerKeys = findings.filter(({ status }) => status === 'blocked').map(({ key }) => key);
  const unreported = (image?.refusals ?? []).filter(({ key }) => !blockerKeys.includes(key));
  return unreported.flatMap(({ reason, remedy }) => [
    ...wrapHanging(` ${statusGlyphs.blocked} `, `refused: ${reason}`, columns, 'blocked'),
    ...wrapHanging('   → ', remedy, columns),
  ]);
}

function nodeDetailLines(screen: Screen, node: NodePlan, columns: number): readonly Line[] {
  const findings = listNodeFindings(screen.plan(), node.address);
  const problems = [
    ...findings.flatMap((finding) => findingLines(finding, null, columns)),
    ...refusalLines(node, findings, columns),
  ];
  const facts = [
    ...(node.image ? imageLines(node.image, columns) : []),
    ...(node.part === 'upgrade' ? nodeTurnLines(node, columns) : []),
    ...(node.part === 'upgrade' || node.place === null ? [] : wrapHanging(' ', node.place, columns)),
  ];
  const { noticed, rest } = splitForecastLines(forecastInterruptions(node.forecastRequest), node.name, columns);
  return joinParagraphs([[...problems, ...noticed], facts, rest]);
}

function versionsText({ from, to, part }: NodePlan): string {
  return part === 'upgrade' ? `${from ?? '?'} → ${to ?? '?'}` : (from ?? unknownCellText);
}

const roleOrderLabels = {
  'controlplanes-first': 'control planes first',
  'workers-first': 'workers first',
} as const;

/** The order of the roles matters only if both control planes and workers are upgraded. */
export const hasBothRoles = ({ nodes }: UpgradePlan): boolean =>
  new Set(nodes.filter(({ part }) => part === 'upgrade').map(({ role }) => role)).size > 1;

const maxNamedPools = 4;

/** In the order of their turns. */
function listUpgradedPools(screen: Screen, { nodes }: UpgradePlan): readonly string[] {
  const { byId } = screen.cluster().nodes;
  return [...new Set(nodes.flatMap(({ address, part }) => (part === 'upgrade' && byId[address]?.pool) || []))];
}

function listChosenFacts(screen: Screen, plan: UpgradePlan): readonly Fact[] {
  const { order, sequence, canary } = screen.view.getState().upgrade.choices;
  const edits = plan.nodes.flatMap(({ image }) => image?.edits ?? []).map((edit) => describeSchematicEdits([edit]));
  const phrases: string[] = [];
  if (hasBothRoles(plan)) phrases.push(roleOrderLabels[order]);
  const pools = listUpgradedPools(screen, plan);
  if (pools.length > 1) phrases.push(`pool by pool (${joinFirst(pools, maxNamedPools)})`);
  if (sequence.length > 0) phrases.push('moved by hand');
  if (canary !== null) phrases.push(`${screen.nodeName(canary)} as canary`);
  return [
    { label: 'change', mood: 'plain', items: [...new Set(edits)], isList: true },
    {
      label: 'path',
      mood: 'plain',
      items:
        plan.path.steps.length > 1
          ? [upgradePathText(plan.path, plan.step), ...describeWholeWay(screen, plan.path)]
          : [],
    },
    { label: 'order', mood: 'plain', items: phrases, isList: true },
  ];
}

export function getSelectedNodePlan(screen: Screen): NodePlan | undefined {
  const { nodes } = screen.plan();
  const addresses = nodes.map(({ address }) => address);
  return nodes[getCursorIndex(addresses, getPageViewState(screen, 'plan').cursor)];
}

export function nodesPageContent(screen: Screen, columns: number): PageContent {
  const kubernetes = getKubernetesPlan(screen);
  const choices = listUpgradeChoices(screen);
  if (kubernetes) return kubernetesNodesContent(screen, kubernetes, choices, columns);
  const plan = screen.plan();
  const node = getSelectedNodePlan(screen);
  return {
    head: [],
    rows: [],
    keys: plan.nodes.map(({ address }) => address),
    controls: { facts: listChosenFacts(screen, plan), choices },
    title: node
      ? [...new Set([node.name, node.address, roleText(node.role), versionsText(node)])].join(' · ')
      : 'no nodes found yet',
    details: node ? nodeDetailLines(screen, node, columns) : [],
  };
}
