import {
  connectToSingleNode,
  dialEndpoint,
  exitWithNodeErrors,
  failCall,
  findClientError,
  getClientRole,
  notAuthorizedError,
  type RpcFailure,
  type TalosctlCall,
  waitForDials,
} from '../call.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { subscribeToNodes } from '../logs/stream.ts';
import { buildRootFolder, findSimulatedFile, getTotalBytes, type SimulatedFile } from '../machine/file-tree.ts';
import { formatProcCmdline, formatProcLoadavg, formatProcStat, getSimulatedBootId } from '../machine/kernel.ts';
import { formatProcNetDev } from '../machine/network-links.ts';
import { formatGoTable } from '../output/go-format.ts';
import { dayMs } from '../units.ts';
import { readProcStat } from './processes.ts';

type TableRows = readonly (readonly string[])[];

/** Prints the rows of each node in turn, and any errors at the end. */
async function printRowsFromNodes(
  call: TalosctlCall,
  header: readonly string[],
  buildRows: (state: NodeState) => TableRows | RpcFailure,
): Promise<number> {
  const problem = findClientError(call) ?? (await dialEndpoint(call));
  if (problem) return failCall(call, problem);
  const subscriptions = subscribeToNodes(call);
  await waitForDials(
    call,
    subscriptions.map(({ target }) => target),
  );
  const errors: string[] = [];
  const rows = subscriptions.flatMap(({ target, loss }): TableRows => {
    const state = call.world.byName.get(target);
    const reported = loss || !state ? { problem: loss?.error ?? '' } : buildRows(state);
    if (!('problem' in reported)) return reported.map((row) => [target, ...row]);
    errors.push(reported.problem);
    return [];
  });
  call.stdout(formatGoTable([['NODE', ...header], ...rows]));
  return exitWithNodeErrors(call, errors);
}

const monthAbbreviations = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
const sixMonthsMs = 6 * 30 * dayMs;

/** Returns local time as `Nov 23 04:58:18`, or as `Nov  3 2025 04:58` if it is over six months old. */
function formatModifiedTime(at: number, now: number): string {
  const date = new Date(at);
  const padTwo = (value: number): string => String(value).padStart(2, '0');
  const day = `${monthAbbreviations[date.getMonth()]} ${String(date.getDate()).padStart(2)}`;
  const time = `${padTwo(date.getHours())}:${padTwo(date.getMinutes())}`;
  return now - at < sixMonthsMs
    ? `${day} ${time}:${padTwo(date.getSeconds())}`
    : `${day} ${date.getFullYear()} ${time}`;
}

function buildFileRow(file: SimulatedFile, name: string, world: World, hasLabels: boolean): readonly string[] {
  const { mode, bytes, modifiedAt, label, target } = file;
  const display = target === undefined ? name : `${name} -> ${target}`;
  const moment = formatModifiedTime(modifiedAt, world.now);
  return [mode, '0', '0', String(bytes), moment, ...(hasLabels ? [label] : []), display];
}

/** Simulates `list -l PATH`, which includes the folder itself. Newer versions also print SELinux labels. */
export function simulateList(call: TalosctlCall): Promise<number> {
  const { world, line } = call;
  const [, path = '/'] = line.args;
  const hasLabels = world.scenario.talosctlVersion !== '1.6.4';
  const header = ['MODE', 'UID', 'GID', 'SIZE(B)', 'LASTMOD', ...(hasLabels ? ['LABEL'] : []), 'NAME'];
  return printRowsFromNodes(call, header, (state) => {
    const entryAtPath = findSimulatedFile(buildRootFolder(world, state), path);
    if (!entryAtPath) return { problem: `rpc error: code = Unknown desc = lstat ${path}: no such file or directory` };
    const row = (file: SimulatedFile, name = file.name) => buildFileRow(file, name, world, hasLabels);
    return entryAtPath.entries
      ? [row(entryAtPath, '.'), ...entryAtPath.entries.map((entry) => row(entry))]
      : [row(entryAtPath)];
  });
}

/**
 * Except for the last folder, Talos skips any folder that is empty or whose name is a prefix of the next one's
 * (`flushFolders` of DiskUsage, internal/app/machined/internal/server/v1alpha1/v1alpha1_server.go).
 */
function isFolderReported({ name, entries = [] }: SimulatedFile, next: SimulatedFile | undefined): boolean {
  return next === undefined || (entries.length > 0 && !next.name.startsWith(name));
}

