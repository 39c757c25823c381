import { minuteMs, secondMs } from '../../base/duration.ts';
import { getLastValue } from '../../base/loaded.ts';
import { getKubernetesName } from '../../cluster/inventory/kubernetes-nodes.ts';
import { isContainerNode } from '../../cluster/nodes/node.ts';
import type { FindingName } from '../../cluster/status/finding-kinds.ts';
import type { PodWarning } from '../../tabs/pods.ts';
import { nameSetting } from '../../talos/setting-advice.ts';
import { type DiagnosedNode, getReadTime, hasJustBooted } from '../diagnosed-node.ts';
import type { DoctorFinding } from '../finding.ts';
import { memoizeByLog, memoizeByLogAnd } from '../kernel/kernel-log.ts';
import { cleanMessage, formatWholeLogLine, parseEvidenceLine } from '../logs/evidence-line.ts';
import { failedLookupPattern } from '../logs/host-dns.ts';
import { joinMultilineValues } from '../logs/log-errors.ts';
import { coreServices, describeComponentLog, isPastStartup, listRunningComponents } from '../logs/log-storm.ts';
import { formatTalosMessage, getTalosLogTime, listTalosMessages, type TalosMessage } from '../logs/talos-log.ts';
import {
  apiClientCauses,
  earlyTokenPattern,
  findJobCause,
  type JobCauses,
  registryCauses,
  tokenCauses,
  upstreamCauses,
} from './job-causes.ts';

export interface JobLine {
  /** The time by our clock. */
  readonly at: number;
  readonly text: string;
}

/** What one replica of a component has logged, or what Kubernetes reports about one object. */
export interface JobLog extends Pick<DoctorFinding, 'node' | 'opens' | 'command' | 'source'> {
  /** This is "Talos", "event", or the name of a service or workload. */
  readonly component: string;
  readonly lines: readonly JobLine[];
  readonly readAt: number;
}

/** Lines of every level count, as CoreDNS and client-go log some failures as information. */
const parseLines = memoizeByLogAnd((lines: readonly string[], clockDifferenceMs: number): readonly JobLine[] =>
  joinMultilineValues(lines).flatMap((text) => {
    const line = parseEvidenceLine(text, 0);
    return line.time === null ? [] : { at: line.time - clockDifferenceMs, text: formatWholeLogLine(line) };
  }),
);

/** A kernel log can be very long, and only its end shows what goes on now. */
const maxTalosLines = 300;

const formatTalosLines = memoizeByLog((messages: readonly TalosMessage[]): readonly JobLine[] =>
  messages.slice(-maxTalosLines).map((message) => ({ at: message.at, text: formatTalosMessage(message) })),
);

function listNodeLogs(diagnosed: DiagnosedNode): readonly JobLog[] {
  const { node, getReading } = diagnosed;
  const talos: JobLog = {
    component: 'Talos',
    node: node.address,
    opens: { log: isContainerNode(node) ? 'controller-runtime' : 'kernel' },
    lines: formatTalosLines(listTalosMessages(diagnosed)),
    readAt: getTalosLogTime(diagnosed),
  };
  const others = [...coreServices, ...listRunningComponents(diagnosed)].flatMap((component): JobLog[] => {
    const { id, reading, name } = component;
    const loaded = getReading(reading, name);
    const log = getLastValue(loaded);
    if (!log) return [];
    const lines = parseLines(log, node.clockDifferenceMs);
    const readAt = getReadTime(loaded, diagnosed.now);
    return [{ component: id, node: node.address, lines, readAt, ...describeComponentLog(component) }];
  });
  return [talos, ...others].filter(({ readAt }) => !hasJustBooted({ node, now: readAt }));
}

export const listJobLogs = (diagnosedNodes: readonly DiagnosedNode[]): readonly JobLog[] =>
  diagnosedNodes.filter(isPastStartup).flatMap(listNodeLogs);

