import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { AppRecorder, watchedOwnerKinds } from '../../../source/domain/apps/recorder.ts';
import { explainApp } from '../../../source/domain/doctor/pods/app-cause.ts';
import { toAppFacts } from '../../../source/domain/doctor/pods/app-facts.ts';
import { parseAppOwner, parseAppPod } from '../../../source/kubernetes/apps/app-objects.ts';
import { readWorkloadHistory } from '../../../source/kubernetes/apps/read-history.ts';
import { commandsOf, printedAs } from '../../helpers/advice.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { kubeconfigOf, openApiServer } from '../../helpers/api-server.ts';

interface RecordedObject {
  readonly kind: string;
  readonly metadata: { readonly name: string };
}

interface Recording {
  /** In seconds. */
  readonly at: number;
  readonly items: readonly RecordedObject[];
}

const readFixture = (name: string): Buffer =>
  readFileSync(new URL(`../../fixtures/workloads/${name}`, import.meta.url));

const readRecording = (name: string): Recording => JSON.parse(gunzipSync(readFixture(`${name}.json.gz`)).toString());

const toResource = ({ kind }: RecordedObject): string => `${kind.toLowerCase().replace(/y$/, 'ie')}s`;

/** Explains the workload as a view does that opens at the time of the recording. */
async function explain({ items, at }: Recording, forbidden = '') {
  const configMapRequests: string[] = [];
  const { port } = await openApiServer((request, response) => {
    const [, resource, name] =
      /(?:namespaces\/[^/]+|v2(?!\/namespaces))\/(\w+)(?:\/([^?]+))?/.exec(request.url ?? '') ?? [];
    if (resource === 'configmaps') configMapRequests.push(`${name} ${request.headers.accept}`);
    const list = items.filter((item) => toResource(item) === resource);
    const body = name ? list.find(({ metadata }) => metadata.name === name) : { items: list };
    const status = body ? 200 : 404;
    response.writeHead(resource === forbidden ? 403 : status).end(JSON.stringify(body));
  });
  const recorder = new AppRecorder();
  for (const item of items) {
    const kind = watchedOwnerKinds.find((watched) => watched === item.kind);
    const owner = kind && parseAppOwner(kind, item);
    const pod = item.kind === 'Pod' && parseAppPod(item);
    if (owner) recorder.setOwner(owner.id, owner);
    if (pod) recorder.putPod(pod, at * 1000);
  }
  const apps = [...recorder.settle(at * 1000).values()];
  const app = apps.find(({ hasProblem }) => hasProblem) ?? apps[0] ?? expect.unreachable();
  const limits = { signal: new AbortController().signal, timeoutMs: 60_000 };
  const history = await readWorkloadHistory(
    toAccess(kubeconfigOf({ server: `https://127.0.0.1:${port}` }), limits),
    app.key,
  );
  const { evidence, remedy } = explainApp(app, toAppFacts({ histories: new Map([[app.key, history]]) }));
  return { changed: evidence.find(({ label }) => label === 'changed')?.text, ...remedy, history, configMapRequests };
}

describe('a workload that was broken on real kubelets', () => {
  it.each([
    ['tag-missing', 'image 1.4.2 → 1.5.0'],
    ['env-removed', 'env DATABASE_URL removed'],
    ['probe-path-changed', 'readinessProbe.httpGet.path /healthz → /health/ready'],
    ['memory-limit-lowered', 'resources.limits.memory 256Mi → 20Mi'],
    ['args-changed', 'args changed'],
    ['read-only-root-added', 'securityContext.readOnlyRootFilesystem set to true'],
    ['new-tag-lacks-command', 'image 1.4.2 → 2.0.0'],
    ['secret-key-changed', 'env DB_PASSWORD changed'],
  ])('is taken back to its first revision after %s', async (name, changed) => {
    const run = expect.stringMatching(
      /^kubectl rollout undo -n \S+ \S+ --to-revision=1(?:\nkubectl delete pod -n features flagd-\d)*$/,
    );
    expect(await explain(readRecording(name))).toMatchObject({ changed, steps: printedAs(run) });
  });

  it.each([
    ['configmap-edited', /^ConfigMap webapp-conf edited$/, /^kubectl edit configmap -n site webapp-conf$/],
    ['network-policy-added', /^NetworkPolicy default-deny created$/, /^kubectl edit networkpolicy/],
    ['digest-changed', /sha256:5682432491f5 → sha256:4e606b4f16f9$/, /^kubectl set image .*@sha256:5682\w{60}$/],
    ['host-port-blocks-rollout', /^image 1.4.2 → 1.4.3$/, /^kubectl describe/],
  ])('gets no rollback after %s', async (name, changed, run) => {
    const explained = await explain(readRecording(name));
    expect(explained.changed).toMatch(changed);
    expect(commandsOf(explained)).toMatch(run);
  });

  it.each(['secret-missing', 'init-container-crashes', 'liveness-kills-slow-start'])(
    'has no change if it never worked, as in %s',
    async (name) => expect((await explain(readRecording(name))).changed).toBeUndefined(),
  );
});

