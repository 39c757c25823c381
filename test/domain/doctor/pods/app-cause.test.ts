import { describe, expect, it } from 'vitest';
import { AppRecorder } from '../../../../source/domain/apps/recorder.ts';
import type { Application } from '../../../../source/domain/apps/types.ts';
import { completeFinding } from '../../../../source/domain/doctor/finding.ts';
import { explainApp } from '../../../../source/domain/doctor/pods/app-cause.ts';
import { type AppFacts, findFailingPod, toAppFacts } from '../../../../source/domain/doctor/pods/app-facts.ts';
import { describePodVolume, withVolumeOwners } from '../../../../source/domain/doctor/pods/full-volumes.ts';
import { parseAppPod } from '../../../../source/kubernetes/apps/app-objects.ts';
import { commandsOf, printedAs } from '../../../helpers/advice.ts';

const start = Date.UTC(2027, 0, 4, 12);
const minutes = (count: number): number => start + count * 60_000;
const stamp = (count: number): string => new Date(minutes(count)).toISOString();

interface PodParts {
  readonly name?: string;
  readonly image?: string;
  readonly createdAt?: number;
  readonly changedAt?: number;
  readonly owner?: object;
  readonly spec?: object;
  readonly status?: object;
  readonly container?: object;
}

/** A pod of the Deployment web, as the API server lists it. Without a status of its container, it is ready. */
function pod({
  name = 'web-1',
  image = 'web:1',
  createdAt = 0,
  changedAt = createdAt,
  owner,
  spec,
  status,
  container,
}: PodParts) {
  const isReady = !container && !status;
  const object = {
    metadata: {
      namespace: 'apps',
      name,
      uid: `uid-${name}`,
      creationTimestamp: stamp(createdAt),
      labels: { 'pod-template-hash': 'abc' },
      ownerReferences: [owner ?? { kind: 'ReplicaSet', name: 'web-abc', controller: true }],
    },
    spec: {
      nodeName: 'intel',
      containers: [{ name: 'main', image, resources: { limits: { memory: '256Mi' } } }],
      ...spec,
    },
    status: {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime: stamp(changedAt) }],
      containerStatuses: [{ name: 'main', ready: isReady, state: { running: {} }, ...container }],
      ...status,
    },
  };
  return parseAppPod(object) ?? expect.unreachable();
}

const exited = (exitCode: number, reason = 'Error', message = '') => ({
  terminated: { exitCode, reason, message, finishedAt: stamp(59), containerID: `containerd://${'a'.repeat(64)}` },
});
const crashing = (...exit: Parameters<typeof exited>) => ({
  restartCount: 4,
  state: { waiting: { reason: 'CrashLoopBackOff' } },
  lastState: exited(...exit),
});
const waiting = (reason: string, message = '') => ({ state: { waiting: { reason, message } } });
const withClaim = { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'web-data' } }] };
const claim = { id: 'apps/web-data', volume: 'pvc-5d1c', storageClass: 'zfs', canExpand: true };

const event = (reason: string, message: string, lastAt = 59, object = 'Pod/web-1') => ({
  namespace: 'apps',
  object,
  reason,
  message,
  at: minutes(lastAt),
  lastAt: minutes(lastAt),
});

function record(pods: readonly PodParts[]) {
  const recorder = new AppRecorder();
  recorder.setOwner('Deployment apps/web', {
    id: 'Deployment apps/web',
    wanted: 1,
    isRollingOut: false,
    problem: null,
  });
  for (const parts of pods) recorder.putPod(pod(parts), minutes(60));
  return recorder;
}

function explain(
  pods: PodParts | readonly PodParts[],
  { events = [], ...facts }: Partial<AppFacts & Pick<Application, 'events'>> = {},
  recorder = record([pods].flat()),
) {
  recorder.setEvents(events);
  const app = [...recorder.settle(minutes(60)).values()].find(
    ({ hasProblem, state }) => hasProblem || state === 'down',
  );
  const { brief, evidence, remedy } = explainApp(app ?? expect.unreachable(), { ...toAppFacts({}), ...facts });
  return { brief, ...remedy, rows: evidence.map(({ label, text }) => `${label}: ${text}`) };
}

it('sends the user to the node of a pod whose node is down, whatever its kubelet said last', () => {
  const recorder = record([{ container: crashing(137, 'OOMKilled') }]);
  recorder.setDownNodes(new Set(['intel']));
  expect(explain([], {}, recorder)).toMatchObject({ brief: null, next: 'Bring intel back.' });
});

