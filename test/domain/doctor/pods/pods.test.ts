import { describe, expect, it } from 'vitest';
import type { KubernetesMachine } from '../../../../source/domain/cluster/inventory/kubernetes-nodes.ts';
import { outOfMemoryCure } from '../../../../source/domain/doctor/remedies/error-cures.ts';
import { summarizeContainerStates } from '../../../../source/domain/tabs/container-status.ts';
import type { PodWarning } from '../../../../source/domain/tabs/pods.ts';
import { machineSchema } from '../../../../source/kubernetes/client/schemas.ts';
import { clusterOf, homelabNodes } from '../../../helpers/cluster.ts';
import { addresses } from '../../../helpers/doctor.ts';
import { ago, causesOf, every, minute, noticesOf } from '../../../helpers/doctor-findings.ts';
import { ok } from '../../../helpers/nodes.ts';

describe('pods', () => {
  const about = (name: string) => ({ namespace: 'apps', object: `Pod/${name}`, reason: '', message: '' });
  const pod = (name: string, own: object, at = ago(20)): PodWarning => ({
    ...about(name),
    at,
    pod: { id: `apps/${name}`, node: 'ryzen', isReady: false, restarts: 0, ...own },
  });
  const crashes = { restarts: 8, lastExit: { container: '', code: 1, ranMs: 1000 } };

  /** Without the problems of single applications. */
  const textsOf = (...warnings: PodWarning[]) =>
    causesOf({ warnings: ok(warnings), muted: ['application'] }).map(({ text }) => text);

  it('of an application are a problem once they have run for 5 minutes without becoming ready', () => {
    const upFor = (minutes: number) =>
      causesOf({ warnings: ok([pod('web', { running: { container: '', since: ago(minutes) } })]) });
    expect(upFor(6)).toMatchObject([{ name: 'application', text: 'pod apps/web on ryzen is not ready' }]);
    expect(upFor(2)).toEqual([]);
  });

  it('of a DaemonSet whose container cannot be created are listed once', () => {
    const waiting = 'CreateContainerError: failed to mkdir "/etc/apt": read-only file system';
    const stuck = (name: string) => ({ ...pod(name, { waiting }), reason: 'CreateContainerError' });
    const textsFor = (warning: PodWarning) => causesOf({ warnings: ok([warning]) }).map(({ text }) => text);
    expect(textsFor({ ...stuck('agent-x7k2p'), isDaemon: true })).toEqual(['agent is not ready']);
    expect(textsFor(stuck('web'))).toEqual(['pod apps/web on ryzen is stuck starting']);
  });

  it('of a DaemonSet that get no volume are listed once, unless the fault is their own', () => {
    const waits = { ...pod('agent-x7k2p', { waiting: 'ContainerCreating' }), reason: 'ContainerCreating' };
    const textsFor = (message: string) => {
      const event = { ...about('agent-x7k2p'), reason: 'FailedMount', message, at: ago(20), lastAt: ago(1) };
      return causesOf({ warnings: ok([{ ...waits, isDaemon: true }, event]) }).map(({ text }) => text);
    };
    expect(textsFor('driver name driver.longhorn.io not found')).toEqual([
      'pod apps/agent-x7k2p on ryzen is stuck starting: FailedMount',
    ]);
    expect(textsFor('secret "login" not found')).toEqual(['agent is not ready']);
  });

  it('that crash are listed before those that are only not ready', () => {
    const waits = pod('web', { running: { container: '', since: ago(20) } });
    expect(causesOf({ warnings: ok([waits, pod('db', crashes)]) })[0]?.text).toContain('apps/db');
  });

  it('that crash are a problem of the cluster only if several applications do', () => {
    expect(textsOf(...['web-0', 'web-1', 'web-2'].map((name) => pod(name, crashes)))).toEqual([]);
    expect(textsOf(...['web', 'db', 'mail'].map((name) => pod(name, crashes)))).toEqual([
      '3 pods on ryzen are crashing',
    ]);
  });

  it('that crash in the runtime of an extension are a problem on their own', () => {
    expect(textsOf(pod('web', { ...crashes, runtimeClass: 'kata' }))).toEqual(['pod apps/web on ryzen is crashing']);
  });

  it('that have ended and are not started again are a problem, and a job that gave up is a notice', () => {
    const ended = pod('web', { lastExit: { container: '', code: 255 } });
    const job = {
      ...about('x'),
      object: 'Job/backup',
      reason: 'BackoffLimitExceeded',
      at: ago(9),
      lastAt: ago(9),
    };
    expect(causesOf({ warnings: ok([ended, job]) }).map(({ text }) => text)).toEqual([
      'pod apps/web on ryzen is not ready',
    ]);
    expect(noticesOf({ warnings: ok([job]) })).toMatchObject([{ text: 'job apps/backup has failed' }]);
  });

  it('in system namespaces that have completed successfully are not a problem', () => {
    expect(textsOf(pod('x', { id: 'rook-ceph/prepare', lastExit: { container: '', code: 0 } }))).toEqual([]);
  });

  it('that the runtime cannot start are a problem on their own, unless their program is missing', () => {
    const refused = (startError: string) =>
      textsOf(pod('web', { restarts: 8, lastExit: { ...crashes.lastExit, startError } }));
    expect(refused('error running createContainer hook #0')).toHaveLength(1);
    expect(refused('exec: "serve": executable file not found in $PATH')).toEqual([]);
  });

  it('of a DaemonSet, or that find no device, are a problem on their own', () => {
    expect(textsOf({ ...pod('agent', crashes), isDaemon: true })).toEqual(['agent keeps crashing']);
    const lacks = (what: string) => {
      const message = `0/3 nodes are available: 3 Insufficient ${what}.`;
      return textsOf({ ...about('web'), message, at: ago(20), held: { state: 'Pending', node: '' } }).length;
    };
    expect(['hugepages-2Mi', 'nvidia.com/gpu', 'memory'].map(lacks)).toEqual([1, 1, 0]);
  });

  it('that get no sandbox are quoted with their event, while they wait', () => {
    const event = {
      ...about('web'),
      reason: 'FailedCreatePodSandBox',
      message: 'no IP',
      at: 0,
      lastAt: ago(1),
    };
    const waiting = { waiting: 'ContainerCreating' };
    expect(causesOf({ warnings: ok([event, pod('web', waiting)]) })).toMatchObject([
      { name: 'pods', evidence: [{ text: 'apps/web: no IP' }] },
    ]);
    expect([...textsOf(event), ...textsOf(event, pod('web', waiting, ago(1)))]).toEqual([]);
  });

  it('of the CNI that get no sandbox are named, although they say that they are initializing', () => {
    const waits = pod('cilium-8zr4k', { id: 'kube-system/cilium-8zr4k', waiting: 'PodInitializing' });
    const event = { ...about('cilium-8zr4k'), reason: 'FailedCreatePodSandBox', message: '403', at: 0 };
    const warnings = ok([
      { ...waits, reason: 'PodInitializing' },
      { ...event, lastAt: ago(1) },
    ]);
    expect(causesOf({ warnings })[0]).toMatchObject({ name: 'network-pod', evidence: [{ text: '403' }] });
  });

  it.each(['Pending', 'Terminating'] as const)('stuck in %s are a problem only if there are several', (state) => {
    const held = (name: string) => ({ ...about(name), at: ago(20), held: { state, node: '' } });
    expect(textsOf(held('web'))).toEqual([]);
    expect(textsOf(held('web'), held('db'))).toEqual([`2 pods are stuck in ${state}`]);
  });

  it('in system namespaces are attributed to Pod Security only within the same namespace', () => {
    const refused = (namespace: string) => ({
      ...about('x'),
      namespace,
      message: 'violates PodSecurity',
      at: 0,
    });
    const waits = pod('deployer', { id: 'longhorn-system/deployer', running: { container: '', since: 0 } });
    expect(textsOf(refused('longhorn-system'), waits)).toHaveLength(1);
    expect(textsOf(refused('apps'), waits)).toHaveLength(2);
  });

  const endedWith = (reason: string) => ({
    restarts: 8,
    memoryLimitBytes: 128 * 2 ** 20,
    ...summarizeContainerStates([{ lastState: { terminated: { exitCode: 137, reason } } }]),
  });

  it.each([{}, { isDaemon: true } as const])('that were OOMKilled have that as their cause (%o)', (more) => {
    const find = (reason: string) => causesOf({ warnings: ok([{ ...pod('web', endedWith(reason)), ...more }]) })[0];
    expect(find('OOMKilled')?.next).toBe(outOfMemoryCure);
    expect(find('OOMKilled')?.evidence?.[0]?.text).toMatch(/OOMKilled.*memory limit 128/);
    expect(find('OOMKilled')?.isCauseUnknown).toBeUndefined();
    expect(find('Error')?.isCauseUnknown).toBe(true);
  });

  it('that were OOMKilled are listed apart from those that crash for another reason', () => {
    const found = causesOf({ warnings: ok([pod('db', crashes), pod('web', endedWith('OOMKilled'))]) });
    expect(found.map(({ text }) => text).sort()).toEqual([
      'pod apps/db on ryzen is crashing',
      'pod apps/web on ryzen is crashing: OOMKilled',
    ]);
  });

  it('that never started are explained by their status', () => {
    const terminated = { exitCode: 128, reason: 'StartError', message: 'unable to apply caps' };
    const own = {
      id: 'kube-system/cilium-7cb21',
      restarts: 8,
      ...summarizeContainerStates([{ lastState: { terminated } }]),
    };
    const [found] = causesOf({ warnings: ok([pod('cilium-7cb21', own)]) });
    expect(found?.evidence?.[0]?.text).toBe(terminated.message);
    expect(found?.evidenceLogs).toEqual([]);
  });

  it('of the control plane that restart often are a problem even while ready', () => {
    const upFor = (minutes: number) => {
      const scheduler = {
        id: 'kube-system/kube-scheduler-ryzen',
        phase: 'Running',
        isReady: true,
        unmet: [],
      };
      const lastExit = { container: '', code: 1, ranMs: 5 * minute };
      const running = { container: '', since: ago(minutes) };
      const staticPods = [{ ...scheduler, images: [], restarts: 40, lastExit, running }];
      return causesOf({ read: { ryzen: { staticPods } } });
    };
    expect(upFor(8)).toMatchObject([{ key: 'static-pod:kube-scheduler' }]);
    expect(upFor(60)).toEqual([]);
  });
});

