import { describe, expect, it } from 'vitest';
import { extractSharedSettings } from '../../../source/domain/deploy/shared-settings.ts';

const main = (cluster: object, machine: object = {}) => ({
  kind: 'v1alpha1',
  name: null,
  value: { cluster, machine },
});
const document = (kind: string, fields: object = {}, name: string | null = null) => ({
  kind,
  name,
  value: { apiVersion: 'v1alpha1', kind, ...fields },
});
const network = {
  dnsDomain: 'cluster.local',
  podSubnets: ['10.244.0.0/16'],
  serviceSubnets: ['10.96.0.0/12'],
};
const taints = { 'node-role.kubernetes.io/control-plane': 'NoSchedule' };
const flannel = document('KubeFlannelCNIConfig', { backendType: 'vxlan', backendPort: 4789 });

describe.each(['v1.13.3', 'v1.14'])('the settings that a new %s node inherits from a running cluster', (contract) => {
  it.each([
    ['old', [main({ network, proxy: { image: 'registry.k8s.io/kube-proxy:v1.36.1' } })]],
    [
      'new',
      [
        main({}),
        document('KubeNetworkConfig', network),
        document('KubeProxyConfig', { image: 'x', config: {} }),
        document('KubeCoreDNSConfig', { enabled: true }),
        document('KubeNodeConfig', { taints }),
        flannel,
      ],
    ],
  ])('are empty if the cluster uses the Talos defaults in the %s form', (_, documents) => {
    expect(extractSharedSettings(documents, contract)).toEqual({
      ...{ all: [], controlPlanes: [], virtualAddress: null, lost: [] },
    });
  });

  const own = { podSubnets: ['10.1.0.0/16'] };
  const interfaces = [{ interface: 'eth0', vip: { ip: '10.0.0.9' } }];
  it.each([
    [
      'old',
      [
        main(
          {
            network: { ...network, ...own, cni: { name: 'none' } },
            proxy: { disabled: true, image: 'x' },
            allowSchedulingOnControlPlanes: true,
          },
          { network: { interfaces } },
        ),
      ],
    ],
    [
      'new',
      [
        main({}),
        document('KubeNetworkConfig', { ...network, ...own }),
        document('KubeProxyConfig', { enabled: false }),
        document('KubeNodeConfig', { labels: {} }),
        document('Layer2VIPConfig', { link: 'eth0' }, '10.0.0.9'),
      ],
    ],
  ])("are written in the node's form when the control plane uses the %s one", (_, documents) => {
    const old = {
      all: [{ cluster: { network: { ...own, cni: { name: 'none' } } } }],
      controlPlanes: [{ cluster: { proxy: { disabled: true }, allowSchedulingOnControlPlanes: true } }],
    };
    const apiVersion = 'v1alpha1';
    const later = {
      all: [{ apiVersion, kind: 'KubeNetworkConfig', ...own }],
      controlPlanes: [
        { apiVersion, kind: 'KubeProxyConfig', enabled: false },
        { apiVersion, kind: 'KubeNodeConfig', taints: { $patch: 'delete' } },
        { apiVersion, kind: 'KubeFlannelCNIConfig', $patch: 'delete' },
      ],
    };
    expect(extractSharedSettings(documents, contract)).toEqual({
      ...(contract === 'v1.14' ? later : old),
      ...{ virtualAddress: '10.0.0.9', lost: [] },
    });
  });

  it("are reported as lost if the node's form cannot express them", () => {
    const old = [main({ proxy: { extraArgs: { v: '2' } }, network: { cni: { name: 'custom', urls: ['u'] } } })];
    const later = [
      document('KubeNetworkConfig', network),
      document('KubeFlannelCNIConfig', { backendType: 'host-gw', extraArgs: ['--iface=eth0'] }),
    ];
    const isNew = contract === 'v1.14';
    expect(extractSharedSettings(old, contract).lost).toEqual(isNew ? ['cluster.proxy.extraArgs'] : []);
    expect(extractSharedSettings(later, contract).lost).toEqual(isNew ? [] : ['KubeFlannelCNIConfig backendType']);
  });
});

it.each([
  [{ allowSchedulingOnMasters: true }, [{ cluster: { allowSchedulingOnControlPlanes: true } }]],
  [{ allowSchedulingOnMasters: true, allowSchedulingOnControlPlanes: false }, []],
  [{ allowSchedulingOnMasters: false }, []],
])('lets a new control plane run workloads as the others do with %j', (cluster, patches) => {
  expect(extractSharedSettings([main(cluster)], 'v1.13').controlPlanes).toEqual(patches);
});
