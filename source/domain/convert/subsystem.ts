import { isPlainObject } from '../base/plain-object.ts';
import type { NodeRole } from '../cluster/nodes/node.ts';
import {
  type DocumentContent,
  formatFieldPath,
  MovedValue,
  type OldFormReader,
  type OldFormSection,
} from './old-form.ts';

/** A document in the new form. It may be partial, because merged files can each set some of its fields. */
export interface NewDocument {
  readonly kind: string;
  /** Null for kinds that occur only once. */
  readonly name: string | null;
  readonly content: Readonly<Record<string, DocumentContent | undefined>>;
}

/** Gives access to the files that are merged with the file being converted, for any machine. */
export interface MergedFilesLookup {
  /** Returns the files' values at an old-form path, in merge order. */
  values(place: string): readonly unknown[];
  has(kind: string, name?: string): boolean;
}

export interface ConversionContext {
  /** The role of the machines that use the file, or null if both roles use it. */
  readonly role: NodeRole | null;
  /** True if all of those machines boot with systemd-boot, and null if one did not report it. */
  readonly bootsWithUki: boolean | null;
  /**
   * True if no earlier file sets any part of the subsystem, in either form. The implicit defaults of the old
   * form are written only to this first file.
   */
  readonly isFirst: boolean;
  /** The cluster endpoint, if the file sets it. */
  readonly endpoint: string | null;
  readonly earlier: MergedFilesLookup;
  /** This covers both the earlier and the later files. */
  readonly others: MergedFilesLookup;
  /** Checks whether the file being converted already has this document. */
  has(kind: string, name?: string): boolean;
}

/** A part of the configuration that is converted from the old form to the new one as a unit. */
export interface Subsystem {
  readonly name: string;
  /** The subsystem's field paths in the main document. */
  readonly fieldPaths: readonly string[];
  /** The first Talos minor version that supports the subsystem. Set only if its document kinds are older than that. */
  readonly since?: string;
  /** Talos accepts both forms together, and the new form takes precedence. */
  readonly canCoexist?: true;
  /** Workers reject the subsystem's documents. */
  readonly isForControlPlanes?: true;
  /** Describes how behaviour would change. If set, the subsystem is converted only when the user names it. */
  readonly onRequest?: string;
  /** Returns the paths that are copied but not removed, because another subsystem also uses them. */
  keeps?(old: OldFormReader, context: ConversionContext): readonly string[];
  createDocuments(old: OldFormReader, context: ConversionContext): readonly NewDocument[];
}

type DocumentFields = Readonly<Record<string, DocumentContent | undefined>>;

/** Returns a list with the document, or an empty list if it would have no name and no fields. */
export function buildDocument(
  kind: string,
  content: DocumentFields,
  name: string | null = null,
): readonly NewDocument[] {
  const isEmpty = name === null && Object.values(content).every((value) => value === undefined);
  return isEmpty ? [] : [{ kind, name, content }];
}

/** Returns the fields, or undefined if none of them is set. */
export const groupFields = (content: DocumentFields): DocumentFields | undefined =>
  Object.values(content).every((value) => value === undefined) ? undefined : content;

/** The old form treats "", 0 and {} as unset, but the new form often takes them literally or rejects them. */
export function omitIfUnset(field: MovedValue | undefined): MovedValue | undefined {
  const value = field?.value;
  return value === '' || value === 0 || (isPlainObject(value) && Object.keys(value).length === 0) ? undefined : field;
}

/** Refuses a setting that is split across files, which Talos would merge differently in the new form. */
export function refuseSplitSetting(old: OldFormReader, setting: string): void {
  old.refuse(
    `${setting} is spread over several files, which Talos would merge differently in the new form: put it in one file`,
  );
}

/** Reads a feature's `enabled` flag. The new form is on if its document exists, so no other file may turn it off. */
export function isFeatureEnabled(old: OldFormReader, place: string, { isFirst, others }: ConversionContext): boolean {
  const isOn = old.at(place).read('enabled') === true;
  if (!isOn && !isFirst) old.refuse(`${place} does not say that it is enabled`);
  else if (!isOn && others.values(place).length > 0) refuseSplitSetting(old, place);
  return isOn;
}

/** Copies fields that have the same name in both forms. */
export const copyFields = (section: OldFormSection, ...names: readonly string[]): DocumentFields =>
  Object.fromEntries(names.map((name) => [name, omitIfUnset(section.take(name))]));

/** "disabled" in the old form is "enabled" in the new one. */
export function readEnabledFlag(section: OldFormSection): boolean | undefined {
  const disabled = section.read('disabled');
  return disabled === undefined ? undefined : disabled !== true;
}

/** Copies each entry of a map as written. Returns undefined if there are none. */
export function copyAllFields(section: OldFormSection): DocumentFields | undefined {
  const entries = section.entries().map(({ path }) => String(path.at(-1)));
  return entries.length === 0 ? undefined : Object.fromEntries(entries.map((name) => [name, section.take(name)]));
}

/** Manifests and static pods need a DNS name in the new form. */
export const isValidDocumentName = (name: string): boolean =>
  name.split('.').every((part) => /^[a-z\d](?:[a-z\d-]*[a-z\d])?$/.test(part));

const pemHeaderPrefix = '-----BEGIN';

function decodeBase64(text: string): string {
  try {
    return atob(text.replace(/\s/g, ''));
  } catch {
    return '';
  }
}

/** Keys and certificates are base64 in the old form, and plain PEM in the new one. */
export function readPem(old: OldFormReader, section: OldFormSection, name: string): string | undefined {
  const value = section.read(name);
  if (typeof value !== 'string' || value === '') return undefined;
  const text = value.includes(pemHeaderPrefix) ? value : decodeBase64(value);
  if (text.includes(pemHeaderPrefix)) return text;
  old.refuse(`${formatFieldPath([...section.path, name])} is not readable here, and the new form needs it as PEM`);
  return undefined;
}

export const getContentString = (value: DocumentContent | undefined): string | null => {
  const plain = value instanceof MovedValue ? value.value : value;
  return typeof plain === 'string' && plain !== '' ? plain : null;
};