describe('Node objects', () => {
  const namesOf = (machine: KubernetesMachine) =>
    causesOf({ cluster: { ...clusterOf(homelabNodes), kubernetesNodes: ok([machine]) } }).map(({ key }) => key);

  it('show pressure on a node that is Ready', () => {
    const conditions = ['Ready', 'DiskPressure', 'SomethingGood'].map((type) => ({ type, status: 'True' }));
    const status = { conditions, addresses: [{ type: 'InternalIP', address: addresses.ryzen }] };
    expect(namesOf(machineSchema.parse({ metadata: { name: 'ryzen' }, status }))).toEqual([
      'node-condition:DiskPressure',
    ]);
  });

  it('show a machine that discovery has forgotten', () => {
    const lost = { name: 'w9', role: 'worker', ready: false, addresses: [], changedAt: ago(90) } as const;
    expect(namesOf(lost)).toEqual(['lost-node:w9']);
  });

  it('show a machine that keeps rebooting cleanly as a notice', () => {
    const event = { namespace: '', object: 'Node/ryzen', reason: 'Rebooted' };
    const rebooted = (count: number) =>
      noticesOf({ warnings: ok(every(6, count).map((at) => ({ ...event, message: `${at}`, at: ago(at) }))) });
    expect(rebooted(4)).toMatchObject([{ name: 'reboots', severity: 'notice' }]);
    expect(rebooted(2)).toEqual([]);
  });
});
