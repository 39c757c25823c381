import { describe, expect, it } from 'vitest';
import {
  type ComparedValue,
  canWrite,
  isChosenAtFirst,
  listVersionLines,
  type VersionedNode,
} from '../../../source/domain/drift/version-lines/judge.ts';
import { explainVersionLine, listLineDiffs } from '../../../source/domain/drift/version-lines/line-text.ts';
import { isUntouchedPath, readFileMentions } from '../../../source/domain/drift/version-lines/read-file.ts';
import { listClusterMentions } from '../../../source/domain/drift/version-lines/repository.ts';
import { listReplacedSchematics } from '../../../source/domain/upgrade/going-back.ts';

const [oldId, newId, otherId] = ['a', 'b', 'c'].map((digit) => digit.repeat(64)) as [string, string, string];

type Files = Readonly<Record<string, string>>;

function node(address: string, running: Partial<VersionedNode['running']> = {}, rest: Partial<VersionedNode> = {}) {
  const all = { talos: 'v1.15.0', kubernetes: 'v1.36.2', schematic: newId, ...running };
  return { address, hostname: `${address}.lan`, file: null, running: all, compared: [], ...rest };
}

function find(files: Files, nodes: readonly VersionedNode[] = [node('ryzen'), node('intel')], folder = 'talos') {
  const paths = Object.keys(files);
  const read = paths.filter((path) => !isUntouchedPath(path)).map((path) => readFileMentions(path, files[path] ?? ''));
  return listVersionLines(listClusterMentions({ folder, paths, files: read }, ['homelab']), nodes, new Set([oldId]));
}

/** "chosen", or why not. */
const verdicts = (...input: Parameters<typeof find>) =>
  find(...input).map((line) => line.doubt ?? line.caution ?? 'chosen');
const byFile = (...input: Parameters<typeof find>) =>
  Object.fromEntries(find(...input).map((line) => [line.file, line.doubt ?? line.caution ?? 'chosen']));

const talosLine = 'TALOS_VERSION := v1.13.3';
const renovate = (name: string): string => `# renovate: datasource=docker depName=${name}`;

