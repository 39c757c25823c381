import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { afterAll, describe, expect, it } from 'vitest';
import { eventually } from '../../helpers/computer.ts';
import { closeJumpLabs, openJumpLab } from '../../helpers/jump-lab.ts';
import { openJumpServer, whyNoJumpServer } from '../../helpers/jump-server.ts';
import { closeLabs, openLab } from '../../helpers/lab.ts';
import { loopbackMachines } from '../../helpers/machines.ts';
import { runProgram } from '../../helpers/program.ts';

afterAll(closeJumpLabs);

afterAll(closeLabs);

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

describe.skipIf(whyNoJumpServer !== null).concurrent('the local talosctl in forward mode', () => {
  it('reaches the nodes through a private proxy, and needs no shell on the jump host', async () => {
    const { jump, lab, open, restart } = await openJumpLab({ config: { jumpMode: 'forward' } });
    const node = await listen();
    const log = `${lab.sandbox.temporary}/told`;
    const script = asksByProxy(`${lab.talosctl.path}.cjs`, node.port, log);
    const talosctl = lab.sandbox.put('bin/talosctl-by-proxy.cjs', script, 0o755);
    const places = ['--talosconfig', lab.practice.talosconfigPath, '--talosctl', talosctl];
    const logs = await runProgram(lab.sandbox, ['logs', '192.168.1.101', '-s', 'etcd', '--jump', 'jump', ...places]);
    node.close();
    expect(logs).toMatchObject({ exitCode: 0, stderr: '' });
    expect([readFileSync(log, 'utf8'), node.heard]).toEqual(['node says hello | 407\n', ['hello node']]);
    expect((await lab.run('--once', '--jump', 'jump')).stdout).toMatch(/through jump, \d+ ms.*● healthy/);

    jump.force('echo This account is not available; exit 1');
    await restart();
    const stdout = expect.stringMatching(/through jump .*● healthy/);
    expect(await lab.run('--once', '--jump', 'jump')).toMatchObject({ exitCode: 0, stderr: '', stdout });
    await eventually(() => expect(jump.isUsed()).toBe(false));

    jump.onlyForward();
    await restart();
    const terminal = open();
    await terminal.waitFor(/via jump.*nodes 3\/3.*\n [●○] .*healthy/);
    jump.stop();
    await terminal.waitFor(/nodes \?\/3.*\n ✖ jump host lost/);
    await jump.start();
    await terminal.waitFor(/via jump.*nodes 3\/3.*\n [●○] .*healthy/);
    terminal.write('q');
    expect((await terminal.waitForExit()).exitCode).toBe(0);
    await eventually(() => expect(jump.isUsed()).toBe(false));
  });

  it('reads bare machines through it, too', async () => {
    const jump = await openJumpServer();
    const { sandbox, talosctl, view } = openLab({ scenario: loopbackMachines(0.1) });
    jump.install(sandbox);
    const log = `${sandbox.temporary}/proxies`;
    const script = `#!/bin/sh\necho "$HTTPS_PROXY" >> ${log}\nexec ${talosctl.path} "$@"\n`;
    const path = sandbox.put('bin/talosctl-by-proxy', script, 0o755);
    sandbox.configure({ talosctl: { path }, jumpMode: 'forward' });
    const terminal = view({
      args: ['deploy', '--jump', jump.destination, '127.0.0.101'],
      columns: 120,
      rows: 40,
    });
    await terminal.waitFor('↵ continue');
    expect(terminal.text()).toContain('ready for a configuration');
    expect(new Set(readFileSync(log, 'utf8').trim().split('\n'))).toEqual(
      new Set([expect.stringMatching(/^http:\/\/talos-tui:\w+@127\.0\.0\.1:\d+$/)]),
    );
    terminal.write('q');
    expect((await terminal.waitForExit()).exitCode).toBe(0);
    await eventually(() => expect(jump.isUsed()).toBe(false));
  });
});
