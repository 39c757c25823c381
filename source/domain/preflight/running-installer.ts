/*
 * Talos reboots without waiting for its installer, which rewrites the boot loader in place. The installer may be
 * tuppr's, or that of a talosctl that was stopped.
 */

export type InstallerStatus =
  { readonly kind: 'running' | 'none' } | { readonly kind: 'unknown'; readonly reason: string };

export const describeUnknownInstaller = (name: string, reason: string): string =>
  `unknown whether an installer is running on ${name}: ${reason}`;

/** A repair must stay possible on a node that can hardly be read. */
export function findInstallerBlocker(status: InstallerStatus, name: string, mayBeRepair: boolean): string | null {
  if (status.kind === 'unknown') return mayBeRepair ? null : describeUnknownInstaller(name, status.reason);
  return status.kind === 'running' ? `an installer is running on ${name}; continue once it has finished` : null;
}