/** Lists folders down to `levels` deep, each after its subfolders. */
function buildFolderUsageRows(folder: SimulatedFile, levels: number, prefix = ''): TableRows {
  const folders = (folder.entries ?? []).filter(({ entries }) => entries !== undefined);
  const reported = levels === 0 ? [] : folders.filter((file, at) => isFolderReported(file, folders[at + 1]));
  return reported.flatMap((file) => {
    const name = `${prefix}${file.name}`;
    return [...buildFolderUsageRows(file, levels - 1, `${name}/`), [String(getTotalBytes(file)), name]];
  });
}

/** Simulates `usage -d LEVELS PATH`, which prints each subfolder's total size and then that of the path. */
export function simulateUsage(call: TalosctlCall): Promise<number> {
  const { args, depth } = call.line;
  const [, path = '/'] = args;
  // Depth is counted in slashes, so the entries of / are on the same level as / itself.
  const levels = (depth ?? 1) + (path === '/' ? 1 : 0);
  return printRowsFromNodes(call, ['SIZE', 'NAME'], (state) => {
    const entryAtPath = findSimulatedFile(buildRootFolder(call.world, state), path);
    if (!entryAtPath) return { problem: `lstat ${path}: no such file or directory` };
    return [...buildFolderUsageRows(entryAtPath, levels), [String(getTotalBytes(entryAtPath)), '.']];
  });
}

function readSimulatedFile(world: World, state: NodeState, path: string): string | RpcFailure {
  const entryAtPath = findSimulatedFile(buildRootFolder(world, state), path);
  if (!entryAtPath) return { problem: `stat ${path}: no such file or directory` };
  if (!entryAtPath.mode.startsWith('-')) return { problem: 'path must be a regular file' };
  return entryAtPath.text?.() ?? `\u007fELF\u0002\u0001\u0000\u0000${entryAtPath.name}`;
}

const procFileReaders: Readonly<Record<string, (world: World, state: NodeState) => string>> = {
  '/proc/cmdline': formatProcCmdline,
  '/proc/loadavg': formatProcLoadavg,
  '/proc/net/dev': formatProcNetDev,
  '/proc/stat': formatProcStat,
  '/proc/sys/kernel/random/boot_id': (_, state) => getSimulatedBootId(state),
};

const defaultBootEntryPath = '/sys/firmware/efi/efivars/LoaderEntryDefault-4a67b082-0a4c-41cf-b6c7-440b29bb8c4f';

/** An EFI variable has four bytes of attributes, followed by the text in UTF-16. */
function encodeDefaultBootEntry({ releases: { next, running } }: NodeState): string {
  const name = `Talos-${(next ?? running).talosVersion}.efi\0`;
  return `\u0007\0\0\0${Buffer.from(name, 'utf16le').toString('latin1')}`;
}

/** The simulator's output has a lone surrogate for each byte above 0x7F. */
const compressOutput = (text: string): string =>
  Array.from(process.getBuiltinModule('node:zlib').gzipSync(text), (byte) =>
    String.fromCharCode(byte < 0x80 ? byte : 0xdc00 + byte),
  ).join('');

/** Simulates `read PATH`, which takes one node and needs the role os:admin. */
export async function simulateRead(call: TalosctlCall): Promise<number> {
  const [, path, ...rest] = call.line.args;
  if (path === undefined || rest.length > 0) return failCall(call, 'accepts 1 arg(s)');
  const state = await connectToSingleNode(call, 'read');
  if (!state) return 1;
  if ('problem' in state) return failCall(call, `error reading: ${state.problem}`);
  if (getClientRole(call.world) !== 'os:admin') return failCall(call, `error reading: ${notAuthorizedError.problem}`);
  if (path === defaultBootEntryPath && state.installed.bootedWithUki) {
    call.stdout(encodeDefaultBootEntry(state));
    return 0;
  }
  const text =
    procFileReaders[path]?.(call.world, state) ??
    readProcStat(call.world, state, path) ??
    readSimulatedFile(call.world, state, path);
  if (typeof text !== 'string') {
    return failCall(call, `error reading: rpc error: code = Unknown desc = ${text.problem}`);
  }
  const content = text === '' ? '' : `${text}\n`;
  call.stdout(path.endsWith('.gz') ? compressOutput(content) : content);
  return 0;
}
