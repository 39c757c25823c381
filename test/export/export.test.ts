import { execFileSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { chmod, mkdir, readdir, readFile, stat, symlink, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { createExporter } from '../../source/export/export.ts';
import { type ProgramExit, type StartProgram, startForegroundProgram } from '../../source/export/foreground-program.ts';
import { put, temporaryPlaces } from '../config/temporary-places.ts';

const exited = (exitCode: number): ProgramExit => ({ kind: 'exited', exitCode });
const missing: ProgramExit = { kind: 'not started', code: 'ENOENT' };

/** A lab of its own: what was written to the terminal, and which programs were started on what. */
async function setUp({
  start,
  handOver = (callback: () => Promise<void>) => callback(),
}: {
  readonly start?: StartProgram;
  readonly handOver?: (callback: () => Promise<void>) => Promise<void>;
} = {}) {
  const places = await temporaryPlaces();
  places.environment.TERM = 'xterm';
  const temporaryFolder = join(places.root, 'tmp');
  await mkdir(temporaryFolder);
  const written: string[] = [];
  const started: (readonly string[])[] = [];
  const files: { readonly text: string; readonly mode: number; readonly folderMode: number }[] = [];
  const ends = new Map<string, ProgramExit>();
  const startNoted: StartProgram = (command) => {
    started.push(command);
    const path = command.at(-1) ?? '';
    const look = async (): Promise<ProgramExit> => {
      const end = ends.get(command[0] ?? '') ?? exited(0);
      const mode = (await stat(path)).mode & 0o777;
      const folderMode = (await stat(dirname(path))).mode & 0o777;
      files.push({ text: await readFile(path, 'utf8'), mode, folderMode });
      return end;
    };
    return { ended: look(), end: async () => {} };
  };
  const exporter = createExporter({
    places,
    makeFolder: () => mkdtempSync(join(temporaryFolder, 'talos-tui-')),
    handOver,
    start: start ?? startNoted,
    write: (sequence) => written.push(sequence),
  });
  const inWork = (name: string): string => join(places.workingDirectory, name);
  return { ...places, temporaryFolder, written, started, files, ends, exporter, inWork };
}

describe('copy', () => {
  it('goes to the clipboard and to a private file', async () => {
    const { exporter, written, homeDirectory } = await setUp();
    expect(await exporter.copy('one\ntwo\nthree')).toBe(
      'copied 3 lines if the terminal allows it; also in ~/.local/state/talos-tui/copied.txt',
    );
    expect(written).toEqual(['\x1b]52;c;b25lCnR3bwp0aHJlZQ==\x07']);
    const path = join(homeDirectory, '.local/state/talos-tui/copied.txt');
    expect(await readFile(path, 'utf8')).toBe('one\ntwo\nthree\n');
    expect((await stat(path)).mode & 0o777).toBe(0o600);
    expect((await stat(dirname(path))).mode & 0o777).toBe(0o700);
    expect(await readdir(dirname(path))).toEqual(['copied.txt']);
  });

  it('replaces what was copied before, in XDG_STATE_HOME', async () => {
    const { exporter, environment, root } = await setUp();
    environment.XDG_STATE_HOME = join(root, 'state');
    await exporter.copy('one');
    const path = join(root, 'state/talos-tui/copied.txt');
    expect(await exporter.copy('two\n')).toMatch(/^copied 1 line .*; also in .+copied\.txt$/);
    expect(await readFile(path, 'utf8')).toBe('two\n');
  });

  it('reports a missing clipboard, or text that is too long for it', async () => {
    const { exporter, environment, written } = await setUp();
    environment.TERM = 'linux';
    expect(await exporter.copy('one')).toBe(
      'copied 1 line to ~/.local/state/talos-tui/copied.txt only: this terminal has no clipboard (TERM=linux)',
    );
    environment.TERM = 'xterm';
    expect(await exporter.copy('x'.repeat(60_000))).toBe(
      'copied 1 line to ~/.local/state/talos-tui/copied.txt only: too long for the clipboard of a terminal (over 56 kB)',
    );
    expect(written).toEqual([]);
  });

  it('reports a failed file write, with and without a working clipboard', async () => {
    const { exporter, environment, root, written } = await setUp();
    environment.XDG_STATE_HOME = await put(join(root, 'state'), 'a file');
    const text = await exporter.copy('one\ntwo');
    expect(text.replace(root, '')).toBe(
      'copied 2 lines if the terminal allows it, but not written to /state/talos-tui/copied.txt: part of the path is a file, not a directory',
    );
    expect(written).toHaveLength(1);
    environment.TERM = 'dumb';
    expect((await exporter.copy('one')).replace(root, '')).toBe(
      '1 line not copied: this terminal has no clipboard (TERM=dumb); not written to /state/talos-tui/copied.txt either: part of the path is a file, not a directory',
    );
  });

  it('leaves the clipboard and file unchanged when the text is empty', async () => {
    const { exporter, written, homeDirectory } = await setUp();
    expect(await exporter.copy('')).toBe('nothing to copy');
    expect(written).toEqual([]);
    expect(await readdir(homeDirectory)).toEqual([]);
  });
});

const problemOf = (result: object): string => ('problem' in result ? String(result.problem) : '');

describe('save', () => {
  it.each([
    ['a relative path', 'etcd.log', 'work/etcd.log'],
    ['the home folder', '~/etcd.log', 'home/etcd.log'],
    ['blanks around it', '  ./etcd.log ', 'work/etcd.log'],
  ])('writes a private file, given a name with %s', async (_name, typed, path) => {
    const { exporter, root } = await setUp();
    const result = await exporter.save(typed, ['one', 'zwölf', '']);
    const shown = typed.startsWith('~') ? '~/etcd.log' : join(root, path);
    expect(result).toEqual({ sentence: `saved 3 lines to ${shown}` });
    expect(await readFile(join(root, path), 'utf8')).toBe('one\nzwölf\n\n');
    expect((await stat(join(root, path))).mode & 0o777).toBe(0o600);
  });

  it('reads lines in batches, without blocking the event loop', async () => {
    const { exporter, inWork } = await setUp();
    const turn = new Map<number, number>();
    let turns = 0;
    let running = true;
    const count = () => {
      turns += 1;
      if (running) setImmediate(count);
    };
    count();
    const line = 'x'.repeat(99);
    function* lines() {
      for (let index = 0; index < 20_000; index++) {
        turn.set(turns, (turn.get(turns) ?? 0) + 1);
        yield line;
      }
    }
    const result = await exporter.save('big', lines());
    running = false;
    expect(result).toEqual({ sentence: `saved 20000 lines to ${inWork('big')}` });
    expect((await stat(inWork('big'))).size).toBe(2_000_000);
    // A batch is 656 lines; the event loop turns at least once for each, so that keys are heard.
    expect(Math.max(...turn.values())).toBeLessThan(1000);
  });

  it('accepts async lines, and does not overwrite an existing file', async () => {
    const { exporter, inWork } = await setUp();
    async function* lines() {
      yield 'new';
    }
    await writeFile(inWork('log'), 'old\n');
    const problem = `not saved, the file already exists: choose a name other than ${inWork('log')}`;
    expect(await exporter.save('log', lines())).toEqual({ problem });
    expect(await readFile(inWork('log'), 'utf8')).toBe('old\n');
    expect(await exporter.save('new', lines())).toEqual({ sentence: `saved 1 line to ${inWork('new')}` });
    expect(await readFile(inWork('new'), 'utf8')).toBe('new\n');
  });

  it('does not overwrite a file that was created during the save', async () => {
    const { exporter, inWork } = await setUp();
    async function* lines() {
      await writeFile(inWork('log'), 'theirs');
      yield 'mine';
    }
    expect(problemOf(await exporter.save('log', lines()))).toMatch(/already exists/);
    expect(await readFile(inWork('log'), 'utf8')).toBe('theirs');
  });

  it('treats a symlink as an existing file, and never writes through it', async () => {
    const { exporter, inWork } = await setUp();
    await writeFile(inWork('target'), 'old');
    await symlink('target', inWork('link'));
    await symlink('nowhere', inWork('loose'));
    for (const name of ['link', 'loose']) {
      expect(problemOf(await exporter.save(name, ['new']))).toMatch(/already exists/);
    }
    expect(await readFile(inWork('target'), 'utf8')).toBe('old');
    expect((await readdir(inWork('.'))).sort()).toEqual(['link', 'loose', 'target']);
  });

  it.each([
    ['', 'not saved: type a file name'],
    ['  ', 'not saved: type a file name'],
    ['~', 'not saved, it is a directory. Choose a file in it. (~)'],
    ['.', 'not saved, it is a directory. Choose a file in it. (/work)'],
    ['new/', 'not saved, it is a directory. Choose a file in it. (/work/new)'],
    ['link', 'not saved, it is a directory. Choose a file in it. (/work/link)'],
    ['a/b', 'not saved, its directory does not exist. Create it first, or choose another. (/work/a/b)'],
    ['file/b', 'not saved, part of the path is a file, not a directory. Choose another path. (/work/file/b)'],
    ['pipe', 'not saved, the file already exists: choose a name other than /work/pipe'],
    ['n'.repeat(256), `not saved, its name is too long. Choose a shorter one. (/work/${'n'.repeat(256)})`],
    ['a\x1b[31m/b', 'not saved, its directory does not exist. Create it first, or choose another. (/work/a/b)'],
  ])('rejects the path %j with a reason', async (typed, sentence) => {
    const { exporter, inWork, root, homeDirectory } = await setUp();
    await writeFile(inWork('file'), '');
    await symlink(homeDirectory, inWork('link'));
    execFileSync('mkfifo', [inWork('pipe')]);
    const result = await exporter.save(typed, ['one']);
    expect(problemOf(result).replace(root, '')).toBe(sentence);
    expect((await readdir(inWork('.'))).sort()).toEqual(['file', 'link', 'pipe']);
  });

  it.each([
    ['ENOSPC', 'the disk is full. Free some space, or choose another disk.'],
    ['EDQUOT', 'disk quota exceeded. Free some space, or choose another disk.'],
    ['EROFS', 'it is on a read-only disk. Choose another disk.'],
    ['EIO', 'its disk has an error. Choose another disk.'],
    ['ENODEV', 'ENODEV. Choose another path.'],
  ])('leaves no partial file when the write fails with %s', async (code, words) => {
    const { exporter, inWork } = await setUp();
    function* lines() {
      yield 'x'.repeat(100_000);
      throw Object.assign(new Error(code), { code });
    }
    expect(await exporter.save('new', lines())).toEqual({
      problem: `not saved, ${words} (${inWork('new')})`,
    });
    expect(await readdir(inWork('.'))).toEqual([]);
  });

  it('rethrows a programming error instead of reporting it as a disk error', async () => {
    const { exporter, inWork } = await setUp();
    const lines = {
      [Symbol.iterator]: () => ({
        next: () => {
          throw new TypeError('ours');
        },
      }),
    };
    await expect(exporter.save('log', lines)).rejects.toThrow('ours');
    expect(await readdir(inWork('.'))).toEqual([]);
  });
});

describe('open', () => {
  it('runs the program on a private file, which is gone afterwards', async () => {
    const { exporter, environment, started, files, temporaryFolder } = await setUp();
    environment.PAGER = `less -R "+G x"`;
    expect(await exporter.open('pager', ['one', 'two'], 'ryzen · kubelet; $(reboot) log', () => 1)).toBeNull();
    expect(started).toHaveLength(1);
    expect(started[0]?.slice(0, -1)).toEqual(['less', '-R', '+G x']);
    const path = started[0]?.at(-1) ?? '';
    expect(basename(path)).toBe('ryzen-kubelet-reboot-log.log');
    expect(dirname(dirname(path))).toBe(temporaryFolder);
    expect(files).toEqual([{ text: 'one\ntwo\n', mode: 0o600, folderMode: 0o700 }]);
    expect(await readdir(temporaryFolder)).toEqual([]);
  });

  it.each<['pager' | 'editor', Record<string, string>, readonly string[]]>([
    ['pager', {}, ['less', 'more']],
    ['pager', { PAGER: ' ' }, ['less', 'more']],
    ['pager', { PAGER: 'most' }, ['most']],
    ['editor', {}, ['vi', 'nano']],
    ['editor', { EDITOR: 'ed' }, ['ed']],
    ['editor', { EDITOR: 'ed', VISUAL: 'emacs' }, ['emacs']],
    ['editor', { EDITOR: 'ed', VISUAL: '' }, ['ed']],
  ])('the %s with %j: tries %j', async (program, environment, names) => {
    const lab = await setUp();
    Object.assign(lab.environment, environment);
    for (const name of names) lab.ends.set(name, missing);
    const problem = await lab.exporter.open(program, ['one'], '', () => 1);
    expect(lab.started.map(([name]) => name)).toEqual(names);
    expect(lab.started.every((command) => basename(command.at(-1) ?? '') === 'log.log')).toBe(true);
    expect(problem).toMatch(names.length > 1 ? /^found neither / : /^program not found: /);
    expect(await readdir(lab.temporaryFolder)).toEqual([]);
  });

  it.each([
    ['vim', ['+7', 'FILE']],
    ['/usr/bin/nano -w', ['-w', '+7', 'FILE']],
    ['code --wait', ['--wait', '--goto', 'FILE:7']],
    ['hx', ['FILE:7']],
    ['ed', ['FILE']],
  ])("opens the user's file at the given line in %s", async (editor, words) => {
    const started: (readonly string[])[] = [];
    const start: StartProgram = (command) => {
      started.push(command);
      return { ended: Promise.resolve(exited(0)), end: async () => {} };
    };
    const { exporter, environment, root, temporaryFolder } = await setUp({ start });
    environment.EDITOR = editor;
    const path = await put(join(root, 'nodes/ryzen.yaml'), 'machine: {}\n');
    expect(await exporter.edit(path, 7)).toBeNull();
    expect(await exporter.edit(`${path}${'x'.repeat(300)}`, 7)).toMatch(/^not opened: .*yamlx+ does not exist$/);
    expect(started).toHaveLength(1);
    expect(started[0]?.slice(1)).toEqual(words.map((word) => word.replace('FILE', path)));
    expect(await readFile(path, 'utf8')).toBe('machine: {}\n');
    expect(await readdir(temporaryFolder)).toEqual([]);
  });

  it('falls back to more when less is not installed', async () => {
    const { exporter, ends, started } = await setUp();
    ends.set('less', missing);
    expect(await exporter.open('pager', ['one'], 'log', () => 1)).toBeNull();
    expect(started.map(([name]) => name)).toEqual(['less', 'more']);
  });

  it.each<[string, ProgramExit, string]>([
    ['less', exited(2), 'less exited with code 2'],
    ['less', { kind: 'killed', signal: 'SIGKILL' }, 'less was stopped by SIGKILL'],
    ['less', { kind: 'not started', code: 'EACCES' }, 'less could not be started: EACCES'],
    ['less', missing, 'found neither less nor more: set $PAGER to your pager'],
    ['foo\x1b[2J -x', missing, 'program not found: foo ($PAGER)'],
    ["less '", exited(0), "$PAGER has an unclosed quote: less '"],
  ])('reports the failure when the pager %j ends with %j', async (pager, end, sentence) => {
    const { exporter, environment, ends } = await setUp();
    if (pager !== 'less') environment.PAGER = pager;
    for (const name of ['less', 'foo\x1b[2J']) ends.set(name, end);
    ends.set('more', missing);
    expect(await exporter.open('pager', ['one'], 'log', () => 1)).toBe(sentence);
  });

  it('reports a full disk, and starts no program', async () => {
    const { exporter, started, temporaryFolder } = await setUp();
    function* lines() {
      yield 'one';
      throw Object.assign(new Error('full'), { code: 'ENOSPC' });
    }
    expect(await exporter.open('editor', lines(), 'log', () => 1)).toBe(
      'not opened: cannot write a temporary file: the disk is full',
    );
    expect(started).toEqual([]);
    expect(await readdir(temporaryFolder)).toEqual([]);
  });

  it('opens one program at a time, and none when the terminal is unavailable', async () => {
    const { exporter, started } = await setUp();
    const first = exporter.open('pager', ['one'], 'log', () => 1);
    expect(await exporter.open('pager', ['two'], 'log', () => 1)).toBe('another program is already opening');
    expect(await first).toBeNull();
    expect(started).toHaveLength(1);
    const suspended = await setUp({ handOver: async () => {} });
    expect(await suspended.exporter.open('pager', ['one'], 'log', () => 1)).toBe('another program is already opening');
    expect(await readdir(suspended.temporaryFolder)).toEqual([]);
  });

  it('deletes the temporary file when the terminal cannot be handed over', async () => {
    const lab = await setUp({ handOver: () => Promise.reject(new Error('broken')) });
    await expect(lab.exporter.open('pager', ['one'], 'log', () => 1)).rejects.toThrow('broken');
    expect(await readdir(lab.temporaryFolder)).toEqual([]);
  });
});

/** A program of the lab, run by this Node. */
async function script(root: string, source: string): Promise<string> {
  return `'${process.execPath}' '${await put(join(root, 'my pager.cjs'), source)}'`;
}

describe('a real pager or editor process', () => {
  it('gets the file as its last argument, and has its exit code reported', async () => {
    const { exporter, environment, root } = await setUp({ start: startForegroundProgram });
    const copy = join(root, 'copy');
    environment.PAGER = `${await script(
      root,
      'const [to, from] = process.argv.slice(2); require("fs").copyFileSync(from, to); process.exitCode = 3;',
    )} '${copy}'`;
    expect(await exporter.open('pager', ['one', 'two'], 'log', () => 1)).toBe(`${process.execPath} exited with code 3`);
    expect(await readFile(copy, 'utf8')).toBe('one\ntwo\n');
  });

  it('is looked up in PATH, and reported if missing or not executable', async () => {
    const { exporter, environment, root } = await setUp({ start: startForegroundProgram });
    environment.PATH = root;
    expect(await exporter.open('pager', ['one'], 'log', () => 1)).toBe(
      'found neither less nor more: set $PAGER to your pager',
    );
    environment.EDITOR = 'no-such-editor -w';
    expect(await exporter.open('editor', ['one'], 'log', () => 1)).toBe('program not found: no-such-editor ($EDITOR)');
    await chmod(await put(join(root, 'data'), 'no program'), 0o600);
    environment.EDITOR = `'${join(root, 'data')}'`;
    expect(await exporter.open('editor', ['one'], 'log', () => 1)).toBe(
      `${join(root, 'data')} ($EDITOR) could not be started: EACCES`,
    );
  });

  it.each([
    ['when it is asked to', ''],
    ['though it is deaf', 'process.on("SIGTERM", () => {});'],
  ])('exits when the exporter closes, %s', async (_name, begin) => {
    const { exporter, environment, root, temporaryFolder } = await setUp({ start: startForegroundProgram });
    const ready = join(root, 'ready');
    const source = `${begin} require("fs").writeFileSync(${JSON.stringify(ready)}, ""); setInterval(() => {}, 1000);`;
    environment.EDITOR = await script(root, source);
    const opened = exporter.open('editor', ['one'], 'log', () => 1);
    await vi.waitFor(() => stat(ready), { timeout: 60_000 });
    await exporter.close();
    expect(await opened).toBeNull();
    expect(await readdir(temporaryFolder)).toEqual([]);
    expect(await exporter.open('editor', ['one'], 'log', () => 1)).toBeNull();
  });
});
