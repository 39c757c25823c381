import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { getWorldAt } from '../../../source/simulator/cluster/world.ts';
import { getNodeConfigurationText } from '../../../source/simulator/machine/machine-configuration.ts';
import { isApiServerServing } from '../../../source/simulator/machine/static-pods.ts';
import { createActionReader, readScenario } from '../../../source/simulator/practice/practice-folder.ts';
import { answerPlainly } from '../../helpers/answer-plainly.ts';
import { eventually } from '../../helpers/computer.ts';
import { createCurrentCluster } from '../../helpers/current-cluster.ts';
import { killAll, openRunPractice, type RunPractice } from '../../helpers/run-practice.ts';

/** The nodes that got a configuration, with the mode. */
const applied = ({ talosctl }: RunPractice): readonly string[] =>
  talosctl
    .calls()
    .filter((call) => call.includes('apply-config') && !call.includes('--dry-run'))
    .map((call) => `${/ -n \S+\.(\d+)/.exec(call)?.[1]} ${/ --mode (\S+)/.exec(call)?.[1]}`);

/** Whose API servers were down together, in turn. From the cluster's own record. */
function outagesSince(begun: number, { practice: { directory } }: RunPractice): readonly string[] {
  const scenario = readScenario(directory);
  const actions = createActionReader(directory)();
  const moments = Array.from({ length: (Date.now() - begun) / 1000 }, (_, index) => {
    const world = getWorldAt(scenario, actions, begun + index * 1000);
    const down = world.nodes.filter((state) => !isApiServerServing(state, world));
    return down.map(({ hostname }) => hostname).join(' and ');
  });
  return moments.filter((names, index) => names !== '' && names !== moments[index - 1]);
}

it('upgrades all of Kubernetes on Talos 1.14: the API servers share a confirmation, and a killed run asks again', async () => {
  // The command is about the whole cluster, whatever the live view is limited to.
  const lab = await openRunPractice({ scenario: createCurrentCluster(), config: { nodes: ['192.168.1.101'] } });
  const plan = await lab.run('upgrade-k8s', '--to', '1.36', '--dry-run', '--json');
  expect(plan.exitCode).toBe(0);
  expect(JSON.parse(plan.stdout)).toMatchObject({
    verdict: 'ready',
    nodes: [{}, {}, {}],
    next: [expect.stringMatching(/^talos-tui upgrade-k8s --to v1\.36/)],
  });
  expect(applied(lab)).toEqual([]);

  const begun = Date.now();
  const terminal = lab.open(['upgrade-k8s', '--to', '1.35']);
  const question = /Type (\w+) to apply its new configuration/;
  await answerPlainly(terminal, /Type "start"/, 'start', question);
  await answerPlainly(terminal, question, 'intel', /step 1 of 12: intel is being/);
  await terminal.waitFor(/step 4 of 12: intel: waiting for confirmation/);
  expect(applied(lab)).toEqual(['102 try', '102 no-reboot', '103 try', '103 no-reboot', '101 try', '101 no-reboot']);
  expect(outagesSince(begun, lab)).toEqual(['intel', 'm1mac', 'ryzen']);
  terminal.kill('SIGKILL');

  const again = lab.open(['upgrade-k8s']);
  await again.waitFor(/Type intel to apply its new configuration/);
  expect(applied(lab)).toHaveLength(6);
  await answerPlainly(again, question, 'intel', /step 7 of 12: intel: waiting for confirmation/);
  await answerPlainly(again, question, 'intel', /step 10 of 12: intel: waiting for confirmation/);
  await answerPlainly(again, question, 'intel', /Type m1mac to apply/);
  await answerPlainly(again, question, 'm1mac', /Type ryzen to apply/);
  await answerPlainly(again, question, 'ryzen', /Type "preview"/);
  await answerPlainly(again, /Type "preview"/, 'preview', /"keep them"/);
  await answerPlainly(again, /"keep them"/, 'keep them', /Type homelab/);
  await answerPlainly(again, /Type homelab/, 'homelab', /updating them/);
  expect((await again.waitForExit()).exitCode).toBe(0);

  const { directory } = lab.practice;
  const world = getWorldAt(readScenario(directory), createActionReader(directory)(), Date.now());
  for (const state of world.nodes) {
    const [main, ...documents] = getNodeConfigurationText(world, state, 'disk').split('\n---\n');
    // Talos refuses a setting in the main document if it also has a document of its own.
    expect(main).not.toMatch(/image:/);
    expect(documents.join('\n').match(/(?<=kube[a-z-]+:)v1\.\d+/g)).toEqual(Array(5).fill('v1.35'));
  }
});

it('updates the manifests after a review of removals and a typed name, then the config folder', async () => {
  const lab = await openRunPractice();
  const own = readFileSync(join(lab.practice.directory, 'configuration/m1mac.yaml'), 'utf8');
  const proxy = 'proxy: { image: "registry.k8s.io/kube-proxy:v1.33.5" }';
  const file = lab.sandbox.put('work/talos/m1mac.yaml', own.replace(/^cluster:$/m, `$&\n    ${proxy}`));
  const failing = lab.open(['upgrade-k8s', '--to', 'v1.34.1']);
  const calls = () => lab.talosctl.calls().filter((call) => call.includes('upgrade-k8s'));
  const preview = [/Type "preview"/, 'preview', /Type delete to delete 1 object/] as const;
  await failing.waitFor(preview[0]);
  expect(calls()).toEqual([]);
  await answerPlainly(failing, ...preview);
  expect(failing.text()).toMatch(/kube-proxy gets the new version if it is used/);
  expect(calls()).toEqual([expect.stringContaining('--dry-run')]);
  lab.fault('manifests-unexpected');
  const asked = /Type homelab to update the manifests/;
  const typed = [asked, 'homelab'] as const;
  const keep = [/"keep them"/, 'keep them', asked] as const;
  await answerPlainly(failing, ...keep);
  await answerPlainly(failing, ...typed, /Install its latest patch/);
  expect(calls()).toEqual([expect.stringContaining('--dry-run'), expect.stringContaining('--manifests-no-prune')]);
  expect((await failing.waitForExit()).exitCode).toBe(0);
  lab.practice.clearFaults();

  // It has written the image of kube-proxy, which alone proves nothing.
  const killed = lab.open(['upgrade-k8s', '--to', 'v1.34.1']);
  await answerPlainly(killed, /Type "write"/, 'write', /written: /);
  expect(readFileSync(file, 'utf8')).toContain(proxy.replace('v1.33.5', 'v1.34.1'));
  await answerPlainly(killed, ...preview);
  await answerPlainly(killed, ...keep);
  const goOn = lab.talosctl.hold('upgrade-k8s');
  await answerPlainly(killed, ...typed, /updating them/);
  await eventually(() => expect(lab.mutating()).toHaveLength(1));
  killed.kill('SIGKILL');
  await killed.waitForExit();
  killAll(lab.mutating());
  goOn();

  // Nobody knows how far it came.
  const terminal = lab.open(['upgrade-k8s', '--to', 'v1.34.1']);
  await answerPlainly(terminal, ...preview);
  await answerPlainly(terminal, keep[0], 'delete', asked);
  await answerPlainly(terminal, ...typed, /deleted ConfigMap\/kube-system/);
  expect((await terminal.waitForExit()).exitCode).toBe(0);
  expect(terminal.text()).not.toMatch(/left: /);
  const again = await lab.run('upgrade-k8s', '--to', 'v1.34.1', '--dry-run');
  expect(again.exitCode).toBe(0);
});
