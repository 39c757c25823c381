import { describe, expect, it } from 'vitest';
import { buildReportJson, buildReportText } from '../../../source/commands/views/output.ts';
import { compareConfigurations } from '../../../source/domain/drift/compare.ts';
import type { DriftState, FolderView, NodeComparison } from '../../../source/domain/drift/drift-state.ts';
import type { PendingConfigKind } from '../../../source/domain/drift/node-drift.ts';
import { driftView } from '../../../source/views/drift/drift.ts';
import type { ViewInput } from '../../../source/views/view.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { documentsOf } from '../../helpers/configurations.ts';
import { homelabNode, readAt } from '../../helpers/nodes.ts';

const folder: Extract<FolderView, { readonly kind: 'read' }> = {
  kind: 'read',
  path: '/home/anna/talos',
  fileErrors: [],
  given: [],
  unmatched: [],
  comparedAt: null,
};

const names = ['ryzen', 'intel', 'm1mac'] as const;

/** A node whose file says `here`, and which has `there`. */
function comparison(here: string, there: string, pending: PendingConfigKind | null = null): NodeComparison {
  const differences = compareConfigurations(documentsOf(here), documentsOf(there), () => null);
  return { kind: 'compared', file: 'all.yaml', drift: { differences, pending, isThisCluster: true } };
}

const same = comparison('debug: true', 'debug: true');
const unread: NodeComparison = { kind: 'unread', reason: 'no route to host' };

function inputOf(...comparisons: readonly NodeComparison[]): ViewInput<DriftState> {
  const cluster = clusterOf(comparisons.map((_, at) => homelabNode(names[at] ?? 'ryzen')));
  const { ids } = cluster.nodes;
  const nodes = Object.fromEntries(ids.map((address, at) => [address, comparisons[at] ?? unread]));
  return { cluster, viewState: { folder, nodes }, nodes: ids, now: readAt };
}

/** With another folder. */
const withFolder = (input: ViewInput<DriftState>, other: FolderView): ViewInput<DriftState> => ({
  ...input,
  viewState: { ...input.viewState, folder: other },
});

const driftText = (input: ViewInput<DriftState>) => buildReportText(driftView, input);
const driftJson = (input: ViewInput<DriftState>) => buildReportJson(driftView, input);
const driftWarnings = (other: FolderView) => driftView.warnings?.(withFolder(inputOf(), other));

describe('the text output', () => {
  it('lists each difference once, under the nodes that share it, without secrets', () => {
    const here = 'token: abcdef.0123456789abcdef, sysctls: {vm.swappiness: "1"}';
    const there = 'machine: {token: fedcba.0123456789abcdef, sysctls: {vm.swappiness: "60"}}';
    const mount = `kubelet: {extraMounts: [{destination: /a, options: [${'x,'.repeat(12)}]}]}`;
    const result = inputOf(
      comparison(`machine: {${here}}`, there),
      comparison(`machine: {${here}, ${mount}}`, there, 'staged'),
      unread,
    );
    const withGiven = withFolder(result, { ...folder, given: ['Kubernetes v1.34.1'] });
    expect(driftText(withGiven).text).toMatchInlineSnapshot(`
      "homelab, compared with /home/anna/talos
      Not in your patches, so taken from the nodes: Kubernetes v1.34.1

      ryzen, intel (all.yaml)
        machine.token
          folder   ●●● hidden
          node     ●●● hidden
          meaning  needs a reboot to take effect
        machine.sysctls["vm.swappiness"]
          folder   1
          node     60
          meaning  a kernel parameter; takes effect immediately

      intel (all.yaml)
        machine.kubelet.extraMounts
          folder   - destination: /a
                     options:
                       - x
                       - x
                       - x
                       - x
                       - x
                       - x
                       - x
                       - x
                       - x
                       - x
                   … 2 more lines
          node     does not have it
          meaning  only the folder has it; takes effect immediately

      intel: staged for the next reboot
      m1mac: not compared: no route to host

      3 nodes: 1 differs, 1 staged, 1 not compared
      "
    `);
  });

  it('is only a summary when all nodes are in sync', () => {
    expect(driftText(inputOf(same, same, same)).text).toMatchInlineSnapshot(`
      "homelab, compared with /home/anna/talos

      3 nodes: 3 in sync
      "
    `);
  });
});

