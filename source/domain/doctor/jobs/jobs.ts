import { toCanonicalHost } from '../../base/address.ts';
import { formatNameList } from '../../base/count-text.ts';
import { minuteMs } from '../../base/duration.ts';
import type { Loaded } from '../../base/loaded.ts';
import { getLastList, getLastValue } from '../../base/loaded.ts';
import { withDetails } from '../../base/sentence.ts';
import { getNodeRole, nodeName } from '../../cluster/nodes/node.ts';
import { hasTrait, isProblemFinding } from '../../cluster/status/finding-kinds.ts';
import { isAboutJob } from '../../cluster/status/finding-subject.ts';
import type { PodWarning } from '../../tabs/pods.ts';
import { nameSetting } from '../../talos/setting-advice.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import { getReadTime, listKnownHosts } from '../diagnosed-node.ts';
import type { FindingSource } from '../finding.ts';
import {
  completeFinding,
  type DoctorFinding,
  type FindingDraft,
  type FindingPass,
  getEarliestTime,
  getShortText,
  getTopic,
  hasTopic,
} from '../finding.ts';
import { memoizeByLogAnd } from '../kernel/kernel-log.ts';
import { shortenQuote } from '../logs/evidence-line.ts';
import type { LogToRead } from '../logs/evidence-logs.ts';
import { getControlPlaneSettledAt, isPastStartup, listRunningComponents } from '../logs/log-storm.ts';
import { findRecurrence, getMedianGapMs } from '../logs/recurring.ts';
import { endpointCauses, findJobCause } from './job-causes.ts';
import {
  type FailingLog,
  type Job,
  type JobLine,
  type JobLog,
  jobs,
  listEventLogs,
  listJobLogs,
  pulledImagePattern,
} from './job-table.ts';

const listOwnHosts = (diagnosed: DiagnosedNode): readonly string[] => [
  ...listKnownHosts(diagnosed),
  ...getLastList(diagnosed.getReading('sharedAddresses')).map(({ address }) => toCanonicalHost(address)),
];

/** Compares an endpoint that fails with the addresses that the nodes have. */
function explainEndpoint(finding: DoctorFinding, endpoint: string, nodes: readonly DiagnosedNode[]): DoctorFinding {
  const [, host = '', port = '443'] = /^(.*?)(?::(\d+))?$/.exec(endpoint) ?? [];
  const owner = nodes.find((diagnosed) => listOwnHosts(diagnosed).includes(toCanonicalHost(host)));
  const error = finding.evidence?.[0]?.text ?? '';
  if (/^(?:127\.0\.0\.1|localhost)$/.test(host)) return finding;
  if (owner && getNodeRole(owner.node) === 'worker') {
    const next = `Set ${nameSetting('endpoint')} to a control plane, a virtual IP or a load balancer.`;
    return {
      ...finding,
      ...withDetails(`the cluster endpoint ${endpoint} is a worker, which runs no API server`),
      next,
    };
  }
  if (owner && port !== '6443') {
    return {
      ...finding,
      ...withDetails(`the cluster endpoint ${host} lacks the port 6443`, `no API server responds on port ${port}`),
      next: `Set ${nameSetting('endpoint')} to https://${host}:6443 on every node, or to the port in ${nameSetting('apiServerPort')}. Then get a new kubeconfig.`,
    };
  }
  const cause = findJobCause(endpointCauses, error);
  if (cause) return { ...finding, next: cause.next };
  const hints = [
    port === '443' && 'The endpoint uses port 443. If no load balancer listens there, add :6443.',
    !owner && /no route to host/.test(error) && /[\d\]]$/.test(host) && `No known node has the address ${host}.`,
  ];
  return { ...finding, next: [...hints, finding.next].filter(Boolean).join(' ') };
}

/** Names why the cluster endpoint fails. If the nodes cannot use it, the same failure on this computer is an effect. */
export const withEndpointCause: FindingPass = (findings, { diagnosedNodes: nodes }) => {
  const logged = findings.find((finding) => hasTopic(finding, 'endpoint'));
  const [configured] = nodes.flatMap(({ getReading }) => getLastValue(getReading('clusterEndpoint')) ?? []);
  return findings.map((finding) => {
    const endpoint = getTopic(finding, 'endpoint');
    if (endpoint) return explainEndpoint(finding, endpoint.host, nodes);
    if (finding.name !== 'api-down' || finding.severity !== 'warning') return finding;
    if (logged) return { ...finding, causeKey: logged.key };
    return configured?.endsWith(':443') ? { ...finding, next: explainEndpoint(finding, configured, []).next } : finding;
  });
};

const maxReplicasToRead = 4;

/** A restarting API server, DNS server or registry is back within this time. */
const minFailureMs = 4 * minuteMs;
const maxIdleMs = 5 * minuteMs;

const getMaxGapMs = ({ maxGapMs }: Job): number => maxGapMs ?? 2.5 * minuteMs;

