import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { mkdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { stringify } from 'yaml';
import { createFile, replaceFile } from '../config/private-file.ts';
import { type DeployChoices, endpointUrl, type JoinedCluster, type MachineChoices } from '../domain/deploy/choices.ts';
import { type WantedImage, wantedImage } from '../domain/deploy/extensions.ts';
import type { BareMachine, NamedPatch } from '../domain/deploy/machine.ts';
import {
  controlPlanePatch,
  type DeployFile,
  hasDocuments,
  machinePatch,
  readmeText,
} from '../domain/deploy/patches.ts';
import { isFrom } from '../domain/minors.ts';
import { documentsText } from '../talosctl/parse/configuration-documents.ts';
import { AppError } from '../text/errors.ts';
import type { WrittenValues } from './running.ts';
import { valuesFile, valuesText } from './written-values.ts';

/** A schematic's ID is the SHA-256 hash of its file. */
const hashSchematicText = (text: string): string => createHash('sha256').update(text).digest('hex');

export interface MachineImage extends WantedImage {
  readonly machine: BareMachine;
  readonly hostname: string;
  readonly extensions: readonly string[];
  /** This is the schematic ID. */
  readonly id: string;
}

export const machineImages = (choices: DeployChoices, machines: readonly BareMachine[]): readonly MachineImage[] =>
  choices.machines.flatMap(({ address, hostname, extensions }) => {
    const machine = machines.find((one) => one.address === address);
    if (!machine) return [];
    const wanted = wantedImage(machine, extensions);
    const id = wanted.text === null ? (machine.image.schematic ?? '') : hashSchematicText(wanted.text);
    return { ...wanted, machine, hostname, extensions, id };
  });

/** @param factory - the host of the Image Factory, e.g. "factory.talos.dev" */
function imageName({ id, platform, isSigned }: MachineImage, talos: string, factory: string): string {
  const prefix = isFrom('1.10', talos) === false ? '' : `${platform}-`;
  return `${factory}/${prefix}installer${isSigned ? '-secureboot' : ''}/${id}:${talos}`;
}

/** Reads the per-machine patches, each named after its machine. File system errors are thrown. */
export function nodePatches(folder: string): readonly NamedPatch[] {
  const place = path.join(folder, 'patches', 'nodes');
  if (!existsSync(place)) return [];
  return readdirSync(place)
    .filter((file) => file.endsWith('.yaml'))
    .map((file) => ({ name: path.parse(file).name, text: readFileSync(path.join(place, file), 'utf8') }));
}

/** Reads the Talos version that the folder's configurations are generated for, if any. File system errors are thrown. */
export async function writtenContract(folder: string): Promise<string | null> {
  const text = await textAt(path.join(folder, valuesFile));
  const talosVersion = text === null ? null : /^talosVersion:\s*["']?(v?[\d.]+)/m.exec(text)?.[1];
  return talosVersion ?? null;
}

const ofControlPlanes = 'patches/controlplane.yaml';

/** These files must not be committed in clear text. A schematic with an embedded configuration may also hold secrets. */
const secretFiles = ['secrets.yaml', 'talosconfig', 'kubeconfig'];

function ofMachine(
  choices: DeployChoices,
  choice: MachineChoices,
  image: MachineImage,
  factory: string,
): readonly (readonly [string, string])[] {
  const { hostname, machine, text } = image;
  const name = imageName(image, choices.cluster.talos, factory);
  const patch = documentsText(machinePatch(choices, choice, machine, name));
  return [
    [`patches/nodes/${hostname}.yaml`, patch],
    ...(text === null ? [] : [[`schematics/${hostname}.yaml`, text] as const]),
  ];
}

async function textAt(file: string): Promise<string | null> {
  try {
    return await readFile(file, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
}

/** Appends the missing entries and keeps the existing lines. */
function ignoreText(before: string | null, ignored: readonly string[]): string {
  const lines = before?.split(/\r?\n/) ?? [];
  const missing = ignored.filter((one) => !lines.includes(one) && !lines.includes(`/${one}`));
  if (missing.length === 0) return before ?? '';
  const start = before === null || before === '' || before.endsWith('\n') ? (before ?? '') : `${before}\n`;
  return `${start}${missing.join('\n')}\n`;
}

/**
 * Plans the patches that carry a running cluster's settings into a new folder. Existing patches are kept.
 * @throws AppError if some settings cannot be written, or a file system error
 */
async function sharedPatches(
  folder: string,
  { isInFolder, shared, contract }: JoinedCluster,
): Promise<readonly (readonly [string, string])[]> {
  if (isInFolder || !shared) return [];
  const wanted = [
    ['patches/all.yaml', shared.all],
    [ofControlPlanes, shared.controlPlanes],
  ] as const;
  const planned = await Promise.all(
    wanted.map(async ([file, documents]) => {
      const isNeeded = documents.length > 0 && (await textAt(path.join(folder, file))) === null;
      return isNeeded ? [[file, documentsText(documents)] as const] : [];
    }),
  );
  const [lost] = shared.lost;
  if (lost !== undefined && (await textAt(path.join(folder, ofControlPlanes))) === null) {
    const other = hasDocuments(contract) ? 'v1.13' : 'v1.14';
    throw new AppError(
      'configuration',
      `your cluster sets ${lost}, which configurations for Talos ${contract} do not have`,
      `Set talosVersion to ${other} in cluster.yaml, or write ${ofControlPlanes} yourself.`,
    );
  }
  return planned.flat();
}

/** Keeps the user's text and appends the missing values, because generating a configuration needs all of them. */
function completed(before: string | null, values: Required<WrittenValues>): string {
  if (before === null) return valuesText(values);
  const isThere = (field: string): boolean => new RegExp(`^[^#\\n]*\\b${field}["']?\\s*:`, 'm').test(before);
  const missing = Object.entries(values).filter(([field]) => !isThere(field));
  if (missing.length === 0) return before;
  return `${before.trimEnd()}\n${stringify(Object.fromEntries(missing))}`;
}

export interface PlanOptions {
  /** This is the host of the Image Factory, e.g. "factory.talos.dev". */
  readonly factory: string;
  /** This is the existing cluster that the machines may join. */
  readonly running: JoinedCluster | null;
}

/** Plans the files of a cluster's folder, except its secrets. File system errors are thrown. */
export async function planFiles(
  folder: string,
  choices: DeployChoices,
  machines: readonly BareMachine[],
  { factory, running }: PlanOptions,
): Promise<readonly DeployFile[]> {
  const { name, contract, kubernetes, joins } = choices.cluster;
  const patch = controlPlanePatch(choices);
  const values = {
    clusterName: name,
    endpoint: joins && running ? running.endpoint : endpointUrl(choices),
    talosVersion: contract,
    kubernetesVersion: kubernetes,
  };
  const images = machineImages(choices, machines);
  const embedding = images.flatMap(({ text, hostname }) =>
    text?.includes('embeddedMachineConfiguration:') ? `schematics/${hostname}.yaml` : [],
  );
  const known = joins ? await textAt(path.join(folder, valuesFile)) : null;
  const whole = completed(known, values);
  const wanted: readonly (readonly [string, string])[] = [
    ...(whole === known ? [] : [[valuesFile, whole] as const]),
    ...(patch.length === 0 ? [] : [[ofControlPlanes, documentsText(patch)] as const]),
    ...(joins && running ? await sharedPatches(folder, running) : []),
    ...choices.machines.flatMap((choice) => {
      const image = images.find(({ machine }) => machine.address === choice.address);
      return image ? ofMachine(choices, choice, image, factory) : [];
    }),
    ['.gitignore', ignoreText(await textAt(path.join(folder, '.gitignore')), [...secretFiles, ...embedding])],
    ...(joins ? [] : [['README.md', readmeText(choices)] as const]),
  ];
  return Promise.all(
    wanted.map(async ([file, text]) => {
      const before = await textAt(path.join(folder, file));
      // An existing README belongs to the user and is never overwritten.
      const kept = file === 'README.md' && before !== null ? before : text;
      return { file, text: kept, before: before === kept ? null : before, isThere: before !== null };
    }),
  );
}

/**
 * Writes each changed file atomically.
 * @throws a file system error, e.g. `EEXIST` if a file was created after the folder was read
 */
export async function writeFiles(folder: string, files: readonly DeployFile[]): Promise<void> {
  for (const { file, text, before, isThere } of files) {
    if (isThere && before === null) continue;
    const at = path.join(folder, file);
    await mkdir(path.dirname(at), { recursive: true });
    await (isThere ? replaceFile : createFile)(at, async (handle) => {
      await handle.writeFile(text);
      // These files hold no secrets, and other people may work in the folder.
      await handle.chmod(0o666 & ~process.umask());
    });
  }
}
