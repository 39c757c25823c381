import { afterEach, describe, expect, it } from 'vitest';
import { createStore } from 'zustand/vanilla';
import type { RenewalState } from '../../../source/state/certificate/renewal.ts';
import type { CertificateSource, ContextsSource } from '../../../source/ui/core/data-sources.ts';
import { type AppFrame, renderApp } from '../../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { noteOrFooter } from '../../helpers/footer.ts';
import { readAt } from '../../helpers/nodes.ts';
import { expectAtEverySize } from '../../helpers/pictures.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';

afterEach(unmountAllFrames);

const day = 24 * 3_600_000;

const noContexts = { entries: null, failure: null };

interface Options {
  readonly daysLeft?: number;
  readonly production?: boolean;
  readonly roles?: readonly string[] | null;
  readonly columns?: number;
  readonly rows?: number;
}

async function open(options: Options = {}) {
  const { daysLeft = 12.5, production = false, roles = ['os:admin'], columns = 120, rows = 40 } = options;
  const store = createStore<RenewalState>()(() => ({ kind: 'idle' }));
  const reported: string[] = [];
  const certificate: CertificateSource = {
    getState: store.getState,
    subscribe: store.subscribe,
    file: '~/.talos/config',
    blocker: () => null,
    command: () => ({
      program: 'talosctl',
      command: ['config', 'new', '--roles', 'os:admin', '--crt-ttl', '8760h', 'NEW-TALOSCONFIG'],
      endpoint: '192.168.1.101',
      node: '192.168.1.101',
    }),
    renew: () => {
      reported.push('renew');
      store.setState({ kind: 'done', backup: '/home/kim/.talos/config.bak-1' }, true);
    },
    reset: () => {},
    recoveryCommand: () => 'talos-tui talosconfig --context homelab',
  };
  const state = clusterOf(homelabNodes, { certificateNotAfter: readAt + daysLeft * day, production, roles });
  const contexts: ContextsSource = {
    getState: () => noContexts,
    subscribe: () => () => {},
    stop: () => {},
    start: () => reported.push('read the contexts'),
    open: () => {},
  };
  const copied: string[] = [];
  const copy = async (text: string): Promise<string> => {
    copied.push(text);
    return 'copied';
  };
  const app = await renderApp(state, {
    columns,
    rows,
    sources: { certificate, contexts },
    exporter: { copy },
  });
  return { app, told: reported, copied };
}

const footer = ({ lastFrame }: AppFrame): string => noteOrFooter(lastFrame());

describe('the client certificate', () => {
  it('shows a renewal hint from 30 days before expiry, untruncated at 80 columns', async () => {
    const { app } = await open({ columns: 80, rows: 24 });
    expect(app.lastFrame()).toContain(' ! the client certificate expires in 12 days → press N to renew it');
    const { app: later } = await open({ daysLeft: 31 });
    expect(later.lastFrame()).not.toContain('press N');
  });

  it('shows the renewal command and asks for confirmation', async () => {
    await expectAtEverySize(async ({ columns, rows }) => {
      const { app } = await open({ columns, rows });
      await app.press('N');
      return app.lastFrame();
    });
  });

  it('is renewed after a typed y, and says where the old file is', async () => {
    const { app, told: reported } = await open();
    await app.press('N');
    await app.press('x');
    await app.press('\r');
    expect(footer(app)).toContain('does not match');
    expect(reported).toEqual([]);
    await app.press('y');
    await app.press('\r');
    expect(reported).toEqual(['renew']);
    expect(app.lastFrame()).toContain('The old file is /home/kim/.talos/config.bak-1.');
  });

  it('is renewed in production only after the cluster name is typed', async () => {
    const { app, told: reported } = await open({ production: true });
    await app.press('N');
    await app.press('y');
    await app.press('\r');
    expect(reported).toEqual([]);
    await app.press('homelab');
    await app.press('\r');
    expect(reported).toEqual(['renew']);
  });

  it('can only be renewed by an admin', async () => {
    const { app } = await open({ roles: ['os:reader'] });
    await app.press('N');
    expect(app.lastFrame()).toContain('the talosconfig has os:reader, a new talosconfig needs os:admin');
    expect(footer(app)).not.toContain('Type y');
  });

  it('cannot be renewed if its roles are unknown, as the new one needs the same', async () => {
    const { app } = await open({ roles: null });
    await app.press('N');
    expect(app.lastFrame()).toContain('the roles of the certificate are unknown');
    expect(footer(app)).not.toContain('Type y');
  });

  it('shows the command to recreate it from the secrets once it has expired', async () => {
    const { app, copied } = await open({ daysLeft: -1 });
    await app.press('N');
    expect(app.lastFrame()).toContain('talos-tui talosconfig --context homelab');
    expect(footer(app)).not.toContain('Type y');
    await app.press('y');
    expect(copied).toEqual(['talos-tui talosconfig --context homelab']);
  });
});
