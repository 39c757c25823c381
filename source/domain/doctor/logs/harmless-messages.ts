/** `service` also covers pod logs. `event` is the reason and message of a Kubernetes event. */
type MessageOrigin = 'kernel' | 'service' | 'event';

/** Healthy clusters log these messages. test/fixtures/matched-words.txt has the exact sources. */
const harmlessMessageRules: readonly (readonly [place: MessageOrigin, source: string, words: RegExp])[] = [
  ['kernel', 'pods that come and go', /\b(?:veth|lxc|cali|cni)\w*[:)]|renamed from|(?:promiscuous|allmulticast) mode/],
  ['kernel', 'containers that start', /^(?:audit|kauditd|overlayfs: )/],
  [
    'kernel',
    'sloppy firmware',
    /^ACPI|\[Firmware (?:Bug|Warn)\]|^No Local Variables|^(?:No|Initialized) Arguments|^Arg\d:/,
  ],
  ['kernel', 'hardware that a server does not use', /^Bluetooth: |^snd_|EDID|^sr \d/],
  [
    'kernel',
    'a corrected PCIe error',
    /AER: |PCIe Bus Error|error status\/mask|: +\[ ?\d+\] [A-Z]\w+|\{\d+\}\[Hardware Error\]/,
  ],
  ['kernel', 'the kernel, which has coped', /completion polled|Possible SYN flooding|callbacks suppressed/],
  ['kernel', 'Secure Boot with eBPF, siderolabs/talos#8535', /^Lockdown: /],
  [
    'kernel',
    'a stack trace',
    /\+0x[\da-f]+\/0x|^ ?(?:R[A-Z\d]{2}|Code|CPU|Hardware name|Call Trace|Tainted): ?|<\/?(?:TASK|IRQ)>/,
  ],
  ['kernel', 'a report that has its own rule', /oom-killer|hung_task_timeout_secs/],
  [
    'service',
    'a kubelet that starts',
    /Accounting not enabled|Failed to set rlimit|checkpoint is not found|no imagefs label/,
  ],
  [
    'service',
    'a kubelet that adopts its pods',
    /Failed to create existing container|Failed creating a mirror pod|probe already exists/,
  ],
  [
    'service',
    'a container that is gone',
    /^RemoveContainer \(|ContainerStatus from runtime service failed|DeleteContainer returned error/,
  ],
  ['service', 'a node with more than three name servers', /Nameserver limits/],
  [
    'service',
    'etcd, kubernetes/kubernetes#134080',
    /on client endpoint|not cryptographically signed|grpc server on single port/,
  ],
  ['service', 'any Kubernetes client', /is deprecated|has been deprecated|too old resource version/],
  ['service', 'runc, and usage texts', /a copy of the executable|^(?:See|Run|Try) '.*--help'/],
  ['event', 'the kubelet and the endpoint controller', /InvalidDiskCapacity|DNSConfigForming|FailedToUpdateEndpoint/],
  ['event', 'a budget, while a new pod starts first', /UnmanagedPods/],
];

export const isHarmlessMessage = (origin: MessageOrigin, text: string): boolean =>
  harmlessMessageRules.some(([own, , pattern]) => own === origin && pattern.test(text));
