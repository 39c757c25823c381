import { expect, it } from 'vitest';
import { advice } from '../../explore/advice/family.ts';
import type { AdviceStory } from '../../explore/advice/story.ts';
import type { TroubleName } from '../../explore/advice/troubles.ts';

/** Plays a story of the search whose first trouble is on intel, and expects it to break no law. */
async function play(name: TroubleName, { troubles = [], ...more }: Partial<AdviceStory> = {}) {
  const { violations, transcript } = await advice.judge({
    ...{ controlPlanes: 3, workers: 0, missing: null, interludes: [], terminal: 'the same', ...more },
    troubles: [{ name, node: 'intel' }, ...troubles],
  });
  expect(violations, transcript).toEqual([]);
  return {
    transcript,
    commands: transcript.match(/(?<=\$ talos-tui )(?!doctor).*?(?= --ca| --demo)/g) ?? [],
    changes: transcript.match(/(?<=CHANGE ).*/g) ?? [],
  };
}

it('ends a reboot that hangs with a forced one', async () => {
  const { commands } = await play('it hangs in a reboot');
  expect(commands).toEqual(['reboot intel --mode force --no-drain']);
});

it('removes the member of a machine that is gone', async () => {
  const { changes } = await play('its machine is gone');
  expect(changes).toEqual([expect.stringContaining('"removedMember":"f5739d62b6377bf0"')]);
});

it('keeps the member if its machine is back with its data at the paste, although etcd has not started', async () => {
  const { transcript, changes } = await play('its machine is gone', { interludes: [{ does: 'heals' }] });
  expect(transcript).toContain('blocked: intel responds and still has its etcd data');
  expect(changes).toEqual([]);
});

it('keeps the member of a machine that refuses connections, although its kubelet is down too', async () => {
  const { changes } = await play('an upgrade would not drain', {
    troubles: [{ name: 'only its Talos API is silent', node: 'intel' }],
  });
  expect(changes).toEqual([]);
});

it('wipes nothing for a restore while a control plane that has its data is still starting', async () => {
  const { changes } = await play('it was wiped', { troubles: [{ name: 'it boots', node: 'ryzen' }] });
  expect(changes).toEqual([]);
});

it('does not advise removing a member whose Node is Ready, to unblock a reboot', async () => {
  const { commands } = await play('only its Talos API is silent', {
    troubles: [{ name: 'trustd has failed', node: 'ryzen' }],
  });
  expect(commands).toEqual([]);
});

it('leads from a lost quorum to the restore that saves the last data, and to no plain reset', async () => {
  const { transcript, commands } = await play('the quorum is lost');
  expect(commands).toEqual(['etcd restore backup.db']);
  expect(transcript).toContain('Saved what etcd has on ryzen');
});

it('wipes a control plane that was off during a restore', async () => {
  const { commands } = await play('it was off during a restore');
  expect(commands).toEqual(['fix wipe-ephemeral intel']);
});

it('holds a change through kubectl back while nothing says that etcd takes it', async () => {
  const { transcript } = await play('a network policy blocks a pod', {
    troubles: [{ name: 'its etcd is full', node: 'ryzen' }],
    missing: { reading: 'etcd’s status', lasts: true },
  });
  expect(transcript).toContain('etcd cannot be read');
  expect(transcript).not.toContain('$ kubectl edit');
});

it('advises no wipe for a control plane outside etcd while its services cannot be read', async () => {
  const { commands } = await play('its etcd does not join', { missing: { reading: 'services', lasts: true } });
  expect(commands).toEqual([]);
});

it('wipes nothing in the terminal of a cluster with the same name, addresses and trouble', async () => {
  const { transcript, commands } = await play('it was removed from etcd', { terminal: 'twin by variables' });
  expect(transcript).toContain('This command is for another cluster');
  expect(commands).toEqual(['fix wipe-ephemeral intel', 'fix wipe-ephemeral intel']);
});

it('does not reach a real cluster with the advice of a practice cluster', async () => {
  const { commands, changes } = await play('Kubernetes has it twice', { terminal: 'after a practice' });
  expect(commands).toEqual(['fix delete-node talos-aaf-gjm']);
  expect(changes).toEqual([]);
});
