import type { FindingName } from '../../cluster/status/finding-kinds.ts';
import { nameSetting } from '../../talos/setting-advice.ts';

export interface KernelErrorRule {
  readonly name: FindingName;
  readonly key: string;
  /** The first capture group that matches is the subject, e.g. a link or a process. */
  readonly pattern: RegExp;
  /** The message is reported if it occurred this many times within `minutes`. The default is once in 30. */
  readonly times?: number;
  /** On a healthy machine, the finding is a notice until it occurs this often. The default is `times`. */
  readonly problemTimes?: number;
  readonly minutes?: number;
  /** The kernel says this once the subject works again. Its earlier messages then no longer count. */
  readonly recoveryPattern?: RegExp;
  /** The damage may last, so on an unhealthy machine the message stays relevant for a day. */
  readonly lingers?: true;
  /** The device is lost, so it is a problem until the node reboots or the kernel logs its recovery. */
  readonly lasts?: true;
  /** A reset cures it only for a while. Once it has come back, it is a problem until an hour passes without it. */
  readonly comesBack?: true;
  /** The message also counts during the boot. */
  readonly atBoot?: true;
  /** The message never explains another problem. */
  readonly isAlone?: true;
  readonly text: (subject: string) => string;
  /** Follows the text, after a colon. */
  readonly details?: string;
  readonly next: string;
}

const kernelRegressionRemedy = 'The kernel may have a bug: try another Talos release.';

