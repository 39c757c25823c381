/** A workload in a journal, or as the key of a map: "KIND NAMESPACE/NAME". Only this file builds or reads one. */
export type WorkloadKey = `${string} ${string}/${string}`;

export interface WorkloadRef {
  /** A pod without an owner has the kind Pod. */
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly key: WorkloadKey;
}

export const formatWorkloadKey = ({ kind, namespace, name }: Omit<WorkloadRef, 'key'>): WorkloadKey =>
  `${kind} ${namespace}/${name}`;

export const toWorkloadRef = (kind: string, namespace: string, name: string): WorkloadRef => ({
  kind,
  namespace,
  name,
  key: formatWorkloadKey({ kind, namespace, name }),
});

/** @param id - "NAMESPACE/NAME" */
export function toWorkloadKey(kind: string, id: string): WorkloadKey {
  const [namespace = '', name = ''] = id.split('/');
  return formatWorkloadKey({ kind, namespace, name });
}

export function parseWorkloadKey(key: string): WorkloadRef {
  const space = key.indexOf(' ');
  const slash = key.indexOf('/');
  return toWorkloadRef(key.slice(0, space), key.slice(space + 1, slash), key.slice(slash + 1));
}

export const isOfKind = (key: string, ...kinds: readonly string[]): boolean =>
  kinds.some((kind) => key.startsWith(`${kind} `));

/** "NAMESPACE/NAME" */
export const getAppName = (key: string): string => key.slice(key.indexOf(' ') + 1);

/**
 * Returns a function that names an application, with its namespace only if another has the same name.
 * @param all - as "KIND NAMESPACE/NAME" or "NAMESPACE/NAME"
 */
export function createAppNamer(all: readonly string[] = []): (key: string) => string {
  const toBare = (key: string): string => key.slice(key.indexOf('/') + 1);
  const byName = Map.groupBy(new Set(all.map(getAppName)), toBare);
  return (key) => (Number(byName.get(toBare(key))?.length) > 1 ? getAppName(key) : toBare(key));
}