/** Returns the log if these errors have lasted, and still go on. */
function toFailingLog(log: JobLog, matches: readonly JobLine[], job: Job): readonly FailingLog[] {
  const { readAt } = log;
  const times = matches.map(({ at }) => at);
  if (log.component === 'event') {
    const [first = readAt, last = 0] = times;
    const isOngoing = last - first >= minFailureMs && readAt - last < maxIdleMs;
    return isOngoing ? [{ ...log, errors: matches, gapMs: last - first }] : [];
  }
  const series = findRecurrence(times, readAt, getMaxGapMs(job));
  if (!series) return [];
  const errors = matches.filter(({ at }) => at >= series.since);
  // Only the end of a log is read, so a flood hides how long it has lasted. A restarting server causes one too.
  const fillsLog = series.since - (log.lines[0]?.at ?? 0) < 10_000;
  const isFlood =
    errors.length >= 100 &&
    (fillsLog || series.lastsMs >= 2 * minuteMs) &&
    job.id !== 'endpoint' &&
    readAt - Math.max(...times) < 1.5 * minuteMs;
  const hasLasted = series.times.length >= 4 && series.lastsMs >= minFailureMs;
  return isFlood || hasLasted ? [{ ...log, errors, gapMs: getMedianGapMs(series.times) }] : [];
}

/** Returns null if the text is no error of this job. */
function parseTarget({ error }: Job, text: string): string | null {
  const match = error.exec(text);
  return match && (match[1] ?? '');
}

const groupErrorsByTarget = memoizeByLogAnd((lines: readonly JobLine[], job: Job) =>
  [...Map.groupBy(lines, ({ text }) => parseTarget(job, text))].flatMap(([target, errors]) =>
    target === null ? [] : { target, errors },
  ),
);

/** Groups the failing logs by target. */
function findFailingLogs(job: Job, logs: readonly JobLog[]): ReadonlyMap<string, readonly FailingLog[]> {
  const failing = logs
    .filter(({ component }) => job.from?.test(component) ?? true)
    .flatMap((log) =>
      groupErrorsByTarget(log.lines, job).flatMap(({ target, errors }) =>
        toFailingLog(log, errors, job).map((failingLog) => ({ ...failingLog, target })),
      ),
    );
  return Map.groupBy(failing, ({ target }) => target);
}

const getLastError = ({ errors }: FailingLog): string => errors.at(-1)?.text ?? '';

/** Returns e.g. "coredns on a and b, but not on c". */
function describeExtent(failing: readonly JobLog[], all: readonly JobLog[], nodes: readonly DiagnosedNode[]): string {
  const listNames = (logs: readonly JobLog[]): readonly string[] =>
    nodes.filter(({ node }) => logs.some((log) => log.node === node.address)).map(({ node }) => nodeName(node));
  return [...Map.groupBy(failing, ({ component }) => component)]
    .filter(([component]) => component !== 'event')
    .map(([component, same]) => {
      const names = listNames(same);
      const spared = listNames(all.filter((log) => log.component === component)).filter(
        (name) => !names.includes(name),
      );
      return `${component} on ${formatNameList(names)}${spared.length > 0 ? `, but not on ${formatNameList(spared)}` : ''}`;
    })
    .join('; ');
}

/** A log shows the start of a failure only if it reaches back further than one pause. An event never does. */
const isStartUnseen = ({ errors, lines }: FailingLog, job: Job): boolean =>
  (errors[0]?.at ?? 0) - (lines[0]?.at ?? 0) <= getMaxGapMs(job);

/** The name that does not resolve may be that of a mirror or a proxy on the way to the target. */
function nameFailedLookup(reason: string, target: string, error: string): string {
  const name = /\blookup (\S+?)(?: on \S+)?: /.exec(error)?.[1];
  return name === undefined || target.split(':')[0] === name ? reason : `the name ${name} does not resolve`;
}

/** Each log takes a call, so only a few of them are read again. */
const listLogSources = (failing: readonly FailingLog[]): readonly FindingSource[] =>
  failing.flatMap(({ source, node }) => (source && node ? { ...source, node } : [])).slice(0, maxReplicasToRead);

function buildJobFinding(job: Job, target: string, failing: readonly FailingLog[], extent: string): FindingDraft {
  const getCause = (log: FailingLog) => findJobCause(job.causes ?? [], getLastError(log));
  const ranked = failing.toSorted((a, b) => Number(!getCause(a)) - Number(!getCause(b)));
  const [first] = ranked;
  const cause = first && getCause(first);
  const concerns = [...new Set(failing.flatMap(({ node }) => node ?? []))];
  const node = concerns.length === 1 && job.name !== 'image-pull' ? (concerns[0] ?? null) : null;
  const quotes = [...Map.groupBy(ranked, ({ component }) => component)].flatMap(([component, [log]]) =>
    log ? { label: component === 'event' ? component : `${component} log`, text: shortenQuote(getLastError(log)) } : [],
  );
  const reason = cause && first && nameFailedLookup(cause.reason, target, getLastError(first));
  return {
    name: job.name,
    key: `job:${job.id}:${target}`,
    subject: { kind: 'job', name: job.id },
    node,
    concerns,
    text: withDetails(job.text(target), [job.details, reason].filter(Boolean).join(': ')),
    next: cause?.next ?? job.next,
    advises: cause?.advises,
    // Its effects are known by their errors, not by their kinds.
    isAlone: true,
    opens: (node !== null && first?.opens) || { tab: 'containers' },
    ...(node !== null && first?.command && { command: first.command }),
    ...(node !== null && first?.source && { source: first.source }),
    ...(node === null && hasTrait(job.name, 'machine fault') && { restsOn: listLogSources(failing) }),
    since: getEarliestTime(failing.map(({ errors }) => errors[0]?.at)),
    mayBeOlder: failing.some((log) => isStartUnseen(log, job)),
    evidence: [...quotes.slice(0, 2), ...(extent === '' ? [] : [{ label: 'logged by', text: extent }])],
    evidenceLogs: [],
  };
}

