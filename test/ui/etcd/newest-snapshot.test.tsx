import { afterEach, expect, it } from 'vitest';
import type { FilesSource } from '../../../source/ui/core/data-sources.ts';
import { renderApp } from '../../helpers/app.tsx';
import { readAt } from '../../helpers/nodes.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { fakeSources } from '../../helpers/sources.ts';
import { etcdStates } from './etcd-states.ts';

afterEach(unmountAllFrames);

const hour = 60 * 60_000;

async function pageWith(newest: ReturnType<FilesSource['newestSnapshot']>): Promise<string> {
  const files = { ...fakeSources().files, newestSnapshot: () => newest };
  const app = await renderApp(etcdStates.healthy, { sources: { files } });
  await app.press('e');
  return app.lastFrame();
}

it('the page says how old the newest snapshot is', async () => {
  const path = '/backup/etcd-homelab-2026-12-21T02-30-00Z-r1199.db';
  expect(await pageWith({ at: readAt - 3 * hour, path })).toContain(`latest backup: 3 h ago, in /backup`);
  expect(await pageWith(null)).toContain('no backup was taken on this computer');
  expect(await pageWith(undefined)).not.toContain('snapshot saved');
});
