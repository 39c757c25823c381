import { afterEach, describe, expect, it } from 'vitest';
import { createStore } from 'zustand/vanilla';
import type { ContextEntry } from '../../../source/domain/contexts/types.ts';
import type { ContextListState } from '../../../source/state/contexts/context-list.ts';
import type { ContextsSource } from '../../../source/ui/core/data-sources.ts';
import { getFocus } from '../../../source/ui/core/view-state.ts';
import { type AppFrame, type AppFrameOptions, renderApp } from '../../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { readAt } from '../../helpers/nodes.ts';
import { expectAtEverySize } from '../../helpers/pictures.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { fakeRun } from '../../helpers/runs.ts';
import { choices, fakeUpgrade, planFor } from '../../helpers/upgrade.ts';

afterEach(unmountAllFrames);

const day = 24 * 3_600_000;

const entryOf = (name: string, entry: Partial<ContextEntry> = {}): ContextEntry => ({
  name,
  isCurrent: false,
  endpoints: ['10.0.0.1'],
  nodes: ['10.0.0.1', '10.0.0.2', '10.0.0.3'],
  certificateNotAfter: readAt + 200 * day,
  production: false,
  readOnly: false,
  problem: null,
  check: {
    kind: 'checked',
    health: 'healthy',
    summary: 'Everything is healthy.',
    isAlarm: false,
    kubernetesVersions: ['v1.34.1'],
    versions: ['v1.13.1'],
  },
  ...entry,
});

const entries: readonly ContextEntry[] = [
  entryOf('homelab', { isCurrent: true }),
  entryOf('shop', {
    production: true,
    certificateNotAfter: readAt + 12 * day,
    check: {
      kind: 'checked',
      health: 'degraded',
      summary: 'not responding: 10.0.0.3',
      isAlarm: true,
      kubernetesVersions: ['v1.34.1'],
      versions: ['v1.12.4', 'v1.13.1'],
    },
  }),
  entryOf('branch', { nodes: [], check: { kind: 'unknown', reason: 'no response within 6 s' } }),
  entryOf('old', {
    endpoints: [],
    nodes: [],
    certificateNotAfter: null,
    problem: 'There are no endpoints in the context old.',
    check: { kind: 'unknown', reason: 'it cannot be opened' },
  }),
];

interface Opened extends AppFrame {
  /** What the page has asked for. */
  readonly told: readonly string[];
}

async function openContexts(
  options: AppFrameOptions = {},
  state: ContextListState = { entries, failure: null },
): Promise<Opened> {
  const reported: string[] = [];
  const store = createStore<ContextListState>()(() => state);
  const contexts: ContextsSource = {
    getState: store.getState,
    subscribe: store.subscribe,
    start: () => reported.push('start'),
    stop: () => reported.push('stop'),
    open: (context) => reported.push(`open ${context}`),
  };
  const app = await renderApp(clusterOf(homelabNodes), {
    ...options,
    sources: { ...options.sources, contexts },
  });
  await app.press('C');
  return { ...app, told: reported };
}

describe('the contexts page', () => {
  it('shows each cluster, with the one in use selected', async () => {
    await expectAtEverySize(async ({ columns, rows }) => {
      const app = await openContexts({ columns, rows });
      const first = app.lastFrame();
      await app.press('G');
      return [first, app.lastFrame()];
    });
  });

  it('reads only while it is open, and Escape changes nothing', async () => {
    const app = await openContexts();
    expect(app.told).toEqual(['start']);
    await app.press('j');
    await app.press('\u001b');
    expect(app.told).toEqual(['start', 'stop']);
    expect(getFocus(app.screen.view.getState())).toBe('table');
  });

  it('switches to the selected cluster', async () => {
    const app = await openContexts();
    await app.press('/');
    await app.press('shop');
    await app.press('\r');
    await app.press('\r');
    expect(app.told).toEqual(['start', 'stop', 'open shop']);
  });

  it('warns what happens to a run in progress before switching', async () => {
    const run = fakeRun();
    run.begin(choices);
    const upgrade = fakeUpgrade((chosen) => planFor(homelabNodes, chosen), choices, null, run);
    const app = await openContexts({ upgrade });
    expect(app.lastFrame()).toContain('▲ A run is in progress here. If you switch:');
  });

  it('just closes when the current cluster is chosen', async () => {
    const app = await openContexts();
    await app.press('\r');
    expect(app.told).toEqual(['start', 'stop']);
  });

  it('says why a context cannot be opened', async () => {
    const app = await openContexts();
    await app.press('j');
    await app.press('\r');
    expect(app.lastFrame()).toContain('There are no endpoints in the context old.');
    expect(app.told).toEqual(['start']);
  });

  it('shows a talosconfig read error above the previously loaded contexts', async () => {
    const failure = 'The talosconfig is not valid YAML.';
    const app = await openContexts({}, { entries, failure });
    expect(app.lastFrame()).toContain(`✖ ${failure}`);
    expect(app.lastFrame()).toContain('shop');
  });

  it.each(['ctx', 'context', 'contexts', 'clusters', 'use-context'])('opens with :%s', async (typed) => {
    const app = await openContexts();
    await app.press('\u001b');
    await app.press(':');
    await app.press(typed);
    await app.press('\r');
    expect(getFocus(app.screen.view.getState())).toBe('contexts');
  });
});
