import { expect, it } from 'vitest';
import { createConfigValidator } from '../../../source/state/apply/make-change.ts';
import { suggestRejectionRemedy } from '../../../source/state/apply/new-configurations.ts';
import type { ProgramRunner } from '../../../source/talosctl/child-process.ts';
import { answer } from '../../helpers/fake-runner.ts';
import { makeNode } from '../../helpers/nodes.ts';

const unknownKind = (kind: string): string =>
  `error decoding document v1alpha1/${kind} (line 7): "${kind}" "v1alpha1": not registered\n`;

/** @param says - what talosctl says of each configuration */
function open(says: Readonly<Record<string, string>>, version: string | null = 'v1.13.3') {
  const calls: string[] = [];
  const run: ProgramRunner = async ({ arguments: words }) => {
    const { readFile } = await import('node:fs/promises');
    const text = await readFile(words.at(-1) ?? '', 'utf8');
    calls.push(text);
    const stderr = Object.entries(says).find(([part]) => text.includes(part))?.[1] ?? '';
    return answer({ stderr, exitCode: stderr === '' ? 0 : 1 });
  };
  const talosctl = { file: 'talosctl', leadingArguments: [], environment: {} };
  const check = createConfigValidator({ run, programFor: () => ({ talosctl, version }) });
  const { signal } = new AbortController();
  const node = (name: string) => makeNode(`10.0.0.${name.length}`, { hostname: name });
  return {
    calls,
    check: (text: string, name = 'ryzen', kept = '') => check(text, { node: node(name), kept }, signal),
  };
}

const refusal = '1 error occurred:\n\t* static hostname is already set in v1alpha1 config\n\n';

it('says why Talos would refuse a configuration', async () => {
  const { check } = open({ both: refusal });
  expect(await check('fine: 1')).toBeNull();
  expect(await check('both: 1')).toEqual({
    problem: 'static hostname is already set in v1alpha1 config',
  });
  const words = 'static hostname is already set in v1alpha1 config';
  expect(suggestRejectionRemedy(words, [])).toContain('talos-tui convert');
  expect(suggestRejectionRemedy(words, ['machine.network.hostname'])).toContain('--remove');
  expect(suggestRejectionRemedy('install disk is missing', [])).toBeNull();
  const kubelet = 'kubelet config is already set in v1alpha1 config (.machine.kubelet)';
  expect(suggestRejectionRemedy(kubelet, ['machine.nodeLabels.rack'])).toContain('talos-tui convert');
  expect(suggestRejectionRemedy(kubelet, ['machine.kubelet.image'])).toContain('--remove');
});

it("ignores errors that the node's current configuration already has", async () => {
  const { check } = open({ both: refusal });
  expect(await check('both: 1', 'ryzen', 'both: 0')).toBeNull();
});

it('validates only once for configurations that differ only in name and address', async () => {
  const { check, calls } = open({});
  await Promise.all(['ryzen', 'intel2'].map((name) => check(`hostname: ${name}`, name)));
  await check('hostname: ryzen');
  expect(calls).toHaveLength(1);
  await check('hostname: ryzen\nmtu: 9000');
  expect(calls).toHaveLength(2);
});

it('reports a config as unchecked if talosctl is too old to know its document kind', async () => {
  const said = { Kubelet: unknownKind('KubeletConfig') };
  const unchecked = expect.stringContaining('does not know the document kind KubeletConfig');
  expect(await open(said, 'v1.11.0').check('kind: KubeletConfig')).toEqual({ unchecked });
  expect(await open(said, null).check('kind: KubeletConfig')).toEqual({ unchecked });
  expect(await open(said).check('kind: KubeletConfig')).toEqual({ problem: unchecked });
});
