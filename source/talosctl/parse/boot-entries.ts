import * as z from 'zod';
import { isBootEntryName } from '../../domain/talos/boot-entries.ts';
import { type ResourceReader, textSchema } from './resources.ts';

export const defaultBootEfiVarPath =
  '/sys/firmware/efi/efivars/LoaderEntryDefault-4a67b082-0a4c-41cf-b6c7-440b29bb8c4f';

const bootedEntrySchema = z.object({ bootedEntry: textSchema.nullish() });

/** Reads `get bootedentry` (Talos 1.11 and newer). Returns null without systemd-boot. */
export const readBootedEntry: ResourceReader<string | null> = ([first]) =>
  first ? (bootedEntrySchema.parse(first.spec).bootedEntry ?? null) : null;

/**
 * The EFI variable has four bytes of attributes, then a name like "Talos-v1.13.4~1.efi" in UTF-16.
 * @throws Error if the entry is not a Talos entry
 */
export function parseDefaultBootEntry(variable: string): string {
  const name = variable.slice(4).replaceAll('\0', '');
  if (!isBootEntryName(name)) throw new Error('the default boot entry is not one of Talos');
  return name;
}

/** Reads `get servicepids`, which lists the installer for as long as it runs. */
export const readIsInstalling: ResourceReader<boolean> = (all) =>
  all.some(({ metadata }) => metadata.id === 'installer');
