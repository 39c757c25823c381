import { expect, it } from 'vitest';
import type { RunView } from '../../../source/state/run/run-view.ts';
import { formatRunExitSummary } from '../../../source/ui/run/notices.ts';
import { exit, unchanged, upgraded } from '../../domain/run/run-lab.ts';
import { progressOf } from '../../helpers/runs.ts';
import { ranTo, runViews, toQuestion } from './phases.ts';

const said = (view: RunView): readonly string[] => formatRunExitSummary(view)?.split('\n') ?? [];

it('lists the remaining clean-up and the report path for an ended run', () => {
  const state = ranTo((run) => {
    toQuestion(run);
    run.confirm();
    run.end(exit(1), 'yes');
    run.see({ ...unchanged, cordoned: true });
    run.choose('abort');
  });
  const alsoLeft = ['worker-1 is cordoned, not by this run: kubectl uncordon worker-1'];
  expect(said({ kind: 'ours', run: progressOf(state, { report: '# Report', alsoLeft }) })).toEqual([
    'Upgrade of homelab: v1.13.1 → v1.13.3, ended early: 0 of 3 nodes upgraded',
    'm1mac: installed, not rebooted',
    'not upgraded: intel, ryzen',
    'left: m1mac boots the new system at its next boot',
    'left: m1mac stays cordoned: kubectl uncordon m1mac',
    'left: worker-1 is cordoned, not by this run: kubectl uncordon worker-1',
    'report: /home/ada/.local/state/talos-tui/runs/2026-11-23T0420-homelab.md',
  ]);
});

it('lists the remaining nodes of an unfinished run, and how to resume it', () => {
  const between = ranTo((run) => {
    toQuestion(run);
    run.confirm();
    run.end(exit(0), 'yes');
    run.see(upgraded);
  });
  expect(said({ kind: 'ours', run: progressOf(between) })).toEqual([
    'No node is in progress, and none goes down on its own.',
    'not upgraded: intel, ryzen',
    '`talos-tui upgrade` resumes the run, and asks again before every node.',
  ]);
  expect(said(runViews.working)[0]).toMatch(/^talosctl upgrade of intel/);
});

it('prints nothing if this session owns no run', () => {
  expect([runViews.none, runViews.theirs, runViews.looking].map(formatRunExitSummary)).toEqual([null, null, null]);
});
