import type { ReadingName, ReadingValues } from '../../domain/base/freshness.ts';
import {
  isCpuSensorChip,
  listLikelyCpuChips,
  parseSensorCelsius,
  toTemperatureMeter,
} from '../../domain/meters/gauges.ts';
import type { TemperatureMeter } from '../../domain/meters/meters.ts';

/** 'refused' means that the node responded with an error, and 'failed' that a retry may help. */
export type NodeTabReader = <K extends ReadingName>(
  reading: K,
  ...args: readonly string[]
) => Promise<{ readonly value: ReadingValues[K] } | 'refused' | 'failed'>;

/** The sensor stays the same until the next boot. */
export interface CpuTemperatureSensor {
  readonly file: string;
  /** The critical temperature in °C, or null if the chip reports none. */
  readonly critical: number | null;
}

const hwmonPath = '/sys/class/hwmon';

/** Returns 'none' if the machine has no such sensor, like most virtual ones. This usually takes three calls. */
export async function findCpuSensor(read: NodeTabReader): Promise<CpuTemperatureSensor | 'none' | 'failed'> {
  const folder = await read('list', hwmonPath);
  if (typeof folder === 'string') return folder === 'refused' ? 'none' : folder;
  for (const chip of listLikelyCpuChips(folder.value.entries)) {
    const name = await read('sensorFile', `${hwmonPath}/${chip}/name`);
    if (name === 'failed') return name;
    if (name === 'refused' || !isCpuSensorChip(name.value)) continue;
    const limit = await read('sensorFile', `${hwmonPath}/${chip}/temp1_crit`);
    if (limit === 'failed') return limit;
    const critical = limit === 'refused' ? null : parseSensorCelsius(limit.value);
    return { file: `${hwmonPath}/${chip}/temp1_input`, critical };
  }
  return 'none';
}

export async function readCpuTemperature(
  read: NodeTabReader,
  sensor: CpuTemperatureSensor,
): Promise<TemperatureMeter | null> {
  const text = await read('sensorFile', sensor.file);
  const celsius = typeof text === 'string' ? null : parseSensorCelsius(text.value);
  return celsius === null ? null : toTemperatureMeter(celsius, sensor.critical);
}
