import * as z from 'zod';
import type { MemoryUsage } from '../../domain/cluster/nodes/node.ts';
import type { PciCard } from '../../domain/deploy/machine.ts';
import type {
  ClockOffset,
  LoadAverage,
  MemoryModule,
  Processor,
  SystemInformation,
  TimeStatus,
} from '../../domain/tabs/overview.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { type ResourceReader, requireFirstResource, textOrEmptySchema, textSchema } from './resources.ts';
import type { TalosctlRow } from './table.ts';

/*
 * This file reads SystemInformations, Processors and MemoryModules of hardware.talos.dev. There is no recorded output
 * for Processors, so their fields are from Talos's pkg/machinery/resources/hardware/processor.go.
 */

/** A missing value, or a firmware placeholder such as "Not Specified", becomes null. */
const firmwareTextSchema = textSchema
  .nullish()
  .transform((text) =>
    text && !/^(not specified|to be filled.*|default string|none|unknown|0+)$/i.test(text) ? text : null,
  );
const optionalCountSchema = z
  .number()
  .nullish()
  .transform((amount) => amount || null);

const systemInformationSchema = z.object({
  manufacturer: firmwareTextSchema,
  productName: firmwareTextSchema,
  version: firmwareTextSchema,
  serialnumber: firmwareTextSchema,
});

export const readSystemInformation: ResourceReader<SystemInformation | null> = ([resource]) => {
  if (!resource) return null;
  const { manufacturer, productName, version, serialnumber } = systemInformationSchema.parse(resource.spec);
  return { manufacturer, product: productName, version, serial: serialnumber };
};

const processorSchema = z.object({
  socket: textSchema.nullish(),
  productName: firmwareTextSchema,
  coreCount: optionalCountSchema,
  threadCount: optionalCountSchema,
  maxSpeedMhz: optionalCountSchema,
});

export const readProcessors: ResourceReader<readonly Processor[]> = (resources) =>
  resources.map(({ metadata, spec }) => {
    const { socket, productName, coreCount, threadCount, maxSpeedMhz } = processorSchema.parse(spec);
    return {
      socket: socket ?? sanitizeLine(String(metadata.id)),
      product: productName,
      cores: coreCount,
      threads: threadCount,
      maxMegahertz: maxSpeedMhz,
    };
  });

const memoryModuleSchema = z.object({
  deviceLocator: textSchema.nullish(),
  sizeMiB: optionalCountSchema,
  productName: firmwareTextSchema,
  manufacturer: firmwareTextSchema,
  speed: optionalCountSchema,
});

const bytesPerMebibyte = 1024 ** 2;

export const readMemoryModules: ResourceReader<readonly MemoryModule[]> = (resources) =>
  resources.map(({ metadata, spec }) => {
    const { deviceLocator, sizeMiB, productName, manufacturer, speed } = memoryModuleSchema.parse(spec);
    return {
      slot: deviceLocator ?? sanitizeLine(String(metadata.id)),
      bytes: sizeMiB === null ? null : sizeMiB * bytesPerMebibyte,
      product: productName,
      manufacturer,
      megatransfers: speed,
    };
  });

export const readTimeStatus: ResourceReader<TimeStatus> = (resources) =>
  z
    .object({ synced: z.boolean(), syncDisabled: z.boolean().default(false) })
    .parse(requireFirstResource(resources).spec);

/** Parses a line such as "0.52 0.58 0.59 2/1213 40112" (see proc(5)). @throws Error for anything else */
export function parseLoadAverage(line: string): LoadAverage {
  const [lastMinute, five, fifteen] = line.trim().split(/\s+/).map(Number);
  if (lastMinute === undefined || five === undefined || fifteen === undefined || !(lastMinute + five + fifteen >= 0)) {
    throw new Error('no load average');
  }
  return { one: lastMinute, five, fifteen };
}

const pciDeviceSchema = z.object({
  class: textOrEmptySchema,
  subclass: textOrEmptySchema,
  vendor: textOrEmptySchema,
  product: textOrEmptySchema,
  driver: textOrEmptySchema,
});

export const readPciDevices: ResourceReader<readonly PciCard[]> = (resources) =>
  resources.map((resource) => {
    const { class: kind, subclass, vendor, product, driver } = pciDeviceSchema.parse(resource.spec);
    const address = textSchema.parse(resource.metadata.id);
    return { kind: kind || subclass, vendor, product, address, ...(driver !== '' && { driver }) };
  });

/** Go prints a time as "2026-11-23 05:02:59.291100497 +0000 UTC", without trailing zeros in the fraction. */
const goTimePattern = /^(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d)(?:\.(\d{1,9}))? ([+-]\d\d)(\d\d)\b/;

/** Returns whole seconds since the epoch and their fraction, both in ms. Adding them up would lose precision. */
function parseGoTime(cell: string | undefined): { readonly seconds: number; readonly fraction: number } | null {
  const [, date, time, digits = '', hours, minutes] = goTimePattern.exec(cell ?? '') ?? [];
  const seconds = Date.parse(`${date}T${time}${hours}:${minutes}`);
  return Number.isNaN(seconds) ? null : { seconds, fraction: Number(digits.padEnd(9, '0')) / 1e6 };
}

export function parseTimeCheckRow(row: TalosctlRow): ClockOffset | null {
  const own = parseGoTime(row['NODE-TIME']);
  const server = parseGoTime(row['NTP-SERVER-TIME']);
  const name = sanitizeLine(row['NTP-SERVER'] ?? '');
  if (own === null || server === null || name === '') return null;
  return { server: name, aheadMs: own.seconds - server.seconds + (own.fraction - server.fraction) };
}

const mebibyte = 1024 * 1024;

/** `talosctl memory` prints MiB. Its USED column includes the page cache, so TOTAL minus AVAILABLE is taken instead. */
export function parseMemoryRow(row: TalosctlRow): MemoryUsage | null {
  const total = Number(row.TOTAL);
  const available = Number(row.AVAILABLE);
  if (!Number.isFinite(total) || !Number.isFinite(available) || total <= 0) return null;
  return { totalBytes: total * mebibyte, usedBytes: Math.max(0, total - available) * mebibyte };
}
