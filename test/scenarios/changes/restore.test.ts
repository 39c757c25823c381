import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { expect, it } from 'vitest';
import { createNewestScenario } from '../../../source/simulator/cluster/clusters.ts';
import { createHomelabScenario } from '../../../source/simulator/cluster/scenario.ts';
import { buildSnapshotFile } from '../../../source/simulator/etcd/etcd-data.ts';
import { parseFault } from '../../../source/simulator/practice/practice.ts';
import { getPracticePaths } from '../../../source/simulator/practice/practice-folder.ts';
import { answerPlainly } from '../../helpers/answer-plainly.ts';
import { createCurrentCluster } from '../../helpers/current-cluster.ts';
import { openLab, openLabWithKubernetes } from '../../helpers/lab.ts';
import { scenarioStart } from '../../helpers/simulation/computer.ts';

const cordonOf = ({ hostname, kubernetes }: { hostname: string; kubernetes: { cordoned: boolean } }) => [
  hostname,
  kubernetes.cordoned,
];

it('restores an encrypted snapshot on Talos 1.14 exactly once, even if talos-tui is killed midway', async () => {
  const lab = openLab({ faults: ['cordoned:intel'], scenario: createCurrentCluster() });
  const key = await generateX25519Identity();
  writeFileSync(path.join(lab.sandbox.workingDirectory, 'key.txt'), `# created: today\n${key}\n`);
  const recipient = await identityToRecipient(key);
  const saved = await lab.run('etcd', 'snapshot', 'backups/', '--age-recipient', recipient, '--json');
  const { snapshot } = JSON.parse(saved.stdout);
  // What is changed later is lost.
  lab.practice.clearFaults(parseFault('cordoned:intel'));
  lab.fault('cordoned:m1mac', 'quorum-lost');
  const args = ['etcd', 'restore', snapshot.path, '--age-identity', 'key.txt'];

  const dryRun = await lab.run(...args, '--dry-run');
  expect(dryRun.stdout).toMatch(/^ {2}talos-tui etcd restore \/\S+\.age --age-identity \/\S+\/key\.txt /m);
  expect(dryRun.stdout).not.toMatch(/talosctl (reset|bootstrap)/);

  const first = lab.view({ args });
  await first.waitFor(/Saved what etcd has on ryzen, revision 1201/);
  await answerPlainly(
    first,
    /Type 1 to restore the newest data, or "mine" to restore your snapshot/,
    'mine',
    /Type ryzen to wipe/,
  );
  await answerPlainly(first, /Type ryzen to wipe EPHEMERAL/, 'ryzen', /etcd data is wiped/);
  first.kill('SIGKILL');

  const { restore } = JSON.parse((await lab.run(...args, '--json')).stdout);
  expect(restore).toMatchObject({ step: 'recover', snapshot: { isEncrypted: true, revision: 1199 } });
  expect(restore.commands).toEqual([
    expect.stringMatching(/^age --decrypt -i key\.txt -o etcd-\S+\.db \/\S+\.db\.age$/),
    expect.stringMatching(/talosctl bootstrap --recover-from=etcd-\S+\.db /),
  ]);

  const second = lab.view({ args });
  await answerPlainly(second, /Type ryzen to restore etcd/, 'ryzen', /etcd is running and healthy/);
  second.kill('SIGKILL');
  // What talosctl was given.
  const snapshots = path.join(lab.sandbox.environment.XDG_STATE_HOME ?? '', 'talos-tui', 'snapshots');
  const name = readdirSync(snapshots).find((file) => file.endsWith('.decrypted')) ?? '';
  const decrypted = path.join(snapshots, name);
  expect(readFileSync(decrypted)).toHaveLength(snapshot.decrypted.bytes);

  const third = lab.view({ args });
  await third.waitFor(/etcd is restored, and all control planes that respond are members/);
  expect((await third.waitForExit()).exitCode).toBe(0);
  expect(existsSync(decrypted)).toBe(false);
  const happened = readFileSync(getPracticePaths(lab.practice.directory).actions, 'utf8');
  expect([happened.match(/"wiped"/g), happened.match(/"restored"/g)]).toEqual([['"wiped"'], ['"restored"']]);

  expect(JSON.parse((await lab.run('nodes', '--json')).stdout).nodes.map(cordonOf)).toEqual([
    ['ryzen', false],
    ['intel', true],
    ['m1mac', false],
  ]);
});

async function wipeOnNewestTalos(...faults: string[]) {
  const lab = openLab({ scenario: createNewestScenario(Date.now()) });
  const { snapshot } = JSON.parse((await lab.run('etcd', 'snapshot', 'backups/', '--json')).stdout);
  lab.fault('quorum-lost', ...faults);
  const args = ['etcd', 'restore', snapshot.path];
  const terminal = lab.view({ args });
  await terminal.waitFor(/Type ryzen to wipe/);
  await answerPlainly(terminal, /Type ryzen to wipe/, 'ryzen', /the node is restarting/);
  return { lab, terminal, args };
}

