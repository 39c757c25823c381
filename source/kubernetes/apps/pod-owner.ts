import { releasedHashAnnotation, templateHashLabel } from '../../domain/kubernetes/drain-marks.ts';
import type { WorkloadRef } from '../../domain/kubernetes/workload.ts';
import { toWorkloadRef } from '../../domain/kubernetes/workload.ts';

type Optional<Key extends string> = { readonly [Name in Key]?: string | null | undefined } | null | undefined;

interface OwnerReference {
  readonly kind: string;
  readonly controller?: boolean | null | undefined;
}

interface MarkedMetadata {
  readonly ownerReferences: readonly OwnerReference[];
  readonly labels?: Optional<typeof templateHashLabel>;
  readonly annotations?: Optional<typeof releasedHashAnnotation>;
}

const hashPattern = /^[a-z0-9]{1,63}$/;

/** Set from when a drain has taken the pod from its ReplicaSet, until it has its label and a controller again. */
export function getReleasedHash({ labels, annotations, ownerReferences }: MarkedMetadata): string | undefined {
  const hash = annotations?.[releasedHashAnnotation] ?? '';
  const isBack = labels?.[templateHashLabel] && ownerReferences.some(({ controller }) => controller);
  return !isBack && hashPattern.test(hash) ? hash : undefined;
}

/** Its controller, or the Deployment of a pod that a drain has released. */
export function findOwner<Owner extends OwnerReference>(
  metadata: Omit<MarkedMetadata, 'ownerReferences'> & { readonly ownerReferences: readonly Owner[] },
): Owner | undefined {
  const { ownerReferences } = metadata;
  const deployment = getReleasedHash(metadata) && ownerReferences.find(({ kind }) => kind === 'Deployment');
  return deployment || ownerReferences.find(({ controller }) => controller);
}

interface OwnedMetadata extends MarkedMetadata {
  readonly namespace: string;
  readonly ownerReferences: readonly (OwnerReference & { readonly name: string })[];
}

/** The pod's owner, or that one's Deployment. Null if it has none. */
export function getPodWorkload(metadata: OwnedMetadata): WorkloadRef | null {
  const { namespace, labels } = metadata;
  const owner = findOwner(metadata);
  if (!owner) return null;
  const hash = `-${labels?.[templateHashLabel]}`;
  if (owner.kind === 'ReplicaSet' && owner.name.endsWith(hash))
    return toWorkloadRef('Deployment', namespace, owner.name.slice(0, -hash.length));
  return toWorkloadRef(owner.kind, namespace, owner.name);
}
