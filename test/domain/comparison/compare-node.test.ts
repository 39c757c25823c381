import { describe, expect, it } from 'vitest';
import { listHealthProblems } from '../../../source/domain/run/verify/health.ts';
import { ago, iso } from '../../helpers/doctor-findings.ts';
import { compareSources, inventorySources, listNodeFindings } from '../../helpers/inventory.ts';
import { ok, readAt } from '../../helpers/nodes.ts';
import { podOn, workloadReading } from '../../helpers/workloads.ts';
import { upgraded } from '../run/run-lab.ts';
import { ryzen } from './compare-lab.ts';

const differences = (...pair: Parameters<typeof compareSources>) =>
  compareSources(...pair).map(({ verdict, text }) => `${verdict}: ${text}`);
const problems = (...pair: Parameters<typeof compareSources>) =>
  differences(...pair).filter((one) => !one.startsWith('fine'));

describe('the kernel log', () => {
  const boot = `kern: notice: [${iso(5)}]: Linux version 6.18.29-talos`;
  const line = (minutes: number, text: string) => `kern: err: [${iso(minutes)}]: ${text}`;
  const logged = (...kernelLog: string[]) => ryzen({ kernelLog });
  const gaveUp = 'amdgpu 0000:03:00.0: amdgpu: Fatal error during GPU init';
  const diskError = 'I/O error, dev sda, sector 263176 op 0x1:(WRITE) flags 0x0';
  const oops = 'BUG: kernel NULL pointer dereference, address: 08';

  it.each([gaveUp, diskError, oops])('immediately counts as worse and quotes the line when "%s" is new', (text) => {
    const [found, ...others] = problems(ryzen(), logged(line(1, text)));
    expect([found, others]).toEqual([expect.stringMatching(/^worse: new since its reboot/), []]);
    expect(found).toContain(text);
  });

  it('ignores an error that the node had before, even one too old for the doctor', () => {
    expect(problems(logged(line(120, gaveUp)), logged(line(1, gaveUp)))).toEqual([]);
  });

  it('ignores a muted finding and a notice', () => {
    expect(problems(ryzen(), { ...logged(line(1, gaveUp)), muted: ['driver'] })).toEqual([]);
    expect(problems(ryzen(), logged(line(1, 'watchdog: BUG: soft lockup - CPU#1 stuck for 26s!')))).toEqual([]);
  });

  it('excuses only boot-time driver errors if the previous boot had rotated out of the log', () => {
    const wrapped = logged(line(120, 'something else'));
    expect(problems(wrapped, logged(boot, line(4.9, gaveUp)))).toEqual([]);
    expect(problems(logged(boot), logged(boot, line(4.9, gaveUp)))).toHaveLength(1);
    for (const late of [line(1, gaveUp), line(4.9, oops)])
      expect(problems(wrapped, logged(boot, late))).toHaveLength(1);
  });

  it('lists a new warning without stopping, but not one that differs only in its numbers', () => {
    const after = logged(boot, line(4, 'frob0: took 17 ms'), line(4, 'frob0: no firmware'));
    expect(differences(logged(boot, line(4, 'frob0: took 5 ms')), after)).toEqual([
      'fine: new in the kernel log: frob0: no firmware',
    ]);
  });

  it('is waited for when it becomes unreadable, and not compared when it was unreadable before', () => {
    const failed = {
      status: 'failed',
      at: readAt,
      error: { kind: 'timeout', message: 'timed out', hint: null },
    } as const;
    const { diagnosed } = ryzen();
    const unread = inventorySources({
      ...diagnosed,
      getReading: (part) => (part === 'kernelLog' ? failed : diagnosed.getReading(part)),
    });
    expect(differences(ryzen(), unread)).toEqual(['settling: talosctl dmesg failed: timed out']);
    expect(problems(unread, logged(line(1, gaveUp)))).toEqual([]);
  });
});

