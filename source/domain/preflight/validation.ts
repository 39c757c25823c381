import { joinFirst } from '../base/count-text.ts';
import { getLastValue } from '../base/loaded.ts';
import { isUnresponsive } from '../cluster/nodes/node.ts';
import { getMinorVersion } from '../talos/minor-versions.ts';
import { compareVersions } from '../talos/versions.ts';
import { createUnreadWarnings, type NodeLabel } from './answers.ts';
import { makeFinding, makeOverridableBlocker } from './finding.ts';
import type { PlanInput } from './plan.ts';
import { type Finding, getNodeSurvey, type PlanSurvey, type Validation } from './survey.ts';

// talosctl has the rules by which the Talos of its own release accepts a configuration. It says nothing about what that
// Talos then does.

/** A node that is to boot another Talos. */
export interface TalosSwitch extends NodeLabel {
  readonly from: string;
  readonly to: string;
  /** If true, the target is unknown, and `to` is only a guess. */
  readonly isAssumed?: boolean;
  /** An installer refuses a configuration that it cannot read. A rollback checks nothing. */
  readonly isInstalled?: boolean;
}

/** One verdict that a plan needs. Nodes with the same configuration have the same `key`. */
export interface ValidationRequest {
  readonly key: string;
  readonly address: string;
  readonly program: { readonly path: string; readonly minor: string | null; readonly version: string };
  /** Null if the platform is unknown. */
  readonly platform: string | null;
}

type ValidationInput = Pick<PlanInput, 'survey' | 'nodes'>;

const listLocalPrograms = (survey: PlanSurvey) =>
  survey.validations ? (survey.localPrograms ?? survey.cluster.programs) : [];

/** A talosctl knows more than the node itself only if it lies on the target's side of the running version. */
function chooseProgram(survey: PlanSurvey, { from, to }: TalosSwitch): ValidationRequest['program'] | null {
  const direction = Math.sign(compareVersions(to, from));
  const fitting = listLocalPrograms(survey).flatMap(({ path, minor, version: loaded }) => {
    const version = getLastValue(loaded);
    if (version === null || direction === 0 || getMinorVersion(version) !== getMinorVersion(to)) return [];
    return Math.sign(compareVersions(version, from)) === direction ? { path, minor, version } : [];
  });
  return fitting.find(({ version }) => version === to) ?? fitting[0] ?? null;
}

/** Returns null if no talosctl at hand can judge the change, or the configuration is not known. */
export function findValidationRequest(
  { survey, nodes }: ValidationInput,
  change: TalosSwitch,
): ValidationRequest | null {
  const { address } = change;
  const program = chooseProgram(survey, change);
  const { configuration } = getNodeSurvey(survey, address);
  if (!program || configuration.status !== 'ok' || configuration.value.digest === undefined) return null;
  const record = nodes.find((node) => node.address === address);
  if (!record || isUnresponsive(record)) return null;
  // A boot, unlike an installer, asks for no install disk on any platform.
  const platform = change.isInstalled ? (getLastValue(record.facts.version)?.platform ?? null) : 'installed';
  const { digest, savedDigest = digest } = configuration.value;
  return { key: [program.version, platform, digest, savedDigest].join(' '), address, program, platform };
}

function findVerdict(input: ValidationInput, change: TalosSwitch) {
  const request = findValidationRequest(input, change);
  const result: Validation | undefined = input.survey.validations?.[request?.key ?? ''];
  return request && result ? { version: request.program.version, result } : null;
}

export function isValidating(input: ValidationInput, change: TalosSwitch): boolean {
  if (listLocalPrograms(input.survey).some(({ version }) => version.status === 'loading')) return true;
  return findValidationRequest(input, change) !== null && findVerdict(input, change) === null;
}

/** Whether the verdict is the target's own, so that our tables have nothing to add. No patch has ever removed a field. */
export function isJudgedByTarget(input: ValidationInput, change: TalosSwitch): boolean {
  const { version = '', result } = findVerdict(input, change) ?? {};
  if (!result || change.isAssumed || result.kind === 'failed') return false;
  return version === change.to || (result.kind === 'accepted' && compareVersions(version, change.to) < 0);
}

/** The version of the talosctl that has accepted the configuration, or null. */
export function findAcceptingVersion(input: ValidationInput, change: TalosSwitch): string | null {
  const verdict = findVerdict(input, change);
  return verdict?.result.kind === 'accepted' ? verdict.version : null;
}

function checkRefusal(input: ValidationInput, change: TalosSwitch): readonly Finding[] {
  const { name, address, to, isAssumed, isInstalled } = change;
  const verdict = findVerdict(input, change);
  if (verdict?.result.kind !== 'refused') return [];
  const { version, result } = verdict;
  const subject = `the ${result.isStaged ? 'staged ' : ''}configuration of ${name}`;
  const refusal = `talosctl ${version} refuses ${subject}: ${joinFirst(result.reasons, 3)}`;
  const effect = isInstalled && !result.isStaged ? 'its installer would refuse' : 'it would never respond again';
  const fix = 'first correct the configuration';
  if (version === to && !isAssumed) return [makeFinding('blocked', `${refusal}; ${effect}`, fix, { address })];
  // Patch releases add fields and rules too.
  const reason = `${refusal}; if ${isAssumed ? 'the previous Talos' : `Talos ${to}`} does too, ${effect}`;
  return [makeOverridableBlocker('refused', reason, fix, change)];
}

/** Blocks each node whose configuration talosctl refuses. If it could not judge, that is a warning. */
export function checkValidations(input: ValidationInput, changes: readonly TalosSwitch[]): readonly Finding[] {
  const unjudged = changes.flatMap((node) => {
    const result = findVerdict(input, node)?.result;
    return result?.kind === 'failed' ? { node, reason: result.problem } : [];
  });
  return [
    ...changes.flatMap((change) => checkRefusal(input, change)),
    ...createUnreadWarnings('whether the target accepts the configuration', unjudged),
  ];
}