function isEffect({ evidence = [] }: DoctorFinding, job: Job, target: string, failing: readonly FailingLog[]): boolean {
  return evidence.some(({ text }) => {
    // A back-off names only the image, perhaps without its registry.
    const image = pulledImagePattern.exec(text)?.[1];
    const isSameImage = image !== undefined && failing.some((log) => getLastError(log).includes(image));
    return isSameImage || parseTarget(job, text) === target || job.effect?.test(text);
  });
}

/** Adds the cause, links the problems that follow from it, and drops the notices that repeat it. */
function withCause(findings: readonly DoctorFinding[], cause: DoctorFinding, effects: readonly DoctorFinding[]) {
  const others = findings.filter((finding) => !effects.includes(finding));
  const problems = effects.filter(isProblemFinding);
  const [only] = problems;
  // A single finding of the same kind is the same problem. It keeps its key, so that it stays muted.
  if (problems.length === 1 && only?.name === cause.name && only.node === cause.node) {
    const { text, next, advises, concerns = [], evidence = [] } = cause;
    const quotes = only.evidence?.some((item) => item.text.includes(evidence[0]?.text.slice(-100) ?? ''))
      ? []
      : evidence.slice(0, 1);
    const explained = { ...only, text, short: getShortText(cause), next, advises, concerns };
    return [...others, { ...explained, evidence: [...quotes, ...(only.evidence ?? [])] }];
  }
  return [...others, cause, ...problems.map((finding) => ({ causeKey: cause.key, ...finding }))];
}

/** Adds one problem for each job that the cluster fails to do, even if every pod is Ready. */
export function withFailingJobs(
  known: readonly DoctorFinding[],
  cluster: {
    readonly diagnosedNodes: readonly DiagnosedNode[];
    readonly warnings: Loaded<readonly PodWarning[]>;
    readonly now: number;
  },
): readonly DoctorFinding[] {
  const nodes = cluster.diagnosedNodes;
  const warnings = getLastList(cluster.warnings);
  const warningsReadAt = getReadTime(cluster.warnings, cluster.now);
  let findings = known;
  // During an outage, and while a control plane reboots, every component logs errors.
  if (known.some(({ severity }) => severity === 'bad')) return findings;
  const settledAt = getControlPlaneSettledAt(nodes) + 2 * minuteMs;
  const logs = [...listJobLogs(nodes), ...listEventLogs(warnings, nodes, warningsReadAt)].filter(
    ({ readAt }) => readAt >= settledAt,
  );
  for (const job of jobs) {
    for (const [target, failing] of findFailingLogs(job, logs)) {
      const isExplained = findings.some(
        (finding) =>
          isProblemFinding(finding) && job.explainedBy?.some((id) => id === finding.name || id === finding.key),
      );
      if (isExplained || job.hasFailed?.(failing, logs) === false) continue;
      const cause = completeFinding(buildJobFinding(job, target, failing, describeExtent(failing, logs, nodes)));
      const related = findings.filter((finding) => isEffect(finding, job, target, failing));
      const effects = related.filter((finding) => !isAboutJob(finding));
      // An earlier job that quotes the same error is the deeper cause.
      const deeper =
        related.find((finding) => !effects.includes(finding))?.key ??
        effects.find(({ causeKey }) => causeKey !== undefined)?.causeKey;
      findings = withCause(findings, deeper ? { ...cause, causeKey: deeper } : cause, effects);
    }
  }
  return findings;
}

const maxSuspects = 3;

/** If a replica logs the errors of a job, the others show whether they are its own or an outage. */
export function listReplicaLogsToRead(nodes: readonly DiagnosedNode[]): readonly LogToRead[] {
  const logs = listJobLogs(nodes);
  const failing = jobs.flatMap((job) => [...findFailingLogs(job, logs).values()].flat());
  const suspects = new Set(failing.map(({ component }) => component));
  const replicas = nodes.filter(isPastStartup).flatMap((diagnosed) =>
    listRunningComponents(diagnosed)
      .filter(({ id, reading }) => reading === 'containerLog' && suspects.has(id))
      .map((component) => ({ ...component, addresses: [diagnosed.node.address] })),
  );
  return [...Map.groupBy(replicas, ({ id }) => id).values()]
    .slice(0, maxSuspects)
    .flatMap((same) => same.slice(0, maxReplicasToRead));
}
