import { statSync } from 'node:fs';
import path from 'node:path';
import { expandPath, getHostEnvironment } from '../../config/paths.ts';
import { findPermissionBlocker } from '../../domain/roles.ts';
import { encryptedBundleText, sharingWarningText } from '../../domain/support/about.ts';
import { withUniqueNames } from '../../domain/support/distinct-names.ts';
import { describeBundle } from '../../domain/support/words.ts';
import { startEngine } from '../../program/engine.ts';
import type { ClusterSetup } from '../../program/find.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { supportFiles } from '../../program/support/support.ts';
import {
  type BundleCollector,
  type BundleStatus,
  buildBundleFileName,
  canEncryptBundles,
  type SupportTarget,
} from '../../state/support/support-bundle.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { AppError, exitCodes } from '../../text/errors.ts';
import { toFileNamePart } from '../../text/file-words.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { openCluster } from '../logs/cluster.ts';
import { type NamedNode, resolveNodes } from '../logs/nodes.ts';
import { jsonText, type Output, warn, withCluster } from '../shared/print.ts';
import type { SupportFlags } from './command.ts';

function isFolder(file: string): boolean {
  return statSync(file, { throwIfNoEntry: false })?.isDirectory() ?? false;
}

/** With several nodes, `bundle.zip` becomes `bundle-NODE.zip` for each node. */
function ofNode(file: string, name: string, isOne: boolean): string {
  if (isOne) return file;
  const { dir, name: base, ext } = path.parse(file);
  return path.join(dir, `${base}-${toFileNamePart(name)}${ext}`);
}

/** Chooses the file for each node's bundle. If `typed` is null, the working directory is used. */
function buildSupportTargets(
  nodes: readonly NamedNode[],
  typed: string | null,
  isEncrypted: boolean,
): readonly SupportTarget[] {
  const { workingDirectory, homeDirectory } = getHostEnvironment();
  const place = expandPath(typed ?? '.', workingDirectory, homeDirectory);
  const isPlace = typed === null || typed.endsWith('/') || isFolder(place);
  const at = Date.now();
  return withUniqueNames(nodes).map(({ address, name }) => {
    const own = buildBundleFileName(name, at, isEncrypted);
    return { address, name, file: isPlace ? path.join(place, own) : ofNode(place, name, nodes.length === 1) };
  });
}

function reportProgress(files: BundleCollector): () => void {
  const reported = new Set<string>();
  return files.subscribe(() => {
    const part = files.getState().parts.find(({ state }) => state === 'collecting');
    if (!part || reported.has(part.address)) return;
    reported.add(part.address);
    warn(`${part.name}: collecting; this may take a few minutes`);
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

function formatBundlesJson(parts: readonly BundleStatus[]): string {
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
  return jsonText({ bundles });
}

function getExitCode(parts: readonly BundleStatus[]): number {
  if (parts.every((part) => getBundle(part) === null)) return exitCodes.nothingRead;
  return parts.every((part) => listBundleProblems(part).length === 0) ? exitCodes.healthy : exitCodes.notHealthy;
}

async function resolveSupportNodes(
  program: ProgramOptions,
  wanted: SupportFlags,
  setup: ClusterSetup,
): Promise<readonly NamedNode[]> {
  const cluster = openCluster(setup.settings, setup.transport, wanted.nodes);
  try {
    const typedNames = program.flags.nodes === undefined ? null : setup.typedNames;
    return await resolveNodes(wanted.nodes, typedNames, setup.settings, cluster, warn);
  } finally {
    await cluster.stop();
  }
}

async function run(
  program: ProgramOptions,
  wanted: SupportFlags,
  setup: ClusterSetup,
  shutdown: Shutdown,
): Promise<Output> {
  const reason = findPermissionBlocker({ readOnly: false, roles: setup.settings.roles }, 'support');
  if (reason !== null) throw new AppError('permission', reason);
  const nodes = await resolveSupportNodes(program, wanted, setup);
  const engine = startEngine({ ...setup, keepUpdated: false });
  shutdown.onCleanUp('processes', engine.stop);
  const files = supportFiles(engine);
  await files.open();
  const { version } = files.getState();
  const isEncrypted = wanted.encrypts && canEncryptBundles(version);
  const targets = buildSupportTargets(nodes, wanted.file, isEncrypted);
  const stopTelling = process.stderr.isTTY ? reportProgress(files) : () => {};
  await files.start({ targets, encrypts: wanted.encrypts });
  stopTelling();
  const { parts } = files.getState();
  for (const part of parts) for (const problem of listBundleProblems(part)) warn(`${part.name}: ${problem}`);
  if (parts.some((part) => getBundle(part) !== null)) warn(isEncrypted ? encryptedBundleText : sharingWarningText);
  return { text: program.json ? formatBundlesJson(parts) : formatBundlePaths(parts), exitCode: getExitCode(parts) };
}

/**
 * Runs `talos-tui support`, which writes one support bundle per node and prints their paths.
 * @throws AppError `configuration` for invalid usage, or if there is no talosconfig
 */
export async function runSupport(program: ProgramOptions, wanted: SupportFlags, shutdown: Shutdown): Promise<void> {
  await withCluster(program, shutdown, (setup) => run(program, wanted, setup, shutdown));
}
