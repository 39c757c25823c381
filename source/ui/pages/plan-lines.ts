import { pluralize } from '../../domain/base/count-text.ts';
import { formatKey, keyLabel } from '../../domain/base/custom-keys.ts';
import type { KeyChoice } from '../../domain/base/frame.ts';
import type { PowerNodePlan, PowerPlan } from '../../domain/power/types.ts';
import type { NodePlan, PathStep, TalosUpgradeStep, UpgradePath, UpgradePlan } from '../../domain/preflight/plan.ts';
import type { Finding } from '../../domain/preflight/survey.ts';
import { isDowngrade } from '../../domain/upgrade/path.ts';
import { checkCountsText, countChecks, findingText, findMissingName, isOpenBlocker } from '../../views/check-text.ts';
import { toKeyChoice } from '../text/frame-lines.ts';
import { type Line, labelledLines, labelledListLines, statusGlyphs, type Tone, wrapHanging } from '../text/lines.ts';

/** @param name - the name of the affected node, or null if the node is obvious */
export function findingLines(finding: Finding, name: string | null, columns: number): readonly Line[] {
  const { address, reason, remedy, canOverride, isOverridden } = finding;
  const status = isOverridden ? 'warning' : finding.status;
  const isOverridable = canOverride && !isOverridden && address !== null;
  const help = (isOverridable && finding.fix) || remedy;
  const override = `to override it, press ${keyLabel('override-blocker', 'o')} in the checks`;
  return [
    ...wrapHanging(
      ` ${statusGlyphs[status]} `,
      findingText(finding, findMissingName(finding, reason, name)),
      columns,
      status,
    ),
    ...(help === null ? [] : wrapHanging('   → ', help, columns)),
    ...(isOverridable ? wrapHanging('     ', override, columns, 'dim') : []),
  ];
}

/**
 * Returns the node's own findings and the blockers that it shares with other nodes, blockers first. Shared warnings are
 * left out, because they would be the same on every node.
 */
export function listNodeFindings({ checks }: AnyPlan, address: string): readonly Finding[] {
  const isAbout = (finding: Finding): boolean =>
    finding.address === address || (finding.status === 'blocked' && finding.concerns.includes(address));
  const rank = ({ status }: Finding): number => Number(status !== 'blocked');
  return checks.flatMap(({ findings }) => findings.filter(isAbout)).toSorted((a, b) => rank(a) - rank(b));
}

const stepReasonLabels: Readonly<Record<TalosUpgradeStep['why'], string>> = {
  'latest patch': 'the latest patch first, as Talos advises',
  'next minor': 'next minor',
  target: 'the target',
};

/** If the path has only one step, the text does not explain why its version was chosen. */
function pathStepText(step: PathStep, isOnlyStep = false): string {
  if (step.kind === 'kubernetes') return `Kubernetes ${step.from} → ${step.to}: ${step.why}`;
  if (step.from === step.to) return `Talos ${step.to} again, with another image`;
  const etcd = step.etcd === null ? '' : `; etcd ${step.etcd.from} → ${step.etcd.to}`;
  const reason = isDowngrade(step) ? ': a downgrade' : isOnlyStep ? '' : `: ${stepReasonLabels[step.why]}`;
  return `Talos ${step.from} → ${step.to}${reason}${etcd}`;
}

export function upgradePathLines({ steps, problems }: UpgradePath, columns: number): readonly Line[] {
  if (steps.length === 0)
    return problems.length > 0 ? [] : wrapHanging(' ', 'nothing to do; already at the target', columns);
  const width = String(steps.length).length;
  return steps.flatMap((step, index) =>
    wrapHanging(` ${String(index + 1).padStart(width)}  `, pathStepText(step, steps.length === 1), columns),
  );
}

/** Kubernetes is named once for steps that follow each other. */
function shortStepText({ kind, to }: PathStep, before: PathStep | undefined): string {
  if (kind === 'talos') return before?.kind === 'kubernetes' ? `Talos ${to}` : to;
  return before?.kind === 'kubernetes' ? to : `Kubernetes ${to}`;
}

/** Formats the path with the planned step in brackets, e.g. "v1.6.4 → [v1.6.8] → v1.7.7". */
export function upgradePathText({ steps, problems }: UpgradePath, planned: TalosUpgradeStep | null): string {
  const [first] = steps;
  const refused = problems.find(({ status }) => status === 'blocked');
  if (!first) return refused ? `none: ${refused.reason}` : 'nothing to do';
  const talos = steps.find(({ kind }) => kind === 'talos');
  const from = talos?.from ?? `Kubernetes ${first.from}`;
  const stops = steps.map((step, index) => {
    const text = shortStepText(step, steps[index - 1]);
    return isPlannedStep(step, planned) ? `[${text}]` : text;
  });
  return [from, ...stops].join(' → ');
}

