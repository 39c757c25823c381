import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { openLab } from '../../helpers/lab.ts';
import { quit } from '../../helpers/live-view.ts';
import { driveRun } from '../../helpers/run-driver.ts';
import { openRunPractice } from '../../helpers/run-practice.ts';
import { installProgram } from '../../helpers/simulation/computer.ts';

it('doctor --share prints a short report, and the parts that --add names', async () => {
  const { run } = await openRunPractice({ faults: ['service-failed:intel'] });
  const titles = ['intel: log of kubelet', 'intel: machine config', 'intel: log of kernel', 'Left out'];
  const share = async (...args: string[]) => {
    const { stdout, exitCode } = await run('doctor', '--share', ...args);
    expect(exitCode).toBe(1);
    expect(stdout).toMatch(/^problem: intel: kubelet /m);
    expect(stdout).not.toMatch(/LS0tLS1CRUdJTi|^not read/m);
    return { stdout, has: titles.map((title) => stdout.includes(title)) };
  };
  const short = await share();
  expect(short.has).toEqual([false, false, false, true]);
  expect(short.stdout).toMatch(/^intel\/kubelet \(\d+\)/m);
  expect(short.stdout.split('\n').length).toBeLessThan(80);
  expect((await share('--add', 'kubelet,intel/config')).has).toEqual([true, true, false, true]);
  expect((await share('--add', 'all')).has).toEqual([true, true, true, false]);
});

it('doctor --share refuses an unknown part, and names the others', async () => {
  const { run } = await openRunPractice({ faults: ['service-failed:intel'] });
  const { stdout, stderr, exitCode } = await run('doctor', '--share', '--add', 'kublet');
  expect({ stdout, exitCode }).toEqual({ stdout: '', exitCode: (await run('doctor', '--unknown')).exitCode });
  expect(stderr).toMatch(/no part "kublet"[\s\S]*intel\/kubelet/);
});

it('H shows the report for the selected node', async () => {
  const terminal = openLab({ faults: ['service-failed:intel'] }).view({ columns: 100, rows: 30 });
  await terminal.waitFor(/nodes 2\/3.*\n ▲ /);
  terminal.write('h');
  await terminal.waitFor(/▸ ▲ intel: kubelet/);
  terminal.write('H');
  await terminal.waitFor(/Read it before you post it[\s\S]*problem: intel: kubelet/);
  terminal.write('q');
  await terminal.waitFor(/▸ ▲ intel: kubelet/);
  terminal.write('q');
  await terminal.waitFor(/nodes 2\/3.*\n ▲ /);
  await quit(terminal);
});

it('H on a stopped upgrade begins the report with the reason for the stop', async () => {
  const args = ['upgrade', '--to', 'v1.13.3', '--nodes', 'intel'];
  const driven = await driveRun({ args, faults: ['upgrade-rolls-back:intel'] });
  await driven.begin();
  await driven.confirm('intel');
  await driven.sees('Stopped: intel runs v1.13.1');
  driven.terminal.write('H');
  await driven.terminal.waitFor(
    /Why the run has stopped[\s\S]*from v1\.13\.1 to v1\.13\.3[\s\S]*Stopped: intel runs v1\.13\.1/,
  );
  driven.terminal.write('q');
  await driven.terminal.waitFor(/end the run/);
  await driven.choose('x', 'end');
  await driven.sees('Ended early');
  await driven.quit();
});

