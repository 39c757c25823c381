import path from 'node:path';
import { openTalosconfig } from '../../config/edit-talosconfig.ts';
import { findTalosconfig, ownTalosconfig } from '../../config/find-talosconfig.ts';
import { loadConfig } from '../../config/load.ts';
import { type Regained, regain } from '../../config/lost-talosconfig.ts';
import { expandPath, expandProgram, type Places, userPlaces, variable } from '../../config/paths.ts';
import { createFile, replaceFile } from '../../config/private-file.ts';
import type { Config } from '../../config/schema.ts';
import type { Flags } from '../../config/settings.ts';
import type { SecretsFile } from '../../domain/talosconfig.ts';
import { findSecrets, findSecretsFrom, secretsIn } from '../../folder/find-secrets.ts';
import { readTalosAuthority } from '../../folder/talos-authority.ts';
import { readKubeconfigTarget, writeTarget } from '../../state/kubeconfig/kubeconfig-target.ts';
import { runProgram } from '../../talosctl/child.ts';
import { AppError } from '../../text/errors.ts';
import { timePart } from '../../text/file-words.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { missingProgram } from '../find.ts';

export interface RegainedTalosconfig extends Omit<Regained, 'text'> {
  readonly path: string;
  /** This is the backup of the old file, or null if there was no old file. */
  readonly backup: string | null;
  /** This is the path of the secrets file that was used. */
  readonly from: string;
}

/** An explicitly named path is returned even if the file no longer exists. */
async function findTalosconfigPath(places: Places, { talosconfig: flag }: Flags, config: Config): Promise<string> {
  const named = flag ?? variable(places, 'TALOSCONFIG') ?? config.talosconfig;
  if (named) return expandPath(named, places.workingDirectory, places.homeDirectory);
  const names = { flag: undefined, config: undefined, configDirectory: config.configDirectory };
  return (await findTalosconfig(places, names)).file?.path ?? ownTalosconfig(places);
}

async function findSecretsFile(
  places: Places,
  flags: Flags,
  config: Config,
  from: string | null,
): Promise<SecretsFile> {
  const { workingDirectory, homeDirectory } = places;
  const absolute = (typed: string): string => expandPath(typed, workingDirectory, homeDirectory);
  if (from !== null) {
    const secrets = await secretsIn(absolute(from));
    if (secrets) return secrets;
    const hint = 'Use what `talosctl gen secrets` wrote, or the complete configuration of a control plane.';
    throw new AppError('configuration', `${absolute(from)} has no secrets of a cluster`, hint);
  }
  const folder = flags.folder ? absolute(flags.folder) : config.configDirectory;
  const secrets = await (folder ? findSecrets(folder) : findSecretsFrom(workingDirectory));
  if (secrets) return secrets;
  throw new AppError(
    'configuration',
    `no secrets of a cluster were found in ${folder ?? `${workingDirectory} and the directories above it`}`,
    'Set the file with --from secrets.yaml, or the complete configuration of a control plane.',
  );
}

const readOnly = (reason: string): AppError =>
  new AppError('configuration', `no talosconfig was created, because ${reason}`, 'Run it again without that setting.');

/** Holds the arguments of `talos-tui talosconfig`. */
export interface TalosconfigRequest {
  /** This is the secrets file. If it is null, the user's folder is searched. */
  readonly from: string | null;
  readonly roles: readonly string[] | null;
}

/**
 * Recreates an expired or lost talosconfig from the cluster's secrets, without contacting any machine.
 * @throws AppError or a file system error
 */
export async function regainTalosconfig(
  flags: Flags,
  { from, roles }: TalosconfigRequest,
): Promise<RegainedTalosconfig> {
  const places = userPlaces();
  const { config } = await loadConfig(places, flags.config);
  if (flags.readOnly ?? config.readOnly)
    throw readOnly(flags.readOnly ? '--read-only is set' : 'config.json sets readOnly');
  const { workingDirectory, homeDirectory } = places;
  const missing = missingProgram(
    flags.talosctl ? expandProgram(flags.talosctl, workingDirectory, homeDirectory) : config.talosctl.path,
  );
  if (missing) throw new AppError('talosctl-missing', missing.message, missing.hint);
  const target = await readKubeconfigTarget(await findTalosconfigPath(places, flags, config));
  openTalosconfig(target.text ?? '', target.path);
  const secrets = await findSecretsFile(places, flags, config, from);
  const authority = await readTalosAuthority(secrets, {
    run: runProgram,
    signal: new AbortController().signal,
  });
  const wanted = {
    named: flags.context ?? null,
    roles,
    clusterName: secrets.clusterName,
    endpoints: flags.endpoints ?? config.endpoints ?? secrets.addresses,
  };
  const { text, ...made } = regain(target.text ?? '', authority, wanted, Date.now());
  if (config.contexts[made.context]?.readOnly) {
    throw readOnly(`config.json sets readOnly for the context ${sanitizeLine(made.context)}`);
  }
  const writers = { createFile, replaceFile };
  const backup = await writeTarget(target, text, { writers, backupEnding: `.bak-${timePart(Date.now())}` });
  return { path: target.path, backup, ...made, from: path.resolve(secrets.path) };
}
