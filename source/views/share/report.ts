import { getCurrentApps } from '../../domain/apps/summary.ts';
import { formatUtcDateTime } from '../../domain/base/age.ts';
import { getLastList } from '../../domain/base/loaded.ts';
import { getKubernetesName } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import { nodeName } from '../../domain/cluster/nodes/node.ts';
import type { DiagnosedNode } from '../../domain/doctor/diagnosed-node.ts';
import { joinQuotes } from '../../domain/doctor/finding.ts';
import { shortenText } from '../../domain/logs/shorten-text.ts';
import { hideSecrets } from '../../domain/secrets/secrets.ts';
import { anonymize } from '../../domain/share/anonymize.ts';
import { excerptLog, mentionsFailure } from '../../domain/share/log-excerpt.ts';
import type { ExtraPart, ReportPart, SharedReport } from '../../domain/share/markdown.ts';
import { createQuoteFilter } from '../../domain/share/quotes.ts';
import { withFreshReadings } from '../../state/doctor/round-result.ts';
import { selectDiagnosedNodes } from '../../state/doctor/select-diagnosis.ts';
import { listGroupFindings, type SharedLog, sharedLogParts } from '../../state/doctor/share-reads.ts';
import { emptyTabsState } from '../../state/tabs/tab-store.ts';
import { sanitizeLine, sanitizeText } from '../../text/sanitize.ts';
import {
  buildNodeDetails,
  buildSettingsPart,
  describeRead,
  describeSharedNode,
  getShortName,
  listNodeTable,
  listOwnHosts,
  listPublicNames,
  listSerials,
} from './node-parts.ts';
import { buildPodSpecPart, listFailedRunErrors } from './pod-parts.ts';
import {
  describeSharedChanges,
  describeSharedProblems,
  describeSharedWarnings,
  type SharedReportInput,
} from './problem-lines.ts';

const limits = { changes: 5, kernelLines: 60, logLines: 40, lineLength: 600 };

function buildLogPart({ node, getReading }: DiagnosedNode, log: SharedLog | null, input: SharedReportInput): ExtraPart {
  const findings = input.scope.groups
    .flatMap(listGroupFindings)
    .filter((finding) => [null, node.address].includes(finding.node));
  const since = findings.find((finding) => finding.since != null)?.since ?? null;
  const options = {
    since: since && since + node.clockDifferenceMs,
    quotes: findings.map(joinQuotes),
    isFailing: log !== null && !log.isRoutine,
    now: input.now + node.clockDifferenceMs,
    maxLines: log ? limits.logLines : limits.kernelLines,
  };
  const name = log?.name ?? 'kernel';
  const loaded = log ? getReading(sharedLogParts[log.kind], name) : getReading('kernelLog');
  return {
    // A container is named as "namespace/pod:container".
    name: `${getShortName(node)}/${name.split(':')[1] ?? name}`,
    title: `${nodeName(node)}: log of ${name.split(':', 2).join(':')}`,
    lines: describeRead(loaded, (all) => (all.length === 0 ? ['empty'] : excerptLog(all, options))),
  };
}

/** The most useful come first. A log is a suspect if its program fails, or if the first problem points at it. */
const logOrder = ['suspect kernel', 'suspect program', 'kernel with errors', 'program with errors', 'quiet'] as const;

function classifyLog(
  { getReading }: DiagnosedNode,
  log: SharedLog | null,
  { lines }: ExtraPart,
  { scope }: SharedReportInput,
): (typeof logOrder)[number] {
  const { opens, pods } = scope.groups[0]?.cause ?? {};
  if (log === null) {
    if (opens && 'log' in opens && opens.log === 'kernel') return 'suspect kernel';
    return mentionsFailure(lines) ? 'kernel with errors' : 'quiet';
  }
  if (getLastList(getReading(sharedLogParts[log.kind], log.name)).length === 0) return 'quiet';
  // A pod that has not started has no log, and the kubelet says why.
  if (!log.isRoutine || (pods && log.name === 'kubelet')) return 'suspect program';
  return mentionsFailure(lines) ? 'program with errors' : 'quiet';
}

function listLogParts(
  input: SharedReportInput,
  diagnosed: readonly DiagnosedNode[],
  nodes: readonly DiagnosedNode[],
): readonly ExtraPart[] {
  const build = (diagnosedNode: DiagnosedNode, log: SharedLog | null) => {
    const part = buildLogPart(diagnosedNode, log, input);
    return { part, rank: logOrder.indexOf(classifyLog(diagnosedNode, log, part, input)) };
  };
  const ofPrograms = input.scope.logs.flatMap((log) =>
    diagnosed.filter(({ node }) => node.address === log.address).map((diagnosedNode) => build(diagnosedNode, log)),
  );
  return [...nodes.map((diagnosedNode) => build(diagnosedNode, null)), ...ofPrograms]
    .sort((a, b) => a.rank - b.rank)
    .map(({ part }) => part);
}

