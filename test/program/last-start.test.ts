import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { resolveSettings } from '../../source/config/resolve.ts';
import { readLastStart } from '../../source/program/last-start.ts';
import { buildStartCacheEntry, saveStartCacheEntry } from '../../source/program/save-start.ts';
import { createLocalTransport } from '../../source/program/transport.ts';

let folder = '';
const at = () => ({ environment: {}, workingDirectory: folder, homeDirectory: folder });
const config = () => path.join(folder, '.config', 'talos-tui', 'config.json');
const talosconfig = () => path.join(folder, '.talos', 'config');
const contextOf = (context: string): string =>
  `context: ${context}\ncontexts:\n  ${context}:\n    endpoints: [10.0.0.1]\n    nodes: [10.0.0.1, 10.0.0.2]\n`;

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'talos-tui-start-'));
  for (const file of [config(), talosconfig()]) mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(talosconfig(), contextOf('homelab'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

/** One start with these flags, and its end. */
async function start(flags = {}): Promise<void> {
  const settings = await resolveSettings({ ...at(), flags });
  const program = { file: settings.talosctlPath, leadingArguments: [], environment: {} };
  const noted = buildStartCacheEntry(at(), flags, settings, createLocalTransport(settings, program));
  if (!noted) throw new Error('nothing to note');
  await saveStartCacheEntry(noted, {
    at: 1,
    nodes: [
      ['10.0.0.1', 'ryzen', 'worker'],
      ['10.0.0.9', 'other', null],
    ],
  });
}

describe('the record of the last start', () => {
  it('contains the context, nodes, host names and first talosctl command', async () => {
    expect(readLastStart(at(), {})).toBeNull();
    await start();
    expect(readLastStart(at(), {})).toEqual({
      context: 'homelab',
      nodes: ['10.0.0.1', '10.0.0.2'],
      remembered: { '10.0.0.1': { hostname: 'ryzen', role: 'worker', at: 1 } },
      file: 'talosctl',
      args: [
        ...['get', 'machinestatus', '-o', 'json', '-e', '10.0.0.1', '-n', '10.0.0.1,10.0.0.2'],
        ...['--talosconfig', talosconfig(), '--context', 'homelab'],
      ],
    });
  });

  it('applies only with the same flags, working directory and environment', async () => {
    await start();
    expect(readLastStart(at(), { context: 'homelab' })).toBeNull();
    expect(readLastStart({ ...at(), workingDirectory: '/' }, {})).toBeNull();
    expect(readLastStart({ ...at(), environment: { TALOSCONFIG: '/t' } }, {})).toBeNull();
  });

  it.each([
    ['the talosconfig has changed', () => writeFileSync(talosconfig(), contextOf('work'))],
    ['the talosconfig is gone', () => rmSync(talosconfig())],
    ['there is a config.json', () => writeFileSync(config(), '{}')],
    ['the working directory has a config.json', () => writeFileSync(path.join(folder, 'config.json'), '{}')],
  ])('is ignored if %s', async (_, change) => {
    await start();
    change();
    expect(readLastStart(at(), {})).toBeNull();
  });

  it('is stored in a private file, and ignored if corrupt', async () => {
    await start();
    const starts = path.join(folder, '.local/state/talos-tui/starts');
    const [name = ''] = readdirSync(starts);
    const file = path.join(starts, name);
    expect(statSync(file).mode & 0o777).toBe(0o600);
    const whole = readLastStart(at(), {});
    for (const text of ['', '{', 'null', '[]', '{"format":1}', `"${'x'.repeat(300_000)}"`]) {
      writeFileSync(file, text);
      expect(readLastStart(at(), {})).toBeNull();
    }
    await start();
    expect(readLastStart(at(), {})).toEqual(whole);
  });
});
