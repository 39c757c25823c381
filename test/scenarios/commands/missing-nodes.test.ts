import { describe, expect, it } from 'vitest';
import { openLabWithKubernetes } from '../../helpers/lab.ts';

const commands = ['services', 'disks', 'extensions', 'addresses', 'timeline', 'logs -s kubelet --tail 1'];

describe.each(commands)('%s', (line) => {
  const words = line.split(' ');

  it('fails and says why if Kubernetes cannot list the nodes, unless they are named', async () => {
    const lab = await openLabWithKubernetes();
    expect((await lab.run(...words)).exitCode).toBe(0);
    lab.fault('api-down');
    const all = await lab.run(...words);
    const json = await lab.run(...words, '--json');
    const named = await lab.run(...words, '--nodes', 'ryzen');
    const doubt = { exitCode: 1, stderr: expect.stringContaining('nodes may be missing: the Kubernetes nodes') };
    expect([all, json]).toMatchObject([doubt, doubt]);
    if (words[0] !== 'logs') expect(JSON.parse(json.stdout).incomplete).toContain('the Kubernetes nodes');
    expect(named).toMatchObject({ exitCode: 0, stderr: expect.not.stringContaining('missing') });
  });

  it('needs no Kubernetes with the role os:reader', async () => {
    const lab = await openLabWithKubernetes({ faults: ['role-reader', 'api-down'] });
    expect(await lab.run(...words)).toMatchObject({ exitCode: 0, stderr: expect.not.stringContaining('missing') });
  });
});

it.each([...commands, 'etcd', 'etcd members', 'etcd alarms'])('%s names a silent node, and fails', async (line) => {
  const lab = await openLabWithKubernetes({ faults: ['node-down:intel'] });
  for (const flags of [[], ['--json']]) {
    const { stdout, stderr, exitCode } = await lab.run(...line.split(' '), ...flags);
    expect([exitCode, stdout + stderr]).toEqual([1, expect.stringMatching(/intel.*(?:no route|not respond)/s)]);
  }
});