describe('a container that is killed', () => {
  it('is explained by its memory limit, with the owner to change', () => {
    expect(explain({ container: crashing(137, 'OOMKilled') })).toEqual({
      brief: 'it hits its memory limit',
      rows: ['limit: 256 MiB for the container main (OOMKilled)', 'pod: web-1 on intel, 4 restarts, exit code 137'],
      next: 'Raise resources.limits.memory in Deployment web, where you keep its manifest.',
    });
  });

  it('is explained by the limit of an init container, if that is the one', () => {
    const spec = { initContainers: [{ name: 'migrate', resources: { limits: { memory: '64Mi' } } }] };
    const status = { initContainerStatuses: [{ name: 'migrate', ...crashing(137, 'OOMKilled') }] };
    const { rows } = explain({ spec, status, container: waiting('PodInitializing') });
    expect(rows[0]).toBe('limit: 64 MiB for the container migrate (OOMKilled)');
  });

  it('is blamed on its node if it has no limit', () => {
    const cause = explain({ spec: { containers: [{ name: 'main' }] }, container: crashing(137, 'OOMKilled') });
    expect(cause.brief).toBe('its node ran out of memory');
    expect(cause.rows[0]).toBe('limit: none for the container main (OOMKilled)');
    expect(cause.next).toMatch(/^Free some memory on intel/);
  });

  it.each([
    [137, 'Liveness', 'its liveness probe fails', 'raise its timeoutSeconds'],
    [0, 'Liveness', 'its liveness probe fails', 'raise its timeoutSeconds'],
    [143, 'Startup', 'its startup probe fails', 'raise its failureThreshold'],
  ])('with exit code %i is explained by its %s probe', (code, probe, brief, advice) => {
    const events = [event('Unhealthy', `${probe} probe failed: HTTP probe failed with statuscode: 503`, 50)];
    const cause = explain({ container: crashing(code) }, { events });
    expect(commandsOf(cause)).toBe('kubectl logs --previous -n apps web-1 -c main');
    expect(cause.brief).toBe(brief);
    expect(cause.rows[0]).toBe(`probe: ${probe} probe failed: HTTP probe failed with statuscode: 503`);
    expect(cause.next).toContain(advice);
  });

  it.each([
    ['it has crashed by itself', 1, event('Unhealthy', 'Liveness probe failed: connection refused')],
    ['the probe is another pod’s', 137, event('Unhealthy', 'Liveness probe failed: timeout', 59, 'Pod/web-2')],
    ['only its readiness probe fails', 137, event('Unhealthy', 'Readiness probe failed: timeout')],
  ])('is not blamed on a probe if %s', (_, code, unhealthy) => {
    const cause = explain({ container: crashing(code) }, { events: [unhealthy] });
    expect(cause.brief).toBeNull();
    expect(cause.isCauseUnknown).toBe(true);
  });
});

