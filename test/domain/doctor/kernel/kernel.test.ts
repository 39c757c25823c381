import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { ReadingValues } from '../../../../source/domain/base/freshness.ts';
import type { Disk } from '../../../../source/domain/cluster/nodes/disks.ts';
import { selectDiagnosis } from '../../../../source/state/doctor/select-diagnosis.ts';
import { parseLogLines } from '../../../../source/talosctl/readings/doctor.ts';
import { actionsOf } from '../../../helpers/advice.ts';
import { clusterOf, homelabNodes } from '../../../helpers/cluster.ts';
import { addresses, doctorInput } from '../../../helpers/doctor.ts';
import { homelabNode, readAt } from '../../../helpers/nodes.ts';

const line = (level: string, minutesAgo: number, text: string): string =>
  `kern: ${level}: [${new Date(readAt - minutesAgo * 60_000).toISOString()}]: ${text}`;

/** Every 15 s, until `minutesAgo`. */
const repeated = (times: number, level: string, text: string, minutesAgo = 1): string[] =>
  Array.from({ length: times }, (_, index) => line(level, minutesAgo + (times - index) / 4, text));

const disk = (id: string, more: Partial<Disk> = {}): Disk => ({
  id,
  path: `/dev/${id}`,
  model: null,
  serial: null,
  wwid: null,
  busPath: null,
  bytes: 1e11,
  transport: null,
  rotational: false,
  readOnly: false,
  madeOf: [],
  ...more,
});

const disks = [
  disk('nvme0n1'),
  disk('sda', { busPath: '/pci0000:00/0000:00:17.0/ata3/host2/target2:0:0/2:0:0:0' }),
  disk('sdb', { busPath: '/pci0000:00/0000:00:14.0/usb2/2-1/2-1:1.0/host3/target3:0:0/3:0:0:0' }),
  disk('sdc', { model: 'VIRTUAL-DISK', transport: 'iscsi' }),
];

const kubeletDown = homelabNode('ryzen', {
  services: [{ id: 'kubelet', state: 'Failed', health: '?', message: 'Failed', changedAt: readAt - 3_600_000 }],
});

function findingsIn(kernelLog: readonly string[], more: Partial<ReadingValues> = {}, ryzen = homelabNode('ryzen')) {
  const { cluster, viewState } = doctorInput({
    cluster: clusterOf([ryzen, ...homelabNodes.slice(1)]),
    read: { ryzen: { kernelLog, disks, systemDisk: 'nvme0n1', ...more } },
  });
  const { groups, notices } = selectDiagnosis(cluster, viewState);
  return [...groups, ...notices];
}

const textsOf = (...input: Parameters<typeof findingsIn>) => findingsIn(...input).map(({ cause }) => cause.text);

const ioError = (device: string, op = '0x1:(WRITE)') => `I/O error, dev ${device}, sector 263176 op ${op} flags 0x0`;
const shutDown = (device: string) => `XFS (${device}): Filesystem has been shut down due to log error (0x2).`;
const boot = (minutesAgo: number) => line('notice', minutesAgo, 'Linux version 6.12.31-talos');
const limitKill = (minutesAgo: number, group: string, process: string) => [
  line('info', minutesAgo, `oom-kill:constraint=CONSTRAINT_MEMCG,oom_memcg=${group},task=${process},pid=7`),
  line('err', minutesAgo, `Memory cgroup out of memory: Killed process 7 (${process}) total-vm:1kB`),
];
const podKill = (minutesAgo: number, process = 'java') => limitKill(minutesAgo, '/kubepods/burstable/pod1', process);

