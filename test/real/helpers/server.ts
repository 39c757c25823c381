import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { killGroupOnExit, removeOnExit } from '../../../source/talosctl/cleanup-guard.ts';
import { findProgram, type RealProgram } from './programs.ts';

export function pathOf(program: RealProgram): string {
  const path = findProgram(program);
  if (path === null) throw new Error(`${program} is missing: skip this test with describe.skipIf`);
  return path;
}

/** A private directory that is deleted when this process ends, even if it is killed. */
export function scratchDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'talos-tui-real-'));
  removeOnExit(directory);
  return directory;
}

const given = new Set<number>();

/** A port of 127.0.0.1 that is free now, and that no other server of this process was given. */
export async function freePort(): Promise<number> {
  // Below the ports that the system gives to whoever connects, which could take it before the server does.
  const port = randomInt(10_000, 20_000);
  const server = createServer().listen(port, '127.0.0.1');
  if (!(await once(server, 'listening').catch(() => null))) return freePort();
  await once(server.close(), 'close');
  if (given.has(port)) return freePort();
  given.add(port);
  return port;
}

export interface RealServer {
  readonly pid: number;
  /** The end of what it has printed. */
  readonly log: () => string;
  /**
   * Waits until the condition holds; one that throws does not hold yet.
   * @throws with the end of the log if the server exits first, or after two minutes
   */
  readonly until: (condition: () => Promise<boolean>) => Promise<void>;
  /** Kills it, and waits until it is gone. */
  readonly stop: () => Promise<void>;
}

const keptCharacters = 16_000;
const longestWaitMs = 120_000;

/** Starts a server that ends with this process, even if this process is killed. */
export function startServer(program: RealProgram, flags: readonly string[]): RealServer {
  // Neither the machine's proxy nor its ETCD_ variables may reach the server. These two save CPU time.
  const env = { GOGC: '400', GOMAXPROCS: '1' };
  const child = spawn(pathOf(program), flags, { env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
  const release = killGroupOnExit(child.pid);
  let log = '';
  let hasEnded = false;
  const keep = (text: string): void => {
    log = (log + text).slice(-keptCharacters);
  };
  for (const output of [child.stdout, child.stderr]) output.setEncoding('utf8').on('data', keep);
  child.on('error', ({ message }) => keep(message));
  const ended = new Promise<void>((resolve) => {
    child.once('close', () => {
      hasEnded = true;
      release();
      resolve();
    });
  });
  return {
    pid: child.pid ?? 0,
    log: () => log,
    async until(condition) {
      const deadline = Date.now() + longestWaitMs;
      while (!(await condition().catch(() => false))) {
        if (hasEnded) throw new Error(`${program} has exited:\n${log}`);
        if (Date.now() > deadline) throw new Error(`timed out waiting for ${program}:\n${log}`);
        await sleep(250);
      }
    },
    stop() {
      child.kill('SIGKILL');
      return ended;
    },
  };
}
