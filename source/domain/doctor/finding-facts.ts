import { findingRulesByName } from '../cluster/status/finding-kinds.ts';
import { type DoctorFinding, type FindingEvidenceItem, getShortText } from './finding.ts';

// A finding states two facts, its cause and its details, and its evidence may state them again. The rule that writes
// such evidence gives it the key of that fact, so that no page has to compare texts.

export const asLongerDetails = (item: FindingEvidenceItem): FindingEvidenceItem => ({
  ...item,
  key: 'details',
  isLonger: true,
});

/** Returns the evidence that says more than the finding's whole text. */
export const listFurtherEvidence = ({
  evidence = [],
}: Pick<DoctorFinding, 'evidence'>): readonly FindingEvidenceItem[] =>
  evidence.filter(({ key, isLonger, text }) => text !== '' && (key === undefined || isLonger));

/** Returns what the short text leaves out, each fact once. Evidence that has the details takes their place. */
export function listFactsAfterShort(finding: DoctorFinding): readonly FindingEvidenceItem[] {
  const { name, text, details, evidence = [] } = finding;
  const unsaid = evidence.filter((item) => item.key !== 'cause' && item.text !== '');
  if (text === getShortText(finding) || unsaid.some(({ key }) => key === 'details')) return unsaid;
  return [
    { key: 'details', label: findingRulesByName[name].detailsLabel ?? 'details', text: details ?? text },
    ...unsaid,
  ];
}

export interface ToldFinding {
  readonly sentence: string;
  readonly facts: readonly FindingEvidenceItem[];
}

/** Divides a finding between a row, which has room for `maxLength` characters, and the lines below it. */
export function divideFinding(finding: DoctorFinding, maxLength = Number.POSITIVE_INFINITY): ToldFinding {
  const { text, evidence = [] } = finding;
  const isErrorQuoted = evidence.some(({ kind, key }) => kind === 'error' && key === 'details');
  if (text.length <= maxLength && !isErrorQuoted) return { sentence: text, facts: listFurtherEvidence(finding) };
  return { sentence: getShortText(finding), facts: listFactsAfterShort(finding) };
}

/** For a single line: the text and the first evidence, unless that is the same fact. */
export function formatWithQuote({ text, evidence: [quote] = [] }: DoctorFinding): string {
  return quote?.text && quote.key === undefined ? `${text}: ${quote.text}` : text;
}