function isPlannedStep(step: PathStep, planned: TalosUpgradeStep | null): boolean {
  return step.kind === 'talos' && planned !== null && step.to === planned.to && step.from === planned.from;
}

interface VerdictLabel {
  readonly text: string;
  readonly tone: Tone;
}

type AnyPlan = UpgradePlan | PowerPlan;

const readyGlyph = statusGlyphs.passed;

export function findVerdictBlocker(verdict: UpgradePlan['verdict']): string | null {
  if (verdict === 'blocked') return 'a check blocks it';
  if (verdict === 'reading') return 'still reading the cluster';
  return verdict === 'ready' ? null : 'there is nothing to do';
}

function readyText(plan: AnyPlan): string {
  if (!('path' in plan)) return 'ready';
  const { step, path } = plan;
  if (isDowngrade(step)) return 'ready to downgrade';
  return path.steps.length > 1 ? `ready for step 1 of ${path.steps.length}` : 'ready';
}

function shortVerdictLabel(plan: AnyPlan): VerdictLabel {
  if (plan.verdict === 'ready') return { text: `${readyGlyph} ${readyText(plan)}`, tone: 'passed' };
  if (plan.verdict === 'nothing to do') return { text: `${readyGlyph} nothing to do`, tone: 'passed' };
  if (plan.verdict === 'reading') return { text: `${statusGlyphs.reading} reading`, tone: 'reading' };
  const blocked = countChecks(plan.checks, 'blocked');
  return {
    text: `${statusGlyphs.blocked} ${blocked === 0 ? '' : `${blocked} `}blocked`,
    tone: 'blocked',
  };
}

export function longVerdictLabel(plan: AnyPlan): VerdictLabel {
  const { text, tone } = shortVerdictLabel(plan);
  if (plan.verdict === 'nothing to do') return { text: `${text}: everything is at the target`, tone };
  if (plan.verdict !== 'blocked') {
    const left = 'path' in plan ? plan.path.steps.length - 1 : 0;
    const again = plan.verdict === 'ready' && left > 0 ? `; then plan the next ${pluralize(left, 'step')}` : '';
    return { text: `${text}: ${checkCountsText(plan.checks)}${again}`, tone };
  }
  const blocked = plan.checks.filter(({ status }) => status === 'blocked').map(({ title }) => title);
  // If no check blocks, the command line names a node that does not exist.
  const by = blocked.join(', ') || '--nodes, --leave-out or --canary';
  return { text: `${statusGlyphs.blocked} blocked by: ${by}`, tone };
}

const confirmationHints: Readonly<Record<PowerNodePlan['confirmation'], string>> = {
  y: 'type y',
  name: 'type the node’s name',
  cluster: 'type the cluster’s name, because this destroys the cluster',
};

/** What stays up while a node is down, why it has its place in the order, and how it is confirmed. */
export const nodeTurnLines = ({ meanwhile, place, confirmation }: NodePlan | PowerNodePlan, columns: number) => [
  ...labelledListLines('while down', meanwhile, columns),
  ...(place === null ? [] : labelledLines('note', place, columns)),
  ...labelledLines(
    'to confirm',
    confirmationHints[confirmation],
    columns,
    confirmation === 'cluster' ? 'warning' : 'dim',
  ),
];

/** On an option, Enter changes its value. */
export const getChecksKey = (isOnOption: boolean): string => (isOnOption ? '3' : formatKey('enter'));

/** Every plan offers these. @param startText - what the start does, or why it is refused */
export function listPlanChoices(
  { verdict, checks }: AnyPlan,
  startText: string,
  checksKey: string,
): readonly KeyChoice[] {
  const blockers = checks.flatMap(({ findings }) => findings.filter(isOpenBlocker));
  if (blockers.length > 0) {
    const canOverride = blockers.every((blocker) => blocker.canOverride);
    return [toKeyChoice(checksKey, 'see the checks', canOverride ? 'for details, or to override' : 'for details')];
  }
  const seeChecks = toKeyChoice(checksKey, 'see the checks', checkCountsText(checks));
  return verdict === 'ready' ? [toKeyChoice(keyLabel('start-run', 'R'), 'start', startText), seeChecks] : [seeChecks];
}
