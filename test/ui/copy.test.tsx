import { afterEach, expect, it } from 'vitest';
import { getReadingRequestKey } from '../../source/views/tabs/reading-requests.ts';
import { renderApp } from '../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { fileReadings } from '../helpers/files.ts';
import { readAt } from '../helpers/nodes.ts';
import { unmountAllFrames } from '../helpers/render.tsx';
import { recordedReadings, renderTab, reported } from '../helpers/tabs.tsx';

afterEach(unmountAllFrames);

const homelab = () => renderApp(clusterOf(homelabNodes), { columns: 120, rows: 40 });

it('copies the displayed name of the selected node, or of all marked nodes', async () => {
  const app = await homelab();
  await app.press('y');
  expect(app.asked.at(-1)).toBe('copy ryzen');
  expect(app.lastFrame()).toContain(' copied ryzen');
  await app.press('  ');
  await app.press('y');
  expect(app.asked.at(-1)).toBe('copy ryzen\nintel');
});

it('copies the service, and the command of an action', async () => {
  const app = await homelab();
  await app.press('\ty');
  expect(app.asked.at(-1)).toBe('copy kubelet');
  await app.press('ag');
  await app.press('y');
  expect(app.asked.at(-1)).toBe('copy talos-tui restart ryzen kubelet');
});

it('copies no plain command for an action that has no checked one', async () => {
  const app = await homelab();
  await app.press('aG');
  const isResetSelected = () => app.lastFrame()?.includes('Shows what is wiped');
  for (let row = 0; row < 30 && !isResetSelected(); row++) await app.press('k');
  expect(isResetSelected()).toBe(true);
  await app.press('y');
  expect(app.lastFrame()).toContain('y: this action has no command');
  expect(app.asked).not.toContainEqual(expect.stringContaining('copy'));
});

it('copies the target, the node and the check of an upgrade', async () => {
  const app = await homelab();
  await app.press('u');
  await app.press('y');
  expect(app.asked.at(-1)).toMatch(/^copy v1\.\d+\.\d+$/);
  await app.press('2');
  await app.press('y');
  expect(app.asked.at(-1)).toMatch(/^copy (ryzen|intel|m1mac)$/);
  await app.press('3');
  await app.press('y');
  expect(app.asked.at(-1)).toMatch(/^copy [^:]+: /);
});

it('copies the whole path of a file, and the name of an image', async () => {
  const files = await renderTab('files', await fileReadings('/var', ['list']));
  await files.press('y');
  expect(files.asked.at(-1)).toMatch(/^copy \/var\/\w+$/);
  const nginx = {
    name: 'docker.io/library/nginx:1.29',
    digest: 'sha256:1',
    bytes: 7e7,
    createdAt: readAt,
    labels: null,
  };
  const images = await renderTab('images', { [getReadingRequestKey('images', 'cri')]: reported([nginx]) });
  await images.press('y');
  expect(images.asked.at(-1)).toBe('copy docker.io/library/nginx:1.29');
});

it('refuses to copy while secrets are revealed', async () => {
  const app = await renderTab('configuration', recordedReadings('v1.13.3', 'configuration'));
  await app.press('y');
  expect(app.asked.at(-1)).toMatch(/^copy /);
  const before = app.asked.length;
  await app.press('v');
  await app.press('y');
  expect(app.lastFrame()).toContain('y: press v to hide the secrets first');
  expect(app.asked).toHaveLength(before);
});
