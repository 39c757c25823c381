import { expect, it } from 'vitest';
import { readHostedContainers, readHostedMachines } from '../../../source/talosctl/parse/hosted.ts';
import { readHostedRecording } from '../../helpers/changing-talos.ts';

it('reads a container that has failed, one without its image, and one that runs', () => {
  const [crasher, withoutImage, web] = readHostedContainers(readHostedRecording('containerstatus'));
  expect(crasher).toEqual({
    name: 'crasher',
    state: 'failed',
    health: 'degraded',
    image: 'sha256:a51aa611fcda6916cd25204b4b22558eeb71efa8cf70143177f488b322c3faf9',
    pid: null,
    exitCode: 1,
    restarts: 1,
    error: 'task "crasher-1" failed: exit code 1',
    lastLog: ['starting', 'fatal: open /data/app.db: no such file or directory'],
    waitingFor: [],
    changedAt: Date.parse('2027-01-09T13:09:41Z'),
  });
  expect(withoutImage).toMatchObject({
    state: 'backoff',
    error: expect.stringMatching(/^failed to pull image .* not found$/),
  });
  expect(web).toMatchObject({ name: 'web', state: 'running', health: 'healthy', pid: 1264, error: null, lastLog: [] });
});

it('takes escapes and secrets out of what a container wrote', () => {
  const spec = {
    state: 'failed',
    health: 'degraded',
    errorLastLog: '\u001b[31mlogin failed\npassword=hunter2hunter2\n',
  };
  const [container] = readHostedContainers([{ metadata: { id: 'db', version: 1 }, spec }]);
  expect(container?.lastLog[0]).toBe('login failed');
  expect(JSON.stringify(container)).not.toContain('hunter2');
});

it('reads the power and the stage of virtual machines', () => {
  expect(readHostedMachines(readHostedRecording('virtualmachinestatus'))).toEqual([
    { name: 'firewall', power: 'running', stage: 'ready', error: null, changedAt: Date.parse('2027-01-09T18:04:51Z') },
    {
      name: 'nas',
      power: 'stopped',
      stage: 'error',
      error: 'disk "system" is not ready',
      changedAt: Date.parse('2027-01-09T18:04:52Z'),
    },
  ]);
});
