import { describe, expect, it } from 'vitest';
import type { DoctorFinding } from '../../../../source/domain/doctor/finding.ts';
import {
  type Backend,
  checkJobTests,
  type JobCallResult,
  type JobTests,
  linkJobTests,
  type TestedTarget,
  withoutTestedWarnings,
} from '../../../../source/domain/doctor/jobs/job-tests.ts';
import type { PodWarning } from '../../../../source/domain/tabs/pods.ts';
import { selectDiagnosedNodes, selectDiagnosis } from '../../../../source/state/doctor/select-diagnosis.ts';
import { commandsOf } from '../../../helpers/advice.ts';
import { addresses, doctorInput } from '../../../helpers/doctor.ts';
import { about, ago } from '../../../helpers/doctor-findings.ts';
import { ok, readAt } from '../../../helpers/nodes.ts';

const passed: JobCallResult = { kind: 'ok' };
const failedWith = (error: string): JobCallResult => ({ kind: 'failed', error });
const toCalls = (results: readonly JobCallResult[]) =>
  results.map((result, at) => ({ from: ['ryzen', 'intel'][at] ?? null, result }));

const kubelet = (name: string, ...results: readonly JobCallResult[]): TestedTarget => ({
  target: { kind: 'kubelet', name, path: '/' },
  calls: toCalls(results),
});

const backendOf = (more: Partial<Backend>): Backend => ({
  ...{
    service: 'policy/guard',
    state: 'ready',
    pods: ['policy/guard-6d4cf56db6-c5twl', 'policy/proxy-1'],
    changedAt: ago(30),
  },
  ...more,
});

const webhook = (
  more: Partial<Backend> | null,
  results: readonly JobCallResult[] = [],
  name = 'a.io',
): TestedTarget => ({
  target: { kind: 'webhook', name, path: '/', configuration: 'kind/guard', backend: more && backendOf(more) },
  calls: toCalls(results),
});

const api = (more: Partial<Backend>, ...results: readonly JobCallResult[]): TestedTarget => ({
  target: { kind: 'api', name: 'v1.metrics.io', path: '/', backend: backendOf(more) },
  calls: toCalls(results),
});

const tested = (...targets: readonly TestedTarget[]): JobTests => ({
  kind: 'tested',
  targets,
  loadBalancers: { services: [], metalLb: null },
});

function clusterWith(jobTests: JobTests | undefined) {
  const { cluster, viewState } = doctorInput({});
  return { diagnosedNodes: selectDiagnosedNodes(cluster, viewState), jobTests, now: readAt };
}

const check = (jobTests: JobTests | undefined) => checkJobTests(clusterWith(jobTests), []);
const findingsOf = (...targets: readonly TestedTarget[]) => check(tested(...targets))[0]?.findings ?? [];

it('counts the calls that succeeded, and blames nothing for one without a result', () => {
  const all = [kubelet('intel', passed), kubelet('ryzen', { kind: 'unknown' }), webhook({}, [passed]), webhook(null)];
  expect(check(tested(...all))).toMatchObject([{ state: 'read', summary: '2 calls succeeded', findings: [] }]);
});

it('passes only after the tests have run', () => {
  const error = { kind: 'other', message: 'forbidden', hint: null } as const;
  expect(check({ kind: 'pending' })).toMatchObject([{ state: 'reading' }]);
  expect(check({ kind: 'untested', error })).toMatchObject([{ state: 'not read', error }]);
  expect([...check({ kind: 'untested', error: null }), ...check(undefined)]).toEqual([]);
});

describe('a kubelet that the API server cannot call', () => {
  it.each([
    ['remote error: tls: internal error', ', which has no serving certificate', 'rotate-server-certificates'],
    ['x509: certificate signed by unknown authority', ', whose certificate it does not accept', 'authority'],
    ['dial tcp 10.0.0.2:10250: i/o timeout', ', which does not respond at its address', '10250'],
    ['EOF', '', 'nodeIP'],
  ])('is explained by "%s"', (error, reason, advice) => {
    expect(findingsOf(kubelet('intel', failedWith(error)))).toMatchObject([
      {
        node: addresses.intel,
        text: `kubectl logs and exec fail: the API server cannot call its kubelet${reason}`,
        next: expect.stringContaining(advice),
        evidence: [{ label: 'error', text: error }],
      },
    ]);
  });

  it('is explained if it is silent', () => {
    const silent = kubelet('intel', { kind: 'failed', error: '', isSilent: true });
    expect(findingsOf(silent)[0]?.next).toContain('10250');
  });

  it('names the control planes that fail, if others succeed', () => {
    const [finding] = findingsOf(kubelet('m1mac', passed, failedWith('EOF')));
    expect(finding?.evidence?.[1]).toEqual({ label: 'only from', text: 'intel' });
  });

  it('is no finding on a node that the doctor does not know', () => {
    expect(findingsOf(kubelet('other', failedWith('EOF')))).toEqual([]);
  });
});

