import { describe, expect, it } from 'vitest';
import type { PodWarning } from '../../../source/domain/tabs/pods.ts';
import { selectLogsToRead } from '../../../source/state/doctor/select-diagnosis.ts';
import { commandsOf } from '../../helpers/advice.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { addresses, type Case, doctorInput } from '../../helpers/doctor.ts';
import { ago, causesOf, every, iso, noticesOf, talos } from '../../helpers/doctor-findings.ts';
import { pastChange } from '../../helpers/history.ts';
import { homelabNode, ok } from '../../helpers/nodes.ts';

const skipped = 'node IP skipped, please use .machine.kubelet.nodeIP';
const warning = (at: number): string => talos(at, `${skipped} {"controller": "k8s.NodeIPController"}`);

describe('the logs of a node that looks healthy', () => {
  const kubelet = { id: 'kubelet', state: 'Running', health: 'OK', message: '', changedAt: ago(1) } as const;
  const cluster = clusterOf([homelabNode('ryzen', { services: [kubelet] }), ...homelabNodes.slice(1)]);
  const stopped = (times: number[]) => {
    const stop = 'service[kubelet](Finished): Service finished successfully';
    const kernelLog = times.flatMap((at) => [warning(at + 0.05), talos(at, stop)]);
    return causesOf({ cluster, read: { ryzen: { kernelLog } } });
  };

  it('show a service that keeps restarting without an error', () => {
    const [found] = stopped(every(1, 6));
    expect(found).toMatchObject({ key: 'service:kubelet', hasFailed: true, since: ago(6) });
    expect([...stopped(every(1, 3)), ...stopped(every(1, 6, 20))]).toEqual([]);
  });

  it('do not count requested restarts', () => {
    const restarts = (request: string) => {
      const stop = 'service[kubelet](Finished): Service finished successfully';
      const kernelLog = every(1, 6).flatMap((at) => [talos(at + 0.05, request), talos(at, stop)]);
      return causesOf({ cluster, read: { ryzen: { kernelLog } } }).length;
    };
    expect(['apply config request: mode auto(no_reboot)', 'something else'].map(restarts)).toEqual([0, 1]);
    const kernelLog = every(1, 6).map((at) => talos(at, 'service[kubelet](Finished): Service finished'));
    const changes = every(1, 6).map((at) => pastChange(ago(at), addresses.ryzen, 'service kubelet restart'));
    expect(causesOf({ cluster, read: { ryzen: { kernelLog } }, changes })).toEqual([]);
  });

  it('show a health check that keeps failing, but not one that fails after each start', () => {
    const event = (at: number, text: string) => talos(at, `service[kubelet](Running): ${text}`);
    const failedAfter = (before: string, times: number[], listOf = noticesOf) => {
      const kernelLog = times.flatMap((at) => [event(at + 0.5, before), event(at, 'Health check failed: EOF')]);
      return listOf({ cluster, read: { ryzen: { kernelLog } } });
    };
    expect(failedAfter('Health check successful', every(9, 3))).toMatchObject([
      { key: 'service:kubelet', evidence: [{ text: 'Health check failed: EOF (3 times)' }] },
    ]);
    expect(failedAfter('Health check successful', every(9, 5), causesOf)).toMatchObject([
      { key: 'service:kubelet', severity: 'warning' },
    ]);
    expect(failedAfter('Health check successful', every(9, 2))).toEqual([]);
    expect(failedAfter('Started task kubelet', every(9, 3))).toEqual([]);
  });

  it('show time servers that stopped responding, although the clock counts as synchronised', () => {
    const failed = 'time query error {"controller": "time.SyncController", "error": "i/o timeout"}';
    const logged = (times: number[]) =>
      causesOf({ read: { ryzen: { kernelLog: times.map((at) => talos(at, failed)) } } });
    expect(logged(every(1, 10))).toMatchObject([
      { key: 'clock:servers', evidence: [{ text: 'time query error: i/o timeout' }] },
    ]);
    expect(logged(every(30, 10))).toEqual([]);
  });

  it('show DNS requests that keep failing', () => {
    const failed = 'error serving dns request {"component": "dns-resolve-cache", "error": "i/o timeout"}';
    const kernelLog = every(1, 10).map((at) => talos(at, failed));
    expect(noticesOf({ read: { ryzen: { kernelLog } } })).toMatchObject([{ name: 'dns' }]);
  });

  it('show a recent failure to pull the installer', () => {
    const failed = 'retrying error: failed to pull image "example.com/installer:v1.13.4": TLS handshake timeout';
    const logged = (at: number) => causesOf({ read: { ryzen: { kernelLog: [talos(at, failed)] } } });
    expect(logged(5)).toMatchObject([{ key: 'image:installer', evidence: [{ text: failed }] }]);
    expect(logged(40)).toEqual([]);
    const kernelLog = [talos(5, failed), talos(4, 'starting upgrade: installer_image=a')];
    expect(causesOf({ read: { ryzen: { kernelLog } } })).toEqual([]);
  });

  it('show a failed installer pull of any age while the machine is still installing', () => {
    const machineStatus = { stage: 'installing', ready: false, unmetConditions: [], bootMarker: iso(40) };
    const installing = clusterOf([homelabNode('ryzen', { machineStatus }), ...homelabNodes.slice(1)]);
    const kernelLog = [talos(39, 'retrying error: failed to pull image "example.com/installer:v1": no route')];
    expect(causesOf({ cluster: installing, read: { ryzen: { kernelLog } } })).toMatchObject([
      { key: 'image:installer', severity: 'bad' },
    ]);
  });

  it('show a sequence that failed although its task gave no reason', () => {
    const kernelLog = [
      'task stopAllPods (1/1): failed',
      'fatal sequencer error in "upgrade" sequence: task not found',
    ].map((text) => talos(1, text));
    expect(causesOf({ read: { ryzen: { kernelLog } } })).toMatchObject([
      { key: 'task:upgrade', text: expect.stringContaining('task not found') },
    ]);
  });

  it('show the error of a task, which real machines log on the next line', () => {
    const time = iso(1).slice(0, 19).replaceAll('-', '/').replace('T', ' ');
    const error = 'create operation not allowed outside of /var: "/etc/kubernetes/authn.yaml"';
    const lines = [
      `${time}.336498 [talos] task writeUserFiles (1/1): ${time} writeUserFiles failed, rebooting in 35 minutes. You can use talosctl apply-config or talosctl edit mc to fix the issues, error:`,
      error,
    ];
    expect(causesOf({ read: { ryzen: { 'serviceLog machined': lines } as never } })).toMatchObject([
      { text: `the Talos task writeUserFiles failed: ${error}` },
    ]);
  });

  it('show why the installer failed, which only machined logs', () => {
    const kernelLog = [talos(1, 'upgrade failed: exit_code=1')];
    const { cluster, viewState } = doctorInput({ read: { ryzen: { kernelLog } } });
    expect(selectLogsToRead(cluster, viewState, 0).map(({ name }) => name)).toEqual(['machined']);
    const message = JSON.stringify('Error: unsupported board: "rpi_4"\n');
    const line = `${iso(1.01)} INFO upgrade progress {"service": "lifecycle", "message": ${message}}`;
    expect(causesOf({ read: { ryzen: { kernelLog, 'serviceLog machined': [line] } as never } })).toMatchObject([
      { text: 'the Talos upgrade failed: unsupported board: "rpi_4"' },
    ]);
  });

  it('show the kernel error just before a failed upgrade', () => {
    const kernel = (at: number, text: string) => `kern: err: [${iso(at)}]: ${text}`;
    const reason = 'Firmware does not support SetVariableRT. Can not remount with rw';
    const kernelLog = [kernel(3, 'earlier'), kernel(1.05, reason), talos(1, 'upgrade failed: exit_code=1')];
    expect(causesOf({ read: { ryzen: { kernelLog } } })).toMatchObject([{ evidence: [{ text: reason }] }]);
  });

  it('show an ongoing flood of errors, but not a harmless or past one', () => {
    const logged = (msg: string, last: number) => {
      const etcdLog = every(0.5, 20, last).map((at) => JSON.stringify({ level: 'error', ts: iso(at), msg }));
      return noticesOf({ read: { ryzen: { etcdLog } } });
    };
    expect(logged('failed to purge', 1)).toMatchObject([{ evidence: [{ text: 'failed to purge' }] }]);
    expect([...logged('failed to purge', 8), ...logged('CPUAccounting not enabled', 1)]).toEqual([]);
  });

  it('are not quoted under the problem of an application, which they do not explain', () => {
    const etcdLog = every(0.5, 20).map((at) => JSON.stringify({ level: 'error', ts: iso(at), msg: 'failed to purge' }));
    const run = { namespace: 'a', object: 'Job/b', reason: 'BackoffLimitExceeded', message: 'gave up', at: ago(1) };
    const failing = { read: { ryzen: { etcdLog } }, warnings: ok([run, run, run]) };
    expect(noticesOf(failing)).toMatchObject([{ name: 'log-errors' }]);
    expect(causesOf(failing)).toMatchObject([{ name: 'application', evidence: [{ label: 'event' }] }]);
  });
});

