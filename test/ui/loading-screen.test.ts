import { describe, expect, it } from 'vitest';
import { displayWidth } from '../../source/text/width.ts';
import { type LoadingScreenOptions, renderLoadingScreen } from '../../source/ui/loading-screen.ts';
import { renderApp } from '../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { withoutFrames } from '../helpers/without-frames.ts';

const picture = {
  context: 'homelab',
  nodes: ['192.168.1.101', '192.168.1.102'],
  remembered: { '192.168.1.101': { hostname: 'ryzen', role: 'controlplane', at: 0 } },
  states: new Map(),
  columns: 80,
  rows: 24,
  colours: false,
} as const;
const header = ' homelab                                      nodes ?/2    apps ?      etcd ?';
const heading = '   NODE           HEALTH            TALOS  SERVICES   CPU           MEM';
const readRows = (options: LoadingScreenOptions) => withoutFrames(renderLoadingScreen(options).split('\n'));
const running = { stage: 'running', ready: true };

describe('the loading screen', () => {
  it('shows the node names remembered from the last session', () => {
    expect(readRows(picture)).toEqual([
      header,
      ' ○ connecting',
      heading,
      '   ryzen          –',
      '   192.168.1.102  –',
      '',
    ]);
  });

  it('shows the stage and readiness that each node reports', () => {
    const states = new Map([
      ['192.168.1.101', running],
      ['192.168.1.102', { stage: 'booting', ready: false }],
    ]);
    expect(readRows({ ...picture, states })).toEqual([
      header,
      ' ○ loading',
      heading,
      '   ryzen          ● ready',
      '   192.168.1.102  ▲ booting',
      '',
    ]);
    const notReady = new Map([['192.168.1.101', { ...running, ready: false }]]);
    expect(renderLoadingScreen({ ...picture, states: notReady })).toContain('▲ not ready');
  });

  it.each([60, 80, 120])('has the columns of the table that replaces it, at a width of %i', async (columns) => {
    const app = await renderApp(clusterOf(homelabNodes), { columns, rows: 24 });
    app.unmount();
    const nodes = homelabNodes.map(({ address }) => address);
    const remembered = Object.fromEntries(nodes.map((address) => [address, picture.remembered['192.168.1.101']]));
    const loading = renderLoadingScreen({ ...picture, nodes, remembered, columns });
    expect(loading.split('\n')[2]).toBe(app.picture().split('\n')[2]);
  });

  it('uses colours only if enabled, and dims remembered names', () => {
    const states = new Map([['192.168.1.101', running]]);
    const coloured = renderLoadingScreen({ ...picture, states, colours: true });
    expect(coloured).toContain('\u001b[32m● ready ');
    expect(coloured).toContain('\u001b[2m│   ryzen');
    expect(renderLoadingScreen({ ...picture, states })).not.toContain('\u001b');
  });

  it.each([
    [20, 5],
    [50, 24],
    [80, 24],
    [4, 1],
  ])('fits into %i columns and %i rows', (columns, rows) => {
    const nodes = Array.from({ length: 500 }, (_, index) => `10.0.${index >> 8}.${index & 255}`);
    const states = new Map(nodes.map((node) => [node, running]));
    const lines = renderLoadingScreen({ ...picture, nodes, states, columns, rows }).split('\n');
    expect(lines.length).toBeLessThanOrEqual(rows);
    for (const line of lines) expect(displayWidth(line)).toBeLessThanOrEqual(columns);
  });
});
