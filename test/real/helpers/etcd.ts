import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePort, pathOf, type RealServer, scratchDirectory, startServer } from './server.ts';

export interface RealEtcd {
  /** For clients, without TLS. */
  readonly url: string;
  /** Has its data in `data`, and room for a test's own files. It is deleted by `stop`. */
  readonly directory: string;
  readonly server: RealServer;
  /** Runs etcdctl against it, and returns what that prints. */
  readonly etcdctl: (...args: readonly string[]) => Promise<string>;
  /** Starts over from a snapshot without raising the revision, as Talos does. `server` is then outdated. */
  readonly restore: (snapshot: string) => Promise<void>;
  readonly stop: () => Promise<void>;
}

/** Starts an etcd with one member on 127.0.0.1, and waits until it serves. */
export async function startEtcd(flags: readonly string[] = []): Promise<RealEtcd> {
  const directory = scratchDirectory();
  const url = `http://127.0.0.1:${await freePort()}`;
  const peer = `http://127.0.0.1:${await freePort()}`;
  const memberFlags = [
    `--data-dir=${join(directory, 'data')}`,
    `--initial-advertise-peer-urls=${peer}`,
    `--initial-cluster=default=${peer}`,
  ];
  const urlFlags = [`--listen-client-urls=${url}`, `--advertise-client-urls=${url}`, `--listen-peer-urls=${peer}`];
  const start = () => startServer('etcd', [...memberFlags, ...urlFlags, ...flags]);
  const isServing = async () => (await fetch(`${url}/health`)).ok;
  let server = start();
  async function etcdctl(...args: readonly string[]): Promise<string> {
    const all = [`--endpoints=${url}`, '--dial-timeout=30s', '--command-timeout=60s', ...args];
    const { stdout } = await promisify(execFile)(pathOf('etcdctl'), all, { env: { ETCDCTL_API: '3' } });
    return stdout;
  }
  async function stop(): Promise<void> {
    await server.stop();
    rmSync(directory, { recursive: true, force: true });
  }
  async function restore(snapshot: string): Promise<void> {
    await server.stop();
    rmSync(join(directory, 'data'), { recursive: true });
    await etcdctl('snapshot', 'restore', snapshot, ...memberFlags);
    server = start();
    await server.until(isServing);
  }
  try {
    await server.until(isServing);
  } catch (error) {
    await stop();
    throw error;
  }
  return { url, directory, server, etcdctl, restore, stop };
}
