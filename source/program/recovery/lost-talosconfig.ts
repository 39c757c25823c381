import path from 'node:path';
import { parseTalosconfigDocument } from '../../config/edit-talosconfig.ts';
import { findTalosconfig, getDefaultTalosconfigPath } from '../../config/find-talosconfig.ts';
import { loadConfig } from '../../config/load.ts';
import { type RenewedTalosconfig, renewCredentials } from '../../config/lost-talosconfig.ts';
import {
  expandPath,
  expandProgramPath,
  getEnvVariable,
  getHostEnv,
  getStateFolder,
  type HostEnv,
} from '../../config/paths.ts';
import type { Config } from '../../config/schema.ts';
import type { SettingsFlags } from '../../config/settings.ts';
import type { SecretsFile } from '../../domain/talos/talosconfig.ts';
import { findSecrets, findSecretsUpwards, readSecretsFile } from '../../folder/find-secrets.ts';
import { readTalosAuthority } from '../../folder/talos-authority.ts';
import { readTargetFile, writeTargetFile } from '../../state/kubeconfig/kubeconfig-target.ts';
import { runLocalProgram } from '../../talosctl/child-process.ts';
import { AppError } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { checkTalosctlInstalled } from '../cluster-setup.ts';
import { createFileWriters } from '../file-writers.ts';

export interface RecreatedTalosconfig extends Omit<RenewedTalosconfig, 'text'> {
  readonly path: string;
  /** The backup of the old file, or null if there was no old file. */
  readonly backup: string | null;
  /** The path of the secrets file that was used. */
  readonly from: string;
}

/** An explicitly named path is returned even if the file no longer exists. */
async function findTalosconfigPath(
  locations: HostEnv,
  { talosconfig: flag }: SettingsFlags,
  config: Config,
): Promise<string> {
  const named = flag ?? getEnvVariable(locations, 'TALOSCONFIG') ?? config.talosconfig;
  if (named) return expandPath(named, locations.workingDirectory, locations.homeDirectory);
  const names = { flag: undefined, config: undefined, configDirectory: config.configDirectory };
  return (await findTalosconfig(locations, names)).file?.path ?? getDefaultTalosconfigPath(locations);
}

async function findSecretsFile(
  locations: HostEnv,
  flags: SettingsFlags,
  config: Config,
  from: string | null,
): Promise<SecretsFile> {
  const { workingDirectory, homeDirectory } = locations;
  const toAbsolute = (typed: string): string => expandPath(typed, workingDirectory, homeDirectory);
  if (from !== null) {
    const secrets = await readSecretsFile(toAbsolute(from));
    if (secrets) return secrets;
    const hint = 'Use what `talosctl gen secrets` wrote, or the complete configuration of a control plane.';
    throw new AppError('configuration', `${toAbsolute(from)} has no secrets of a cluster`, hint);
  }
  const folder = flags.folder ? toAbsolute(flags.folder) : config.configDirectory;
  const secrets = await (folder ? findSecrets(folder) : findSecretsUpwards(workingDirectory));
  if (secrets) return secrets;
  throw new AppError(
    'configuration',
    `no secrets of a cluster were found in ${folder ?? `${workingDirectory} and the directories above it`}`,
    'Set the file with --from secrets.yaml, or the complete configuration of a control plane.',
  );
}

const createReadOnlyError = (reason: string): AppError =>
  new AppError('configuration', `no talosconfig was created, because ${reason}`, 'Run it again without that setting.');

export interface TalosconfigRequest {
  /** The secrets file. If it is null, the user's folder is searched. */
  readonly from: string | null;
  readonly roles: readonly string[] | null;
}

/**
 * Recreates an expired or lost talosconfig from the cluster's secrets, without contacting any machine.
 * @throws AppError or a file system error
 */
export async function recreateTalosconfig(
  flags: SettingsFlags,
  { from, roles }: TalosconfigRequest,
): Promise<RecreatedTalosconfig> {
  const locations = getHostEnv();
  const { config } = await loadConfig(locations, flags.config);
  if (flags.readOnly ?? config.readOnly)
    throw createReadOnlyError(flags.readOnly ? '--read-only is set' : 'config.json sets readOnly');
  const { workingDirectory, homeDirectory } = locations;
  const missing = checkTalosctlInstalled(
    flags.talosctl ? expandProgramPath(flags.talosctl, workingDirectory, homeDirectory) : config.talosctl.path,
  );
  if (missing) throw new AppError('talosctl-missing', missing.message, missing.hint);
  const target = await readTargetFile(await findTalosconfigPath(locations, flags, config));
  parseTalosconfigDocument(target.text ?? '', target.path);
  const secrets = await findSecretsFile(locations, flags, config, from);
  const authority = await readTalosAuthority(secrets, {
    run: runLocalProgram,
    signal: new AbortController().signal,
  });
  const request = {
    named: flags.context ?? null,
    roles,
    clusterName: secrets.clusterName,
    endpoints: flags.endpoints ?? config.endpoints ?? secrets.addresses,
  };
  const { text, ...created } = await renewCredentials(target.text ?? '', authority, request, Date.now());
  if (config.contexts[created.context]?.readOnly) {
    throw createReadOnlyError(`config.json sets readOnly for the context ${sanitizeLine(created.context)}`);
  }
  const writers = createFileWriters(getStateFolder(locations));
  const backup = await writeTargetFile(target, text, { writers, needsBackup: true });
  return { path: target.path, backup, ...created, from: path.resolve(secrets.path) };
}
