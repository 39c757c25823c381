import type { Advise } from '../../domain/advice/steps.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { getNodeRole, type NodeRecord, type NodeRole } from '../../domain/cluster/nodes/node.ts';
import type { ConfigDocument } from '../../domain/drift/difference.ts';
import { getPersistedDocuments } from '../../domain/drift/node-drift.ts';
import { parseImage } from '../../domain/talos/image-reference.ts';
import { compareMinors, getMinorVersion } from '../../domain/talos/minor-versions.ts';
import { findRelease, type ReleaseTable } from '../../domain/talos/releases.ts';
import { getConfiguredImage, type KubernetesUpgrade, planImageChanges } from '../../domain/upgrade-k8s/images.ts';
import { listStageCommands, planUpgradeStages } from '../../domain/upgrade-k8s/path.ts';
import {
  describeRemovedUse,
  lastMinorWithRemovalData,
  listRemovedUses,
  type RemovedUse,
} from '../../domain/upgrade-k8s/removals.ts';
import { applyConfigurationChanges } from '../../talosctl/parse/changed-configuration.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { type CurrentNodeConfig, type ProposedConfig, toBlockedStatus, type UnreadyStatus } from './from-folder.ts';

/** The text is sanitised because a manifest can have any name. */
const formatRemovedUse = (use: RemovedUse): string => sanitizeLine(describeRemovedUse(use));

/**
 * Finds settings and manifests that use features which the new Kubernetes minor has removed. Such a setting
 * stops its component from starting, and Talos cannot apply such a manifest.
 */
function findRemovedFeatureUses(
  documents: readonly ConfigDocument[],
  { to, part }: KubernetesUpgrade,
  role: NodeRole | null,
  running: string | null,
): { readonly settings: readonly string[]; readonly notes: readonly string[] } {
  // A kubelet that is down does not report its version, so the configured image's tag is used.
  const version = running ?? parseImage(getConfiguredImage(documents, 'kubelet') ?? '')?.tag ?? '';
  const from = getMinorVersion(version);
  const minor = getMinorVersion(to);
  if (from === null || minor === null || compareMinors(from, minor) >= 0) return { settings: [], notes: [] };
  const uses = listRemovedUses(documents, from, minor);
  const settings = uses.filter(
    ({ component }) =>
      component !== null && (part ?? component) === component && (component === 'kubelet' || role === 'controlplane'),
  );
  const manifests = uses.filter(({ component }) => component === null);
  const isUnknown = compareMinors(minor, lastMinorWithRemovalData) > 0;
  return {
    settings: settings.map(formatRemovedUse),
    notes: [
      ...manifests.map(formatRemovedUse),
      ...(isUnknown ? [`unknown which flags and APIs Kubernetes ${minor} removes: read its release notes`] : []),
    ],
  };
}

/** Returns a blocker if this Talos cannot run the Kubernetes version, null if it can, or undefined if unknown. */
function checkTalosCompatibility(
  talos: string,
  kubernetes: string | null,
  to: string,
  releases: ReleaseTable,
  advise: Advise,
): UnreadyStatus | null | undefined {
  const minor = getMinorVersion(to);
  const range = findRelease(releases, talos)?.kubernetesRange;
  if (minor === null || !range) return undefined;
  const supportedRangeText = `Talos ${talos} works with Kubernetes ${range.oldest} to ${range.newest}`;
  if (compareMinors(minor, range.newest) > 0) {
    const stages = planUpgradeStages(to, { talos: [talos], kubernetes: [kubernetes] }, releases);
    const [first] = listStageCommands(stages, to, advise);
    return toBlockedStatus(supportedRangeText, first ? `run ${first}, then this command again` : 'upgrade Talos first');
  }
  return compareMinors(minor, range.oldest) < 0 ? toBlockedStatus(supportedRangeText, 'choose a newer version') : null;
}

/** Returns the node's configuration with only the Kubernetes images changed. */
export function buildConfigForUpgrade(
  upgrade: KubernetesUpgrade,
  node: NodeRecord,
  there: CurrentNodeConfig,
  releases: ReleaseTable,
  advise: Advise,
): ProposedConfig | UnreadyStatus {
  const documents = getPersistedDocuments(there);
  if (!documents) return toBlockedStatus('its configuration cannot be read');
  const role = getNodeRole(node);
  const running = getLastValue(node.facts.kubernetesVersion);
  const talos = getLastValue(node.facts.version)?.talosVersion ?? '';
  const blocker = checkTalosCompatibility(talos, running, upgrade.to, releases, advise);
  if (blocker) return blocker;
  const changes = planImageChanges(documents, role, upgrade, running);
  if ('reason' in changes) return toBlockedStatus(changes.reason, changes.remedy);
  if (changes.length === 0) return { text: there.kept, notes: [] };
  const removed = findRemovedFeatureUses(documents, upgrade, role, running);
  if (removed.settings.length > 0) {
    const remedy = 'remove that from its configuration first, and from your folder';
    return toBlockedStatus(removed.settings.join('; '), remedy);
  }
  const unknown = `unknown whether Talos ${talos} works with Kubernetes ${upgrade.to}`;
  return {
    text: applyConfigurationChanges(there.kept, changes),
    notes: [...(blocker === undefined ? [unknown] : []), ...removed.notes],
  };
}