describe('what a line says', () => {
  it.each([
    ['Makefile', talosLine],
    ['Makefile', 'export K8S_VERSION ?= 1.34.1'],
    ['Makefile', `SCHEMATIC_ID = ${oldId}`],
    ['Makefile', '\ttalosctl gen config --talos-version v1.13.3 --kubernetes-version 1.34.1'],
    ['Taskfile.yaml', 'vars:\n  TALOS_VERSION: \'{{.TALOS_VERSION | default "v1.13.3"}}\''],
    ['justfile', 'kubernetes_version := "1.34.1"'],
    ['up.sh', 'talosctl -n "$1" upgrade-k8s --to 1.34.1'],
    ['up.sh', 'VERSION="$' + '{TALOS_VERSION:-v1.13.3}"'],
    ['up.sh', 'talosctl upgrade --image factory.talos.dev/installer/{{ .ID }}:v1.13.3'],
    ['variables.tf', 'variable "talos_version" {\n  type = string\n  default = "v1.13.3"\n}'],
    ['main.tf', 'talos = { version = "v1.13.3" }'],
    ['apps/upgrade.yaml', 'kind: TalosUpgrade\nspec:\n  talos:\n    # ours\n    version: v1.13.3'],
    ['apps/plan.yaml', `spec:\n  ${renovate('ghcr.io/siderolabs/kubelet')}\n  version: &version v1.34.1`],
    ['apps/plan.yaml', `tag: v1.13.3 ${renovate('ghcr.io/siderolabs/installer')}`],
    ['apps/plan.yaml', 'kind: Plan\nmetadata:\n  namespace: ops\n  name: talos\nspec:\n  version: v1.13.3'],
    ['apps/job.yaml', 'env:\n  - name: KUBERNETES_VERSION\n    value: v1.34.1'],
    ['versions.json', '{\n  "kubeletImage": "ghcr.io/siderolabs/kubelet:v1.34.1-fat"\n}'],
    ['.mise.toml', '[env]\nTALOS_VERSION = "v1.13.3"'],
    ['talos/talconfig.yaml', 'talosVersion: v1.14.0-rc.1'],
    ['apps/tuppr/templates/upgrade.yaml', 'kubernetes:\n  version: v1.34.1'],
    ['apps/prod/values.yaml', 'repository: ghcr.io/siderolabs/installer\ntag: v1.13.3'],
    ['up.sh', 'TALOS_VERSION=v1.13.3\n./provision --talos-version "$TALOS_VERSION"'],
    ['Makefile', 'KUBE_VERSION := 1.28.0'],
  ])('%s: %j is chosen, and is gone once it is written', (file, text) => {
    const lines = find({ [file]: text });
    expect(lines.map(isChosenAtFirst)).toEqual([true]);
    const [diff] = listLineDiffs(lines);
    const written = text.replace(diff?.before ?? '', () => diff?.after ?? '');
    expect(written).toMatch(/1\.15\.0|1\.36\.2|b{64}/);
    expect(find({ [file]: written })).toEqual([]);
  });

  it.each([
    ['Makefile', 'TALOSCTL_VERSION := v1.13.3', 'client'],
    ['Makefile', `${renovate('siderolabs/talos')}\nTALOSCTL := v1.13.3`, 'client'],
    ['Dockerfile', 'RUN curl https://github.com/siderolabs/talos/releases/download/v1.13.3/talosctl-linux', 'client'],
    ['.mise.toml', '[tools]\n"aqua:siderolabs/talos" = "1.13.3"', 'client'],
    ['.tool-versions', 'kubectl 1.34.1', 'client'],
    ['apps/kustomization.yaml', 'helmCharts:\n  - name: app\n    kubeVersion: 1.34.1', 'client'],
    ['apps/job.yaml', 'containers:\n- env:\n  - name: TALOS_VERSION\n    value: v1.13.3', 'application'],
    ['Makefile', 'MIN_TALOS_VERSION := v1.13.3', 'name'],
    ['vm.tf', `url = "https://factory.talos.dev/image/${newId}/v1.13.3/nocloud-amd64.iso"`, 'boot image'],
    ['main.go', 'const talosVersion = "v1.13.3"', 'code'],
    ['staging.tfvars', 'talos_version = "v1.13.3"', 'shared'],
    ['talos/patch.yaml', 'machine:\n  install:\n    image: ghcr.io/siderolabs/installer:v1.13.3', 'unused'],
    ['Makefile', 'TALOS_VERSION := v1.15.1', 'newer'],
    ['Makefile', `IMAGE := ghcr.io/siderolabs/installer:v1.13.3@sha256:${oldId}`, 'digest'],
  ])('%s: %j is offered, but not chosen', (file, text, reason) => {
    expect(verdicts({ [file]: text })).toEqual([reason]);
    expect(find({ [file]: text }).map((line) => [isChosenAtFirst(line), canWrite(line)])).toEqual([
      [false, reason !== 'digest'],
    ]);
    expect(find({ [file]: text }).map(explainVersionLine)).not.toContain(null);
  });

  it.each([
    ['Makefile', 'CILIUM_VERSION := 1.13.3'],
    ['Makefile', 'TALOSCTL_VERSION := v1.15.1'],
    ['Makefile', 'KUBE_VIP_VERSION := 1.0.1'],
    ['Makefile', 'TALOS := 10.1.13.3\nTALOS_NODE := 1.13.3.4'],
    ['Makefile', 'KUBERNETES_VERSION := v1.34.1+k3s1'],
    ['Chart.yaml', 'kubeVersion: ">=1.34.1"'],
    ['apps/release.yaml', `talos:\n  ${renovate('ghcr.io/siderolabs/talos-backup')}\n  version: 1.13.3`],
    ['apps/values.yaml', 'image:\n  repository: alpine/k8s\n  tag: 1.34.1'],
    ['apps/job.yaml', 'image: alpine/k8s:1.34.1'],
    ['apps/job.yaml', `image: ghcr.io/siderolabs/talosctl:v1.13.3@sha256:${oldId}`],
    ['notes/2026-03-01.env', talosLine],
    ['Makefile', `${talosLine} # talos-tui: ignore`],
    ['up.sh', 'check || echo "such as ghcr.io/siderolabs/installer:v1.13.3"'],
    ['notes.yaml', 'note: there was a bug in k8s v1.34.1'],
    ['CHANGELOG.md', talosLine],
    ['mise.lock', talosLine],
    ['.archive/Makefile', talosLine],
    ['talos/talenv.sops.yaml', talosLine],
    ['talos/talenv.yaml', 'talosVersion: v1.13.3\ntoken: ENC[AES256_GCM,data:x]'],
    ['talos/cluster.yaml', 'talosVersion: v1.13.3'],
    ['talos/Chart.yaml', 'templateOptions:\n  talosVersion: v1.13.3'],
    ['capi.yaml', 'kind: TalosControlPlane\nspec:\n  talosVersion: v1.13.3'],
    ['Makefile', 'TALOS_CONTRACT := v1.13.3'],
    ['Makefile', `${talosLine}\nall:\n\ttalosctl gen config --talos-version $(TALOS_VERSION) --install-image $(IMAGE)`],
    ['main.tf', 'resource "talos_machine_secrets" "this" {\n  talos_version = "v1.13.3"\n}'],
  ])('%s: %j is left alone', (file, text) => {
    expect(find({ [file]: text })).toEqual([]);
  });

  it('a variable for both the contract and the image disagrees, but is not raised unasked', () => {
    const files = {
      'prod/terraform.tfvars': 'talos_version = "v1.13.3"',
      'prod/main.tf': 'data "talos_machine_configuration" "this" {\n  talos_version = var.talos_version\n}',
    };
    const image = 'data "talos_image_factory_urls" "this" {\n  talos_version = var.talos_version\n}';
    expect(verdicts(files, undefined, 'prod')).toEqual([]);
    expect(verdicts({ ...files, 'prod/image.tf': image }, undefined, 'prod')).toEqual(['contract']);
  });

  it('a text is offered only with the version that a sure line has, and after it', () => {
    const texts = { 'README.md': 'It runs Talos v1.13.3, and began with Talos v1.9.0.', 'a.sh': `# ${talosLine}` };
    expect(verdicts(texts)).toEqual([]);
    expect(verdicts({ ...texts, 'docs/Makefile': talosLine, Makefile: talosLine })).toEqual([
      'chosen',
      ...Array(3).fill('prose'),
    ]);
  });

  it('shows no password that stands beside a version', () => {
    const [diff] = listLineDiffs(find({ 'up.sh': 'TOKEN=hunter2hunter2 TALOS_VERSION=v1.13.3 ./up' }));
    expect(diff?.after).toContain('v1.15.0');
    expect(JSON.stringify(diff)).not.toContain('hunter2');
  });
});

