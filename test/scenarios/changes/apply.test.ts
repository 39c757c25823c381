import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { answerPlainly } from '../../helpers/answer-plainly.ts';
import { canary } from '../../helpers/canary.ts';
import { drive, expectNothingRuns } from '../../helpers/run-driver.ts';
import { killAll, openRunPractice, type RunPractice } from '../../helpers/run-practice.ts';

type Edit = (text: string) => string;

/** A practice cluster with a folder of its own, in which these files are changed. */
async function openFolder(edits: Readonly<Record<string, Edit>>): Promise<RunPractice> {
  const lab = await openRunPractice();
  const folder = join(lab.sandbox.workingDirectory, 'talos');
  cpSync(join(lab.practice.directory, 'configuration'), folder, { recursive: true });
  for (const [name, edit] of Object.entries(edits)) {
    const file = join(folder, name);
    writeFileSync(file, edit(readFileSync(file, 'utf8')));
  }
  return lab;
}

/** The modes in which configurations were applied, without trials of what a node would accept. */
const applied = ({ talosctl }: RunPractice): readonly string[] =>
  talosctl
    .calls()
    .filter((call) => call.includes('apply-config') && !call.includes('--dry-run'))
    .map((call) => / --mode (\S+)/.exec(call)?.[1] ?? '');

it('applies configuration drift from the TUI: one node with a reboot, one on trial', async () => {
  const withLimit: Edit = (text) => text.replace(/^( +)sysctls:\n/m, '$&$1    fs.file-max: "900000"\n');
  const lab = await openFolder({
    'intel.yaml': (text) => withLimit(text).replace('v1.33.5', 'v1.34.1'),
    'm1mac.yaml': withLimit,
  });
  const run = drive(lab, lab.open([]));
  const { sees, key } = run;
  await sees('2 nodes have config drift');
  key('c');
  await sees('fs.file-max');
  key('/file-max');
  await sees(/▸ machine\.sysctls\["fs\.file-max"\] {2}intel, m1mac/);
  key('\r');
  await sees(/A apply/);
  key('A');
  await sees(/✔ Ready to apply/);
  await run.start('R start');
  await run.asked('intel');
  await sees('machine.nodeLabels.gpu: i915 (new)');
  await run.confirm('intel');
  await sees('takes effect with this reboot');
  await run.confirm('intel');
  await run.asked('m1mac');
  await sees('machine.sysctls["vm.max_map_count"]: 1048576 → 262144');
  await run.confirm('m1mac');
  await sees(/reverts in \d:\d\d, unless you keep it/);
  await run.asked('m1mac');
  await sees('vm.max_map_count: 1048576 → 262144');
  await run.confirm('m1mac');
  await sees('Complete: 2 of 2 nodes configured');
  expect(applied(lab)).toEqual(['staged', 'try', 'no-reboot']);
  key('\x1b');
  await sees(/NODE +HEALTH/);
  key('c');
  await sees('3 nodes: 3 in sync');
  expect(await run.quit()).toEqual({ exitCode: 0, signal: 0 });
  await expectNothingRuns(lab);
  expect(JSON.stringify(lab.journal())).not.toMatch(canary);
});

const twice = '---\napiVersion: v1alpha1\nkind: HostnameConfig\nhostname: ryzen\n';