describe('a container that its probe kills again and again', () => {
  const events = [event('Unhealthy', 'Liveness probe failed: timeout', 58)];
  const run = (from: number, to: number) => ({
    terminated: { exitCode: 0, reason: 'Completed', startedAt: stamp(from), finishedAt: stamp(to) },
  });
  const restarted = (restartCount: number): PodParts => ({
    container: { ready: true, restartCount, state: { running: { startedAt: stamp(60) } }, lastState: run(58, 59) },
    status: { conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: stamp(60) }] },
  });
  const isTroubledAt = (recorder: AppRecorder, minute: number) =>
    recorder.settle(minutes(minute)).get('Deployment apps/web')?.hasProblem;

  it('keeps its cause while it exits with 0, and while it is ready again', () => {
    const recorder = record([]);
    for (const parts of [{ container: crashing(0) }, restarted(3), { container: { state: run(59, 60) } }]) {
      recorder.putPod(pod(parts), minutes(60));
      expect(explain([], { events }, recorder).brief).toBe('its liveness probe fails');
    }
  });

  it('keeps its cause after the kubelet has stopped repeating the event', () => {
    const recorder = record([{ container: crashing(137) }]);
    recorder.settle(minutes(20));
    const old = [event('Unhealthy', 'Liveness probe failed: timeout', 20)];
    expect(explain([], { events: old }, recorder).brief).toBe('its liveness probe fails');
  });

  it.each([
    [19, 'its liveness probe fails'],
    [21, null],
  ])('is blamed on an old event only if it has not been ready since: %i', (unreadyAt, brief) => {
    const status = { conditions: [{ type: 'Ready', status: 'False', lastTransitionTime: stamp(unreadyAt) }] };
    const old = [event('Unhealthy', 'Liveness probe failed: timeout', 20)];
    expect(explain({ container: crashing(137), status }, { events: old }).brief).toBe(brief);
  });

  it('is in trouble at the first look, until it has run twice as long as before', () => {
    const recorder = record([restarted(5)]);
    expect(isTroubledAt(recorder, 60)).toBe(true);
    expect(isTroubledAt(recorder, 62)).toBe(true);
    expect(isTroubledAt(recorder, 63)).toBe(false);
  });

  it('is not in trouble at the first look after a few restarts', () => {
    expect(isTroubledAt(record([restarted(4)]), 60)).toBe(false);
  });

  it('is not explained by the readiness probe that fails after each restart', () => {
    const unready = { container: { ...restarted(4).container, ready: false } };
    const explainAt = (minute: number) =>
      explain(unready, { events: [event('Unhealthy', 'Readiness probe failed: refused', minute)] }).brief;
    expect(explainAt(60)).toBeNull();
    expect(explainAt(65)).toBe('its readiness probe fails');
  });
});

describe('a container that exits by itself', () => {
  const logged = (line: string) => ({ crashErrors: new Map([['apps/web-1', { container: 'main', lines: [line] }]]) });

  it('gets the command for its previous log', () => {
    const cause = explain({ container: crashing(1) });
    expect(cause.brief).toBeNull();
    expect(commandsOf(cause)).toBe('kubectl logs --previous -n apps web-1 -c main');
  });

  it.each([
    ['write /data/db: no space left on device', 'it has no disk space left'],
    ['exec /app: exec format error', 'its program does not run on this node'],
    ['Fatal glibc error: CPU does not support x86-64-v2', 'the CPU lacks an instruction'],
    ['failed to create fsnotify watcher: too many open files', 'it has too many open files'],
    ['mkdir: /cache: Read-only file system', 'it writes to a read-only file system'],
    ['open /config/app.db: permission denied', 'it gets “permission denied”'],
    ['nsenter: failed to execute iscsiadm: No such file or directory', 'its node lacks iscsi-tools'],
    ['listen tcp :53: bind: address already in use', 'its port is in use'],
    ['dial postgres://app:hunter2@db: connect: connection refused', 'it cannot reach a server'],
  ])('is explained by "%s" in its log, which is not quoted', (line, brief) => {
    const cause = explain({ container: crashing(1) }, logged(line));
    expect(cause.brief).toBe(brief);
    expect(JSON.stringify(cause)).not.toContain(line);
  });

  it('names the claim that has no space left', () => {
    const facts = { ...logged('No space left on device'), claims: [claim] };
    expect(explain({ spec: withClaim, container: crashing(1) }, facts).next).toBe(
      'The pod uses web-data. Enlarge the claim, where you keep its manifest. Its StorageClass allows that.',
    );
  });

  it('does not blame its claim if /dev/shm has no space left', () => {
    const line = 'could not resize shared memory segment "/PostgreSQL.1" to 8388608 bytes: No space left on device';
    const cause = explain({ spec: withClaim, container: crashing(1) }, { ...logged(line), claims: [claim] });
    expect(cause.brief).toBe('its shared memory is full');
    expect(cause.next).toBe('/dev/shm has only 64 MiB. Mount an emptyDir with medium: Memory there in Deployment web.');
  });

  it('points at its node if it has no space left and no claim', () => {
    const { next } = explain({ container: crashing(1) }, logged('No space left on device'));
    expect(next).toMatch(/^Free some space on intel/);
  });

  it('quotes its termination message, and is explained by it', () => {
    const cause = explain({ container: crashing(1, 'Error', 'open /data: permission denied') });
    expect(cause.brief).toBe('it gets “permission denied”');
    expect(cause.rows[0]).toBe('message: open /data: permission denied');
  });

  it('is not blamed on a mount that failed before it started', () => {
    const events = [event('FailedMount', 'secret "web-tls" not found', 5)];
    expect(explain({ container: crashing(1) }, { events }).brief).toBeNull();
  });

  it.each([
    [127, 'its command is not found', /^Correct the command in Deployment web/],
    [132, 'the CPU lacks an instruction', /^Use an image for older CPUs/],
    [137, null, /^Check the memory limit and the liveness probe/],
    [0, null, /^The program exits without an error/],
    [2, null, /^The application exits by itself/],
  ])('is explained by the exit code %i', (code, brief, advice) => {
    const cause = explain({ container: crashing(code) });
    expect(cause).toMatchObject({ brief, next: expect.stringMatching(advice) });
    expect(cause.isCauseUnknown ?? false).toBe(brief === null);
  });

  it('is explained by the error of a command that cannot start', () => {
    const cause = explain({
      container: crashing(128, 'StartError', 'exec: "serve": executable file not found in $PATH'),
    });
    expect(cause.brief).toBe('its container cannot start');
    expect(cause.next).toMatch(/^Correct the command in Deployment web, or use an image that has the program/);
  });
});

