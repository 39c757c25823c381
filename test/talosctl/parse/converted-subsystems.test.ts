import { describe, expect, it } from 'vitest';
import { type MachineToConvert, planConversion } from '../../../source/domain/convert/plan.ts';
import { conflictingPathsByKind } from '../../../source/domain/talos/setting-table.ts';
import { parseConfigDocuments } from '../../../source/talosctl/parse/configuration-documents.ts';
import { moveFieldsToDocuments } from '../../../source/talosctl/parse/converted-text.ts';

const ryzen: MachineToConvert = {
  name: 'ryzen',
  role: 'controlplane',
  version: 'v1.14.2',
  files: ['base.yaml', 'a.yaml'],
};

/** What the patch is merged into has the new form already. */
const base = {
  file: 'base.yaml',
  documents: Object.keys(conflictingPathsByKind).map((kind) => ({ kind, name: null, value: {} })),
};

/** The new documents of a patch, without the lines that all have. */
function converted(text: string, more: Partial<MachineToConvert> = {}, only: readonly string[] | null = null): string {
  const read = parseConfigDocuments(text);
  if (!('documents' in read)) throw new Error(read.reason);
  const [, plan] = planConversion([base, { file: 'a.yaml', documents: read.documents }], [{ ...ryzen, ...more }], only);
  if (!plan) return '';
  const stays = plan.stays.map(({ subsystem, reason }) => `${subsystem}: ${reason}`);
  return [...stays, moveFieldsToDocuments(text, plan).replaceAll('apiVersion: v1alpha1\n', '')].join('\n').trimEnd();
}

const pem = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
const base64 = btoa(pem);

describe('converting the settings of a patch to new documents', () => {
  it.each<readonly [name: string, old: string, now: string]>([
    [
      'name servers and search domains, of which an empty list has a meaning',
      'machine:\n  network:\n    nameservers: [1.1.1.1]\n    searchDomains: []\n    disableSearchDomain: true',
      'kind: ResolverConfig\nnameservers:\n  - address: 1.1.1.1\nsearchDomains:\n  domains: []\n  disableDefault: true',
    ],
    [
      'static hosts',
      'machine:\n  network:\n    extraHostEntries:\n      - ip: 10.0.0.1\n        aliases:\n          - nas # old',
      'kind: StaticHostConfig\nname: 10.0.0.1\nhostnames:\n  - nas # old',
    ],
    ['time that is not set', 'machine:\n  time:\n    disabled: true', 'kind: TimeSyncConfig\nenabled: false'],
    [
      'kernel modules',
      'machine:\n  kernel:\n    modules:\n      - name: zfs\n        parameters:\n          - zfs_arc_max=1',
      'kind: KernelModuleConfig\nname: zfs\nparameters:\n  - zfs_arc_max=1',
    ],
    [
      'files in /etc',
      'machine:\n  files:\n    - path: /etc/nfsmount.conf\n      permissions: 0o644\n      op: overwrite\n      content: |\n        nfsvers=4.2\n',
      'kind: EtcFileConfig\nname: nfsmount.conf\nmode: 0o644\ncontents: |\n  nfsvers=4.2',
    ],
    [
      'mirrors and logins of registries',
      `machine:\n  registries:\n    mirrors:\n      docker.io:\n        overridePath: true\n        endpoints:\n          - https://mirror\n    config:\n      ghcr.io:\n        auth:\n          username: me\n        tls:\n          ca: ${base64}\n`,
      'kind: RegistryMirrorConfig\nname: docker.io\nendpoints:\n  - url: https://mirror\n    overridePath: true\n---\nkind: RegistryAuthConfig\nname: ghcr.io\nusername: me\n---\nkind: RegistryTLSConfig\nname: ghcr.io\nca: |\n  -----BEGIN CERTIFICATE-----\n  AAAA\n  -----END CERTIFICATE-----',
    ],
    [
      'encrypted disks',
      'machine:\n  systemDiskEncryption:\n    state:\n      provider: luks2\n      keys:\n        - nodeID: {}\n          slot: 0',
      'kind: VolumeConfig\nname: STATE\nencryption:\n  provider: luks2\n  keys:\n    - nodeID: {}\n      slot: 0',
    ],
    [
      'a disk by its link',
      'machine:\n  install:\n    disk: /dev/disk/by-id/nvme-1',
      'kind: UnattendedInstallConfig\nprovisioning:\n  diskSelector:\n    match: \'"/dev/disk/by-id/nvme-1" in disk.symlinks\'',
    ],
    [
      'a disk by what it is',
      'machine:\n  install:\n    diskSelector:\n      model: WD*\n      type: nvme',
      'kind: UnattendedInstallConfig\nprovisioning:\n  diskSelector:\n    match: glob("WD*", disk.model) && disk.transport == "nvme" && disk.transport != "" && !disk.readonly && !disk.cdrom',
    ],
    [
      'workloads on control planes, whose taint is in another file',
      'cluster:\n  allowSchedulingOnControlPlanes: true',
      'kind: KubeNodeConfig\ntaints:\n  node-role.kubernetes.io/control-plane:\n    $patch: delete',
    ],
    [
      'another network than Flannel, which is in another file',
      'cluster:\n  network:\n    cni:\n      name: none\n    podSubnets: [10.1.0.0/16]\n    serviceSubnets: [10.2.0.0/16]\n  proxy:\n    disabled: true',
      'kind: KubeNetworkConfig\npodSubnets: [10.1.0.0/16]\nserviceSubnets: [10.2.0.0/16]\n---\nkind: KubeFlannelCNIConfig\n$patch: delete\n---\nkind: KubeProxyConfig\nenabled: false',
    ],
    [
      'the keys of Secrets under their old names',
      'cluster:\n  aescbcEncryptionSecret: abc=',
      'kind: KubeEtcdEncryptionConfig\nconfig:\n  resources:\n    - resources:\n        - secrets\n      providers:\n        - aescbc:\n            keys:\n              - name: key1\n                secret: abc=\n        - identity: {}',
    ],
    [
      'manifests',
      'cluster:\n  extraManifests:\n    - https://example.org/a/Deploy_me.yaml\n    - https://example.org/b/deploy-me.yaml\n  inlineManifests:\n    - name: x\n      contents: |\n        a: 1\n',
      'kind: KubeExternalManifestConfig\nname: deploy-me\nurl: https://example.org/a/Deploy_me.yaml\n---\nkind: KubeExternalManifestConfig\nname: deploy-me-2\nurl: https://example.org/b/deploy-me.yaml\n---\nkind: KubeInlineManifestConfig\nname: x\nmanifest: |\n  a: 1',
    ],
    [
      'a certificate authority without its key',
      `cluster:\n  ca:\n    crt: ${base64}\n    key: ""`,
      'kind: KubeAPIServerCAConfig\nacceptedCAs:\n  - |\n    -----BEGIN CERTIFICATE-----\n    AAAA\n    -----END CERTIFICATE-----',
    ],
  ])('%s', (_, old, now) => {
    expect(converted(old)).toBe(now);
  });

  it('converts interfaces only on request, and keeps the DHCP client identity', () => {
    const old =
      'machine:\n  network:\n    interfaces:\n      - interface: eth0\n        dhcp: true\n        vip:\n          ip: 10.0.0.9\n        vlans:\n          - vlanId: 5\n            addresses: [10.5.0.2/24]\n            routes:\n              - network: 0.0.0.0/0\n                gateway: 10.5.0.1';
    expect(converted(old)).toContain('interfaces: only converted with --only interfaces: afterwards');
    expect(converted(old, {}, ['interfaces'])).toBe(
      [
        'kind: LinkConfig\nname: eth0\nup: true',
        'kind: DHCPv4Config\nname: eth0\nclientIdentifier: none',
        'kind: Layer2VIPConfig\nname: 10.0.0.9\nlink: eth0',
        'kind: VLANConfig\nname: eth0.5\nvlanID: 5\nparent: eth0\naddresses:\n  - address: 10.5.0.2/24\nroutes:\n  - gateway: 10.5.0.1',
      ].join('\n---\n'),
    );
  });
});