describe('a running system pod', () => {
  const running = (id: string) => ({
    id,
    isInPod: true,
    status: 'CONTAINER_RUNNING',
    namespace: 'k8s.io',
    name: '',
    image: '',
    pid: 1,
  });
  const dns: string = 'kube-system/coredns-97b497d9-c5twl:coredns:0a1b';
  const own = 'media/web-0:web:2c3d';
  const timeout = (at: number, index: number): string =>
    `${iso(at)} stdout F [ERROR] plugin/errors: 2 ${'x'.repeat(index + 1)}.org. A: read udp: i/o timeout`;
  const logged = (times: number[]): Case => ({
    read: { ryzen: { pods: [running(own), running(dns)], [`containerLog ${dns}`]: times.map(timeout) } },
  });

  const podLogs = (wanted: Case, round: number) => {
    const { cluster, viewState: known } = doctorInput(wanted);
    return selectLogsToRead(cluster, known, round).flatMap(({ reading, name }) =>
      reading === 'containerLog' ? name : [],
    );
  };

  it('has its log read, unlike an application', () => {
    const { cluster, viewState: read } = doctorInput(logged([]));
    expect(selectLogsToRead(cluster, read, 0).map(({ name }) => name)).toEqual([dns]);
  });

  it('has its log read first on a node with a problem', () => {
    const other = 'kube-system/coredns-97b497d9-x7k2p:coredns:4e5f';
    const timeStatus = { synced: false, syncDisabled: false };
    const read = { ryzen: { pods: [running(dns)] }, m1mac: { pods: [running(other)], timeStatus } };
    expect(podLogs({ read }, 0)).toEqual([other, dns]);
  });

  it('has its log read on one replica, or on every node with a problem', () => {
    const proxy = (name: string) => `kube-system/kube-proxy-${name}:kube-proxy:4e5f`;
    const on = (name: string) => ({ pods: [running(proxy(name))] });
    const read = { ryzen: on('45m8m'), intel: on('n76rn'), m1mac: on('ntm6f') };
    expect(podLogs({ read }, 0)).toEqual([proxy('45m8m')]);

    const timeStatus = { synced: false, syncDisabled: false };
    const ill = { ...read, intel: { ...read.intel, timeStatus }, m1mac: { ...read.m1mac, timeStatus } };
    expect(podLogs({ read: ill }, 0)).toEqual([proxy('n76rn'), proxy('ntm6f')]);
  });

  it('of the control plane is not blamed for repeating why pods are stuck', () => {
    const scheduler = 'kube-system/kube-scheduler-ryzen:kube-scheduler:6a7b';
    const read = {
      ryzen: { pods: [running(scheduler)], [`containerLog ${scheduler}`]: every(0.5, 20).map(timeout) },
    };
    const held = { state: 'Pending', node: '' } as const;
    const pod = (name: string) => ({
      namespace: 'a',
      object: `Pod/${name}`,
      reason: '',
      message: '',
      at: 0,
      held,
    });
    const namesOf = (...pods: PodWarning[]) =>
      [causesOf, noticesOf].flatMap((listOf) => listOf({ read, warnings: ok(pods) })).map(({ name }) => name);
    expect([namesOf(), namesOf(pod('web'), pod('db'))]).toEqual([['log-errors'], ['pods']]);
  });

  it('is reported as the cause of a crashing CNI if it is kube-proxy and logs errors', () => {
    const proxy = 'kube-system/kube-proxy-v4vzh:kube-proxy:8c9d';
    const lastExit = { container: '', code: 1, ranMs: 1000 };
    const pod = { id: 'kube-system/calico-node-wkcdw', node: 'ryzen', isReady: false, restarts: 8, lastExit };
    const warnings = ok([{ namespace: '', object: 'Pod/x', reason: '', message: '', at: ago(20), pod }]);
    const read = {
      ryzen: { pods: [running(proxy)], [`containerLog ${proxy}`]: every(0.5, 20).map(timeout) },
    };
    expect(causesOf({ read, warnings })).toMatchObject([{ key: 'log-errors:kube-proxy' }]);
  });

  it('is a notice while its errors keep coming, whichever host they name', () => {
    expect(noticesOf(logged(every(0.5, 20)))).toMatchObject([
      { key: 'log-errors:coredns', evidence: [{ text: expect.stringContaining('i/o timeout') }] },
    ]);
    expect([...noticesOf(logged(every(0.5, 4))), ...noticesOf(logged(every(0.5, 20, 9)))]).toEqual([]);
  });

  it('is a notice after five repeats of an error, unless they are five minutes apart', () => {
    const series = [every(0.6, 5), every(4, 5), every(1, 4), every(5, 12)];
    expect(series.map((times) => noticesOf(logged(times)).length)).toEqual([1, 1, 0, 0]);
  });

  it('has its errors ignored only while a control plane reboots', () => {
    const bootedAgo = (minutes: number) => {
      const machineStatus = { stage: 'running', ready: true, unmetConditions: [], bootMarker: iso(minutes) };
      const cluster = clusterOf([...homelabNodes.slice(0, 2), homelabNode('m1mac', { machineStatus })]);
      return noticesOf({ ...logged(every(0.5, 20)), cluster }).length;
    };
    expect([4, 6, 8].map(bootedAgo)).toEqual([0, 0, 1]);
  });

  it('is a notice after a minute if its errors come fast', () => {
    expect(noticesOf(logged(every(0.03, 30, 0)))).toMatchObject([
      { key: 'log-errors:coredns', source: { reading: 'containerLog', argument: expect.stringContaining('coredns') } },
    ]);
    expect(noticesOf(logged(every(0.01, 30, 0)))).toEqual([]);
  });
});

