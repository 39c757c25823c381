import { describe, expect, it } from 'vitest';
import { kubernetesParts } from '../../../source/domain/upgrade-k8s/pods.ts';
import { createTalosClient } from '../../../source/talosctl/client.ts';
import { parseMachineConfigurations } from '../../../source/talosctl/parse/machine-configuration.ts';
import { recorded } from '../../helpers/configurations.ts';
import { answer, expectCalls } from '../../helpers/fake-runner.ts';
import { readRecordings } from '../../helpers/recordings.ts';

const printed = (spec: string, node = '192.168.1.101') => `node: ${node}\nmetadata:\n    id: v1alpha1\nspec: ${spec}\n`;
/** As talosctl prints it: one text in quotes. */
const quoted = (text: string) => printed(JSON.stringify(text));
const one = (stdout: string) => parseMachineConfigurations(stdout)[0]?.value;
const nothing = { installImage: null, extraKernelArguments: [], clusterEndpoint: null, virtualAddresses: [] };

const old = `version: v1alpha1
machine:
  token: aaaaaa.secret
  install:
    image: ghcr.io/siderolabs/installer:v1.9.5
    extraKernelArgs: [net.ifnames=0, "console=ttyS0"]
  network:
    interfaces:
      - interface: eth0
        vip: {ip: 192.168.1.100}
        vlans:
          - vlanId: 5
            vip: {ip: "fd00::1"}
      - interface: eth1
cluster:
  controlPlane: {endpoint: "https://192.168.1.100:6443"}
`;
const expected = {
  installImage: 'ghcr.io/siderolabs/installer:v1.9.5',
  extraKernelArguments: ['net.ifnames=0', 'console=ttyS0'],
  clusterEndpoint: 'https://192.168.1.100:6443',
  virtualAddresses: ['192.168.1.100', 'fd00::1'],
};

/** As talosctl up to 1.11 prints the configuration of Talos 1.12 and newer. */
const quotedTwice = (text: string) => printed(JSON.stringify(`${JSON.stringify(text)}\n`));

