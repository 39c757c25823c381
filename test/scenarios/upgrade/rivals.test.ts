import { expect, it } from 'vitest';
import { playRivalStory } from '../../explore/rivals/play.ts';
import { judgeRivalStory } from '../../explore/rivals/rules.ts';
import type { RivalStory, SecondUser, Wish } from '../../explore/rivals/story.ts';
import { formatRivalTranscript } from '../../explore/rivals/transcript.ts';

// Stories of the search in which somebody else changes the cluster during a run. See docs/dev/tests.md.

const upgrade = (...nodes: readonly string[]): Wish => ({ does: 'upgrade', nodes, output: 'plain' });
const reboot = (node: string): Wish => ({ does: 'reboot', nodes: [node], output: 'plain' });

const shortest: RivalStory = {
  ...{ controlPlanes: 3, workers: 0, step: 'within 1.14', talosctl: '1.14.9', isSlow: false },
  ...{ first: upgrade('intel'), rival: { by: 'tuppr' }, time: [0, 'start', 0], hesitatesS: 0, absence: null },
};

const bob = (wish: Wish, more: Partial<SecondUser> = {}): SecondUser => ({
  ...{ by: 'talos-tui', wish, computer: 'another computer', isPrepared: true, takesOver: false },
  ...more,
});

async function play(more: Partial<RivalStory>): Promise<string> {
  const record = await playRivalStory({ ...shortest, ...more });
  const { violations } = judgeRivalStory(record);
  const transcript = formatRivalTranscript(record, violations);
  expect(violations, transcript).toEqual([]);
  return transcript;
}

it('starts nothing if tuppr has begun its Job while the question was open', async () => {
  const transcript = await play({ isSlow: true, hesitatesS: 15 });
  expect(transcript).toContain('tuppr is upgrading intel; continue once it has finished');
});

it("does not blame the version for a rival's reboot, or upgrade a node that it has upgraded during the drain", async () => {
  const transcript = await play({
    ...{ first: upgrade('m1mac', 'intel'), rival: { by: 'talosctl' } },
    ...{ time: [1, 'reboot', 22], hesitatesS: 0 },
  });
  expect(transcript).toContain('m1mac has rebooted since its check');
});

it('starts no upgrade after a sleep in which a second talos-tui has reset a worker', async () => {
  const transcript = await play({
    ...{ workers: 1, step: 'within 1.13', talosctl: '1.13.3' },
    rival: bob({ does: 'reset', nodes: ['worker-001'], output: 'screen' }),
    absence: { kind: 'sleeps', seconds: 60, on: 'Linux' },
  });
  expect(transcript).toMatch(/alice answers intel.*Stopped: Talos is in maintenance mode on worker-001/s);
});

it('warns before it finishes an upgrade while a second talos-tui has a worker down', async () => {
  const transcript = await play({
    ...{ controlPlanes: 1, workers: 2, isSlow: true, first: reboot('worker-002'), time: [1, 'reboot', 1] },
    rival: bob(upgrade('ryzen'), { computer: 'another computer without Kubernetes' }),
  });
  expect(transcript).toContain('worker-002 is rebooting, so two nodes would be down');
});

it('goes on to the upgrade that was asked for, after it has finished the reboot of a killed talos-tui', async () => {
  const transcript = await play({
    ...{ first: reboot('intel'), time: [1, 'drain', 0], absence: { kind: 'is killed', seconds: 100 } },
    rival: bob(upgrade('intel'), { computer: 'the same computer', isPrepared: false }),
  });
  expect(transcript).toContain('that run is over; now the nodes that you named');
});

it('lets another computer take over the Lease of a killed talos-tui, which later finishes its own run', async () => {
  const transcript = await play({
    ...{ time: [1, 'verification', 1], absence: { kind: 'is killed', seconds: 150 } },
    rival: bob(upgrade('m1mac'), { takesOver: true }),
  });
  expect(transcript).toMatch(/bob answers take over.*bob starts talosctl upgrade on m1mac/s);
});

it('releases the Lease of a killed talos-tui if the resumed run finds that its step never started', async () => {
  const transcript = await play({
    controlPlanes: 3,
    workers: 0,
    step: 'within 1.13',
    talosctl: '1.13.3',
    isSlow: false,
    first: { does: 'upgrade', nodes: ['intel', 'ryzen'], output: 'screen' },
    rival: {
      by: 'talos-tui',
      wish: { does: 'upgrade', nodes: ['intel', 'ryzen'], output: 'plain' },
      computer: 'another computer without Kubernetes',
      isPrepared: false,
      takesOver: false,
    },
    time: [1, 'drain', 0],
    hesitatesS: 20,
    absence: { kind: 'is killed', seconds: 200 },
  });
  expect(transcript).toMatch(/was killed.*alice releases the Lease.*exited before talosctl started/s);
});

it('names the holder of the Lease at a stop that its reboot has caused', async () => {
  const transcript = await play({
    ...{ workers: 1, time: [1, 'verification', 0] },
    rival: bob({ does: 'reset', nodes: ['worker-001'], output: 'screen' }),
  });
  expect(transcript).toMatch(/bob \|.*alice@\S+ is changing intel, and holds the cluster's lease/);
});

it('releases the Lease if a reboot ends at a stop while its talosctl only waits', async () => {
  const transcript = await play({
    ...{ workers: 1, step: 'within 1.13', talosctl: '1.13.9', first: reboot('ryzen'), rival: { by: 'talosctl' } },
    ...{ time: [1, 'reboot', 3], absence: { kind: 'sleeps', seconds: 200, on: 'macOS' } },
  });
  expect(transcript).toContain('talosctl reboot of ryzen is running and continues on its own');
  expect(transcript).toContain('alice releases the Lease');
});

it('says who is changing the node that blocks a plan', async () => {
  const transcript = await play({
    ...{ step: 'within 1.13', talosctl: '1.13.9', isSlow: true, first: reboot('m1mac'), time: [1, 'reboot', 3] },
    rival: bob({ does: 'upgrade', nodes: ['m1mac'], output: 'screen' }, { isPrepared: false }),
  });
  expect(transcript).toMatch(/bob .*Blocked: alice@\S+ is changing m1mac/);
});
