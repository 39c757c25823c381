/** A document of a machine configuration. */
export interface ConfigurationDocument {
  /** "v1alpha1" for the main document, which has no kind. */
  readonly kind: string;
  /** null for kinds of which there is one. */
  readonly name: string | null;
  readonly value: Readonly<Record<string, unknown>>;
}

/** A step into a document: the name of a field, or an entry of a list. */
export type KeyStep = string | ListEntry;

interface ListEntry {
  /** Identifies the entry, e.g. "eth0"; its number if nothing else does. */
  readonly label: string;
  /** Where it is in the folder's list, from 0; null if only the node has it. */
  readonly index: number | null;
}

/** One value that differs between folder and node. Secrets are hidden, so it may be shown and stored. */
export interface Difference {
  readonly kind: string;
  readonly name: string | null;
  /** Empty if the whole document is missing on one side. */
  readonly path: readonly KeyStep[];
  /** undefined: the folder does not have it. */
  readonly folder: unknown;
  /** undefined: the node does not have it. */
  readonly node: unknown;
  /** Part of the value, or all of it, is hidden. */
  readonly isSecret: boolean;
}

/** "machine.network.interfaces[eth0].mtu"; a name with a dot is quoted. */
export function pathText(path: readonly KeyStep[]): string {
  return path.reduce<string>((text, step) => {
    if (typeof step !== 'string') return `${text}[${step.label}]`;
    if (/[.[\]"]/.test(step)) return `${text}["${step}"]`;
    return text === '' ? step : `${text}.${step}`;
  }, '');
}

/** "machine.sysctls" in the main document, "LinkConfig eth0: mtu" in others. */
export function placeText({ kind, name, path }: Pick<Difference, 'kind' | 'name' | 'path'>): string {
  const document = kind === 'v1alpha1' ? '' : [kind, name].filter((part) => part !== null).join(' ');
  return [document, pathText(path)].filter((part) => part !== '').join(': ') || 'the main document';
}

/** A patch in the form that `talosctl patch machineconfig` takes. */
type Patch = Readonly<Record<string, unknown>>;

/** Why there is no patch for a difference, in words. */
interface NoPatch {
  readonly why: string;
}

/** The fields that identify a document. */
const headOf = ({ kind, name }: Difference): Patch =>
  kind === 'v1alpha1' ? {} : { apiVersion: 'v1alpha1', kind, ...(name === null ? {} : { name }) };

/** The patch that gives the node what the folder has. Secrets and entries that only the node has need an editor. */
export function fixOf(difference: Difference): Patch | NoPatch {
  const { kind, path, folder, isSecret } = difference;
  if (kind === 'running') return { why: 'an upgrade changes this, not a patch' };
  if (isSecret) return { why: 'this is a secret: apply the configuration of the folder instead' };
  const steps = path.map((step) => (typeof step === 'string' ? step : null));
  const listAt = steps.indexOf(null);
  if (listAt !== -1 && (listAt !== steps.length - 1 || folder === undefined || difference.node !== undefined)) {
    return { why: 'talosctl appends to lists: apply the configuration of the folder instead' };
  }
  if (Array.isArray(folder) && difference.node !== undefined) {
    return { why: 'talosctl appends to lists: apply the configuration of the folder instead' };
  }
  if (path.length === 0) {
    return folder === undefined ? { ...headOf(difference), $patch: 'delete' } : (folder as Patch);
  }
  const names = steps.filter((step) => step !== null);
  const value = listAt === -1 ? folder : [folder];
  const innermost: unknown = folder === undefined ? { $patch: 'delete' } : value;
  const body = names.reduceRight<unknown>((inner, name) => ({ [name]: inner }), innermost) as Patch;
  return { ...headOf(difference), ...body };
}

/**
 * A place in a document that the folder deletes, e.g. with `$patch: delete`; the whole document if the path is empty. An entry of a list
 * is named by one of its values.
 */
export interface Deletion {
  readonly kind: string;
  readonly name: string | null;
  readonly path: readonly string[];
}
