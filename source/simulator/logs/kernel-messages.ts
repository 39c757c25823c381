import type { NodeState, World } from '../cluster/world-state.ts';
import { getPartitionDevice, listPartitions } from '../machine/disks.ts';
import { getSystemInformation } from '../machine/hardware.ts';
import { getUplinkName, getVethName, listHostLinks } from '../machine/network-links.ts';
import { pickBySeed } from '../seeded-random.ts';
import { hourMs, minuteMs, secondMs } from '../units.ts';
import { createDmesgLine, type SimulatedLogLine } from './kernel-lines.ts';
import type { LogGenerator } from './log-texts.ts';
import { listRecordedBootLines } from './recorded-boot.ts';

/* The kernel log of a healthy machine. It names the same links and disks as the machine's resources. */

function listDiskMessages({ installed, node }: NodeState): readonly string[] {
  const { systemDisk } = installed;
  const partitions = listPartitions(installed).map((partition) => getPartitionDevice(partition));
  return [
    ...(systemDisk.startsWith('nvme') ? [`nvme nvme0: ${node.cores}/0/0 default/read/poll queues`] : []),
    ...[systemDisk, ...(installed.userDisks ?? [])]
      .filter((disk) => disk.startsWith('sd'))
      .map((disk, at) => `sd ${at}:0:0:0: [${disk}] Attached SCSI disk`),
    `${systemDisk}: ${partitions.join(' ')}`,
  ];
}

/** These take the place of the devices in the recorded boot. */
function listHardwareMessages(state: NodeState): readonly string[] {
  const { extensions } = state.node;
  const { manufacturer, productName } = getSystemInformation(state);
  return [
    `DMI: ${manufacturer} ${productName}`,
    ...(extensions.some(({ name }) => name === 'i915')
      ? ['[drm] Initialized i915 1.6.0 for 0000:00:02.0 on minor 0']
      : []),
    ...listDiskMessages(state),
    ...listHostLinks(state).flatMap(({ name, isUp, hardware }) =>
      isUp && hardware?.speed ? `${hardware.driver} ${name}: NIC Link is Up ${hardware.speed} Mbps Full Duplex` : [],
    ),
    `8021q: adding VLAN 0 to HW filter on device ${getUplinkName(state)}`,
  ];
}

const toLines = (at: number, messages: readonly string[], gapMs: number): readonly SimulatedLogLine[] =>
  messages.map((message, index) => createDmesgLine(at + (index + 1) * gapMs, 'kern: info', message));

/** Returns the lines of the boot, and those of the bridge as pods come and go. */
export function listKernelEventLines(world: World, state: NodeState): readonly SimulatedLogLine[] {
  const bridgeLines = state.applicationPods.flatMap(({ id, from, to }, index) => {
    const start = Math.max(from, state.bootedAt + 12 * secondMs + 310 * index);
    if (to <= start) return [];
    const link = getVethName(state, id);
    const port = `cni0: port ${index + 2}(${link}) entered`;
    return [
      ...toLines(start, [`${port} blocking state`, `${link}: entered promiscuous mode`, `${port} forwarding state`], 3),
      ...(Number.isFinite(to) ? toLines(to, [`${link}: left promiscuous mode`, `${port} disabled state`], 3) : []),
    ];
  });
  return [
    ...listRecordedBootLines(world, state),
    ...toLines(state.bootedAt, listHardwareMessages(state), 137),
    ...bridgeLines,
  ];
}

/** After the boot a healthy kernel is silent, and only Talos writes to its log. */
const quietLogGenerator: LogGenerator = {
  every: 40 * minuteMs,
  spread: 30 * minuteMs,
  text(state, at, chance) {
    const [message, controller] = pickBySeed(
      [
        [`adjusting time (slew) by ${(chance % 900) / 100}ms via 162.159.200.1, state TIME_OK`, 'time.SyncController'],
        [`assigned address ${state.node.address}/24 to ${getUplinkName(state)}`, 'network.AddressSpecController'],
        ['synchronized RTC with system clock', 'time.SyncController'],
        ['updated dns server nameservers', 'network.DNSResolveCacheController'],
      ],
      chance,
    );
    return createDmesgLine(at, 'talos', `${message} {"component": "controller-runtime", "controller": "${controller}"}`)
      .text;
  },
};

/** A cluster without applications has lately written as often as in the recordings, but not enough to push out its boot. */
export const getKernelLogGenerator = ({ scenario }: World): LogGenerator =>
  scenario.applications
    ? quietLogGenerator
    : { ...quietLogGenerator, every: 80 * secondMs, spread: minuteMs, since: scenario.startedAt - 9 * hourMs };