describe('readWorkloadHistory', () => {
  it('asks only for the metadata of the ConfigMaps that the pods use', async () => {
    const { configMapRequests, history } = await explain(readRecording('configmap-edited'));
    expect(configMapRequests).toEqual(['webapp-conf application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1']);
    expect(JSON.stringify(history)).not.toContain('gzipp');
  });

  it('leaves out only what it may not read', async () => {
    expect((await explain(readRecording('env-removed'), 'replicasets')).changed).toBeUndefined();
    expect((await explain(readRecording('env-removed'), 'networkpolicies')).changed).toBe('env DATABASE_URL removed');
  });

  const egress = [{ toCIDR: ['192.0.2.7/32'] }];
  const elsewhere = { endpointSelector: { matchLabels: { 'k8s:io.kubernetes.pod.namespace': 'other' } }, egress };
  const anywhere = { matchExpressions: [{ key: 'k8s:io.kubernetes.pod.namespace', operator: 'Exists' }] };
  it.each([
    ['CiliumClusterwideNetworkPolicy', { spec: { endpointSelector: {}, egressDeny: egress } }, true],
    ['CiliumNetworkPolicy', { specs: [elsewhere, { endpointSelector: anywhere, egress }] }, true],
    ['CiliumClusterwideNetworkPolicy', { spec: elsewhere }, false],
    ['CiliumClusterwideNetworkPolicy', { spec: { nodeSelector: {}, egress } }, false],
  ])('blames a %s with %j: %s', async (kind, rules, isBlamed) => {
    const { at, items } = readRecording('network-policy-added');
    const edited = items.map((item) =>
      item.kind === 'NetworkPolicy' ? { kind, metadata: item.metadata, ...rules } : item,
    );
    expect((await explain({ at, items: edited })).changed).toBe(isBlamed ? `${kind} default-deny created` : undefined);
  });

  it('leaves out a network policy that selects other pods', async () => {
    const { at, items } = readRecording('network-policy-added');
    const spec = { podSelector: { matchLabels: { app: 'other' } } };
    const edited = items.map((item) => (item.kind === 'NetworkPolicy' ? { ...item, spec } : item));
    expect((await explain({ at, items: edited })).changed).toBeUndefined();
  });

  it.each([
    [
      { labels: { 'helm.toolkit.fluxcd.io/name': 'bills' } },
      'Revert the change in Git too (HelmRelease bills), or Flux',
    ],
    [
      { annotations: { 'argocd.argoproj.io/tracking-id': 'bills:apps/Deployment:a/b' } },
      '(Application bills), or Argo',
    ],
    [{ annotations: { 'meta.helm.sh/release-name': 'bills' } }, 'Undo the change in the Helm release bills too'],
  ])('tells from %j where a change must be undone', async (marks, advice) => {
    const { at, items } = readRecording('env-removed');
    const edited = items.map((item) =>
      item.kind === 'Deployment' ? { ...item, metadata: { ...item.metadata, ...marks } } : item,
    );
    expect((await explain({ at, items: edited })).next).toContain(advice);
  });
});
