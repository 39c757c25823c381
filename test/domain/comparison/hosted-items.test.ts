import { expect, it } from 'vitest';
import type { HostedContainer, HostedMachine } from '../../../source/domain/cluster/nodes/hosted.ts';
import { readHostedContainers } from '../../../source/talosctl/parse/hosted.ts';
import { readHostedRecording } from '../../helpers/changing-talos.ts';
import { compareSources } from '../../helpers/inventory.ts';
import { readAt } from '../../helpers/nodes.ts';
import { ryzen } from './compare-lab.ts';

const [crasher, withoutImage, running] = readHostedContainers(readHostedRecording('containerstatus'));
const web = (like = running, more: Partial<HostedContainer> = {}) => ({
  hostedContainers: [{ ...(like ?? expect.unreachable()), name: 'web', changedAt: readAt - 5000, ...more }],
});
const firewall = (more: Partial<HostedMachine> = {}) => ({
  hostedMachines: [{ name: 'firewall', power: 'running', stage: 'ready', error: null, ...more }],
});
type Read = Parameters<typeof ryzen>[0];

const compare = (before: Read, after: Read, idleMachines: readonly string[] = [], isReconfigured = false): string =>
  compareSources({ ...ryzen(before), idleMachines }, { ...ryzen(after), idleMachines }, isReconfigured)
    .map(({ verdict, text }) => `${verdict}: ${text}`)
    .join();

it.each<[string, Read, Read, RegExp]>([
  ['a container that is back', web(), web(), /^$/],
  ['one that has done its job', web(), web(running, { state: 'succeeded' }), /^$/],
  ['one that needed a second start', web(), web(running, { restarts: 1 }), /^$/],
  ['one that was broken before', web(withoutImage), web(withoutImage), /^$/],
  ['one that was in a crash loop before', web(running, { restarts: 9 }), web(withoutImage), /^$/],
  ['one without its image', web(), web(withoutImage), /^settling: container web is not ready: failed to pull image/],
  ['one that Talos has given up', web(), web(crasher), /^worse: container web is not ready: task .* exit code 1$/],
  [
    'one in a crash loop',
    web(),
    web(running, { restarts: 3 }),
    /^settling: container web is not ready: keeps crashing$/,
  ],
  ['one that is gone', web(), { hostedContainers: [] }, /^settling: container web is missing$/],
  ['a machine that is back', firewall(), firewall(), /^$/],
  ['one that was off before', firewall({ power: 'stopped' }), firewall({ power: 'stopped' }), /^$/],
  [
    'one that does not start',
    firewall(),
    firewall({ power: 'stopped', stage: 'error', error: 'no disk' }),
    /^settling: virtual machine firewall is not ready: no disk$/,
  ],
])('compares %s', (_, before, after, expected) => {
  expect(compare(before, after)).toMatch(expected);
});

it('does not wait for a machine that was started by hand', () => {
  expect(compare(firewall(), firewall({ power: 'stopped' }), ['firewall'])).toBe('');
});

it('lets a new configuration stop a machine or remove a container', () => {
  expect(compare(web(), { hostedContainers: [] }, [], true)).toBe('fine: container web was removed');
  expect(compare(firewall(), firewall({ power: 'stopped' }), [], true)).toBe(
    'fine: virtual machine firewall was removed',
  );
});
