import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { mkdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { stringify } from 'yaml';
import { createFileAtomically, replaceFileAtomically } from '../config/private-file.ts';
import {
  type ClusterToJoin,
  type DeployChoices,
  getChosenEndpointUrl,
  type MachineChoices,
} from '../domain/deploy/choices.ts';
import { buildDesiredImage, type DesiredImage } from '../domain/deploy/extensions.ts';
import type { BareMachine, MachinePatchFile } from '../domain/deploy/machine.ts';
import {
  buildControlPlanePatch,
  buildMachinePatch,
  type DeployFile,
  readmeText,
  supportsAllDocumentKinds,
} from '../domain/deploy/patches.ts';
import { hasFeature } from '../domain/talos/talos-features.ts';
import { stringifyDocuments } from '../talosctl/parse/configuration-documents.ts';
import { decodeUnchecked } from '../text/decode.ts';
import { AppError } from '../text/errors.ts';
import { clusterValuesFileName, formatClusterValues } from './cluster-values.ts';
import type { ClusterValues } from './running-cluster.ts';

/** A schematic's ID is the SHA-256 hash of its file. */
const hashSchematicText = (text: string): string => createHash('sha256').update(text).digest('hex');

export interface MachineImage extends DesiredImage {
  readonly machine: BareMachine;
  readonly hostname: string;
  readonly extensions: readonly string[];
  readonly id: string;
}

export const listMachineImages = (choices: DeployChoices, machines: readonly BareMachine[]): readonly MachineImage[] =>
  choices.machines.flatMap(({ address, hostname, extensions }) => {
    const machine = machines.find((bareMachine) => bareMachine.address === address);
    if (!machine) return [];
    const desired = buildDesiredImage(machine, extensions);
    const id = desired.text === null ? (machine.image.schematic ?? '') : hashSchematicText(desired.text);
    return { ...desired, machine, hostname, extensions, id };
  });

/** @param factory - the host of the Image Factory, e.g. "factory.talos.dev" */
function formatInstallerImage({ id, platform, isSigned }: MachineImage, talos: string, factory: string): string {
  const prefix = hasFeature('platformInstallers', talos) === false ? '' : `${platform}-`;
  return `${factory}/${prefix}installer${isSigned ? '-secureboot' : ''}/${id}:${talos}`;
}

/** Reads the per-machine patches, each named after its machine. File system errors are thrown. */
export function readNodePatches(folder: string): readonly MachinePatchFile[] {
  const directory = path.join(folder, 'patches', 'nodes');
  if (!existsSync(directory)) return [];
  return readdirSync(directory)
    .filter((file) => file.endsWith('.yaml'))
    .map((file) => ({ name: path.parse(file).name, text: decodeUnchecked(readFileSync(path.join(directory, file))) }));
}

/** Reads the Talos version that the folder's configurations are generated for, if any. File system errors are thrown. */
export async function readFolderTalosVersion(folder: string): Promise<string | null> {
  const text = await readTextIfExists(path.join(folder, clusterValuesFileName));
  const talosVersion = text === null ? null : /^talosVersion:\s*["']?(v?[\d.]+)/m.exec(text)?.[1];
  return talosVersion ?? null;
}

const controlPlanePatchPath = 'patches/controlplane.yaml';

/** These files must not be committed in clear text. A schematic with an embedded configuration may also hold secrets. */
const secretFileNames = ['secrets.yaml', 'talosconfig', 'kubeconfig', 'kubeconfig-*'];

function buildMachineFiles(
  choices: DeployChoices,
  choice: MachineChoices,
  image: MachineImage,
  factory: string,
): readonly (readonly [string, string])[] {
  const { hostname, machine, text } = image;
  const name = formatInstallerImage(image, choices.cluster.talos, factory);
  const patch = stringifyDocuments(buildMachinePatch(choices, choice, machine, name));
  return [
    [`patches/nodes/${hostname}.yaml`, patch],
    ...(text === null ? [] : [[`schematics/${hostname}.yaml`, text] as const]),
  ];
}

async function readTextIfExists(file: string): Promise<string | null> {
  try {
    return await readFile(file, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
}

/** Appends the missing entries and keeps the existing lines. */
function extendGitignore(before: string | null, ignored: readonly string[]): string {
  const lines = before?.split(/\r?\n/) ?? [];
  const missing = ignored.filter((logLine) => !lines.includes(logLine) && !lines.includes(`/${logLine}`));
  if (missing.length === 0) return before ?? '';
  const start = before === null || before === '' || before.endsWith('\n') ? (before ?? '') : `${before}\n`;
  return `${start}${missing.join('\n')}\n`;
}

/**
 * Plans the patches that carry a running cluster's settings into a new folder. Existing patches are kept.
 * @throws AppError if some settings cannot be written, or a file system error
 */
async function planSharedPatches(
  folder: string,
  { isInFolder, shared, contract }: ClusterToJoin,
): Promise<readonly (readonly [string, string])[]> {
  if (isInFolder || !shared) return [];
  const desired = [
    ['patches/all.yaml', shared.all],
    [controlPlanePatchPath, shared.controlPlanes],
  ] as const;
  const planned = await Promise.all(
    desired.map(async ([file, documents]) => {
      const isNeeded = documents.length > 0 && (await readTextIfExists(path.join(folder, file))) === null;
      return isNeeded ? [[file, stringifyDocuments(documents)] as const] : [];
    }),
  );
  const [lost] = shared.lost;
  if (lost !== undefined && (await readTextIfExists(path.join(folder, controlPlanePatchPath))) === null) {
    const other = supportsAllDocumentKinds(contract) ? 'v1.13' : 'v1.14';
    throw new AppError(
      'configuration',
      `your cluster sets ${lost}, which configurations for Talos ${contract} do not have`,
      `Set talosVersion to ${other} in cluster.yaml, or write ${controlPlanePatchPath} yourself.`,
    );
  }
  return planned.flat();
}

/** Keeps the user's text and appends the missing values, because generating a configuration needs all of them. */
function withMissingValues(before: string | null, values: Required<ClusterValues>): string {
  if (before === null) return formatClusterValues(values);
  const isThere = (field: string): boolean => new RegExp(`^[^#\\n]*\\b${field}["']?\\s*:`, 'm').test(before);
  const missing = Object.entries(values).filter(([field]) => !isThere(field));
  if (missing.length === 0) return before;
  return `${before.trimEnd()}\n${stringify(Object.fromEntries(missing))}`;
}

export interface DeployFileOptions {
  /** The host of the Image Factory, e.g. "factory.talos.dev". */
  readonly factory: string;
  readonly running: ClusterToJoin | null;
}

/** Plans the files of a cluster's folder, except its secrets. File system errors are thrown. */
export async function planDeployFiles(
  folder: string,
  choices: DeployChoices,
  machines: readonly BareMachine[],
  { factory, running }: DeployFileOptions,
): Promise<readonly DeployFile[]> {
  const { name, contract, kubernetes, joins } = choices.cluster;
  const patch = buildControlPlanePatch(choices);
  const values = {
    clusterName: name,
    endpoint: joins && running ? running.endpoint : getChosenEndpointUrl(choices),
    talosVersion: contract,
    kubernetesVersion: kubernetes,
  };
  const images = listMachineImages(choices, machines);
  const embedding = images.flatMap(({ text, hostname }) =>
    text?.includes('embeddedMachineConfiguration:') ? `schematics/${hostname}.yaml` : [],
  );
  const known = joins ? await readTextIfExists(path.join(folder, clusterValuesFileName)) : null;
  const whole = withMissingValues(known, values);
  const desired: readonly (readonly [string, string])[] = [
    ...(whole === known ? [] : [[clusterValuesFileName, whole] as const]),
    ...(patch.length === 0 ? [] : [[controlPlanePatchPath, stringifyDocuments(patch)] as const]),
    ...(joins && running ? await planSharedPatches(folder, running) : []),
    ...choices.machines.flatMap((choice) => {
      const image = images.find(({ machine }) => machine.address === choice.address);
      return image ? buildMachineFiles(choices, choice, image, factory) : [];
    }),
    [
      '.gitignore',
      extendGitignore(await readTextIfExists(path.join(folder, '.gitignore')), [...secretFileNames, ...embedding]),
    ],
    ...(joins ? [] : [['README.md', readmeText(choices)] as const]),
  ];
  return Promise.all(
    desired.map(async ([file, text]) => {
      const before = await readTextIfExists(path.join(folder, file));
      // An existing README belongs to the user and is never overwritten.
      const content = file === 'README.md' && before !== null ? before : text;
      return { file, text: content, before: before === content ? null : before, isPresent: before !== null };
    }),
  );
}

/**
 * Writes each changed file atomically.
 * @throws a file system error, e.g. `EEXIST` if a file was created after the folder was read
 */
export async function writePlannedFiles(folder: string, files: readonly DeployFile[]): Promise<void> {
  for (const { file, text, before, isPresent } of files) {
    if (isPresent && before === null) continue;
    const at = path.join(folder, file);
    await mkdir(path.dirname(at), { recursive: true });
    await (isPresent ? replaceFileAtomically : createFileAtomically)(at, async (handle) => {
      await handle.writeFile(text);
      // These files hold no secrets, and other people may work in the folder.
      await handle.chmod(0o666 & ~process.umask());
    });
  }
}
