import { chmodSync, existsSync, mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { createProcessRunner } from '../../source/talosctl/process-runner.ts';
import type { TalosctlRunner } from '../../source/talosctl/runner.ts';

const runners: TalosctlRunner[] = [];
afterEach(async () => {
  await Promise.all(runners.splice(0).map((runner) => runner.stop()));
});

const folder = mkdtempSync(path.join(tmpdir(), 'talos-tui-test-'));

/** A stand-in for talosctl that does what the JavaScript says; `argv` holds its arguments. */
function runnerOf(script: string): TalosctlRunner {
  const program = {
    file: process.execPath,
    leadingArguments: ['--input-type=module', '-e', `const argv = process.argv.slice(1); ${script}`, '--'],
    environment: { FROM_THE_PROGRAM: 'yes' },
  };
  const identity = { talosconfig: '/t', context: 'c' };
  const runner = createProcessRunner(program, identity);
  runners.push(runner);
  return runner;
}

const call = { command: ['version', '--json'], endpoint: 'e', nodes: ['n'], timeoutMs: 20_000 };
const deaf = "process.on('SIGTERM', () => {}); setInterval(() => {}, 1000); console.log('up');";

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0) && !readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') Z ');
  } catch {
    return false;
  }
}

describe('a child process', () => {
  it('gets its arguments without shell expansion, and an empty stdin', async () => {
    const runner = runnerOf(`
      process.stdin.on('data', () => {}).on('end', () => {
        console.log(JSON.stringify([argv, process.env.FROM_THE_PROGRAM]));
        console.error('warning');
        process.exitCode = 3;
      });`);
    const nodes = ['$(touch', '`x`', '"y"', "'z'"].map((text) => text.replaceAll(/\s/g, ''));
    const answer = await runner.run({ ...call, nodes });
    expect(JSON.parse(answer.stdout)).toEqual([
      ['version', '--json', '-e', 'e', '-n', nodes.join(','), '--talosconfig', '/t', '--context', 'c'],
      'yes',
    ]);
    expect(answer).toMatchObject({ stderr: 'warning\n', exitCode: 3, failure: null });
  });

  it('defaults to GOMAXPROCS=1, and to GOGC=400, or 25 for a stream', async () => {
    const script = 'process.stdout.write([process.env.GOGC, process.env.GOMAXPROCS].join())';
    const { GOGC: own, GOMAXPROCS: threads = '1' } = process.env;
    expect((await runnerOf(script).run(call)).stdout).toBe([own ?? '400', threads].join());
    const said: string[] = [];
    const onBytes = (piece: Buffer) => void said.push(piece.toString());
    await runnerOf(script).follow({ ...call, signal: new AbortController().signal, onBytes });
    expect(said.join('')).toBe([own ?? '25', threads].join());
  });

  it('streams output of any size to onOutput instead of buffering it', async () => {
    const heard: string[] = [];
    const script = `process.stdout.write('ä'.repeat(9_000_000)); console.error('done');`;
    const answer = await runnerOf(script).run({ ...call, onOutput: (piece) => heard.push(piece) });
    expect(heard.join('').length).toBe(9_000_000);
    expect(answer).toMatchObject({ stdout: '', stderr: 'done\n', exitCode: 0, failure: null });
  });

  it('creates files with mode 0600', async () => {
    const file = path.join(folder, 'written');
    const before = process.umask();
    await runnerOf(`(await import('node:fs')).writeFileSync('${file}', 'x');`).run(call);
    expect(statSync(file).mode & 0o777).toBe(0o600);
    expect(process.umask()).toBe(before);
  });

  it('fails with talosctl-missing if the binary does not exist', async () => {
    const program = { file: '/nowhere/talosctl', leadingArguments: [], environment: {} };
    const runner = createProcessRunner(program, { talosconfig: '/t', context: 'c' });
    const answer = await runner.run(call);
    expect(answer.failure).toMatchObject({
      kind: 'talosctl-missing',
      message: 'cannot start /nowhere/talosctl',
    });
    expect(answer.exitCode).toBeNull();
  });

  it('fails with talosctl-missing if the file is not executable', async () => {
    const file = path.join(folder, 'no-program');
    writeFileSync(file, 'hello');
    chmodSync(file, 0o644);
    const program = { file, leadingArguments: [], environment: {} };
    const runner = createProcessRunner(program, { talosconfig: '/t', context: 'c' });
    expect((await runner.run(call)).failure?.kind).toBe('talosctl-missing');
  });

  it('is killed on timeout, even if it ignores SIGTERM', async () => {
    const answer = await runnerOf(deaf).run({ ...call, timeoutMs: 500 });
    expect(answer).toMatchObject({
      exitCode: null,
      failure: { kind: 'timeout', message: 'no response within 0.5 s' },
    });
  });

  it('is stopped when its call is aborted', async () => {
    const abort = new AbortController();
    const answer = runnerOf('setInterval(() => {}, 1000);').run({ ...call, signal: abort.signal });
    abort.abort();
    expect((await answer).failure?.kind).toBe('cancelled');
  });

  it('times out if a grandchild holds its output open, and the grandchild is killed', async () => {
    const file = path.join(folder, 'grandchild');
    const runner = runnerOf(`
      const { spawn } = await import('node:child_process');
      const { writeFileSync } = await import('node:fs');
      const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { stdio: 'inherit' });
      writeFileSync(${JSON.stringify(file)}, String(child.pid));
      child.unref();`);
    const answer = await runner.run({ ...call, timeoutMs: 1500 });
    expect(answer.failure?.kind).toBe('timeout');
    const pid = Number(readFileSync(file, 'utf8'));
    await expect.poll(() => isAlive(pid), { timeout: 60_000 }).toBe(false);
  });

  it('fails with output-limit after 96 MiB of output from one node', async () => {
    const runner = runnerOf(`
      const line = 'x'.repeat(1 << 20);
      const flood = () => process.stdout.write(line, flood);
      flood();`);
    const answer = await runner.run(call);
    expect(answer.failure?.kind).toBe('output-limit');
    expect(answer.stdout.length).toBe(96 * 1024 * 1024);
    expect(answer.failure?.message).toContain('more than 96 MiB');
  });

  it('reports the signal that killed it', async () => {
    const answer = await runnerOf("process.kill(process.pid, 'SIGKILL'); setInterval(() => {}, 1000);").run(call);
    expect(answer.failure).toMatchObject({ kind: 'other', message: 'talosctl killed by SIGKILL' });
    expect(answer.isKilled).toBe(true);
  });

  it('is never spawned for a refused command', async () => {
    const file = path.join(folder, 'ran');
    const runner = runnerOf(`await import('node:fs').then((fs) => fs.writeFileSync(${JSON.stringify(file)}, ''));`);
    await expect(runner.run({ ...call, command: ['reset'], nodes: ['a', 'b'] })).rejects.toThrow('exactly one node');
    expect(existsSync(file)).toBe(false);
  });
});

