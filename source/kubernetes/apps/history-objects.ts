import * as z from 'zod';
import type { NeededObject, RelatedObject, Revision, WorkloadManager } from '../../domain/apps/history.ts';
import { listTemplateDifferences } from '../../domain/apps/template-differences.ts';
import type { Labels } from '../../domain/kubernetes/label-selector.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { listSchema, oneLineSchema, selectorSchema, stringRecordSchema, timeOrZeroSchema } from '../client/schemas.ts';
import { countSchema } from './owners.ts';

/** It has no annotations, because kubectl copies a ConfigMap's whole content into one. */
const datedMetadataSchema = z.object({
  name: oneLineSchema,
  creationTimestamp: timeOrZeroSchema,
  managedFields: listSchema(
    z.object({ time: timeOrZeroSchema, fieldsV1: z.record(z.string(), z.unknown()).nullish() }),
  ),
});

const ownedMetadataSchema = datedMetadataSchema.extend({
  uid: z.string().nullish(),
  labels: stringRecordSchema,
  annotations: stringRecordSchema,
  ownerReferences: listSchema(
    z.object({
      kind: oneLineSchema,
      name: oneLineSchema,
      uid: z.string().nullish(),
      controller: z.boolean().nullish(),
    }),
  ),
});

type DatedMetadata = z.output<typeof datedMetadataSchema>;

function getWriteTime({ creationTimestamp, managedFields }: DatedMetadata, ...fields: readonly string[]): number {
  const writes = managedFields.filter(({ fieldsV1 }) => fields.some((field) => fieldsV1?.[`f:${field}`]));
  return Math.max(creationTimestamp, ...writes.map(({ time }) => time));
}

const namedSchema = z.object({ name: z.string().nullish(), optional: z.boolean().nullish() }).nullish();

const containersSchema = listSchema(
  z.object({
    env: listSchema(
      z.object({ valueFrom: z.object({ configMapKeyRef: namedSchema, secretKeyRef: namedSchema }).nullish() }),
    ),
    envFrom: listSchema(z.object({ configMapRef: namedSchema, secretRef: namedSchema })),
  }),
);

const volumeSchema = z.object({
  configMap: namedSchema,
  secret: z.object({ secretName: z.string().nullish(), optional: z.boolean().nullish() }).nullish(),
  persistentVolumeClaim: z.object({ claimName: z.string().nullish() }).nullish(),
  projected: z.object({ sources: listSchema(z.object({ configMap: namedSchema, secret: namedSchema })) }).nullish(),
});

const templateSchema = z.object({
  metadata: z.object({ labels: stringRecordSchema }).nullish(),
  spec: z
    .object({ containers: containersSchema, initContainers: containersSchema, volumes: listSchema(volumeSchema) })
    .nullish(),
});

export const workloadObjectSchema = z.object({
  metadata: ownedMetadataSchema,
  spec: z.object({ selector: selectorSchema, template: templateSchema }),
});

export type WorkloadObject = z.output<typeof workloadObjectSchema>;

type Reference = NeededObject & { readonly isOptional: boolean };

const toReference = (kind: NeededObject['kind'], named: z.output<typeof namedSchema>): readonly Reference[] =>
  named?.name ? [{ kind, name: sanitizeLine(named.name), isOptional: named.optional === true }] : [];

function listReferences({ spec }: z.output<typeof templateSchema>): readonly Reference[] {
  const { containers = [], initContainers = [], volumes = [] } = spec ?? {};
  const ofContainers = [...initContainers, ...containers].flatMap(({ env, envFrom }) => [
    ...env.map(({ valueFrom }) => ({ configMap: valueFrom?.configMapKeyRef, secret: valueFrom?.secretKeyRef })),
    ...envFrom.map(({ configMapRef, secretRef }) => ({ configMap: configMapRef, secret: secretRef })),
  ]);
  const ofVolumes = volumes.flatMap(({ configMap, secret, projected }) => [
    { configMap, secret: { name: secret?.secretName, optional: secret?.optional } },
    ...(projected?.sources ?? []),
  ]);
  return [
    ...[...ofContainers, ...ofVolumes].flatMap(({ configMap, secret }) => [
      ...toReference('ConfigMap', configMap),
      ...toReference('Secret', secret),
    ]),
    ...volumes.flatMap((volume) =>
      toReference('PersistentVolumeClaim', { name: volume.persistentVolumeClaim?.claimName }),
    ),
  ];
}

