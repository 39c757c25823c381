import { expect, it, vi } from 'vitest';
import { describeRunLeftovers } from '../../source/domain/run/preflight/leftovers.ts';
import { type AttendOptions, attendRun } from '../helpers/attended-run.ts';
import { passUntil } from '../helpers/handler-lab.ts';
import { createMovingCluster } from '../helpers/moving-cluster.ts';
import { markOf } from '../helpers/run-stage.ts';

type Run = Awaited<ReturnType<typeof attendRun>>;

const upgrade = (names = ['intel'], options: AttendOptions = {}) =>
  attendRun('upgrade', names, { talosctl: '1.13.9', ...options });

async function untilInstalling(run: Run): Promise<Run> {
  await run.until(() => run.started().length > 0 && run.output().includes(markOf('install') ?? ''));
  return run;
}

async function upgradeWithPods(options: AttendOptions = {}) {
  let run: Run | undefined;
  const cluster = createMovingCluster(
    { wiki: ['intel'], photos: ['m1mac'] },
    (name) => run?.getNode(name).cordoned ?? false,
  );
  run = await upgrade(['intel', 'm1mac'], { handlers: cluster.connect(), ...options });
  return { run, cluster };
}

it('installs and reboots with two commands after one confirmation, and reports both', async () => {
  const run = await upgrade();
  expect([await run.stop(), run.started()]).toEqual([
    ['ended', 'upgraded'],
    ['upgrade', 'reboot'],
  ]);
  expect(run.state().nodes[0]?.confirmations).toBe(1);
  await run.until(() => Boolean(run.progress()?.report));
  expect(run.progress()?.report).toMatch(/ upgrade --image \S+ --no-reboot.* reboot --progress plain(?! --drain)/s);
});

it('starts no reboot if another member dies during the installation, and finishes once that is back', async () => {
  const run = await untilInstalling(await upgrade());
  run.fault('node-refused:m1mac');
  expect([await run.stop(), run.started()]).toEqual([['failed', 'installed, not rebooted'], ['upgrade']]);
  expect(
    run
      .state()
      .reasons.map(({ text }) => text)
      .join(),
  ).toContain('m1mac');
  expect(run.progress()?.step?.reported.steps.find(({ name }) => name === 'reboot')?.state).toBe('waiting');
  run.lab.runner.clear('node-refused', run.getNode('m1mac').node.address);
  await vi.advanceTimersByTimeAsync(120_000);
  await run.choose('reboot');
  expect([await run.stop(), run.started()]).toEqual([
    ['ended', 'upgraded'],
    ['upgrade', 'reboot'],
  ]);
});

it('starts no reboot after a failed installation, and gives the pods back', async () => {
  const { run, cluster } = await upgradeWithPods({ faults: ['upgrade-install-fails:intel'] });
  expect([await run.stop(), run.started()]).toEqual([['failed', 'untouched', 'untouched'], ['upgrade']]);
  expect([run.state().reasons, run.getNode('intel').cordoned, cluster.listLeftovers()]).toEqual([[], false, []]);
});

it.each([0, 600_000])(
  'asks for the reboot if talos-tui is killed during the installation, and returns %i ms later',
  async (awayMs) => {
    const { run, cluster } = await upgradeWithPods();
    await untilInstalling(run);
    expect(describeRunLeftovers(run.state())[0]).toContain('does not reboot by itself; its next boot starts v1.13.3');
    run.kill();
    await vi.advanceTimersByTimeAsync(awayMs);
    await run.restart(cluster.connect());
    await run.until(({ phase }) => phase !== 'working' && phase !== 'checking');
    expect([run.state().phase, run.started()]).toEqual(['confirming', ['upgrade']]);
    expect(run.state().pendingConfirmation?.command.drainByRun).toBe('all');
    expect([await run.stop(), [...cluster.outages]]).toEqual([['ended', 'upgraded', 'upgraded'], []]);
  },
);

it('follows the reboot, and starts no second one, if talos-tui is killed during it', async () => {
  const run = await upgrade();
  await run.until(() => run.started().length === 2);
  await run.restart();
  expect([await run.stop(), run.started()]).toEqual([
    ['ended', 'upgraded'],
    ['upgrade', 'reboot'],
  ]);
});

it('starts no reboot after the user has ended talosctl', async () => {
  const run = await untilInstalling(await upgrade());
  await run.choose('end talosctl');
  expect([await run.stop(), run.started(), run.state().reasons]).toEqual([
    ['failed', 'installed, not rebooted'],
    ['upgrade'],
    [],
  ]);
});

it('starts no reboot after an abort, and says what the next boot starts', async () => {
  const { run } = await upgradeWithPods();
  await untilInstalling(run);
  await run.choose('abort');
  await run.until(() => Boolean(run.progress()?.report));
  await vi.advanceTimersByTimeAsync(120_000);
  expect([run.started(), run.getNode('intel').cordoned]).toEqual([['upgrade'], false]);
  expect(run.progress()?.report).toContain('its next boot starts v1.13.3');
});

it('installs beside the drain on the first node, and only after the pods have moved on the second', async () => {
  const { run, cluster } = await upgradeWithPods();
  await run.until(() => run.started().length === 1);
  expect(cluster.listNodesOf('wiki')).toContain('intel');
  await run.until(() => run.started().length === 3);
  expect(cluster.listNodesOf('photos')).toEqual([expect.stringMatching(/intel|ryzen/)]);
});

it('does not count a sleep of two hours against the node', async () => {
  const run = await untilInstalling(await upgrade());
  vi.setSystemTime(Date.now() + 7_200_000);
  expect(await run.stop()).toEqual(['ended', 'upgraded']);
});

it('goes on without a reboot of its own if somebody reboots the node while that question is open', async () => {
  const run = await untilInstalling(await upgrade());
  await run.restart();
  await run.until(({ phase }) => phase === 'confirming');
  run.kill();
  const [endpoint = '', node = ''] = ['ryzen', 'intel'].map((name) => run.getNode(name).node.address);
  await passUntil(
    run.lab.runner.supervise(['reboot', '-e', endpoint, '-n', node], null, () => {}, new AbortController().signal),
  );
  await run.restart();
  await run.until(({ nodes }) => nodes[0]?.condition === 'upgraded');
  await run.choose('watch');
  expect([await run.stop(), run.started()]).toEqual([['ended', 'upgraded'], ['upgrade']]);
});
