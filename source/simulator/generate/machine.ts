import { randomBytes } from 'node:crypto';
import { getNestedString, getNestedValue, type YamlMapping } from './documents.ts';

export interface GenConfigOptions {
  readonly clusterName: string;
  readonly endpoint: string;
  readonly secrets: YamlMapping;
  readonly installDisk: string;
  readonly installImage: string;
  /** This has no leading "v". */
  readonly kubernetesVersion: string;
  readonly dnsDomain: string;
  readonly additionalNames: readonly string[];
  readonly discovery: boolean;
  /** The Talos minor version whose defaults are written. */
  readonly contract: number;
}

export type GeneratedRole = 'controlplane' | 'worker';

/** From this minor version on, the host name has its own document (pkg/machinery/config/contract.go). */
const hostnameConfigMinMinor = 12;

/** Produces the same documents as talosctl 1.13, with the fields in the same order. */
export function generateMachineDocuments(options: GenConfigOptions, role: GeneratedRole): readonly YamlMapping[] {
  const main = {
    version: 'v1alpha1',
    debug: false,
    persist: true,
    machine: buildMachineSection(options, role),
    cluster: buildClusterSection(options, role),
  };
  if (options.contract < hostnameConfigMinMinor) return [main];
  return [main, { apiVersion: 'v1alpha1', kind: 'HostnameConfig', auto: 'stable' }];
}

/** A worker gets the certificate but not the key. */
function getAuthorityFields({ secrets }: GenConfigOptions, name: string, role: GeneratedRole): YamlMapping {
  const at = (part: string) => getNestedValue(secrets, 'certs', name, part);
  return { crt: at('crt'), key: role === 'controlplane' ? at('key') : '' };
}

function buildMachineSection(options: GenConfigOptions, role: GeneratedRole): YamlMapping {
  const { secrets, additionalNames, kubernetesVersion, installDisk, installImage } = options;
  return {
    type: role,
    token: getNestedValue(secrets, 'trustdinfo', 'token'),
    ca: getAuthorityFields(options, 'os', role),
    certSANs: additionalNames,
    kubelet: {
      image: `ghcr.io/siderolabs/kubelet:v${kubernetesVersion}`,
      defaultRuntimeSeccompProfileEnabled: true,
      disableManifestsDirectory: true,
    },
    install: { disk: installDisk, image: installImage, wipe: false, grubUseUKICmdline: true },
    features: {
      ...(options.contract < hostnameConfigMinMinor && { stableHostname: true }),
      diskQuotaSupport: true,
      kubePrism: { enabled: true, port: 7445 },
      hostDNS: { enabled: true, forwardKubeDNSToHost: true },
    },
    ...(role === 'controlplane' && {
      nodeLabels: { 'node.kubernetes.io/exclude-from-external-load-balancers': '' },
    }),
  };
}

function buildClusterSection(options: GenConfigOptions, role: GeneratedRole): YamlMapping {
  const { secrets, endpoint, clusterName, dnsDomain, discovery } = options;
  return {
    id: getNestedValue(secrets, 'cluster', 'id'),
    secret: getNestedValue(secrets, 'cluster', 'secret'),
    controlPlane: { endpoint },
    clusterName,
    network: { dnsDomain, podSubnets: ['10.244.0.0/16'], serviceSubnets: ['10.96.0.0/12'] },
    token: getNestedValue(secrets, 'secrets', 'bootstraptoken'),
    ...(role === 'controlplane' && {
      secretboxEncryptionSecret: getNestedValue(secrets, 'secrets', 'secretboxencryptionsecret'),
    }),
    ca: getAuthorityFields(options, 'k8s', role),
    ...(role === 'controlplane' && buildControlPlaneFields(options)),
    discovery: {
      enabled: discovery,
      ...(discovery && { registries: { kubernetes: { disabled: true }, service: {} } }),
    },
    ...(role === 'controlplane' && { etcd: { ca: getAuthorityFields(options, 'etcd', role) } }),
  };
}

