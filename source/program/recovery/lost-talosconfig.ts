import path from 'node:path';
import { findTalosconfig, ownTalosconfig } from '../../config/find-talosconfig.ts';
import { loadConfig } from '../../config/load.ts';
import { regain } from '../../config/lost-talosconfig.ts';
import { expandPath, expandProgram, type Places, userPlaces, variable } from '../../config/paths.ts';
import { createFile, replaceFile } from '../../config/private-file.ts';
import type { Config } from '../../config/schema.ts';
import type { Flags } from '../../config/settings.ts';
import type { SecretsFile } from '../../domain/talosconfig.ts';
import { findSecrets, findSecretsFrom, secretsIn } from '../../folder/find-secrets.ts';
import { newTalosconfigText } from '../../folder/new-talosconfig.ts';
import { readKubeconfigTarget, writeTarget } from '../../state/kubeconfig/kubeconfig-target.ts';
import { runProgram } from '../../talosctl/child.ts';
import { AppError } from '../../text/errors.ts';
import { timePart } from '../../text/file-words.ts';
import { missingProgram } from '../find.ts';

export interface RegainedTalosconfig {
  readonly path: string;
  /** The old file; null if there was none. */
  readonly backup: string | null;
  readonly context: string;
  readonly isNew: boolean;
  /** The file with the secrets. */
  readonly from: string;
}

/** Where the talosconfig is, or was: a named file may be gone. */
async function placeOf(places: Places, { talosconfig: flag }: Flags, config: Config): Promise<string> {
  const named = flag ?? variable(places, 'TALOSCONFIG') ?? config.talosconfig;
  if (named) return expandPath(named, places.workingDirectory, places.homeDirectory);
  const names = { flag: undefined, config: undefined, configDirectory: config.configDirectory };
  return (await findTalosconfig(places, names)).file?.path ?? ownTalosconfig(places);
}

async function secretsOf(
  places: Places,
  flags: Flags,
  config: Config,
  from: string | null,
): Promise<SecretsFile> {
  const { workingDirectory, homeDirectory } = places;
  const absolute = (typed: string): string => expandPath(typed, workingDirectory, homeDirectory);
  if (from !== null) {
    const found = await secretsIn(absolute(from));
    if (found) return found;
    const hint = 'Use what `talosctl gen secrets` wrote, or the complete configuration of a control plane.';
    throw new AppError('configuration', `${absolute(from)} has no secrets of a cluster`, hint);
  }
  const folder = flags.folder ? absolute(flags.folder) : config.configDirectory;
  const found = await (folder ? findSecrets(folder) : findSecretsFrom(workingDirectory));
  if (found) return found;
  throw new AppError(
    'configuration',
    `no secrets of a cluster were found in ${folder ?? `${workingDirectory} and the directories above it`}`,
    'Name the file: --from secrets.yaml, or the complete configuration of a control plane.',
  );
}

/**
 * Makes a new talosconfig from the secrets of the cluster, once the old one has expired or is lost. No machine is asked.
 *
 * @param from - the file with the secrets, as typed; null: that of the user's folder
 * @throws AppError, or what the file system says
 */
export async function regainTalosconfig(flags: Flags, from: string | null): Promise<RegainedTalosconfig> {
  const places = userPlaces();
  const { config } = await loadConfig(places, flags.config);
  const { workingDirectory, homeDirectory } = places;
  const file = flags.talosctl
    ? expandProgram(flags.talosctl, workingDirectory, homeDirectory)
    : config.talosctl.path;
  const missing = missingProgram(file);
  if (missing) throw new AppError('talosctl-missing', missing.message, missing.hint);
  const secrets = await secretsOf(places, flags, config, from);
  const made = await newTalosconfigText(secrets, {
    talosctl: { file, leadingArguments: [], environment: {} },
    run: runProgram,
    signal: new AbortController().signal,
  });
  const target = await readKubeconfigTarget(await placeOf(places, flags, config));
  const { text, context, isNew } = regain(target.text, made, {
    named: flags.context ?? null,
    clusterName: secrets.clusterName,
    endpoints: flags.endpoints ?? config.endpoints ?? secrets.addresses,
  });
  const writers = { createFile, replaceFile };
  const backup = await writeTarget(target, text, { writers, backupEnding: `.bak-${timePart(Date.now())}` });
  return { path: target.path, backup, context, isNew, from: path.resolve(secrets.path) };
}
