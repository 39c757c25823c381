import { type AdviceStep, lookWithKubectl } from '../../advice/steps.ts';
import { formatNameList, pluralize } from '../../base/count-text.ts';
import { minuteMs } from '../../base/duration.ts';
import type { Failure } from '../../base/failure.ts';
import { withDetails } from '../../base/sentence.ts';
import { isProblemFinding } from '../../cluster/status/finding-kinds.ts';
import { findSubjectName, isAbout } from '../../cluster/status/finding-subject.ts';
import { getAppName } from '../../kubernetes/workload.ts';
import type { PodWarning } from '../../tabs/pods.ts';
import { nameSetting } from '../../talos/setting-advice.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import { createCheck, type DoctorCheck, type DoctorFinding, type Findings, joinQuotes } from '../finding.ts';
import { cleanMessage } from '../logs/evidence-line.ts';
import { getWorkloadName } from '../pods/system-pods.ts';
import { findFailedWebhook } from '../remedies/pod-cures.ts';
import { findJobCause, kubeletCauses } from './job-causes.ts';
import { findLoadBalancerProblems, type LoadBalancers } from './load-balancers.ts';
import { getSteadyName } from './pod-network.ts';

// The doctor tries these jobs of Kubernetes itself, so it does not depend on what breaks them, or on who logs it.

/** The Service behind a webhook or an aggregated API. */
export interface Backend {
  /** "NAMESPACE/NAME" */
  readonly service: string;
  readonly state: 'missing' | 'no ready endpoint' | 'ready';
  /** Ready or not, as NAMESPACE/NAME. */
  readonly pods: readonly string[];
  /** When its endpoints last changed, by our clock, or null if that is unknown. */
  readonly changedAt: number | null;
}

/** What an API server must be able to call. `path` is the request that makes it do so, or null if none can. */
export type JobTarget = { readonly name: string; readonly path: string | null } & (
  | { readonly kind: 'kubelet' }
  | { readonly kind: 'api'; readonly backend: Backend }
  /** `configuration` is its object's "KIND/NAME". A webhook with a URL has no backend. */
  | { readonly kind: 'webhook'; readonly backend: Backend | null; readonly configuration: string }
);

export type JobCallResult =
  { readonly kind: 'ok' | 'unknown' } | { readonly kind: 'failed'; readonly error: string; readonly isSilent?: true };

export interface TestedTarget {
  readonly target: JobTarget;
  /** One for each API server. `from` is null for the cluster endpoint. */
  readonly calls: readonly { readonly from: string | null; readonly result: JobCallResult }[];
}

export type JobTests =
  | { readonly kind: 'pending' }
  | { readonly kind: 'untested'; readonly error: Failure | null }
  | { readonly kind: 'tested'; readonly targets: readonly TestedTarget[]; readonly loadBalancers: LoadBalancers };

interface TestedCluster {
  readonly diagnosedNodes: readonly DiagnosedNode[];
  readonly jobTests?: JobTests | undefined;
  readonly now: number;
}

export const jobTestsCheckName = 'kubelets, webhooks, APIs and load balancers';

/** A pod that restarts or moves is back within this time. */
const settleMs = 2 * minuteMs;

const listTargets = ({ jobTests }: TestedCluster): readonly TestedTarget[] =>
  jobTests?.kind === 'tested' ? jobTests.targets : [];

function describeFailedCalls({ calls }: TestedTarget): NonNullable<DoctorFinding['evidence']> {
  const failed = calls.flatMap(({ from, result }) => (result.kind === 'failed' ? { from, error: result.error } : []));
  const [first] = failed;
  if (!first) return [];
  const isPartial = calls.some(({ result }) => result.kind === 'ok');
  return [
    { label: 'error', text: cleanMessage(first.error) },
    ...(isPartial ? [{ label: 'only from', text: formatNameList(failed.flatMap(({ from }) => from ?? [])) }] : []),
  ];
}

function findKubeletProblem(tested: TestedTarget, { diagnosedNodes }: TestedCluster): Findings {
  const own = diagnosedNodes.find((diagnosed) => getSteadyName(diagnosed) === tested.target.name);
  const evidence = describeFailedCalls(tested);
  if (!own || evidence.length === 0) return null;
  const isSilent = tested.calls.some(({ result }) => result.kind === 'failed' && result.isSilent);
  // The API server would report a silence with Go's timeout, after a longer wait than ours.
  const cause = findJobCause(kubeletCauses, isSilent ? 'i/o timeout' : (evidence[0]?.text ?? ''));
  return {
    name: 'api-access',
    key: 'job:kubelets:',
    subject: { kind: 'job', name: 'kubelets' },
    node: own.node.address,
    text: withDetails(
      'kubectl logs and exec fail',
      `the API server cannot call its kubelet${cause ? `, ${cause.reason}` : ''}`,
    ),
    next: cause?.next ?? `Check that the Node has the right address: ${nameSetting('nodeIp')}.`,
    causeKey: 'diagnostic:kubelet-csr',
    opens: { log: 'kubelet' },
    isAlone: true,
    evidence,
  };
}

const unreachableAdvice =
  'Check the Service’s port, any network policy in its namespace, and that the control planes reach the pod network.';

/** @param look - shows what names the Service. Deleting that cannot be undone, so it is left to the user. */
function explainBackend({ service, state }: Backend, look: AdviceStep): Pick<DoctorFinding, 'text' | 'next' | 'steps'> {
  if (state === 'ready') return { text: `the API server gets no response from ${service}`, next: unreachableAdvice };
  if (state === 'no ready endpoint')
    return {
      text: `its Service ${service} has no ready pod`,
      next: 'Bring the add-on’s pods back, or uninstall the add-on fully.',
    };
  const next = 'Install the add-on again. If you have removed it on purpose, save this object, and then delete it.';
  return { text: `its Service ${service} does not exist`, next, steps: [look] };
}

