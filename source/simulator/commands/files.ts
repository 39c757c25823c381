import {
  type Call,
  clientProblem,
  dialEndpoint,
  endWith,
  fail,
  getClientRole,
  notAuthorized,
  reachOne,
  waitForDials,
} from '../call.ts';
import { findFile, getTotalBytes, rootFiles, type SimulatedFile } from '../file-tree.ts';
import { table } from '../go-format.ts';
import { bootId, kernelCommandLine, kernelStatistics, loadAverage } from '../kernel.ts';
import { deviceCounters } from '../links.ts';
import { subscribe } from '../stream.ts';
import type { NodeState, World } from '../world-state.ts';
import { readProcStat } from './processes.ts';

type Rows = readonly (readonly string[])[];

/** Prints the rows of each node in turn, and any errors at the end. */
async function streamRows(
  call: Call,
  header: readonly string[],
  buildRows: (state: NodeState) => Rows | { readonly error: string },
): Promise<number> {
  const problem = clientProblem(call) ?? (await dialEndpoint(call));
  if (problem) return fail(call, problem);
  const opened = subscribe(call);
  await waitForDials(
    call,
    opened.map(({ target }) => target),
  );
  const errors: string[] = [];
  const rows = opened.flatMap(({ target, loss }): Rows => {
    const state = call.world.byName.get(target);
    const reported = loss || !state ? { error: loss?.error ?? '' } : buildRows(state);
    if (!('error' in reported)) return reported.map((row) => [target, ...row]);
    errors.push(reported.error);
    return [];
  });
  call.stdout(table([['NODE', ...header], ...rows]));
  return endWith(call, errors);
}

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
const sixMonths = 6 * 30 * 24 * 3_600_000;

/** Returns local time as `Nov 23 04:58:18`, or as `Nov  3 2025 04:58` if it is over six months old. */
function lastModified(at: number, now: number): string {
  const date = new Date(at);
  const two = (value: number): string => String(value).padStart(2, '0');
  const day = `${months[date.getMonth()]} ${String(date.getDate()).padStart(2)}`;
  const time = `${two(date.getHours())}:${two(date.getMinutes())}`;
  return now - at < sixMonths ? `${day} ${time}:${two(date.getSeconds())}` : `${day} ${date.getFullYear()} ${time}`;
}

function listed(file: SimulatedFile, name: string, world: World, hasLabels: boolean): readonly string[] {
  const { mode, bytes, modifiedAt, label, target } = file;
  const display = target === undefined ? name : `${name} -> ${target}`;
  const moment = lastModified(modifiedAt, world.now);
  return [mode, '0', '0', String(bytes), moment, ...(hasLabels ? [label] : []), display];
}

/** Simulates `list -l PATH`, which includes the folder itself. Newer versions also print SELinux labels. */
export function list(call: Call): Promise<number> {
  const { world, line } = call;
  const [, path = '/'] = line.words;
  const hasLabels = world.scenario.talosctlVersion !== '1.6.4';
  const header = ['MODE', 'UID', 'GID', 'SIZE(B)', 'LASTMOD', ...(hasLabels ? ['LABEL'] : []), 'NAME'];
  return streamRows(call, header, (state) => {
    const entryAtPath = findFile(rootFiles(world, state), path);
    if (!entryAtPath) return { error: `rpc error: code = Unknown desc = lstat ${path}: no such file or directory` };
    const row = (file: SimulatedFile, name = file.name) => listed(file, name, world, hasLabels);
    return entryAtPath.entries
      ? [row(entryAtPath, '.'), ...entryAtPath.entries.map((entry) => row(entry))]
      : [row(entryAtPath)];
  });
}

/**
 * If another folder follows, Talos skips a folder that is empty or whose name is a prefix of the next one's
 * (`flushFolders` of DiskUsage, internal/app/machined/internal/server/v1alpha1/v1alpha1_server.go).
 */
function isFolderReported({ name, entries = [] }: SimulatedFile, next: SimulatedFile | undefined): boolean {
  return next === undefined || (entries.length > 0 && !next.name.startsWith(name));
}

/** Lists folders down to `levels` deep, each after its subfolders. */
function usedBy(folder: SimulatedFile, levels: number, before = ''): Rows {
  const folders = (folder.entries ?? []).filter(({ entries }) => entries !== undefined);
  const reported = levels === 0 ? [] : folders.filter((one, at) => isFolderReported(one, folders[at + 1]));
  return reported.flatMap((one) => {
    const name = `${before}${one.name}`;
    return [...usedBy(one, levels - 1, `${name}/`), [String(getTotalBytes(one)), name]];
  });
}

/** Simulates `usage -d LEVELS PATH`, which prints each subfolder's total size and then that of the path. */
export function usage(call: Call): Promise<number> {
  const { words, depth } = call.line;
  const [, path = '/'] = words;
  // Depth is counted in slashes, so the entries of / are on the same level as / itself.
  const levels = (depth ?? 1) + (path === '/' ? 1 : 0);
  return streamRows(call, ['SIZE', 'NAME'], (state) => {
    const entryAtPath = findFile(rootFiles(call.world, state), path);
    if (!entryAtPath) return { error: `lstat ${path}: no such file or directory` };
    return [...usedBy(entryAtPath, levels), [String(getTotalBytes(entryAtPath)), '.']];
  });
}

function readFile(world: World, state: NodeState, path: string): string | { readonly error: string } {
  const entryAtPath = findFile(rootFiles(world, state), path);
  if (!entryAtPath) return { error: `stat ${path}: no such file or directory` };
  if (!entryAtPath.mode.startsWith('-')) return { error: 'path must be a regular file' };
  return entryAtPath.text?.() ?? `\u007fELF\u0002\u0001\u0000\u0000${entryAtPath.name}`;
}

const files: Readonly<Record<string, (world: World, state: NodeState) => string>> = {
  '/proc/cmdline': kernelCommandLine,
  '/proc/loadavg': loadAverage,
  '/proc/net/dev': deviceCounters,
  '/proc/stat': kernelStatistics,
  '/proc/sys/kernel/random/boot_id': (_, state) => bootId(state),
};

const defaultEntryFile = '/sys/firmware/efi/efivars/LoaderEntryDefault-4a67b082-0a4c-41cf-b6c7-440b29bb8c4f';

/** An EFI variable has four bytes of attributes, followed by the text in UTF-16. */
function defaultEntry({ releases: { next, running } }: NodeState): string {
  const name = `Talos-${(next ?? running).talosVersion}.efi\0`;
  return `\u0007\0\0\0${Buffer.from(name, 'utf16le').toString('latin1')}`;
}

/** Simulates `read PATH`, which takes one node and needs the role os:admin. */
export async function read(call: Call): Promise<number> {
  const [, path, ...rest] = call.line.words;
  if (path === undefined || rest.length > 0) return fail(call, 'accepts 1 arg(s)');
  const state = await reachOne(call, 'read');
  if ('problem' in state) return fail(call, state.problem);
  if ('error' in state) return fail(call, `error reading: ${state.error}`);
  if (getClientRole(call.world) !== 'os:admin') return fail(call, `error reading: ${notAuthorized.error}`);
  if (path === defaultEntryFile && state.installed.bootedWithUki) {
    call.stdout(defaultEntry(state));
    return 0;
  }
  const text =
    files[path]?.(call.world, state) ?? readProcStat(call.world, state, path) ?? readFile(call.world, state, path);
  if (typeof text !== 'string') {
    return fail(call, `error reading: rpc error: code = Unknown desc = ${text.error}`);
  }
  call.stdout(`${text}\n`);
  return 0;
}
