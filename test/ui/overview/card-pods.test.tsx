import { afterEach, expect, it } from 'vitest';
import { withGauges } from '../../../source/domain/meters/record.ts';
import { renderApp } from '../../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { metersEnding } from '../../helpers/meters.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';

afterEach(unmountAllFrames);

it('lists the busiest pods on a large card, without moving what is below them', async () => {
  const cluster = clusterOf(homelabNodes);
  const address = '192.168.1.101';
  const pods = Array.from({ length: 20 }, (_, at) => ({
    id: `media/jellyfin-${at}`,
    cpuPercent: 6.21,
    cpuSeconds: 1,
    memoryBytes: 1.9e9,
  }));
  const app = await renderApp(cluster, { columns: 120, rows: 40 });
  const place = (text: string) =>
    app
      .lastFrame()
      .split('\n')
      .findIndex((line) => line.includes(text));
  const before = [place(' busiest pods'), place('kubelet log')];
  app.show({ ...cluster, meters: withGauges(metersEnding(address, [5]), address, { pods }) });
  await app.waitFor('media/jellyfin-0');
  expect(app.lastFrame()).toMatch(/media\/jellyfin-0 +■·+ +6\.2 % +1\.8 GiB/);
  expect(app.lastFrame().match(/jellyfin/g)).toHaveLength(10);
  expect([place(' busiest pods'), place('kubelet log')]).toEqual(before);
});
