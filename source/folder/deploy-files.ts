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

/** The ID of a schematic is the hash of its file. */
const idOf = (text: string): string => createHash('sha256').update(text).digest('hex');

/** The image that a machine installs. */
export interface MachineImage extends WantedImage {
  readonly machine: BareMachine;
  readonly hostname: string;
  readonly extensions: readonly string[];
  /** Of its schematic. */
  readonly id: string;
}

/** The images of the chosen machines. */
export const machineImages = (choices: DeployChoices, machines: readonly BareMachine[]): readonly MachineImage[] =>
  choices.machines.flatMap(({ address, hostname, extensions }) => {
    const machine = machines.find((one) => one.address === address);
    if (!machine) return [];
    const wanted = wantedImage(machine, extensions);
    const id = wanted.text === null ? (machine.image.schematic ?? '') : idOf(wanted.text);
    return { ...wanted, machine, hostname, extensions, id };
  });

/** @param factory - the host of the Image Factory, as in "factory.talos.dev" */
function imageName({ id, platform, isSigned }: MachineImage, talos: string, factory: string): string {
  const prefix = isFrom('1.10', talos) === false ? '' : `${platform}-`;
  return `${factory}/${prefix}installer${isSigned ? '-secureboot' : ''}/${id}:${talos}`;
}

/** The patches that each belong to one machine, by its name. @throws what the file system says */
export function nodePatches(folder: string): readonly NamedPatch[] {
  const place = path.join(folder, 'patches', 'nodes');
  if (!existsSync(place)) return [];
  return readdirSync(place)
    .filter((file) => file.endsWith('.yaml'))
    .map((file) => ({ name: path.parse(file).name, text: readFileSync(path.join(place, file), 'utf8') }));
}

/** The Talos version with which the configurations of the folder are made; null if it names none. @throws what the file system says */
export async function writtenContract(folder: string): Promise<string | null> {
  const text = await textAt(path.join(folder, valuesFile));
  const talosVersion = text === null ? null : /^talosVersion:\s*["']?(v?[\d.]+)/m.exec(text)?.[1];
  return talosVersion ?? null;
}

const ofControlPlanes = 'patches/controlplane.yaml';

/** What must not be committed in clear text. A schematic with a part of a configuration may have secrets, too. */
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

/** Lines are added to a .gitignore, not replaced. */
function ignoreText(before: string | null, ignored: readonly string[]): string {
  const lines = before?.split(/\r?\n/) ?? [];
  const missing = ignored.filter((one) => !lines.includes(one) && !lines.includes(`/${one}`));
  if (missing.length === 0) return before ?? '';
  const start = before === null || before === '' || before.endsWith('\n') ? (before ?? '') : `${before}\n`;
  return `${start}${missing.join('\n')}\n`;
}

/**
 * What a folder that is new for a running cluster needs of its settings; patches that are there stay.
 *
 * @throws AppError if not all of it can be written, or what the file system says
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
  const found = await Promise.all(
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
  return found.flat();
}

/** What the user has written stays; without one of the values, no configuration can be made. */
function completed(before: string | null, values: Required<WrittenValues>): string {
  if (before === null) return valuesText(values);
  const isThere = (field: string): boolean => new RegExp(`^[^#\\n]*\\b${field}["']?\\s*:`, 'm').test(before);
  const missing = Object.entries(values).filter(([field]) => !isThere(field));
  if (missing.length === 0) return before;
  return `${before.trimEnd()}\n${stringify(Object.fromEntries(missing))}`;
}

export interface PlanOptions {
  /** The host of the Image Factory, as in "factory.talos.dev". */
  readonly factory: string;
  /** The cluster that the machines may join. */
  readonly running: JoinedCluster | null;
}

/** The folder of a cluster, without its secrets. @throws what the file system says */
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
      // A README is the user's own once it is there.
      const kept = file === 'README.md' && before !== null ? before : text;
      return { file, text: kept, before: before === kept ? null : before, isThere: before !== null };
    }),
  );
}

/**
 * Writes what has changed, each file in one step.
 *
 * @throws what the file system says; `EEXIST` for a file that was created since it was read
 */
export async function writeFiles(folder: string, files: readonly DeployFile[]): Promise<void> {
  for (const { file, text, before, isThere } of files) {
    if (isThere && before === null) continue;
    const at = path.join(folder, file);
    await mkdir(path.dirname(at), { recursive: true });
    await (isThere ? replaceFile : createFile)(at, async (handle) => {
      await handle.writeFile(text);
      // None of them holds a secret, and others may work in the folder.
      await handle.chmod(0o666 & ~process.umask());
    });
  }
}