const getObjectId = ({ namespace, object }: PodWarning): string => `${namespace} ${object}`;

/** Gives each warning two lines, for its first and last time. An event of a pod lasts as long as the pod is not ready. */
export function listEventLogs(
  warnings: readonly PodWarning[],
  diagnosedNodes: readonly DiagnosedNode[],
  readAt: number,
): readonly JobLog[] {
  const addresses = new Map(diagnosedNodes.map(({ node }) => [getKubernetesName(node), node.address]));
  const waiting = warnings.filter(({ lastAt, pod }) => lastAt == null && !pod?.isReady && !pod?.running);
  const statuses = new Map(waiting.map((warning) => [getObjectId(warning), warning]));
  return warnings.flatMap((warning): JobLog[] => {
    const status = statuses.get(getObjectId(warning));
    if (!status && warning.object.startsWith('Pod/')) return [];
    const text = cleanMessage(warning.message);
    // The kubelet soon stops repeating why a pull fails, and then only reports its back-off.
    const lastAt = /Image/.test(status?.reason ?? '') && /image/.test(text) ? readAt : (warning.lastAt ?? readAt);
    const lines = [warning.at ?? lastAt, lastAt].map((at) => ({ at, text }));
    const node = addresses.get(status?.pod?.node ?? '') ?? null;
    return [
      { component: 'event', node, opens: { tab: 'containers' }, command: 'kubectl get events -A', lines, readAt },
    ];
  });
}

/** A log in which the errors of one job go on now. */
export interface FailingLog extends JobLog {
  readonly errors: readonly JobLine[];
  /** The median time between two occasions. */
  readonly gapMs: number;
}

/** Something that every cluster must do, and the errors that show it failing. */
export interface Job {
  readonly id: string;
  readonly name: FindingName;
  /** Matches the components whose logs count. By default, all do. */
  readonly from?: RegExp;
  /** The first group is the target, e.g. a registry. Each target is a problem of its own. */
  readonly error: RegExp;
  /** The longest pause between two attempts, if it is unusually long. */
  readonly maxGapMs?: number;
  /** Tells a failure from noise. By default, every error that goes on is a failure. */
  readonly hasFailed?: (failing: readonly FailingLog[], all: readonly JobLog[]) => boolean;
  /** If there is a problem of one of these kinds or keys, the errors only repeat it. */
  readonly explainedBy?: readonly (FindingName | 'pod:coredns')[];
  /** Matches the evidence of findings that follow from the failure, besides those that quote its error. */
  readonly effect?: RegExp;
  readonly text: (target: string) => string;
  /** Follows the text, after a colon. */
  readonly details?: string;
  readonly causes?: JobCauses;
  /** The remedy if none of the causes matches. */
  readonly next: string;
}

const countDistinct = (logs: readonly FailingLog[], pattern: RegExp): number =>
  new Set(logs.flatMap(({ errors }) => errors.flatMap(({ text }) => pattern.exec(text)?.at(-1) ?? []))).size;

const isOnEveryReplica = (failing: readonly FailingLog[], all: readonly JobLog[]): boolean =>
  failing.length > 0 && failing.length === all.filter(({ component }) => component === failing[0]?.component).length;

