import { createHash } from 'node:crypto';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';

export type Reply = string | ((response: ServerResponse) => void);

/** An Image Factory and Kubernetes' release files on this machine. `files` may change later; other paths answer 404. */
export async function serveReleases(files: Record<string, Reply>) {
  const asked: string[] = [];
  const server = createServer(({ url = '' }, response) => {
    asked.push(url);
    const reply = files[url] ?? (() => response.writeHead(404).end());
    if (typeof reply === 'string') response.end(reply);
    else reply(response);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url: `http://${host}`, host, asked, files, server };
}

/** An Image Factory that takes any schematic. @returns its URL */
export async function serveImageFactory(): Promise<string> {
  async function hashSchematic(response: ServerResponse): Promise<void> {
    const id = createHash('sha256')
      .update(await text(response.req))
      .digest('hex');
    response.writeHead(201).end(JSON.stringify({ id }));
  }
  return (await serveReleases({ '/schematics': hashSchematic })).url;
}