it('restores on Talos 1.15, which lists no etcd service after the wipe', async () => {
  const { lab, terminal } = await wipeOnNewestTalos();
  await answerPlainly(terminal, /Type ryzen to restore etcd/, 'ryzen', /etcd is running and healthy/);
  await terminal.waitFor(/etcd is restored, and all control planes that respond are members/);
  expect((await terminal.waitForExit()).exitCode).toBe(0);
  expect(lab.talosctl.calls().filter((call) => call.startsWith('reset '))).toHaveLength(1);
});

it('names a failed restore on Talos 1.15 at once, and tries again without another wipe', async () => {
  const { lab, terminal, args } = await wipeOnNewestTalos('restore-fails:ryzen');
  await answerPlainly(terminal, /Type ryzen to restore etcd/, 'ryzen', /no space left on device/);
  expect((await terminal.waitForExit()).exitCode).toBe(1);

  const second = lab.view({ args });
  await answerPlainly(second, /Type ryzen to restore etcd/, 'ryzen', /etcd is running and healthy/);
  expect(lab.talosctl.calls().filter((call) => call.startsWith('reset '))).toHaveLength(1);
});

it('confirms the wipes of several control planes together, and shows each again before it runs', async () => {
  const { nodes } = createHomelabScenario(scenarioStart);
  const more = nodes.slice(1).map((node, index) => ({
    ...node,
    address: `192.168.1.11${index}`,
    hostname: `spare-${index}`,
    etcdMemberId: `a00000000000000${index}`,
    nodeId: `identityOfSpare${index}`,
  }));
  const dead = ['m1mac', 'spare-0', 'spare-1'];
  const lab = openLab({ scenario: { nodes: [...nodes, ...more] } });
  const { snapshot } = JSON.parse((await lab.run('etcd', 'snapshot', 'backups/', '--json')).stdout);
  lab.fault(...dead.map((name) => `node-down:${name}`));
  const listResets = () => lab.talosctl.calls().filter((call) => call.startsWith('reset '));

  const terminal = lab.view({ args: ['etcd', 'restore', snapshot.path] });
  await answerPlainly(terminal, /Type m1mac to continue/, 'm1mac', /Type spare-0/);
  await answerPlainly(terminal, /Type spare-0 to continue/, 'spare-0', /Type spare-1/);
  await answerPlainly(terminal, /Type spare-1 to continue/, 'spare-1', /Type homelab to wipe etcd on ryzen, intel/);
  expect(terminal.text().match(/talosctl reset /g)).toHaveLength(2);
  expect(listResets()).toEqual([]);

  await answerPlainly(terminal, /Type homelab to wipe/, 'homelab', /Type ryzen to restore etcd/);
  expect(terminal.text().match(/talosctl reset /g)).toHaveLength(4);
  expect(listResets()).toEqual([
    expect.stringContaining(' -n 192.168.1.101 '),
    expect.stringContaining(' -n 192.168.1.102 '),
  ]);
});

it('advises a checked wipe for a control plane that returns with old data, and ends once that is pasted', async () => {
  const lab = await openLabWithKubernetes();
  const { snapshot } = JSON.parse((await lab.run('etcd', 'snapshot', 'backups/', '--json')).stdout);
  lab.fault('node-down:intel', 'node-down:m1mac');
  const restore = lab.view({ args: ['etcd', 'restore', snapshot.path] });
  await answerPlainly(restore, /Type intel to continue/, 'intel', /Type m1mac/);
  await answerPlainly(restore, /Type m1mac to continue/, 'm1mac', /Type ryzen to wipe|"mine"/);
  await answerPlainly(restore, /Type ryzen to wipe/, 'ryzen', /Type ryzen to restore etcd/);
  await answerPlainly(restore, /Type ryzen to restore etcd/, 'ryzen', /etcd is running and healthy/);
  lab.practice.clearFaults(parseFault('node-down:intel'));
  await restore.waitFor(/talos-tui fix wipe-ephemeral intel /, { timeoutMs: 5 * 60_000 });

  const wipe = await lab.run('fix', 'wipe-ephemeral', 'intel', '--yes', 'intel');
  expect(wipe.stdout).toContain('intel: verified');
  await restore.waitFor(/etcd is restored, and all control planes that respond are members/, { timeoutMs: 5 * 60_000 });
});

it('before wiping, confirms abandoning an unreachable control plane and reports unsaved data', async () => {
  const lab = openLab({ faults: ['quorum-lost', 'node-down:m1mac', 'snapshot-fails:ryzen'] });
  const backup = buildSnapshotFile({ ...{ at: 0, revision: 1, cordoned: [], deleted: [] }, hostnames: [] });
  writeFileSync(path.join(lab.sandbox.workingDirectory, 'backup.db'), backup);
  const terminal = lab.view({ args: ['etcd', 'restore', 'backup.db'] });
  await terminal.waitFor(/m1mac .*is not responding\.\s+First try to start it again/);
  const wipePattern = /Type ryzen to wipe/;
  expect(terminal.text()).not.toMatch(wipePattern);
  await answerPlainly(terminal, /Type m1mac to continue without it/, 'm1mac', wipePattern);
  expect(terminal.text()).toContain('Nothing could be saved on ryzen');
  expect(terminal.text()).toContain('nothing of its data was saved');
  expect(lab.talosctl.calls().filter((call) => / (reset|bootstrap) /.test(call))).toEqual([]);
  terminal.write('\x03');
  expect((await terminal.waitForExit()).exitCode).toBe(130);
});