/** With a query log, the flag "ra" marks a response that came from an upstream server. */
const isMostlyFailing = ({ lines, errors }: FailingLog): boolean =>
  lines.filter(({ at, text }) => at >= (errors[0]?.at ?? 0) && /" NOERROR \S*\bra\b/.test(text)).length < errors.length;

/** Many name servers drop queries for a name without a domain, such as a pod's own. */
const dottedQueryPattern = / ([^\s.]+\.\S+) A: /;

/** A working name server also loses a query now and then, or all queries for one name or record type. */
function hasUpstreamFailed(failing: readonly FailingLog[], all: readonly JobLog[]): boolean {
  const steady = failing.filter((log) => log.gapMs <= 20 * secondMs && log.errors.length >= 10 && isMostlyFailing(log));
  const isGeneral =
    countDistinct(steady, dottedQueryPattern) >= 2 || countDistinct(steady, /refused|unreachable|route/) > 0;
  const isFlooded = steady.some(({ gapMs, errors }) => gapMs <= 10 * secondMs && errors.length >= 50);
  return isGeneral && (isFlooded || isOnEveryReplica(steady, all));
}

const staleClientPattern = /expired|invalidated|not found|does not match|x509: /;

/** One forgotten client makes an API server log errors too, so a part of the cluster or every server must be affected. */
function areTokensRejected(failing: readonly FailingLog[], all: readonly JobLog[]): boolean {
  if (failing.some(({ component }) => component !== 'kube-apiserver')) return true;
  const maxGapMs = (failing.length > 1 ? 20 : 3) * secondMs;
  const steady = failing.filter(
    ({ gapMs, errors }) =>
      gapMs <= maxGapMs && errors.filter(({ text }) => !staleClientPattern.test(text)).length >= 10,
  );
  return isOnEveryReplica(steady, all) || countDistinct(failing, earlyTokenPattern) > 0;
}

export const pulledImagePattern = /\bimage \\*"([^"\\]+)/;

const lacksSandboxImage = ({ component, errors }: FailingLog): boolean =>
  component === 'event' && errors.some(({ text }) => /failed to get sandbox/.test(text));

/** A missing tag is not the registry's fault. One image proves nothing, unless every pod needs it. */
const hasRegistryFailed = (failing: readonly FailingLog[]): boolean =>
  failing.some(({ errors }) => findJobCause(registryCauses, errors.at(-1)?.text ?? '')) &&
  (failing.some(lacksSandboxImage) || countDistinct(failing, pulledImagePattern) >= 2);

const podNetworkKinds = ['address-overlap', 'network-pod', 'cni', 'kubespan', 'kubernetes'] as const;
const apiServerPattern = /^kube-apiserver$/;

