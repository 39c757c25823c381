import { type AdviceStep, type Advise, lookWithTalosTui } from '../domain/advice/steps.ts';
import { formatExactTimeSince } from '../domain/base/age.ts';
import { formatNameList } from '../domain/base/count-text.ts';
import { keyLabel } from '../domain/base/custom-keys.ts';
import { findingRulesByName, hasTrait, isApplicationFinding } from '../domain/cluster/status/finding-kinds.ts';
import type { FindingGroup } from '../domain/doctor/causes/finding-groups.ts';
import type { FoundDifference, RankedDifference } from '../domain/doctor/differences/difference.ts';
import {
  type DoctorFinding,
  type FindingEvidenceItem,
  type FindingLink,
  formatRemedyClause,
  getFindingLink,
  isPermanentFailure,
} from '../domain/doctor/finding.ts';
import { divideFinding, listFurtherEvidence, type ToldFinding } from '../domain/doctor/finding-facts.ts';
import { selectAdvise } from '../state/advice.ts';
import type { DoctorState } from '../state/doctor/select-diagnosis.ts';
import { selectNodeNameLookup } from '../state/selectors.ts';
import type { DetailLine } from './sheet.ts';
import { doctorFindingDetails } from './tabs/diagnostics-tab.ts';
import type { ViewInput } from './view.ts';

// Divides each of the doctor's findings between its row and the lines below it.

export type DoctorInput = ViewInput<DoctorState>;

export interface DoctorRow {
  readonly key: string;
  readonly group: FindingGroup;
  readonly finding: DoctorFinding;
  readonly nodes: readonly string[];
  readonly addresses: readonly string[];
  readonly isCause: boolean;
}

const withNodeNames = (nodes: readonly string[], text: string): string =>
  nodes.length === 0 ? text : `${formatNameList(nodes)}: ${text}`;

/** Returns e.g. "lab-2: its clock is 2 h behind". */
export const findingSentence = ({ finding, nodes }: Pick<DoctorRow, 'finding' | 'nodes'>): string =>
  withNodeNames(nodes, finding.text);

/** Returns e.g. "2 h ago: ryzen booted" or "2 h ago: ryzen, API server to v1.34.5". */
function toDifferenceDetail(
  { at, node, what, kind, past, hasTimeInText }: FoundDifference,
  input: DoctorInput,
): DetailLine {
  if (at === null) return { label: 'differs', text: what };
  const age = hasTimeInText ? '' : `${formatExactTimeSince(at, input.now)} ago: `;
  const separator = kind === 'boot' || kind === 'event' ? ' ' : ', ';
  const nodePrefix = node === null ? '' : `${selectNodeNameLookup(input.cluster)(node)}${separator}`;
  return { label: 'before', text: `${age}${nodePrefix}${what}${past?.end === 'failed' ? ' (failed)' : ''}` };
}

export function formatUndo({ isSuspect, wayBack, at }: RankedDifference, advise: Advise): string | undefined {
  return isSuspect && wayBack && at !== null
    ? `If that is the cause, ${formatRemedyClause(wayBack, advise)}`
    : undefined;
}

function ruledOutDetails({ ruledOut, differences, compared }: FindingGroup): readonly DetailLine[] {
  if (!ruledOut) return [];
  const isAlike = compared.length > 0 && differences.every(({ at }) => at !== null);
  const hasChange = differences.some(({ at }) => at !== null);
  const lines = [
    { label: 'fine', text: ruledOut.fine.join('; ') },
    { label: 'not checked', text: ruledOut.notChecked.join('; ') },
    { label: 'differs', text: isAlike ? 'nothing that was read from it and from its peers' : '' },
    { label: 'before', text: hasChange ? '' : 'no change to Talos is known in the hour before' },
  ];
  return lines.filter(({ text }) => text !== '');
}

/** Lists the differences that the cause does not show. What only the peers show matters while it has no known cause. */
function differenceDetails({ differences, shown, ruledOut }: FindingGroup, input: DoctorInput): readonly DetailLine[] {
  const rest = differences.filter((difference) => !shown.includes(difference));
  const undo = ruledOut
    ? undefined
    : differences.map((difference) => formatUndo(difference, selectAdvise(input.cluster))).find(Boolean);
  return [
    ...rest.map((difference) => ({
      ...toDifferenceDetail(difference, input),
      ...(difference.at === null && !ruledOut && { isMinor: true }),
    })),
    ...(undo === undefined ? [] : [{ label: 'undo', text: undo }]),
  ];
}

/** @param facts - what the row's sentence leaves out */
function rowDetails(row: DoctorRow, facts: readonly FindingEvidenceItem[], input: DoctorInput): readonly DetailLine[] {
  const { finding, group, isCause } = row;
  const own = doctorFindingDetails({ ...finding, evidence: facts }, input, { isReadMinor: true });
  if (!isCause)
    return [{ label: 'caused by', text: findingSentence({ finding: group.cause, nodes: group.nodes }) }, ...own];
  return [...own, ...ruledOutDetails(group), ...differenceDetails(group, input)];
}

