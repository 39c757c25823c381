import type { StoryCluster } from './story-cluster.ts';

const mixes = [
  ['v1.15.0'],
  ['v1.14.9', 'v1.15.0'],
  ['v1.14.9', 'v1.15.0'],
  ['v1.13.14', 'v1.14.9', 'v1.15.0'],
  // The story's own version, on every node.
  [],
] as const;

export type MixedMinors = Pick<StoryCluster, 'talosVersions' | 'talosctl' | 'hasDocuments'>;

/** Draws each node's Talos, as in a cluster whose upgrade was left unfinished. */
export function drawMinors(
  { controlPlanes, workers }: Pick<StoryCluster, 'controlPlanes' | 'workers'>,
  pick: <T>(choices: readonly T[]) => T,
): MixedMinors {
  const mix: readonly string[] = pick(mixes);
  if (mix.length === 0) return {};
  const talosVersions = Array.from({ length: controlPlanes + workers }, () => pick(mix));
  return {
    talosVersions,
    talosctl: pick(['1.15.0', '1.15.0', '1.14.9'] as const),
    hasDocuments: !talosVersions.includes('v1.13.14') && pick([true, true, false]),
  };
}
