import { fullnessOf, type Mount } from '../file-systems.ts';
import type { FileEntry } from '../tabs/files.ts';
import { type DeviceCounters, deviceRates } from '../tabs/network.ts';
import type { DiskMeter, TemperatureMeter, TrafficMeter } from './meters.ts';

/** The use of /var; null if it is not mounted. Of several mounts in one place, the last one is visible. */
export function diskMeterOf(mounts: readonly Mount[]): DiskMeter | null {
  const mount = mounts.findLast(({ place }) => place === '/var');
  if (mount === undefined || mount.usedPercent === null) return null;
  return { usedPercent: mount.usedPercent, totalBytes: mount.totalBytes, fullness: fullnessOf(mount) };
}

/** The kernel's names for network cards and bonds. Pod and VLAN devices only count the same traffic again. */
const uplinkNames = /^(?:bond|en|eth|wl|ib)[^.]*$/;

const bytesOf = ({ received, sent }: DeviceCounters): number => received.bytes + sent.bytes;

/** The link that has carried the most since boot. A bond counts what its ports carry, and wins a tie. */
function busiestLink(devices: readonly DeviceCounters[]): string | undefined {
  const uplinks = devices.filter(({ device }) => uplinkNames.test(device));
  const candidates = uplinks.length > 0 ? uplinks : devices.filter(({ device }) => device !== 'lo');
  const weight = (one: DeviceCounters): number => bytesOf(one) * (one.device.startsWith('bond') ? 2 : 1);
  return candidates.toSorted((a, b) => weight(b) - weight(a))[0]?.device;
}

/** /proc/net/dev, and when it was read, in ms. */
export interface TrafficSample {
  readonly value: readonly DeviceCounters[];
  readonly at: number;
}

/** null if the counters went back, as after a reboot. */
export function trafficMeterOf(before: TrafficSample, now: TrafficSample): TrafficMeter | null {
  const link = busiestLink(now.value);
  if (link === undefined) return null;
  const { received = null, sent = null } = deviceRates(now, before).get(link) ?? {};
  if (received === null || sent === null) return null;
  return { link, receivedBitsPerSecond: 8 * received, sentBitsPerSecond: 8 * sent };
}

/** The names of hwmon chips whose `temp1` is the CPU: Intel, AMD, and the thermal zones of ARM boards. */
export const isCpuChip = (name: string): boolean =>
  /^(?:coretemp|k10temp|zenpower|(?:cpu\d*|soc|package)[_-]thermal)$/.test(name);

/** The devices behind such chips, most likely first. AMD's sensor is function 3 of PCI device 18. */
const cpuDevices = [/\/coretemp\./, /:00:18\.3\//, /\/thermal_zone\d+\//];

/** Each name costs a start of talosctl. */
const mostChips = 4;

/** The entries of /sys/class/hwmon that may measure the CPU, most likely first. The numbers can change with each boot. */
export function likelyCpuChips(entries: readonly FileEntry[]): readonly string[] {
  const rank = ({ target }: FileEntry): number => {
    const at = cpuDevices.findIndex((device) => device.test(target ?? ''));
    return at === -1 ? cpuDevices.length : at;
  };
  return entries
    .filter(({ name, target }) => /^hwmon\d+$/.test(name) && !/\/nvme/.test(target ?? ''))
    .toSorted((a, b) => rank(a) - rank(b))
    .slice(0, mostChips)
    .map(({ name }) => name);
}

/** A file of a sensor, which has thousandths of a degree; null if it cannot be a temperature. */
export function celsiusOf(text: string): number | null {
  const celsius = /^\d+$/.test(text) ? Number(text) / 1000 : 0;
  return celsius > 0 && celsius < 150 ? celsius : null;
}

/** So many degrees below the critical limit count as hot. */
const hotMargin = 5;

/** @param critical - the sensor's own limit; null if it has none */
export function temperatureMeterOf(celsius: number, critical: number | null): TemperatureMeter {
  const margin = (critical ?? Number.POSITIVE_INFINITY) - celsius;
  return {
    celsius: Math.round(celsius),
    heat: margin <= 0 ? 'critical' : margin <= hotMargin ? 'hot' : null,
  };
}
