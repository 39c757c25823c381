export interface WorkloadRef {
  /** A pod without an owner has the kind Pod. */
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

/** Maps and journals know a workload by this key, "KIND NAMESPACE/NAME". */
export const formatWorkloadKey = ({ kind, namespace, name }: WorkloadRef): string => `${kind} ${namespace}/${name}`;

export function parseWorkloadKey(key: string): WorkloadRef {
  const space = key.indexOf(' ');
  const slash = key.indexOf('/');
  return { kind: key.slice(0, space), namespace: key.slice(space + 1, slash), name: key.slice(slash + 1) };
}

export const isOfKind = (key: string, kind: string): boolean => key.startsWith(`${kind} `);
