import type { Scenario, SimulatedNode } from '../cluster/scenario.ts';
import type { SimulatedInstallation } from '../upgrade/installation.ts';
import { createFakeSecrets } from './fake-secrets.ts';

// The documents that `talosctl gen config` 1.14.0-rc.1 prints, without the API server's policies.

export interface ConfigurableMachine
  extends Pick<SimulatedNode, 'role' | 'kubernetesVersion' | 'sysctls' | 'nodeLabels' | 'features' | 'components'> {
  /** Null if several machines share one file. */
  readonly hostname: string | null;
  readonly installation: Pick<
    SimulatedInstallation,
    'systemDisk' | 'installImage' | 'extraKernelArguments' | 'virtualAddress'
  >;
}

type Document = readonly [kind: string, fields: object];

/** Writes block YAML by hand, because the YAML library is slow to load. */
function renderLines(value: object): readonly string[] {
  return Object.entries(value).flatMap(([key, fieldValue]) => {
    const label = Array.isArray(value) ? '-' : `${key}:`;
    if (typeof fieldValue === 'object' && Object.keys(fieldValue).length > 0)
      return [label, ...renderLines(fieldValue).map((line) => `    ${line}`)];
    const isPlain = typeof fieldValue === 'string' && /^(?!(?:true|false|null)$)[a-z][\w.:/-]*\w$/i.test(fieldValue);
    return `${label} ${isPlain ? fieldValue : JSON.stringify(fieldValue)}`;
  });
}

function buildMainDocument(scenario: Scenario, { role, features }: ConfigurableMachine): object {
  const { text, encoded } = createFakeSecrets(scenario);
  const isControlPlane = role === 'controlplane';
  const keyPair = (name: string) => ({
    crt: encoded(`${name}-crt`),
    key: isControlPlane ? encoded(`${name}-key`) : '',
  });
  return {
    ...{ version: 'v1alpha1', debug: false, persist: true },
    machine: {
      type: role,
      token: text('machine-token'),
      ca: keyPair('machine-ca'),
      features: { diskQuotaSupport: true, ...features },
    },
    cluster: { token: text('bootstrap-token'), ...(isControlPlane && { etcd: { ca: keyPair('etcd-ca') } }) },
  };
}

function listMachineDocuments(
  scenario: Scenario,
  { hostname, installation, sysctls }: ConfigurableMachine,
): readonly Document[] {
  const { installImage: image, systemDisk, virtualAddress } = installation;
  const provisioning = { diskSelector: { match: `disk.dev_path == "/dev/${systemDisk}"` }, wipe: false };
  const clusterSecret = createFakeSecrets(scenario).text('cluster-secret');
  return [
    ['DiscoveryServiceConfig', { name: 'default', endpoint: 'https://discovery.talos.dev/' }],
    ['DiscoveryIdentityConfig', { clusterID: scenario.clusterId, clusterSecret }],
    ['UnattendedInstallConfig', { ...(image !== null && { installer: { image } }), provisioning }],
    ['ResolverConfig', { hostDNS: { enabled: true, forwardKubeDNSToHost: true } }],
    ['VolumeConfig', { name: 'EPHEMERAL', mount: { secure: true } }],
    ['FilesystemTrimConfig', { interval: '168h0m0s' }],
    ['SecurityProfileConfig', { workloadIsolation: true }],
    ['HostnameConfig', hostname === null ? { auto: 'stable' } : { hostname }],
    ...(sysctls ? [['SysctlConfig', { params: sysctls }] as const] : []),
    ...(virtualAddress === null ? [] : [['Layer2VIPConfig', { name: virtualAddress, link: 'eth0' }] as const]),
  ];
}

/** Control planes have no taint, because the practice cluster runs applications on them. */
function listKubeletDocuments(
  scenario: Scenario,
  { role, nodeLabels, kubernetesVersion }: ConfigurableMachine,
): readonly Document[] {
  const labels = { ...(role === 'controlplane' && { 'node-role.kubernetes.io/control-plane': '' }), ...nodeLabels };
  const image = `ghcr.io/siderolabs/kubelet:${kubernetesVersion}`;
  return [
    ['KubeClusterConfig', { clusterName: scenario.clusterName, endpoint: scenario.clusterEndpoint }],
    ['KubeNodeConfig', { nodeIP: {}, labels }],
    ['KubeletConfig', { image, config: {}, defaultRuntimeSeccompProfileEnabled: true }],
    [
      'KubeNetworkConfig',
      { dnsDomain: 'cluster.local', podSubnets: ['10.244.0.0/16'], serviceSubnets: ['10.96.0.0/12'] },
    ],
    ['KubePrismConfig', { port: 7445 }],
  ];
}

function listRoleDocuments(
  scenario: Scenario,
  { role, components = {} }: ConfigurableMachine,
  version: string,
): readonly Document[] {
  const { text, pem } = createFakeSecrets(scenario);
  if (role !== 'controlplane') return [['KubeAPIServerCAConfig', { acceptedCAs: [pem('kubernetes-ca-crt')] }]];
  const authority = (name: string) => ({ issuingCA: { cert: pem(`${name}-crt`), key: pem(`${name}-key`) } });
  const image = (key: string, name: string) => components[key]?.image ?? `registry.k8s.io/${name}:${version}`;
  const providers = [{ secretbox: { keys: [{ name: 'key2', secret: text('secretbox') }] } }];
  return [
    ['KubeAPIServerCAConfig', authority('kubernetes-ca')],
    ['KubeAggregatorCAConfig', authority('aggregator-ca')],
    ['KubeAuthorizerConfig', { name: 'node', type: 'Node' }],
    ['KubeAuthorizerConfig', { name: 'rbac', type: 'RBAC' }],
    ['KubeEtcdEncryptionConfig', { config: { resources: [{ providers, resources: ['secrets'] }] } }],
    [
      'KubeServiceAccountConfig',
      { issuer: { privateKey: pem('service-account-key'), issuerURL: scenario.clusterEndpoint } },
    ],
    ['KubeAPIServerConfig', { image: image('apiServer', 'kube-apiserver') }],
    ['KubeControllerManagerConfig', { image: image('controllerManager', 'kube-controller-manager') }],
    ['KubeSchedulerConfig', { image: image('scheduler', 'kube-scheduler'), config: {} }],
    ['KubeProxyConfig', { image: image('proxy', 'kube-proxy'), config: {} }],
    ['KubeFlannelCNIConfig', { backendType: 'vxlan', backendPort: 4789 }],
    ['KubeCoreDNSConfig', { enabled: true }],
  ];
}

export function renderDocuments(scenario: Scenario, machine: ConfigurableMachine, controlPlaneVersion: string): string {
  const documents = [
    ...listMachineDocuments(scenario, machine),
    ...listKubeletDocuments(scenario, machine),
    ...listRoleDocuments(scenario, machine, controlPlaneVersion),
  ].map(([kind, fields]) => ({ apiVersion: 'v1alpha1', kind, ...fields }));
  return [buildMainDocument(scenario, machine), ...documents]
    .map((yamlDocument) => `${renderLines(yamlDocument).join('\n')}\n`)
    .join('---\n');
}
