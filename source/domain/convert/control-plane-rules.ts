import { isPlainObject } from '../base/plain-object.ts';
import { manifestsSubsystem } from './manifest-rules.ts';
import { formatFieldPath, type OldFormReader, type OldFormSection } from './old-form.ts';
import {
  buildDocument,
  type ConversionContext,
  copyFields,
  getContentString,
  groupFields,
  isFeatureEnabled,
  type NewDocument,
  omitIfUnset,
  readEnabledFlag,
  readPem,
  refuseSplitSetting,
  type Subsystem,
} from './subsystem.ts';

const apiServerPath = 'cluster.apiServer';

/** KubeAPIServerConfig rejects these arguments, which belong in another document (types/k8s/apiserver.go). */
const relocatedArguments: readonly (readonly [argument: RegExp, kind: string])[] = [
  [/^(?:anonymous-auth|oidc-|authentication-config)/, 'KubeAuthenticationConfig'],
  [/^authorization-/, 'KubeAuthorizerConfig'],
];

function refuseRelocatedArguments(old: OldFormReader, server: OldFormSection): void {
  for (const { path } of server.in('extraArgs').entries()) {
    const kind = relocatedArguments.find(([argument]) => argument.test(String(path.at(-1))))?.[1];
    if (kind) old.refuse(`${formatFieldPath(path)} must be written as ${kind}`);
  }
}

/** Converts an admission plugin. `$patch: delete` is kept, because patches often delete Talos's default plugin. */
const convertAdmissionPlugin = (plugin: OldFormSection): readonly NewDocument[] =>
  buildDocument(
    'KubeAdmissionControlConfig',
    plugin.read('$patch') === 'delete' ? { $patch: 'delete' } : copyFields(plugin, 'configuration'),
    getContentString(plugin.take('name')) ?? '',
  );

const authorizersPath = `${apiServerPath}.authorizationConfig`;

/** In the old form, Talos puts Node first and RBAC second unless they are listed (controllers/k8s/control_plane.go). */
const withDefaultAuthorizers = (listed: readonly NewDocument[]): readonly NewDocument[] =>
  ['Node', 'RBAC'].reduce(
    (all, type, at) =>
      all.some(({ content }) => getContentString(content.type) === type)
        ? all
        : all.toSpliced(at, 0, ...buildDocument('KubeAuthorizerConfig', { type }, type.toLowerCase())),
    listed,
  );

/** Order matters, as the first authoriser to allow or deny wins. A patch's authorisers are appended or merged by name. */
function convertAuthorizers(old: OldFormReader, { isFirst, earlier }: ConversionContext): readonly NewDocument[] {
  const listed = old
    .at(authorizersPath)
    .entries()
    .flatMap((section) => {
      const fields = copyFields(section, 'type', 'webhook');
      if (getContentString(fields.type) === 'Webhook' && !fields.webhook)
        old.refuse(`${formatFieldPath(section.path)} has no webhook settings`);
      return buildDocument('KubeAuthorizerConfig', fields, getContentString(section.take('name')) ?? '');
    });
  if (isFirst) return withDefaultAuthorizers(listed);
  const before = earlier
    .values(authorizersPath)
    .flat()
    .filter(isPlainObject)
    .flatMap(({ name, type }) => buildDocument('KubeAuthorizerConfig', { type: String(type) }, String(name)));
  const order = (all: readonly NewDocument[]): string => [...new Set(all.map(({ name }) => name))].join();
  const isRepeated = listed.some(({ name }) => before.some((document) => document.name === name));
  if (
    isRepeated ||
    order(withDefaultAuthorizers([...before, ...listed])) !== order([...withDefaultAuthorizers(before), ...listed])
  ) {
    old.refuse(
      `the authorisers would run in a different order: move ${authorizersPath} to the first file that has ${apiServerPath}`,
    );
  }
  return listed;
}

const apiServerSubsystem: Subsystem = {
  name: 'api-server',
  fieldPaths: [apiServerPath, 'cluster.controlPlane.localAPIServerPort'],
  isForControlPlanes: true,
  createDocuments(old, context) {
    const { isFirst } = context;
    const server = old.at(apiServerPath);
    refuseRelocatedArguments(old, server);
    // Kubernetes no longer has pod security policies, so this field is dropped.
    server.read('disablePodSecurityPolicy');
    return [
      ...buildDocument('KubeAPIServerConfig', {
        ...copyFields(server, 'image', 'extraArgs', 'env', 'resources'),
        apiPort: omitIfUnset(old.at('cluster.controlPlane').take('localAPIServerPort')),
        certExtraSANs: server.take('certSANs'),
        // Startup probes are turned off, because they need anonymous access, which the old form does not allow.
        ...(isFirst && { startupProbes: false }),
      }),
      ...server.in('admissionControl').entries().flatMap(convertAdmissionPlugin),
      ...buildDocument('KubeAuditPolicyConfig', { configuration: omitIfUnset(server.take('auditPolicy')) }),
      ...(isFirst
        ? buildDocument('KubeAuthenticationConfig', { configuration: { anonymous: { enabled: false } } })
        : []),
      ...convertAuthorizers(old, context),
    ];
  },
};

