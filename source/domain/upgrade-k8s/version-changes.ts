import { type Advise, openPlan, versionPlaceholder } from '../advice/steps.ts';
import { formatNameList } from '../base/count-text.ts';
import type { NodeRole } from '../cluster/nodes/node.ts';
import type { ConfigDocuments } from '../drift/difference.ts';
import { parseImage } from '../talos/image-reference.ts';
import { compareMinors, getMinorVersion, isFullVersion } from '../talos/minor-versions.ts';
import { getConfiguredImage, listImageLocations, withoutTagVariant } from './images.ts';
import { type KubernetesPart, kubernetesParts } from './pods.ts';
import { describeRemovedUse, listRemovedUses } from './removals.ts';

/** Returns null if the tag of the image is not a version. */
function parseImageVersion(image: string | null): string | null {
  const tag = withoutTagVariant(parseImage(image ?? '')?.tag ?? '');
  return isFullVersion(tag) ? tag.replace(/^v?/, 'v') : null;
}

const listPartsForRole = (role: NodeRole | null): readonly KubernetesPart[] =>
  role === 'worker' ? ['kubelet'] : kubernetesParts;

/** A component's tag is null if the configuration sets no image for it. */
export const listImageTags = (documents: ConfigDocuments, role: NodeRole) =>
  listPartsForRole(role).map((part) => {
    const image = getConfiguredImage(documents, part);
    return { part, tag: image === null ? null : (parseImageVersion(image) ?? '') };
  });

/**
 * Lists the Kubernetes image settings that keep the node's value instead of the folder's. An image that only the node
 * sets is kept, because Talos' default may be several minors away. An image that only the folder sets is applied only
 * on request, or if the node already runs that version.
 */
export function listPreservedImagePaths(
  folder: ConfigDocuments,
  node: ConfigDocuments,
  running: string | null,
  isWanted: boolean,
): ReturnType<typeof listImageLocations> {
  return listImageLocations(node).filter(({ part }) => {
    const desired = getConfiguredImage(folder, part);
    const own = getConfiguredImage(node, part);
    if (own !== null) return desired === null;
    return desired !== null && !isWanted && parseImageVersion(desired) !== withoutTagVariant(running ?? '');
  });
}

/** Describes a new node configuration that comes from a folder or an edit, not from upgrade-k8s. */
export interface VersionCheckInput {
  readonly before: ConfigDocuments;
  readonly after: ConfigDocuments;
  readonly role: NodeRole | null;
  /** The node's kubelet version, or null if it is unknown. */
  readonly running: string | null;
  /** Lists the version of each other control plane, with null for an unknown one. */
  readonly others: readonly (string | null)[];
  /** True if the user has edited the version, or asked for the folder's version. */
  readonly isWanted: boolean;
}

type VersionCheckResult = { readonly problem: string; readonly remedy: string } | { readonly notes: readonly string[] };

interface VersionChange {
  readonly part: KubernetesPart;
  readonly from: string | null;
  readonly to: string | null;
}

const describeVersionChange = ({ part, from, to }: VersionChange): string =>
  `${part} ${from ?? 'of an unknown version'} → ${to ?? 'an unknown version'}`;

function listVersionChanges({ before, after, role, running }: VersionCheckInput): readonly VersionChange[] {
  return listPartsForRole(role).flatMap((part) => {
    const old = getConfiguredImage(before, part);
    const image = getConfiguredImage(after, part);
    const from = old === null ? running && withoutTagVariant(running) : parseImageVersion(old);
    const to = parseImageVersion(image);
    return old === image || (from !== null && from === to) ? [] : [{ part, from, to }];
  });
}

/** Going back one minor on request is only a warning, not a refusal, because upgrade-k8s offers no way to do it. */
function isOneMinorBack({ from, to }: VersionChange): boolean {
  const [old = 0, next = 0] = [from, to].map((version) => Number(getMinorVersion(version ?? '')?.split('.')[1]));
  return next === old - 1;
}

/** A node may move to the minor of the other control planes, which repairs a node that is behind or ahead. */
function findMinorChangeBlocker(
  { from, to }: VersionChange,
  { after, role, others }: VersionCheckInput,
  advise: Advise,
): VersionCheckResult | null {
  const old = getMinorVersion(from ?? '');
  const minor = getMinorVersion(to ?? '');
  if (old === null || minor === null || old === minor) return null;
  const isUp = compareMinors(old, minor) < 0;
  if (others.length === 0 || others.some((version) => getMinorVersion(version ?? '') !== minor)) {
    return {
      problem: `this would change Kubernetes from ${from} to ${to} without the checks of an upgrade`,
      remedy: isUp
        ? `run ${advise({ action: 'upgrade Kubernetes', to: to ?? versionPlaceholder })} first`
        : `keep ${from}, because Kubernetes does not support downgrades`,
    };
  }
  const removed = listRemovedUses(after, old, minor).filter(({ component }) =>
    listPartsForRole(role).some((part) => part === component),
  );
  return removed.length === 0
    ? null
    : { problem: removed.map(describeRemovedUse).join('; '), remedy: 'remove that from the configuration' };
}

/**
 * Checks whether a new configuration may change a node's Kubernetes version. Only upgrade-k8s may move the cluster to a
 * new minor.
 */
export function checkVersionChanges(input: VersionCheckInput, advise: Advise): VersionCheckResult {
  const changes = listVersionChanges(input);
  if (changes.length === 0) return { notes: [] };
  const dropped = changes.filter(({ part }) => getConfiguredImage(input.after, part) === null);
  if (dropped.length > 0) {
    return {
      problem: `without an image for ${formatNameList(dropped.map(({ part }) => part))}, Talos would run its default Kubernetes version`,
      remedy: `keep the image; to change the version, run ${advise(openPlan('upgrade-k8s'))}`,
    };
  }
  const refused = changes.flatMap((change) => {
    const refusal = findMinorChangeBlocker(change, input, advise);
    return refusal ? [{ change, refusal }] : [];
  });
  const blocking = refused.find(({ change }) => !(input.isWanted && isOneMinorBack(change)));
  if (blocking) return blocking.refusal;
  const all = changes.map(describeVersionChange).join(', ');
  if (refused.length > 0) {
    return {
      notes: [`downgrades Kubernetes (${all}); Kubernetes does not support that, so save an etcd snapshot first`],
    };
  }
  return input.isWanted
    ? {
        notes: [`changes Kubernetes (${all}); only talos-tui upgrade-k8s checks that each component is healthy`],
      }
    : {
        problem: `this would change Kubernetes (${all})`,
        remedy: `put the running version into the folder, or run ${advise(openPlan('upgrade-k8s'))}`,
      };
}

/** Explains why a machine with this configuration must not join a cluster of this version, or returns null. */
export function findJoinVersionBlocker(documents: ConfigDocuments, role: NodeRole, cluster: string): string | null {
  const minor = getMinorVersion(cluster);
  for (const part of minor === null ? [] : listPartsForRole(role)) {
    const image = getConfiguredImage(documents, part);
    const version = parseImageVersion(image);
    if (image === null) return `it names no image for ${part}, so Talos would run its default Kubernetes version`;
    if (version !== null && getMinorVersion(version) !== minor) return `it has ${part} ${version}`;
  }
  return null;
}
