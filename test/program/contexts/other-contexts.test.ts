import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { resolveSettings } from '../../../source/config/resolve.ts';
import type { SettingsFlags } from '../../../source/config/settings.ts';
import { getContextFlags, type StartupOptions } from '../../../source/program/contexts/other-contexts.ts';
import { fixture, put, temporaryPlaces } from '../../config/temporary-places.ts';

describe('another context of the talosconfig', () => {
  it('gets its own addresses, not those configured for the first one', async () => {
    const places = await temporaryPlaces();
    await put(join(places.homeDirectory, '.talos/config'), readFileSync(fixture, 'utf8'));
    await put(join(places.homeDirectory, '.config/talos-tui/config.json'), { endpoints: ['10.0.0.9'] });
    const resolve = (flags: SettingsFlags) => resolveSettings({ ...places, flags });
    const flags: SettingsFlags = { nodes: ['10.0.0.1'] };
    const first = await resolve(flags);
    expect(first).toMatchObject({ context: 'homelab', nodes: ['10.0.0.1'], endpoints: ['10.0.0.9'] });

    const origin: StartupOptions = { flags, context: first.context };
    const other = await resolve(getContextFlags(origin, first, 'expired'));
    expect(other.context).toBe('expired');
    expect([...other.nodes, ...other.endpoints]).not.toContain('10.0.0.1');
    expect(other.endpoints).toEqual(other.talosconfig?.endpoints);

    const back = await resolve(getContextFlags(origin, other, 'homelab'));
    expect(back).toMatchObject({ nodes: ['10.0.0.1'], endpoints: ['10.0.0.9'] });
  });
});
