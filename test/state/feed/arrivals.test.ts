import { expect, it, onTestFinished, vi } from 'vitest';
import { abortableDelay } from '../../../source/state/pause.ts';
import { addresses, standardPoll, startLab } from '../../helpers/feed-lab.ts';

it.each([0, 300, 1200])('reads each list once when the nodes first respond %i ms apart', async (gapMs) => {
  vi.useFakeTimers();
  const { runner, feed, state } = startLab({
    poll: standardPoll,
    async intercept({ command, nodes }, answer) {
      const turn = nodes.length > 1 ? 9 : addresses.map(String).indexOf(String(nodes));
      if (command[1] === 'machinestatus') await abortableDelay(turn * gapMs);
      return answer();
    },
  });
  onTestFinished(() => {
    feed.stop();
    vi.useRealTimers();
  });
  await vi.advanceTimersByTimeAsync(8000);
  expect(Object.keys(state().answeredAt)).toHaveLength(3);
  for (const command of ['get info', 'etcd members'])
    expect(runner.calls.filter(({ text }) => text.startsWith(command))).toHaveLength(1);
});
