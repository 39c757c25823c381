import { afterEach, describe, expect, it } from 'vitest';
import { getPartRequestKey } from '../../../source/views/tabs/part-requests.ts';
import { fakeDrift } from '../../helpers/drift.ts';
import { expectAtEverySize } from '../../helpers/pictures.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { notTold, recordedReadings, renderTab, reported, ryzen, stale } from '../../helpers/tabs.tsx';

afterEach(unmountAllFrames);

const key = getPartRequestKey('machineConfiguration');
const readings = recordedReadings('v1.13.3', 'configuration');
const secret = 'nrflhz.c2xarb1yyb5cdc9w';

it('the configuration fits at every size', async () => {
  await expectAtEverySize(async (size) => (await renderTab('configuration', readings, size)).lastFrame());
});

describe('secrets', () => {
  it('are hidden until they are asked for, and again when the tab is left', async () => {
    const app = await renderTab('configuration', readings);
    expect(app.lastFrame()).toContain('token: ●●● hidden');
    expect(app.lastFrame()).not.toContain(secret);
    await app.press('v');
    expect(app.lastFrame()).toContain(secret);
    expect(app.lastFrame()).toContain('▲ secrets are visible; v hides them');
    await app.press('\t');
    await app.press('8');
    expect(app.lastFrame()).not.toContain(secret);
    await app.press('v');
    await app.press('q');
    await app.press('\r');
    expect(app.lastFrame()).not.toContain(secret);
    await app.press('v');
    await app.press(']');
    await app.press('[');
    expect(app.lastFrame()).not.toContain(secret);
  });

  it('go into no pager', async () => {
    const app = await renderTab('configuration', readings);
    await app.press('p');
    expect(app.asked.at(-1)).toMatch(/^pager ryzen machine configuration: version: v1alpha1\|/);
    expect(app.asked.at(-1)).not.toContain(secret);
    await app.press('v');
    await app.press('p');
    expect(app.lastFrame()).toContain('p: press v to hide the secrets first');
    expect(app.asked.join()).not.toContain(secret);
  });

  it('of what cannot be read are not told from the rest', async () => {
    const app = await renderTab('configuration', { [key]: reported({ whole: ['a: [b'], hidden: null }) });
    expect(app.lastFrame()).toContain('this is not valid YAML');
    expect(app.lastFrame()).not.toContain('a: [b');
    await app.press('v');
    expect(app.lastFrame()).toContain('a: [b');
  });
});

describe('the folder', () => {
  const differences = [
    ['machine.kubelet.image', 'ghcr.io/siderolabs/kubelet:v1.30.0', 'newer'],
    ['machine.sysctls', undefined, undefined],
  ] as const;

  async function renderDiffering(pending: 'trial' | null, columns = 120) {
    const found = differences.map(([place, folder, node]) => ({
      ...{ kind: 'v1alpha1', name: null, isSecret: false, folder, node },
      path: place.split('.'),
    }));
    const comparison = {
      kind: 'compared',
      file: 'ryzen.yaml',
      drift: { differences: found, pending, isThisCluster: true },
    } as const;
    const drift = fakeDrift({ nodes: { [ryzen]: comparison } }).source;
    return renderTab('configuration', readings, { columns, rows: 60, sources: { drift } });
  }

  it('is told in the title, and at the lines that it has otherwise', async () => {
    const frame = (await renderDiffering(null)).lastFrame();
    expect(frame).toContain('2 differences from the folder: c lists them');
    expect(frame).toMatch(/ image: ghcr\.io\/siderolabs\/kubelet:\S+ +▲ folder: ghcr\.io/);
  });

  it('marks nothing while another configuration is on trial', async () => {
    const frame = (await renderDiffering('trial')).lastFrame();
    expect(frame).toContain('lines, on trial');
    expect(frame).not.toContain('▲ folder');
  });
});

it('a filter keeps what a line belongs to', async () => {
  const app = await renderTab('configuration', readings);
  await app.press('/');
  await app.press('kubePrism');
  await app.press('\r');
  expect(app.lastFrame()).toMatch(/machine:\s+features:\s+kubePrism:/);
  expect(app.lastFrame()).not.toContain('install:');
  await app.press('G');
  expect(app.lastFrame()).toContain('─ machine.features.kubePrism ─');
});

it('says why it is not there, or of what age it is', async () => {
  const frame = async (reading: (typeof readings)[string]) =>
    (await renderTab('configuration', { [key]: reading })).lastFrame();
  expect(await frame(notTold('permission', 'not authorized'))).toContain('– not allowed: not authorized');
  expect(await frame(notTold('timeout', 'no response'))).toContain('✖ could not be read: no response');
  expect(await frame(stale(readings[key] ?? notTold('other', ''), 'no response'))).toContain('▲ stale, as of');
});

it('tells all of a long reason, and what to do, below the line that is cut', async () => {
  const message = `${'a long way round '.repeat(8)}to the end`;
  const readings = { [key]: notTold('no-route', message) };
  const frame = (await renderTab('configuration', readings, { columns: 80, rows: 24 })).lastFrame();
  expect(frame).toContain('to the end');
  expect(frame).toMatch(/what to do\s+Check its power/);
  expect(frame).not.toContain('0 lines');
});