it('a closed volume is a problem unless the node is rebooting', () => {
  const keysAt = (stage: string) => {
    const machineStatus = { stage, ready: true, unmetConditions: [], bootMarker: iso(900) };
    const cluster = clusterOf([homelabNode('ryzen', { machineStatus }), ...homelabNodes.slice(1)]);
    const volumes = [{ name: 'u-data', phase: 'closed', error: null }] as never;
    return causesOf({ cluster, read: { ryzen: { volumes } } }).map(({ key }) => key);
  };
  expect(keysAt('running')).toContain('volume:u-data');
  expect(keysAt('rebooting')).not.toContain('volume:u-data');
});

it('a warning event is a problem while Kubernetes keeps repeating it', () => {
  const event = { namespace: 'a', object: 'PersistentVolumeClaim/db', reason: 'ProvisioningFailed' };
  const warned = (first: number, last: number) =>
    causesOf({ warnings: ok([{ ...event, message: 'no space', at: ago(first), lastAt: ago(last) }]) });
  expect(warned(30, 2)).toMatchObject([{ key: 'events:ProvisioningFailed' }]);
  expect([...warned(3, 2), ...warned(50, 20)]).toEqual([]);
  const other = { ...event, object: 'ExternalSecret/db', message: 'denied', at: ago(30), lastAt: ago(2) };
  expect(noticesOf({ warnings: ok([other]) })).toMatchObject([{ name: 'events' }]);
  const message = 'admission webhook "policy.example.com" denied the request';
  const denied = { ...other, object: 'ReplicaSet/web', reason: 'FailedCreate', message };
  expect(causesOf({ warnings: ok([denied]) })).toMatchObject([{ key: 'events:FailedCreate' }]);
});

