import { readFileSync } from 'node:fs';
import { afterEach, expect, it } from 'vitest';
import { hasConversionProblems } from '../../../source/domain/convert/conversion.ts';
import { conversionPreviewLines, conversionWarningLines } from '../../../source/domain/convert/lines.ts';
import { planFolderConversion } from '../../../source/folder/convert/convert-folder.ts';
import { readSourceFolder } from '../../../source/folder/convert/read-folder.ts';
import type { ProgramRunner } from '../../../source/talosctl/child-process.ts';
import { publicKeyOf, recorded } from '../../helpers/configurations.ts';
import { answer } from '../../helpers/fake-runner.ts';
import { copyOf } from '../../helpers/folders.ts';
import { inSource } from '../../helpers/in-source.ts';

let copy: ReturnType<typeof copyOf>;
afterEach(() => copy.remove());

const talosctl = { file: 'talosctl', leadingArguments: [], environment: {} };
const { signal } = new AbortController();
const wrong = '1 error occurred:\n\t* something is wrong\n\n';

/** @param refusal - what talosctl says against a configuration; null if it accepts it */
async function convertedWith(refusal: (text: string) => string | null, only: readonly string[] | null = null) {
  const run: ProgramRunner = async ({ arguments: words }) => {
    if (words[1] === 'secrets') return answer({ stdout: 'certs: {}' });
    if (words[1] === 'config')
      return answer({ stdout: recorded('v1.13.3', `${words[words.indexOf('--output-types') + 1]}.yaml`) });
    const stderr = refusal(readFileSync(words.at(-1) ?? '', 'utf8'));
    return answer(stderr === null ? {} : { exitCode: 1, stderr });
  };
  const source = await readSourceFolder(copy.top, {
    nodes: { version: 'v1.14.0' },
    readConfig: async () => ({ problem: 'not asked' }),
    tools: { talosctl, run, signal },
  });
  const tools = { run, signal, publicKeyOf, isQuick: false, talosctlFor: () => talosctl };
  const shown = { ...(await planFolderConversion(source, only, tools)), folder: '/talos', others: [], unread: [] };
  const { files } = shown;
  return {
    shown,
    text: conversionPreviewLines(shown)
      .map(({ text }) => text)
      .join('\n'),
    moves: [...new Set(files.flatMap(({ moves }) => moves.map(({ subsystem }) => subsystem)))],
    stays: Object.fromEntries(files.flatMap(({ stays }) => stays.map((one) => [one.subsystem, one.reason]))),
    adds: files.map(({ byHand }) => byHand?.adds ?? '').join(''),
  };
}

it('skips the part whose new form talosctl rejects, and converts the others', async () => {
  copy = copyOf('whole-configurations');
  const only = ['sysctls', 'kubeprism', 'scheduler'];
  const { moves, stays } = await convertedWith((text) => (text.includes('KubePrismConfig') ? wrong : null), only);
  expect(moves).toEqual(['sysctls', 'scheduler']);
  expect(stays).toEqual({ kubeprism: 'talosctl refuses the new form for ryzen: something is wrong' });
});

it('writes nothing for a machine that was invalid before, and does not call that converted', async () => {
  copy = copyOf('whole-configurations');
  const { moves, stays, text, shown } = await convertedWith(() => wrong, ['sysctls']);
  expect(shown.machines).toContainEqual({ name: 'ryzen', refused: 'something is wrong', unchecked: null });
  expect(hasConversionProblems(shown)).toBe(true);
  expect(moves).toEqual([]);
  expect(stays.sysctls).toBe(
    'talosctl refuses the configuration of ryzen even before the conversion: something is wrong',
  );
  expect(text).toContain('1 part in the old form cannot be converted yet');
  expect(text).not.toContain(inSource('nothing to convert'));
  expect(text).not.toContain(inSource('talosctl accepts'));
});

it('warns that nothing was validated when talosctl is too old, even if it accepts the result', async () => {
  copy = copyOf('whole-configurations');
  copy.put('patches/all.yaml', 'machine:\n  time:\n    servers: [a]\n');
  const unknown = '"KubeletConfig" "v1alpha1": not registered';
  const { shown, moves } = await convertedWith((text) => (text.includes('KubeletConfig') ? unknown : null), ['time']);
  expect(moves).toEqual(['time']);
  expect(conversionWarningLines(shown)[0]).toMatch(/^Nothing was validated for .*ryzen/);
});