export function listConfigMapNames({ spec }: WorkloadObject): readonly string[] {
  return [...new Set(listReferences(spec.template).flatMap(({ kind, name }) => (kind === 'ConfigMap' ? name : [])))];
}

export const toObjectKey = ({ kind, name }: NeededObject): string => `${kind}/${name}`;

/** A tool that names its objects by their content, as kustomize does, deletes the old ones with each update. */
function listDoubts(template: unknown, owner: WorkloadObject): Pick<Revision, 'doubts'> {
  const current = new Set(listReferences(owner.spec.template).map(toObjectKey));
  const needed = listReferences(templateSchema.safeParse(template).data ?? {}).filter(({ isOptional }) => !isOptional);
  const doubts = [...new Map(needed.map((object) => [toObjectKey(object), object]))]
    .filter(([key]) => !current.has(key))
    .map(([, { kind, name }]) => ({ kind, name, isGone: false }));
  return doubts.length > 0 ? { doubts } : {};
}

export function findManager({ metadata }: WorkloadObject): WorkloadManager | null {
  const { labels, annotations, ownerReferences } = metadata;
  const owner = ownerReferences.find(({ controller }) => controller);
  if (owner) return { tool: 'operator', source: `${owner.kind} ${owner.name}` };
  const argoApp = annotations['argocd.argoproj.io/tracking-id']?.split(':')[0] ?? labels['argocd.argoproj.io/instance'];
  const marks = [
    ['Flux', 'HelmRelease', labels['helm.toolkit.fluxcd.io/name']],
    ['Flux', 'Kustomization', labels['kustomize.toolkit.fluxcd.io/name']],
    ['Argo CD', 'Application', argoApp],
    ['Helm', 'release', annotations['meta.helm.sh/release-name']],
  ] as const;
  const [tool, kind, name] = marks.find((mark) => mark[2]) ?? [];
  return tool && name ? { tool, source: `${kind} ${sanitizeLine(name)}` } : null;
}

const templateHolderSchema = z.object({ template: z.unknown().optional() }).nullish();

/** A ReplicaSet or a ControllerRevision. */
export const revisionObjectSchema = z.object({
  metadata: ownedMetadataSchema,
  revision: countSchema,
  spec: templateHolderSchema,
  data: z.object({ spec: templateHolderSchema }).nullish(),
  status: z.object({ readyReplicas: countSchema }).nullish(),
});

type RevisionObject = z.output<typeof revisionObjectSchema>;

const getNumber = ({ revision, metadata }: RevisionObject): number =>
  revision ?? Number(metadata.annotations['deployment.kubernetes.io/revision']);

const getTemplate = ({ spec, data }: RevisionObject): unknown => (spec ?? data?.spec)?.template;

/** A template that is applied again keeps its object, and only gets a new number. A rollback keeps its old date. */
function getRolloutTime({ metadata }: RevisionObject, before: RevisionObject | undefined, owner: WorkloadObject) {
  const { creationTimestamp, annotations } = metadata;
  if (!before || before.metadata.creationTimestamp > creationTimestamp) return creationTimestamp;
  if (!annotations['deployment.kubernetes.io/revision-history']) return getWriteTime(metadata, 'revision');
  // Each of these times may also be that of a later edit, such as scaling.
  return Math.min(getWriteTime(metadata, 'spec'), getWriteTime(owner.metadata, 'spec'));
}