describe('the hardware comparison', () => {
  const disk = (id: string, serial: string | null, more = {}) => ({
    id,
    path: `/dev/${id}`,
    serial,
    wwid: null,
    model: 'WD Red',
    bytes: 4e12,
    madeOf: [],
    ...more,
  });
  const withDisks = (...disks: object[]) => ryzen({ disks });
  const withLink = (more = {}) =>
    ryzen({
      links: [
        {
          name: 'eno1',
          index: 2,
          type: 'ether',
          kind: '',
          mac: '02:00:00:00:00:01',
          operationalState: 'up',
          masterIndex: null,
          speedMegabits: 2500,
          ...more,
        },
      ],
    });

  it('finds no change when disks swap names or a link is renamed', () => {
    expect(
      differences(withDisks(disk('sda', 'A'), disk('sdb', 'B')), withDisks(disk('sda', 'B'), disk('sdb', 'A'))),
    ).toEqual([]);
    expect(differences(withLink(), withLink({ name: 'enp2s0' }))).toEqual([]);
  });

  it.each([
    ['A', 'B'],
    [null, null],
  ])('detects that one of two identical disks is missing, with serial numbers %s and %s', (first, second) => {
    expect(differences(withDisks(disk('sda', first), disk('sdb', second)), withDisks(disk('sda', first)))).toEqual([
      expect.stringMatching(/^settling: disk sdb \(WD Red, .*\) is missing/),
    ]);
  });

  it('ignores disks that leave with their pods', () => {
    expect(differences(withDisks(disk('sdc', 'C', { transport: 'iscsi' }), disk('rbd0', null)), withDisks())).toEqual(
      [],
    );
  });

  const multipath = disk('nvme1n1', 'N', { busPath: '/virtual/nvme-subsystem/nvme-subsys1' });
  const cloud = disk('sdb', 'V', { model: 'Volume' });
  const mapped = (totalBytes: number) => ({
    disks: [disk('sdb', 'B'), disk('dm-0', null, { madeOf: ['sdb'] })],
    mounts: [
      {
        device: '/dev/mapper/pvc-1',
        place: '/var/lib/kubelet/pods/1/volumes/kubernetes.io~csi/pvc-1/mount',
        totalBytes,
      },
    ],
  });

  it.each([
    ['NVMe over the network', { disks: [multipath] }, 0],
    [
      'a local NVMe with multipath',
      { disks: [multipath], kernelLog: [`kern: info: [${iso(5)}]: nvme nvme1: pci function 0000:02:00.0`] },
      1,
    ],
    ['a raw cloud volume', { disks: [cloud] }, 0],
    [
      'a cloud volume that Talos mounts',
      { disks: [cloud], mounts: [{ device: '/dev/sdb1', place: '/var/mnt/data' }] },
      1,
    ],
    ['an encrypted pod volume', mapped(3.9e12), 0],
    ['a disk with small logical volumes', mapped(1e10), 1],
    ['read-only USB media', { disks: [disk('sdb', 'U', { transport: 'usb', readOnly: true })] }, 0],
    ['a USB disk', { disks: [disk('sdb', 'U', { transport: 'usb' })] }, 1],
  ])('misses only the disks of the machine: %s', (_, details, count) => {
    expect(problems(ryzen(details), withDisks())).toHaveLength(count);
  });

  it.each([{ kind: '', driver: 'iavf' }, { kind: 'vlan' }, { kind: 'bridge' }])(
    'misses the link %j only if it is configured',
    (more) => {
      const links = [{ name: 'net1', type: 'ether', operationalState: 'up', masterIndex: null, ...more }];
      const wantedLinks = [{ name: 'net1', layer: 'configuration' }];
      const before = ryzen({ links, wantedLinks });
      const gone = ryzen({ links: [], wantedLinks: [] });
      expect(problems(ryzen({ links, wantedLinks: [{ name: 'net1', layer: 'default' }] }), gone)).toEqual([]);
      expect(problems(before, gone)).toEqual(['settling: link net1 is missing']);
      expect(problems(before, ryzen({ links: [], wantedLinks }), true)).toHaveLength(1);
      expect(problems(before, gone, true)).toHaveLength(more.kind === '' ? 1 : 0);
    },
  );

  it.each([
    ['gpu.intel.com/i915', ['i915'], [], 0],
    ['gpu.intel.com/i915', ['i915-ucode'], ['i915'], 1],
    ['gpu.intel.com/i915', ['i915', 'tailscale', 'intel-ucode'], ['i915'], 1],
    ['nvidia.com/gpu', ['nonfree-kmod-nvidia-lts'], [], 0],
    ['nvidia.com/gpu', ['nonfree-kmod-nvidia-lts'], ['nonfree-kmod-nvidia-production'], 1],
  ])('lets %s go only with its driver, even in an apply: %j to %j', (device, from, to, count) => {
    const node = (names: string[], devices: Record<string, number>) =>
      ryzen(
        {},
        { kubernetes: workloadReading({}, { nodes: new Map([['ryzen', { kernel: null, labels: {}, devices }]]) }) },
        { extensions: { list: names.map((name) => ({ name })) } },
      );
    for (const devices of [{}, { [device]: 0 }])
      expect(problems(node(from, { [device]: 1 }), node(to, devices), true)).toHaveLength(count);
  });

  it('waits for a slower link, and only notes a faster one', () => {
    const slow = withLink({ speedMegabits: 1000 });
    expect(differences(withLink(), slow)).toEqual(['settling: eno1 2.5 → 1 Gbit/s']);
    expect(differences(slow, withLink())).toEqual(['fine: eno1 1 → 2.5 Gbit/s']);
  });

  it('waits for a volume that is no longer ready', () => {
    const withVolume = (phase: string, error: string | null) =>
      ryzen({ volumes: [{ name: 'u-data', type: 'partition', phase, error, changedAt: null }] });
    expect(problems(withVolume('ready', null), withVolume('failed', 'no disks matched'))).toContain(
      'settling: volume u-data is not ready: no disks matched',
    );
  });

  it('detects a missing configured module and GPU, and notes the new kernel', () => {
    const node = (kernel: string, modules: string[], devices: Record<string, number>) =>
      ryzen(
        {},
        {
          configuredModules: ['nvidia-uvm'],
          modules: ok(modules),
          kubernetes: workloadReading({}, { nodes: new Map([['ryzen', { kernel, labels: {}, devices }]]) }),
        },
      );
    expect(
      differences(node('6.18.5-talos', ['nvidia_uvm', 'other'], { 'nvidia.com/gpu': 1 }), node('6.18.9-talos', [], {})),
    ).toEqual([
      'settling: module nvidia_uvm is missing',
      'settling: device nvidia.com/gpu is missing',
      'fine: kernel 6.18.5 → 6.18.9',
    ]);
  });
});