describe('a pod that does not start', () => {
  it.each([
    [
      'failed to resolve reference "docker.io/library/web:1": docker.io/library/web:1: not found',
      'its image does not exist',
    ],
    ['pull access denied, repository does not exist or may require authorization', 'the registry refuses its image'],
    ['429 Too Many Requests - Server message: toomanyrequests', 'the registry limits its pulls'],
    ['no match for platform in manifest: not found', 'its image is for another architecture'],
    ['dial tcp: lookup ghcr.io: no such host', 'its image cannot be pulled'],
  ])('is explained by the failed pull: %s', (error, brief) => {
    const events = [
      event('Failed', `Failed to pull image "web:1": ${error}`),
      event('Failed', 'Error: ErrImagePull', 60),
    ];
    const cause = explain({ container: waiting('ImagePullBackOff', 'Back-off pulling image "web:1"') }, { events });
    expect(cause.brief).toBe(brief);
    expect(cause.rows[0]).toBe('image: web:1');
    expect(cause.next).toMatch(/Deployment web|registry/);
    expect(commandsOf(cause)).toBe('kubectl describe pod -n apps web-1');
    expect(cause.rows[1]).toBe(
      `error: ${error.replace('failed to resolve reference "docker.io/library/web:1": ', '')}`,
    );
  });

  it.each([
    ['secret "db" not found', 'a Secret is missing', 'missing: Secret apps/db'],
    ['configmap "settings" not found', 'a ConfigMap is missing', 'missing: ConfigMap apps/settings'],
    [
      "couldn't find key password in Secret apps/db",
      'a key is missing in its Secret',
      'missing: the key password in Secret apps/db',
    ],
  ])('names what is missing in: %s', (message, brief, row) => {
    const cause = explain({ container: waiting('CreateContainerConfigError', message) });
    expect(cause.brief).toBe(brief);
    expect(cause.rows[0]).toBe(row);
  });

  it.each([
    ['ErrImagePull', 'web:1: not found', 'error: web:1: not found'],
    ['InvalidImageName', '', 'error: InvalidImageName'],
  ])('is explained by its status %s if there is no event', (reason, message, row) => {
    const cause = explain({ container: waiting(reason, message) });
    expect([cause.brief, cause.rows[1]]).toEqual(['its image does not exist', row]);
  });

  it.each([
    ['configmap "settings" not found', 'kubectl get configmap -n apps'],
    ["couldn't find key password in Secret apps/db", 'kubectl describe secret -n apps db'],
  ])('gets the command that shows what exists: %s', (message, run) => {
    expect(commandsOf(explain({ container: waiting('CreateContainerConfigError', message) }))).toBe(run);
  });

  it('is explained by its sandbox, and not by another event', () => {
    const events = [
      event('FailedCreatePodSandBox', 'failed to setup network', 50),
      event('DNSConfigForming', 'limits'),
    ];
    const cause = explain({ container: waiting('ContainerCreating') }, { events });
    expect([cause.brief, cause.rows[0]]).toEqual(['its pod cannot start', 'error: failed to setup network']);
  });

  it('is explained by the runtime’s error if its container cannot be created', () => {
    const cause = explain({ container: waiting('CreateContainerError', 'failed to generate spec') });
    expect([cause.brief, cause.rows[0]]).toEqual(['its container cannot start', 'error: failed to generate spec']);
  });

  it('names a Secret that it cannot mount', () => {
    const events = [event('FailedMount', 'MountVolume.SetUp failed for volume "tls" : secret "web-tls" not found')];
    expect(explain({ container: waiting('ContainerCreating') }, { events }).rows[0]).toBe(
      'missing: Secret apps/web-tls',
    );
  });

  it('names the claim of a volume that does not mount, and prefers the error to the timeout', () => {
    const events = [
      event(
        'FailedAttachVolume',
        'Multi-Attach error for volume "pvc-5d1c" Volume is already used by pod(s) web-0',
        50,
      ),
      event(
        'FailedMount',
        'Unable to attach or mount volumes: unmounted volumes=[data]: timed out waiting for the condition',
      ),
    ];
    const cause = explain({ spec: withClaim, container: waiting('ContainerCreating') }, { events, claims: [claim] });
    expect(cause.brief).toBe('its volume does not mount');
    expect(cause.rows[1]).toBe(
      'error: Multi-Attach error for volume "web-data" Volume is already used by pod(s) web-0',
    );
    expect(cause.next).toMatch(/^Stop the pod that still uses the volume/);
  });

  it('ignores the events of an earlier pod with its name', () => {
    const events = [event('FailedMount', 'secret "web-tls" not found', 10)];
    expect(explain({ createdAt: 30, container: waiting('ContainerCreating') }, { events }).brief).toBeNull();
  });

  const unscheduled = (message: string, spec = {}): PodParts => ({
    spec: { nodeName: '', ...spec },
    status: {
      phase: 'Pending',
      conditions: [{ type: 'PodScheduled', status: 'False', message }],
      containerStatuses: [],
    },
  });

  it('quotes the scheduler if no node fits', () => {
    const cause = explain(
      unscheduled('0/3 nodes are available: 3 Insufficient cpu. preemption: 0/3 nodes are available.'),
    );
    expect(cause.brief).toBe('no node fits its pod');
    expect(cause.rows).toEqual(['scheduler: 0/3 nodes are available: 3 Insufficient cpu', 'pod: web-1']);
    expect(cause.next).toMatch(/lower requests/);
  });

  describe('whose claim waits for its first consumer', () => {
    const verdict = 'running PreBind plugin "VolumeBinding": binding volumes: context deadline exceeded';

    it('is explained by its claim, though a node fits', () => {
      const cause = explain(unscheduled(verdict, withClaim));
      expect(cause.brief).toBe('its claim has no volume');
      expect(cause.rows[0]).toBe('claim: web-data');
      expect(cause.next).toMatch(/^Check that the provisioner of the claim’s StorageClass is running/);
    });

    it('quotes the provisioner’s error rather than the scheduler’s timeout', () => {
      const error = 'failed to provision volume with StorageClass "zfs": pool tank is not imported';
      const events = [event('ProvisioningFailed', error, 59, 'PersistentVolumeClaim/web-data')];
      expect(explain(unscheduled(verdict, withClaim), { events }).rows[1]).toBe(`error: ${error}`);
    });
  });

  it.each([
    ['1.32', 'had volume node affinity conflict'],
    ['1.34', "didn't match PersistentVolume's node affinity"],
  ])('is explained by a volume on another node, in the words of Kubernetes %s', (_, reason) => {
    const verdict = `0/3 nodes are available: 1 node(s) were unschedulable, 2 node(s) ${reason}.`;
    expect(explain(unscheduled(verdict, withClaim)).next).toMatch(
      /^The pod’s volume is tied to a node that the pod cannot use/,
    );
  });

  it('quotes the provisioner if its claim is unbound', () => {
    const events = [
      event('ProvisioningFailed', 'storageclass.storage.k8s.io "fast" not found', 59, 'PersistentVolumeClaim/web-data'),
    ];
    const cause = explain(unscheduled('pod has unbound immediate PersistentVolumeClaims', withClaim), { events });
    expect(cause.brief).toBe('its claim has no volume');
    expect(cause.rows.slice(0, 2)).toEqual(['claim: web-data', 'error: storageclass.storage.k8s.io "fast" not found']);
    expect(cause.next).toMatch(/^Create the StorageClass/);
  });

  it.each([
    [
      'Usage of EmptyDir volume "cache" exceeds the limit "1Gi".',
      /^Raise the storage limit in Deployment web/,
      'it exceeds its storage limit',
    ],
    ['The node was low on resource: memory.', /^Free what intel lacks/, 'its pod was evicted'],
  ])('is explained by the eviction before it: %s', (message, advice, brief) => {
    const evicted = { name: 'web-0', status: { phase: 'Failed', reason: 'Evicted', message } };
    const cause = explain([evicted, unscheduled('0/3 nodes are available: 1 node(s) had untolerated taint(s)')]);
    expect(cause.brief).toBe(brief);
    expect(cause.rows[0]).toBe(`kubelet: Evicted, ${message}`);
    expect(cause.next).toMatch(advice);
  });

  it('is explained by its controller’s error if it cannot be created', () => {
    const events = [
      event(
        'FailedCreate',
        'Error creating: pods "web-x" is forbidden: exceeded quota: small',
        59,
        'ReplicaSet/web-abc',
      ),
    ];
    const cause = explain([], { events });
    expect(cause.brief).toBe('its pods cannot be created');
    expect(cause.rows).toEqual([expect.stringMatching(/^error: .*exceeded quota/)]);
    expect(cause.next).toMatch(/ResourceQuota/);
    expect(commandsOf(cause)).toBe('kubectl describe deployment -n apps web');
  });

  it('is not blamed on an old error of its controller, once the pod exists', () => {
    const events = [event('FailedCreate', 'exceeded quota: small', 59, 'ReplicaSet/web-abc')];
    expect(explain({ container: waiting('ContainerCreating') }, { events }).brief).toBeNull();
  });
});

