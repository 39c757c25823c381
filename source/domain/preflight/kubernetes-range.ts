import { getLastValue } from '../base/loaded.ts';
import type { NodeRecord } from '../cluster/nodes/node.ts';
import { getKubernetesVersion } from '../cluster/nodes/node-facts.ts';
import { compareMinors, getMinorVersion } from '../talos/minor-versions.ts';
import { findRelease, type MinorRange } from '../talos/releases.ts';
import type { PlanInput } from './plan.ts';
import { getNodeSurvey, type PlanSurvey } from './survey.ts';

// No installer checks this range, and `talosctl validate` skips it. From 1.14 on, a boot does: Talos then loads no
// configuration, and never opens its API.

export const formatKubernetesRange = ({ oldest, newest }: MinorRange): string => `Kubernetes ${oldest} to ${newest}`;

/**
 * The Kubernetes versions that the node's next boot starts. A component without an image is left out, because it gets the
 * default of whichever Talos boots.
 */
export function listBootedKubernetes(survey: PlanSurvey, record: NodeRecord): readonly string[] {
  const running = getKubernetesVersion(record);
  const images = getLastValue(getNodeSurvey(survey, record.address).configuration)?.kubernetesImages;
  if (!images) return running === null ? [] : [running];
  // An image that is named by its digest has an empty tag.
  return images.flatMap(({ part, tag }) => (tag === '' && part === 'kubelet' ? running : tag) || []);
}

/** Returns the first version of each minor that this Talos does not work with. It is empty if the range is unknown. */
export function listUnsupportedKubernetes({ releases }: PlanInput, talos: string, versions: readonly string[]) {
  const range = findRelease(releases, talos)?.kubernetesRange;
  if (!range) return [];
  const isInRange = (minor: string | null): boolean =>
    minor !== null && compareMinors(minor, range.oldest) >= 0 && compareMinors(minor, range.newest) <= 0;
  return [...Map.groupBy(versions, getMinorVersion)].flatMap(([minor, [version]]) =>
    version === undefined || isInRange(minor) ? [] : [{ version, supported: formatKubernetesRange(range) }],
  );
}
