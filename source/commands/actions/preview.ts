import type { ActionRequest, ActionStep } from '../../domain/actions/types.ts';
import { forecastInterruptions, type Interruption } from '../../domain/forecast/interruptions.ts';
import { describeInterruptions } from '../../domain/forecast/text.ts';
import type { PowerPlan } from '../../domain/power/types.ts';
import type { NodeLabel } from '../../domain/preflight/answers.ts';
import { nameHostedWorkload } from '../../domain/preflight/hosted.ts';
import type { PlannedCommand } from '../../domain/preflight/plan.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import type { Engine } from '../../program/engine.ts';
import { wrapWords } from '../../text/width.ts';
import { findingTextWithRemedy } from '../../views/check-text.ts';
import {
  type CostSummary,
  costSummaryLines,
  noCosts,
  summarizeActionCosts,
  summarizePlanCosts,
} from '../../views/cost-summary.ts';
import type { Dialogue } from '../shared/dialogue.ts';
import { formatJson } from '../shared/print.ts';
import { getChangeName, type RequestedChange } from './command.ts';

interface PreviewFinding {
  readonly status: 'blocked' | 'warning';
  readonly reason: string;
  readonly remedy: string | null;
  /** The key that overrides this blocker, if it can be overridden. An overridden blocker counts as a warning. */
  readonly key?: string;
}

/** Describes what a command would do to its node. It is shown before the user confirms. */
export interface ChangePreview {
  /** `reading` means that some data could not be read in time. */
  readonly verdict: 'ready' | 'blocked' | 'reading' | 'nothing to do';
  /** The command as it would be typed into a shell, or null if there is none. */
  readonly command: string | null;
  /** A Node object is changed through the Kubernetes API, so the kubectl command is only an equivalent. */
  readonly isEquivalent?: boolean;
  /** Each entry is one sentence that describes an effect of the command. */
  readonly does: readonly string[];
  readonly findings: readonly PreviewFinding[];
  readonly costs: CostSummary;
  /** Only a reboot and a drain have one, and only if Kubernetes was read. */
  readonly forecast?: readonly Interruption[] | undefined;
  /** The outages in `costs` that no forecast has, because Talos runs them itself. */
  readonly hosted?: readonly string[] | undefined;
}

type CommandFormatter = (command: PlannedCommand) => string;

const createFinding = (
  status: PreviewFinding['status'],
  reason: string,
  remedy: string | null = null,
): PreviewFinding => ({
  status,
  reason,
  remedy,
});

export function buildPowerPreview(plan: PowerPlan, formatCommand: CommandFormatter): ChangePreview {
  const { nodes, checks, verdict } = plan;
  const [node] = nodes;
  const reading = checks.flatMap(({ status, summary }) =>
    status === 'reading' ? [createFinding('blocked', `still ${summary}`)] : [],
  );
  return {
    verdict,
    command: node?.command ? formatCommand(node.command) : null,
    does: [...(node?.does ?? []), ...(node?.meanwhile ?? []).map((sentence) => `While it is down: ${sentence}`)],
    costs: summarizePlanCosts({ kind: 'power', plan, changes: {} }),
    forecast: forecastInterruptions(node?.forecastRequest) ?? undefined,
    hosted: node?.hosted?.map(nameHostedWorkload),
    findings: [
      ...checks.flatMap(({ findings }) =>
        findings.map(({ status, reason, remedy, key, isOverridden }) => ({
          ...createFinding(isOverridden ? 'warning' : status, reason, remedy),
          ...(key !== undefined && { key }),
        })),
      ),
      ...reading,
    ],
  };
}

/** `extraWarnings` are warnings that do not concern the step itself. */
export function buildActionPreview(
  request: ActionRequest,
  step: ActionStep,
  formatCommand: CommandFormatter,
  extraWarnings: readonly string[],
): ChangePreview {
  const { command, instead, does, blocked, warnings, forecastRequest } = step;
  return {
    verdict: blocked.length > 0 ? 'blocked' : 'ready',
    command: command ? formatCommand(command) : instead,
    isEquivalent: command === null,
    does,
    costs: summarizeActionCosts(request, step),
    forecast: forecastInterruptions(forecastRequest) ?? undefined,
    findings: [
      ...blocked.map((reason) => createFinding('blocked', reason)),
      ...[...warnings, ...extraWarnings].map((reason) => createFinding('warning', reason)),
    ],
  };
}