describe('the evidence for an application', () => {
  const mountFails = (message: string, lastAt = 59) => event('FailedMount', message, lastAt);
  const starting = { container: waiting('ContainerCreating') };
  const podRow = (cause: { rows: string[] }) => cause.rows.at(-1);

  it('comes from a pod in a crash loop, then from one with a failing container, and never from a ready one', () => {
    const pulling = { name: 'web-2', container: waiting('ErrImagePull') };
    const ready = { name: 'web-0', container: { ready: true, restartCount: 1, lastState: exited(1) } };
    expect(podRow(explain([starting, pulling, { name: 'web-3', container: crashing(1) }]))).toContain('web-3');
    expect(podRow(explain([starting, pulling]))).toContain('web-2');
    const conditions = [{ type: 'Ready', status: 'True' }];
    const recorder = record([{ ...ready, status: { conditions } }, starting]);
    recorder.setOwner('Deployment apps/web', {
      id: 'Deployment apps/web',
      wanted: 2,
      isRollingOut: false,
      problem: null,
    });
    expect(podRow(explain([], {}, recorder))).toContain('web-1');
  });

  it('comes from the pod that crashed last, while all are ready between crashes', () => {
    const [app] = record([{}]).settle(minutes(60)).values();
    const crashedAt = (name: string, at: number) => ({ ...pod({ name }), crash: { at } });
    const pods = [crashedAt('web-1', 2), pod({ name: 'web-4' }), crashedAt('web-2', 9), crashedAt('web-3', 5)];
    const between = { ...app, trouble: 'between crashes', pods } as unknown as Application;
    expect(findFailingPod(between)?.id).toBe('apps/web-2');
  });

  it('is the latest event, wherever it is listed', () => {
    const events = [mountFails('second', 55), mountFails('third', 58), mountFails('first', 50)];
    expect(explain(starting, { events }).rows[0]).toBe('error: third');
  });

  it('includes an event from up to a minute before the pod, because the clocks may differ', () => {
    expect(explain({ ...starting, createdAt: 30 }, { events: [mountFails('early', 29)] }).rows[0]).toBe('error: early');
  });

  it('omits the events of a pod with the same name in another namespace', () => {
    expect(explain(starting, { events: [{ ...mountFails('elsewhere'), namespace: 'media' }] }).brief).toBeNull();
  });

  it('omits a missing Secret that another kind of event mentions', () => {
    const events = [event('FailedToRetrieveImagePullSecret', 'secret "pull" not found')];
    expect(explain(starting, { events }).brief).toBeNull();
  });

  it('names only the claims that the pod mounts', () => {
    const other = { ...claim, id: 'apps/other', volume: 'pvc-77aa' };
    const events = [mountFails('"pvc-77aa" and "pvc-5d1c" are busy')];
    const rowOf = (spec: object) => explain({ ...starting, spec }, { events, claims: [other, claim] }).rows.at(-2);
    const second = { name: 'cache', persistentVolumeClaim: { claimName: 'web-cache' } };
    expect(rowOf({ volumes: [...withClaim.volumes, second] })).toBe('error: "pvc-77aa" and "web-data" are busy');
    expect(rowOf({})).toBe('error: "pvc-77aa" and "pvc-5d1c" are busy');
  });
});

