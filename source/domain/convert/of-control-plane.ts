import { isFields } from '../fields.ts';
import { ofManifests } from './of-manifests.ts';
import { formatFieldPath, type OldForm, type OldSection } from './old-form.ts';
import {
  type Context,
  contentText,
  document,
  enabledBy,
  given,
  group,
  isSwitchedOn,
  type NewDocument,
  pemIn,
  refuseSplit,
  type Subsystem,
  same,
} from './subsystem.ts';

const apiServer = 'cluster.apiServer';

/** KubeAPIServerConfig rejects these arguments, which belong in another document (types/k8s/apiserver.go). */
const elsewhere: readonly (readonly [argument: RegExp, kind: string])[] = [
  [/^(?:anonymous-auth|oidc-|authentication-config)/, 'KubeAuthenticationConfig'],
  [/^authorization-/, 'KubeAuthorizerConfig'],
];

function refuseArguments(old: OldForm, server: OldSection): void {
  for (const { path } of server.in('extraArgs').entries()) {
    const kind = elsewhere.find(([argument]) => argument.test(String(path.at(-1))))?.[1];
    if (kind) old.refuse(`${formatFieldPath(path)} must be written as ${kind}`);
  }
}

/** Patches often delete the plugin that Talos configures by default. */
const pluginFor = (plugin: OldSection): readonly NewDocument[] =>
  document(
    'KubeAdmissionControlConfig',
    plugin.read('$patch') === 'delete' ? { $patch: 'delete' } : same(plugin, 'configuration'),
    contentText(plugin.take('name')) ?? '',
  );

const authorizers = `${apiServer}.authorizationConfig`;

/** In the old form, Talos puts Node first and RBAC second unless they are listed (controllers/k8s/control_plane.go). */
const withUsual = (listed: readonly NewDocument[]): readonly NewDocument[] =>
  ['Node', 'RBAC'].reduce(
    (all, type, at) =>
      all.some(({ content }) => contentText(content.type) === type)
        ? all
        : all.toSpliced(at, 0, ...document('KubeAuthorizerConfig', { type }, type.toLowerCase())),
    listed,
  );

/** The first authoriser with an opinion decides, so order matters. A patch's documents go last or merge by name. */
function authorizersFor(old: OldForm, { isFirst, earlier }: Context): readonly NewDocument[] {
  const listed = old
    .at(authorizers)
    .entries()
    .flatMap((one) => {
      const fields = same(one, 'type', 'webhook');
      if (contentText(fields.type) === 'Webhook' && !fields.webhook)
        old.refuse(`${formatFieldPath(one.path)} has no webhook settings`);
      return document('KubeAuthorizerConfig', fields, contentText(one.take('name')) ?? '');
    });
  if (isFirst) return withUsual(listed);
  const before = earlier
    .values(authorizers)
    .flat()
    .filter(isFields)
    .flatMap(({ name, type }) => document('KubeAuthorizerConfig', { type: String(type) }, String(name)));
  const order = (all: readonly NewDocument[]): string => [...new Set(all.map(({ name }) => name))].join();
  const isRepeated = listed.some(({ name }) => before.some((one) => one.name === name));
  if (isRepeated || order(withUsual([...before, ...listed])) !== order([...withUsual(before), ...listed])) {
    old.refuse(
      `the authorisers would run in a different order: move ${authorizers} to the first file that has ${apiServer}`,
    );
  }
  return listed;
}

const ofApiServer: Subsystem = {
  name: 'api-server',
  takes: [apiServer, 'cluster.controlPlane.localAPIServerPort'],
  isForControlPlanes: true,
  makes(old, context) {
    const { isFirst } = context;
    const server = old.at(apiServer);
    refuseArguments(old, server);
    // Kubernetes no longer has pod security policies, so this field is dropped.
    server.read('disablePodSecurityPolicy');
    return [
      ...document('KubeAPIServerConfig', {
        ...same(server, 'image', 'extraArgs', 'env', 'resources'),
        apiPort: given(old.at('cluster.controlPlane').take('localAPIServerPort')),
        certExtraSANs: server.take('certSANs'),
        // The probes need anonymous access, which the old form does not give.
        ...(isFirst && { startupProbes: false }),
      }),
      ...server.in('admissionControl').entries().flatMap(pluginFor),
      ...document('KubeAuditPolicyConfig', { configuration: given(server.take('auditPolicy')) }),
      ...(isFirst ? document('KubeAuthenticationConfig', { configuration: { anonymous: { enabled: false } } }) : []),
      ...authorizersFor(old, context),
    ];
  },
};

/** Builds the rule for the controller manager or the scheduler, which a machine may disable. */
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
    // The new form runs kube-proxy with a config file, so most arguments are ignored
    // (controllers/k8s/control_plane.go).
    if (proxy.in('extraArgs').entries().length > 0) {
      old.refuse('cluster.proxy.extraArgs must be written as KubeProxyConfig config');
    }
    return document('KubeProxyConfig', { enabled: enabledBy(proxy), ...same(proxy, 'image', 'mode') });
  },
};

const ofEncryption: Subsystem = {
  // Existing Secrets become unreadable if the key names or their order change (k8stemplates/apiserver.go).
  name: 'secrets-encryption',
  takes: ['cluster.secretboxEncryptionSecret', 'cluster.aescbcEncryptionSecret'],
  isForControlPlanes: true,
  makes(old, { earlier }) {
    const [secretbox, aescbc] = ['secretbox', 'aescbc'].map((name) =>
      given(old.at('cluster').take(`${name}EncryptionSecret`)),
    );
    if (!secretbox && !aescbc) return [];
    if (ofEncryption.takes.flatMap(earlier.values).some(Boolean)) refuseSplit(old, 'the encryption of Secrets');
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
  makes(old, { endpoint, others }) {
    const privateKey = pemIn(old, old.at('cluster.serviceAccount'), 'key');
    if (endpoint === null) old.refuse('the endpoint of the cluster, which issues the tokens, is not in this file');
    if (others.values('cluster.controlPlane.endpoint').some((other) => other !== endpoint)) {
      old.refuse('the endpoint of the cluster, which issues the tokens, is different in another file');
    }
    if (privateKey === undefined) old.refuse('cluster.serviceAccount has no key');
    return document('KubeServiceAccountConfig', {
      issuer: group({ privateKey, issuerURL: endpoint ?? undefined }),
    });
  },
};

/** These rules follow types/k8s and controllers/k8s/control_plane*.go in the Talos source. */
export const ofControlPlane: readonly Subsystem[] = [
  ofServiceAccount,
  {
    name: 'aggregator-ca',
    takes: ['cluster.aggregatorCA'],
    isForControlPlanes: true,
    makes(old, { earlier }) {
      const authority = old.at('cluster.aggregatorCA');
      if (earlier.values('cluster.aggregatorCA').length > 0) refuseSplit(old, 'cluster.aggregatorCA');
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
    makes(old, context) {
      const place = 'machine.features.kubernetesTalosAPIAccess';
      const documents = document(
        'KubeTalosAPIAccessConfig',
        same(old.at(place), 'allowedRoles', 'allowedKubernetesNamespaces'),
      );
      if (!isSwitchedOn(old, place, context)) return [];
      if (documents.length === 0 && context.isFirst) old.refuse(`${place} is enabled, but allows no role or namespace`);
      return documents;
    },
  },
];