describe('the output file of a call', () => {
  const withFile = { ...call, command: ['kubeconfig', '--force', '/dev/fd/3'], file: true } as const;
  const write = (what: string) => `import { readlinkSync, writeFileSync } from 'node:fs'; ${what};`;
  afterEach(() => vi.unstubAllEnvs());

  it('is an unlinked file that the child writes and the runner reads', async () => {
    const runtime = mkdtempSync(path.join(folder, 'runtime-'));
    vi.stubEnv('XDG_RUNTIME_DIR', runtime);
    const answer = await runnerOf(
      write("writeFileSync(argv[2], 'kind: Config'); console.log(readlinkSync('/dev/fd/3'))"),
    ).run(withFile);
    expect(answer).toMatchObject({ file: 'kind: Config', exitCode: 0, failure: null });
    expect(answer.stdout).toMatch(/^\/.*\/runtime-.*\(deleted\)\n$/);
    expect(readdirSync(runtime)).toEqual([]);
  });

  it('still works if XDG_RUNTIME_DIR does not exist', async () => {
    vi.stubEnv('XDG_RUNTIME_DIR', '/nowhere');
    const answer = await runnerOf(write("writeFileSync(argv[2], 'x')")).run(withFile);
    expect(answer.file).toBe('x');
  });

  it('is empty if nothing was written, and absent if it was not requested', async () => {
    expect((await runnerOf('').run(withFile)).file).toBe('');
    expect(await runnerOf('').run(call)).not.toHaveProperty('file');
  });

  it('is discarded and its writer stopped if it exceeds the size limit', async () => {
    const flood =
      "const { appendFileSync } = await import('node:fs'); setInterval(() => appendFileSync('/dev/fd/3', 'x'.repeat(600_000)), 10)";
    const answer = await runnerOf(flood).run(withFile);
    expect(answer.failure?.kind).toBe('output-limit');
    expect(answer).not.toHaveProperty('file');
  });
});

