import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { resolveSettings } from '../../source/config/resolve.ts';
import type { SettingsFlags } from '../../source/config/settings.ts';
import { errorOf, fixture, put, temporaryPlaces } from './temporary-places.ts';

async function resolve(config: object, flags: SettingsFlags = {}) {
  const places = await temporaryPlaces();
  await put(join(places.homeDirectory, '.talos/config'), readFileSync(fixture, 'utf8'));
  await put(join(places.homeDirectory, '.config/talos-tui/config.json'), config);
  return resolveSettings({ ...places, flags });
}

const marks = { contexts: { homelab: { production: true }, expired: { readOnly: true } } };

describe('per-context settings', () => {
  it('apply to the context in use only', async () => {
    expect(await resolve(marks)).toMatchObject({ production: true, readOnly: false, warnings: [] });
    const expired = await resolve(marks, { context: 'expired' });
    expect(expired).toMatchObject({ production: false, readOnly: true });
    const other = await resolve(marks, { context: 'several-roles' });
    expect(other).toMatchObject({ production: false, readOnly: false });
  });

  it('never override a global read-only setting', async () => {
    const lifted = { readOnly: true, contexts: { homelab: { readOnly: false } } };
    expect(await resolve(lifted)).toMatchObject({ readOnly: true });
    expect(await resolve(marks, { readOnly: true })).toMatchObject({ readOnly: true });
  });

  it('warn about a misspelled context name, which would leave the context unprotected', async () => {
    const { warnings } = await resolve({ contexts: { Homelab: { production: true }, elsewhere: {} } });
    expect(warnings).toEqual([
      'config.json marks the context Homelab, which the talosconfig does not have; did you mean homelab?',
    ]);
  });

  it('get the usual report for a wrong name, key or value', async () => {
    const wrong = { contexts: { '-x': {}, homelab: { prodution: true }, expired: { readOnly: 'yes' } } };
    const text = await errorOf('', () => resolve(wrong));
    expect(text.split('\n').slice(1, -1)).toEqual([
      'contexts["-x"]: the key must be a valid context name (not starting with -, no control characters)',
      'contexts.homelab.prodution: unknown key, did you mean `production`?',
      'contexts.expired.readOnly: found "yes", must be true or false',
    ]);
  });
});
