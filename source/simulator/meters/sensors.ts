import type { NodeState } from '../cluster/world-state.ts';
import { getSystemInformation } from '../machine/hardware.ts';
import { getAverageBusyCores } from '../machine/kernel.ts';

/** A sensor chip, as listed in /sys/class/hwmon. */
export interface SimulatedChip {
  /** The chip's folder under /sys/devices. The last segment is its entry in /sys/class/hwmon. */
  readonly path: readonly string[];
  readonly files: Readonly<Record<string, string | number>>;
}

const nvmeChip: SimulatedChip = {
  path: ['pci0000:00', '0000:00:01.1', '0000:01:00.0', 'nvme', 'nvme0', 'hwmon0'],
  files: { name: 'nvme', temp1_label: 'Composite', temp1_input: 38_850, temp1_crit: 84_850 },
};

/** The ARM machines are virtual and have no sensors. AMD's chip reports no critical temperature. */
export function listSensorChips(state: NodeState, now: number): readonly SimulatedChip[] {
  const { node, hasVaryingLoad } = state;
  if (node.architecture === 'arm64') return [];
  const load = hasVaryingLoad ? getAverageBusyCores(state, now, 60) / node.cores : node.load;
  const input = (idle: number): number => 1000 * Math.round(idle + 35 * load);
  const cpu: SimulatedChip = getSystemInformation(state).processor.startsWith('AMD')
    ? {
        path: ['pci0000:00', '0000:00:18.3', 'hwmon', 'hwmon1'],
        files: { name: 'k10temp', temp1_label: 'Tctl', temp1_input: input(46) },
      }
    : {
        path: ['platform', 'coretemp.0', 'hwmon', 'hwmon1'],
        files: { name: 'coretemp', temp1_label: 'Package id 0', temp1_input: input(55), temp1_crit: 100_000 },
      };
  return node.installation.systemDisk.startsWith('nvme') ? [nvmeChip, cpu] : [cpu];
}