describe('a running pod that is not ready', () => {
  it.each(['Readiness', 'Startup'])('is explained by its %s probe', (probe) => {
    const cause = explain({ container: {} }, { events: [event('Unhealthy', `${probe} probe failed: timeout`)] });
    expect(cause.brief).toBe(`its ${probe.toLowerCase()} probe fails`);
    expect(cause.rows[0]).toBe(`probe: ${probe} probe failed: timeout`);
    expect(commandsOf(cause)).toBe('kubectl logs -n apps web-1 -c main');
  });

  it('points at its current log if no event says why', () => {
    expect(explain({ container: {} })).toMatchObject({
      brief: null,
      steps: printedAs('kubectl logs -n apps web-1 -c main'),
    });
  });

  it('is explained by its last exit if it has just been restarted', () => {
    const cause = explain({ container: { restartCount: 4, lastState: exited(127) } });
    expect(cause.brief).toBe('its command is not found');
  });
});

describe('a new image that no revision tells of', () => {
  const updated = { name: 'web-2', image: 'web:2', createdAt: 30, container: crashing(1) };

  it('is the cause if nothing else is known, whichever pod is listed first', () => {
    for (const pods of [
      [{}, updated],
      [updated, {}],
    ]) {
      const cause = explain(pods);
      expect(cause.brief).toBe('its new image fails');
      expect(cause.rows[0]).toBe('changed: image 1 → 2');
      expect(cause.next).toBe('Go back to 1 in Deployment web.');
      expect(commandsOf(cause)).toBe('kubectl set image -n apps deployment/web main=web:1');
    }
  });

  it('is only mentioned beside a known cause', () => {
    const cause = explain([{}, { ...updated, image: 'ghcr.io/web:2', container: crashing(137, 'OOMKilled') }]);
    expect(cause.brief).toBe('it hits its memory limit');
    expect(cause.next).toMatch(/^Raise .* Or go back to web:1 in Deployment web\.$/);
  });

  it('is the first remedy for an error that it may have caused', () => {
    const cause = explain([{}, { ...updated, container: crashing(1, 'Error', 'permission denied') }]);
    expect(cause.next).toMatch(/^Go back to 1 .* To keep the change, check the securityContext/);
  });

  it('is blamed if it failed within a few minutes', () => {
    expect(explain([{}, { ...updated, changedAt: 39 }]).brief).toBe('its new image fails');
  });

  it('is not blamed if it worked for a while', () => {
    expect(explain([{}, { ...updated, changedAt: 50 }]).brief).toBeNull();
  });

  it('is not blamed if the old one fails too', () => {
    const recorder = record([{}, updated, { container: crashing(1) }]);
    expect(explain([], {}, recorder).brief).toBeNull();
  });
});

