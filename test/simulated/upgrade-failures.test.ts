import { expect, it } from 'vitest';
import { hasRunSucceeded } from '../../source/domain/run/machine/transitions.ts';
import { selectEtcd } from '../../source/state/selectors.ts';
import { attendRun } from '../helpers/attended-run.ts';

it('recovers from a failed pull, a failed install and a blocked drain', async () => {
  const run = await attendRun('upgrade', ['intel'], { faults: ['upgrade-pull-fails:intel'] });
  for (const [kind, next] of [
    ['image', 'upgrade-install-fails:intel'],
    ['install', 'upgrade-drain-blocked:intel'],
  ] as const) {
    expect((await run.stop())[0]).toBe('failed');
    expect(run.progress()?.step?.reported.problems).toMatchObject([{ kind }]);
    run.lab.runner.clear();
    run.fault(next);
    await run.choose('retry');
  }
  await run.until(() => Boolean(run.progress()?.step?.reported.evictions.length));
  await run.choose('end talosctl');
  expect(await run.stop()).toEqual(['failed', 'installed, not rebooted']);
  await run.choose('reboot');
  expect(await run.stop()).toEqual(['failed', 'left cordoned']);
  await run.choose('uncordon');
  await run.until(hasRunSucceeded);
  expect(run.started()).toEqual(['upgrade', 'upgrade', 'upgrade', 'reboot']);
});

it('stops for a node that returns on the old version, and waits for one that never returns', async () => {
  const run = await attendRun('upgrade', ['intel', 'm1mac'], {
    faults: ['upgrade-rolls-back:intel', 'upgrade-never-comes-back:m1mac'],
  });
  expect(await run.stop()).toEqual(['failed', 'rolled back', 'untouched']);
  await run.choose('skip');
  await run.until(({ nodes }) => nodes[1]?.observation?.answers === false);
  await run.choose('end talosctl');
  await run.until(({ step }) => step?.end != null);
  await run.choose('abort');
  expect([run.state().outcome, run.started()]).toEqual(['aborted', ['upgrade', 'upgrade']]);
});

it('does not verify a node whose etcd member is lost during the reboot', async () => {
  const run = await attendRun('upgrade', ['intel'], { faults: ['upgrade-etcd-lost:intel'] });
  await run.awaitReason('its etcd member is gone');
  await run.choose('stop waiting');
  expect(await run.stop()).toEqual(['failed', 'not well']);
});

it('pauses if another node dies, and does not verify one that returns unhealthy', async () => {
  const run = await attendRun('upgrade', ['intel', 'ryzen'], { faults: ['upgrade-other-dies:m1mac'] });
  expect(await run.stop()).toEqual(['paused', 'upgraded', 'untouched']);
  expect(run.state().reasons.map(({ text }) => text)).toContainEqual(
    expect.stringContaining('m1mac stopped responding'),
  );
  run.lab.runner.clear();
  run.fault('upgrade-not-ready-after:ryzen');
  await run.until(() => selectEtcd(run.lab.state()).healthyVoters === 3);
  run.resume();
  await run.until(({ nodes, step }) => step?.end != null && nodes[1]?.observation?.version === 'v1.13.3');
  await run.awaitReason('service kubelet is not healthy');
  await run.choose('stop waiting');
  expect(await run.stop()).toEqual(['failed', 'upgraded', 'not well']);
});

it('completes if talosctl hangs with one node cordoned, and its output is cut off for the next', async () => {
  const run = await attendRun('upgrade', ['intel', 'm1mac'], {
    faults: ['upgrade-hangs:intel', 'upgrade-output-cut:m1mac'],
  });
  expect([await run.stop(), run.state().step?.end]).toEqual([['failed', 'left cordoned', 'untouched'], null]);
  await run.choose('end talosctl');
  await run.choose('uncordon');
  await run.until(hasRunSucceeded);
  expect(run.started()).toEqual(['upgrade', 'upgrade']);
});
