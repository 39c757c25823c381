import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { mergeTalosconfig } from '../../config/edit-talosconfig.ts';
import { createFileAtomically } from '../../config/private-file.ts';
import { type DeployChoices, listChosenControlPlanes } from '../../domain/deploy/choices.ts';
import { type BareMachine, describeDiskContents, getDiskId, summarizeDisk } from '../../domain/deploy/machine.ts';
import type { DeployFile } from '../../domain/deploy/patches.ts';
import { readNodePatches, writePlannedFiles } from '../../folder/deploy-files.ts';
import type { DiscoveredCluster } from '../../folder/find-cluster.ts';
import type { CompleteConfigFolder } from '../../folder/prepared-folder.ts';
import { generateSecrets, renderTalosconfig } from '../../folder/render-machine.ts';
import { encryptIfSopsConfigured } from '../../folder/sops.ts';
import type { DeployedMachineRecord, DeployRecord } from '../../state/deploy/record.ts';
import { readTargetFile, writeTargetFile } from '../../state/kubeconfig/kubeconfig-target.ts';
import type { ValidationTools } from '../../talosctl/validate-configuration.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import { createFileWriters } from '../file-writers.ts';

/** Adds the cluster's context to the talosconfig, and backs up the file if a context is replaced. */
async function addTalosconfigContext(
  { talosconfig, name, machines }: DeployRecord,
  generated: string,
  { stateFolder }: ClusterSetup,
): Promise<void> {
  const target = await readTargetFile(talosconfig);
  const text = mergeTalosconfig(target.text, generated, {
    name,
    endpoints: machines.filter(({ role }) => role === 'controlplane').map(({ address }) => address),
    nodes: machines.map(({ address }) => address),
  });
  await writeTargetFile(target, text, { writers: createFileWriters(stateFolder), needsBackup: true });
}

/** Control planes come first, because workers need one in order to join. */
function buildMachineRecords(
  choices: DeployChoices,
  machines: readonly BareMachine[],
): readonly DeployedMachineRecord[] {
  const workers = choices.machines.filter(({ role }) => role === 'worker');
  return [...listChosenControlPlanes(choices), ...workers].map(({ address, hostname, role, disk: id }) => {
    const disks = machines.find((machine) => machine.address === address)?.disks ?? [];
    const disk = disks.find((candidate) => candidate.id === id);
    const data = disk ? describeDiskContents(disk) : null;
    const diskLabel = disk
      ? `${summarizeDisk(disk)}${data === null ? '' : ` (${data})`}`
      : (id ?? 'the disk that its configuration chooses');
    const diskMark = disk ? getDiskId(disk, disks).value : null;
    return { address, hostname, role, disk: diskLabel, diskMark, configuredAt: null, isLeftOut: false };
  });
}

export interface PrepareFolderOptions {
  readonly setup: ClusterSetup;
  readonly folder: string;
  readonly running: DiscoveredCluster | null;
  readonly choices: DeployChoices;
  readonly machines: readonly BareMachine[];
  readonly files: readonly DeployFile[];
  readonly tools: ValidationTools;
}

/** Encrypts secrets.yaml if SOPS is set up. It is then safe to commit, so it is removed from .gitignore. */
async function encryptAndUnignoreSecrets(folder: string, tools: ValidationTools): Promise<void> {
  if (!(await encryptIfSopsConfigured(path.join(folder, 'secrets.yaml'), tools))) return;
  const file = path.join(folder, '.gitignore');
  const lines = readFileSync(file, 'utf8').split('\n');
  writeFileSync(file, lines.filter((line) => line !== 'secrets.yaml').join('\n'));
}

/** Returns true if secrets for a new cluster were generated. Throws an AppError on failure. */
async function ensureSecretsFile({ folder, running, choices, tools }: PrepareFolderOptions): Promise<boolean> {
  if (existsSync(path.join(folder, 'secrets.yaml'))) return false;
  const { joins, contract } = choices.cluster;
  const text = await generateSecrets(contract, joins && running ? running.configuration : null, tools);
  await createFileAtomically(path.join(folder, 'secrets.yaml'), (file) => file.writeFile(text));
  await encryptAndUnignoreSecrets(folder, tools);
  return !joins;
}

interface NewRecordFields extends Pick<DeployRecord, 'hasNewSecrets' | 'isPrepared'> {
  /** The name of a new cluster, or null if the machines join the talosconfig's cluster. */
  readonly name: string | null;
  /** These machines in the folder may be control planes. */
  readonly inFolder: readonly string[];
}

/** Creates the record of a deployment that has not sent anything to a machine yet. */
function createDeployRecord(
  { setup, folder, choices, machines }: PrepareFolderOptions,
  { name, inFolder, ...known }: NewRecordFields,
): DeployRecord {
  const isChosen = (machineName: string): boolean => choices.machines.some(({ hostname }) => hostname === machineName);
  return {
    version: 1,
    folder,
    name: name ?? setup.settings.context ?? '',
    talosconfig: setup.ownTalosconfig,
    ...known,
    isAddition: choices.cluster.joins,
    machines: buildMachineRecords(choices, machines),
    others: inFolder.filter((machineName) => !isChosen(machineName)),
    bootstrap: null,
    isFinished: false,
  };
}

/** A folder that already has all configurations only needs a talosconfig. Throws an AppError on failure. */
export async function prepareTalosconfig(
  options: PrepareFolderOptions,
  prepared: CompleteConfigFolder,
): Promise<DeployRecord> {
  const { choices, tools } = options;
  const { joins } = choices.cluster;
  const generated = joins ? null : await prepared.talosconfig(tools);
  const folderControlPlanes = prepared.machines.filter(({ role }) => role === 'controlplane');
  const record = createDeployRecord(options, {
    name: generated?.name ?? null,
    // Someone may already have created a cluster with these secrets.
    hasNewSecrets: false,
    isPrepared: true,
    inFolder: folderControlPlanes.map(({ name }) => name),
  });
  if (generated) await addTalosconfigContext(record, generated.text, options.setup);
  return record;
}

/** Writes the folder, its secrets, and a new cluster's talosconfig. Throws an AppError or a file system error. */
export async function prepareFolder(options: PrepareFolderOptions): Promise<DeployRecord> {
  const { folder, choices, files, tools } = options;
  const { joins, name } = choices.cluster;
  // Secrets are written first. After an interruption, patches without secrets would seem to be another cluster's.
  await writePlannedFiles(
    folder,
    files.filter(({ file }) => file === '.gitignore'),
  );
  const hasNewSecrets = await ensureSecretsFile(options);
  await writePlannedFiles(
    folder,
    files.filter(({ file }) => file !== '.gitignore'),
  );
  const record = createDeployRecord(options, {
    name: joins ? null : name,
    hasNewSecrets,
    isPrepared: false,
    // The patches do not say which of these machines are control planes.
    inFolder: readNodePatches(folder).map((patch) => patch.name),
  });
  if (!joins) await addTalosconfigContext(record, await renderTalosconfig(folder, tools), options.setup);
  return record;
}