/** Builds the rule for the controller manager or the scheduler, which a machine may disable. */
const createComponentSubsystem = (
  name: string,
  field: string,
  kind: string,
  ...extraFields: readonly string[]
): Subsystem => ({
  name,
  fieldPaths: [`cluster.${field}`, `machine.controlPlane.${field}`],
  isForControlPlanes: true,
  createDocuments: (old) =>
    buildDocument(kind, {
      enabled: readEnabledFlag(old.at(`machine.controlPlane.${field}`)),
      ...copyFields(old.at(`cluster.${field}`), 'image', ...extraFields, 'extraArgs', 'env', 'resources'),
    }),
});

const kubeProxySubsystem: Subsystem = {
  name: 'kube-proxy',
  fieldPaths: ['cluster.proxy'],
  isForControlPlanes: true,
  createDocuments(old) {
    const proxy = old.at('cluster.proxy');
    // The new form runs kube-proxy with a config file, so most arguments are ignored
    // (controllers/k8s/control_plane.go).
    if (proxy.in('extraArgs').entries().length > 0) {
      old.refuse('cluster.proxy.extraArgs must be written as KubeProxyConfig config');
    }
    return buildDocument('KubeProxyConfig', { enabled: readEnabledFlag(proxy), ...copyFields(proxy, 'image', 'mode') });
  },
};

const etcdEncryptionSubsystem: Subsystem = {
  // Existing Secrets become unreadable if the key names or their order change (k8stemplates/apiserver.go).
  name: 'secrets-encryption',
  fieldPaths: ['cluster.secretboxEncryptionSecret', 'cluster.aescbcEncryptionSecret'],
  isForControlPlanes: true,
  createDocuments(old, { earlier }) {
    const [secretbox, aescbc] = ['secretbox', 'aescbc'].map((name) =>
      omitIfUnset(old.at('cluster').take(`${name}EncryptionSecret`)),
    );
    if (!secretbox && !aescbc) return [];
    if (etcdEncryptionSubsystem.fieldPaths.flatMap(earlier.values).some(Boolean))
      refuseSplitSetting(old, 'the encryption of Secrets');
    const providers = [
      ...(secretbox ? [{ secretbox: { keys: [{ name: 'key2', secret: secretbox }] } }] : []),
      ...(aescbc ? [{ aescbc: { keys: [{ name: 'key1', secret: aescbc }] } }] : []),
      { identity: {} },
    ];
    return buildDocument('KubeEtcdEncryptionConfig', {
      config: { resources: [{ resources: ['secrets'], providers }] },
    });
  },
};

const serviceAccountSubsystem: Subsystem = {
  name: 'service-account',
  fieldPaths: ['cluster.serviceAccount'],
  isForControlPlanes: true,
  createDocuments(old, { endpoint, others }) {
    const privateKey = readPem(old, old.at('cluster.serviceAccount'), 'key');
    if (endpoint === null) old.refuse('the endpoint of the cluster, which issues the tokens, is not in this file');
    if (others.values('cluster.controlPlane.endpoint').some((other) => other !== endpoint)) {
      old.refuse('the endpoint of the cluster, which issues the tokens, is different in another file');
    }
    if (privateKey === undefined) old.refuse('cluster.serviceAccount has no key');
    return buildDocument('KubeServiceAccountConfig', {
      issuer: groupFields({ privateKey, issuerURL: endpoint ?? undefined }),
    });
  },
};

/** These rules follow types/k8s and controllers/k8s/control_plane*.go in the Talos source. */
export const controlPlaneSubsystems: readonly Subsystem[] = [
  serviceAccountSubsystem,
  {
    name: 'aggregator-ca',
    fieldPaths: ['cluster.aggregatorCA'],
    isForControlPlanes: true,
    createDocuments(old, { earlier }) {
      const authority = old.at('cluster.aggregatorCA');
      if (earlier.values('cluster.aggregatorCA').length > 0) refuseSplitSetting(old, 'cluster.aggregatorCA');
      const issuingCA = groupFields({ cert: readPem(old, authority, 'crt'), key: readPem(old, authority, 'key') });
      return buildDocument('KubeAggregatorCAConfig', { issuingCA });
    },
  },
  apiServerSubsystem,
  createComponentSubsystem('controller-manager', 'controllerManager', 'KubeControllerManagerConfig'),
  createComponentSubsystem('scheduler', 'scheduler', 'KubeSchedulerConfig', 'config'),
  kubeProxySubsystem,
  {
    name: 'core-dns',
    fieldPaths: ['cluster.coreDNS'],
    isForControlPlanes: true,
    createDocuments: (old) =>
      buildDocument('KubeCoreDNSConfig', {
        enabled: readEnabledFlag(old.at('cluster.coreDNS')),
        ...copyFields(old.at('cluster.coreDNS'), 'image'),
      }),
  },
  etcdEncryptionSubsystem,
  manifestsSubsystem,
  {
    name: 'talos-api-access',
    fieldPaths: ['machine.features.kubernetesTalosAPIAccess'],
    isForControlPlanes: true,
    createDocuments(old, context) {
      const path = 'machine.features.kubernetesTalosAPIAccess';
      const documents = buildDocument(
        'KubeTalosAPIAccessConfig',
        copyFields(old.at(path), 'allowedRoles', 'allowedKubernetesNamespaces'),
      );
      if (!isFeatureEnabled(old, path, context)) return [];
      if (documents.length === 0 && context.isFirst) old.refuse(`${path} is enabled, but allows no role or namespace`);
      return documents;
    },
  },
];
