import { releasedHashAnnotation, templateHashLabel } from '../../domain/kubernetes/drain-marks.ts';

type Optional<Key extends string> = { readonly [Name in Key]?: string | null | undefined } | null | undefined;

interface OwnerReference {
  readonly kind: string;
  readonly controller?: boolean | null | undefined;
}

interface MarkedMetadata {
  readonly labels?: Optional<typeof templateHashLabel>;
  readonly annotations?: Optional<typeof releasedHashAnnotation>;
}

const hashPattern = /^[a-z0-9]{1,63}$/;

/** Set while a drain has taken the pod from its ReplicaSet. Giving it the label back ends that. */
export function getReleasedHash({ labels, annotations }: MarkedMetadata): string | undefined {
  const hash = annotations?.[releasedHashAnnotation] ?? '';
  return !labels?.[templateHashLabel] && hashPattern.test(hash) ? hash : undefined;
}

/** Its controller, or the Deployment of a pod that a drain has released. */
export function findOwner<Owner extends OwnerReference>(
  metadata: MarkedMetadata & { readonly ownerReferences: readonly Owner[] },
): Owner | undefined {
  const { ownerReferences } = metadata;
  const deployment = getReleasedHash(metadata) && ownerReferences.find(({ kind }) => kind === 'Deployment');
  return deployment || ownerReferences.find(({ controller }) => controller);
}

interface OwnedMetadata extends MarkedMetadata {
  readonly namespace: string;
  readonly ownerReferences: readonly (OwnerReference & { readonly name: string })[];
}

/** "KIND NAMESPACE/NAME" of the pod's owner, or of that one's Deployment. Null if it has none. */
export function getOwnerKey(metadata: OwnedMetadata): string | null {
  const { namespace, labels } = metadata;
  const owner = findOwner(metadata);
  if (!owner) return null;
  const hash = `-${labels?.[templateHashLabel]}`;
  if (owner.kind === 'ReplicaSet' && owner.name.endsWith(hash))
    return `Deployment ${namespace}/${owner.name.slice(0, -hash.length)}`;
  return `${owner.kind} ${namespace}/${owner.name}`;
}
