import { talosTuiLine } from '../command-line.ts';
import type { ConfigurationDocument } from '../drift/difference.ts';
import { parseImage } from '../image-reference.ts';
import { compareMinors, isVersion, minorOf } from '../minors.ts';
import type { Role } from '../node.ts';
import { listed } from '../words.ts';
import { imageIn, imagePlacesIn, withoutVariant } from './images.ts';
import { type KubernetesPart, kubernetesParts } from './pods.ts';
import { removedText, removedUses } from './removals.ts';

type Documents = readonly ConfigurationDocument[];

/** The version in the tag of an image; null if it has none. */
function imageVersion(image: string | null): string | null {
  const tag = withoutVariant(parseImage(image ?? '')?.tag ?? '');
  return isVersion(tag) ? tag.replace(/^v?/, 'v') : null;
}

const partsOn = (role: Role | null): readonly KubernetesPart[] => (role === 'worker' ? ['kubelet'] : kubernetesParts);

/** The tag of each component's image on a node; null where the configuration sets no image. */
export const imageTagsIn = (documents: Documents, role: Role) =>
  partsOn(role).map((part) => {
    const image = imageIn(documents, part);
    return { part, tag: image === null ? null : (imageVersion(image) ?? '') };
  });

/**
 * Where a node keeps its own Kubernetes image, whatever the folder says: without one, Talos runs its default version, which may be
 * several minors away. If only the folder names an image, the node gets it if that is the version it runs, or on request.
 */
export function ownImagePlaces(
  folder: Documents,
  node: Documents,
  running: string | null,
  isWanted: boolean,
): ReturnType<typeof imagePlacesIn> {
  return imagePlacesIn(node).filter(({ part }) => {
    const [wanted, own] = [imageIn(folder, part), imageIn(node, part)];
    if (own !== null) return wanted === null;
    return wanted !== null && !isWanted && imageVersion(wanted) !== withoutVariant(running ?? '');
  });
}

/** A new configuration for a node that comes from a folder or an edit, not from upgrade-k8s. */
export interface VersionQuestion {
  readonly before: Documents;
  readonly after: Documents;
  readonly role: Role | null;
  /** The version of its kubelet; null if unknown. */
  readonly running: string | null;
  /** The version of each other control plane; null if unknown. */
  readonly others: readonly (string | null)[];
  /** The user has edited the version, or asked for that of the folder. */
  readonly isWanted: boolean;
}

type VersionAnswer = { readonly problem: string; readonly remedy: string } | { readonly notes: readonly string[] };

interface VersionChange {
  readonly part: KubernetesPart;
  readonly from: string | null;
  readonly to: string | null;
}

const described = ({ part, from, to }: VersionChange): string =>
  `${part} ${from ?? 'of an unknown version'} → ${to ?? 'an unknown version'}`;

function versionChanges({ before, after, role, running }: VersionQuestion): readonly VersionChange[] {
  return partsOn(role).flatMap((part) => {
    const [old, image] = [imageIn(before, part), imageIn(after, part)];
    const from = old === null ? running && withoutVariant(running) : imageVersion(old);
    const to = imageVersion(image);
    return old === image || (from !== null && from === to) ? [] : [{ part, from, to }];
  });
}

/** upgrade-k8s cannot go back to the previous minor, so a user who asks for that gets a warning instead of a refusal. */
function isOneMinorBack({ from, to }: VersionChange): boolean {
  const [old = 0, next = 0] = [from, to].map((version) => Number(minorOf(version ?? '')?.split('.')[1]));
  return next === old - 1;
}

/** A node may follow the other control planes to their minor: that repairs one that is behind or ahead. */
function whyNotMinor({ from, to }: VersionChange, { after, role, others }: VersionQuestion): VersionAnswer | null {
  const [old, minor] = [minorOf(from ?? ''), minorOf(to ?? '')];
  if (old === null || minor === null || old === minor) return null;
  const isUp = compareMinors(old, minor) < 0;
  if (others.length === 0 || others.some((one) => minorOf(one ?? '') !== minor)) {
    return {
      problem: `this would change Kubernetes from ${from} to ${to} without the checks of an upgrade`,
      remedy: isUp
        ? `run ${talosTuiLine('upgrade-k8s', '--to', to ?? 'VERSION')} first`
        : `keep ${from}, because Kubernetes does not support downgrades`,
    };
  }
  const removed = removedUses(after, old, minor).filter(({ component }) =>
    partsOn(role).some((part) => part === component),
  );
  return removed.length === 0
    ? null
    : { problem: removed.map(removedText).join('; '), remedy: 'remove that from the configuration' };
}

/** Whether a new configuration may change the Kubernetes version of a node. Only upgrade-k8s brings the cluster a new minor. */
export function checkVersions(question: VersionQuestion): VersionAnswer {
  const changes = versionChanges(question);
  if (changes.length === 0) return { notes: [] };
  const dropped = changes.filter(({ part }) => imageIn(question.after, part) === null);
  if (dropped.length > 0) {
    return {
      problem: `without an image for ${listed(dropped.map(({ part }) => part))}, Talos would run its default Kubernetes version`,
      remedy: `keep the image; to change the version, run ${talosTuiLine('upgrade-k8s')}`,
    };
  }
  const refused = changes.flatMap((change) => {
    const refusal = whyNotMinor(change, question);
    return refusal ? [{ change, refusal }] : [];
  });
  const blocking = refused.find(({ change }) => !(question.isWanted && isOneMinorBack(change)));
  if (blocking) return blocking.refusal;
  const all = changes.map(described).join(', ');
  if (refused.length > 0) {
    return {
      notes: [`downgrades Kubernetes (${all}); Kubernetes does not support that, so save an etcd snapshot first`],
    };
  }
  return question.isWanted
    ? {
        notes: [`changes Kubernetes (${all}); only talos-tui upgrade-k8s checks that each component is healthy`],
      }
    : {
        problem: `this would change Kubernetes (${all})`,
        remedy: `put the running version into the folder, or run ${talosTuiLine('upgrade-k8s')}`,
      };
}

/** Why a machine with this configuration must not join a cluster that runs this version; null if it may. */
export function whyNotJoining(documents: Documents, role: Role, cluster: string): string | null {
  const minor = minorOf(cluster);
  for (const part of minor === null ? [] : partsOn(role)) {
    const image = imageIn(documents, part);
    const version = imageVersion(image);
    if (image === null) return `it names no image for ${part}, so Talos would run its default Kubernetes version`;
    if (version !== null && minorOf(version) !== minor) return `it has ${part} ${version}`;
  }
  return null;
}
