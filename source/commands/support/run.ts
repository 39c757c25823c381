import { statSync } from 'node:fs';
import path from 'node:path';
import { expandPath, getHostEnv } from '../../config/paths.ts';
import { describeBundle } from '../../domain/support/bundle-summary.ts';
import { encryptedBundleText, sharingWarningText } from '../../domain/support/bundle-texts.ts';
import { withUniqueNames } from '../../domain/support/distinct-names.ts';
import { findPermissionBlocker } from '../../domain/talos/roles.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import { startEngine } from '../../program/engine.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { openSupportBundleCollector } from '../../program/support/support.ts';
import {
  type BundleCollector,
  type BundleStatus,
  buildBundleFileName,
  canEncryptBundles,
  type SupportTarget,
} from '../../state/support/support-bundle.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { AppError, exitCodes } from '../../text/errors.ts';
import { toFileNamePart } from '../../text/file-text.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { openLogsConnection } from '../logs/cluster.ts';
import { type ChosenNodes, type LogTargetNode, resolveLogNodes } from '../logs/nodes.ts';
import { toIncompleteField, warnOfMissingNodes, withMissingNodes } from '../shared/missing-nodes.ts';
import { type CommandOutput, formatJson, printWarning, runWithCluster } from '../shared/print.ts';
import type { SupportFlags } from './command.ts';

function isFolder(file: string): boolean {
  return statSync(file, { throwIfNoEntry: false })?.isDirectory() ?? false;
}

/** With several nodes, `bundle.zip` becomes `bundle-NODE.zip` for each node. */
function withNodeSuffix(file: string, name: string, isOne: boolean): string {
  if (isOne) return file;
  const { dir, name: base, ext } = path.parse(file);
  return path.join(dir, `${base}-${toFileNamePart(name)}${ext}`);
}

/** Chooses the file for each node's bundle. If `typed` is null, the working directory is used. */
function buildSupportTargets(
  nodes: readonly LogTargetNode[],
  typed: string | null,
  isEncrypted: boolean,
): readonly SupportTarget[] {
  const { workingDirectory, homeDirectory } = getHostEnv();
  const targetPath = expandPath(typed ?? '.', workingDirectory, homeDirectory);
  const isDirectory = typed === null || typed.endsWith('/') || isFolder(targetPath);
  const at = Date.now();
  return withUniqueNames(nodes).map(({ address, name }) => {
    const own = buildBundleFileName(name, at, isEncrypted);
    return {
      address,
      name,
      file: isDirectory ? path.join(targetPath, own) : withNodeSuffix(targetPath, name, nodes.length === 1),
    };
  });
}

function reportProgress(files: BundleCollector): () => void {
  const reported = new Set<string>();
  return files.subscribe(() => {
    const part = files.getState().parts.find(({ state }) => state === 'collecting');
    if (!part || reported.has(part.address)) return;
    reported.add(part.address);
    printWarning(`${part.name}: collecting; this may take a few minutes`);
  });
}

const getBundle = ({ collected }: BundleStatus) => (collected && 'bundle' in collected ? collected.bundle : null);

function listBundleProblems({ collected }: BundleStatus): readonly string[] {
  if (!collected) return ['it was not collected'];
  if ('problem' in collected) return [collected.problem];
  return collected.bundle.problems.map(({ source, message }) => `${source}: ${message}`);
}

function formatBundlePaths(parts: readonly BundleStatus[]): string {
  const lines = parts.flatMap((part) => {
    const bundle = getBundle(part);
    return bundle ? [`${part.name}: ${bundle.file} (${describeBundle(bundle)[0]})`] : [];
  });
  return lines.map((line) => `${sanitizeLine(line)}\n`).join('');
}

function formatBundlesJson(parts: readonly BundleStatus[], missing: string | null): string {
  const bundles = parts.map((part) => {
    const { file = null, bytes = null, entries = null } = getBundle(part) ?? {};
    return {
      node: part.address,
      name: part.name,
      path: file,
      bytes,
      files: entries,
      problems: listBundleProblems(part),
    };
  });
  return formatJson({ bundles, ...toIncompleteField(missing) });
}

function getExitCode(parts: readonly BundleStatus[]): number {
  if (parts.every((part) => getBundle(part) === null)) return exitCodes.nothingRead;
  return parts.every((part) => listBundleProblems(part).length === 0) ? exitCodes.healthy : exitCodes.notHealthy;
}

async function resolveSupportNodes(
  program: ProgramOptions,
  flags: SupportFlags,
  setup: ClusterSetup,
): Promise<ChosenNodes> {
  const cluster = openLogsConnection(setup, flags.nodes);
  try {
    const typedNames = program.flags.nodes === undefined ? null : setup.typedNames;
    return await resolveLogNodes(flags.nodes, typedNames, setup.settings, cluster);
  } finally {
    await cluster.stop();
  }
}

async function collectSupportBundles(
  program: ProgramOptions,
  flags: SupportFlags,
  setup: ClusterSetup,
  shutdown: Shutdown,
): Promise<CommandOutput> {
  const reason = findPermissionBlocker({ readOnly: false, roles: setup.settings.roles }, 'support');
  if (reason !== null) throw new AppError('permission', reason);
  const { nodes, missing } = await resolveSupportNodes(program, flags, setup);
  if (missing !== null) warnOfMissingNodes(missing);
  const engine = startEngine({ ...setup, keepUpdated: false });
  shutdown.stopOnExit(engine);
  const files = openSupportBundleCollector(engine, setup.stateFolder);
  await files.open();
  const { version } = files.getState();
  const isEncrypted = flags.encrypts && canEncryptBundles(version);
  const targets = buildSupportTargets(nodes, flags.file, isEncrypted);
  const stopReporting = process.stderr.isTTY ? reportProgress(files) : () => {};
  await files.start({ targets, encrypts: flags.encrypts });
  stopReporting();
  const { parts } = files.getState();
  for (const part of parts) for (const problem of listBundleProblems(part)) printWarning(`${part.name}: ${problem}`);
  if (parts.some((part) => getBundle(part) !== null)) {
    printWarning(isEncrypted ? encryptedBundleText : sharingWarningText);
  }
  const text = program.json ? formatBundlesJson(parts, missing) : formatBundlePaths(parts);
  return { text, exitCode: withMissingNodes(getExitCode(parts), missing) };
}

/**
 * Runs `talos-tui support`, which writes one support bundle per node and prints their paths.
 * @throws AppError `configuration` for invalid usage, or if there is no talosconfig
 */
export async function runSupport(program: ProgramOptions, flags: SupportFlags, shutdown: Shutdown): Promise<void> {
  await runWithCluster(program, shutdown, (setup) => collectSupportBundles(program, flags, setup, shutdown));
}