describe('stop', () => {
  it('kills every child, even one that ignores SIGTERM', async () => {
    const file = path.join(folder, 'pid');
    const runner = runnerOf(
      `await import('node:fs').then((fs) => fs.writeFileSync(${JSON.stringify(file)}, String(process.pid))); ${deaf}`,
    );
    const answer = runner.run(call);
    await expect.poll(() => existsSync(file) && readFileSync(file, 'utf8'), { timeout: 60_000 }).toMatch(/^\d+$/);
    await runner.stop();
    expect((await answer).failure?.kind).toBe('cancelled');
    expect(isAlive(Number(readFileSync(file, 'utf8')))).toBe(false);
    expect((await runner.run(call)).failure?.kind).toBe('cancelled');
  });
});

describe('a stream', () => {
  const stream = { command: ['events'], endpoint: 'e', nodes: ['n'] };

  it('delivers stdout and stderr as they arrive, and then the exit code', async () => {
    // It goes on once its first words were heard.
    const heard = path.join(folder, 'heard');
    const runner = runnerOf(`
      import { existsSync } from 'node:fs';
      process.stdout.write('first\\nsec');
      const timer = setInterval(() => {
        if (!existsSync(${JSON.stringify(heard)})) return;
        clearInterval(timer);
        process.stdout.write('ond €\\r\\nlast');
        console.error('ERROR: gone');
        process.exitCode = 1;
      }, 5);`);
    const printed: string[] = [];
    const errors: string[] = [];
    const { signal } = new AbortController();
    const onBytes = (piece: Buffer) => {
      printed.push(piece.toString());
      writeFileSync(heard, '');
    };
    const end = await runner.follow({ ...stream, signal, onBytes, onErrors: (text) => errors.push(text) });
    expect(printed.join('')).toBe('first\nsecond €\r\nlast');
    expect(printed[0]).toBe('first\nsec');
    expect(errors.join('')).toBe('ERROR: gone\n');
    expect(end).toMatchObject({ exitCode: 1, stderr: 'ERROR: gone\n', failure: null });
  });

  it('is killed on abort even if it ignores SIGTERM, and delivers no more output', async () => {
    const abort = new AbortController();
    const pieces: string[] = [];
    const end = await runnerOf(`${deaf} setInterval(() => console.log('more'), 20);`).follow({
      ...stream,
      signal: abort.signal,
      onBytes(piece) {
        pieces.push(piece.toString());
        abort.abort();
      },
    });
    expect(end).toMatchObject({ exitCode: null, failure: { kind: 'cancelled' } });
    expect(pieces).toHaveLength(1);
    expect(pieces[0]).toMatch(/^up\n/);
  });

  it('ends with the runner', async () => {
    const runner = runnerOf('setInterval(() => console.log(1), 20);');
    const started = Promise.withResolvers<void>();
    const { signal } = new AbortController();
    const ended = runner.follow({ ...stream, signal, onBytes: () => started.resolve() });
    await started.promise;
    await runner.stop();
    expect((await ended).failure?.kind).toBe('cancelled');
  });

  it('keeps only the last 64 KiB of stderr', async () => {
    const { signal } = new AbortController();
    const runner = runnerOf("process.stderr.write('x'.repeat(1_000_000) + 'the end')");
    const end = await runner.follow({ ...stream, signal, onBytes: () => {} });
    expect(end.stderr).toHaveLength(65_536);
    expect(end.stderr.endsWith('the end')).toBe(true);
  });

  it('is refused for the same invalid arguments as a call', async () => {
    const { signal } = new AbortController();
    const runner = runnerOf('');
    const refused = runner.follow({ ...stream, nodes: [], signal, onBytes: () => {} });
    await expect(refused).rejects.toThrow('without a node');
  });
});
