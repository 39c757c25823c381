import { expect, it, vi } from 'vitest';
import { isCurrentNodeSilent } from '../../source/domain/run/page/contact.ts';
import { toLivePageInput } from '../../source/state/run/live-facts.ts';
import { attendRun } from '../helpers/attended-run.ts';

it('stops calling a busy node silent at its first response, and verifies it only after a full reading', async () => {
  const run = await attendRun('upgrade', ['intel']);
  const { lab } = run;
  const { address } = run.getNode('intel').node;
  const isSilent = () =>
    isCurrentNodeSilent(toLivePageInput(run.progress() ?? expect.unreachable(), lab.state(), run.survey()));
  lab.store.setState({ runNode: address });
  await run.until(({ nodes }) => nodes[0]?.observation?.answers === false);
  expect(isSilent()).toBe(true);
  expect(lab.state().nodes.byId[address]?.contact.state).toBe('failing');

  const idle = Promise.withResolvers<void>();
  let isBack = false;
  const runCall = lab.runner.run;
  lab.runner.run = (call) => {
    if (!call.command.join().includes('boot_id')) return runCall(call);
    isBack = true;
    return idle.promise.then(() => runCall(call));
  };
  await run.until(() => isBack);
  expect(isSilent()).toBe(false);
  await vi.advanceTimersByTimeAsync(25_000);
  expect(isSilent()).toBe(false);
  expect(run.state().nodes[0]?.state).toBe('working');
  idle.resolve();
  expect(await run.stop()).toEqual(['ended', 'upgraded']);
});
