import type { Check, CheckStatus, NodePlan } from '../domain/preflight/plan.ts';
import type { Finding } from '../domain/preflight/survey.ts';

/** A glyph carries the same meaning as the colour, for screens without colours. */
export const statusGlyphs = { passed: '✔', warning: '▲', blocked: '✖', reading: '…', skipped: '–' } as const;

type CheckResult = Pick<Check, 'status' | 'summary' | 'findings'>;
type FindingResult = Pick<Finding, 'status' | 'reason' | 'remedy' | 'key' | 'isOverridden'>;

/** Returns e.g. "blocked: intel: etcd is down". */
export const findingText = ({ status, reason, isOverridden }: FindingResult, name: string | null = null): string =>
  `${isOverridden ? 'overridden' : status}: ${name === null ? '' : `${name}: `}${reason}`;

/** Returns the finding on one line, with its remedy and the flag that overrides it. */
export function findingTextWithRemedy(finding: FindingResult): string {
  const { remedy, key, isOverridden } = finding;
  const help = isOverridden ? [] : [remedy, key && `to continue anyway: --override ${key}`];
  return [findingText(finding), ...help].filter(Boolean).join('; ');
}

/** The summary is usually the reason of a finding, and is then not shown twice. */
export const hasOwnSummary = ({ summary, findings }: CheckResult): boolean =>
  findings.every(({ reason }) => reason !== summary);

/** Returns the name to put before a finding's reason, or null if the reason has it, or is about no node. */
export const findMissingName = (
  { concerns }: Finding,
  reason: string,
  name: string | null | undefined,
): string | null => (name && concerns.length > 0 && !reason.includes(name) ? name : null);

/** Returns the heading and the findings. */
export function checkTextLines(
  heading: string,
  check: CheckResult,
  nodes: readonly NodePlan[],
  formatFinding: (finding: Finding, name: string | null) => readonly string[],
): readonly string[] {
  const findings = check.findings.flatMap((finding) => {
    const name = nodes.find(({ address }) => address === finding.address)?.name ?? finding.address;
    return formatFinding(finding, findMissingName(finding, finding.reason, name));
  });
  return [hasOwnSummary(check) ? `${heading}: ${check.summary}` : heading, ...findings];
}

export const isOpenBlocker = ({ status, isOverridden }: Finding): boolean => status === 'blocked' && !isOverridden;

export const listOverriddenFindings = (checks: readonly CheckResult[]): readonly Finding[] =>
  checks.flatMap(({ findings }) => findings.filter(({ isOverridden }) => isOverridden));

export const countChecks = (checks: readonly CheckResult[], status: CheckStatus): number =>
  checks.filter((check) => check.status === status).length;

/** A deferred check passed only because the run will do the work, such as pulling an image. */
export const isCheckDeferred = (check: Pick<Check, 'status'>): boolean => check.status === 'passed' && 'notes' in check;

/** Returns e.g. "17 passed, 2 warnings, 1 blocked, 1 pending, 1 overridden", omitting counts of zero. */
export function checkCountsText(checks: readonly CheckResult[]): string {
  const warnings = countChecks(checks, 'warning');
  const deferred = checks.filter(isCheckDeferred).length;
  const parts = [
    [countChecks(checks, 'passed') - deferred, 'passed'],
    [warnings, warnings === 1 ? 'warning' : 'warnings'],
    [countChecks(checks, 'blocked'), 'blocked'],
    [countChecks(checks, 'reading'), 'pending'],
    [deferred, 'checked later'],
    [countChecks(checks, 'skipped'), 'skipped'],
    [listOverriddenFindings(checks).length, 'overridden'],
  ] as const;
  return parts.flatMap(([count, label]) => (count > 0 ? `${count} ${label}` : [])).join(', ');
}
