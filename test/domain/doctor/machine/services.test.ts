import { describe, expect, it } from 'vitest';
import type { ReadingValues } from '../../../../source/domain/base/freshness.ts';
import { getLastValue, loadingState } from '../../../../source/domain/base/loaded.ts';
import type { NodeRecord, TalosService } from '../../../../source/domain/cluster/nodes/node.ts';
import { getBootTime } from '../../../../source/domain/cluster/status/transitions.ts';
import type { DiagnosedNode, ServiceHistory } from '../../../../source/domain/doctor/diagnosed-node.ts';
import { checkMachineStage } from '../../../../source/domain/doctor/machine/machine.ts';
import { listServicesToInspect } from '../../../../source/domain/doctor/machine/service-loop.ts';
import { checkServices } from '../../../../source/domain/doctor/machine/services.ts';
import { doctorReadings } from '../../../../source/talosctl/readings/doctor.ts';
import { actionsOf, commandsOf, printedAs } from '../../../helpers/advice.ts';
import { homelabNode, readAt } from '../../../helpers/nodes.ts';
import { withRealBoot } from '../../../helpers/real-boot.ts';
import { readRecordings } from '../../../helpers/recordings.ts';

const ago = (seconds: number): number => readAt - seconds * 1000;
const talos = (seconds: number, text: string): string =>
  `user: warning: [${new Date(ago(seconds)).toISOString()}]: [talos] ${text}`;

function machine(node: NodeRecord, read: Partial<ReadingValues> = {}, now = readAt) {
  const all = { ...read, kernelLog: withRealBoot(read.kernelLog ?? [], getBootTime(node) ?? readAt, readAt) };
  const exam = (reading: keyof ReadingValues) =>
    all[reading] ? { status: 'ok', value: all[reading], at: readAt } : loadingState;
  return { node, now, getReading: exam as DiagnosedNode['getReading'] };
}

const id = 'ext-tailscale';
const started = `Started task ${id} (PID 6911) for container ${id}`;
const crashed = `Error running Containerd(${id}), going to restart forever: task "${id}" failed: exit code 1`;
const service = (own: Partial<TalosService> = {}): TalosService => ({
  id,
  state: 'Running',
  health: '?',
  message: started,
  changedAt: ago(30),
  ...own,
});
const exitsAt = (...seconds: number[]): ServiceHistory => ({
  healthError: '',
  events: seconds.map((one) => ({ state: 'Waiting', message: crashed, at: ago(one) })),
});
const findingForService = (one: TalosService, read: Partial<ReadingValues> = {}, now = readAt) =>
  checkServices(machine(homelabNode('ryzen', { services: [one] }), read, now)).findings[0];

describe('a restart loop', () => {
  it('is detected from the recorded events of a running kubelet, even in multi-node output', () => {
    const recordings = readRecordings('v1.13.3', 'real-kubelet-restart-loop');
    const stdout = recordings.find(({ argv }) => argv.includes('kubelet'))?.stdout ?? '';
    const both = stdout + stdout.replace('10.77.0.12', '10.77.0.13');
    const { parse } = doctorReadings.serviceHistory.reader(['kubelet']);
    const { values } = parse(both, ['10.77.0.12', '10.77.0.13'], () => true, readAt);
    const serviceHistory = values.get('10.77.0.13') as ServiceHistory;
    expect(values.get('10.77.0.12')).toEqual(serviceHistory);
    expect(serviceHistory.healthError).toContain('connection refused');
    const found = findingForService(service({ id: 'kubelet', health: 'Fail', changedAt: ago(3) }), {
      serviceHistory,
    });
    expect(found).toMatchObject({ text: 'kubelet is in a restart loop: exit code 1', hasFailed: true });
    expect(found?.evidence?.[0]?.text).toMatch(/^command failed.*failed to run Kubelet/);
  });

  it.each([
    ['runs', service()],
    ['waits', service({ state: 'Waiting', message: crashed, changedAt: ago(2) })],
  ])('is dated from its first exit while the service %s, and has no quick fix', (_, one) => {
    const found = findingForService(one, { serviceHistory: exitsAt(35, 100, 165, 230, 90_000) });
    expect(found).toMatchObject({ name: 'extension', severity: 'bad', since: ago(230), opens: { log: id } });
    expect(found?.evidence).toEqual([{ label: 'exited', text: 'at least 4 times' }]);
    expect(actionsOf(found)).toEqual([]);
  });

  it('is detected from the kernel log, even if the service exits without an error', () => {
    const message = 'Runner Containerd(etcd) exited without error, going to restart it';
    const kernelLog = [20, 14, 8, 2].map((seconds) => talos(seconds, `service[etcd](Waiting): ${message}`));
    expect(findingForService(service({ id: 'etcd', state: 'Waiting', message }), { kernelLog })).toMatchObject({
      text: 'etcd is in a restart loop: exit code 0',
      since: ago(20),
    });
  });

  it('is still reported if the service changed again after its events were read', () => {
    const read = { serviceHistory: exitsAt(3, 9, 15) };
    expect(findingForService(service({ changedAt: ago(-50) }), read, ago(-52))?.hasFailed).toBe(true);
    expect(findingForService(service({ changedAt: ago(-2) }), read, ago(-52))).toBeUndefined();
  });

  const onRequest = { state: 'Starting', message: 'Starting service', at: ago(31) };
  it.each([
    ['a restart on request', { healthError: '', events: [onRequest] }],
    ['a loop that such a restart ended', { healthError: '', events: [onRequest, ...exitsAt(35, 100, 165).events] }],
    ['two exits', exitsAt(35, 100)],
    ['a loop that is over', exitsAt(600, 606, 612)],
    ['exits on different days', exitsAt(35, 90_000, 180_000)],
  ])('is not reported for %s', (_, serviceHistory) => {
    expect(findingForService(service(), { serviceHistory })).toBeUndefined();
  });

  it('is looked for only in services that changed recently or are unhealthy, on at most 30 nodes', () => {
    const old = { changedAt: ago(7200) };
    const services = [service(), service({ id: 'apid', ...old }), service({ id: 'etcd', health: 'Fail', ...old })];
    const nodes = Array.from({ length: 40 }, () => homelabNode('ryzen', { services }));
    expect(listServicesToInspect(nodes, readAt).map((one) => [one.id, one.addresses.length])).toEqual([
      ['etcd', 30],
      [id, 30],
    ]);
  });
});

