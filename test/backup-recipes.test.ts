import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';

const page = readFileSync('docs/backup.md', 'utf8');
const blocks = [...page.matchAll(/^```\w*\n(.*?)^```/gms)].map(([, block = '']) => block);
const blockWith = (text: string): string => blocks.find((block) => block.includes(text)) ?? '';

describe('the recipe that creates a talosconfig for the backup job', () => {
  let folder = '';
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'recipe-'));
    // `talosctl gen config` leaves this file in the cluster's directory.
    writeFileSync(join(folder, 'talosconfig'), 'admin');
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  /** Like the real one, it refuses a file that exists (cmd/talosctl/cmd/talos/config.go). */
  const talosctl = 'talosctl() { for file; do :; done; [ ! -e "$file" ] && printf job > "$file"; }';
  const sudo = 'sudo() { while [ $# -gt 2 ]; do shift; done; cp "$1" installed; }';
  const paste = (...programs: readonly string[]): number | null =>
    spawnSync('sh', ['-c', [...programs, blockWith('config new')].join('\n')], { cwd: folder }).status;
  const textOf = (file: string): string => readFileSync(join(folder, file), 'utf8');

  it("installs a new talosconfig and leaves the admin's untouched", () => {
    expect(paste(talosctl, sudo)).toBe(0);
    expect(readdirSync(folder)).toEqual(['installed', 'talosconfig']);
    expect([textOf('installed'), textOf('talosconfig')]).toEqual(['job', 'admin']);
  });

  it('neither installs nor deletes a file that was there before', () => {
    writeFileSync(join(folder, 'backup.talosconfig'), 'mine');
    expect(paste(talosctl, sudo)).toBe(1);
    expect(readdirSync(folder)).toEqual(['backup.talosconfig', 'talosconfig']);
  });

  it('keeps the new one if it cannot be installed', () => {
    expect(paste(talosctl, 'sudo() { return 1; }')).toBe(1);
    expect(existsSync(join(folder, 'backup.talosconfig'))).toBe(true);
  });
});

it('the cron job has a state directory and a target that its user owns, because its home may be read-only', () => {
  const cron = blockWith('30 2 * * *');
  const state = /^XDG_STATE_HOME=(\S+)$/m.exec(cron)?.[1];
  const [, user, target] = /^30 2 \* \* \* (\w+) talos-tui etcd snapshot (\S+)/m.exec(cron) ?? [];
  expect(page).toContain(`sudo install -d -m 700 -o ${user} ${target} ${state}/talos-tui`);
});