it('a single reboot is a notice if the machine had to recover its file system before the kubelet started', () => {
  const rebooted = { namespace: '', object: 'Node/ryzen', reason: 'Rebooted', message: 'a', at: ago(10) };
  const recoveredAt = (at: number) => {
    const kernelLog = [`kern: notice: [${iso(at)}]: XFS (vda4): Starting recovery (logdev: internal)`];
    return noticesOf({ read: { ryzen: { kernelLog } }, warnings: ok([rebooted]) }).map(({ text }) => text);
  };
  expect([recoveredAt(10.5), recoveredAt(9)]).toEqual([['stopped unexpectedly in the last hour'], []]);
});

it('a "no space left" mount error points to fs.mount-max, not to a full disk', () => {
  const message = 'error mounting "/var/mnt/a" to rootfs: flags=MS_BIND: no space left on device';
  const service = { id: 'kubelet', state: 'Failed', health: '?', message, changedAt: ago(9) } as const;
  const cluster = clusterOf([homelabNode('ryzen', { services: [service] }), ...homelabNodes.slice(1)]);
  expect(causesOf({ cluster })[0]?.next).toContain('fs.mount-max');
});

it('an XFS log that cannot be replayed needs a repair, not a reboot', () => {
  const kernelLog = [`kern: warning: [${iso(5)}]: XFS (sda4): log mount/recovery failed: error -117`];
  expect(causesOf({ read: { ryzen: { kernelLog } } })[0]?.next).toContain('Talos tries a repair');
});

