import { isFields } from '../fields.ts';
import { type Content, fieldPathWords, Moved, type OldForm, type OldSection } from './old-form.ts';

export type ConvertedRole = 'controlplane' | 'worker';

/** A document of the new form, or a part of one: files that are merged may each have some of its fields. */
export interface NewDocument {
  readonly kind: string;
  /** null for kinds of which there is one. */
  readonly name: string | null;
  readonly content: Readonly<Record<string, Content | undefined>>;
}

/** Files that are merged with the one that is converted, for any machine. */
export interface OtherFiles {
  /** What they have at a place of the old form, in their order. */
  values(place: string): readonly unknown[];
  has(kind: string, name?: string): boolean;
}

/** What a rule has to know beside the part that it converts. */
export interface Context {
  /** The type of the machines that use the file; null if they are of both types. */
  readonly role: ConvertedRole | null;
  /** All of these machines boot with systemd-boot; null if one did not say. */
  readonly bootsWithUki: boolean | null;
  /**
   * No file that is merged before has anything of the subsystem, in either form. What Talos adds to the old form by itself is written
   * there, and only there.
   */
  readonly isFirst: boolean;
  /** That of the cluster, if the file says so. */
  readonly endpoint: string | null;
  readonly earlier: OtherFiles;
  /** All of them: those that are merged before it, and those after. */
  readonly others: OtherFiles;
  /** Whether the file itself has this document already. */
  has(kind: string, name?: string): boolean;
}

/** A part of the configuration that is in the old form, or in the new one, but never in both. */
export interface Subsystem {
  readonly name: string;
  /** Its places in the main document. */
  readonly takes: readonly string[];
  /** The first Talos minor that knows all of it, if its kinds alone do not say so. */
  readonly since?: string;
  /** Talos uses both forms together; the new one wins. */
  readonly isTogether?: true;
  /** Workers refuse its documents. */
  readonly isForControlPlanes?: true;
  /** What is not the same afterwards, so that it is only converted if the user names it. */
  readonly onRequest?: string;
  /** Those of its places that are copied and not removed, because another subsystem also uses them. */
  keeps?(old: OldForm, context: Context): readonly string[];
  makes(old: OldForm, context: Context): readonly NewDocument[];
}

type Fields = Readonly<Record<string, Content | undefined>>;

/** The document, unless it would be empty. */
export function document(kind: string, content: Fields, name: string | null = null): readonly NewDocument[] {
  const isEmpty = name === null && Object.values(content).every((value) => value === undefined);
  return isEmpty ? [] : [{ kind, name, content }];
}

/** Several fields under one name; undefined if all are missing. */
export const group = (content: Fields): Fields | undefined =>
  Object.values(content).every((value) => value === undefined) ? undefined : content;

/** The old form reads "", 0 and {} as "not set". The new one often takes them at their word, or refuses them. */
export function given(field: Moved | undefined): Moved | undefined {
  const value = field?.value;
  return value === '' || value === 0 || (isFields(value) && Object.keys(value).length === 0) ? undefined : field;
}

/** For settings whose new documents Talos merges by other rules than the old form. */
export function refuseSplit(old: OldForm, what: string): void {
  old.refuse(
    `${what} is spread over several files, which Talos would merge differently in the new form: put it in one file`,
  );
}

/** A feature that is on if its document exists. Only the first file that has the feature can leave the document out. */
export function isSwitchedOn(old: OldForm, place: string, { isFirst, others }: Context): boolean {
  const isOn = old.at(place).read('enabled') === true;
  if (!isOn && !isFirst) old.refuse(`${place} does not say that it is enabled`);
  else if (!isOn && others.values(place).length > 0) refuseSplit(old, place);
  return isOn;
}

/** Fields that have the same name in both forms. */
export const same = (section: OldSection, ...names: readonly string[]): Fields =>
  Object.fromEntries(names.map((name) => [name, given(section.take(name))]));

/** "disabled" in the old form is "enabled" in the new one. */
export function enabledBy(section: OldSection): boolean | undefined {
  const disabled = section.read('disabled');
  return disabled === undefined ? undefined : disabled !== true;
}

/** The entries of a map, each as it is written; undefined if there are none. */
export function fieldsIn(section: OldSection): Fields | undefined {
  const entries = section.entries().map(({ path }) => String(path.at(-1)));
  return entries.length === 0 ? undefined : Object.fromEntries(entries.map((name) => [name, section.take(name)]));
}

/** Manifests and static pods need a DNS name in the new form. */
export const isDocumentName = (name: string): boolean =>
  name.split('.').every((part) => /^[a-z\d](?:[a-z\d-]*[a-z\d])?$/.test(part));

const pemStart = '-----BEGIN';

function decoded(text: string): string {
  try {
    return atob(text.replace(/\s/g, ''));
  } catch {
    return '';
  }
}

/** A key or certificate: base64 in the old form, plain PEM in the new one. */
export function pemIn(old: OldForm, section: OldSection, name: string): string | undefined {
  const value = section.read(name);
  if (typeof value !== 'string' || value === '') return undefined;
  const text = value.includes(pemStart) ? value : decoded(value);
  if (text.includes(pemStart)) return text;
  old.refuse(`${fieldPathWords([...section.path, name])} is not readable here, and the new form needs it as PEM`);
  return undefined;
}

export const contentText = (value: Content | undefined): string | null => {
  const plain = value instanceof Moved ? value.value : value;
  return typeof plain === 'string' && plain !== '' ? plain : null;
};