describe('several clusters', () => {
  it('a path without a name is for the only cluster whose folder has none', () => {
    const upgrade = 'kubernetes/apps/upgrade.yaml';
    const files = {
      'infra/talos-offsite/talconfig.yaml': talosLine,
      'infra/talos/talconfig.yaml': '',
      [upgrade]: talosLine,
    };
    const find = (all: Files, folder: string) => byFile(all, undefined, folder)[`../../${upgrade}`];
    expect(find(files, 'infra/talos')).toBe('chosen');
    expect(find(files, 'infra/talos-offsite')).toBe('shared');
    expect(find({ ...files, 'setup/talconfig.yaml': '' }, 'infra/talos')).toBe('shared');
  });

  it('another cluster’s files are left alone, and shared ones are not sure', () => {
    const files = {
      'kubernetes/main/talos/talconfig.yaml': talosLine,
      'kubernetes/main/apps/upgrade.yaml': talosLine,
      'kubernetes/edge/talos/talconfig.yaml': talosLine,
      'kubernetes/edge/apps/upgrade.yaml': talosLine,
      'edge.env': talosLine,
      'homelab.env': talosLine,
      Makefile: talosLine,
    };
    expect(byFile(files, undefined, 'kubernetes/main/talos')).toEqual({
      'talconfig.yaml': 'chosen',
      '../apps/upgrade.yaml': 'chosen',
      '../../../homelab.env': 'chosen',
      '../../../Makefile': 'shared',
    });
  });

  it.each<[string, Files, string, Files]>([
    ['inside ours', { 'talos/edge/talconfig.yaml': talosLine }, 'talos', {}],
    ['above ours', { 'talos/talconfig.yaml': talosLine }, 'talos/edge', {}],
    ['of patches', { 'talos/edge/all.yaml': 'machine: {}', 'talos/edge/Makefile': talosLine }, 'talos/main', {}],
    [
      'in a list of clusters',
      { 'clusters/homelab/a.env': talosLine, 'clusters/edge/b.env': talosLine },
      'talos',
      { '../clusters/homelab/a.env': 'chosen' },
    ],
    [
      'with the same file',
      { 'one/upgrade.yaml': talosLine, 'two/upgrade.yaml': talosLine },
      'talos',
      { '../one/upgrade.yaml': 'shared', '../two/upgrade.yaml': 'shared' },
    ],
    [
      'that is only an example',
      { 'examples/talconfig.yaml': '', Makefile: talosLine },
      'talos',
      { '../Makefile': 'chosen' },
    ],
  ])('a folder %s', (_, files, folder, expected) => {
    expect(byFile(files, undefined, folder)).toEqual(expected);
  });
});

