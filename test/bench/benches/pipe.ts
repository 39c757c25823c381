import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { createPracticeCluster } from '../../../source/simulator/practice/practice.ts';
import { type Home, makeHome, programFile } from '../lab.ts';
import { usageOf } from '../processes.ts';
import { type Figure, figure } from '../report.ts';

async function measure(file: string, args: readonly string[], { environment }: Home) {
  const before = usageOf(process.pid).childrenMs;
  const child = spawn(file, args, { env: { ...process.env, ...environment }, stdio: ['ignore', 'pipe', 'inherit'] });
  const closed = once(child, 'close');
  const memoryMb: number[] = [];
  let lines = 0;
  for await (const chunk of child.stdout as AsyncIterable<Buffer>) {
    for (let at = chunk.indexOf(10); at >= 0; at = chunk.indexOf(10, at + 1)) lines++;
    const isSampleDue = lines > memoryMb.length * 20_000 && child.exitCode === null;
    if (isSampleDue && child.pid) memoryMb.push(usageOf(child.pid).residentMb || 0);
  }
  const [exitCode] = await closed;
  if (exitCode !== 0) throw new Error(`${file} exited with ${exitCode}`);
  return { lines, memoryMb, seconds: (usageOf(process.pid).childrenMs - before) / 1000 };
}

async function compare(talosctl: string, args: readonly string[], home: Home): Promise<readonly Figure[]> {
  const theirs = await measure(talosctl, ['logs', ...args], home);
  const { lines, seconds, memoryMb } = await measure(
    process.execPath,
    [programFile, 'logs', '--talosctl', talosctl, ...args],
    home,
  );
  return [
    figure(`talosctl: CPU for ${theirs.lines} lines`, theirs.seconds, 's'),
    figure(`talos-tui: CPU for ${lines} lines`, seconds, 's', 'with its talosctl; goal: twice a real talosctl'),
    figure('talos-tui: memory in the first half', Math.max(...memoryMb.slice(0, Math.ceil(memoryMb.length / 2))), 'MB'),
    figure('talos-tui: memory in all', Math.max(...memoryMb), 'MB', 'goal: no growth'),
  ];
}

/** Reads one long log into a pipe, beside `talosctl logs`. */
export async function pipe(): Promise<readonly Figure[]> {
  const { TALOS_TUI_BENCH_TALOSCONFIG: talosconfig, TALOS_TUI_BENCH_LOG: log } = process.env;
  const home = makeHome();
  const practice = createPracticeCluster({});
  try {
    if (talosconfig && log) return await compare('talosctl', ['--talosconfig', talosconfig, ...log.split(' ')], home);
    const talosctl = join(home.folder, 'talosctl');
    const line = `192.168.1.101: {"level":"info","ts":"2026-11-23T04:20:00Z","msg":"${'request served '.repeat(10)}"}`;
    writeFileSync(talosctl, `#!/bin/sh\n[ "$1" = logs ] && yes '${line}' | head -n 1000000\n`, { mode: 0o700 });
    return await compare(talosctl, ['etcd', '--talosconfig', practice.talosconfigPath, '-n', '192.168.1.101'], home);
  } finally {
    practice.remove();
    home.remove();
  }
}
