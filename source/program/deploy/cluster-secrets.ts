import { getHostEnv } from '../../config/paths.ts';
import { readTextFile } from '../../config/read-file.ts';
import { getContextCa } from '../../config/talosconfig.ts';
import { findSecrets, findSecretsUpwards } from '../../folder/find-secrets.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import { isTalosconfigOnJumpHost } from '../contexts/other-contexts.ts';

/** A restore needs these secrets in addition to a snapshot. */
export interface ClusterSecretsInfo {
  readonly path: string;
  /** True if the secrets belong to the talosconfig's cluster, and null if unknown, e.g. when encrypted. */
  readonly isOfCluster: boolean | null;
}

/** Finds the secrets in the user's folder of machine configurations. Returns null if there are none. */
export async function findClusterSecrets({
  settings,
  practiceConfiguration,
}: ClusterSetup): Promise<ClusterSecretsInfo | null> {
  const folder = practiceConfiguration ?? settings.configDirectory;
  const secrets = await (folder === null ? findSecretsUpwards(getHostEnv().workingDirectory) : findSecrets(folder));
  if (secrets === null) return null;
  const { talosconfig } = settings;
  const file = talosconfig && !isTalosconfigOnJumpHost(settings) ? await readTextFile(talosconfig.path) : null;
  const authority = file && 'text' in file && talosconfig ? getContextCa(file.text, talosconfig.contextName) : null;
  const isKnown = authority !== null && secrets.authority !== null;
  return { path: secrets.path, isOfCluster: isKnown ? authority === secrets.authority : null };
}

/** Returns the reminder about secrets that is shown after a snapshot is saved. */
export function describeRestoreSecrets(secrets: ClusterSecretsInfo | null): string {
  const need = 'A restore also needs the secrets of the cluster';
  if (secrets === null) {
    return `${need}, and none were found: keep secrets.yaml, or a control plane’s configuration, in a safe place.`;
  }
  const file = sanitizeLine(secrets.path);
  if (secrets.isOfCluster === false) return `${need}, and those in ${file} belong to another cluster.`;
  return `${need}: ${file}. Keep a copy in another place, too.`;
}
