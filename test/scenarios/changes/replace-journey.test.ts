import { writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { createBareScenario } from '../../../source/simulator/bare/machines.ts';
import type { RecordedAction } from '../../../source/simulator/cluster/actions.ts';
import { startKubernetesApi } from '../../../source/simulator/kubernetes/kubernetes-api.ts';
import { appendAction, getPracticePaths } from '../../../source/simulator/practice/practice-folder.ts';
import { answerPlainly } from '../../helpers/answer-plainly.ts';
import { generateAll, openWorkbench } from '../../helpers/bare-machines.ts';
import { type Lab, openLab } from '../../helpers/lab.ts';
import { serveImageFactory } from '../../helpers/release-server.ts';
import { start } from '../../helpers/simulate.ts';

const hour = 3_600_000;
const ryzen = '192.168.1.101';
const intel = '192.168.1.102';
const m1mac = '192.168.1.103';

/** What was done to make a cluster of three machines an hour ago, and its talosconfig. */
async function deployed() {
  const bench = openWorkbench();
  await generateAll(bench, [ryzen, intel, m1mac]);
  for (const [address, name] of Object.entries({ [ryzen]: 'ryzen', [intel]: 'intel', [m1mac]: 'm1mac' })) {
    await bench.run(`apply-config --insecure -n ${address} -f ${name}.yaml`);
  }
  bench.pass(60);
  await bench.run(`bootstrap -n ${ryzen} -e ${ryzen}`);
  for (const what of ['endpoint', 'node']) await bench.run(`config ${what} ${ryzen} ${intel} ${m1mac}`);
  const later = Date.now() - hour - start;
  return {
    actions: bench.actions.map((action) => ({ ...action, at: action.at + later }) as RecordedAction),
    talosconfig: bench.files.get('talosconfig') ?? '',
  };
}

/** That cluster, with a dead control plane. A fourth machine waits for a configuration. */
async function labWithDeadPlane(): Promise<Lab> {
  const { actions, talosconfig } = await deployed();
  const scenario = createBareScenario(Date.now() - hour);
  // The fourth machine has no Talos on its disk.
  const bare = scenario.bare?.map((one) => (one.kind === 'halted' ? { ...one, kind: 'waiting' as const } : one));
  const lab = openLab({ scenario: { ...scenario, ...(bare && { bare }), hasVaryingLoad: true } });
  const { directory, talosconfigPath } = lab.practice;
  for (const action of actions) appendAction(directory, action);
  writeFileSync(getPracticePaths(directory).talosconfig, talosconfig);
  await startKubernetesApi(directory);
  lab.sandbox.configure({
    talosconfig: talosconfigPath,
    talosctl: { path: lab.talosctl.path },
    upgrade: { imageFactory: await serveImageFactory() },
  });
  lab.fault(`node-down:${m1mac}`);
  return lab;
}

describe('a dead control plane is replaced, and its successor votes in etcd', () => {
  it.each(['m1mac', 'spare'])('under the name %s', async (name) => {
    const lab = await labWithDeadPlane();
    const terminal = lab.view({ args: ['replace', 'm1mac'], columns: 120, rows: 40 });
    await answerPlainly(terminal, /Type m1mac to remove/, 'm1mac', /etcd has 2 members now/);
    await answerPlainly(terminal, /Type m1mac to delete/, 'm1mac', /Nothing is left of m1mac/);
    await answerPlainly(terminal, /address of the new machine/, '192.168.1.104', /↵ continue/);
    terminal.write('c');
    await terminal.waitFor(/role +control plane/);
    terminal.write(`j\r\x15${name}\r`);
    await terminal.waitFor(new RegExp(`192\\.168\\.1\\.104 +${name}`));
    terminal.write('c');
    await terminal.waitFor('↵ write the files');
    terminal.write('w');
    await terminal.waitFor(`${name} gets its configuration`);
    await terminal.waitFor('on it:');
    terminal.write(name);
    await terminal.waitFor(`on it: ${name}`);
    terminal.write('\r');
    await terminal.waitFor('part of the cluster');
    const members = await lab.run('etcd', 'members');
    expect(members.stdout).toMatch(/3 of 3 members healthy/);
    expect(members.stdout).toMatch(new RegExp(`${name} +member +192\\.168\\.1\\.104`));
    expect(lab.talosctl.calls().filter((call) => call.includes('bootstrap'))).toEqual([]);
  });
});
