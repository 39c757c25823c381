export interface WorkloadRef {
  /** A pod without an owner has the kind Pod. */
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

/** A workload as the key of a map, and in journals: "KIND NAMESPACE/NAME". Only this file builds or reads one. */
export type WorkloadKey = `${string} ${string}/${string}`;

export const formatWorkloadKey = ({ kind, namespace, name }: WorkloadRef): WorkloadKey =>
  `${kind} ${namespace}/${name}`;

/** @param id - "NAMESPACE/NAME" */
export function toWorkloadKey(kind: string, id: string): WorkloadKey {
  const [namespace = '', name = ''] = id.split('/');
  return formatWorkloadKey({ kind, namespace, name });
}

export function parseWorkloadKey(key: string): WorkloadRef {
  const space = key.indexOf(' ');
  const slash = key.indexOf('/');
  return { kind: key.slice(0, space), namespace: key.slice(space + 1, slash), name: key.slice(slash + 1) };
}

export const isOfKind = (key: string, ...kinds: readonly string[]): boolean =>
  kinds.some((kind) => key.startsWith(`${kind} `));

/** "NAMESPACE/NAME" */
export const getAppName = (key: string): string => key.slice(key.indexOf(' ') + 1);
