import { afterEach, describe, expect, it } from 'vitest';
import { fileReadings, printed } from '../../helpers/files.ts';
import { expectAtEverySize } from '../../helpers/pictures.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { notTold, type Readings, renderTab, reported, stale } from '../../helpers/tabs.tsx';

afterEach(unmountAllFrames);

/** All that is looked at here. */
async function readings(): Promise<Readings> {
  const folders = ['/', '/var', '/var/lib', '/var/mnt/data', '/etc', '/system', '/system/state'];
  const read = await Promise.all(folders.map((path) => fileReadings(path, path === '/var' ? undefined : ['list'])));
  const hosts = await fileReadings('/etc/hosts', ['list']);
  return Object.assign({}, ...read, hosts);
}

const open = async (size: { columns: number; rows: number }, more: Readings = {}) =>
  renderTab('files', { ...(await readings()), ...more }, size);

const wide = { columns: 120, rows: 30 };

async function press(app: { press(keys: string): Promise<void> }, ...keys: readonly string[]): Promise<void> {
  for (const key of keys) await app.press(key);
}

const goTo = (app: { press(keys: string): Promise<void> }, path: string): Promise<void> => press(app, ':', path, '\r');

it('a folder and its usage fit at every size', async () => {
  await expectAtEverySize(async (size) => {
    const app = await open(size);
    await goTo(app, '/var/mnt/data');
    const folder = app.lastFrame();
    await goTo(app, '/var');
    await app.press('u');
    return [folder, app.lastFrame()];
  });
});

describe('when no files can be listed', () => {
  const frame = async (list: Readings[string] | null) => {
    const app = await renderTab('files', list ? { [printed.list('/var')]: list } : {}, wide);
    return app.lastFrame();
  };

  it('shows the reason', async () => {
    expect(await frame(null)).toContain('… loading');
    expect(await frame(notTold('other', 'lstat /var: no such file or directory'))).toContain(
      '✖ could not be read: lstat /var: no such file or directory',
    );
    expect(await frame(notTold('permission', 'not authorized'))).toContain('– not allowed: not authorized');
    expect(await frame(reported({ isFolder: true, entries: [], mayBeIncomplete: false }))).toContain(
      'the directory is empty',
    );
  });

  it('keeps the previous listing, marked as stale', async () => {
    const before = (await readings())[printed.list('/var')];
    const text = await frame(stale(before ?? notTold('other', ''), 'no response within 25 s'));
    expect(text).toMatch(/▲ stale, as of \d\d:\d\d: list -l \/var: no response within 25 s/);
    expect(text).toContain('lib/');
  });
});

describe('keys', () => {
  it('open a folder, and go up with the cursor on the folder just left', async () => {
    const app = await open(wide);
    await press(app, 'G', 'k', 'k', 'k', '\r');
    expect(app.lastFrame()).toContain('/var/lib, 4 entries');
    expect(app.tabs.asked.at(-1)).toBe('list');
    await press(app, '\x7f', '-');
    expect(app.lastFrame()).toMatch(/▸ var\/ /);
    await app.press('-');
    expect(app.lastFrame()).toContain('-: / has no parent directory');
  });

  it('go to a path as typed, and follow a link', async () => {
    const app = await open(wide);
    await goTo(app, 'mnt/../mnt/data');
    expect(app.lastFrame()).toContain('/var/mnt/data, 5 entries');
    await press(app, 'j', 'j', '\r');
    expect(app.lastFrame()).toContain('talosctl list -l /var/mnt/nowhere');
  });

  it('show disk usage, reusing one measurement for subfolders', async () => {
    const app = await open(wide);
    await app.press('u');
    expect(app.lastFrame()).toMatch(/▸ lib\/ +\d+ GB +66\.0 %/);
    await app.press('\r');
    expect(app.lastFrame()).toMatch(/\/var\/lib, \d+ GB total, largest first/);
    await app.press('s');
    expect(app.lastFrame()).toContain('newest first');
    await app.press('u');
    expect(app.lastFrame()).toContain('/var/lib, 4 entries, by name');
  });

  it('show the command with shell quoting', async () => {
    const app = await open(wide);
    await goTo(app, '/var/mnt/data/Photos of 2026');
    expect(app.lastFrame()).toContain("talosctl list -l '/var/mnt/data/Photos of 2026'");
  });
});

describe('a file', () => {
  it('is opened in the pager', async () => {
    const app = await open(wide);
    await goTo(app, '/etc/hosts');
    expect(app.lastFrame()).toContain('/etc/hosts, file');
    await app.press('\r');
    await app.waitFor('closed /etc/hosts');
    expect(app.asked.at(-1)).toBe('pager ryzen /etc/hosts: this stands in /etc/hosts');
  });

  it('that may hold secrets needs a second Enter each time it is opened', async () => {
    const app = await open({ columns: 120, rows: 40 });
    await goTo(app, '/system/state');
    await app.press('\r');
    expect(app.lastFrame()).toContain('▲ /system/state/config.yaml may hold secrets.');
    // Another file is another question.
    await press(app, 'j', '\r');
    const warning = 'may hold secrets.';
    expect(app.lastFrame()).toContain(`▲ /system/state/node-identity.yaml ${warning}`);
    // So is the same one after the tab was left.
    await press(app, '\t', '\x1b[Z');
    expect(app.lastFrame()).not.toContain(warning);
    await app.press('\r');
    expect(app.tabs.asked.filter((one) => one.startsWith('read'))).toEqual([]);
    await app.press('\r');
    await app.waitFor('closed /system/state/node-identity.yaml');
    expect(app.lastFrame()).not.toContain(warning);
    expect(app.tabs.asked.filter((one) => one.startsWith('read'))).toEqual(['read /system/state/node-identity.yaml']);
  });

  it('is not opened if it is a device or its name cannot be displayed', async () => {
    const common = {
      mode: '-rw-r--r--',
      userId: 0,
      groupId: 0,
      bytes: 1,
      modifiedAt: null,
      label: null,
      target: null,
    };
    const entries = [
      { ...common, name: 'evil', isWhole: false, kind: 'file' },
      { ...common, name: 'null', isWhole: true, kind: 'device' },
    ];
    const app = await open(wide, {
      [printed.list('/var')]: reported({ isFolder: true, entries, mayBeIncomplete: false }),
    });
    await app.press('\r');
    expect(app.lastFrame()).toContain('its name has characters that cannot be shown');
    await press(app, 'j', '\r');
    expect(app.lastFrame()).toContain('a device has no content to read');
  });
});
