import type { NodeState, World } from '../cluster/world-state.ts';
import { getPartitionDevice, listPartitions } from '../machine/disks.ts';
import { getSystemInformation } from '../machine/hardware.ts';
import { formatProcCmdline, inventKernelVersion } from '../machine/kernel.ts';
import { getGatewayAddress, getUplinkName } from '../machine/network-links.ts';
import { createDmesgLine, type DmesgOrigin, type SimulatedLogLine } from './kernel-lines.ts';
import recordedLines from './recorded-boot.json' with { type: 'json' };

// The kernel log of a real boot that went well (test/fixtures/real-vm/worker-boot-dmesg.txt.gz), with its harmless
// errors. Each line is "MS LEVEL TEXT". Lines about the devices of that virtual machine are left out.

/** The recorded boot took 104 s. A simulated one is ten times as fast. */
const speedUp = 10;

type Replacement = readonly [recorded: RegExp, own: string];

/** The recorded disk is vda, and its partitions 2 to 4 are META, STATE and EPHEMERAL. */
function listDiskReplacements({ installed }: NodeState): readonly Replacement[] {
  const partitions = listPartitions(installed).slice(-3);
  const devices = partitions.flatMap((partition, at): readonly Replacement[] => {
    const device = getPartitionDevice(partition);
    return [
      [new RegExp(`(?<=XFS \\()vda${at + 2}`), installed.encryptionKey ? `dm-${at - 1}` : device],
      [new RegExp(`(?<=/dev/)vda${at + 2}`), device],
    ];
  });
  // The node's own disk may be vda too, with higher numbers, so the last partition is replaced first.
  return [
    ...devices.toReversed(),
    [/(?<=\/dev\/)vda(?=")/, installed.systemDisk],
    [/(?<=disk size is )\d+/, String(Math.floor((partitions.at(-1)?.bytes ?? 0) / 2 ** 20))],
  ];
}

/** Each node keeps its own names, versions and hardware. */
function listReplacements(world: World, state: NodeState): readonly Replacement[] {
  const { node } = state;
  const { cores, memoryMegabytes } = node;
  return [
    [/(?<=^Linux version ).*/, `${inventKernelVersion(node.talosVersion)} (root@buildkitsandbox) #1 SMP`],
    [/(?<=[Cc]ommand line: ).*/, formatProcCmdline(world, state)],
    [/(?<=booting Talos ).*/, node.talosVersion],
    [/(?<=kubelet:)v[\d.]+/, node.kubernetesVersion],
    [/(?<=\[initramfs\] CPU: ).*/, `${getSystemInformation(state).processor}, ${cores} core(s)`],
    [/(?<=Brought up 1 node, ).*/, `${cores} CPUs`],
    [/(?<=^Memory: ).*/, `${memoryMegabytes * 1000}K/${memoryMegabytes * 1024}K available`],
    [/(?<=memory size is )\d+/, String(memoryMegabytes)],
    [/(?<=extension schematic ).*/, node.schematic ?? ''],
    [/(?<="node_id": ")\w+/, node.nodeId],
    [/(?<="hostname": ")vm-2/, node.hostname],
    [/(?<=TimeServerSpecController", "addresses": \[")10\.77\.0\.1/, 'time.cloudflare.com'],
    [/10\.77\.0\.12/, node.address],
    [/10\.77\.0\.1\b/, getGatewayAddress(state)],
    [/enp0s4/, getUplinkName(state)],
    ...listDiskReplacements(state),
  ];
}

const x86Pattern = /^x86|BIOS-|APIC|tsc|TSC|hpet|HPET|MTRR|i8042|serio|\.\.TIMER|NX \(/;
/** A node that is still booting has not come this far. */
const endOfBootPattern = /service\[kubelet\]\(Running\): Health check successful/;

function buildLines({ node, bootedAt, booting }: NodeState, replacements: readonly Replacement[]) {
  const end = booting ? recordedLines.findIndex((line) => endOfBootPattern.test(line)) : undefined;
  let at = bootedAt;
  return recordedLines.slice(0, end).flatMap((line) => {
    const [, ms, level, recorded = ''] = /^(\d+) (\w+) (.*)/.exec(line) ?? [];
    if (node.schematic === null && recorded.includes('extension schematic')) return [];
    // The kernel's clock steps back when it is calibrated.
    at = Math.max(at, bootedAt + Math.floor(Number(ms) / speedUp));
    const text = replacements.reduce((done, [pattern, own]) => done.replace(pattern, () => own), recorded);
    if (node.architecture !== 'amd64' && level !== 'talos' && x86Pattern.test(text)) return [];
    return createDmesgLine(at, (level === 'talos' ? level : `kern: ${level}`) as DmesgOrigin, text);
  });
}

/** A log that is followed is built again several times a second. */
const linesByBoot = new Map<string, readonly SimulatedLogLine[]>();
const maxKeptBoots = 200;

export function listRecordedBootLines(world: World, state: NodeState): readonly SimulatedLogLine[] {
  const replacements = listReplacements(world, state);
  const key = JSON.stringify([state.bootedAt, state.booting, replacements.map(([, own]) => own)]);
  const lines = linesByBoot.get(key) ?? buildLines(state, replacements);
  if (linesByBoot.size >= maxKeptBoots) linesByBoot.clear();
  linesByBoot.set(key, lines);
  return lines;
}