/** A job comes before those that depend on it. jobs.ts and controller-errors.ts cover Talos' own controllers. */
export const jobs: readonly Job[] = [
  {
    id: 'host-names',
    name: 'dns',
    error: /\blookup \S+ on 127\.0\.0\.53:53: .*(?:i\/o timeout|server misbehaving|connection refused)/,
    hasFailed: (failing) => countDistinct(failing, /\blookup \S*?([\w-]+\.\w+)\.? on/) >= 2,
    explainedBy: ['dns'],
    effect: failedLookupPattern,
    text: () => 'names do not resolve on the host',
    details: 'its name servers fail',
    next: `Check that the node reaches its name servers and that they answer it, or set others in ${nameSetting('nameservers')}.`,
  },
  {
    id: 'endpoint',
    name: 'api-access',
    from: /^(?!Talos$|kube-apiserver$|ext-)/,
    error: /"https:\/\/([^/"]+)\/(?:apis\/|api\/v1\/|api\?|version\b).*(?:dial tcp|x509: |TLS handshake timeout)/,
    // Other servers have such paths too, but client-go names the port, and uses an address inside a pod.
    hasFailed: (failing) => countDistinct(failing, /"https:\/\/(?:[^/"]+:(?:6443|7445)|[^/"]+[\d\]]:443)\//) > 0,
    explainedBy: ['api-access', 'static-pods', 'service', ...podNetworkKinds],
    text: (host) => `the Kubernetes API cannot be reached at ${host}`,
    causes: apiClientCauses,
    next: 'Check the API server’s address, and the load balancer or firewall in front of it. If the endpoint has changed, correct it in the component that logs the error.',
  },
  {
    id: 'tokens',
    name: 'api-access',
    from: /^(?!Talos$|ext-)/,
    error:
      /Unable to authenticate the request|(?<!401): Unauthorized(?:$| \(|")|asked for the client to provide credentials/,
    hasFailed: areTokensRejected,
    explainedBy: ['clock'],
    text: () => 'the Kubernetes API rejects credentials',
    causes: tokenCauses,
    next: 'Restart what logs the error, so that it gets new credentials. Check that the control planes have the same endpoint, secrets and time.',
  },
  {
    id: 'oidc',
    name: 'api-access',
    from: apiServerPattern,
    error: /oidc authenticator: initializing plugin/,
    effect: /\boidc: /,
    text: () => 'OIDC tokens are not accepted',
    details: 'the API server cannot use their issuer',
    next: `Correct the URL or the CA of the issuer in ${nameSetting('authentication')}, and check that the control planes resolve and reach it.`,
  },
  {
    id: 'outside-names',
    name: 'dns',
    from: /^coredns$/,
    error: /plugin\/errors: \d+ \S+ (?:A|AAAA): /,
    hasFailed: hasUpstreamFailed,
    explainedBy: ['dns', 'network-pod', 'cni'],
    effect: failedLookupPattern,
    text: () => 'pods cannot resolve outside names',
    causes: upstreamCauses,
    next: 'Correct the forward rule in the ConfigMap kube-system/coredns, or the name server that it uses.',
  },
  {
    id: 'cluster-names',
    name: 'dns',
    error:
      /\blookup \S+ on (\S+(?:\.10|:a\])):53: .*(?:i\/o timeout|connection refused|no route to host|not permitted)/,
    hasFailed: (failing) => failing.length >= 2 || failing.some(({ gapMs }) => gapMs <= 30 * secondMs),
    explainedBy: ['dns', 'pod:coredns', ...podNetworkKinds],
    text: (address) => `pods get no response from the cluster DNS at ${address}`,
    next: 'Check that CoreDNS runs behind the cluster’s DNS address, and the pod network between the nodes: the firewall (UDP 4789 or 8472), checksum offloading, network policies.',
  },
  {
    id: 'images',
    name: 'image-pull',
    from: /^(?:event|kubelet|cri)$/,
    error: /(?:failed to pull and unpack|failed to get sandbox) image \\*"([^/"]+)\/(?!.*: not found)/,
    maxGapMs: 6 * minuteMs,
    hasFailed: hasRegistryFailed,
    text: (registry) => `images cannot be pulled from ${registry}`,
    causes: registryCauses,
    next: `Check the registry, and its settings in ${nameSetting('registries')}.`,
  },
  {
    id: 'secrets',
    name: 'api-access',
    from: apiServerPattern,
    error: /unable to transform key|failed to decrypt data/,
    effect: /failed to sync secret cache/,
    text: () => 'the API server cannot decrypt stored Secrets',
    next: `Give every control plane the ${nameSetting('secretsEncryption')} that the Secrets were written with.`,
  },
  {
    id: 'stored-objects',
    name: 'api-access',
    from: apiServerPattern,
    // Only built-in kinds have a Go type here. etcd and decryption have their own findings.
    error:
      /unexpected ListAndWatch error: failed to list \*\w+\.(\w+): (?!.*(?:etcdserver|rpc error|context|unable to transform key))/,
    text: (kind) => `the API server cannot read the stored objects of the kind ${kind}`,
    next: 'Give all API servers the encryption settings and the Kubernetes version that wrote the objects. If the data itself is damaged, restore an etcd snapshot.',
  },
  // job-tests.ts tries the webhooks, but cannot see whether the API server accepts their certificates.
  {
    id: 'webhook-certificates',
    name: 'api-access',
    from: apiServerPattern,
    error: /Failed calling webhook, failing closed ([\w.-]+).*x509: /,
    text: (name) => `the webhook ${name} blocks changes`,
    details: 'the API server does not accept its certificate',
    next: 'Renew the webhook’s certificate, and check the caBundle of its webhook configuration. If cert-manager injects that, check its cainjector.',
  },
];
