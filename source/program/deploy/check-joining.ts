import { readFile } from 'node:fs/promises';
import { findJoinVersionBlocker } from '../../domain/upgrade-k8s/version-changes.ts';
import type { DeployedMachineRecord } from '../../state/deploy/record.ts';
import { parseConfigDocuments } from '../../talosctl/parse/configuration-documents.ts';
import { decodeUnchecked } from '../../text/decode.ts';
import { AppError } from '../../text/errors.ts';

type JoiningMachine = Pick<DeployedMachineRecord, 'hostname' | 'role'>;

/**
 * A folder often still names the Kubernetes version from before an upgrade.
 * @param kubernetes - the version that the cluster runs
 * @throws AppError `configuration` if the machine would run a different minor version
 */
function checkKubernetesVersion({ hostname, role }: JoiningMachine, configuration: string, kubernetes: string): void {
  const read = parseConfigDocuments(configuration);
  const blocker = 'documents' in read ? findJoinVersionBlocker(read.documents, role, kubernetes) : read.reason;
  if (blocker === null) return;
  throw new AppError(
    'configuration',
    `the configuration of ${hostname} does not fit the cluster's Kubernetes ${kubernetes}: ${blocker}`,
    `Set the Kubernetes version in your folder to ${kubernetes}, then try again.`,
  );
}

/** Wraps `use` so that it only gets a configuration file that fits the cluster. `cluster` is null for a new cluster. */
export const withVersionCheck =
  <T>(machine: JoiningMachine, cluster: { readonly kubernetes: string } | null, use: (file: string) => Promise<T>) =>
  async (file: string): Promise<T> => {
    if (cluster) checkKubernetesVersion(machine, decodeUnchecked(await readFile(file)), cluster.kubernetes);
    return use(file);
  };