describe('kernel log findings', () => {
  it.each<[string, string[]]>([
    ['system disk nvme0n1 has I/O errors', [line('err', 5, ioError('nvme0n1'))]],
    ['system disk nvme0n1 had I/O errors in the last 24 h', repeated(3, 'err', ioError('nvme0n1'), 300)],
    [
      'system disk nvme0n1 has I/O errors, and its file system has shut down',
      [line('err', 5000, ioError('nvme0n1')), line('alert', 5000, shutDown('nvme0n1p4'))],
    ],
    ['the file system on system disk nvme0n1 has shut down', [line('alert', 5000, shutDown('nvme0n1p4'))]],
    [
      'the file system on disk sda is corrupt',
      [line('alert', 9, 'XFS (sda1): Metadata CRC error detected at xfs_agi_read_verify+0xd0/0xf0')],
    ],
    [
      'the file system on system disk nvme0n1 is corrupt',
      [
        line('alert', 9, 'XFS (nvme0n1p4): Corruption detected. Unmount and run xfs_repair'),
        line('info', 8, 'XFS (nvme0n1p3): Ending clean mount'),
      ],
    ],
    ['disk sda has failed: it stopped responding', [line('warning', 900, 'ata3.00: disable device')]],
    ['disk sda keeps timing out or resetting', repeated(3, 'info', 'ata3: hard resetting link')],
    [
      'disk sdb keeps timing out or resetting',
      repeated(3, 'info', 'usb 2-1: reset SuperSpeed USB device number 2 using xhci_hcd'),
    ],
    ['disk mmcblk0 keeps timing out or resetting', repeated(3, 'err', 'mmc0: Timeout waiting for hardware interrupt.')],
    ['disk vdb has I/O errors', [line('err', 2, ioError('vdb'))]],
    [
      'pod volume sdc has a file system that stopped working',
      [line('crit', 90, 'EXT4-fs (sdc): Remounting filesystem read-only')],
    ],
    [
      'iSCSI connections keep failing',
      // Talos does not list sdx, so it was a volume.
      [...repeated(20, 'info', 'connection5:0: ping timeout'), line('err', 20, ioError('sdx'))],
    ],
    ['iSCSI connections keep failing', repeated(20, 'info', 'connection5:0: detected conn error (1022)')],
    [
      'ran out of memory: the kernel killed etcd',
      [line('err', 200, 'Out of memory: Killed process 7 (etcd) total-vm:1kB')],
    ],
    ['ran out of memory: the kernel killed java', limitKill(3, '/kubepods', 'java')],
    ['the kernel killed apid: a Talos service reached its memory limit', limitKill(3, '/system/apid', 'apid')],
    ['the kernel killed java: its pod reached its memory limit', [9, 6, 3].flatMap((ago) => podKill(ago))],
    ['the kernel killed kube-apiserver: its pod reached its memory limit', podKill(3, 'kube-apiserver')],
    ['network card eno1 hangs', [line('err', 1, 'e1000e 0000:00:1f.6 eno1: Detected Hardware Unit Hang:')]],
    [
      'network card enp2s0 stops sending',
      [line('crit', 1, 'r8169 0000:02:00.0 enp2s0: NETDEV WATCHDOG: CPU: 2: transmit queue 0 timed out 5 ms')],
    ],
    ['link enp1s0 keeps going down', repeated(3, 'info', 'igc 0000:01:00.0 enp1s0: NIC Link is Down')],
    ['tasks hang in the kernel', [line('err', 5, 'INFO: task umount:71 blocked for more than 122 seconds.')]],
    ['a CPU locked up in the kernel', [line('emerg', 5, 'watchdog: BUG: soft lockup - CPU#1 stuck for 26s!')]],
    ['the kernel hit a bug (oops)', [line('alert', 90, 'BUG: kernel NULL pointer dereference, address: 08')]],
    [
      'its CPU or memory keeps reporting corrected errors',
      repeated(3, 'info', 'mce: [Hardware Error]: Machine check events logged'),
    ],
    [
      'its CPU overheats and is throttled',
      repeated(3, 'warning', 'CPU0: Core temperature is above threshold, cpu clock is throttled'),
    ],
    [
      'drops packets: its connection tracking table is full',
      [line('warning', 1, 'nf_conntrack: nf_conntrack: table full, dropping packet')],
    ],
    [
      'drops packets: its neighbour (ARP) table is full',
      [line('info', 1, 'neighbour: arp_cache: neighbor table overflow!')],
    ],
    ['containerd crashed', [line('info', 1, 'containerd[812]: segfault at 0 ip 1 sp 2 error 4')]],
    ['the kernel keeps reporting: DMAR: DRHD: handling fault', repeated(5, 'err', 'DMAR: DRHD: handling fault')],
    ['the kernel keeps reporting: IPv4: martian source', repeated(80, 'warning', 'IPv4: martian source')],
    ['the kernel reported: md/raid1:md0: Disk failure on sdb', [line('crit', 9, 'md/raid1:md0: Disk failure on sdb')]],
  ])('%s', (text, log) => {
    expect(textsOf(log)).toEqual([text]);
  });

  it.each([
    ['e1000e 0000:00:1f.6 eno1: Detected Hardware Unit Hang:', 2],
    ['INFO: task umount:71 blocked for more than 122 seconds.', 3],
    ['watchdog: BUG: soft lockup - CPU#1 stuck for 26s!', 3],
  ])('"%s" is a notice until it has happened %i times, or the node has a problem', (text, times) => {
    const severityOf = (count: number, node?: typeof kubeletDown) =>
      findingsIn(repeated(count, 'err', text), {}, node)[0]?.cause.severity;
    expect([severityOf(times - 1), severityOf(times), severityOf(1, kubeletDown)]).toEqual([
      'notice',
      'warning',
      'bad',
    ]);
  });

  it.each([
    ['twice in a row, a quarter of an hour ago', [16, 15], 'notice'],
    ['again after a pause', [70, 69, 50], 'warning'],
    ['again after a pause, but not in the last hour', [90, 89, 61], undefined],
    ['only once every 45 minutes', [95, 50, 5], 'notice'],
    ['twice some hours ago, and once now', [300, 280, 5], 'notice'],
  ])('weighs a card that hung %s', (_, minutesAgo, severity) => {
    const log = minutesAgo.map((ago) => line('err', ago, 'e1000e 0000:00:1f.6 eno1: Detected Hardware Unit Hang:'));
    expect(findingsIn(log)[0]?.cause.severity).toBe(severity);
  });

  it('a dead system disk is reported as the cause of failed services, with log lines as evidence', () => {
    const dead = 'nvme nvme0: Disabling device after reset failure: -19';
    const log = [
      line('warning', 60, dead),
      line('err', 60, ioError('nvme0n1')),
      line('alert', 59, shutDown('nvme0n1p4')),
    ];
    const [first, ...others] = findingsIn(log, {}, kubeletDown);
    expect(others).toEqual([]);
    expect(first?.cause).toMatchObject({ name: 'disk', severity: 'bad', since: readAt - 60 * 60_000 });
    expect(first?.cause.evidence?.map(({ text }) => text)).toEqual([dead, shutDown('nvme0n1p4'), ioError('nvme0n1')]);
    expect(first?.follows.map(({ finding }) => finding.key)).toContain('service:kubelet');
  });

  it.each([
    ['a data disk', [line('err', 2, ioError('sda'))]],
    ['a pod at its limit', [9, 6, 3].flatMap((ago) => podKill(ago))],
    ['a lockup hours ago', [line('emerg', 300, 'watchdog: BUG: soft lockup - CPU#1 stuck for 26s!')]],
    ['an unknown storm', repeated(9, 'err', 'DMAR: DRHD: handling fault')],
  ])('%s is not blamed for a failed kubelet', (_, log) => {
    expect(findingsIn(log, {}, kubeletDown).map(({ follows }) => follows)).toEqual([[], []]);
  });

  it('a problem is dated from the start of its latest episode', () => {
    const down = 'igc 0000:01:00.0 enp1s0: NIC Link is Down';
    const [first] = findingsIn([5000, 9, 6, 3].map((ago) => line('info', ago, down)));
    expect(first?.cause.since).toBe(readAt - 9 * 60_000);
  });
});

