import { afterEach, expect, it } from 'vitest';
import type { ImageListRow } from '../../../source/domain/tabs/containers.ts';
import { getReadingRequestKey } from '../../../source/views/tabs/reading-requests.ts';
import { readAt } from '../../helpers/nodes.ts';
import { expectAtEverySize } from '../../helpers/pictures.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { notTold, recordedReadings, renderTab, reported, stale } from '../../helpers/tabs.tsx';

afterEach(unmountAllFrames);

const key = getReadingRequestKey('images', 'cri');
const image = (name: string, digit: string, bytes: number): ImageListRow => ({
  ...{ name, digest: `sha256:${digit.repeat(64)}`, bytes, createdAt: readAt, labels: null },
});
const images = [
  image('registry.k8s.io/pause:3.10', 'a', 3e5),
  image('registry.example.com/数据库/postgres:17', 'b', 1.5e8),
  image('docker.io/library/nginx:1.29', 'c', 7e7),
];
const readings = { ...recordedReadings('v1.13.3', 'images'), [key]: reported(images) };

it('images fit at every size', async () => {
  await expectAtEverySize(async (size) => (await renderTab('images', readings, size)).lastFrame());
});

it('shows why the image list is empty, unavailable or stale', async () => {
  const shown = async (reading: ReturnType<typeof reported>) =>
    (await renderTab('images', { [key]: reading })).lastFrame();
  expect(await shown(reported([]))).toContain('no image');
  expect(await shown(notTold('permission', 'not authorized'))).toContain('– not allowed: not authorized');
  expect(await shown(notTold('timeout', 'no response'))).toContain('✖ could not be read: no response');
  const frame = await shown(stale(reported(images), 'no response'));
  expect(frame).toMatch(/▲ stale, as of \d\d:\d\d:?\d*: image list --namespace cri: no response/);
  expect(frame).toContain('nginx');
});

it('s sorts the images, and n switches between Kubernetes and Talos images', async () => {
  const app = await renderTab('images', readings);
  expect(app.lastFrame()).toContain('▸ registry.example.com');
  await app.press('s');
  expect(app.lastFrame()).toContain('3 images of Kubernetes, 220 MB, by name');
  await app.press('g');
  expect(app.lastFrame()).toContain('▸ docker.io/library/nginx');
  await app.press('n');
  expect(app.lastFrame()).toContain('images of Talos');
  expect(app.tabs.asked.at(-1)).toBe('images talosContainers');
  await app.press('n');
  expect(app.lastFrame()).toContain('nginx');
});
