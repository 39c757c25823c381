import { afterEach, describe, expect, it } from 'vitest';
import { createStore } from 'zustand/vanilla';
import type { BundleCollectorState, BundleStatus } from '../../../source/state/support/support-bundle.ts';
import type { SupportBundleRequest, SupportBundleSource } from '../../../source/ui/core/data-sources.ts';
import { type AppFrame, renderApp } from '../../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { homelabNode } from '../../helpers/nodes.ts';
import { expectAtEverySize } from '../../helpers/pictures.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { fakeSources } from '../../helpers/sources.ts';

afterEach(unmountAllFrames);

const folder = '~/.local/state/talos-tui/support';
const ryzen = '192.168.1.101';
const intel = '192.168.1.102';

interface Lab extends SupportBundleSource {
  readonly asked: readonly string[];
  set(state: Partial<BundleCollectorState>): void;
}

function lab(canEncrypt: boolean | null = false): Lab {
  const store = createStore<BundleCollectorState>()(() => ({ version: null, parts: [], isRunning: false }));
  const asked: string[] = [];
  return {
    asked,
    set: (state) => store.setState(state),
    getState: store.getState,
    subscribe: store.subscribe,
    folder: () => folder,
    canEncrypt: () => canEncrypt,
    plan: ({ addresses, folder: place, encrypts }: SupportBundleRequest) =>
      addresses.map((address) => {
        const file = `${place}/support-${address}.zip${encrypts && canEncrypt ? '.age' : ''}`;
        const plain = canEncrypt && !encrypts ? ['--no-encryption'] : [];
        const command = ['support', '-O', file, '-w', '4', ...plain];
        return {
          address,
          name: address,
          file,
          command: { program: 'talosctl', command, endpoint: ryzen, node: address },
        };
      }),
    open: () => asked.push('open'),
    start: ({ addresses, encrypts }) => asked.push(`start ${addresses.join(',')} ${encrypts}`),
    close: () => asked.push('close'),
  };
}

const part = (address: string, more: Partial<BundleStatus>): BundleStatus => ({
  address,
  name: address,
  file: `/s/support-${address}.zip`,
  state: 'waiting',
  progress: null,
  collected: null,
  ...more,
});

const done = part(ryzen, {
  state: 'done',
  collected: {
    bundle: {
      file: `/s/support-${ryzen}.zip`,
      bytes: 19_084_083,
      entries: [
        { name: `${ryzen}/dmesg.log`, size: 1 },
        { name: `${ryzen}/service-logs/etcd.log`, size: 2 },
      ],
      problems: [],
    },
  },
});
const lacking = part(intel, {
  state: 'done',
  collected: {
    bundle: {
      file: `/s/support-${intel}.zip`,
      bytes: 61,
      entries: null,
      problems: [{ source: intel, message: 'rpc error: code = PermissionDenied desc = not authorized' }],
    },
  },
});
const failed = part('192.168.1.103', {
  state: 'failed',
  collected: { problem: 'no route to 192.168.1.103' },
});

const cases: Readonly<
  Record<string, { readonly canEncrypt?: boolean; readonly state: Partial<BundleCollectorState> }>
> = {
  'before it is begun': { state: {} },
  'where it could be encrypted': { canEncrypt: true, state: {} },
  'while it is collected': {
    state: {
      isRunning: true,
      parts: [done, part(intel, { state: 'collecting', progress: '53 % · 192.168.1.102: collect dmesg.log' })],
    },
  },
  'when it has ended': { state: { parts: [done, lacking, failed] } },
};

const shown = (frame: AppFrame): string => frame.lastFrame() ?? '';

/** Of all three nodes. */
async function open(own: Lab, options: { readonly columns?: number; readonly rows?: number } = {}) {
  const files = { ...fakeSources().files, support: own };
  const frame = await renderApp(clusterOf(homelabNodes), { ...options, sources: { files } });
  frame.screen.view.setState({ marked: homelabNodes.map(({ address }) => address) });
  await frame.press('B');
  return frame;
}

it.each(Object.entries(cases))('%s', async (_, { canEncrypt = false, state }) => {
  await expectAtEverySize(async (size) => {
    const own = lab(canEncrypt);
    const frame = await open(own, size);
    own.set(state);
    await frame.press('G');
    await frame.press('k');
    return shown(frame);
  });
});

describe('the support bundle page', () => {
  it('targets the selected node if none is marked, even with a long, wide name', async () => {
    const own = lab();
    const files = { ...fakeSources().files, support: own };
    const node = homelabNode('ryzen', { hostname: '制御プレーン'.repeat(9) });
    const frame = await renderApp(clusterOf([node]), { columns: 60, rows: 15, sources: { files } });
    await frame.press('B');
    await frame.press('w');
    expect(own.asked).toEqual(['open', `start ${ryzen} true`]);
    expect(shown(frame)).toMatchSnapshot();
  });

  it('describes the bundle’s contents, and advises checking it before sharing', async () => {
    const frame = await open(lab());
    expect(shown(frame)).toContain('Manifests, arguments and whatever looks like a secret are left out');
    expect(shown(frame)).toContain('check the bundle before you share it');
  });

  it('lets the user turn off encryption', async () => {
    const own = lab(true);
    const frame = await open(own);
    await frame.press('j');
    await frame.press('\r');
    expect(shown(frame)).toContain('no; you can open it');
    await frame.press('w');
    expect(own.asked.at(-1)).toMatch(/^start .* false$/);
    await frame.press('j');
    expect(shown(frame)).toContain('--no-encryption');
  });

  it('lets the user choose another folder', async () => {
    const own = lab();
    const frame = await open(own);
    await frame.press('\r');
    for (const key of '/x') await frame.press(key);
    await frame.press('\r');
    await frame.press('j');
    expect(shown(frame)).toContain(`${folder}/x/support-${ryzen}.zip`);
  });

  it('cancels collection when closed, and reports that the unfinished bundle is deleted', async () => {
    const own = lab();
    const frame = await open(own);
    own.set({ isRunning: true, parts: [part(ryzen, { state: 'collecting' })] });
    await frame.press('w');
    expect(shown(frame)).toContain('already collecting');
    await frame.press('\u001b');
    await frame.elapse(1000);
    expect(own.asked.at(-1)).toBe('close');
    expect(shown(frame)).toContain('the unfinished bundle is deleted');
  });

  it('is available to os:reader and in a read-only session', async () => {
    const files = { ...fakeSources().files, support: lab() };
    const state = { ...clusterOf(homelabNodes), readOnly: true, roles: ['os:reader'] };
    const frame = await renderApp(state, { sources: { files } });
    await frame.press('B');
    expect(shown(frame)).toContain('Collect support bundles from 1 node?');
  });

  it('does not open if the talosconfig has no role, and shows why', async () => {
    const files = { ...fakeSources().files, support: lab() };
    const frame = await renderApp({ ...clusterOf(homelabNodes), roles: [] }, { sources: { files } });
    await frame.press('B');
    expect(shown(frame)).toContain('the talosconfig has no role');
  });
});