describe('the exit code', () => {
  const differing = comparison('debug: true', 'debug: false');
  const ofOther: NodeComparison = {
    kind: 'compared',
    file: 'a',
    drift: { differences: [], pending: null, isThisCluster: false },
  };
  it.each<readonly [number, string, readonly NodeComparison[]]>([
    [0, 'all in step', [same, same]],
    [1, 'one differs', [same, differing]],
    [1, 'staged', [same, comparison('debug: true', 'debug: true', 'staged')]],
    [1, 'on trial', [comparison('debug: true', 'debug: true', 'trial')]],
    [2, 'one is not read', [same, differing, unread]],
    [2, 'one has no file', [same, { kind: 'no file' }]],
    [2, 'one has several files', [{ kind: 'ambiguous', files: ['a', 'b'] }]],
    [2, 'another cluster', [ofOther]],
    [2, 'no nodes', []],
  ])('is %i: %s', (exitCode, _, comparisons) => {
    const result = inputOf(...comparisons);
    expect([driftText(result).exitCode, driftJson(result).exitCode]).toEqual([exitCode, exitCode]);
  });

  it('is 2 without a folder', () => {
    expect(driftText(withFolder(inputOf(same), { kind: 'none' }))).toEqual({ text: '', exitCode: 2 });
  });
});

it('the JSON output gives each node a one-word state, and null for a value missing on one side', () => {
  const missing = comparison('machine: {nodeLabels: {gpu: i915}}', 'machine: {type: worker}');
  const { nodes } = JSON.parse(driftJson(inputOf(missing, { kind: 'no file' }, same)).text);
  expect(nodes.map((node: { readonly state: string }) => node.state)).toEqual(['differs', 'no file', 'in step']);
  expect(nodes[0]).toMatchInlineSnapshot(`
    {
      "address": "192.168.1.101",
      "differences": [
        {
          "effect": "at once",
          "folder": "i915",
          "isSecret": false,
          "kind": "v1alpha1",
          "name": null,
          "node": null,
          "older": null,
          "path": [
            "machine",
            "nodeLabels",
            "gpu",
          ],
          "place": "machine.nodeLabels.gpu",
        },
        {
          "effect": "reboot",
          "folder": null,
          "isSecret": false,
          "kind": "v1alpha1",
          "name": null,
          "node": "worker",
          "older": null,
          "path": [
            "machine",
            "type",
          ],
          "place": "machine.type",
        },
      ],
      "files": [
        "all.yaml",
      ],
      "hostname": "ryzen",
      "reason": null,
      "state": "differs",
      "versionLines": [],
    }
  `);
});

describe('the warnings', () => {
  it('name files that have errors or match no node', () => {
    const fileErrors = [{ file: 'ryzen.yaml', line: 12, reason: 'a quote or a bracket is not closed' }];
    expect(driftWarnings({ ...folder, fileErrors, unmatched: ['old.yaml'] })).toEqual([
      'ryzen.yaml:12: a quote or a bracket is not closed',
      'old.yaml: matches no node',
    ]);
  });

  it('say why there is nothing to compare with, and what to do', () => {
    expect(driftWarnings({ kind: 'none' })).toEqual([
      'no folder with machine configurations found\n→ set it with --folder PATH, or configDirectory in config.json',
    ]);
    const command = ['just', 'render', 'a b'];
    expect(driftWarnings({ kind: 'untrusted', path: '/talos', command })).toEqual([
      "/talos: its configurations are printed by a program that is not allowed yet: just render 'a b'\n→ to allow it, run talos-tui trust --folder",
    ]);
  });
});
