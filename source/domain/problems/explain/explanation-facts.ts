import type { Fact } from '../../base/frame.ts';
import type { FindingEvidenceItem } from '../../doctor/finding.ts';
import { listFactsAfterShort } from '../../doctor/finding-facts.ts';
import { type ClusterProblem, formatHealthReason, formatWithSubject, isSelfReported } from '../problems.ts';
import { getReasonId } from '../reasons.ts';

// The rows of "what happened" that describe the problem itself.

/** The screen has its own row for what is down, and leaves mere coincidences to the doctor. */
const omittedKinds: readonly FindingEvidenceItem['kind'][] = ['scope', 'hint'];

/** How row 2 treats the problem. */
interface Mention {
  /** It is about this problem alone. */
  readonly isOnly: boolean;
  /** It gives the problem's subject and cause. */
  readonly isStated: boolean;
}

function listCause(problem: ClusterProblem, { isOnly, isStated }: Mention): readonly FindingEvidenceItem[] {
  const { subject, short, appCause } = problem;
  // The rows of the applications name one whose cause is unknown.
  if (isStated || (subject.kind === 'app' && !appCause)) return [];
  const text = appCause && subject.kind === 'app' ? appCause : short;
  const label = problem.remedy?.isCauseUnknown && !appCause ? 'problem' : 'cause';
  return [{ label, text: isOnly ? text : formatWithSubject({ subject, text }) }];
}

/** Until the doctor has evidence, the reports of the machine and of etcd stand in for it. */
function listReports(problem: ClusterProblem): readonly FindingEvidenceItem[] {
  const { reasons, finding, subject, effects } = problem;
  // The reports of the nodes are its effects.
  if (finding && subject.kind !== 'node') return [];
  const said = new Set([problem, ...effects].flatMap((part) => part.finding?.reasons ?? []).map(getReasonId));
  const reports = reasons.filter(isSelfReported);
  const ofNode = reports.filter(({ origin }) => origin === 'node');
  // Without a finding, the first report is the problem itself.
  return (ofNode.length > 0 ? ofNode : reports)
    .slice(finding ? 0 : 1)
    .filter((reason) => !said.has(getReasonId(reason)))
    .map((reason) => ({ label: 'status', text: formatHealthReason(reason) }));
}

/** Lists what the headline's words for the problem leave out. */
function listUnsaid({
  finding,
  subject,
  short,
  text,
  evidence,
  isSinceUpgrade,
}: ClusterProblem): readonly FindingEvidenceItem[] {
  if (subject.kind === 'app' && !finding)
    return evidence.map((item) => (isSinceUpgrade ? { ...item, text: item.afterBlame ?? item.text } : item));
  if (!finding) return subject.kind === 'run' || text === short ? evidence : [{ label: 'status', text }, ...evidence];
  const facts = listFactsAfterShort({ ...finding, evidence }).filter(({ label }) => label !== finding.cleanLog);
  return finding.kindDetails === '' ? facts.filter(({ key }) => key !== 'details') : facts;
}

const toFacts = (evidence: readonly FindingEvidenceItem[]): readonly Fact<string>[] =>
  [...Map.groupBy(evidence, ({ label }) => label)].map(([label, items]) => ({
    label,
    mood: 'plain',
    items: [...new Set(items.map(({ text }) => text))],
    keepsEnd: true,
  }));

/** Silent nodes share one row, with each one's error. The rest of their evidence is only about one of them. */
export const listSilenceFacts = (silent: readonly ClusterProblem[]): readonly Fact<string>[] =>
  toFacts(silent.flatMap(listUnsaid).filter(({ key }) => key === 'details'));

/** Lists the cause and its evidence, each under its own label. */
export function listEvidenceFacts(problem: ClusterProblem, mention: Mention): readonly Fact<string>[] {
  const facts = listUnsaid(problem).filter(({ kind }) => !omittedKinds.includes(kind));
  const hasEvidence = facts.length > 0 || problem.evidence.some(({ key }) => key === 'cause');
  const reports = hasEvidence && problem.finding ? [] : listReports(problem);
  return toFacts([...listCause(problem, mention), ...facts, ...reports]);
}
