import { expect, it } from 'vitest';
import { selectProblems } from '../../source/state/problems.ts';
import type { RunnerCall } from '../../source/talosctl/runner.ts';
import { openWatchedCluster } from '../helpers/watched-faults.ts';

const minute = 60_000;
const intel = '192.168.1.102';

type Lab = Awaited<ReturnType<typeof openWatchedCluster>>;

const isListed = ({ store }: Lab): boolean =>
  selectProblems(store.getState()).some(({ finding }) => finding?.name === 'network-card');

/** Adds to what talosctl prints for intel. */
function addOutput({ intercept, runner }: Lab, getOutput: (call: RunnerCall) => string): void {
  intercept((call) => {
    if (!call.nodes.includes(intel)) return null;
    return runner.run(call).then((result) => ({ ...result, stdout: result.stdout + getOutput(call) }));
  });
}

function formatResource(type: string, id: string, spec: object): string {
  const metadata = { namespace: 'network', type: `${type}.net.talos.dev`, id, version: 1, phase: 'running' };
  return `${JSON.stringify({ metadata, node: intel, spec }, null, 4)}\n`;
}

/** Gives intel a second card, which has an address and no signal. */
function addUnpluggedCard(lab: Lab) {
  const card = { isPlugged: false };
  addOutput(lab, ({ command }) => {
    const operationalState = card.isPlugged ? 'up' : 'down';
    const link = { index: 9, type: 'ether', kind: '', linkState: card.isPlugged, operationalState };
    const address = { address: '10.6.0.22/24', linkName: 'eth9', family: 'inet4', scope: 'global' };
    if (command.includes('links')) return formatResource('LinkStatuses', 'eth9', link);
    return command.includes('addresses') ? formatResource('AddressStatuses', 'eth9/10.6.0.22/24', address) : '';
  });
  // A routine round reads the addresses only after a change of the configuration.
  lab.engine.feed.refresh();
  return card;
}

/** Returns a function that makes intel's card hang for some seconds, until its driver resets it. */
function addHangingCard(lab: Lab): () => void {
  const lines: string[] = [];
  addOutput(lab, ({ command }) => (command[0] === 'dmesg' || command[1] === 'kernel' ? lines.join('') : ''));
  const log = (secondsAgo: number, text: string) => {
    const time = new Date(Date.now() - secondsAgo * 1000).toISOString();
    lines.push(`${intel}: kern:     err: [${time}]: e1000e 0000:00:1f.6 eno1: ${text}\n`);
  };
  return () => {
    log(4, 'Detected Hardware Unit Hang:');
    log(2, 'Detected Hardware Unit Hang:');
    log(0, 'Reset adapter unexpectedly');
  };
}

/** Returns each change of the list from now on: true when the card appears, and false when it goes. */
function recordChanges(lab: Lab): readonly boolean[] {
  const changes: boolean[] = [];
  lab.store.subscribe(() => {
    if (isListed(lab) !== (changes.at(-1) ?? false)) changes.push(isListed(lab));
  });
  return changes;
}

it.each([3, 12])('with %i nodes, ends a pulled cable about a minute after it is plugged in', async (nodeCount) => {
  const lab = await openWatchedCluster(nodeCount);
  const changes = recordChanges(lab);
  const card = addUnpluggedCard(lab);
  await lab.pass(12 * minute);
  expect(changes).toEqual([true]);
  card.isPlugged = true;
  await lab.pass(80_000);
  expect(changes).toEqual([true, false]);
});

it('ends a pulled cable within three minutes while another problem is open', async () => {
  const lab = await openWatchedCluster(3);
  const card = addUnpluggedCard(lab);
  lab.practice.applyFault({ name: 'disk-full', node: 'ryzen' });
  await lab.pass(12 * minute);
  expect(isListed(lab)).toBe(true);
  card.isPlugged = true;
  await lab.pass(3 * minute);
  expect(isListed(lab)).toBe(false);
});

it('lists a card that hung once until it has been quiet for ten minutes', async () => {
  const lab = await openWatchedCluster(3);
  const changes = recordChanges(lab);
  addHangingCard(lab)();
  await lab.pass(9 * minute);
  expect(changes).toEqual([true]);
  await lab.pass(4 * minute);
  expect(changes).toEqual([true, false]);
});

it('keeps a card listed once it has hung again, until it has been quiet for an hour', async () => {
  const lab = await openWatchedCluster(3);
  const changes = recordChanges(lab);
  const hang = addHangingCard(lab);
  for (let count = 0; count < 3; count += 1) {
    hang();
    await lab.pass(20 * minute);
  }
  await lab.pass(38 * minute);
  expect(changes).toEqual([true, false, true]);
  await lab.pass(5 * minute);
  expect(changes).toEqual([true, false, true, false]);
});