it.each([
  ['extension service config', 100, true],
  ['extension service config', 60, undefined],
  ['service "cri" to be "up", extension service config', 240, undefined],
])('a service that has waited for %s for %i s ends the grace of a boot: %s', (what, seconds, hasFailed) => {
  const waiting = service({ state: 'Waiting', message: `Waiting for ${what}`, changedAt: readAt - seconds * 1000 });
  expect(findingForService(waiting)?.hasFailed).toBe(hasFailed);
});

describe('the advice for a service', () => {
  it.each([
    ['extension service config', 'ExtensionServiceConfig named tailscale', undefined],
    ['file "/dev/virtio-ports/org.qemu.guest_agent.0" to exist', 'guest agent', undefined],
    ['file "/sys/bus/pci/drivers/nvidia" to exist', 'machine.kernel.modules', 'upgrade'],
    ['file "/var/etc/network.env" to exist', 'once /var/etc/network.env exists', undefined],
    ['service "ext-iscsid" to be registered', 'no service ext-iscsid', 'upgrade'],
    ['service "cri" to be "up", time sync', 'time server', undefined],
    ['volumes /var/lib, ETCD to be mounted, etcd spec', 'disks tab', undefined],
  ])('is specific when it waits for %s', (what, words, does) => {
    const found = findingForService(service({ state: 'Waiting', message: `Waiting for ${what}` }));
    expect([found?.next, actionsOf(found)[0]]).toEqual([expect.stringContaining(words), does]);
  });

  it.each([
    { state: 'Preparing', message: 'Running pre state' },
    { state: 'Waiting', message: crashed },
    { health: 'Fail' },
  ] as const)('does not suggest a restart for %o', (own) => {
    const found = findingForService(service(own));
    expect(found?.next).not.toMatch(/\brestart\b/);
    expect(actionsOf(found)).toEqual([]);
  });

  it('quotes a failing health check that is not the last event', () => {
    const serviceHistory = { healthError: 'connection refused', events: [] };
    expect(findingForService(service({ health: 'Fail' }), { serviceHistory })?.evidence?.[0]).toEqual({
      label: 'health check',
      text: 'connection refused',
    });
  });
});

describe('a machine that hangs', () => {
  function hanging(stage: string, task: string, seconds: number, ...later: string[]) {
    const status = getLastValue(homelabNode('ryzen').facts.machineStatus);
    const machineStatus = status && { ...status, stage, changedAt: ago(3600) };
    const node = homelabNode('ryzen', { ...(machineStatus && { machineStatus }), services: [service()] });
    const kernelLog = ['starting', ...later].map((words) => talos(seconds, `task ${task} (1/1): ${words}`));
    return checkMachineStage(machine(node, { kernelLog })).findings[0];
  }

  it('is reported with its task and last log line, and a forced reboot only as a fallback', () => {
    expect(hanging('rebooting', 'stopAllPods', 2700, 'shutting down kubelet gracefully')).toMatchObject({
      text: 'hangs while rebooting, at the task stopAllPods',
      next: expect.stringMatching(/storage.*If that does not help, force/),
      steps: printedAs(expect.stringContaining('--mode force')),
      since: ago(2700),
      evidence: [{ label: 'stopAllPods', text: 'shutting down kubelet gracefully' }],
    });
  });

  it('is not reported as stuck if its current task has only just started', () => {
    expect(hanging('upgrading', 'stopAllPods', 60)?.name).toBe('stage');
  });

  it('gets less time to unmount than to stop its pods', () => {
    expect(hanging('rebooting', 'unmountPodMounts', 120)?.name).toBe('stage');
    expect(hanging('rebooting', 'unmountPodMounts', 200)?.name).toBe('stuck');
    expect(hanging('rebooting', 'stopAllPods', 500)?.name).toBe('stage');
  });

  it('gets no command that Talos would refuse, and must stay powered on while writing to disk', () => {
    expect(commandsOf(hanging('shutting down', 'stopAllPods', 2700))).toBeUndefined();
    expect(hanging('upgrading', 'upgrade', 2700)?.next).toContain('keep it powered on');
  });

  it('is reported with its boot task, unless that task has finished', () => {
    expect(hanging('booting', 'mountUserDisks', 900)?.text).toBe('still booting, at the task mountUserDisks');
    expect(hanging('booting', 'mountUserDisks', 900, 'done, 2s')?.text).toBe('stage booting');
  });
});
