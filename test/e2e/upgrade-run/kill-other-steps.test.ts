import { afterAll, describe, it } from 'vitest';
import { closeRunPractices } from '../../helpers/run-practice.ts';
import { type Blow, endsWell, waiting, working } from '../../helpers/run-survivor.ts';

// Concurrent: each waits for its cluster most of the time.
afterAll(closeRunPractices);

/** The steps and victims that kill.test.ts leaves out. */
const runs: Readonly<Record<string, readonly Blow[]>> = {
  'talos-tui, from the confirmation to the uncordon': [
    working('confirmed', 'intel', 'talos-tui'),
    waiting('between', 'm1mac'),
    working('uncordon', 'm1mac', 'talos-tui'),
    working('reboot', 'ryzen', 'talos-tui'),
  ],
  'talos-tui late, and the window between two nodes': [
    working('down', 'intel', 'talos-tui'),
    waiting('between', 'm1mac', 'terminal'),
    working('boot', 'm1mac', 'talos-tui'),
    working('services', 'ryzen', 'talos-tui'),
  ],
  // A talosctl that is killed has its node tried again, which is one more step to be hit.
  'talosctl, and at the next try the supervisor': [
    working('pull', 'intel', 'talosctl'),
    working('services', 'intel', 'supervisor'),
    working('install', 'm1mac', 'talosctl'),
    working('uncordon', 'm1mac', 'supervisor'),
    working('drain', 'ryzen', 'talosctl'),
    working('down', 'ryzen', 'supervisor'),
  ],
  'the supervisor, and talos-tui with it': [
    working('install', 'intel', 'supervisor', 'terminal'),
    working('drain', 'm1mac', 'supervisor', 'talos-tui'),
    working('reboot', 'ryzen', 'supervisor', 'talos-tui'),
  ],
  'the supervisor, then talosctl with talos-tui': [
    working('pull', 'intel', 'supervisor'),
    working('reboot', 'intel', 'talosctl', 'talos-tui'),
    working('down', 'm1mac', 'talosctl', 'talos-tui'),
    working('services', 'ryzen', 'talosctl', 'talos-tui'),
  ],
  'talosctl late, and all three at once': [
    working('boot', 'intel', 'talosctl', 'talos-tui'),
    working('uncordon', 'm1mac', 'talosctl', 'talos-tui'),
    working('pull', 'ryzen', 'supervisor', 'talosctl', 'talos-tui'),
    working('boot', 'ryzen', 'supervisor', 'talos-tui'),
  ],
};

describe.concurrent('a three-node upgrade resumes after being killed at auxiliary steps', () => {
  it.each(Object.entries(runs))('%s', { timeout: 900_000 }, (_, blows) => endsWell(blows));
});