describe('the doctor ignores normal kernel log noise', () => {
  it.each<[string, string[]]>([
    ['errors during the boot', [boot(6), ...repeated(7, 'err', 'i2c i2c-0: probe failed', 4)]],
    ['a machine check during the boot', [boot(6), ...repeated(4, 'emerg', 'mce: [Hardware Error]: TSC 0', 4)]],
    ['a storm that is over', repeated(90, 'err', 'DMAR: DRHD: handling fault', 45)],
    ['ACPI', repeated(90, 'err', 'ACPI Error: Region IPMI (ID=7) has no handler (20230628/exfldio-261)')],
    ['audit', repeated(90, 'err', 'audit: backlog limit exceeded')],
    ['pods that come and go', repeated(90, 'info', 'cni0: port 3(veth1a2b) entered disabled state')],
    [
      'corrected PCIe errors',
      [
        'PCIe Bus Error: severity=Correctable, type=Physical Layer, (Receiver ID)',
        'device [8086:a110] error status/mask=00000001/00002000',
        '[ 0] RxErr (First)',
      ].flatMap((text) => repeated(90, 'err', `pcieport 0000:00:1c.0: ${text}`)),
    ],
    ['a CD-ROM', repeated(20, 'err', ioError('sr0', '0x0:(READ)'))],
    ['a boot flash', repeated(20, 'err', ioError('mtdblock5', '0x0:(READ)'))],
    ['the protected area of an eMMC', repeated(20, 'err', ioError('mmcblk0rpmb', '0x0:(READ)'))],
    ['a disk without discard', repeated(20, 'err', ioError('sda', '0x3:(DISCARD)'))],
    ['a disk that was pulled days ago', [line('warning', 5000, 'ata3.00: disable device')]],
    ['one old I/O error', [line('err', 300, ioError('sda'))]],
    ['one reset of a link', [line('info', 2, 'ata3: hard resetting link')]],
    ['a cable that was plugged in again', [line('info', 2, 'igc 0000:01:00.0 enp1s0: NIC Link is Down')]],
    ['a pod that reached its limit once', podKill(3)],
    ['a program of a pod that crashed', repeated(9, 'info', 'php[812]: segfault at 0 ip 1 sp 2 error 4')],
    [
      'a Longhorn volume that detaches',
      [
        line('notice', 3, 'sd 5:0:0:1: [sdk] Synchronizing SCSI cache'),
        line('err', 3, ioError('sdk')),
        line('err', 3, 'Buffer I/O error on dev sdk, logical block 262144, lost sync page write'),
        line('err', 3, 'JBD2: I/O error when updating journal superblock for sdk-8.'),
        line('err', 3, 'Aborting journal on device sdk-8.'),
        line('alert', 3, 'EXT4-fs (sdk): shut down requested (2)'),
        line('crit', 3, 'EXT4-fs (sdk): Remounting filesystem read-only'),
      ],
    ],
    [
      'a volume that was mounted again',
      [line('alert', 9, shutDown('rbd0')), line('info', 8, 'XFS (rbd0): Ending recovery (logdev: internal)')],
    ],
    ["Talos' own lines", repeated(90, 'err', '[talos] x').map((one) => one.replace('kern', 'user'))],
  ])('%s', (_, log) => {
    expect(textsOf(log)).toEqual([]);
  });

  it('the recorded dmesg of a healthy node', () => {
    const file = 'test/fixtures/talosctl/v1.13.3/healthy/dmesg-n-192.168.1.101.json';
    const { stdout } = JSON.parse(readFileSync(file, 'utf8'));
    const log = parseLogLines(stdout, [addresses.ryzen], () => true, readAt).values.get(addresses.ryzen) ?? [];
    expect(log.length).toBeGreaterThan(100);
    expect(textsOf(log)).toEqual([]);
  });
});

