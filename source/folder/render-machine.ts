import { readFile } from 'node:fs/promises';
import { formatConfigLocation } from '../domain/drift/difference.ts';
import { resolvePlaceholders } from '../domain/drift/placeholder-values.ts';
import { toTalosctlProcess } from '../talosctl/commands.ts';
import { parseConfigDocuments } from '../talosctl/parse/configuration-documents.ts';
import { withPrivateFile } from '../talosctl/private-file.ts';
import { isUnknownKindError, type ValidationTools } from '../talosctl/validate-configuration.ts';
import { decodeUnchecked } from '../text/decode.ts';
import { AppError } from '../text/errors.ts';
import type { PatchFolder } from './cluster-values.ts';
import { fillSecretsPlaceholders, withClusterSecrets } from './joining-secrets.ts';
import { listFiles } from './list-files.ts';
import { buildGenConfigArgs, findUnreadablePatch, parsePatchFolder } from './patch-folder.ts';
import { listPatchesForNode, type PatchFile } from './patches.ts';
import { createFileReader } from './read-files.ts';
import { getRendererError, withDecryptedFiles } from './renderer.ts';
import type { GenConfigInputs, RunningNode } from './running-cluster.ts';
import { decryptOrThrow, hasSopsMetadata } from './sops.ts';

const talosctlTimeoutMs = 30_000;

export interface MachineToRender extends RunningNode {
  readonly hostname: string;
  readonly role: 'controlplane' | 'worker';
}

/** Runs talosctl in "/", so file arguments must be absolute. Returns stdout, or throws an AppError with its message. */
async function runTalosctl(
  args: readonly string[],
  errorPrefix: string,
  { talosctl, run, signal }: ValidationTools,
): Promise<string> {
  const result = await run({ ...toTalosctlProcess(talosctl, args), folder: '/', timeoutMs: talosctlTimeoutMs, signal });
  const failure = getRendererError(result);
  if (failure === null) return result.stdout;
  const hint = 'This talosctl does not know that document yet: use one that is as new as the cluster.';
  throw new AppError('other', `${errorPrefix}: ${failure}`, isUnknownKindError(result.stderr) ? hint : null);
}

/**
 * Decrypts the folder's secrets only for as long as `use` runs.
 * @param selectPatches - picks the patches to decrypt and pass to `use`
 * @throws AppError if the folder has no secrets or SOPS cannot decrypt them
 */
async function withDecryptedFolder<T>(
  folder: string,
  tools: ValidationTools,
  use: (plain: PatchFolder) => Promise<T>,
  selectPatches: (all: readonly PatchFile[]) => readonly PatchFile[] = () => [],
): Promise<T> {
  const list = await listFiles(folder, /\.ya?ml$/i, tools.signal);
  if ('problem' in list) throw new AppError('configuration', `${folder} cannot be read: ${list.problem}`);
  const files = await createFileReader()(list.files, tools.signal);
  const plain = parsePatchFolder(folder, files, list.fileErrors);
  if (!plain) throw new AppError('configuration', `${folder} has no secrets.yaml`);
  const { file, problem } = plain.secrets;
  if (problem !== undefined) throw new AppError('configuration', `${file} cannot be read: ${problem}`);
  const patches = selectPatches(plain.patches);
  const encrypted = [plain.secrets, ...patches].filter(({ documents }) => hasSopsMetadata(documents));
  const texts: { path: string; text: string }[] = [];
  for (const { path } of encrypted) texts.push({ path, text: await decryptOrThrow(path, { ...tools, folder }) });
  return withDecryptedFiles(texts, (pathOf) => {
    const withDecryptedPath = <File extends { readonly path: string }>(fileAtPath: File): File => ({
      ...fileAtPath,
      path: pathOf(fileAtPath.path),
    });
    return use({ ...plain, secrets: withDecryptedPath(plain.secrets), patches: patches.map(withDecryptedPath) });
  });
}

/** Returns the values from `cluster.yaml`. Throws an AppError if one is missing. */
function requireClusterValues({ written }: PatchFolder) {
  const { clusterName, endpoint, talosVersion, kubernetesVersion } = written;
  if (!clusterName || !endpoint || !talosVersion || !kubernetesVersion) {
    throw new AppError('configuration', 'cluster.yaml is incomplete: it needs name, endpoint and both versions');
  }
  return { clusterName, endpoint, talosVersion, kubernetesVersion, installImage: 'installer' };
}

