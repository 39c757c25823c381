import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { closeJumpServers, type JumpServer, openJumpServer, whyNoJumpServer } from '../../helpers/jump-server.ts';
import { runProgram } from '../../helpers/program.ts';
import { closeRunPractices, openRunPractice } from '../../helpers/run-practice.ts';

afterEach(async () => {
  await closeRunPractices();
  closeJumpServers();
});

/** What a node would hear: where each connection comes from is ssh's own business. */
const listen = () =>
  new Promise<{ readonly port: number; readonly heard: string[]; readonly close: () => void }>((resolve) => {
    const heard: string[] = [];
    const server = createServer((socket) => {
      socket
        .on('error', () => {})
        .on('data', (data) => {
          heard.push(data.toString());
          socket.end('node says hello');
        });
    }).listen(0, '127.0.0.1', () => {
      const { port } = server.address() as { readonly port: number };
      resolve({ port, heard, close: () => server.close() });
    });
  });

/** A talosctl that asks a node as the real one does, through HTTPS_PROXY, and then answers from the practice cluster. */
const asksByProxy = (talosctl: string, port: number, log: string): string => `#!${process.execPath}
const http = require('node:http');
const { appendFileSync } = require('node:fs');
const { hostname, port, username, password } = new URL(process.env.HTTPS_PROXY);
const authorization = 'Basic ' + Buffer.from(username + ':' + password).toString('base64');
const ask = (headers) => new Promise((resolve) => {
  http.request({ hostname, port, method: 'CONNECT', path: '127.0.0.1:${port}', headers })
    .on('connect', ({ statusCode }, socket) => {
      if (statusCode !== 200) return resolve(String(statusCode));
      socket.on('data', (data) => resolve(data.toString())).write('hello node');
    }).end();
});
Promise.all([ask({ 'proxy-authorization': authorization }), ask({})]).then((told) => {
  appendFileSync(${JSON.stringify(log)}, told.join(' | ') + '\\n');
  process.argv[1] = ${JSON.stringify(talosctl)};
  require(${JSON.stringify(talosctl)});
});
`;

/** One look at the practice cluster with a talosctl of this machine. */
async function openForward(change: (jump: JumpServer) => void = () => {}) {
  const jump = await openJumpServer();
  change(jump);
  jump.stop();
  await jump.start();
  const lab = await openRunPractice({ config: { jumpMode: 'forward' } });
  jump.install(lab.sandbox);
  const node = await listen();
  const log = `${lab.sandbox.temporary}/told`;
  const talosctl = lab.sandbox.put(
    'bin/talosctl-by-proxy.cjs',
    asksByProxy(`${lab.talosctl.path}.cjs`, node.port, log),
    0o755,
  );
  const places = ['--talosconfig', lab.practice.talosconfigPath, '--talosctl', talosctl];
  const ended = await runProgram(lab.sandbox, ['--once', '--jump', 'jump', ...places]);
  node.close();
  return { ...ended, jump, told: new Set(readFileSync(log, 'utf8').trim().split('\n')), node };
}

describe.skipIf(whyNoJumpServer !== null)(`local talosctl in forward mode ${whyNoJumpServer ?? ''}`, () => {
  it('reaches the nodes through a jump host proxy that rejects unauthenticated clients', async () => {
    const { stdout, exitCode, told: reported, node } = await openForward();
    expect(stdout).toMatch(/through jump, \d+ ms.*● healthy/);
    expect(exitCode).toBe(0);
    expect([...reported]).toEqual(['node says hello | 407']);
    expect(new Set(node.heard)).toEqual(new Set(['hello node']));
  });

  it.each<readonly [string, (jump: JumpServer) => void]>([
    ['an account without a shell', (jump) => jump.force('echo This account is not available; exit 1')],
    ['a server that only forwards', (jump) => jump.onlyForward()],
  ])('works with %s, and leaves no connection open', async (_, change) => {
    const { stdout, stderr, exitCode, jump } = await openForward(change);
    expect(stderr).toBe('');
    expect(stdout).toMatch(/through jump .*● healthy/);
    expect(exitCode).toBe(0);
    await vi.waitFor(() => expect(jump.isUsed()).toBe(false), { timeout: 60_000 });
  });

  it('reconnects to a jump host that only allows forwarding', async () => {
    const jump = await openJumpServer();
    jump.onlyForward();
    jump.stop();
    await jump.start();
    const lab = await openRunPractice({ config: { jumpMode: 'forward' } });
    jump.install(lab.sandbox);
    const terminal = lab.open(['--jump', jump.destination]);
    await terminal.waitFor(/3 nodes .*through jump.*● healthy/);
    jump.stop();
    await terminal.waitFor(/✖ jump host lost .*○ unknown/);
    await jump.start();
    await terminal.waitFor(/3 nodes .*through jump.*● healthy/);
    terminal.write('q');
    expect((await terminal.waitForExit()).exitCode).toBe(0);
    await vi.waitFor(() => expect(jump.isUsed()).toBe(false), { timeout: 60_000 });
  });
});