export const nothingToDoPreview = (reason: string): ChangePreview => ({
  verdict: 'nothing to do',
  command: null,
  does: [reason],
  findings: [],
  costs: noCosts,
});

export const blockedPreview = (reason: string, remedy: string | null = null): ChangePreview => ({
  verdict: 'blocked',
  command: null,
  does: [],
  findings: [createFinding('blocked', reason, remedy)],
  costs: noCosts,
});

/** Returns a heading such as "restart kubelet on intel (192.168.1.102)". */
function formatHeading(change: RequestedChange, { name, address }: NodeLabel): string {
  const what = change.kind === 'restart' ? `restart ${change.service} on` : getChangeName(change);
  return `${what} ${name}${name === address ? '' : ` (${address})`}`;
}

/**
 * Lists the blockers or else the effects of the change, then the exact command, any warnings and the costs.
 * @param columns - the width of the terminal, if there is one. The command stays whole, so that it can be copied.
 */
export function previewLines(
  change: RequestedChange,
  target: NodeLabel,
  { verdict, command, isEquivalent, does, findings, costs, forecast = [], hosted = [] }: ChangePreview,
  columns?: number,
): readonly string[] {
  const label = isEquivalent ? 'same as' : 'command';
  const wrap = (line: string): readonly string[] => (columns ? wrapWords(line, columns) : [line]);
  const findingLines = (status: PreviewFinding['status']): readonly string[] =>
    findings
      .filter((finding) => finding.status === status)
      .map((finding) => findingTextWithRemedy({ ...finding, isOverridden: status === 'warning' && !!finding.key }));
  const details = [...findingLines('warning'), ...describeInterruptions(forecast, target.name)];
  // Each risk is one of the findings, and the forecast has each known outage of a pod.
  const outages = costs.outages.flatMap((outage) => {
    if (outage.apps === null || forecast.length === 0) return outage;
    const apps = outage.apps.filter(({ name }) => hosted.includes(name));
    return apps.length > 0 ? { ...outage, apps } : [];
  });
  return [
    formatHeading(change, target),
    ...findingLines('blocked').flatMap(wrap),
    ...(verdict === 'blocked' ? [] : does.flatMap(wrap)),
    ...(command === null ? [] : [`${label}: ${command}`]),
    ...details.flatMap(wrap),
    ...costSummaryLines({ outages, risks: [] }).flatMap(wrap),
  ];
}

/** Formats the preview as one JSON object, whose fields are listed in docs/json-fields.md. */
export function previewJson(change: RequestedChange, { name, address }: NodeLabel, preview: ChangePreview): string {
  const { verdict, command, does, findings, forecast, costs } = preview;
  return formatJson({
    action: getChangeName(change),
    verdict,
    node: { name, address },
    command,
    does,
    findings,
    forecast,
    costs,
  });
}

export interface Prompter extends Pick<Dialogue, 'print' | 'printedAt' | 'setStatusLines'> {
  /**
   * Resolves when the user has typed the name, or immediately if it was given with `--yes`.
   * @param purpose - e.g. "reboot it"
   */
  confirm(name: string, purpose: string): Promise<void>;
  /**
   * Asks the user for text. Resolves with null if the user skips the question.
   * @param description - e.g. "the address of the new machine"
   * @param skipLabel - e.g. "add it later"
   */
  request(description: string, skipLabel: string): Promise<string | null>;
}

export interface NodeChangeContext {
  readonly target: NodeLabel;
  readonly engine: Engine;
  /** The engine has read all that the change needs, and nothing has happened since. */
  readonly isJustRead?: boolean;
  readonly setup: ClusterSetup;
  readonly prompter: Prompter;
  /** Resolves with whether the user has typed the word. Null if nobody is asked, as in a script. */
  readonly offer: ((word: string, purpose: string) => Promise<boolean>) | null;
  /** Sets the lines to print if the program is interrupted. They say what continues and how to check on it. */
  readonly setExitNotice: (words: () => readonly string[]) => void;
  /** Shows the preview. Resolves with null if the change is confirmed, and otherwise with the exit code. */
  readonly confirmPreview: (preview: ChangePreview) => Promise<number | null>;
}
