import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { listCustomKeyErrors, parseKeyName, rebindableActionNames } from '../../source/config/custom-keys.ts';
import { loadConfig, loadPracticeKeyBindings } from '../../source/config/load.ts';
import { withCustomKeys } from '../../source/domain/base/custom-keys.ts';
import { defaultBindings } from '../../source/ui/keys/keymap.ts';
import { errorOf, put, temporaryPlaces } from './temporary-places.ts';

/** The places of a user with these keys in config.json. */
async function placesWith(keys: object) {
  const places = await temporaryPlaces();
  await put(join(places.homeDirectory, '.config/talos-tui/config.json'), { keys });
  return places;
}

/** The key of each action that a user can change. */
const standard = Object.fromEntries(
  rebindableActionNames.map((name) => {
    const probe = '\u0000';
    const at = withCustomKeys(defaultBindings, { [name]: probe }).findIndex(({ keys }) => keys.includes(probe));
    const changed = withCustomKeys(defaultBindings, { [name]: probe })[at]?.keys.indexOf(probe) ?? -1;
    return [name, defaultBindings[at]?.keys[changed] ?? ''];
  }),
);

describe('custom keys', () => {
  it('are normalized from common spellings such as Ctrl-U', async () => {
    const places = await placesWith({ upgrade: 'Ctrl-U', 'page-up': 'ctrl+b', help: 'H' });
    expect((await loadConfig(places, undefined)).config.keys).toEqual({
      upgrade: 'ctrl+u',
      'page-up': 'ctrl+b',
      help: 'H',
    });
  });

  it('accept the example in the documentation', async () => {
    const example = /^"keys": (\{.*\})$/m.exec(readFileSync('docs/keys.md', 'utf8'))?.[1] ?? '';
    const { config } = await loadConfig(await placesWith(JSON.parse(example)), undefined);
    expect(config.keys).toEqual(JSON.parse(example));
  });

  it('are rejected if invalid, naming the file and the entry', async () => {
    const places = await placesWith({
      upgarde: 'U',
      sort: 'F5',
      reverse: 'u',
      filter: 'u',
      reboot: 'Esc',
      edit: 'enter',
    });
    expect(await errorOf(places.root, () => loadConfig(places, undefined))).toMatchInlineSnapshot(`
      "The configuration file /home/.config/talos-tui/config.json has mistakes:
      keys.sort: found "F5", must be a key, e.g. "U", "ctrl+u" or "pageup"
      keys.upgarde: unknown action, did you mean \`upgrade\`?
      keys.reverse: found "u", which is also bound to filter; give one of them another key
      keys.filter: found "u", which is also bound to reverse; give one of them another key
      keys.reboot: found "escape", which always quits or goes back; choose another key
      keys.edit: found "enter", which is reserved on one of the screens with this action; choose another key
      → Fix it. \`talos-tui docs configuration\` lists every key and its values."
    `);
  });

  it('take priority over the default keys of other actions', () => {
    const own = { 'log-pane': 'o', sort: 'u' };
    expect(listCustomKeyErrors(own)).toEqual([]);
    const keysOf = (name: string) =>
      withCustomKeys(defaultBindings, own).flatMap((row) =>
        row.name === name && row.focus.includes('table') ? row.keys : [],
      );
    expect([keysOf('cordon'), keysOf('upgrade'), keysOf('log-pane')]).toEqual([[], [], ['o']]);
  });

  it('may repeat the defaults', () => {
    expect(listCustomKeyErrors(standard)).toEqual([]);
    expect(withCustomKeys(defaultBindings, standard)).toEqual(defaultBindings);
  });

  it('never take away Escape, Ctrl+C and Ctrl+Z', () => {
    for (const key of ['escape', 'ctrl+c', 'ctrl+z']) {
      for (const name of rebindableActionNames) expect(listCustomKeyErrors({ [name]: key })).toHaveLength(1);
    }
    const own = Object.fromEntries(rebindableActionNames.map((name, at) => [name, `alt+${at}`]));
    const left = withCustomKeys(defaultBindings, own);
    for (const [at, { keys }] of defaultBindings.entries()) {
      for (const key of keys.filter((one) => /^(escape|ctrl\+[cz])$/.test(one))) {
        expect(left[at]?.keys).toContain(key);
      }
    }
  });

  it('apply in a practice cluster, where a mistake is only a warning', async () => {
    expect(await loadPracticeKeyBindings(await placesWith({ help: 'H' }), undefined)).toEqual({
      keys: { help: 'H' },
      warnings: [],
    });
    const { keys, warnings } = await loadPracticeKeyBindings(await placesWith({ help: 'enter' }), undefined);
    expect(keys).toEqual({});
    expect(warnings[0]).toMatch(
      /^Your custom keys are ignored\. .*config\.json has a mistake: keys\.help: found "enter"/,
    );
  });
});

it('every keyLabel call passes the default key of its action', () => {
  const files = readdirSync('source', { recursive: true, encoding: 'utf8' }).filter((file) => /\.tsx?$/.test(file));
  const named = files.flatMap((file) =>
    [...readFileSync(join('source', file), 'utf8').matchAll(/keyLabel\('([^']+)', '([^']+)'\)/g)].map(
      ([, name = '', key = '']) => ({ name, key }),
    ),
  );
  expect(named.length).toBeGreaterThan(30);
  for (const { name, key } of named) expect({ name, key }).toEqual({ name, key: standard[name] });
});

it.each([
  ['u', 'u'],
  ['U', 'U'],
  ['shift+u', 'U'],
  [' ctrl+u ', 'ctrl+u'],
  ['Ctrl-U', 'ctrl+u'],
  ['Alt+G', 'alt+G'],
  ['CTRL+ALT+Left', 'ctrl+alt+left'],
  ['PgDn', 'pagedown'],
  ['Esc', 'escape'],
  ['Space', ' '],
  ['+', '+'],
  ['ctrl+-', 'ctrl+-'],
  ['é', 'é'],
  // The terminal sends the same for both.
  ['ctrl+i', 'tab'],
  ['Shift+Tab', 'backtab'],
  ['F5', null],
  ['ctrl+', null],
  ['ctrl+shift+u', null],
  ['shift+1', null],
  ['uu', null],
  ['constructor', null],
  ['', null],
])('reads the key %j as %j', (written, key) => expect(parseKeyName(written)).toBe(key));