describe('nodes that differ', () => {
  const behind = node('intel', { talos: 'v1.13.3' });
  const compared = (from: string, to: string, rest: Partial<ComparedValue> = {}) => ({
    compared: [{ from, to, image: null, file: null, ...rest }],
  });

  it('a shared line disagrees only with the nodes that have moved on', () => {
    expect(find({ Makefile: talosLine }, [node('ryzen'), behind])).toMatchObject([
      { addresses: ['ryzen'], to: '1.15.0', doubt: null, caution: 'mixed' },
    ]);
  });

  it('a file that names the version of each node agrees, unless the comparison says otherwise', () => {
    const files = { 'nodes.yaml': 'a:\n  talosVersion: v1.13.3\nb:\n  talosVersion: v1.15.0' };
    expect(find(files, [node('ryzen'), behind])).toEqual([]);
    expect(verdicts(files, [node('ryzen', {}, compared('1.13.3', '1.15.0')), behind])).toEqual(['mixed']);
  });

  it('a line that no node runs is offered the oldest version', () => {
    expect(find({ Makefile: talosLine }, [node('ryzen'), node('intel', { talos: 'v1.14.9' })])).toMatchObject([
      { addresses: ['ryzen', 'intel'], to: '1.14.9', caution: 'mixed' },
    ]);
  });

  it('nothing is chosen while a node’s version is unknown', () => {
    const silent = node('intel', { talos: null, schematic: null });
    const files = { Makefile: `${talosLine}\nSCHEMATIC := ${oldId}` };
    expect(verdicts(files, [node('ryzen'), silent])).toEqual(['unknown', 'unknown']);
    expect(find(files, [silent])).toEqual([]);
  });

  it('a schematic is sure only if it is the only one, or the comparison names it', () => {
    const one = { Makefile: `SCHEMATIC := ${oldId}` };
    const two = { ...one, 'gpu.mk': `SCHEMATIC := ${newId}` };
    const gpu = node('intel', { schematic: otherId });
    expect(verdicts(two)).toEqual(['other machine']);
    expect(find(one, [node('ryzen'), gpu])).toEqual([]);
    expect(find(one, [node('ryzen'), node('intel', { schematic: oldId })])).toEqual([]);
    expect(find(two, [node('ryzen', {}, compared(oldId, newId)), gpu])).toMatchObject([
      { addresses: ['ryzen'], to: newId, doubt: null, caution: null },
    ]);
  });

  it('a schematic that no run has replaced may be wanted, so it is drift, but is not chosen', () => {
    const lines = find({ Makefile: `IMAGE := factory.talos.dev/installer/${otherId}:v1.13.3` });
    expect(lines).toMatchObject([
      { subject: 'talos', doubt: null, caution: null },
      { subject: 'schematic', doubt: null, caution: 'not replaced' },
    ]);
  });

  it('a schematic counts as replaced until a run installs it again', () => {
    const run = (from: string | null, schematic: string | null) => ({
      ...{ clusterId: 'id', day: '2027-01-01', working: [] },
      nodes: [
        { address: 'ryzen', name: 'ryzen', from: 'v1.15.0', to: 'v1.15.0', schematic, before: { schematic: from } },
      ],
    });
    expect([...listReplacedSchematics([run(oldId, newId)])]).toEqual([oldId]);
    expect([...listReplacedSchematics([run(newId, oldId), run(oldId, newId)])]).toEqual([newId]);
    expect([...listReplacedSchematics([run(oldId, oldId), run(otherId, null), run(null, newId)])]).toEqual([]);
  });

  it('a schematic beside a newer version is a plan, and is not taken back unasked', () => {
    const image = (version: string) => ({ Makefile: `IMAGE := factory.talos.dev/installer/${oldId}:${version}` });
    expect(verdicts(image('v1.15.1'))).toEqual(['newer', 'newer']);
    expect(listLineDiffs(find(image('v1.9.10')))).toMatchObject([
      { after: `IMAGE := factory.talos.dev/installer/${newId}:v1.15.0` },
    ]);
  });

  it('a patch is sure if the comparison leads to it, and is only for the node that it is named after', () => {
    const patch = 'machine:\n  install:\n    image: ghcr.io/siderolabs/installer:v1.13.3';
    const files = { 'talos/ryzen.yaml': patch, 'talos/intel.yaml': patch, 'talos/spare.yaml': patch };
    const nodes = [node('ryzen', {}, compared('1.13.3', '1.15.0', { file: 'ryzen.yaml' })), behind];
    expect(byFile(files, nodes)).toEqual({ 'ryzen.yaml': 'chosen', 'spare.yaml': 'unused' });
  });

  it('a command’s output proves only the patches in its folder', () => {
    const patch = 'machine:\n  install:\n    image: ghcr.io/siderolabs/installer:v1.13.3';
    const nodes = [node('ryzen', {}, compared('1.13.3', '1.15.0'))];
    expect(byFile({ 'talos/all.yaml': patch, 'scripts/all.yaml': patch }, nodes)).toEqual({
      'all.yaml': 'chosen',
      '../scripts/all.yaml': 'unused',
    });
  });

  it('the comparison makes a patch sure wherever it is, but no comment and no tool', () => {
    const image = 'image: ghcr.io/siderolabs/installer:v1.13.3';
    const files = {
      'talos/old/all.yaml': `machine:\n  ${image} # since Talos v1.13.3`,
      'talos/Makefile': 'TALOSCTL := v1.13.3',
    };
    const nodes = [node('ryzen', {}, { ...compared('1.13.3', '1.15.0'), hostname: null }), node('intel')];
    expect(verdicts(files, nodes)).toEqual(['chosen', 'prose', 'client']);
    expect(verdicts(files, [node('ryzen', {}, compared('1.14.9', '1.15.0'))])).toEqual(['client']);
  });

  it('a line that is no machine configuration is for all nodes, whatever its file is called', () => {
    expect(verdicts({ 'ryzen.env': talosLine }, [node('ryzen'), behind])).toEqual(['mixed']);
  });

  it('a node whose version is unknown does not disagree', () => {
    const nodes = [node('ryzen'), node('intel', { talos: null })];
    expect(find({ Makefile: talosLine }, nodes)).toMatchObject([{ addresses: ['ryzen'] }]);
  });

  it('a version is sure whatever schematics, plans and comments stand beside it', () => {
    const others = `A_SCHEMATIC := ${otherId}\nSCHEMATIC := ${newId}\nK8S_VERSION := 1.37.0`;
    const files = { Makefile: `${talosLine}\n${others}`, 'gpu.mk': `SCHEMATIC := ${oldId}` };
    expect(find(files).find(({ subject }) => subject === 'talos')).toMatchObject({ doubt: null, caution: null });
    expect(verdicts({ Makefile: `SCHEMATIC := ${oldId}\n# SCHEMATIC := ${otherId}` })).toEqual(['chosen']);
  });

  it('a resource’s version is named only by its own metadata', () => {
    const spec = 'spec:\n  version: v1.13.3';
    expect(find({ 'a.yaml': `metadata:\n  name: cilium\n${spec}` })).toEqual([]);
    expect(find({ 'a.yaml': `metadata:\n  name: talos\n---\n${spec}` })).toEqual([]);
  });

  it('two versions in a line are replaced, even if they grow', () => {
    expect(listLineDiffs(find({ 'up.sh': 'TALOS_VERSION=v1.9.0 K8S_VERSION=1.34.10 ./up' }))).toMatchObject([
      { after: 'TALOS_VERSION=v1.15.0 K8S_VERSION=1.36.2 ./up' },
    ]);
  });

  it('a complete configuration that no node is compared with is left alone', () => {
    const whole = `machine:\n  ca:\n    crt: ${'A'.repeat(40)}\n  kubelet:\n    image: ghcr.io/siderolabs/kubelet:v1.34.1\ncluster: {}`;
    const nodes = [
      node('ryzen', {}, { ...compared('1.34.1', '1.36.2'), file: 'worker.yaml' }),
      node('intel', { kubernetes: 'v1.34.1' }),
    ];
    expect(byFile({ 'talos/worker.yaml': whole, 'talos/edge/worker.yaml': whole }, nodes)).toEqual({
      'worker.yaml': 'chosen',
    });
  });

  it('kube-proxy keeps its image unless the node has another', () => {
    const image = 'registry.k8s.io/kube-proxy:v1.34.1';
    const files = { 'talos/all.yaml': `cluster:\n  proxy:\n    image: ${image}` };
    const withDifference = (own: string | null) => [node('ryzen', {}, compared('1.34.1', '1.35.0', { image: own }))];
    expect(find(files, withDifference(null))).toEqual([]);
    expect(find(files, withDifference('ghcr.io/siderolabs/kubelet:v1.34.1'))).toEqual([]);
    expect(find(files, withDifference(image))).toMatchObject([{ to: '1.35.0', doubt: null }]);
  });
});