describe('settings that are left unconverted, with a reason', () => {
  it.each<readonly [old: string, reason: string]>([
    [
      'machine:\n  kubelet:\n    image: x\n    extraMounts:\n      - source: /var/lib/longhorn',
      'kubelet: machine.kubelet.extraMounts has no equivalent in the new form',
    ],
    [
      'machine:\n  files:\n    - path: /var/x\n      content: a',
      'files: machine.files[0] writes /var/x, which has no equivalent in the new form',
    ],
    [
      'cluster:\n  apiServer:\n    image: x\n    extraArgs:\n      oidc-issuer-url: https://a',
      'api-server: cluster.apiServer.extraArgs.oidc-issuer-url must be written as KubeAuthenticationConfig',
    ],
    [
      'cluster:\n  proxy:\n    image: x\n    extraArgs:\n      v: 2',
      'kube-proxy: cluster.proxy.extraArgs must be written as KubeProxyConfig config',
    ],
    [
      'machine:\n  kubelet:\n    image: x\n    extraArgs:\n      $patch: delete',
      'kubelet: machine.kubelet has a $patch: write that for the new documents by hand',
    ],
    [
      `cluster:\n  ca:\n    crt: \${CA}`,
      'kubernetes-ca: cluster.ca.crt is not readable here, and the new form needs it as PEM',
    ],
    [
      'machine:\n  kubelet:\n    clusterDNS: [10.0.0.1]',
      'kubelet: KubeletConfig needs image, which no file sets: set it in the old form first',
    ],
    [
      'machine:\n  sysctls:\n    a: b\n---\nkind: SysctlConfig\nparams:\n  c: d',
      'sysctls: SysctlConfig has params already: merge them by hand',
    ],
  ])('%j', (old, reason) => {
    expect(converted(old)).toBe(`${reason}\n${old}`);
  });
});
