/** The result of `get unattendedinstallstatus`. */
export interface UnattendedInstallStatus {
  /** One of pending, installing, waiting-for-reboot, installed and failed. */
  readonly phase: string;
  readonly error: string | null;
}

export type InstallationProgress =
  { readonly kind: 'installing' | 'installed' | 'unknown' } | { readonly kind: 'failed'; readonly error: string };

/**
 * Says how far a machine that accepts the talosconfig has got. With an UnattendedInstallConfig (Talos 1.14), it installs
 * beside its boot, so the stage shows neither the installation nor its failure.
 * @param status - null if the machine has none, and undefined if it could not be read
 */
export function describeInstallation(
  stage: string,
  status: UnattendedInstallStatus | null | undefined,
): InstallationProgress {
  if (stage === 'installing') return { kind: 'installing' };
  if (status === undefined) return { kind: stage === 'running' ? 'installed' : 'unknown' };
  if (status === null || status.phase === 'installed') return { kind: 'installed' };
  if (status.phase === 'failed') return { kind: 'failed', error: status.error ?? 'Talos gives no reason' };
  // It stays pending for as long as no disk matches.
  if (status.phase === 'pending' && status.error !== null) return { kind: 'failed', error: status.error };
  return { kind: 'installing' };
}
