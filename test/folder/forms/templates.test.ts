import { expect, it } from 'vitest';
import { getDocumentValue } from '../../../source/domain/drift/configuration-facts.ts';
import { withPatchLayers } from '../../../source/domain/drift/merge-patches.ts';
import type { ToolFolderNode } from '../../../source/folder/forms/form.ts';
import { parseToolFolder } from '../../../source/folder/forms/registry.ts';

const base = (condition: string): string => `version: v1alpha1
machine:
  token: op://orchard/talos/token
cluster:
  clusterName: orchard
  {% if ${condition} %}
  allowSchedulingOnControlPlanes: true
  {% endif %}
`;
const typed = (role: string): string => `machine:\n  type: ${role}\n`;
const read = (files: Readonly<Record<string, string>>) => parseToolFolder(new Map(Object.entries(files)));

function schedules({ layers }: ToolFolderNode): unknown {
  const documents = withPatchLayers(
    [],
    layers.map((layer) => layer.documents),
  );
  return getDocumentValue(documents, 'v1alpha1', 'cluster', 'allowSchedulingOnControlPlanes');
}

it.each(['ENV.IS_CONTROLPLANE', 'ENV.IS_CONTROLLER == "true"', "machinetype != 'worker'", 'not is_worker'])(
  "evaluates %s from each machine's role",
  (condition) => {
    const form = read({
      'machineconfig.yaml.j2': base(condition),
      'nodes/quince.yaml.j2': typed('controlplane'),
      'nodes/medlar.yaml': typed('worker'),
    });
    expect(form?.nodes.map(schedules)).toEqual([true, undefined]);
  },
);

it.each([
  ['a name that says nothing', 'ENV.IS_BOSS', typed('controlplane')],
  ['a role that is not stated', 'ENV.IS_CONTROLPLANE', 'machine: {}\n'],
])('%s leaves the block undecided', (_, condition, own) => {
  const form = read({ 'machineconfig.yaml.j2': base(condition), 'nodes/quince.yaml.j2': own });
  expect(form?.nodes[0]?.layers[0]).toMatchObject({
    undecidedLine: 7,
    sets: new Set(['allowSchedulingOnControlPlanes']),
  });
});

it('a value in .env decides a condition', () => {
  const form = read({
    '.env': 'IS_BOSS=yes\n',
    'machineconfig.yaml.j2': base('ENV.IS_BOSS'),
    'nodes/quince.yaml.j2': typed('controlplane'),
  });
  expect(form?.nodes.map(schedules)).toEqual([true]);
});

it('a complete template for workers replaces the shared one, and a file name may be an address', () => {
  const form = read({
    'machineconfig.yaml.j2': base('role'),
    'workerconfig.yaml.j2': base('role'),
    'talosconfig.yaml.j2': 'context: orchard\n',
    'nodes/control/10.0.0.1.yaml.j2': 'machine: {}\n',
    'worker/10.0.0.2.yaml': 'machine: {}\n',
  });
  expect(form?.nodes.map(({ role, addresses, layers }) => [role, addresses, layers[0]?.file, layers.length])).toEqual([
    ['controlplane', ['10.0.0.1'], 'machineconfig.yaml.j2', 2],
    ['worker', ['10.0.0.2'], 'workerconfig.yaml.j2', 2],
  ]);
});

it('without per-node files, treats the templates as per-role and runs no command', () => {
  const form = read({ 'machineconfig.yaml.j2': base('ENV.IS_CONTROLPLANE'), justfile: 'render node:\n' });
  expect(form?.nodes.map((node) => [node.role, node.isForRole, schedules(node)])).toEqual([
    ['controlplane', true, true],
    ['worker', true, undefined],
  ]);
  expect(form?.program.command).toEqual([]);
  expect(form?.program.refusal).not.toBeNull();
});

it('a template with an unknown name may be for any machine', () => {
  const form = read({
    'machineconfig.yaml.j2': base('role'),
    'gpu.yaml.j2': 'machine:\n  sysctls: {}\n',
    'nodes/quince.yaml.j2': typed('controlplane'),
  });
  expect(form?.nodes[0]?.layers.at(-1)).toMatchObject({ file: 'gpu.yaml.j2', isUnread: true });
});

it('one template among plain patches does not make a folder of templates', () => {
  expect(read({ 'gpu.yaml.j2': 'machine: {}\n', 'nodes/quince.yaml': typed('worker') })).toBeNull();
});
