import { fieldPathWords, type OldForm, type OldSection } from './old-form.ts';
import {
  contentText,
  document,
  enabledBy,
  group,
  type NewDocument,
  pemIn,
  type Subsystem,
  same,
} from './subsystem.ts';

const apiServer = 'cluster.apiServer';

/** Arguments that KubeAPIServerConfig refuses, with the document that has them instead (types/k8s/apiserver.go). */
const elsewhere: readonly (readonly [argument: RegExp, kind: string])[] = [
  [/^(?:anonymous-auth|oidc-|authentication-config)/, 'KubeAuthenticationConfig'],
  [/^authorization-/, 'KubeAuthorizerConfig'],
];

function refuseArguments(old: OldForm, server: OldSection): void {
  for (const { path } of server.in('extraArgs').entries()) {
    const kind = elsewhere.find(([argument]) => argument.test(String(path.at(-1))))?.[1];
    if (kind) old.refuse(`${fieldPathWords(path)} must be written as ${kind}`);
  }
}

/** People often delete the one that Talos has by default. */
const pluginFor = (plugin: OldSection): readonly NewDocument[] =>
  document(
    'KubeAdmissionControlConfig',
    plugin.read('$patch') === 'delete' ? { $patch: 'delete' } : same(plugin, 'configuration'),
    contentText(plugin.take('name')) ?? '',
  );

/** In the old form, Talos adds the first two unless they are listed (controllers/k8s/control_plane.go). */
function authorizersFor(server: OldSection, isFirst: boolean): readonly NewDocument[] {
  const listed = server
    .in('authorizationConfig')
    .entries()
    .flatMap((one) =>
      document('KubeAuthorizerConfig', same(one, 'type', 'webhook'), contentText(one.take('name')) ?? ''),
    );
  const has = (type: string): boolean => listed.some(({ content }) => contentText(content.type) === type);
  const usual = [
    ['Node', 'node'],
    ['RBAC', 'rbac'],
  ].flatMap(([type = '', name = '']) =>
    isFirst && !has(type) ? document('KubeAuthorizerConfig', { type }, name) : [],
  );
  return [...usual, ...listed];
}

const ofApiServer: Subsystem = {
  name: 'api-server',
  takes: [apiServer, 'cluster.controlPlane.localAPIServerPort'],
  isForControlPlanes: true,
  makes(old, { isFirst }) {
    const server = old.at(apiServer);
    refuseArguments(old, server);
    // Pod security policies are gone from Kubernetes.
    server.read('disablePodSecurityPolicy');
    return [
      ...document('KubeAPIServerConfig', {
        ...same(server, 'image', 'extraArgs', 'env', 'resources'),
        apiPort: old.at('cluster.controlPlane').take('localAPIServerPort'),
        certExtraSANs: server.take('certSANs'),
        // The probes need anonymous access, which the old form does not give.
        ...(isFirst && { startupProbes: false }),
      }),
      ...server.in('admissionControl').entries().flatMap(pluginFor),
      ...document('KubeAuditPolicyConfig', { configuration: server.take('auditPolicy') }),
      ...(isFirst
        ? document('KubeAuthenticationConfig', { configuration: { anonymous: { enabled: false } } })
        : []),
      ...authorizersFor(server, isFirst),
    ];
  },
};

/** The controller manager or the scheduler. A machine may do without them. */
const component = (name: string, field: string, kind: string, ...more: readonly string[]): Subsystem => ({
  name,
  takes: [`cluster.${field}`, `machine.controlPlane.${field}`],
  isForControlPlanes: true,
  makes: (old) =>
    document(kind, {
      enabled: enabledBy(old.at(`machine.controlPlane.${field}`)),
      ...same(old.at(`cluster.${field}`), 'image', ...more, 'extraArgs', 'env', 'resources'),
    }),
});

const ofProxy: Subsystem = {
  name: 'kube-proxy',
  takes: ['cluster.proxy'],
  isForControlPlanes: true,
  makes(old) {
    const proxy = old.at('cluster.proxy');
    // It is run with a configuration file, and then ignores most arguments (controllers/k8s/control_plane.go).
    if (proxy.in('extraArgs').entries().length > 0) {
      old.refuse('cluster.proxy.extraArgs must be written as KubeProxyConfig config');
    }
    return document('KubeProxyConfig', { enabled: enabledBy(proxy), ...same(proxy, 'image', 'mode') });
  },
};

