import type { ConfigurationDocument } from '../drift/difference.ts';
import { valueAt } from '../drift/facts-of.ts';
import { type Fields, isFields } from '../fields.ts';
import type { PatchDocument, SharedSettings } from './choices.ts';
import { hasDocuments, patchDocument } from './patches.ts';

/** The settings that differ from the `gen config` defaults, independent of the configuration form. */
interface ClusterSettings {
  readonly network: Fields;
  /** The name of the CNI, e.g. "flannel" or "none". */
  readonly plugin: string;
  /** These are the manifest URLs of a CNI other than Flannel. */
  readonly pluginUrls: readonly unknown[];
  readonly flannel: Fields;
  readonly proxy: Fields;
  readonly dns: Fields;
  /** This is true if kube-proxy has old-form arguments. The new form uses a file and ignores most of them. */
  readonly hasOldArguments: boolean;
  /** If true, control planes also run workloads. */
  readonly schedules: boolean;
}

/** These defaults are the same in every version. */
const defaults: Fields = {
  dnsDomain: 'cluster.local',
  podSubnets: ['10.244.0.0/16'],
  serviceSubnets: ['10.96.0.0/12'],
  backendType: 'vxlan',
  backendPort: 4789,
  enabled: true,
  config: {},
};

/** Also turns "disabled" into "enabled". The image is dropped because it depends on the Kubernetes version. */
const own = (value: unknown): Fields =>
  Object.fromEntries(
    Object.entries(isFields(value) ? value : {})
      .map(([name, one]): [string, unknown] => (name === 'disabled' ? ['enabled', one !== true] : [name, one]))
      .filter(
        ([name, one]) =>
          !['apiVersion', 'kind', 'image'].includes(name) && JSON.stringify(one) !== JSON.stringify(defaults[name]),
      ),
  );

const isEmpty = (fields: Fields): boolean => Object.keys(fields).length === 0;

const ofControlPlane = 'node-role.kubernetes.io/control-plane';

/** Each setting is in only one form, because Talos rejects both together. */
function settingsIn(documents: readonly ConfigurationDocument[]): ClusterSettings {
  const old = (...path: readonly string[]): unknown => valueAt(documents, 'v1alpha1', 'cluster', ...path);
  const found = (kind: string): Fields | undefined => documents.find((one) => one.kind === kind)?.value;
  const { cni: _, ...network } = own(old('network'));
  const cni = own(old('network', 'cni'));
  const isPlugged = found('KubeNetworkConfig') === undefined || found('KubeFlannelCNIConfig') !== undefined;
  const node = found('KubeNodeConfig');
  const taints = isFields(node?.taints) ? node.taints : {};
  return {
    network: { ...network, ...own(found('KubeNetworkConfig')) },
    plugin: typeof cni.name === 'string' ? cni.name : isPlugged ? 'flannel' : 'none',
    pluginUrls: Array.isArray(cni.urls) ? cni.urls : [],
    flannel: { ...own(cni.flannel), ...own(found('KubeFlannelCNIConfig')) },
    proxy: { ...own(old('proxy')), ...own(found('KubeProxyConfig')) },
    hasOldArguments: !isEmpty(own(old('proxy', 'extraArgs'))),
    dns: { ...own(old('coreDNS')), ...own(found('KubeCoreDNSConfig')) },
    schedules: node === undefined ? old('allowSchedulingOnControlPlanes') === true : !(ofControlPlane in taints),
  };
}

const unlessEmpty = (name: string, fields: Fields): Fields => (isEmpty(fields) ? {} : { [name]: fields });

/** These fields also exist in the old form. */
const oldNames = [
  ...['dnsDomain', 'podSubnets', 'serviceSubnets', 'enabled', 'mode', 'extraArgs'],
  'kubeNetworkPoliciesEnabled',
];

type Written = Omit<SharedSettings, 'virtualAddress'>;

/** Up to Talos 1.13, all of these settings are in the main document. */
function oldForm({ network, plugin, pluginUrls, flannel, proxy, dns, schedules }: ClusterSettings): Written {
  const lost: string[] = [];
  const written = (kind: string, fields: Fields): Fields =>
    Object.fromEntries(
      Object.entries(fields).flatMap(([name, value]) => {
        if (oldNames.includes(name)) return [name === 'enabled' ? ['disabled', true] : [name, value]];
        lost.push(`${kind} ${name}`);
        return [];
      }),
    );
  const cluster = (fields: Fields): readonly PatchDocument[] => (isEmpty(fields) ? [] : [{ cluster: fields }]);
  const cni = {
    ...unlessEmpty('flannel', written('KubeFlannelCNIConfig', flannel)),
    ...(pluginUrls.length === 0 ? {} : { urls: pluginUrls }),
  };
  const isUsual = plugin === 'flannel' && isEmpty(cni);
  return {
    all: cluster(
      unlessEmpty('network', {
        ...written('KubeNetworkConfig', network),
        ...(isUsual ? {} : { cni: { name: plugin, ...cni } }),
      }),
    ),
    controlPlanes: cluster({
      ...unlessEmpty('proxy', written('KubeProxyConfig', proxy)),
      ...unlessEmpty('coreDNS', written('KubeCoreDNSConfig', dns)),
      ...(schedules ? { allowSchedulingOnControlPlanes: true } : {}),
    }),
    lost,
  };
}

/** Since Talos 1.14, each group of settings has its own document. */
function newForm(settings: ClusterSettings): Written {
  const { network, plugin, pluginUrls, flannel, proxy, dns, schedules, hasOldArguments } = settings;
  const written = (kind: string, fields: Fields): readonly PatchDocument[] =>
    isEmpty(fields) ? [] : [patchDocument(kind, fields)];
  return {
    all: written('KubeNetworkConfig', network),
    controlPlanes: [
      ...written('KubeProxyConfig', proxy),
      ...written('KubeCoreDNSConfig', dns),
      ...(schedules ? [patchDocument('KubeNodeConfig', { taints: { $patch: 'delete' } })] : []),
      ...(plugin === 'flannel'
        ? written('KubeFlannelCNIConfig', flannel)
        : [patchDocument('KubeFlannelCNIConfig', { $patch: 'delete' })]),
      ...pluginUrls.map((url, index) =>
        patchDocument('KubeExternalManifestConfig', {
          name: index === 0 ? 'custom-cni' : `custom-cni-${index + 1}`,
          url,
        }),
      ),
    ],
    lost: hasOldArguments ? ['cluster.proxy.extraArgs'] : [],
  };
}

function findVirtualAddress(documents: readonly ConfigurationDocument[]): string | null {
  const named = documents.find(({ kind }) => kind === 'Layer2VIPConfig')?.name;
  if (named) return named;
  const links = valueAt(documents, 'v1alpha1', 'machine', 'network', 'interfaces');
  const found = (Array.isArray(links) ? links : []).flatMap((one) =>
    isFields(one) && isFields(one.vip) && typeof one.vip.ip === 'string' ? one.vip.ip : [],
  );
  return found[0] ?? null;
}

/**
 * @param documents - the configuration of a running control plane, in either form
 * @param contract - the Talos version that the new configurations are generated for
 */
export function sharedSettings(documents: readonly ConfigurationDocument[], contract: string): SharedSettings {
  const settings = settingsIn(documents);
  const written = hasDocuments(contract) ? newForm(settings) : oldForm(settings);
  return { ...written, virtualAddress: findVirtualAddress(documents) };
}