describe('a webhook or an aggregated API', () => {
  const hook = 'the webhook a.io blocks changes:';
  const aggregated = 'the aggregated API v1.metrics.io is down:';
  it.each([
    [`${hook} its Service policy/guard does not exist`, webhook({ state: 'missing', changedAt: null }), 'kind/guard'],
    [`${hook} its Service policy/guard has no ready pod`, webhook({ state: 'no ready endpoint' }), undefined],
    [`${hook} the API server gets no response from policy/guard`, webhook({}, [failedWith('EOF')]), undefined],
    [`${aggregated} its Service policy/guard does not exist`, api({ state: 'missing' }), 'apiservice/v1.metrics.io'],
  ])('is reported as "%s"', (text, target, left) => {
    expect(findingsOf(target).map((one) => [one.text, commandsOf(one)])).toEqual([
      [text, left && `kubectl get ${left} -o yaml`],
    ]);
  });

  it('gets two minutes after its endpoints have changed', () => {
    const since = (minutes: number) => findingsOf(webhook({ state: 'no ready endpoint', changedAt: ago(minutes) }));
    expect(since(1.9)).toEqual([]);
    expect(since(2)).toMatchObject([{ since: ago(2) }]);
  });

  it('is reported once for each Service', () => {
    const down = (name: string, service: string) => webhook({ state: 'missing', service }, [], name);
    const findings = findingsOf(down('a.io', 'x/one'), down('b.io', 'x/one'), down('c.io', 'x/two'));
    expect(findings.map(({ key }) => key)).toEqual(['job:webhooks:a.io', 'job:webhooks:c.io']);
  });
});

const refusal = (minutes: number, error = 'no endpoints available'): PodWarning => ({
  ...{ namespace: 'apps', object: 'ReplicaSet/web-6d4cf56db6', reason: 'FailedCreate' },
  message: `Error creating: Internal error occurred: failed calling webhook "a.io": ${error}`,
  at: ago(minutes + 5),
  lastAt: ago(minutes),
});

describe('an event about a webhook', () => {
  const working = tested(webhook({}, [passed]));
  it.each([
    ['is over if the webhook works now', refusal(10), working, false],
    ['is over if the webhook is gone', refusal(0), tested(), false],
    ['is over if its pods have changed since', refusal(0.5), tested(webhook({ changedAt: ago(0.2) })), false],
    ['is left to the test if that fails', refusal(0), tested(webhook({ state: 'missing' })), false],
    ['counts if it goes on', refusal(0.5), working, true],
    ['counts if it is about a certificate, which the test cannot see', refusal(10, 'x509: expired'), working, true],
    ['counts if the webhook has a URL', refusal(10), tested(webhook(null)), true],
    ['counts if nothing was tested', refusal(10), { kind: 'untested', error: null } as const, true],
    ['does not take other events with it', { ...refusal(10), message: 'exceeded quota' }, working, true],
  ])('%s', (_, warning, jobTests, isKept) => {
    expect(withoutTestedWarnings([warning], clusterWith(jobTests))).toEqual(isKept ? [warning] : []);
  });

  it('is no problem for the doctor once the webhook works', () => {
    const { cluster, viewState } = doctorInput({ warnings: ok([refusal(1.5)]) });
    expect(selectDiagnosis(cluster, viewState).groups).toHaveLength(1);
    expect(selectDiagnosis(cluster, { ...viewState, jobTests: working }).groups).toEqual([]);
  });
});

describe('a failed test among other findings', () => {
  const down = webhook({ state: 'no ready endpoint' });
  const other = (more: Partial<DoctorFinding>) =>
    ({ name: 'application', key: 'other', severity: 'warning', text: '', node: null, ...more }) as DoctorFinding;
  const link = (one: DoctorFinding) =>
    linkJobTests([...findingsOf(down), one], clusterWith(tested(down))).map(({ causeKey }) => causeKey);

  it.each([
    ['other', other({ pods: ['policy/guard-6d4cf56db6-c5twl'] })],
    [undefined, other({ pods: ['policy/web-1'], namespace: 'policy', name: 'image-pull' })],
    ['other', other({ pods: [], apps: ['Deployment policy/guard'] })],
    [undefined, other({ pods: [], apps: ['Deployment policy/web'] })],
    ['pod:guard', other({ name: 'system-pod', ...about('pod:guard'), namespace: 'policy' })],
    [undefined, other({ name: 'system-pod', ...about('pod:web'), namespace: 'policy' })],
  ])('has the cause %s beside %j', (causeKey, finding) => expect(link(finding)).toEqual([causeKey, undefined]));

  it('is the cause of what the webhook has refused', () => {
    const evidence = [{ label: 'event', text: refusal(0).message }];
    expect(link(other({ evidence }))).toEqual([undefined, 'job:webhooks:a.io']);
  });

  it('is left out during an outage', () => {
    expect(link(other({ name: 'not-responding', severity: 'bad' }))).toHaveLength(1);
  });
});
