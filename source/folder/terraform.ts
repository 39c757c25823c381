import path from 'node:path';
import { readTextFile } from '../config/read-file.ts';
import type { FolderNote } from '../domain/drift/drift-state.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { listFoldersUpToRepoRoot } from './find-folder.ts';
import { listFiles } from './list-files.ts';

/** A module may get its configurations from another, and then only requires the provider. */
const talosProviderPattern =
  /^\s*(?:(?:data|resource|ephemeral)\s+"talos_machine\w*"|(?:talos\s*=\s*\{\s*)?source\s*=\s*"[^"\n]*siderolabs\/talos")/m;

/** Deep enough for `clusters/NAME/main.tf`. */
const searchedLevels = 3;

const commonFolderNames = ['terraform', 'tofu', 'opentofu', 'infra', 'infrastructure'];

/** Returns the first file that uses Terraform's Talos provider, relative to the folder. */
export async function findTerraformFile(
  folder: string,
  signal: AbortSignal,
  levels = searchedLevels,
): Promise<string | null> {
  const list = await listFiles(folder, /\.(?:tf|tofu)$/, signal, levels).catch(() => null);
  for (const { file, path: at } of list !== null && 'files' in list ? list.files : []) {
    const found = await readTextFile(at);
    if (found && 'text' in found && talosProviderPattern.test(found.text)) return sanitizeLine(file);
  }
  return null;
}

/** Searches the usual places, from this folder up to the top of its repository. */
export async function searchForTerraformFolder(from: string, signal: AbortSignal): Promise<string | null> {
  for (const level of await listFoldersUpToRepoRoot(from)) {
    if (await findTerraformFile(level, signal, 1)) return level;
    for (const name of ['talos', ...commonFolderNames]) {
      if (await findTerraformFile(path.join(level, name), signal)) return path.join(level, name);
    }
  }
  return null;
}

const outputAdvice = "Give each node's machine_configuration a sensitive output config_HOSTNAME";
const manualHint = 'With OpenTofu, write tofu (talos-tui docs machine-config).';

const terraformRemedies = {
  compare: `${outputAdvice}, and set in config.json: configDirectory to the root module, and "configCommand": ["terraform", "output", "-raw", "config_{node}"]. ${manualHint}`,
  convert: `${outputAdvice}. Save \`terraform output -raw config_HOSTNAME\` as HOSTNAME.yaml in a private folder, run convert --dry-run on that, and copy the new documents into your patches. ${manualHint}`,
} as const;

/** Returns null for a folder that is not Terraform's. */
export const explainTerraformFolder = (
  file: string | null,
  purpose: keyof typeof terraformRemedies,
): readonly [message: string, hint: string] | null =>
  file === null
    ? null
    : [
        `Terraform makes the configurations (${file}), and talos-tui does not render its templates`,
        terraformRemedies[purpose],
      ];

/** For a folder whose YAML files can be compared without Terraform. */
export const createTerraformNote = (file: string): FolderNote => ({
  file,
  line: null,
  reason: 'Terraform makes the configurations: what it sets outside the YAML files is not compared',
  next: terraformRemedies.compare,
});