/** Keeps only how the templates differ, because they may hold secrets. */
export function toRevisions(all: readonly RevisionObject[], owner: WorkloadObject): readonly Revision[] {
  const own = all
    .filter(
      (revision) =>
        getNumber(revision) > 0 && revision.metadata.ownerReferences.some(({ uid }) => uid === owner.metadata.uid),
    )
    .toSorted((a, b) => getNumber(a) - getNumber(b));
  const newest = own.map(getTemplate).at(-1);
  return own.map((revision, index) => ({
    number: getNumber(revision),
    at: getRolloutTime(revision, own[index - 1], owner),
    hasReadyPods: Boolean(revision.status?.readyReplicas),
    differences: listTemplateDifferences(getTemplate(revision), newest).map(({ kind, text }) => ({
      kind,
      text: sanitizeLine(text),
    })),
    ...listDoubts(getTemplate(revision), owner),
  }));
}

const toRelatedObject = (kind: RelatedObject['kind'], metadata: DatedMetadata): RelatedObject => ({
  kind,
  name: metadata.name,
  createdAt: metadata.creationTimestamp,
  changedAt: getWriteTime(metadata, 'spec', 'data', 'binaryData'),
});

export const configMapSchema = z
  .object({ metadata: datedMetadataSchema })
  .transform(({ metadata }) => toRelatedObject('ConfigMap', metadata));

export const networkPolicySchema = z
  .object({
    metadata: datedMetadataSchema,
    spec: z.object({ podSelector: selectorSchema, policyTypes: listSchema(z.string()) }),
  })
  .transform(({ metadata, spec }) => ({
    policy: {
      ...toRelatedObject('NetworkPolicy', metadata),
      ...(!spec.policyTypes.includes('Egress') && { isIngressOnly: true as const }),
    },
    selector: spec.podSelector ?? { matchLabels: {}, matchExpressions: [] },
  }));

const ciliumRuleSchema = z.object({
  endpointSelector: selectorSchema,
  egress: listSchema(z.unknown()),
  egressDeny: listSchema(z.unknown()),
});

/** Each rule has a selector of its own. One without it is for nodes. */
export const createCiliumPolicySchema = (kind: RelatedObject['kind']) =>
  z
    .object({ metadata: datedMetadataSchema, spec: ciliumRuleSchema.nullish(), specs: listSchema(ciliumRuleSchema) })
    .transform(({ metadata, spec, specs }) =>
      [...(spec ? [spec] : []), ...specs].flatMap(({ endpointSelector, egress, egressDeny }) => {
        const isIngressOnly = egress.length + egressDeny.length === 0;
        const policy = { ...toRelatedObject(kind, metadata), ...(isIngressOnly && { isIngressOnly }) };
        return endpointSelector ? { policy, selector: endpointSelector } : [];
      }),
    );

/** Cilium adds the namespace to a pod's labels, and a selector may name their source. */
export const toCiliumLabels = (labels: Labels, namespace: string): Labels =>
  Object.fromEntries(
    Object.entries({ ...labels, 'io.kubernetes.pod.namespace': namespace }).flatMap(([name, value]) =>
      ['', 'k8s:', 'any:'].map((source) => [`${source}${name}`, value]),
    ),
  );

export const daemonSetSchema = z.object({
  metadata: z.object({ name: z.string() }),
  spec: z.object({
    template: z.object({ spec: z.object({ containers: listSchema(z.object({ name: z.string() })) }) }),
  }),
});

const policyEnforcerPattern = /network-?polic|calico|canal|cilium|kube-router|antrea|ovn/;

/** Talos' Flannel enforces none, unless it has the container kube-network-policies (k8stemplates/flannel.go). */
export function arePoliciesIgnored(daemonSets: readonly z.output<typeof daemonSetSchema>[]): boolean {
  const names = daemonSets
    .flatMap(({ metadata, spec }) => [metadata, ...spec.template.spec.containers])
    .map(({ name }) => name);
  return names.includes('kube-flannel') && !names.some((name) => policyEnforcerPattern.test(name));
}
