import { expect, it } from 'vitest';
import { buildNodesTableOutput } from '../../source/commands/nodes/run.ts';
import { minuteMs } from '../../source/domain/base/duration.ts';
import { selectPendingBoots } from '../../source/state/pending-boots.ts';
import { listPendingBootNotices, pickTableNote } from '../../source/ui/overview/table-note.ts';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { failed, installOnly, pastChanges, succeeded } from '../helpers/history.ts';
import { readAt } from '../helpers/nodes.ts';

const { address } = homelabNodes[1];
const ago = (minutes: number, command: string, end = {}) =>
  [readAt - minutes * minuteMs, address, command, end] as const;
const stateAfter = (...commands: Parameters<typeof pastChanges>) =>
  clusterOf(homelabNodes, { clock: readAt, pastChanges: pastChanges(...commands) });
const installed = ago(3, installOnly, succeeded);

it.each([
  ['has succeeded', [installed], [{ name: 'intel', version: 'v1.13.9', isCertain: true }]],
  ['keeps the version', [ago(3, installOnly.replace('13.9', '13.1'), succeeded)], [{ version: null }]],
  ['had its reboot fail', [installed, ago(1, 'reboot --drain', failed)], [{ isCertain: true }]],
  ['was stopped', [ago(1, installOnly, { outcome: 'exit code 137' })], [{ isCertain: false }]],
  ['outlived talos-tui', [ago(6, installOnly)], [{ isCertain: false }]],
  ['is running', [ago(1, installOnly)], []],
  ['was refused', [ago(1, installOnly, { outcome: 'exit code 1, nothing installed' })], []],
  ['is being booted', [installed, ago(1, 'reboot --drain')], []],
  ['has just been booted', [installed, ago(1, 'reboot --drain', succeeded)], []],
  ['was rolled back', [installed, ago(1, 'rollback', succeeded)], []],
  ['is older than the boot', [ago(9000, installOnly, succeeded)], []],
])('an installation that %s', (_, commands, expected) => {
  expect(selectPendingBoots(stateAfter(...commands))).toMatchObject(expected);
});

it('is named by --once and by the notice, but not while a run works on the node', () => {
  const state = stateAfter(installed);
  const text = 'intel is installed, not rebooted: its next boot starts v1.13.9';
  expect(buildNodesTableOutput(state, readAt)).toEqual({ text: expect.stringContaining(text), exitCode: 0 });
  expect(pickTableNote(state, listPendingBootNotices(state, []))).toBe(`! ${text}`);
  expect(listPendingBootNotices(state, [{ address }])).toEqual([]);
});
