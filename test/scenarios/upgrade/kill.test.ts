import { it } from 'vitest';
import { endsWell, waiting, working } from '../../helpers/run-survivor.ts';

// simulated/kills.test.ts hits every stage of a step with every victim.
it('a three-node upgrade resumes after each kill, from the snapshot to the report', () =>
  endsWell(
    [
      { at: 'snapshot', kills: ['talos-tui'], wording: /taking the snapshot again/ },
      { at: 'images', kills: ['talos-tui'], wording: /taking the snapshot again|the snapshot exists/ },
      waiting('checking', 'intel'),
      waiting('confirming', 'intel', 'terminal'),
      working('install', 'intel', 'talosctl'),
      waiting('between', 'm1mac'),
      working('confirmed', 'm1mac', 'talos-tui'),
      working('services', 'm1mac', 'supervisor'),
      working('boot', 'ryzen', 'talos-tui'),
      { at: 'ended', kills: ['talos-tui'], wording: null },
    ],
    { pace: 0.25, config: { upgrade: { soak: 30 } } },
  ));
