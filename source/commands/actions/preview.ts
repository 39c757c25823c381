import type { ActionStep } from '../../domain/actions/types.ts';
import type { PowerPlan } from '../../domain/power/types.ts';
import type { PlannedCommand } from '../../domain/preflight/plan.ts';
import type { Engine } from '../../program/engine.ts';
import type { ClusterSetup } from '../../program/find.ts';
import type { Dialogue } from '../shared/dialogue.ts';
import { overrideOffer } from '../shared/overrides.ts';
import { jsonText } from '../shared/print.ts';
import type { RequestedChange } from './command.ts';

interface Finding {
  readonly status: 'blocked' | 'warning';
  readonly reason: string;
  readonly remedy: string | null;
  /** Only for a blocker that can be overridden. Once it is, it counts as a warning. */
  readonly key?: string;
}

/** What a command would do to its node, as it is shown before. */
export interface Preview {
  /** `reading`: not all could be read in time. */
  readonly verdict: 'ready' | 'blocked' | 'reading' | 'nothing to do';
  /** As typed into a shell; null if there is none. */
  readonly command: string | null;
  /** What happens, one sentence each. */
  readonly does: readonly string[];
  readonly findings: readonly Finding[];
}

type Shown = (command: PlannedCommand) => string;

const found = (status: Finding['status'], reason: string, remedy: string | null = null): Finding => ({
  status,
  reason,
  remedy,
});

/** Of a reboot. */
export function previewOfPlan({ nodes, checks, verdict }: PowerPlan, shown: Shown): Preview {
  const [node] = nodes;
  const reading = checks.flatMap(({ status, summary }) =>
    status === 'reading' ? [found('blocked', `still ${summary}`)] : [],
  );
  return {
    verdict,
    command: node?.command ? shown(node.command) : null,
    does: [...(node?.does ?? []), ...(node?.meanwhile ?? []).map((sentence) => `While it is down: ${sentence}`)],
    findings: [
      ...checks.flatMap(({ findings }) =>
        findings.map(({ status, reason, remedy, key, isOverridden }) => ({
          ...found(isOverridden ? 'warning' : status, reason, remedy),
          ...(key !== undefined && { key }),
        })),
      ),
      ...reading,
    ],
  };
}

/** Of a short command. @param others - warnings that are not about the step itself */
export function previewOfStep(
  { command, instead, does, blocked, warnings }: ActionStep,
  shown: Shown,
  others: readonly string[],
): Preview {
  return {
    verdict: blocked.length > 0 ? 'blocked' : 'ready',
    command: command ? shown(command) : instead,
    does,
    findings: [
      ...blocked.map((reason) => found('blocked', reason)),
      ...[...warnings, ...others].map((reason) => found('warning', reason)),
    ],
  };
}

export const nothingToDo = (reason: string): Preview => ({
  verdict: 'nothing to do',
  command: null,
  does: [reason],
  findings: [],
});

export const blockedPreview = (reason: string, remedy: string | null = null): Preview => ({
  verdict: 'blocked',
  command: null,
  does: [],
  findings: [found('blocked', reason, remedy)],
});

/** The node as it is called, and how it is reached. */
export interface ActionTarget {
  readonly name: string;
  readonly address: string;
}

/** E.g. "restart kubelet on intel (192.168.1.102)". */
function headingOf(change: RequestedChange, { name, address }: ActionTarget): string {
  const what = change.kind === 'restart' ? `restart ${change.service} on` : change.kind;
  return `${what} ${name}${name === address ? '' : ` (${address})`}`;
}

function findingLine({ status, reason, remedy, key }: Finding): string {
  if (status === 'warning' && key !== undefined) return `overridden: ${reason}`;
  return `${status}: ${reason}${remedy === null ? '' : `; ${remedy}`}${overrideOffer(key)}`;
}

/** What happens, the exact command, and what blocks it or is risky. */
export function previewLines(
  change: RequestedChange,
  target: ActionTarget,
  { verdict, command, does, findings }: Preview,
): readonly string[] {
  // A Node object is changed through the Kubernetes API, without kubectl.
  const label = change.kind === 'reboot' || change.kind === 'restart' ? 'command' : 'same as';
  return [
    headingOf(change, target),
    ...(verdict === 'blocked' ? [] : does),
    ...(command === null ? [] : [`${label}: ${command}`]),
    ...findings.map(findingLine),
  ];
}

/** One JSON object: docs/dev/json.md lists the fields. */
export function previewJson({ kind }: RequestedChange, { name, address }: ActionTarget, preview: Preview): string {
  const { verdict, command, does, findings } = preview;
  return jsonText({ action: kind, verdict, node: { name, address }, command, does, findings });
}

/** Prints lines, and gets the confirmation. */
export interface Prompter extends Pick<Dialogue, 'say' | 'saidAt' | 'setStanding'> {
  /**
   * Resolves once the name was typed, or at once if it was given with `--yes`.
   *
   * @param purpose - e.g. "reboot it"
   */
  confirm(name: string, purpose: string): Promise<void>;
  /**
   * Asks for a text; null if the user does without.
   *
   * @param wanted - e.g. "the address of the new machine"
   * @param without - e.g. "add it later"
   */
  request(wanted: string, without: string): Promise<string | null>;
}

/** What a change works with. */
export interface ActionJob {
  readonly target: ActionTarget;
  readonly engine: Engine;
  readonly found: ClusterSetup;
  readonly voice: Prompter;
  /** Sets what is said if the program is ended from now on: what continues, and how to look at it. */
  readonly onLeave: (words: () => readonly string[]) => void;
  /** Shows what would be done. @returns the exit code if that is all; null if it is to be done, and was confirmed */
  readonly agree: (preview: Preview) => Promise<number | null>;
}
