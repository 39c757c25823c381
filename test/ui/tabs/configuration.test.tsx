import { afterEach, describe, expect, it } from 'vitest';
import { getReadingRequestKey } from '../../../source/views/tabs/reading-requests.ts';
import { fakeDrift } from '../../helpers/drift.ts';
import { expectAtEverySize } from '../../helpers/pictures.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { notTold, recordedReadings, renderTab, reported, ryzen, stale } from '../../helpers/tabs.tsx';

afterEach(unmountAllFrames);

const key = getReadingRequestKey('machineConfiguration');
const readings = recordedReadings('v1.13.3', 'configuration');
const secret = 'nrflhz.c2xarb1yyb5cdc9w';

it('the configuration fits at every size', async () => {
  await expectAtEverySize(async (size) => (await renderTab('configuration', readings, size)).lastFrame());
});

describe('secrets', () => {
  it('are hidden until v is pressed, and hidden again on leaving the tab', async () => {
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

  it('are never sent to the pager', async () => {
    const app = await renderTab('configuration', readings);
    await app.press('p');
    expect(app.asked.at(-1)).toMatch(/^pager ryzen machine configuration: version: v1alpha1\|/);
    expect(app.asked.at(-1)).not.toContain(secret);
    await app.press('v');
    await app.press('p');
    expect(app.lastFrame()).toContain('p: press v to hide the secrets first');
    expect(app.asked.join()).not.toContain(secret);
  });

  it('in invalid YAML are protected by hiding the entire text', async () => {
    const app = await renderTab('configuration', { [key]: reported({ whole: ['a: [b'], hidden: null }) });
    expect(app.lastFrame()).toContain('this is not valid YAML');
    expect(app.lastFrame()).not.toContain('a: [b');
    await app.press('v');
    expect(app.lastFrame()).toContain('a: [b');
  });
});

describe('drift from the folder', () => {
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

  it('is shown in the title and next to the differing lines', async () => {
    const frame = (await renderDiffering(null)).lastFrame();
    expect(frame).toContain('2 differences from your files: c lists them');
    expect(frame).toMatch(/ image: ghcr\.io\/siderolabs\/kubelet:\S+ +▲ folder: ghcr\.io/);
  });

  it('is not marked while a configuration is on trial', async () => {
    const frame = (await renderDiffering('trial')).lastFrame();
    expect(frame).toContain('lines, in try mode');
    expect(frame).not.toContain('▲ folder');
  });
});

it('a filter keeps the parent keys of matching lines', async () => {
  const app = await renderTab('configuration', readings);
  await app.press('/');
  await app.press('kubePrism');
  await app.press('\r');
  expect(app.lastFrame()).toMatch(/machine:\s+features:\s+kubePrism:/);
  expect(app.lastFrame()).not.toContain('install:');
  await app.press('G');
  expect(app.lastFrame()).toContain('─ machine.features.kubePrism ─');
});

it('shows why the configuration could not be read, or that it is stale', async () => {
  const frame = async (reading: (typeof readings)[string]) =>
    (await renderTab('configuration', { [key]: reading })).lastFrame();
  expect(await frame(notTold('permission', 'not authorized'))).toContain('– not allowed: not authorized');
  expect(await frame(notTold('timeout', 'no response'))).toContain('✖ could not be read: no response');
  expect(await frame(stale(readings[key] ?? notTold('other', ''), 'no response'))).toContain('▲ stale, as of');
});

it('shows a long error in full, with advice, below the truncated line', async () => {
  const message = `${'a long way round '.repeat(8)}to the end`;
  const readings = { [key]: notTold('no-route', message) };
  const frame = (await renderTab('configuration', readings, { columns: 80, rows: 24 })).lastFrame();
  expect(frame).toContain('to the end');
  expect(frame).toMatch(/what to do\s+Check its power/);
  expect(frame).not.toContain('0 lines');
});