/** Validates a configuration and keeps it in a private file while `use` runs. Throws an AppError if it is invalid. */
export const withValidConfigFile = <T>(
  hostname: string,
  text: string,
  tools: ValidationTools,
  use: (file: string) => Promise<T>,
): Promise<T> =>
  withPrivateFile(`${hostname}.yaml`, text, async (file) => {
    const read = parseConfigDocuments(text);
    const open = 'documents' in read ? resolvePlaceholders(read.documents, []).open : null;
    if (open) {
      const message = `the configuration of ${hostname} has no value for ${formatConfigLocation(open)}`;
      throw new AppError(
        'configuration',
        message,
        'There is only a placeholder: write the value, or set the variable that it refers to.',
      );
    }
    const validate = ['validate', '--mode', 'metal', '--config', file];
    await runTalosctl(validate, `the configuration of ${hostname} is not valid`, tools);
    return use(file);
  });

/** Generates new secrets, or extracts them from a control plane's configuration. Throws an AppError on failure. */
export function generateSecrets(
  contract: string,
  controlPlane: string | null,
  tools: ValidationTools,
): Promise<string> {
  const baseArgs = ['gen', 'secrets', '--output-file', '-', '--talos-version', contract];
  const make = (extraArgs: readonly string[]): Promise<string> =>
    runTalosctl([...baseArgs, ...extraArgs], 'the secrets cannot be generated', tools);
  if (controlPlane === null) return make([]);
  return withPrivateFile('controlplane.yaml', controlPlane, (file) => make(['--from-controlplane-config', file]));
}

/** Generates a single-context talosconfig from the secrets file at this path. Throws an AppError on failure. */
export function generateTalosconfig(
  secrets: string,
  { clusterName, endpoint }: Pick<GenConfigInputs, 'clusterName' | 'endpoint'>,
  tools: ValidationTools,
): Promise<string> {
  const baseArgs = ['gen', 'config', '--with-secrets', secrets, '--output-types', 'talosconfig'];
  const args = [...baseArgs, '--output', '-', '--', clusterName, endpoint];
  return runTalosctl(args, 'the talosconfig cannot be generated', tools);
}

/**
 * Generates and validates a machine's configuration in a private folder, which is removed after use, even after a `kill
 * -9`.
 * @param running - the configuration of a control plane, if the machine joins its cluster
 * @throws AppError if talosctl refuses the folder
 */
export async function withRenderedConfig<T>(
  folder: string,
  machine: MachineToRender,
  tools: ValidationTools,
  use: (file: string) => Promise<T>,
  running: string | null = null,
): Promise<T> {
  const generate = (plain: PatchFolder): Promise<string> => {
    const missing = findUnreadablePatch(plain, plain.patches);
    if (missing) throw new AppError('configuration', missing.reason, missing.next);
    const args = buildGenConfigArgs(plain, plain.patches, machine.role, requireClusterValues(plain));
    return runTalosctl(args, `the configuration of ${machine.hostname} cannot be generated`, tools);
  };
  const make = async (plain: PatchFolder): Promise<string> => {
    if (running === null) return generate(plain);
    const accepted = fillSecretsPlaceholders(decodeUnchecked(await readFile(plain.secrets.path)));
    const generated = await (accepted === null
      ? generate(plain)
      : withPrivateFile('secrets.yaml', accepted, (path) =>
          generate({ ...plain, secrets: { ...plain.secrets, path } }),
        ));
    return withClusterSecrets(generated, running, accepted !== null);
  };
  const text = await withDecryptedFolder(folder, tools, make, (all) => listPatchesForNode(all, machine));
  return withValidConfigFile(machine.hostname, text, tools, use);
}

/** Generates a single-context talosconfig for the folder's cluster. Throws an AppError on failure. */
export const renderTalosconfig = (folder: string, tools: ValidationTools): Promise<string> =>
  withDecryptedFolder(folder, tools, (plain) =>
    generateTalosconfig(plain.secrets.path, requireClusterValues(plain), tools),
  );
