import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { createPracticeCluster } from '../../../source/simulator/practice/practice.ts';

/** A talosctl with its cluster. */
export interface Ground {
  readonly talosctl: string;
  readonly talosconfig: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly isReal: boolean;
  close(): Promise<void>;
}

/** The simulated cluster, in a process of its own, behind a talosctl that only passes on what it is asked. */
export async function serveGround(): Promise<Ground> {
  const practice = createPracticeCluster({});
  const folder = mkdtempSync(join(tmpdir(), 'talos-tui-bench-'));
  const socket = join(folder, 'socket');
  const talosctl = join(folder, 'talosctl');
  const client = join(import.meta.dirname, 'client.cjs');
  writeFileSync(talosctl, `#!/bin/sh\nexec '${process.execPath}' '${client}' '${socket}' "$@"\n`, {
    mode: 0o700,
  });
  const server = spawn(process.execPath, [join(import.meta.dirname, 'server.ts'), socket], {
    env: { ...process.env, ...practice.environment },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await once(server.stdout, 'data');
  return {
    talosctl,
    talosconfig: practice.talosconfigPath,
    environment: {},
    isReal: false,
    async close() {
      server.kill();
      await once(server, 'exit');
      practice.remove();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
