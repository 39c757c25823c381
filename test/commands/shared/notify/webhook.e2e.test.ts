import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { listReceivers, sendTest } from '../../../../source/commands/shared/notifier.ts';
import { runLocalProgram } from '../../../../source/talosctl/child-process.ts';

it.each([
  [200, 'sent through notify.command'],
  [403, 'nothing sent; notify.command failed: exit code 22'],
])("the manual's webhook example posts the text, and reports status %i", async (status, note) => {
  const requests: string[] = [];
  await using server = createServer(async (request, response) => {
    requests.push(`${request.method} ${request.url} ${await text(request)}`);
    response.writeHead(status).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const [example = ''] = /^\{ "notify".*"curl".*$/m.exec(readFileSync('docs/screen.md', 'utf8')) ?? [];
  const { command } = JSON.parse(example.replace(/https?:\/\/[^/]+/, `http://127.0.0.1:${port}`)).notify;
  const receivers = listReceivers({
    settings: { bell: null, desktop: 'off', command },
    environment: {},
    platform: process.platform,
    write: null,
    run: (program) => runLocalProgram({ ...program, environment: { no_proxy: '127.0.0.1' } }),
    folder: '.',
    signal: new AbortController().signal,
  });
  expect(await sendTest(receivers, 'Talos homelab: "a" & b’s $HOME')).toBe(note);
  expect(requests).toEqual(['POST /homelab Talos homelab: "a" & b’s $HOME']);
});