function findBackendProblem(tested: TestedTarget, { now }: TestedCluster): Findings {
  const { target } = tested;
  const backend = target.kind !== 'kubelet' && target.backend;
  const evidence = describeFailedCalls(tested);
  if (!backend || now - (backend.changedAt ?? 0) < settleMs) return null;
  if (backend.state === 'ready' && evidence.length === 0) return null;
  const isWebhook = target.kind === 'webhook';
  const { text, ...remedy } = explainBackend(
    backend,
    lookWithKubectl('get', isWebhook ? target.configuration : `apiservice/${target.name}`, '-o', 'yaml'),
  );
  return {
    name: 'api-access',
    key: `job:${isWebhook ? 'webhooks' : 'apis'}:${target.name}`,
    subject: { kind: 'called API', name: target.name },
    text: withDetails(
      isWebhook ? `the webhook ${target.name} blocks changes` : `the aggregated API ${target.name} is down`,
      text,
    ),
    ...remedy,
    ...(backend.state !== 'ready' && { since: backend.changedAt }),
    opens: { tab: 'containers' },
    isAlone: true,
    evidence,
  };
}

/** One Service often has many webhooks, which fail together. */
const listOnePerBackend = (targets: readonly TestedTarget[]): readonly TestedTarget[] =>
  [...Map.groupBy(targets, ({ target }) => `${target.kind} ${'backend' in target && target.backend?.service}`)].flatMap(
    ([, same]) => same.slice(0, 1),
  );

/** There is no check if nobody runs the tests, as in a plan, or if Kubernetes cannot be read at all. */
export function checkJobTests(cluster: TestedCluster, warnings: readonly PodWarning[]): readonly DoctorCheck[] {
  const { jobTests, now } = cluster;
  if (!jobTests || (jobTests.kind === 'untested' && !jobTests.error)) return [];
  if (jobTests.kind === 'pending') return [createCheck(jobTestsCheckName, '', null, { state: 'reading' })];
  if (jobTests.kind === 'untested')
    return [createCheck(jobTestsCheckName, '', null, { state: 'not read', error: jobTests.error })];
  const { kubelet = [], webhook = [], api = [] } = Object.groupBy(jobTests.targets, ({ target }) => target.kind);
  const findings = [
    kubelet.map((target) => findKubeletProblem(target, cluster)),
    listOnePerBackend([...webhook, ...api]).map((target) => findBackendProblem(target, cluster)),
    findLoadBalancerProblems(jobTests.loadBalancers, warnings, now),
  ];
  const passed = jobTests.targets.filter(({ calls }) => calls.some(({ result }) => result.kind === 'ok'));
  return [createCheck(jobTestsCheckName, '', findings, { summary: `${pluralize(passed.length, 'call')} succeeded` })];
}

/** The API server checks a webhook's certificate only when it really calls it, not for our test. */
const certificateErrorPattern = /x509: |tls: /;

/** A webhook's error is over once the webhook works, or is no longer required. If it still fails, the test says so. */
export function withoutTestedWarnings(warnings: readonly PodWarning[], cluster: TestedCluster): readonly PodWarning[] {
  const { jobTests, now } = cluster;
  if (!jobTests || jobTests.kind === 'untested') return warnings;
  const webhooks = new Map(
    listTargets(cluster).flatMap(({ target }) => (target.kind === 'webhook' ? [[target.name, target.backend]] : [])),
  );
  return warnings.filter(({ message, lastAt }) => {
    const name = findFailedWebhook(message);
    if (name === undefined) return true;
    const backend = webhooks.get(name);
    if (!backend) return backend === null;
    const at = lastAt ?? now;
    const isCurrent = certificateErrorPattern.test(message) || now - at < minuteMs;
    return backend.state === 'ready' && isCurrent && at > (backend.changedAt ?? 0);
  });
}

/** A workload without pods is known only by its name, which usually begins that of its Service. */
function isAboutBackend(finding: DoctorFinding, { service, pods }: Backend): boolean {
  if (finding.pods?.length) return pods.some((pod) => finding.pods?.includes(pod));
  if (finding.apps) return finding.apps.some((key) => service.startsWith(getAppName(key)));
  return (
    service.startsWith(`${finding.namespace}/`) && pods.some((pod) => isAbout(finding, 'pod', getWorkloadName(pod)))
  );
}

/** Lists a failed test under the problem of its pods, and what the webhook has refused under the test. */
export function linkJobTests(findings: readonly DoctorFinding[], cluster: TestedCluster): readonly DoctorFinding[] {
  const backends = new Map(
    listTargets(cluster).flatMap(({ target }) =>
      target.kind !== 'kubelet' && target.backend ? [[target.name, target.backend] as const] : [],
    ),
  );
  const getBackend = (finding: DoctorFinding) => backends.get(findSubjectName(finding, 'called API') ?? '');
  const failed = findings.filter(getBackend);
  // During an outage, the pods behind them are missing with their nodes.
  const isOutage = findings.some(({ severity }) => severity === 'bad');
  return findings.flatMap((finding) => {
    const own = getBackend(finding);
    if (own) {
      const cause = findings.find(
        (doctorFinding) => isProblemFinding(doctorFinding) && isAboutBackend(doctorFinding, own),
      );
      if (cause) return { ...finding, causeKey: cause.key, since: null };
      return isOutage ? [] : finding;
    }
    const refusing = backends.get(findFailedWebhook(joinQuotes(finding)) ?? '');
    const cause = refusing && failed.find((doctorFinding) => getBackend(doctorFinding)?.service === refusing.service);
    return cause ? { ...finding, causeKey: cause.key } : finding;
  });
}
