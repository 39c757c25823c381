/** Once the client certificate has expired, a new talosconfig can be created only from the cluster's secrets. */
export const expiredCertRemedy = 'create a new talosconfig from the cluster’s secrets';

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