function buildControlPlaneFields(options: GenConfigOptions): YamlMapping {
  const { secrets, kubernetesVersion } = options;
  const image = (name: string) => ({ image: `registry.k8s.io/${name}:v${kubernetesVersion}` });
  return {
    aggregatorCA: getAuthorityFields(options, 'k8saggregator', 'controlplane'),
    serviceAccount: { key: getNestedValue(secrets, 'certs', 'k8sserviceaccount', 'key') },
    apiServer: {
      ...image('kube-apiserver'),
      ...(options.additionalNames.length > 0 && { certSANs: options.additionalNames }),
      admissionControl: [podSecurityAdmission],
      auditPolicy: { apiVersion: 'audit.k8s.io/v1', kind: 'Policy', rules: [{ level: 'Metadata' }] },
    },
    controllerManager: image('kube-controller-manager'),
    proxy: image('kube-proxy'),
    scheduler: image('kube-scheduler'),
  };
}

const podSecurityAdmission = {
  name: 'PodSecurity',
  configuration: {
    apiVersion: 'pod-security.admission.config.k8s.io/v1alpha1',
    defaults: {
      audit: 'restricted',
      'audit-version': 'latest',
      enforce: 'baseline',
      'enforce-version': 'latest',
      warn: 'restricted',
      'warn-version': 'latest',
    },
    exemptions: { namespaces: ['kube-system'], runtimeClasses: [], usernames: [] },
    kind: 'PodSecurityConfiguration',
  },
};

/** The certificate in this talosconfig works only with the practice cluster. */
export function generateFakeTalosconfig({ clusterName, secrets }: GenConfigOptions): YamlMapping {
  const own = Buffer.from(`FAKE-SECRET-client-of-${clusterName}`).toString('base64');
  const context = { endpoints: [], ca: getNestedValue(secrets, 'certs', 'os', 'crt'), crt: own, key: own };
  return { context: clusterName, contexts: { [clusterName]: context } };
}

/** Has the structure that `talosctl gen secrets` writes, with a FAKE-SECRET placeholder for every secret. */
export function generateFakeSecrets(): YamlMapping {
  const own = randomBytes(8).toString('hex');
  const text = (name: string): string => `FAKE-SECRET-${name}-${own}`;
  const encoded = (name: string): string => Buffer.from(text(name)).toString('base64');
  const pair = (name: string) => ({ crt: encoded(`${name}-crt`), key: encoded(`${name}-key`) });
  return {
    cluster: { id: encoded('cluster-id'), secret: encoded('cluster-secret') },
    secrets: {
      bootstraptoken: text('bootstrap-token'),
      secretboxencryptionsecret: encoded('secretbox'),
    },
    trustdinfo: { token: text('machine-token') },
    certs: {
      etcd: pair('etcd-ca'),
      k8s: pair('kubernetes-ca'),
      k8saggregator: pair('aggregator-ca'),
      k8sserviceaccount: { key: encoded('service-account-key') },
      os: pair('machine-ca'),
    },
  };
}

/** Reads the cluster's secrets from the main document of a control plane. */
export function extractSecretsBundle(main: YamlMapping): YamlMapping {
  const at = (...path: readonly string[]) => getNestedValue(main, ...path);
  return {
    cluster: { id: at('cluster', 'id'), secret: at('cluster', 'secret') },
    secrets: {
      bootstraptoken: at('cluster', 'token'),
      secretboxencryptionsecret: at('cluster', 'secretboxEncryptionSecret'),
    },
    trustdinfo: { token: at('machine', 'token') },
    certs: {
      etcd: at('cluster', 'etcd', 'ca'),
      k8s: at('cluster', 'ca'),
      k8saggregator: at('cluster', 'aggregatorCA'),
      k8sserviceaccount: at('cluster', 'serviceAccount'),
      os: at('machine', 'ca'),
    },
  };
}

const requiredSecretPaths = [
  ['cluster', 'id'],
  ['cluster', 'secret'],
  ['secrets', 'bootstraptoken'],
  ['trustdinfo', 'token'],
  ...['etcd', 'k8s', 'k8saggregator', 'os'].flatMap((name) => [
    ['certs', name, 'crt'],
    ['certs', name, 'key'],
  ]),
  ['certs', 'k8sserviceaccount', 'key'],
] as const;

/** Returns the first missing path, such as "certs.os.key", or null if the bundle is complete. */
export function findMissingSecret(bundle: YamlMapping): string | null {
  return requiredSecretPaths.find((path) => getNestedString(bundle, ...path) === null)?.join('.') ?? null;
}
