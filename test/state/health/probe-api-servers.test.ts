import { expect, it, vi } from 'vitest';
import { type ApiServerProberOptions, createApiServerProber } from '../../../source/state/health/probe-api-servers.ts';

const address = '192.168.1.101';

/** A control plane whose API server listens at the configured port. */
function openServer(port: number) {
  const server = { port, isReachable: true, isReadable: true };
  const readFromNodes = vi.fn(async () => ({
    values: new Map(server.isReadable ? [[address, { apiServerPort: server.port }]] : []),
  }));
  const asker = createApiServerProber({
    client: { read: vi.fn() },
    readFromNodes: readFromNodes as unknown as ApiServerProberOptions['readFromNodes'],
    withKubeconfig: async (work) => ({ value: await work(() => 'kubeconfig') }),
    requestReadyz: async (_, at) =>
      server.isReachable && at.port === server.port ? { kind: 'serving' } : { kind: 'silent', problem: 'refused' },
    timeoutMs: 1000,
  });
  const ask = async () => (await asker([address], false, new AbortController().signal))[0]?.kind;
  return { server, readFromNodes, ask };
}

it.each([
  [true, 'serving'],
  [false, 'silent'],
])('reads the port once (reachable: %s)', async (isReachable, kind) => {
  const { server, readFromNodes, ask } = openServer(7443);
  server.isReachable = isReachable;
  expect([await ask(), await ask(), await ask()]).toEqual([kind, kind, kind]);
  expect(readFromNodes).toHaveBeenCalledOnce();
});

it('follows an API server to its new port', async () => {
  const { server, ask } = openServer(6443);
  await ask();
  server.port = 7443;
  expect(await ask()).toBe('serving');
});

it('falls back to port 6443 if the configuration cannot be read', async () => {
  const { server, ask } = openServer(6443);
  server.isReadable = false;
  expect(await ask()).toBe('serving');
});