it('the CLI reports an invalid configuration, and lets the user revert a trial', async () => {
  const lab = await openFolder({
    'intel.yaml': (text) => text.replace('    kubelet:', '\tkubelet:'),
    'ryzen.yaml': (text) => `${text}${twice}`,
  });
  const refused = await lab.run('apply', 'ryzen', '--dry-run');
  expect(refused.exitCode).toBe(1);
  expect(refused.stdout).toMatch(/Talos would refuse it: static hostname is already set/);
  const broken = await lab.run('apply', 'intel', '--dry-run');
  expect(broken.exitCode).toBe(1);
  expect(broken.stdout).toContain('intel.yaml, line 12: a tab');
  const asJson = await lab.run('apply', 'intel', '--dry-run', '--json');
  const reason = expect.stringContaining('intel.yaml, line 12: a tab');
  expect(JSON.parse(asJson.stdout)).toMatchObject({
    schema: 1,
    verdict: 'blocked',
    nodes: [{ name: 'intel', address: '192.168.1.102', changes: [], command: null }],
    checks: expect.arrayContaining([
      expect.objectContaining({
        id: 'configuration',
        findings: [expect.objectContaining({ status: 'blocked', reason, node: '192.168.1.102' })],
      }),
    ]),
  });

  const terminal = lab.open(['apply', 'm1mac', '--trial', '10m']);
  const apply = /Type m1mac to apply its new configuration/;
  const keep = /Type m1mac to keep .* "let it revert"/;
  await answerPlainly(terminal, /Type "start"/, 'start', apply);
  await answerPlainly(terminal, apply, 'm1mac', keep);
  await answerPlainly(terminal, keep, 'let it revert', /reverts in \d+:\d\d, as you chose/);
  expect(applied(lab)).toEqual(['try']);
  expect(lab.talosctl.calls().find((call) => /--mode try/.test(call) && !/--dry-run/.test(call))).toContain(
    ' --timeout 600s',
  );
});

it('the JSON plan keeps node-only settings, and is blocked by a partially read folder', async () => {
  const lab = await openFolder({ 'm1mac.yaml': (text) => text.replace(/^ +vm\.max_map_count:.*\n/m, '') });
  const plan = async (...words: readonly string[]) => {
    const { stdout, exitCode } = await lab.run('apply', 'm1mac', '--dry-run', '--json', ...words);
    return { ...JSON.parse(stdout), exitCode };
  };
  const places = ['machine.sysctls["vm.max_map_count"]'];
  expect(await plan()).toMatchObject({
    ...{ exitCode: 0, nodes: [] },
    stays: [{ node: '192.168.1.103', places }],
  });
  expect(await plan('--remove')).toMatchObject({
    ...{ exitCode: 0, verdict: 'ready', stays: [] },
    nodes: [{ name: 'm1mac', how: expect.stringContaining('(1 removal)'), removes: places }],
  });

  const folder = join(lab.sandbox.workingDirectory, 'topf');
  mkdirSync(join(folder, 'all'), { recursive: true });
  const nodes = 'nodes: [{ host: m1mac, ip: 192.168.1.103, role: control-plane }]';
  const cluster = 'clusterName: homelab\nclusterEndpoint: https://192.168.1.101:6443\n';
  writeFileSync(join(folder, 'topf.yaml'), `${cluster}kubernetesVersion: v1.34.1\n${nodes}\n`);
  writeFileSync(join(folder, 'all', 'net.yaml'), 'cluster: { network: { podSubnets: [10.42.0.0/16] } }\n');
  expect(await plan('--folder', folder)).toMatchObject({
    ...{ exitCode: 2, verdict: 'blocked' },
    nodes: [{ name: 'm1mac', changes: [], command: null, missing: expect.stringContaining('topf') }],
  });
});

it('the CLI resumes an interrupted run before it handles the requested node', async () => {
  const lab = await openFolder({});
  const apply = /Type m1mac to apply its new configuration/;
  const keep = /Type m1mac to keep/;
  const first = lab.open(['apply', 'm1mac']);
  await answerPlainly(first, /Type "start"/, 'start', apply);
  killAll([first.pid]);
  await first.waitForExit();

  const other = lab.open(['apply', 'intel']);
  await other.waitFor(/nothing was changed: a configuration change of m1mac in homelab is unfinished/);
  expect(await other.waitForExit()).toMatchObject({ exitCode: 2 });

  const second = lab.open(['apply', 'm1mac', 'intel']);
  await second.waitFor(/this comes first; then m1mac, intel are compared with the folder/);
  await answerPlainly(second, apply, 'm1mac', keep);
  await answerPlainly(second, keep, 'm1mac', /intel: 2 changes, active after a reboot/);
  await answerPlainly(second, /Type "start" or "quit"/, 'quit', /nothing is in progress|nothing was started/);
  expect(await second.waitForExit()).toMatchObject({ exitCode: 1 });
  expect(applied(lab)).toEqual(['try', 'no-reboot']);
});