it('a system pod whose containers have exited is a problem, unless its node was drained', () => {
  const id = 'kube-system/kube-proxy-v4vzh';
  const pods = [
    { id, isInPod: false, status: 'SANDBOX_READY' },
    { id: `${id}:kube-proxy:0a1b`, isInPod: true, status: 'CONTAINER_EXITED' },
  ] as never;
  const keysOf = (cordoned: boolean) => {
    const ryzen = homelabNode('ryzen', { kubernetes: { name: 'ryzen', ready: true, cordoned } });
    const cluster = clusterOf([ryzen, ...homelabNodes.slice(1)]);
    return causesOf({ cluster, read: { ryzen: { pods } } }).map(({ key }) => key);
  };
  expect([keysOf(false), keysOf(true)]).toEqual([['pod:kube-proxy'], []]);
});

it('an unknown kernel warning on a healthy node becomes a notice after 30 occurrences', () => {
  const line = (at: number) => `kern: warning: [${iso(at)}]: frob0: queue overrun`;
  const keysOf = (count: number) =>
    noticesOf({ read: { ryzen: { kernelLog: every(0.5, count).map(line) } } }).map(({ key }) => key);
  expect([keysOf(30), keysOf(29)]).toEqual([['kernel:storm'], []]);
});

it('repeated resets of one disk are a problem, but single resets of attached volumes are not', () => {
  const reset = (...hosts: number[]) => {
    const line = (host: number, at: number) =>
      `kern: warning: [${iso(30 - at * 9)}]: sd ${host}:0:0:0: Power-on or device reset occurred`;
    return causesOf({ read: { ryzen: { kernelLog: hosts.map(line) } } }).map(({ name }) => name);
  };
  expect([reset(0, 0, 0), reset(4, 5, 6)]).toEqual([['disk'], []]);
});

it.each([
  ['DMAR: [DMA Write NO_PASID] Request device [00:1f.2] fault addr 0xffe3d000', '00:1f.2'],
  ['ahci 0000:e6:00.0: AMD-Vi: Event logged [IO_PAGE_FAULT domain=0x0055]', '0000:e6:00.0'],
])('IOMMU faults are a notice if they repeat: %s', (text, device) => {
  const faults = (count: number) =>
    noticesOf({
      read: { ryzen: { kernelLog: every(2, count).map((at) => `kern: err: [${iso(at)}]: ${text}`) } },
    });
  expect(faults(4)).toMatchObject([{ name: 'hardware', text: expect.stringContaining(device) }]);
  expect(faults(1)).toEqual([]);
});

it('advises checking the CSR of a kubelet without a serving certificate', () => {
  const error =
    'error refreshing pod status: error fetching pod status: Get \\"https://127.0.0.1:10250/pods/?timeout=30s\\": remote error: tls: internal error';
  const failed = `controller failed {"controller": "k8s.KubeletStaticPodController", "error": "${error}"}`;
  const kernelLog = every(0.5, 20).map((at) => talos(at, failed));
  expect(noticesOf({ read: { ryzen: { kernelLog } } }).map(commandsOf)).toEqual(['kubectl get csr']);
});