const ofEncryption: Subsystem = {
  // With other names or another order, existing Secrets cannot be read (k8stemplates/apiserver.go).
  name: 'secrets-encryption',
  takes: ['cluster.secretboxEncryptionSecret', 'cluster.aescbcEncryptionSecret'],
  isForControlPlanes: true,
  makes(old) {
    const [secretbox, aescbc] = ['secretbox', 'aescbc'].map((name) =>
      old.at('cluster').take(`${name}EncryptionSecret`),
    );
    const providers = [
      ...(secretbox ? [{ secretbox: { keys: [{ name: 'key2', secret: secretbox }] } }] : []),
      ...(aescbc ? [{ aescbc: { keys: [{ name: 'key1', secret: aescbc }] } }] : []),
      { identity: {} },
    ];
    return document('KubeEtcdEncryptionConfig', {
      config: { resources: [{ resources: ['secrets'], providers }] },
    });
  },
};

const ofServiceAccount: Subsystem = {
  name: 'service-account',
  takes: ['cluster.serviceAccount'],
  isForControlPlanes: true,
  makes(old, { endpoint }) {
    const privateKey = pemIn(old, old.at('cluster.serviceAccount'), 'key');
    if (endpoint === null)
      old.refuse('the endpoint of the cluster, which issues the tokens, is not in this file');
    return document('KubeServiceAccountConfig', {
      issuer: group({ privateKey, issuerURL: endpoint ?? undefined }),
    });
  },
};

/** The name of a file without what a name may not have. */
const nameFor = (url: unknown): string =>
  (String(url).split(/[?#]/, 1)[0] ?? '')
    .replace(/\/+$/, '')
    .replace(/^.*\//, '')
    .replace(/\.(?:ya?ml|json)$/i, '')
    .toLowerCase()
    .replace(/[^a-z\d.-]+/g, '-')
    .replace(/^[.-]+|[.-]+$/g, '') || 'manifest';

const ofManifests: Subsystem = {
  name: 'manifests',
  takes: ['cluster.extraManifests', 'cluster.extraManifestHeaders', 'cluster.inlineManifests'],
  isTogether: true,
  makes(old) {
    const headers = old.at('cluster.extraManifestHeaders').whole();
    const names = new Map<string, number>();
    const external = old
      .at('cluster.extraManifests')
      .entries()
      .flatMap((entry) => {
        const url = entry.whole();
        const name = nameFor(url?.value);
        const count = (names.get(name) ?? 0) + 1;
        names.set(name, count);
        return document(
          'KubeExternalManifestConfig',
          { url, headers },
          count === 1 ? name : `${name}-${count}`,
        );
      });
    if (headers && external.length === 0)
      old.refuse('cluster.extraManifestHeaders is for manifests in another file');
    const inline = old
      .at('cluster.inlineManifests')
      .entries()
      .flatMap((one) =>
        document(
          'KubeInlineManifestConfig',
          { manifest: one.take('contents') },
          contentText(one.take('name')) ?? '',
        ),
      );
    return [...external, ...inline];
  },
};

/** What only control planes have: types/k8s, and control_plane*.go in controllers/k8s. */
export const ofControlPlane: readonly Subsystem[] = [
  ofServiceAccount,
  {
    name: 'aggregator-ca',
    takes: ['cluster.aggregatorCA'],
    isForControlPlanes: true,
    makes(old) {
      const authority = old.at('cluster.aggregatorCA');
      const issuingCA = group({ cert: pemIn(old, authority, 'crt'), key: pemIn(old, authority, 'key') });
      return document('KubeAggregatorCAConfig', { issuingCA });
    },
  },
  ofApiServer,
  component('controller-manager', 'controllerManager', 'KubeControllerManagerConfig'),
  component('scheduler', 'scheduler', 'KubeSchedulerConfig', 'config'),
  ofProxy,
  {
    name: 'core-dns',
    takes: ['cluster.coreDNS'],
    isForControlPlanes: true,
    makes: (old) =>
      document('KubeCoreDNSConfig', {
        enabled: enabledBy(old.at('cluster.coreDNS')),
        ...same(old.at('cluster.coreDNS'), 'image'),
      }),
  },
  ofEncryption,
  ofManifests,
  {
    name: 'talos-api-access',
    takes: ['machine.features.kubernetesTalosAPIAccess'],
    isForControlPlanes: true,
    makes(old, { isFirst }) {
      const access = old.at('machine.features.kubernetesTalosAPIAccess');
      const isEnabled = access.read('enabled') === true;
      const fields = same(access, 'allowedRoles', 'allowedKubernetesNamespaces');
      if (!isEnabled && !isFirst) {
        old.refuse('machine.features.kubernetesTalosAPIAccess does not say that it is enabled');
      }
      return isEnabled ? document('KubeTalosAPIAccessConfig', fields) : [];
    },
  },
];