/** A row's sentence, and the lines that say the rest. */
export interface ToldRow {
  readonly sentence: string;
  details(): readonly DetailLine[];
}

export function getRowPrefix({ finding, isCause }: DoctorRow): string {
  if (!isCause) return '';
  if (finding.severity === 'notice') return 'notice: ';
  return isApplicationFinding(finding) ? 'application: ' : '';
}

/** A row has room for this much at 80 columns. */
const maxRowLength = 66;
/** More names would leave too little of a row for its finding. */
const maxNamesLength = 30;

const formatRowNodes = (nodes: readonly string[]): string =>
  nodes.length > 1 && nodes.join(', ').length > maxNamesLength ? `each of ${nodes.length} nodes` : nodes.join(', ');

/** If even the short text does not fit, the row names the kind, and the first line gives the cause. */
function fitToRow(finding: DoctorFinding, room: number): ToldFinding {
  const hasLongerDetails = finding.evidence?.some(({ isLonger }) => isLonger);
  const told = divideFinding(finding, hasLongerDetails ? 0 : room);
  const { brief } = findingRulesByName[finding.name];
  if (told.sentence.length <= room || brief === undefined) return told;
  return { sentence: brief, facts: [{ key: 'cause', label: 'cause', text: told.sentence }, ...told.facts] };
}

function pageRowDetails(row: DoctorRow, facts: readonly FindingEvidenceItem[], input: DoctorInput) {
  const { finding, nodes } = row;
  const share = finding.isCauseUnknown ? ` To ask for help, press ${keyLabel('share', 'H')} for a report.` : '';
  // The table has a column for the age.
  const shown = { ...finding, next: finding.next + share, since: null };
  const first = facts.filter(({ key }) => key !== undefined);
  const rest = facts.filter((fact) => fact.key === undefined);
  return [
    ...first.map(({ label, text }) => ({ label, text })),
    ...rowDetails({ ...row, finding: shown }, rest, input),
    ...(formatRowNodes(nodes) === nodes.join(', ') ? [] : [{ label: 'nodes', text: nodes.join(', ') }]),
  ];
}

export function tellOnPage(row: DoctorRow, input: DoctorInput): ToldRow {
  const { finding, nodes, isCause } = row;
  const names = formatRowNodes(nodes);
  const room = maxRowLength - getRowPrefix(row).length - (names === '' ? 0 : names.length + 2) - (isCause ? 0 : 2);
  const { sentence, facts } = fitToRow(finding, room);
  const isClause = finding.beginsWithVerb && nodes.length === 1 && !facts.some(({ key }) => key === 'cause');
  return {
    sentence: names === '' ? sentence : `${names}${isClause ? ' ' : ': '}${sentence}`,
    details: () => [{ label: null, text: sentence, cell: 0 }, ...pageRowDetails(row, facts, input)],
  };
}

/** Returns the command that shows what Enter opens on the page, or null if there is none. */
function getSeeMoreStep(opens: FindingLink, [address]: readonly string[]): AdviceStep | null {
  if ('tab' in opens && opens.tab === 'etcd') return lookWithTalosTui('etcd');
  if (address === undefined) return null;
  if ('log' in opens)
    return lookWithTalosTui('logs', address, ...(opens.log === 'kernel' ? ['--dmesg'] : ['-s', opens.log]));
  if ('type' in opens) return lookWithTalosTui('get', opens.type, opens.id, '--nodes', address);
  // There is no command for events, and an unresponsive machine has no overview.
  return ['events', 'overview'].includes(opens.tab) ? null : lookWithTalosTui(opens.tab, address);
}

/** An effect gets at most its first piece of evidence, which may be the decisive clue. */
function reportEffectDetails({ finding, group }: DoctorRow): readonly DetailLine[] {
  const { evidence: causeEvidence = [] } = group.cause;
  const isInformative = isPermanentFailure(finding) || !(causeEvidence.length > 0 || hasTrait(finding.name, 'echo'));
  const [first] = isInformative ? listFurtherEvidence(finding) : [];
  // A cause may rest on a line that its effect has logged.
  if (first === undefined || causeEvidence.some(({ text }) => text === first.text)) return [];
  return [{ label: first.label, text: first.text }];
}

function reportCauseDetails(row: DoctorRow, facts: readonly FindingEvidenceItem[], input: DoctorInput) {
  const advise = selectAdvise(input.cluster);
  const more = getSeeMoreStep(getFindingLink(row.finding), row.addresses);
  return [
    ...rowDetails(row, facts, input),
    ...(more === null ? [] : [{ label: 'see more', text: advise(more), kind: 'value' } as const]),
    ...(row.finding.isCauseUnknown
      ? [{ label: 'ask for help', text: advise(lookWithTalosTui('doctor', '--share')), kind: 'value' } as const]
      : []),
  ];
}

export function tellInReport(row: DoctorRow, input: DoctorInput): ToldRow {
  if (!row.isCause) return { sentence: findingSentence(row), details: () => reportEffectDetails(row) };
  const { sentence, facts } = divideFinding(row.finding);
  return { sentence: withNodeNames(row.nodes, sentence), details: () => reportCauseDetails(row, facts, input) };
}
