import type { Fact } from '../base/frame.ts';
import type { FindingName } from '../cluster/status/finding-kinds.ts';
import { type FindingEvidenceItem, getDetails } from '../doctor/finding.ts';
import { type ClusterProblem, formatHealthReason, formatWithSubject, isSelfReported } from '../problems/problems.ts';
import { getReasonId } from '../problems/reasons.ts';

// The rows of "what happened" that describe the problem itself.

const detailLabelsByKind: Partial<Record<FindingName, string>> = {
  'not-responding': 'error',
  'disk-full': 'size',
  'etcd-space': 'size',
  memory: 'size',
};

/** The screen has its own row for what is down, and leaves mere coincidences to the doctor. */
const omittedKinds: readonly FindingEvidenceItem['kind'][] = ['scope', 'hint'];

/** What only this node has is more than a coincidence if the node has just changed, or if nothing else explains it. */
function withOwnDifferences({ evidence, remedy }: ClusterProblem): readonly FindingEvidenceItem[] {
  const hasChanged = evidence.some(({ kind }) => kind === 'change');
  if (!hasChanged && !remedy?.isCauseUnknown) return evidence;
  const label = hasChanged ? 'changed' : 'differs';
  return evidence.flatMap((item) => {
    if (item.kind !== 'hint' || !item.hasSettings) return item;
    const text = hasChanged ? (item.withoutVersions ?? item.text) : item.text;
    return text === '' ? [] : { ...item, kind: 'change', label, text };
  });
}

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
  return [{ label: 'cause', text: isOnly ? text : formatWithSubject({ subject, text }) }];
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

function listDetails({ finding, subject, short, text }: ClusterProblem): readonly FindingEvidenceItem[] {
  if (!finding)
    return subject.kind === 'app' || subject.kind === 'run' || text === short ? [] : [{ label: 'status', text }];
  const details = finding.kindDetails ?? getDetails(finding) ?? (text === short ? null : text);
  return details ? [{ label: detailLabelsByKind[finding.name] ?? 'details', text: details }] : [];
}

const toFacts = (evidence: readonly FindingEvidenceItem[]): readonly Fact<string>[] =>
  [...Map.groupBy(evidence, ({ label }) => label)].map(([label, items]) => ({
    label,
    mood: 'plain',
    items: [...new Set(items.map(({ text }) => text))],
    keepsEnd: true,
  }));

/** Silent nodes share their rows: each one's error, and the evidence that is true of all. */
export function listSilenceFacts(silent: readonly ClusterProblem[]): readonly Fact<string>[] {
  const isShared = ({ kind, text }: FindingEvidenceItem): boolean =>
    !omittedKinds.includes(kind) && silent.every(({ evidence }) => evidence.some((one) => one.text === text));
  const errors = silent.flatMap(listDetails);
  return toFacts([...errors, ...(silent[0]?.evidence.filter(isShared) ?? [])]);
}

/** Lists the cause and its evidence, each under its own label. */
export function listEvidenceFacts(problem: ClusterProblem, mention: Mention): readonly Fact<string>[] {
  const evidence = withOwnDifferences(problem).filter(
    ({ kind, label }) => label !== problem.finding?.cleanLog && !omittedKinds.includes(kind),
  );
  // Details are often the main part of an error that the evidence quotes whole.
  const details = listDetails(problem).filter(({ text }) => !evidence.some((quote) => quote.text.includes(text)));
  const reports = evidence.length + details.length === 0 || !problem.finding ? listReports(problem) : [];
  return toFacts([
    ...listCause(problem, mention),
    ...details,
    ...evidence.filter(({ isRepeat }) => !isRepeat),
    ...reports,
  ]);
}
