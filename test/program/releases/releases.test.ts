import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { getReleaseCatalogue, startReleaseRefresh } from '../../../source/program/releases/releases.ts';
import { serveReleases } from '../../helpers/release-server.ts';

async function openSetup(faults: object | null) {
  const served = await serveReleases({ '/versions': '["v1.13.2"]', '/versions?broken=true': '["v1.13.3"]' });
  const stateFolder = mkdtempSync(path.join(tmpdir(), 'talos-tui-releases-'));
  onTestFinished(() => rmSync(stateFolder, { recursive: true }));
  const upgrade = { imageFactory: served.url, updateReleases: true, releases: [] };
  const setup = { settings: { upgrade }, stateFolder, faults } as unknown as Parameters<typeof getReleaseCatalogue>[0];
  return { ...served, setup };
}

it('refreshes the shared release table, contacting only the custom Image Factory', async () => {
  const { setup, host } = await openSetup(null);
  const { table, list } = getReleaseCatalogue(setup);
  onTestFinished(startReleaseRefresh(setup));
  await vi.waitFor(() => expect(table.withdrawn).toContain('v1.13.3'), { timeout: 20_000 });
  expect(await list?.update()).toBe(`releases updated from ${host}`);
});

it('does not fetch releases for a practice cluster', async () => {
  const { setup } = await openSetup({});
  expect(getReleaseCatalogue(setup).list).toBeNull();
});