function listReportParts(input: SharedReportInput, diagnosed: readonly DiagnosedNode[]): Omit<SharedReport, 'intro'> {
  const { cluster, read, scope, stop = [] } = input;
  const [nodes = [], peers = []] = [scope.nodes, scope.peers].map((some) =>
    some.flatMap(({ address }) => diagnosed.filter(({ node }) => node.address === address)),
  );
  const responding = nodes.filter(({ node }) => node.contact.state === 'answering');
  const failures = describeSharedProblems(input, 'short');
  const allFailures = describeSharedProblems(input, 'whole');
  const timeline = describeSharedChanges(input);
  // What still fails stands above, and must not crowd out the change that caused it.
  const changes = describeSharedChanges({
    ...input,
    timeline: input.timeline.filter(({ kind }) => kind !== 'problem' && kind !== 'service'),
  }).slice(-limits.changes);
  const errors = scope.groups.flatMap(listGroupFindings).map(joinQuotes).join('\n');
  const table = listNodeTable(
    withFreshReadings(cluster, read),
    nodes.map(({ node }) => node),
  );
  return {
    parts: [
      { title: 'Why the run has stopped', lines: stop },
      { title: 'What fails', lines: failures },
      { title: 'From the log of the failed run', lines: listFailedRunErrors(input) },
      {
        title: 'Nodes',
        lines: [...table, ...nodes.flatMap((diagnosedNode) => describeSharedNode(diagnosedNode, peers))],
      },
      { title: 'What happened before', lines: changes },
      ...responding.slice(0, 1).map((diagnosedNode) => buildSettingsPart(diagnosedNode, peers, errors)),
    ],
    extras: [
      ...listLogParts(input, diagnosed, responding),
      { name: 'events', title: 'Warnings from Kubernetes', lines: describeSharedWarnings(input) },
      ...input.podSpecs.map(buildPodSpecPart),
      ...responding.flatMap((diagnosedNode) =>
        buildNodeDetails(diagnosedNode, read.nodes.get(diagnosedNode.node.address) ?? emptyTabsState, cluster),
      ),
      {
        name: 'problems',
        title: 'The problems in full',
        lines: allFailures.join() === failures.join() ? [] : allFailures,
      },
      { name: 'timeline', title: 'The last week', lines: timeline.join() === changes.join() ? [] : timeline },
    ],
  };
}

/** Separates the texts while they are anonymised together. No text holds one, as control characters are removed first. */
const separator = '\u0000';

/** Takes all parts at once, so that a value has the same stand-in whichever of them the user adds. */
function hidePrivateText(
  parts: readonly (ReportPart & Partial<ExtraPart>)[],
  diagnosed: readonly DiagnosedNode[],
  apps: readonly string[],
): readonly ExtraPart[] {
  const texts = parts.map(({ name = '', title, lines }) =>
    [sanitizeLine(name), sanitizeLine(title), ...sanitizeText(lines.join('\n')).split('\n')]
      .map(hideSecrets)
      .join('\n'),
  );
  const known = {
    serials: diagnosed.flatMap(listSerials),
    nodes: diagnosed.flatMap(({ node }) => [nodeName(node), getKubernetesName(node) ?? '']),
    hosts: diagnosed.flatMap(listOwnHosts),
  };
  const filter = createQuoteFilter([...known.nodes, ...apps, ...diagnosed.flatMap(listPublicNames)]);
  return anonymize(texts.join(separator), known)
    .split(separator)
    .map((text) => {
      const [name = '', title = '', ...lines] = text
        .split('\n')
        .map((line) => shortenText(filter(line), limits.lineLength, 'middle'));
      return { name, title, lines };
    });
}

function withUniqueName(part: ExtraPart, at: number, all: readonly ExtraPart[]): ExtraPart {
  const earlier = all.slice(0, at).filter(({ name }) => name === part.name).length;
  return earlier === 0 ? part : { ...part, name: `${part.name}.${earlier + 1}` };
}

const hasLines = ({ lines }: ReportPart): boolean => lines.length > 0;

/** Builds a short report for a public issue, and the parts that the user may add to it. */
export function buildSharedReport(input: SharedReportInput): SharedReport {
  const diagnosed = selectDiagnosedNodes(input.cluster, input.read);
  const { parts, extras } = listReportParts(input, diagnosed);
  const all = [...parts, ...extras].filter(hasLines);
  const firstExtra = parts.filter(hasLines).length;
  const safe = hidePrivateText(all, diagnosed, [...(getCurrentApps(input.cluster)?.keys() ?? [])]);
  return {
    intro: `Collected by talos-tui at ${formatUtcDateTime(input.now)}. Public addresses (now 198.18.x.x and 2001:db8::), domains, serial numbers and random-looking words (\`[id1]\`) have placeholders. \`…\` marks what is left out.`,
    parts: safe.slice(0, firstExtra),
    extras: safe.slice(firstExtra).map(withUniqueName),
  };
}
