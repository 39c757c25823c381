import { buildConfigNewArgs, talosconfigPlaceholder } from '../advice/actions.ts';
import { talosctlLine, talosTuiLine } from '../base/command-line.ts';

export function formatConfigNewCommand(role: string, controlPlane: string | null = null): string {
  const node = controlPlane === null ? [] : ['-n', controlPlane];
  return talosctlLine(...node, ...buildConfigNewArgs([role], talosconfigPlaceholder));
}

/** This talos-tui command creates a talosconfig from the cluster's secrets. */
export const formatTalosconfigCommand = (): string => talosTuiLine('talosconfig');

/** Once the client certificate has expired, a new talosconfig can be created only from the cluster's secrets. */
export const formatExpiredCertRemedy = (): string =>
  `create a new talosconfig from the cluster’s secrets: ${formatTalosconfigCommand()}`;

export interface SecretsFile {
  readonly path: string;
  readonly isEncrypted: boolean;
  /** True for a control plane configuration, and false for the output of `talosctl gen secrets`. */
  readonly isConfiguration: boolean;
  /** The certificate that a talosconfig uses as its `ca`, or null if it is encrypted. */
  readonly authority: string | null;
  /** The name comes from the cluster details stored with the secrets. It is null if unknown. */
  readonly clusterName: string | null;
  /** Control planes probably respond at these addresses. The most likely one comes first. */
  readonly addresses: readonly string[];
}