describe('a lost device', () => {
  const days = 5000;

  it.each([
    ['NVRM: GPU 0000:0f:00.0: GPU has fallen off the bus.', 'pci 0000:0f:00.0: [10de:2204] type 00 class 0x030000'],
    ['amdgpu 0000:03:00.0: amdgpu: device lost from bus!', 'pci 0000:03:00.0: [1002:744c] type 00 class 0x030000'],
    [
      'xhci_hcd 0000:00:14.0: HC died; cleaning up',
      'xhci_hcd 0000:00:14.0: new USB bus registered, assigned bus number 1',
    ],
    [
      'igc 0000:0c:00.0 enp12s0: PCIe link lost, device now detached',
      'igc 0000:0c:00.0 enp12s0: NIC Link is Up 2500 Mbps',
    ],
    ['nvme nvme1: Disabling device after reset failure: -19', 'nvme nvme1: 8/0/0 default/read/poll queues'],
  ])('stays for days after "%s", until the kernel has it back', (lost, back) => {
    const log = [line('info', days + 1, back), line('err', days, lost)];
    expect(textsOf(log)).toHaveLength(1);
    expect(textsOf([...log, line('info', 1, back)])).toEqual([]);
  });

  it('a link that comes up does not excuse a card that hangs', () => {
    const hang = line('err', 2, 'e1000e 0000:00:1f.6 eno1: Detected Hardware Unit Hang:');
    expect(textsOf([hang, line('info', 1, 'e1000e 0000:00:1f.6 eno1: NIC Link is Up 1000 Mbps')])).toHaveLength(1);
  });

  const removal =
    'XFS (vdc1): Block device removal (0x20) detected at fs_bdev_mark_dead+0x7c/0xc0 (fs/xfs/xfs_super.c:1310).  Shutting down filesystem.';
  const mounts = [{ device: '/dev/nvme0n1p4', place: '/var' }] as unknown as ReadingValues['mounts'];
  const ready = { type: 'partition', phase: 'ready', bytes: null, encryption: null, error: null };
  const volumes = [{ ...ready, name: 'u-data', path: '/dev/vdc1', device: '/dev/vdc1' }];

  it.each([
    ['the kernel says so', removal, []],
    ['Talos no longer lists it', 'Aborting journal on device vdc1-8.', disks],
  ])('a disk is gone, and gets no reboot, if %s', (_, text, listed) => {
    const [first] = findingsIn([line('alert', days, text)], { disks: listed, mounts, volumes });
    expect(first?.cause).toMatchObject({ text: 'disk vdc is gone: it held u-data', severity: 'bad' });
    expect(actionsOf(first?.cause)).toEqual([]);
  });

  it('a disk that is back gets a reboot', () => {
    const [first] = findingsIn([line('alert', 9, removal)], { disks: [...disks, disk('vdc')], mounts, volumes });
    expect(actionsOf(first?.cause)).toEqual(['reboot']);
  });

  it('a file system that has shut down is a problem until it is unmounted', () => {
    const stop = line('alert', days, shutDown('sda1'));
    const unmount = line('notice', 1, 'XFS (sda1): Unmounting Filesystem');
    expect(findingsIn([stop], { mounts }).map(({ cause }) => cause.severity)).toEqual(['bad']);
    expect(findingsIn([stop, unmount], { mounts })).toEqual([]);
  });
});

