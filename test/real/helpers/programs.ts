import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';

const programs = [
  'etcd',
  'etcdctl',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'talosctl',
] as const;
export type RealProgram = (typeof programs)[number];

function canRun(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** Looks in the directory TALOS_TUI_REAL_BIN first, then on PATH; null if the program is in neither. */
export function findProgram(name: RealProgram): string | null {
  const { TALOS_TUI_REAL_BIN = '', PATH = '' } = process.env;
  const directories = [TALOS_TUI_REAL_BIN, ...PATH.split(delimiter)].filter((one) => one !== '');
  return directories.map((directory) => join(directory, name)).find(canRun) ?? null;
}

const missing = programs.filter((name) => findProgram(name) === null);

/** For `describe.skipIf`. */
export const lacksEtcd = missing.includes('etcd') || missing.includes('etcdctl');
export const lacksKubernetes = missing.some((name) => name !== 'talosctl');
export const lacksTalosctl = missing.includes('talosctl');

/** Vitest calls this once, before the tests. */
export function setup(): void {
  if (missing.length === 0) return;
  if (process.env.CI === 'true') throw new Error(`CI skips no tests, but cannot find: ${missing.join(', ')}`);
  process.stderr.write(
    `Not found: ${missing.join(', ')}. The tests that need them are skipped.\n` +
      'Put them on PATH, or set TALOS_TUI_REAL_BIN to their directory; see docs/dev/tests.md.\n',
  );
}
