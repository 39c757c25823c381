import type { Scenario, SimulatedNode } from '../cluster/scenario.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { getInstallation } from '../upgrade/effective-installation.ts';
import { type ConfigurableMachine, renderDocuments } from './configuration-documents.ts';
import { createFakeSecrets } from './fake-secrets.ts';

/** Returns the configuration as Talos stores it: one text, with comments and (fake) secrets. */
export function getNodeConfigurationText(
  { scenario, faults }: World,
  { declared, configHistory }: NodeState,
  which: 'active' | 'disk',
): string {
  const text = configHistory.at(-1)?.[which]?.applied.text ?? declared.configuration;
  if (text !== undefined) return text;
  const hostname = scenario.sharesConfigurations ? null : declared.hostname;
  return renderConfigYaml(scenario, { ...declared, hostname, installation: getInstallation(declared, faults) });
}

/** Images are pinned, as in `talosctl gen config`. Unpinned images would change with each Talos version's default. */
function renderComponentLines({ components = {} }: ConfigurableMachine, version: string): readonly string[] {
  const parts = {
    apiServer: 'kube-apiserver',
    controllerManager: 'kube-controller-manager',
    scheduler: 'kube-scheduler',
  };
  return Object.entries(parts).flatMap(([key, name]) => [
    `    ${key}:`,
    `        image: ${components[key]?.image ?? `registry.k8s.io/${name}:${version}`}`,
  ]);
}

/** Renders a complete machine configuration that `talosctl validate` accepts. */
export function renderConfigYaml(
  scenario: Scenario,
  machine: ConfigurableMachine,
  controlPlaneVersion = machine.kubernetesVersion,
): string {
  if (scenario.hasDocuments) return renderDocuments(scenario, machine, controlPlaneVersion);
  const { role, kubernetesVersion, features = {}, sysctls = {}, nodeLabels = {} } = machine;
  const isControlPlane = role === 'controlplane';
  const { text, encoded } = createFakeSecrets(scenario);
  const keyPair = (name: string, indent: string): readonly string[] => [
    `${indent}crt: ${encoded(`${name}-crt`)}`,
    `${indent}key: ${isControlPlane ? encoded(`${name}-key`) : '""'}`,
  ];
  return [
    'version: v1alpha1 # Indicates the schema used to decode the contents.',
    'debug: false # Enable verbose logging to the console.',
    'persist: true',
    '# Provides machine specific configuration options.',
    'machine:',
    `    type: ${role} # Defines the role of the machine within the cluster.`,
    `    token: ${text('machine-token')} # The \`token\` is used by a machine to join the PKI of the cluster.`,
    '    # The root certificate authority of the PKI.',
    '    ca:',
    ...keyPair('machine-ca', '        '),
    '    kubelet:',
    `        image: ghcr.io/siderolabs/kubelet:${kubernetesVersion} # The \`image\` field is an optional reference to an alternative kubelet image.`,
    '        ',
    '        # # The `extraArgs` field is used to provide additional flags to the kubelet.',
    '        # extraArgs:',
    '        #     key: value',
    ...renderNetworkLines(machine),
    ...renderInstallLines(machine),
    ...renderMappingLines('features', features),
    ...renderMappingLines('sysctls', sysctls),
    ...renderMappingLines('nodeLabels', nodeLabels),
    '# Provides cluster specific configuration options.',
    'cluster:',
    `    id: ${toYamlString(scenario.clusterId)} # Globally unique identifier for this cluster (base64 encoded random 32 bytes).`,
    `    secret: ${text('cluster-secret')} # Shared secret of cluster (base64 encoded random 32 bytes).`,
    '    # Provides control plane specific configuration options.',
    '    controlPlane:',
    `        endpoint: ${scenario.clusterEndpoint} # Endpoint is the canonical controlplane endpoint, which can be an IP address or a DNS hostname.`,
    `    clusterName: ${toYamlString(scenario.clusterName)} # Configures the cluster's name.`,
    `    token: ${text('bootstrap-token')} # The bootstrap token used to join the cluster.`,
    '    ca:',
    ...keyPair('kubernetes-ca', '        '),
    ...(isControlPlane
      ? [
          `    secretboxEncryptionSecret: ${text('secretbox')} # A key used for the encryption of secret data at rest.`,
          '    aggregatorCA:',
          ...keyPair('aggregator-ca', '        '),
          '    serviceAccount:',
          `        key: ${encoded('service-account-key')}`,
          ...renderComponentLines(machine, controlPlaneVersion),
          '    etcd:',
          '        ca:',
          ...keyPair('etcd-ca', '            '),
        ]
      : []),
    '',
  ].join('\n');
}