it.each([
  ['/var', true],
  ['/var/lib/containerd', true],
  ['/var/lib/longhorn', false],
  ['/var/mnt/data', false],
])('a full file system at %s explains a failed kubelet: %s', (place, wanted) => {
  const full = { device: '/dev/sda1', place, totalBytes: 1e11, usedBytes: 1e11, availableBytes: 0, usedPercent: 100 };
  const groups = findingsIn([], { mounts: [full] }, kubeletDown);
  expect(groups.find(({ cause }) => cause.name === 'disk-full')?.follows.length).toBe(Number(wanted));
});

describe('disk and volume status', () => {
  it('reports a disk with a failing SMART status', () => {
    const health = { isHealthy: true, message: null, temperature: null, wornPercent: null, hoursOn: null };
    const diskHealth = [
      { ...health, id: 'sda' },
      { ...health, id: 'nvme0n1', isHealthy: false, message: 'spare is low' },
    ];
    expect(textsOf([], { diskHealth })).toEqual([
      'system disk nvme0n1 reports that it is failing (SMART): spare is low',
    ]);
  });

  it.each([
    ['no disks matched for volume (1 matched selector): 1 have not enough space, 0 have wrong format', 'minSize'],
    ['no disks matched for volume (1 matched selector): 0 have not enough space, 1 have wrong format', 'selector'],
    ['error opening encrypted volume: no handlers available', 'Do not wipe it'],
  ])('gives advice for a volume that fails with "%s"', (error, advice) => {
    const unknown = { type: null, path: null, device: null, bytes: null, encryption: null };
    const [first] = findingsIn([], { volumes: [{ ...unknown, name: 'u-data', phase: 'failed', error }] });
    expect(first?.cause.text).toContain(error);
    expect(first?.cause.next).toContain(advice);
  });
});

it.each([
  ['that server has responded since', 'nas', 0.5, []],
  ['only another server has', 'backup', 0.5, ['NFS server nas is not responding']],
  ['it last responded before them', 'nas', 4, ['NFS server nas is not responding']],
])('judges an NFS server’s timeouts if %s', (_, server, minutesAgo, texts) => {
  const timeouts = [3, 2, 1].map((ago) => line('notice', ago, 'nfs: server nas not responding, still trying'));
  expect(textsOf([...timeouts, line('notice', minutesAgo, `nfs: server ${server} OK`)])).toEqual(texts);
});