describe('a machine configuration', () => {
  it('is parsed from a recording with several documents in one string', () => {
    const recording = readRecordings('v1.13.3', 'healthy').find(({ argv }) => argv.includes('machineconfig'));
    expect(parseMachineConfigurations(recording?.stdout ?? '')).toEqual([
      {
        revision: { digest: expect.stringMatching(/^[\da-f]{64}$/), updatedAt: expect.any(Number) },
        node: '192.168.1.101',
        isOnDisk: false,
        value: {
          ...nothing,
          clusterEndpoint: 'https://127.0.0.1:6443',
          grubUsesImageArguments: true,
          kubernetesImages: kubernetesParts.map((part) => ({ part, tag: 'v1.34.1' })),
          fields: expect.arrayContaining([{ id: 'HostnameConfig', kind: 'HostnameConfig', name: null, path: [] }]),
        },
      },
    ]);
  });

  it('is parsed from a Talos 1.14 recording with an active and a persistent copy', () => {
    const { stdout } = JSON.parse(recorded('v1.14.0-rc.1', 'configuration.json')) as { stdout: string };
    const both = parseMachineConfigurations(stdout);
    expect(both.map(({ isOnDisk }) => isOnDisk)).toEqual([true, false]);
    for (const { value } of both) expect(value?.fields?.map(({ id }) => id)).toContain('KubeletConfig');
  });

  it('is parsed from a quoted string, a block scalar or a mapping', () => {
    const indented = old.replaceAll(/^/gm, '    ');
    expect(one(quoted(old))).toEqual(expected);
    expect(one(printed(`|\n${indented}`))).toEqual(expected);
    expect(one(printed(`\n${indented}`))).toEqual(expected);
    expect(one(quotedTwice(old))).toEqual(expected);
    expect(one(printed(JSON.stringify(`|-\n${indented}`)))).toEqual(expected);
  });

  it('says whether GRUB takes the kernel arguments of the image', () => {
    const install = (value: boolean) => one(quoted(`machine: {install: {grubUseUKICmdline: ${value}}}`));
    const fields = [expect.objectContaining({ path: ['machine', 'install', 'grubUseUKICmdline'] })];
    expect(install(true)).toEqual({ ...nothing, grubUsesImageArguments: true, fields });
    expect(install(false)).toEqual({ ...nothing, fields });
    expect(one(quoted('machine: {}\n---\nkind: UnattendedInstallConfig'))).toMatchObject({
      grubUsesImageArguments: true,
    });
  });

  it('lists the files and volumes that extensions may wait for', () => {
    const text = '{kind: EtcFileConfig, name: multipath.conf}\n---\n{kind: UserVolumeConfig, name: fscache}';
    expect(one(quoted(text))).toMatchObject({ etcFiles: ['multipath.conf'], userVolumes: ['fscache'] });
  });

  it('of Talos 1.14 has endpoint, image and virtual addresses in documents of their own', () => {
    const text = `machine: {type: controlplane, install: {image: "ghcr.io/siderolabs/installer:v1.13.9"}}
---
apiVersion: v1alpha1
kind: KubeClusterConfig
clusterName: homelab
endpoint: https://192.168.1.100:6443
---
apiVersion: v1alpha1
kind: UnattendedInstallConfig
installer: {image: "factory.talos.dev/metal-installer/376567988ad3:v1.14.0"}
provisioning: {diskSelector: {match: 'disk.dev_path == "/dev/nvme0n1"'}, wipe: false}
---
kind: Layer2VIPConfig
name: 192.168.1.100
link: eth0
---
kind: HCloudVIPConfig
name: 10.0.0.1
---
kind: Layer2VIPConfig
name: not-an-address
`;
    expect(one(quoted(text))).toEqual({
      ...nothing,
      installImage: 'factory.talos.dev/metal-installer/376567988ad3:v1.14.0',
      isUnattendedInstall: true,
      grubUsesImageArguments: true,
      diskSelector: 'disk.dev_path == "/dev/nvme0n1"',
      clusterEndpoint: 'https://192.168.1.100:6443',
      virtualAddresses: ['192.168.1.100', '10.0.0.1'],
      kubernetesImages: kubernetesParts.map((part) => ({ part, tag: null })),
      fields: [
        expect.objectContaining({ id: 'KubeClusterConfig' }),
        expect.objectContaining({ id: 'UnattendedInstallConfig' }),
        expect.objectContaining({ id: 'Layer2VIPConfig' }),
        expect.objectContaining({ id: 'HCloudVIPConfig' }),
        expect.objectContaining({ id: 'Layer2VIPConfig' }),
      ],
    });
  });

  it('lists the documents of the on-disk copy, which the next boot will use', async () => {
    const node = '192.168.1.101';
    const main = 'machine: {install: {image: a/b:v1}}\n';
    const disk = printed(JSON.stringify(`${main}---\nkind: KubeletConfig\n`)).replace('v1alpha1', 'persistent');
    const read = async (stdout: string) => {
      const runner = { ...expectCalls([]), run: async () => answer({ stdout }) };
      const way = { endpoint: 'e', timeoutMs: 1000 };
      return (await createTalosClient(runner).read('configuration', [node], way)).values.get(node);
    };
    const active = quoted(`${main}---\nkind: VolumeConfig\n`);
    expect(await read(`${disk}---\n${active}`)).toMatchObject({
      installImage: 'a/b:v1',
      fields: [expect.objectContaining({ id: 'KubeletConfig' })],
    });
    const worker = 'machine: {type: worker}\n';
    const pinned = quoted(`${worker}---\nkind: KubeletConfig\nimage: a/kubelet:v1.37.1\n`);
    expect(await read(`${quoted(worker).replace('v1alpha1', 'persistent')}---\n${pinned}`)).toMatchObject({
      kubernetesImages: [{ part: 'kubelet', tag: null }],
    });
    // Before Talos 1.10 there is only the one in use.
    expect(await read(active)).toMatchObject({ fields: [expect.objectContaining({ id: 'VolumeConfig' })] });
    const unreadable = printed('"a: [b"').replace('v1alpha1', 'persistent');
    expect(await read(`${unreadable}---\n${active}`)).toBeUndefined();
  });

  it('says whether kube-proxy uses IPVS, and whether the node loads its modules, in both forms', () => {
    const old = 'machine: {kernel: {modules: [{name: ip_vs}]}}\ncluster: {proxy: {mode: ipvs}}';
    const documents = 'kind: KubeProxyConfig\nmode: ipvs\n---\nkind: KernelModuleConfig\nname: ip_vs';
    for (const text of [old, documents]) {
      expect(one(quoted(text))).toMatchObject({ usesIpvs: true, kernelModules: ['ip_vs'] });
    }
  });

  it.each([
    ['controlplane', '{profiles: [{pluginConfig: [{args: {maxSkew: 1}}]}]}', [true, true]],
    ['controlplane', '{profiles: [{schedulerName: "1", plugins: null}]}', [true, undefined]],
    ['controlplane', '{profiles: [], parallelism: 8}', [undefined, true]],
    ['controlplane', '{}', [undefined, undefined]],
    ['worker', '{profiles: [{percentageOfNodesToScore: 50}]}', [undefined, undefined]],
  ])('says whether the scheduler of a %s has profiles and integers in %s', (type, config, expected) => {
    const read = one(quoted(`machine: {type: ${type}}\ncluster: {scheduler: {config: ${config}}}`));
    expect([read?.hasSchedulerProfiles, read?.hasSchedulerIntegers]).toEqual(expected);
  });

  it('lists the configured extension services, but not their settings', () => {
    const read = one(quoted('kind: ExtensionServiceConfig\nname: tailscale\nenvironment: [TS_AUTHKEY=private]'));
    expect(read).toMatchObject({ serviceConfigs: ['tailscale'] });
    expect(JSON.stringify(read)).not.toContain('private');
  });

  it('names the settings for containerd that Talos 1.15 no longer supports, in both forms', () => {
    const settings = [
      '[metrics]',
      '  address = "0.0.0.0:11234"',
      '[plugins."io.containerd.cri.v1.runtime".containerd]',
      '  default_runtime_name = "nvidia"',
    ];
    const lines = settings.map((line) => `        ${line}`).join('\n');
    const old = `machine:\n  files:\n    - path: /etc/cri/conf.d/20-customization.part\n      content: |\n${lines}`;
    const document = `kind: CRICustomizationConfig\nname: own\ncontent: |\n${lines}`;
    for (const text of [old, document]) {
      expect(one(quoted(text))).toMatchObject({
        oldContainerd: ['[metrics]', 'default_runtime_name = "nvidia"'],
      });
    }
    const current = old.replace('[metrics]', '[plugins."io.containerd.server.v1.metrics"]').replace('nvidia', 'runc');
    expect(one(quoted(current))).not.toHaveProperty('oldContainerd');
  });

  it('may have numbers without quotes where Talos wants text', () => {
    const files = 'files: [{path: /etc/cri/conf.d/a, content: 1}]';
    const text = `machine: {${files}, install: {image: a/b:v1, extraKernelArgs: [quiet, 1]}}\n---\nkind: CRICustomizationConfig\ncontent: 2`;
    expect(one(quoted(text))).toMatchObject({ installImage: 'a/b:v1', extraKernelArguments: ['quiet', '1'] });
  });

  it('is parsed per node, even if that of another node is invalid', () => {
    const stdout = [quoted(old), printed('"a: [b"', 'b'), printed('"machine: {install: 3}"', 'c')].join('---\n');
    expect(parseMachineConfigurations(stdout).map(({ node, value }) => [node, value !== null])).toEqual([
      ['192.168.1.101', true],
      ['b', false],
      ['c', false],
    ]);
  });

  it('may have CRLF line endings, both in the spec and around it', () => {
    const text = 'machine:\r\n  install:\r\n    image: a/b:v1\r\n---\r\nkind: Layer2VIPConfig\r\nname: 10.0.0.9\r\n';
    const printedOf = (node: string) => quoted(text).replace('192.168.1.101', node).replaceAll('\n', '\r\n');
    const value = {
      ...nothing,
      installImage: 'a/b:v1',
      virtualAddresses: ['10.0.0.9'],
      fields: [expect.objectContaining({ id: 'Layer2VIPConfig' })],
    };
    expect(parseMachineConfigurations(`${printedOf('a')}---\r\n${printedOf('b')}`)).toEqual([
      { node: 'a', isOnDisk: false, value, revision: expect.anything() },
      { node: 'b', isOnDisk: false, value, revision: expect.anything() },
    ]);
  });

  it('has secrets redacted in its kernel arguments, because plans show them', () => {
    const text = 'machine: {install: {extraKernelArgs: ["siderolink.api=https://o?jointoken=hunter"]}}';
    expect(one(quoted(text))?.extraKernelArguments).toEqual(['siderolink.api=https://o?jointoken=[hidden]']);
  });

  it('is read although an inline manifest makes it large', () => {
    const text = `machine: {install: {image: big}}\ncluster: {inlineManifests: [{contents: ${'x'.repeat(5_000_000)}}]}`;
    expect(one(quoted(text))?.installImage).toBe('big');
  });

  it('is free of control characters', () => {
    const text = 'machine: {install: {image: "a\\x1b[31mb", extraKernelArgs: ["x\\ny"]}}';
    const value = one(quoted(text));
    expect(value?.installImage).toBe('ab');
    expect(value?.extraKernelArguments[0]).not.toMatch(/\p{Cc}/u);
  });

  it.each([
    ['of aliases that grow', quoted(`${'a: &a [x, x]\n'}b: &b [${'*a, '.repeat(200)}]\nc: [${'*b, '.repeat(200)}]`)],
    ['that is none', 'hello'],
    ['that is empty', quoted('')],
    ['of empty documents', quoted('---\n---\n# nothing\n')],
    ['that is null', printed('null')],
    ['that is not there', 'node: 192.168.1.101\nmetadata: {}\n'],
    ['that is nested without an end', quoted('['.repeat(100_000))],
    ['with tags of its own', quoted('machine: !!js/function x')],
  ])('%s is rejected', (_, stdout) => {
    expect(parseMachineConfigurations(stdout).every(({ value }) => value === null)).toBe(true);
  });

  it.each(['machine: [s3cret', 'machine: {install: {image: {s3cret: 1}}}', 's3cret: *s3cret'])(
    'that cannot be read is never quoted: %j',
    async (text) => {
      const node = '192.168.1.101';
      const runner = { ...expectCalls([]), run: async () => answer({ stdout: quoted(text) }) };
      const reading = await createTalosClient(runner).read('configuration', [node], {
        endpoint: 'e',
        timeoutMs: 1000,
      });
      expect(reading.errors.get(node)).toMatchObject({
        kind: 'parse',
        message: 'the response cannot be read (the machine configuration)',
      });
      expect(JSON.stringify([...reading.errors, ...reading.values])).not.toContain('s3cret');
    },
  );
});