describe('a CronJob whose run has failed', () => {
  const jobPod = {
    name: 'backup-7-x',
    owner: { apiVersion: 'batch/v1', kind: 'Job', name: 'backup-7', controller: true },
    status: { phase: 'Failed' },
    container: { state: exited(137, 'OOMKilled') },
  };
  function explainRun(failure: string, pods: readonly PodParts[]) {
    const recorder = record([{}, ...pods]);
    recorder.cronJobs.put({
      id: 'CronJob apps/backup',
      uid: 'b',
      isSuspended: false,
      succeededAt: 0,
      endedRunScheduledAt: 0,
    });
    recorder.cronJobs.putRun({ name: 'backup-7', cronJobUid: 'b', createdAt: start, endedAt: minutes(59), failure });
    return explain([], {}, recorder);
  }

  it('is explained by its last pod', () => {
    const cause = explainRun('BackoffLimitExceeded', [jobPod]);
    expect(cause.brief).toBe('it hits its memory limit');
    expect(cause.rows[1]).toBe('Job: backup-7: BackoffLimitExceeded');
    expect(cause.next).toContain('CronJob backup');
  });

  it('is explained by its deadline, at which its pod is killed', () => {
    expect(explainRun('DeadlineExceeded', [jobPod])).toMatchObject({
      brief: 'its last run timed out',
      steps: printedAs('kubectl describe cronjob -n apps backup'),
    });
  });

  it('points at the log of its failed pod, which has no previous one', () => {
    const run = commandsOf(explainRun('BackoffLimitExceeded', [{ ...jobPod, container: { state: exited(1) } }]));
    expect(run).toBe('kubectl logs -n apps backup-7-x -c main');
  });

  it('is to be run again if its pods are gone', () => {
    expect(commandsOf(explainRun('BackoffLimitExceeded', []))).toBe(
      'kubectl create job -n apps --from=cronjob/backup backup-manual',
    );
  });
});

