import { expect, it } from 'vitest';
import { lasting, play } from './play-story.ts';

// Stories that the search has found, in which a run waits for longer than it should. See docs/dev/tests.md.

it('stops for an installation whose talosctl prints nothing', async () => {
  const { transcript } = await play({
    ...{ controlPlanes: 1, applications: [], talosctl: '1.13.9', user: 'aborts' },
    faults: [{ kind: 'lets every call hang', node: 'ryzen', time: [1, 'drain', 0], course: 'passes', seconds: 16 }],
  });
  expect(transcript).toMatch(/is installing .*for longer than usual.*Stopped: /s);
});

it.each(['Linux', 'macOS'] as const)('blames a sleep on %s, not the new image, if it outlasts a trial', async (on) => {
  const { transcript } = await play({
    ...{ applications: [], task: 'Kubernetes upgrade', user: 'aborts' },
    whims: [{ does: 'sleeps', time: [1, 'start', 15], seconds: 900, on }],
  });
  expect(transcript).toContain('asleep during the trial');
  expect(transcript).not.toContain('Fix the cause');
});

it('does not call a node verified, or mark it as failed, if the run was ended just after it came back', async () => {
  const { transcript } = await play({
    ...{ output: 'screen', leftOut: ['ryzen', 'm1mac'] },
    whims: [
      { does: 'stop waiting', time: [1, 'verification', 0] },
      { does: 'abort', time: [1, 'stop', 40] },
    ],
  });
  expect(transcript).toMatch(/Ended early: .*\n.*\n.* NODE .*\n.* intel +upgraded /);
});

it('pauses between its checks while something blocks keeping a new image', async () => {
  const { record } = await play({
    ...{ applications: [], task: 'Kubernetes upgrade', user: 'aborts' },
    faults: [lasting('becomes an etcd learner', 'intel', [1, 'question', 2])],
  });
  const times = record.events.flatMap(({ at, event }) => (event.type === 'checked' && event.blocked[0] ? at : []));
  expect(times.length).toBeGreaterThan(5);
  expect(Math.min(...times.slice(1).map((at, index) => at - Number(times[index])))).toBeGreaterThan(2000);
});

it('counts a node that is back, although its talosctl still waits for a dead endpoint', async () => {
  const { record } = await play({
    ...{ output: 'screen', step: 'from 1.13', talosctl: '1.14.9', leftOut: ['m1mac'], user: 'aborts' },
    ...{ slowPart: 'reboots', lateNode: 'ryzen', hangsUp: true, patienceS: 8 },
    faults: [lasting('dies while another reboots', 'ryzen')],
    whims: [{ does: 'quits', time: [1, 'reboot', 0] }],
  });
  const waiting = record.moments.filter(({ run, talosctlPids }) => run?.phase === 'working' && talosctlPids[0]);
  expect(waiting.at(-1)?.page.lines[0]).toMatch(/nodes 2\/3.*etcd 2\/3/);
});
