import type { FileEntry } from '../tabs/files.ts';
import { computeDeviceRates, type DeviceCounters } from '../tabs/network.ts';
import { getFullness, type Mount } from '../talos/file-systems.ts';
import type { DiskMeter, TemperatureMeter, TrafficMeter } from './meters.ts';

/** Returns the usage of /var, or null if it is not mounted. If it is mounted several times, the last mount counts. */
export function toDiskMeter(mounts: readonly Mount[]): DiskMeter | null {
  const mount = mounts.findLast(({ place }) => place === '/var');
  if (mount === undefined || mount.usedPercent === null) return null;
  return { ...mount, usedPercent: mount.usedPercent, fullness: getFullness(mount) };
}

/** Matches network cards and bonds. Pod and VLAN devices would only count the same traffic again. */
const uplinkNamePattern = /^(?:bond|en|eth|wl|ib)[^.]*$/;

const getTotalBytes = ({ received, sent }: DeviceCounters): number => received.bytes + sent.bytes;

/** Picks the link with the most traffic since boot. A bond includes its ports' traffic and is preferred to them. */
function findBusiestLink(devices: readonly DeviceCounters[]): string | undefined {
  const uplinks = devices.filter(({ device }) => uplinkNamePattern.test(device));
  const candidates = uplinks.length > 0 ? uplinks : devices.filter(({ device }) => device !== 'lo');
  const weight = (device: DeviceCounters): number => getTotalBytes(device) * (device.device.startsWith('bond') ? 2 : 1);
  return candidates.toSorted((a, b) => weight(b) - weight(a))[0]?.device;
}

/** A reading of /proc/net/dev, with its time in milliseconds. */
export interface TrafficSample {
  readonly value: readonly DeviceCounters[];
  readonly at: number;
}

/** Returns null if the counters have decreased, as they do after a reboot. */
export function toTrafficMeter(before: TrafficSample, now: TrafficSample): TrafficMeter | null {
  const link = findBusiestLink(now.value);
  if (link === undefined) return null;
  const { received = null, sent = null } = computeDeviceRates(now, before).get(link) ?? {};
  if (received === null || sent === null) return null;
  return { link, receivedBitsPerSecond: 8 * received, sentBitsPerSecond: 8 * sent };
}

/** On these hwmon chips (Intel, AMD and the thermal zones of ARM boards), `temp1` is the CPU. */
export const isCpuSensorChip = (name: string): boolean =>
  /^(?:coretemp|k10temp|zenpower|(?:cpu\d*|soc|package)[_-]thermal)$/.test(name);

/** The most likely device comes first. AMD's sensor is function 3 of PCI device 18. */
const cpuSensorPathPatterns = [/\/coretemp\./, /:00:18\.3\//, /\/thermal_zone\d+\//];

/** The number is limited because reading each chip's name takes a separate talosctl process. */
const maxProbedChips = 4;

/** Ranks the entries of /sys/class/hwmon that may measure the CPU. Their numbers can change with each boot. */
export function listLikelyCpuChips(entries: readonly FileEntry[]): readonly string[] {
  const rank = ({ target }: FileEntry): number => {
    const at = cpuSensorPathPatterns.findIndex((device) => device.test(target ?? ''));
    return at === -1 ? cpuSensorPathPatterns.length : at;
  };
  return entries
    .filter(({ name, target }) => /^hwmon\d+$/.test(name) && !/\/nvme/.test(target ?? ''))
    .toSorted((a, b) => rank(a) - rank(b))
    .slice(0, maxProbedChips)
    .map(({ name }) => name);
}

/** A sensor file holds thousandths of a degree. Returns null if the value is not a plausible temperature. */
export function parseSensorCelsius(text: string): number | null {
  const celsius = /^\d+$/.test(text) ? Number(text) / 1000 : 0;
  return celsius > 0 && celsius < 150 ? celsius : null;
}

/** A temperature within this margin of the critical limit counts as hot. */
const hotMarginCelsius = 5;

/** `critical` is the sensor's own limit, or null if it has none. */
export function toTemperatureMeter(celsius: number, critical: number | null): TemperatureMeter {
  const margin = (critical ?? Number.POSITIVE_INFINITY) - celsius;
  return {
    celsius: Math.round(celsius),
    heat: margin <= 0 ? 'critical' : margin <= hotMarginCelsius ? 'hot' : null,
  };
}