describe('an extension service', () => {
  const withService = (state: string | null, list = [{ name: 'tailscale' }]) =>
    ryzen(
      {},
      {},
      {
        services: state
          ? [{ id: 'ext-tailscale', state, health: '?', message: 'exit code 1', changedAt: ago(60) }]
          : [],
        extensions: { list },
      },
    );

  it('is worse at once when Talos has given up on it, unless it had failed before', () => {
    expect(problems(withService('Running'), withService('Failed'))).toEqual([
      expect.stringMatching(/^worse: service ext-tailscale/),
    ]);
    expect(problems(withService('Failed'), withService('Failed'))).toEqual([]);
  });

  it('may disappear only with its extension', () => {
    expect(problems(withService('Running'), withService(null))).toHaveLength(1);
    expect(problems(withService('Running'), withService(null, []))).toEqual([]);
    expect(problems(withService('Running'), withService(null), true)).toHaveLength(1);
  });

  it('that was broken before excuses "not ready", but nothing else', () => {
    const workloads = { broken: [{ kind: 'service', id: 'ext-tailscale' }] } as const;
    const now = { ...upgraded, ready: false, unmet: ['services'], servicesDown: ['ext-tailscale'] };
    const list = (seen: typeof now) => listHealthProblems({ cordoned: false, workloads }, { isMember: true }, seen);
    expect(list(now)).toEqual([]);
    expect(list({ ...now, servicesDown: ['ext-tailscale', 'kubelet'] })).toHaveLength(1);
    expect(list({ ...now, unmet: ['services', 'time'] })).toEqual(['not ready']);
  });
});

describe('a DaemonSet pod', () => {
  const withPod = (...pod: [string | null, object?]) =>
    ryzen({}, { daemons: [['shop/agent', podOn('ryzen', ...pod)]] });

  it.each([
    ['its DaemonSet still wants it', { nodeSelector: {}, wanted: 1 }, 1],
    ['its DaemonSet wants fewer pods', { nodeSelector: {}, wanted: 0 }, 0],
    ['its DaemonSet was deleted', {}, 0],
  ])('that is missing counts only if still wanted: %s', (_, owner, count) => {
    const kubernetes = workloadReading({ 'DaemonSet shop/agent': { pods: [], ...owner } });
    expect(problems(withPod(null), ryzen({}, { kubernetes }))).toHaveLength(count);
  });

  it('that is missing counts if its DaemonSet was not read', () => {
    expect(problems(withPod(null), ryzen())).toHaveLength(1);
  });

  it('says that its image is being pulled', () => {
    expect(listNodeFindings(withPod(null), withPod('pulling', { isPulling: true }))).toMatchObject([
      { isPulling: true },
    ]);
  });

  it('that crashes counts only if it was stable before', () => {
    const before = [withPod(null), withPod('CrashLoopBackOff'), withPod(null, { isUnstable: true })];
    expect(before.map((one) => problems(one, withPod('CrashLoopBackOff')).length)).toEqual([1, 0, 0]);
  });
});

it('a node that comes back under another name is worse, unless it got a new configuration', () => {
  const renamed = ryzen({}, { kubernetesName: 'talos-x1' });
  expect(problems(ryzen(), renamed)).toEqual([expect.stringMatching(/^worse: it came back as talos-x1/)]);
  expect(problems(ryzen(), renamed, true)).toEqual([]);
});
