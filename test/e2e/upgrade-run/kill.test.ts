import { afterAll, describe, it } from 'vitest';
import { closeRunPractices } from '../../helpers/run-practice.ts';
import { type Blow, endsWell, waiting, working } from '../../helpers/run-survivor.ts';

// Concurrent: each waits for its cluster most of the time.
afterAll(closeRunPractices);

/**
 * Many blows to a run for the sake of time. A talos-tui that is killed needs the time of the step to be back, so that it is hit
 * once in a step. simulated/kills.test.ts hits every step with every victim.
 */
const runs: Readonly<Record<string, readonly Blow[]>> = {
  'talos-tui, from the snapshot to the report': [
    { at: 'snapshot', kills: ['talos-tui'], wording: /taking the snapshot again/ },
    { at: 'images', kills: ['talos-tui'], wording: /taking the snapshot again|the snapshot exists/ },
    waiting('checking', 'intel'),
    waiting('confirming', 'intel'),
    working('pull', 'intel', 'talos-tui'),
    waiting('between', 'm1mac'),
    working('confirmed', 'm1mac', 'talos-tui'),
    { at: 'ended', kills: ['talos-tui'], wording: null },
  ],
  'the window closed, then each of the others': [
    waiting('confirming', 'intel', 'terminal'),
    working('install', 'intel', 'talosctl'),
    working('install', 'm1mac', 'talos-tui'),
    working('services', 'm1mac', 'supervisor'),
    working('drain', 'ryzen', 'talos-tui'),
    working('boot', 'ryzen', 'talos-tui'),
  ],
};

describe.concurrent('a three-node upgrade resumes after being killed', () => {
  it.each(Object.entries(runs))('%s', { timeout: 900_000 }, (_, blows) => endsWell(blows));
});
