import { afterEach, expect, it } from 'vitest';
import { getLastValue } from '../../../source/domain/base/loaded.ts';
import type { AbandonedRun, UnfinishedRun } from '../../../source/domain/problems/unfinished-run.ts';
import { selectClusterAnswer } from '../../../source/state/cluster-answer.ts';
import { selectClusterVerdict, selectProblems } from '../../../source/state/problems.ts';
import { renderApp } from '../../helpers/app.tsx';
import { clusterOf } from '../../helpers/cluster.ts';
import { failingContact, homelabNode, readAt } from '../../helpers/nodes.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';

afterEach(unmountAllFrames);

const small = { columns: 80, rows: 24 };
const { address, facts } = homelabNode('intel');
const cordoned = homelabNode('intel', {
  kubernetes: { ...(getLastValue(facts.kubernetes) ?? expect.unreachable()), cordoned: true },
});
const task = 'an upgrade of homelab to v1.13.9';
const installation = { address, fromVersion: 'v1.13.1', toVersion: 'v1.13.9', at: readAt, isCertain: true };
const run: AbandonedRun = {
  kind: 'abandoned',
  task,
  since: readAt,
  addresses: [address],
  drained: [address],
  installation,
  runningCommand: null,
};
const stateWith = (unfinishedRun?: UnfinishedRun, intel = cordoned, m1mac = homelabNode('m1mac')) =>
  clusterOf([homelabNode('ryzen'), intel, m1mac], { unfinishedRun });

it('shows an unfinished run with its cordon, next boot and key, until it ends', async () => {
  const app = await renderApp(stateWith(run), small);
  expect(app.lastFrame()).toContain('▲ An upgrade of homelab to v1.13.9 is unfinished.');
  expect(app.lastFrame()).toContain('intel is cordoned, and its next boot starts v1.13.9');
  expect(app.lastFrame()).toContain('u open the run');
  app.show(stateWith());
  await app.waitFor('worth a look');
  expect(app.lastFrame()).not.toContain('unfinished');
});

it('keeps the run in sight beside a worse problem', async () => {
  const app = await renderApp(
    stateWith(run, cordoned, homelabNode('m1mac', {}, { contact: failingContact(2) })),
    small,
  );
  expect(app.lastFrame()).toMatch(/not responding.*is unfinished.*intel is cordoned.*u open the run/s);
});

it.each([
  ['was uncordoned', stateWith(run, homelabNode('intel')), 'intel: its next boot starts v1.13.9'],
  ['has the cordon of the user', stateWith({ ...run, drained: [] }), 'intel: its next boot starts v1.13.9'],
  ['has rebooted', stateWith({ ...run, installation: { ...installation, at: 0 } }), 'intel is cordoned'],
])('names only what the run has left if the node %s', (_, state, leftover) => {
  expect(selectProblems(state)).toMatchObject([{ subject: { leftovers: [leftover] } }]);
  expect(selectClusterVerdict(state).health).toBe('healthy');
});

it('raises no alarm for a run that another talos-tui drives', async () => {
  const state = stateWith({ kind: 'driven', isStopped: false, task });
  expect(selectProblems(state)).toEqual([]);
  expect((await renderApp(state, small)).lastFrame()).toContain(`another talos-tui runs ${task}; u shows it`);
});

it.each([
  ['is healthy', 'there you can uncordon intel', cordoned],
  ['is down', 'asks before it goes on', { ...cordoned, contact: failingContact(2) }],
])('if the node that the run keeps cordoned %s, it offers "%s"', async (_, choice, intel) => {
  const app = await renderApp(stateWith({ ...run, heldCordon: address }, intel), small);
  expect(app.lastFrame()).toContain(choice);
});

it.each(['own', 'driven'] as const)(
  'does not call everything healthy while a run of the kind "%s" has stopped',
  (kind) => {
    const getText = (isStopped: boolean) => selectClusterAnswer(stateWith({ kind, isStopped, task })).text;
    expect(getText(true)).toBe('An upgrade of homelab to v1.13.9 has stopped.');
    expect(getText(false)).toContain('healthy');
  },
);