it('asks to rewrite a JSON patch, and writes nothing that would break it', async () => {
  copy = copyOf('whole-configurations');
  copy.put('patches/tuning.yaml', '- op: add\n  path: /machine/sysctls\n  value:\n    vm.swappiness: "1"\n');
  const { moves, text } = await convertedWith(() => null, ['sysctls', 'scheduler']);
  expect(moves).toEqual([]);
  expect(text).toMatch(/by hand, because .*JSON patch.*: rewrite it as a strategic merge patch/);
});

it('gives no instructions for settings inside a template condition, or that depend on them', async () => {
  copy = copyOf('just-jinja');
  copy.put('controlplane.yaml.j2', 'machine:\n  type: controlplane\n');
  copy.put(
    'cluster.yaml.j2',
    `version: v1alpha1
machine:
  token: op://attic/token
  sysctls:
    a: b
cluster:
  clusterName: attic
  controlPlane:
    endpoint: https://127.0.0.24:6443
  {% if ENV.IS_FIRST %}
  allowSchedulingOnControlPlanes: true
  serviceAccount:
    key: op://attic/key
  scheduler:
    image: kube-scheduler:v1.36.1
  {% endif %}
`,
  );
  const { stays, adds } = await convertedWith(() => null);
  expect(Object.keys(stays)).toEqual(expect.arrayContaining(['node', 'cluster', 'service-account', 'scheduler']));
  expect(adds).toContain('SysctlConfig');
  expect(adds).not.toMatch(/KubeNodeConfig|KubeClusterConfig/);
});

it('validates manual instructions too, using placeholders for vault references', async () => {
  copy = copyOf('just-jinja');
  const { adds, shown } = await convertedWith(
    (text) => (text.includes('op://') ? 'not base64' : text.includes('KubePrismConfig') ? wrong : null),
    ['sysctls', 'kubeprism'],
  );
  expect(adds).toContain('SysctlConfig');
  expect(adds).not.toContain('KubePrismConfig');
  expect(shown.machines.map(({ unchecked }) => unchecked)).toEqual([null, null, null]);
});

it('suggests only documents that talhelper supports, and keeps its variables', async () => {
  copy = copyOf('talhelper');
  copy.put(
    'patches/global/sysctls.yaml',
    'machine:\n  sysctls:\n    kernel.domainname: $DOMAIN\n  udev:\n    rules: [a]\n',
  );
  const { stays, adds } = await convertedWith(() => null);
  expect(stays.udev).toMatch(/^talhelper does not support the new form/);
  expect(adds).toContain('kernel.domainname: $DOMAIN\n');
  expect(adds).not.toContain('UdevRulesConfig');
});

it('examines the nodes of talhelper whose names have variables, and its deprecated patches', async () => {
  copy = copyOf('talhelper');
  copy.put(
    'talconfig.yaml',
    `talosVersion: v1.13.3
nodes:
  - hostname: ryzen.$UNKNOWN
    patches: ['machine: {sysctls: {a: b}}']
  - hostname: $UNKNOWN
    inlinePatch:
      machine:
        time:
          servers: [a]
    configPatches:
      - op: add
        path: /machine/kubelet/extraArgs
`,
  );
  const { shown, stays, adds } = await convertedWith(() => null);
  expect(shown.machines.map(({ name }) => name)).toEqual(['ryzen']);
  expect(adds).toContain('SysctlConfig');
  expect(stays.time).toBe('talhelper has deprecated inlinePatch: move its content to patches first');
  expect(stays.kubelet).toBe('a JSON patch changes it');
  copy.put('talconfig.yaml', 'talosVersion: v1.13.3\n');
  await expect(convertedWith(() => null)).rejects.toThrow('No machine was found');
});

it('evaluates a condition that holds for all machines, and reports templates it cannot examine', async () => {
  copy = copyOf('just-jinja');
  const template = (role: string) =>
    `machine:\n  type: controlplane\n  {% if ENV.MACHINE_TYPE == "${role}" %}\n  sysfs:\n    a: b\n  {% endif %}\n`;
  copy.put('nodes/ryzen.yaml.j2', template('controlplane'));
  const decided = await convertedWith(() => null, ['sysfs']);
  expect(decided.adds).toContain('SysfsConfig');
  expect(decided.text).toContain('put the condition of a setting around its new document too');
  expect(decided.shown.unexamined).toEqual([]);
  copy.put('nodes/ryzen.yaml.j2', template('worker'));
  expect(Object.keys((await convertedWith(() => null, ['sysfs'])).stays)).toEqual(['sysfs']);
  copy.put('controlplane.yaml.j2', 'machine:\n  type: controlplane\n  {{ more }}\n');
  expect((await convertedWith(() => null, ['sysfs'])).shown.unexamined).toEqual(['controlplane.yaml.j2']);
});
