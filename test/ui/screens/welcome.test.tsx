import { afterEach, expect, it } from 'vitest';
import { WelcomeScreen } from '../../../source/ui/welcome.tsx';
import { renderFrame, unmountAllFrames } from '../../helpers/render.tsx';

afterEach(unmountAllFrames);

const missing = {
  message: 'No talosconfig was found.',
  searched: [
    { place: 'TALOSCONFIG', result: 'not set' },
    { place: '/home/日本語/.talos/config', result: 'no such file' },
  ],
  hint: null,
  isWithoutCluster: false,
};

const frameAt = async (columns: number): Promise<string> => {
  const frame = await renderFrame(<WelcomeScreen missing={missing} onChoice={() => {}} />, { columns, rows: 12 });
  return frame.lastFrame();
};

it('shows the searched talosconfig locations as a table', async () => {
  expect(await frameAt(80)).toMatchInlineSnapshot(`
    "─ talos-tui ────────────────────────────── watch and maintain Talos clusters ─
     No talosconfig was found.

     searched, in this order     found
     TALOSCONFIG                 not set
     /home/日本語/.talos/config  no such file
    ─ what now ───────────────────────────────────────────────────────────────────
     p practice cluster       try everything on simulated nodes
     q quit


    "
  `);
});

it('lists the paths untruncated when the table does not fit', async () => {
  expect(await frameAt(34)).toMatchInlineSnapshot(`
    "─ talos-tui ────────────────────
     No talosconfig was found.

     - TALOSCONFIG: not set
     - /home/日本語/.talos/config:
     no such file
    ─ what now ─────────────────────
     p practice
       cluster
     q quit

    "
  `);
});