/** A talosconfig identifies its cluster by this CA certificate. */
export const getFakeTalosCa = (scenario: Scenario): string => createFakeSecrets(scenario).encoded('machine-ca-crt');

/** Quotes the text unless YAML would read it as a plain string. */
const toYamlString = (text: string): string =>
  /^(?!(?:true|false|null)$)[a-z][\w.-]*$/i.test(text) ? text : JSON.stringify(text);

function renderMappingLines(name: string, fields: Readonly<Record<string, string | boolean>>): readonly string[] {
  const entries = Object.entries(fields);
  if (entries.length === 0) return [];
  return [`    ${name}:`, ...entries.map(([key, value]) => `        ${key}: ${JSON.stringify(value)}`)];
}

function renderNetworkLines({ hostname, installation: { virtualAddress } }: ConfigurableMachine): readonly string[] {
  if (hostname === null && virtualAddress === null) return [];
  return [
    '    # Provides machine specific network configuration options.',
    '    network:',
    ...(hostname === null
      ? []
      : [`        hostname: ${toYamlString(hostname)} # Used to statically set the hostname for the machine.`]),
    ...(virtualAddress === null
      ? []
      : [
          '        interfaces:',
          '            - interface: eth0 # The interface name.',
          '              dhcp: true # Indicates if DHCP should be used to configure the interface.',
          '              # Virtual (shared) IP address configuration.',
          '              vip:',
          `                ip: ${virtualAddress} # Specifies the IP address to be used.`,
        ]),
  ];
}

function renderInstallLines({ installation }: ConfigurableMachine): readonly string[] {
  const { systemDisk, installImage, extraKernelArguments } = installation;
  return [
    '    # Used to provide instructions for installations.',
    '    install:',
    `        disk: /dev/${systemDisk} # The disk used for installations.`,
    ...(extraKernelArguments.length === 0 ? [] : ['        extraKernelArgs:']),
    ...extraKernelArguments.map((argument) => `            - ${argument}`),
    ...(installImage === null
      ? ['        # image: ghcr.io/siderolabs/installer:latest']
      : [`        image: ${installImage} # Allows for supplying the image used to perform the installation.`]),
    '        wipe: false # Indicates if the installation disk should be wiped at installation time.',
  ];
}

const imageFactoryUrl = 'https://factory.talos.dev';

/** Serves `get imagefactoryschematics`. Returns null for an image that the factory did not build. */
export function getFactorySchematicSpec({ scenario }: World, { installed }: NodeState): object | null {
  const { schematic, secureBoot } = installed;
  if (schematic === null) return null;
  const flavor = `${scenario.platform}-installer${secureBoot ? '-secureboot' : ''}`;
  return { schematicId: schematic, flavor, apiUrl: imageFactoryUrl };
}

/** Returns ROLE.yaml for a shared file, and otherwise HOSTNAME.yaml, or ADDRESS.yaml if the host name is unusual. */
function getConfigFileName({ hostname, address, role }: SimulatedNode, isShared: boolean): string {
  if (isShared) return `${role}.yaml`;
  return `${/^[a-z0-9][a-z0-9.-]*$/.test(hostname) ? hostname : address.replaceAll(':', '-')}.yaml`;
}

/** Returns the text of each machine configuration by file name, as a user would store them in a folder. */
export function buildConfigurationFiles(scenario: Scenario): ReadonlyMap<string, string> {
  const isShared = scenario.sharesConfigurations === true;
  const files = new Map<string, string>();
  for (const node of scenario.nodes) {
    const name = getConfigFileName(node, isShared);
    if (files.has(name)) continue;
    const hostname = isShared ? null : node.hostname;
    files.set(name, renderConfigYaml(scenario, { ...node, ...node.inFolder, hostname }, node.kubernetesVersion));
  }
  return files;
}
