import { readdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { isRunning } from '../helpers/computer.ts';
import type { Sandbox } from '../helpers/sandbox.ts';

/** What hangs gets a second, then is killed; the last one removes the folders. */
const patienceMs = 20_000;
const lookMs = 100;

function read(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    // It has ended, or is somebody else's.
    return '';
  }
}

/** The processes that were started from this sandbox: all have its folders in their environment. */
function processesOf({ temporary }: Sandbox): readonly string[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .filter((pid) => read(`/proc/${pid}/environ`).includes(dirname(temporary)) && isRunning(Number(pid)))
    .map((pid) => `process ${pid}: ${read(`/proc/${pid}/cmdline`).replaceAll('\0', ' ')}`);
}

/** What a program that has ended leaves behind: processes, and files in its temporary folder. */
export async function leftOver(sandbox: Sandbox): Promise<readonly string[]> {
  const look = (): readonly string[] => [
    ...processesOf(sandbox),
    ...readdirSync(sandbox.temporary).map((name) => `temporary file ${name}`),
  ];
  for (let waited = 0; waited < patienceMs && look().length > 0; waited += lookMs) await delay(lookMs);
  return look();
}
