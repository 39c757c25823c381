import { toClause } from '../doctor/finding.ts';
import type { BlockerOverride, Check, CheckStatus, NodePlan } from './plan.ts';
import type { Finding } from './survey.ts';
import { type Topics, toTopics } from './warning-keys.ts';

interface FindingSubject {
  readonly address?: string;
  readonly key?: string | undefined;
  readonly topics?: Topics;
}

/**
 * Without an address, the finding is about the cluster. A blocker with a `key` can be overridden.
 * A finding that may be a warning needs `topics`, or else a `key` that serves as its topic.
 */
export function makeFinding(status: 'blocked', reason: string, remedy: string | null, about?: FindingSubject): Finding;
export function makeFinding(
  status: Finding['status'],
  reason: string,
  remedy: string | null,
  about: FindingSubject & ({ readonly key: string } | { readonly topics: Topics }),
): Finding;
export function makeFinding(
  status: Finding['status'],
  reason: string,
  remedy: string | null,
  about: FindingSubject = {},
): Finding {
  const { address = null, key, topics = key } = about;
  const concerns = address === null ? [] : [address];
  const canOverride = status === 'blocked' && key !== undefined;
  return {
    status,
    reason,
    remedy,
    address,
    concerns,
    canOverride,
    isOverridden: false,
    ...(canOverride && { key }),
    ...(topics !== undefined && (status === 'warning' || canOverride) && { topics: toTopics(topics) }),
  };
}

export const makeWarning = (
  topics: Topics,
  reason: string,
  remedy: string | null,
  about: Pick<FindingSubject, 'address'> = {},
): Finding => makeFinding('warning', reason, remedy, { ...about, topics });

/** Creates a blocker whose remedy also says how to override it. */
export function makeOverridableBlocker(
  key: string,
  reason: string,
  fix: string,
  node: { address: string; name: string },
): Finding {
  const offer = `type ${node.name} to continue anyway`;
  const remedy = fix.endsWith('.') ? `${fix} Or ${offer}.` : `${fix}, or ${offer}`;
  return { ...makeFinding('blocked', reason, remedy, { address: node.address, key }), fix };
}

function withOverrides<Id extends string>(
  check: Id,
  findings: readonly Finding[],
  overrides: readonly BlockerOverride<Id, string | null>[],
): readonly Finding[] {
  const own = overrides.filter((override) => override.check === check);
  return findings.map((source) => ({
    ...source,
    isOverridden:
      source.canOverride &&
      own.some(({ address, key }) => address === source.address && (key === undefined || key === source.key)),
  }));
}

export interface CheckResult {
  /** If it differs from the list's. */
  readonly title?: string;
  readonly notes?: readonly Finding[];
  /** This summary is shown if the check passes. */
  readonly passed: string;
  readonly findings: readonly Finding[];
  /** This names what is still being read, e.g. "the machine configuration of intel". */
  readonly reading?: string | null;
  /** False if there is nothing to check. */
  readonly isNeeded?: boolean;
  /** This summary is shown if `isNeeded` is false. */
  readonly skipped?: string;
}

function deriveCheckStatus(findings: readonly Finding[], isReading: boolean, isNeeded: boolean): CheckStatus {
  if (findings.some(({ status, isOverridden }) => status === 'blocked' && !isOverridden)) return 'blocked';
  if (isReading) return 'reading';
  if (findings.length > 0) return 'warning';
  return isNeeded ? 'passed' : 'skipped';
}

/** A check can block before everything has been read, but it can pass only afterwards. */
export function buildCheck<Id extends string>(
  source: CheckResult & { readonly id: Id; readonly title: string },
  overrides: readonly BlockerOverride<Id, string | null>[],
): Omit<Check, 'id'> & { readonly id: Id } {
  const { id, title, passed, reading = null, isNeeded = true, skipped = 'no node to upgrade' } = source;
  const findings = withOverrides(id, source.findings, overrides);
  const status = deriveCheckStatus(findings, reading !== null, isNeeded);
  const [first] = findings.filter((finding) => finding.status === 'blocked' && !finding.isOverridden);
  const named = first ?? findings[0];
  const defaultSummary = status === 'skipped' ? skipped : passed;
  const summary = status === 'reading' ? `reading ${reading}` : (named?.reason ?? defaultSummary);
  return {
    id,
    title,
    status,
    summary,
    findings,
    ...(source.notes?.[0] && { notes: source.notes }),
    ...(status === 'reading' && reading !== null && { awaits: reading }),
  };
}

/** Lists the blockers that can still be overridden. Blockers with the same node and key count as one. */
export function listOpenBlockers(findings: readonly Finding[]): readonly Finding[] {
  const open = findings.filter(
    (finding) => finding.status === 'blocked' && finding.canOverride && !finding.isOverridden,
  );
  return open.filter(
    (finding) => open.find(({ address, key }) => address === finding.address && key === finding.key) === finding,
  );
}

/**
 * For each node, the blocker that can be overridden next, and the word to type: the node's name, or its address if two
 * nodes share the name.
 */
export function listOverrideOffers<Id extends string>(
  { id, findings }: { readonly id: Id; readonly findings: readonly Finding[] },
  nodes: readonly Pick<NodePlan, 'address' | 'name'>[],
  clusterName = '',
) {
  const next = [...Map.groupBy(listOpenBlockers(findings), ({ address }) => address).values()].flatMap((own) =>
    own.slice(0, 1),
  );
  return next.map((finding) => {
    const { address, key } = finding;
    const name = nodes.find((node) => node.address === address)?.name;
    const own = nodes.filter((node) => node.name === name).length === 1 ? name : address;
    return {
      finding,
      word: id === 'quorum' ? 'break quorum' : (own ?? clusterName),
      override: { check: id, address, key },
    };
  });
}

/** This blocker belongs to no node, so it cannot be overridden. */
export const makeClusterBlocker = (reason: string, remedy: string | null) => makeFinding('blocked', reason, remedy);

/** Overridden blockers count as warnings. */
export const isWarning = ({ status, isOverridden }: Finding): boolean => status === 'warning' || isOverridden;

export const formatFindingWithRemedy = ({ reason, remedy }: Finding): string =>
  remedy === null ? reason : `${reason}; ${remedy.endsWith('.') ? toClause(remedy) : remedy}`;

/** What a rule returns if it has one warning about one node. */
export const warnAbout = (address: string, topics: Topics, reason: string, remedy: string | null): Finding[] => [
  makeWarning(topics, reason, remedy, { address }),
];