describe('a full volume', () => {
  function describeFull(volume: string, claims = [claim], apps = record([{ spec: withClaim }]).settle(start)) {
    const paths = [
      '/var/lib/kubelet/plugins/kubernetes.io/csi/x/globalmount',
      `/var/lib/kubelet/pods/uid-web-1/volumes/kubernetes.io~${volume}`,
    ];
    const finding = completeFinding({ name: 'disk-full', ...describePodVolume(paths, '100 % used') });
    return withVolumeOwners([finding], apps, toAppFacts({ claims }))[0];
  }

  it('is named by its application and its claim', () => {
    expect(describeFull('csi/pvc-5d1c/mount')).toMatchObject({
      text: 'the volume of web is full: 100 % used',
      evidence: [{ label: 'claim', text: 'apps/web-data (zfs)' }],
      next: 'Enlarge the claim, where you keep its manifest. Its StorageClass allows that.',
      pods: ['apps/web-1'],
    });
  });

  it('is not to be enlarged if its class forbids that', () => {
    expect(describeFull('csi/pvc-5d1c/mount', [{ ...claim, canExpand: false }])?.next).toMatch(
      /does not allow expansion/,
    );
  });

  it('is named by the pod’s claims while those are unread', () => {
    expect(describeFull('csi/pvc-5d1c/mount', [])).toMatchObject({
      evidence: [{ label: 'claim', text: 'apps/web-data' }],
      next: 'Enlarge the claim, where you keep its manifest.',
    });
  });

  it('has a sizeLimit instead of a claim if it is an emptyDir', () => {
    expect(describeFull('empty-dir/cache')?.evidence).toEqual([{ kind: 'object', label: 'emptyDir', text: 'cache' }]);
    expect(describeFull('empty-dir/cache')?.next).toMatch(/^Raise the sizeLimit of the emptyDir in Deployment web/);
  });

  it('is named by the one of the pod’s claims that it belongs to', () => {
    const volumes = [{ name: 'cache', persistentVolumeClaim: { claimName: 'web-cache' } }, ...withClaim.volumes];
    const apps = record([{ name: 'web-0' }, { spec: { volumes } }]).settle(start);
    const claims = [
      { ...claim, id: 'apps/web-cache', volume: 'pvc-77aa' },
      { ...claim, storageClass: '' },
    ];
    expect(describeFull('csi/pvc-5d1c/mount', claims, apps)).toMatchObject({
      evidence: [{ label: 'claim', text: 'apps/web-data' }],
      pods: ['apps/web-1'],
    });
  });

  it('is not given to an application whose pods do not mount it', () => {
    const apps = record([{ name: 'web-0' }]).settle(start);
    expect(describeFull('csi/pvc-5d1c/mount', [claim], apps)?.pods).toBeUndefined();
  });

  it('has no command if its mount point does not name it', () => {
    const described = describePodVolume(['/var/lib/kubelet/plugins/x/globalmount'], '100 % used');
    expect(Object.keys(described)).toEqual(['text', 'next']);
  });

  it('gets the command that finds its claim if the applications are unknown', () => {
    expect(describeFull('csi/pvc-5d1c/mount', [], new Map())).toMatchObject({
      text: 'a pod’s volume is full: 100 % used',
      steps: printedAs('kubectl get pv pvc-5d1c'),
    });
  });
});

it.each([
  [59, false],
  [58, true],
])('a rollout whose pod has been refused since minute %i is stuck at minute 60: %s', (createdAt, isStuck) => {
  const refused = { name: 'web-2', createdAt, container: waiting('CreateContainerConfigError', 'has runAsNonRoot') };
  expect(record([{}, refused]).settle(minutes(60)).get('Deployment apps/web')?.hasProblem).toBe(isStuck);
});
