import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { describeDerivedChanges } from '../../source/domain/apply/derived.ts';
import { collectDerivedValues } from '../../source/domain/apply/derived-values.ts';
import {
  comparedResourceLabels,
  diffDerivedValues,
  extractDerivedValues,
} from '../../source/domain/convert/derived.ts';
import { planFolderConversion } from '../../source/folder/convert/convert-folder.ts';
import { readSourceFolder } from '../../source/folder/convert/read-folder.ts';
import { createUpgradedScenario } from '../../source/simulator/cluster/clusters.ts';
import { createHomelabScenario } from '../../source/simulator/cluster/scenario.ts';
import { buildConfigurationFiles } from '../../source/simulator/machine/machine-configuration.ts';
import type { ProgramRunner } from '../../source/talosctl/child-process.ts';
import { openWorkbench } from '../helpers/bare-machines.ts';
import { answer } from '../helpers/fake-runner.ts';
import { documents, start } from '../helpers/simulate.ts';

const folder = mkdtempSync(join(tmpdir(), 'practice-convert-'));
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const scenario = { ...createUpgradedScenario(start), hasVaryingLoad: true };
const talosctl = { file: 'talosctl', leadingArguments: [], environment: {} };
const { signal } = new AbortController();

it('a Talos 1.14 node accepts its converted config, and derives the same state after a reboot', async () => {
  const bench = openWorkbench(scenario);
  const node = '192.168.1.101';
  for (const [name, text] of buildConfigurationFiles(scenario)) writeFileSync(join(folder, name), text);
  const run: ProgramRunner = async ({ arguments: words }) => {
    for (const file of words.filter(existsSync)) bench.files.set(file, readFileSync(file, 'utf8'));
    const { exitCode, stdout, stderr } = await bench.run(words.join(' '));
    return answer({ exitCode: exitCode as number, stdout, stderr });
  };
  const nodes = scenario.nodes.map((one) => ({
    ...one,
    addresses: [one.address],
    version: one.talosVersion,
  }));
  const tools = { talosctl, run, signal };
  const source = await readSourceFolder(folder, {
    nodes,
    readConfig: async () => ({ problem: 'not asked' }),
    tools,
  });
  const { files, machines } = await planFolderConversion(source, null, {
    ...{ run, signal, publicKeyOf: () => null, isQuick: false },
    talosctlFor: () => talosctl,
  });
  expect(machines).toEqual(['ryzen', 'intel', 'm1mac'].map((name) => ({ name, refused: null, unchecked: null })));
  const file = files.find((one) => one.file === 'ryzen.yaml');
  expect(file?.moves.map(({ subsystem }) => subsystem)).toEqual(
    expect.arrayContaining(['sysctls', 'cluster', 'kubernetes-ca', 'service-account']),
  );

  for (const { stays } of files) expect(stays.map(({ subsystem }) => subsystem)).toContain('kubelet');

  const get = async (type: string) => {
    const { stdout } = await bench.run(`get ${type} -n ${node} -o json`);
    const printed = documents<{ metadata: { id: string }; spec: unknown }>(stdout);
    return printed.map(({ metadata: { id }, spec }) => ({ id, spec }));
  };
  const derived = async () => {
    const all = Object.keys(comparedResourceLabels).map(async (type) =>
      extractDerivedValues(type, await get(type), (secret) => secret),
    );
    return Object.assign({}, ...(await Promise.all(all))) as Readonly<Record<string, string>>;
  };
  const before = await derived();
  expect(Object.values(before)).toContain('262144');
  bench.files.set('new.yaml', file?.change?.after ?? '');
  const pods = async () => collectDerivedValues('staticpods', await get('staticpods'));
  const oldPods = await pods();
  bench.pass(1);
  expect(await bench.run(`apply-config -n ${node} -f new.yaml`)).toMatchObject({ exitCode: 0 });
  bench.pass(1);
  expect(describeDerivedChanges([oldPods, oldPods], await pods())).toContain(
    'static pod kube-apiserver spec.volumes[ca-roots].hostPath.path: none → /etc/ssl/certs',
  );
  await bench.run(`reboot -n ${node} --wait=false`);
  bench.pass(60);
  const after = await derived();
  const port = 'kubelet kubelet: config.staticPodURL';
  expect(after[port]).not.toBe(before[port]);
  expect(diffDerivedValues(before, after)).toEqual([]);
});

it('a Talos 1.13 node rejects the new document kinds', async () => {
  const bench = openWorkbench(createHomelabScenario(start));
  bench.files.set('new.yaml', 'apiVersion: v1alpha1\nkind: SysctlConfig\nparams: {a: b}\n');
  const { stderr } = await bench.run('apply-config -n 192.168.1.101 -f new.yaml');
  expect(stderr).toContain('"SysctlConfig" "v1alpha1": not registered');
});