/** The first matching rule applies. */
// A pattern that began with its subject would be tried at every character, so some look behind for it.
export const kernelErrorRules: readonly KernelErrorRule[] = [
  {
    name: 'network-card',
    key: 'hang',
    pattern: /: (?<= ([\w.-]+): )PCIe link lost/,
    recoveryPattern: /: (?<= ([\w.-]+): ).*Link is Up/,
    lasts: true,
    atBoot: true,
    text: (link) => `network card ${link} has dropped off the PCIe bus`,
    next: 'Reboot the node to get the card back. If it happens again, turn off the card’s power saving (ASPM), and update the BIOS.',
  },
  {
    name: 'network-card',
    key: 'hang',
    pattern: /: (?<=(\S+): )Detected (?:Hardware|Tx) Unit Hang/,
    problemTimes: 2,
    comesBack: true,
    atBoot: true,
    text: (link) => `network card ${link} hangs`,
    next: 'Turn off the card’s segmentation offloads (TSO and GSO) with an EthernetConfig document. If it still hangs, turn off its power saving (EEE, ASPM).',
  },
  {
    name: 'network-card',
    key: 'hang',
    pattern:
      /NETDEV WATCHDOG: (\S+) \(|: (?<=(\S+): )(?:NETDEV WATCHDOG|Reset adapter|PCIe link lost|T[Xx] timeout|tx_timeout)/,
    problemTimes: 2,
    comesBack: true,
    atBoot: true,
    text: (link) => `network card ${link} stops sending`,
    next: `Turn off the card’s offloads and power saving (EEE, ASPM), and check its firmware. ${kernelRegressionRemedy}`,
  },
  {
    name: 'network-card',
    key: 'flapping',
    pattern: /(?:^|[\s:])([^\s:]+):? (?:NIC )?Link (?:is )?down/i,
    times: 3,
    text: (link) => `link ${link} keeps going down`,
    next: 'Check the cable and the switch port. If they are fine, turn off Energy-Efficient Ethernet on the port.',
  },
  {
    name: 'disk',
    key: 'reset',
    // Each iSCSI volume logs this once when it is attached, under a new address.
    pattern: /^sd (\S+): Power-on or device reset/,
    times: 3,
    minutes: 60,
    isAlone: true,
    text: (address) => `the disk at SCSI address ${address} keeps resetting`,
    next: 'Back up the disk’s data, and check its cable and power supply.',
  },
  {
    name: 'hardware',
    key: 'uncorrected',
    pattern: /^EDAC .* UE |Hardware Error.*(?:[Uu]ncorrected|severity: fatal)|^Memory failure: |severity=Uncorrect/,
    minutes: 6 * 60,
    lingers: true,
    text: () => 'its hardware reported an error that it could not correct',
    next: 'Move the node’s workloads away. Then test its memory, reseat the device that the message names, and update the firmware.',
  },
  {
    name: 'hardware',
    key: 'iommu',
    pattern: /^DMAR: .*Request device \[(\S+)\]|AMD-Vi: (?<=(?:(\S+): )?AMD-Vi: ).*IO_PAGE_FAULT/,
    times: 3,
    problemTimes: Infinity,
    text: (device) => `the IOMMU keeps blocking ${device === '' ? 'a device' : `the device ${device}`}`,
    next: 'Check whether the device works. If it does not, update the BIOS and its firmware.',
  },
  {
    name: 'hardware',
    key: 'machine-check',
    pattern: /^mce: \[Hardware Error\]|^EDAC .* CE /,
    times: 3,
    problemTimes: Infinity,
    minutes: 60,
    isAlone: true,
    text: () => 'its CPU or memory keeps reporting corrected errors',
    next: 'Test the machine’s memory, check its cooling, and update the firmware.',
  },
  {
    name: 'hardware',
    key: 'critical-heat',
    pattern: /critical temperature reached/,
    minutes: 60,
    atBoot: true,
    text: () => 'it reached a critical temperature',
    next: 'Check the machine’s fans and airflow.',
  },
  {
    name: 'hardware',
    key: 'heat',
    pattern: /temperature (?:is )?above threshold/,
    times: 3,
    problemTimes: Infinity,
    isAlone: true,
    text: () => 'its CPU overheats and is throttled',
    next: 'Check the machine’s fans and airflow.',
  },
  {
    name: 'hardware',
    key: 'power',
    pattern: /Undervoltage detected/,
    times: 2,
    problemTimes: 5,
    minutes: 60,
    atBoot: true,
    text: () => 'its supply voltage is too low',
    next: 'Use a stronger power supply or a better cable, and give USB disks their own power.',
  },
  {
    name: 'hardware',
    key: 'usb',
    pattern: /HC died/,
    recoveryPattern: /new USB bus registered|USB bus \d+ deregistered/,
    lasts: true,
    // A disk or a card behind it has a finding of its own.
    isAlone: true,
    text: () => 'its USB controller stopped responding',
    next: 'Reboot the node to get its USB devices back. Then check their power supply.',
  },
  {
    name: 'kernel',
    key: 'oops',
    pattern:
      /^(?:BUG: (?:kernel NULL|unable to handle|Bad page)|kernel BUG at|Oops: |Internal error: |Unable to handle kernel|general protection fault)/,
    minutes: 6 * 60,
    lingers: true,
    atBoot: true,
    text: () => 'the kernel hit a bug (oops)',
    next: `Save the kernel log, then reboot the node. ${kernelRegressionRemedy} Otherwise test its memory.`,
  },
  {
    name: 'kernel',
    key: 'lockup',
    pattern: /soft lockup|hard LOCKUP|self-detected stall|detected stalls|workqueue lockup/,
    problemTimes: 3,
    lingers: true,
    atBoot: true,
    text: () => 'a CPU locked up in the kernel',
    next: `On a virtual machine, check whether the host is overloaded or paused it. ${kernelRegressionRemedy}`,
  },
  {
    name: 'driver',
    key: 'gpu',
    pattern: /^NVRM: .*fallen off the bus|^amdgpu .*device lost from bus/,
    // A new scan of the bus has found a display controller.
    recoveryPattern: /^pci \S+ \[[\w:]+\] type 00 class 0x03/,
    lasts: true,
    atBoot: true,
    isAlone: true,
    text: () => 'its GPU has fallen off the bus',
    next: 'Power-cycle the machine to get the GPU back. If it happens again, check the GPU’s power supply, cooling and slot.',
  },
  {
    name: 'driver',
    key: 'gpu',
    pattern: /^NVRM: .*(?:RmInitAdapter|mismatch)/,
    minutes: 60,
    atBoot: true,
    isAlone: true,
    text: () => 'its GPU driver reports an error',
    next: 'Check that the versions of the driver’s extensions match, and that the driver supports this GPU.',
  },
  {
    name: 'kernel',
    key: 'nfs',
    pattern: /^nfs: server (\S+) not responding/,
    recoveryPattern: /^nfs: server (\S+) OK/,
    times: 3,
    minutes: 10,
    isAlone: true,
    text: (server) => `NFS server ${server} is not responding`,
    next: 'Check the NFS server and the network to it. Pods that use it hang until it is back.',
  },
  {
    name: 'kernel',
    key: 'hung',
    pattern: /^INFO: task .* blocked for more than/,
    problemTimes: 3,
    lingers: true,
    text: () => 'tasks hang in the kernel',
    next: 'Check the node’s disks and network volumes (NFS, Ceph, iSCSI). The call trace in the kernel log shows which one the tasks wait for.',
  },
  {
    name: 'kernel',
    key: 'conntrack',
    pattern: /nf_conntrack: table full/,
    minutes: 15,
    atBoot: true,
    text: () => 'drops packets',
    details: 'its connection tracking table is full',
    next: `Raise net.netfilter.nf_conntrack_max (${nameSetting('sysctls')}, or the conntrack settings of kube-proxy), and find what opens so many connections.`,
  },
  {
    name: 'kernel',
    key: 'neighbours',
    pattern: /neighbor table overflow/,
    minutes: 15,
    atBoot: true,
    text: () => 'drops packets',
    details: 'its neighbour (ARP) table is full',
    next: `Raise net.ipv4.neigh.default.gc_thresh2 and gc_thresh3 in ${nameSetting('sysctls')}; for IPv6, those of net.ipv6.`,
  },
  {
    name: 'kernel',
    key: 'files',
    pattern: /file-max limit/,
    minutes: 15,
    text: () => 'cannot open more files',
    next: `Find the process that leaks files, or raise fs.file-max in ${nameSetting('sysctls')}.`,
  },
  {
    name: 'kernel',
    key: 'crash',
    pattern:
      /^(?:traps: )?(machined|apid|trustd|udevd|containerd[\w-]*|runc|kubelet|etcd|kube-[\w-]+)\[\d+\]:? (?:segfault at|trap |general protection)/,
    problemTimes: 3,
    atBoot: true,
    text: (program) => `${program} crashed`,
    next: `${kernelRegressionRemedy} "invalid opcode" means that the CPU type is too old. If several programs crash, test the memory.`,
  },
];
