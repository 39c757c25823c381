import { mkdtempSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { withRememberedVersion } from '../../source/program/remembered-version.ts';
import { readTalosctlVersion } from '../../source/talosctl/program-version.ts';
import type { TalosctlRunner } from '../../source/talosctl/runner.ts';

const programBytes = 20_000_000;

function openLab() {
  const folder = mkdtempSync(join(tmpdir(), 'talos-tui-version-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const program = join(folder, 'talosctl');
  let stdout = '';
  let starts = 0;
  async function run() {
    starts++;
    return { stdout, stderr: '', exitCode: 0, durationMs: 1, failure: null };
  }
  return {
    program,
    install(name: string, bytes: number): string {
      const file = join(folder, name);
      writeFileSync(file, '', { mode: 0o755 });
      truncateSync(file, bytes);
      return file;
    },
    /** Asks as a new process would, while a start of the program would print this tag. */
    ask(tag: string) {
      stdout = `Client:\n\tTag: ${tag}\n`;
      const runner = withRememberedVersion({ run } as unknown as TalosctlRunner, program, folder);
      return readTalosctlVersion(runner, new AbortController().signal);
    },
    countStarts: () => starts,
  };
}

it('starts an unchanged talosctl only once', async () => {
  const lab = openLab();
  lab.install('talosctl', programBytes);
  await lab.ask('v1.15.0');
  expect(await lab.ask('v1.15.0')).toEqual({ version: 'v1.15.0' });
  expect(lab.countStarts()).toBe(1);
});

it('asks again once the file has changed', async () => {
  const lab = openLab();
  lab.install('talosctl', programBytes);
  await lab.ask('v1.13.3');
  lab.install('talosctl', programBytes + 1);
  expect(await lab.ask('v1.15.0')).toEqual({ version: 'v1.15.0' });
});

it('asks a script each time, as it may start another talosctl', async () => {
  const lab = openLab();
  lab.install('talosctl', 200);
  await lab.ask('v1.13.3');
  expect(await lab.ask('v1.15.0')).toEqual({ version: 'v1.15.0' });
});

it('asks a link to a version manager each time', async () => {
  const lab = openLab();
  symlinkSync(lab.install('mise', programBytes), lab.program);
  await lab.ask('v1.13.3');
  expect(await lab.ask('v1.15.0')).toEqual({ version: 'v1.15.0' });
});

it('does not keep an answer without a version', async () => {
  const lab = openLab();
  lab.install('talosctl', programBytes);
  await lab.ask('none');
  expect(await lab.ask('v1.15.0')).toEqual({ version: 'v1.15.0' });
});