/** By default, the screen is tall enough for the whole report, which it only wraps. */
async function openReport({
  edit,
  columns = 200,
  rows = 150,
}: {
  edit?: ((file: string) => unknown) | undefined;
  columns?: number;
  rows?: number;
} = {}) {
  const lab = openLab({ faults: ['service-failed:intel'] });
  const editor = edit
    ? installProgram(lab.sandbox, 'editor', ({ args: [file = ''] }) => Number(edit(file) ?? 0))
    : 'no-editor';
  const terminal = lab.view({ columns, rows, environment: { EDITOR: editor } });
  const press = (keys: string, expected: RegExp) => {
    terminal.write(keys);
    return terminal.waitFor(expected);
  };
  const copy = async () => {
    await press('y', /copied \d+ line/);
    return Buffer.from(terminal.raw().split('\x1b]52;c;').at(-1)?.split('\x07')[0] ?? '', 'base64').toString();
  };
  await terminal.waitFor(/nodes 2\/3.*\n ▲ /);
  await press('H', /Read it before you post it[\s\S]*problem: intel/);
  const [shown = ''] = /Collected by talos-tui[\s\S]*```/.exec(terminal.text()) ?? [];
  return { terminal, press, copy, shown, home: lab.sandbox.environment.HOME ?? '' };
}

const withoutSpaces = (text: string): string => text.replace(/\s/g, '');

it('y copies exactly the report that is shown', async () => {
  const { terminal, shown } = await openReport();
  const listCopies = () => terminal.raw().split('\x1b]52;c;').slice(1);
  expect(listCopies()).toEqual([]);
  terminal.write('y');
  await terminal.waitFor(/copied \d+ lines/);
  const copies = listCopies().map((rest) => Buffer.from(rest.split('\x07')[0] ?? '', 'base64').toString());
  expect(copies.map(withoutSpaces)).toEqual([withoutSpaces(shown)]);
  expect(copies[0]).toMatch(/^problem: intel: kubelet /m);
});

it('w saves exactly the report that is shown, for the user alone', async () => {
  const { terminal, shown, home } = await openReport();
  terminal.write('w');
  await terminal.waitFor(/write the report to: .*talos-report.*\.md/);
  expect(readdirSync(home).filter((name) => name.endsWith('.md'))).toEqual([]);
  terminal.write('\x15~/report.md\r');
  await terminal.waitFor(/saved \d+ lines to ~\/report\.md/);
  const saved = readFileSync(join(home, 'report.md'), 'utf8');
  expect(withoutSpaces(saved)).toBe(withoutSpaces(shown));
  expect(saved).toMatch(/^problem: intel: kubelet /m);
  expect(statSync(join(home, 'report.md')).mode & 0o777).toBe(0o600);
});

it('a adds a part and scrolls to its start, and removes it again', async () => {
  const { press, copy } = await openReport({ columns: 80, rows: 24 });
  const short = await copy();
  await press('a', /▸ \[ \] \d+ lines +intel: log of kubelet/);
  await press('\r', /▸ .*intel: log of kubelet.*\s+```text\n +\S/);
  expect(await copy()).toContain('intel: log of kubelet');
  await press('a', /▸ \[x\]/);
  await press(' ', /▸ \[ \]/);
  await press('q', /This report for an issue/);
  expect(await copy()).toBe(short);
});

it('x drops a line but no heading, and u restores it', async () => {
  const { press, copy } = await openReport({ columns: 300 });
  const whole = await copy();
  await press('jj', /▸ ### What fails/);
  await press('x', /only the editor can remove this line/);
  await press('jjj', /▸ problem: intel/);
  await press('x', /▸ \[… line dropped\]/);
  expect(await copy()).toBe(whole.replace(/^problem: intel.*/m, '[… line dropped]'));
  await press('u', /restored the line/);
  expect(await copy()).toBe(whole);
});

it.each([0, 1])('y and w give what was saved in an editor that exits with %i', async (exitCode) => {
  let opened = { file: '', mode: 0, text: '' };
  const edit = (file: string) => {
    opened = { file, mode: statSync(file).mode & 0o777, text: readFileSync(file, 'utf8') };
    writeFileSync(file, 'my own\r\n\x1b[31mwords');
    return exitCode;
  };
  const { press, copy, home } = await openReport({ edit });
  const text = await copy();
  await press('E', /my own[\s\S]*now what you saved/);
  expect(opened).toMatchObject({ mode: 0o600, text });
  expect(existsSync(dirname(opened.file))).toBe(false);
  expect(await copy()).toBe('my own\nwords\n');
  await press('w', /write the report to/);
  await press('\x15~/report.md\r', /saved 2 lines/);
  expect(readFileSync(join(home, 'report.md'), 'utf8')).toBe('my own\nwords\n');
  await press('a', /choose parts before you edit/);
  await press('u', /undid your edit/);
  expect(await copy()).toBe(text);
});

/** Opens the editor once for each note. */
async function expectUnchanged(edit: ((file: string) => unknown) | undefined, notes: readonly RegExp[]): Promise<void> {
  const { press, copy } = await openReport({ edit });
  await press('x', /line dropped/);
  const before = await copy();
  for (const note of notes) {
    await press('E', note);
    expect(await copy()).toBe(before);
  }
}

it('keeps the report and its dropped line if the editor is missing', () =>
  expectUnchanged(undefined, [/unchanged; program not found/]));

it('keeps the report and its dropped line if the editor fails, empties the file or deletes it', () => {
  const edits = [() => 1, (file: string) => writeFileSync(file, ''), (file: string) => rmSync(file)];
  const notes = [/unchanged; .*exited with code 1/, /unchanged; the saved file is empty/, /unchanged; cannot read/];
  return expectUnchanged((file) => edits.shift()?.(file), notes);
});
