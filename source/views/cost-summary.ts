import type { ActionRequest, ActionStep } from '../domain/actions/types.ts';
import { formatNameList } from '../domain/base/count-text.ts';
import type { UpgradePlan } from '../domain/preflight/plan.ts';
import { type AppOutage, formatAppOutage, listNodeCosts, type NodeCost } from './plan-costs.ts';
import { buildPlanPage } from './plan-page.ts';
import type { PlanPageInput } from './plan-rows.ts';

interface OutageOfNode {
  readonly name: string;
  /** Null if it is unknown which apps go down. */
  readonly apps: readonly AppOutage[] | null;
}

/** The outages and risks on a plan's page. Every printed plan has them, and its JSON has them as `costs`. */
export interface CostSummary {
  readonly outages: readonly OutageOfNode[];
  /** The worst first. */
  readonly risks: readonly string[];
}

export const noCosts: CostSummary = { outages: [], risks: [] };

const listOutages = (nodes: readonly NodeCost[]): readonly OutageOfNode[] =>
  nodes.filter(({ down }) => down === null || down.length > 0).map(({ name, down }) => ({ name, apps: down }));

export function summarizePlanCosts(input: PlanPageInput): CostSummary {
  const { nodes, warnings } = buildPlanPage(input);
  return { outages: listOutages(nodes), risks: warnings };
}

export const summarizeUpgradeCosts = (plan: UpgradePlan): CostSummary =>
  summarizePlanCosts({ kind: 'talos', plan, duration: null });

/** An action's page shows the step's own warnings. A drain is the only action that takes apps down. */
export const listStepRisks = ({ outage, warnings }: ActionStep): readonly string[] =>
  outage ? [outage, ...warnings] : warnings;

/** A step that is blocked without a command has no forecast, because it would move nothing. */
export const movesPods = ({ kind }: ActionRequest, { instead }: ActionStep): boolean =>
  (kind === 'drain' || kind === 'out of service') && instead !== null;

export function summarizeActionCosts(request: ActionRequest, step: ActionStep): CostSummary {
  return { outages: movesPods(request, step) ? listOutages(listNodeCosts([step])) : [], risks: listStepRisks(step) };
}

export function costSummaryLines({ outages, risks }: CostSummary): string[] {
  const lines: string[] = [];
  for (const { name, apps } of outages) {
    if (apps !== null) lines.push(`down with ${name}: ${apps.map((app) => formatAppOutage(app, true)).join(', ')}`);
  }
  const unknown = outages.filter(({ apps }) => apps === null).map(({ name }) => name);
  if (unknown.length > 0) lines.push(`down with ${formatNameList(unknown)}: unknown`);
  return [...lines, ...risks.map((risk) => `risk: ${risk}`)];
}
