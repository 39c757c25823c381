export interface ConfigDocument {
  /** This is "v1alpha1" for the main document, which has no kind. */
  readonly kind: string;
  /** Null for kinds that occur only once. */
  readonly name: string | null;
  readonly value: Readonly<Record<string, unknown>>;
}

export type ConfigDocuments = readonly ConfigDocument[];

export type KeyPathSegment = string | ListEntrySegment;

interface ListEntrySegment {
  /** The label identifies the entry, e.g. "eth0". It falls back to the entry's number. */
  readonly label: string;
  /** The zero-based index in the folder's list, or null if only the node has the entry. */
  readonly index: number | null;
}

/** One value that differs between folder and node. Secrets are hidden, so it may be shown and stored. */
export interface ConfigDifference {
  readonly kind: string;
  readonly name: string | null;
  /** The path is empty if the whole document is missing on one side. */
  readonly path: readonly KeyPathSegment[];
  /** Undefined if the folder lacks the value. */
  readonly folder: unknown;
  /** Undefined if the node lacks the value. */
  readonly node: unknown;
  /** Whether part or all of the value is hidden. */
  readonly isSecret: boolean;
}

/** Returns e.g. "machine.network.interfaces[eth0].mtu". Names that contain a dot are quoted. */
export function formatKeyPath(path: readonly KeyPathSegment[]): string {
  return path.reduce<string>((text, step) => {
    if (typeof step !== 'string') return `${text}[${step.label}]`;
    if (/[.[\]"]/.test(step)) return `${text}["${step}"]`;
    return text === '' ? step : `${text}.${step}`;
  }, '');
}

/** Returns e.g. "machine.sysctls" for the main document, or "LinkConfig eth0: mtu" for another one. */
export function formatConfigLocation({ kind, name, path }: Pick<ConfigDifference, 'kind' | 'name' | 'path'>): string {
  const document = kind === 'v1alpha1' ? '' : [kind, name].filter((part) => part !== null).join(' ');
  return [document, formatKeyPath(path)].filter((part) => part !== '').join(': ') || 'the main document';
}

/** A patch in the form that `talosctl patch machineconfig` takes. */
type ConfigPatch = Readonly<Record<string, unknown>>;

interface NoPatchReason {
  readonly reason: string;
}

const getDocumentHeader = ({ kind, name }: ConfigDifference): ConfigPatch =>
  kind === 'v1alpha1' ? {} : { apiVersion: 'v1alpha1', kind, ...(name === null ? {} : { name }) };

/** Builds the patch that makes the node match the folder. Secrets and node-only list entries need an editor. */
export function buildFixPatch(difference: ConfigDifference): ConfigPatch | NoPatchReason {
  const { kind, path, folder, isSecret } = difference;
  if (kind === 'running') return { reason: 'an upgrade changes this, not a patch' };
  if (isSecret) return { reason: 'this is a secret: apply the configuration of the folder instead' };
  const steps = path.map((step) => (typeof step === 'string' ? step : null));
  const listAt = steps.indexOf(null);
  if (listAt !== -1 && (listAt !== steps.length - 1 || folder === undefined || difference.node !== undefined)) {
    return { reason: 'talosctl appends to lists: apply the configuration of the folder instead' };
  }
  if (Array.isArray(folder) && difference.node !== undefined) {
    return { reason: 'talosctl appends to lists: apply the configuration of the folder instead' };
  }
  if (path.length === 0) {
    return folder === undefined ? { ...getDocumentHeader(difference), $patch: 'delete' } : (folder as ConfigPatch);
  }
  const names = steps.filter((step) => step !== null);
  const value = listAt === -1 ? folder : [folder];
  const innermost: unknown = folder === undefined ? { $patch: 'delete' } : value;
  const body = names.reduceRight<unknown>((inner, name) => ({ [name]: inner }), innermost) as ConfigPatch;
  return { ...getDocumentHeader(difference), ...body };
}

/**
 * A path that the folder deletes from a document, e.g. with `$patch: delete`. An empty path means the whole document. A
 * list entry is identified by one of its values.
 */
export interface ConfigDeletion {
  readonly kind: string;
  readonly name: string | null;
  readonly path: readonly string[];
}
