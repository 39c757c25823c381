import { expect, it } from 'vitest';
import {
  listLikelyCpuChips,
  parseSensorCelsius,
  toTemperatureMeter,
  toTrafficMeter,
} from '../../../source/domain/meters/gauges.ts';
import type { FileEntry } from '../../../source/domain/tabs/files.ts';

function sample(at: number, devices: Readonly<Record<string, number>>) {
  const side = (bytes: number) => ({ bytes, packets: 0, errors: 0, drops: 0 });
  const value = Object.entries(devices).map(([device, bytes]) => ({
    device,
    received: side(bytes),
    sent: side(bytes / 2),
  }));
  return { at, value };
}

it('measures traffic on the uplink, however busy the pod interfaces are', () => {
  const before = sample(0, { lo: 9e9, cilium_vxlan: 9e9, eno1: 1000, 'eno1.20': 1000, bond0: 1000 });
  const now = sample(2000, { lo: 9e10, cilium_vxlan: 9e10, eno1: 3000, 'eno1.20': 3000, bond0: 3000 });
  expect(toTrafficMeter(before, now)).toEqual({
    link: 'bond0',
    receivedBitsPerSecond: 8000,
    sentBitsPerSecond: 4000,
  });
  expect(toTrafficMeter(now, { ...before, at: 4000 })).toBeNull();
});

it("tries the CPU's sensor chip first and skips disk sensors", () => {
  const targets = [
    'virtual/thermal/thermal_zone0/hwmon0',
    'pci0000:00/0000:00:1d.0/0000:3a:00.0/nvme/nvme0/hwmon1',
    'platform/nct6775.656/hwmon/hwmon2',
    'platform/coretemp.0/hwmon/hwmon3',
  ];
  const entries = targets.map((path, at) => ({ name: `hwmon${at}`, target: `../../devices/${path}` }));
  expect(listLikelyCpuChips(entries as FileEntry[])).toEqual(['hwmon3', 'hwmon0', 'hwmon2']);
});

it('judges a temperature only by the limit of its sensor', () => {
  const heats = [94, 95, 100].map((celsius) => toTemperatureMeter(celsius, 100).heat);
  expect(heats).toEqual([null, 'hot', 'critical']);
  expect(toTemperatureMeter(99.6, null)).toEqual({ celsius: 100, heat: null });
  expect(['54125', '0', '-273150', '255000', 'x'].map(parseSensorCelsius)).toEqual([54.125, null, null, null, null]);
});
