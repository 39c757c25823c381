import { createHash } from 'node:crypto';
import { isIP } from 'node:net';
import parse from 'semver/functions/parse.js';
import * as z from 'zod';
import { parseTimestamp } from '../../domain/base/age.ts';
import type { DiscoveryMember } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import type {
  CpuSample,
  KubernetesNode,
  MachineStatus,
  NodeExtensions,
  NodeRole,
} from '../../domain/cluster/nodes/node.ts';
import type { Diagnostic } from '../../domain/tabs/diagnostics.ts';
import { sanitizeLine, sanitizeMessage } from '../../text/sanitize.ts';
import { normalizeMemberId } from './etcd.ts';

/**
 * Returns the Kubernetes version in a kubelet image's tag, with its "v". For a digest or a mirror's own tag it returns
 * null, because the version is never guessed.
 */
export function parseImageVersion(image: string): string | null {
  if (image.includes('@')) return null;
  const tag = image.slice(image.lastIndexOf('/') + 1).split(':')[1];
  const parsed = parse(tag);
  return parsed && `v${parsed.version}`;
}

/** This lists only the fields of `get TYPE -o json` that we use, so that changes to others cannot break parsing. */
const resourceSchema = z.object({
  node: z.string().optional(),
  metadata: z.object({
    id: z.union([z.string(), z.number()]),
    version: z.union([z.string(), z.number()]),
    created: z.string().optional(),
    updated: z.string().optional(),
  }),
  spec: z.unknown(),
});

export type TalosResource = z.infer<typeof resourceSchema>;

/** Returns null if the object is not a resource. */
export function parseResource(object: unknown): TalosResource | null {
  const parsed = resourceSchema.safeParse(object);
  return parsed.success ? parsed.data : null;
}

/** Converts one node's resources of one type into a value. It throws a ZodError for unexpected data. */
export type ResourceReader<T> = (resources: readonly TalosResource[]) => T;

export const textSchema = z.string().transform(sanitizeLine);

export const optionalTextSchema = z
  .string()
  .nullish()
  .transform((value) => (value ? sanitizeLine(value) : null));

/** Go omits an empty list or writes it as null. */
export const listOrEmpty = <T extends z.ZodType>(item: T) =>
  item
    .array()
    .nullish()
    .transform((items) => items ?? []);

export const orNull = <T extends z.ZodType>(schema: T) => schema.nullish().transform((value) => value ?? null);

/** External messages are also stripped of secrets. */
export const messageSchema = z.string().transform(sanitizeMessage);

export const messageOrNullSchema = messageSchema.nullish().transform((value) => value || null);

/** Returns the first resource, for types of which a node has exactly one. @throws Error if there is none */
export function requireFirstResource(resources: readonly TalosResource[]): TalosResource {
  const [resource] = resources;
  if (!resource) throw new Error('no resource');
  return resource;
}

const machineStatusSchema = z.object({
  stage: textSchema,
  status: z.object({
    ready: z.boolean(),
    unmetConditions: listOrEmpty(z.object({ name: textSchema, reason: messageSchema })),
  }),
});

export const readMachineStatus: ResourceReader<MachineStatus> = (resources) => {
  const resource = requireFirstResource(resources);
  const spec = machineStatusSchema.parse(resource.spec);
  const changedAt = ['booting', 'running'].includes(spec.stage) ? null : parseTimestamp(resource.metadata.updated);
  return {
    ...(changedAt !== null && { changedAt }),
    stage: spec.stage,
    ready: spec.status.ready,
    unmetConditions: spec.status.unmetConditions,
    bootMarker: resource.metadata.created ? sanitizeLine(resource.metadata.created) : null,
  };
};

/** `init` is the first control plane of an old cluster, and now counts as an ordinary control plane. */
const machineTypeSchema = z.enum(['controlplane', 'worker', 'init', 'unknown']);

/** Returns null for a machine in maintenance mode, which has no type yet. */
export function parseMachineRole(type: string): NodeRole | null {
  const parsed = machineTypeSchema.safeParse(type);
  if (!parsed.success || parsed.data === 'unknown') return null;
  return parsed.data === 'worker' ? 'worker' : 'controlplane';
}

export const readMachineType: ResourceReader<NodeRole> = (resources) => {
  const role = parseMachineRole(z.string().parse(requireFirstResource(resources).spec));
  if (!role) throw new Error('the machine has no type yet');
  return role;
};

export const readHostname: ResourceReader<string> = (resources) =>
  z.object({ hostname: textSchema }).parse(requireFirstResource(resources).spec).hostname;

export const readNodeId: ResourceReader<string> = (resources) =>
  z.object({ nodeId: textSchema }).parse(requireFirstResource(resources).spec).nodeId;

/** Reads the version from the image in `get kubeletspec`, or from 1.14 on in `get kubeletstatus`. */
export const readKubernetesVersion: ResourceReader<string | null> = (resources) =>
  parseImageVersion(z.object({ image: textSchema }).parse(requireFirstResource(resources).spec).image);

export const readKubernetesNode: ResourceReader<KubernetesNode | null> = (resources) => {
  const [resource] = resources;
  if (!resource) return null;
  const spec = z
    .object({ nodename: textSchema, nodeReady: z.boolean(), unschedulable: z.boolean() })
    .parse(resource.spec);
  return { name: spec.nodename, ready: spec.nodeReady, cordoned: spec.unschedulable };
};

export const readEtcdMemberId: ResourceReader<string | null> = (resources) => {
  const [resource] = resources;
  return resource ? normalizeMemberId(z.object({ memberID: textSchema }).parse(resource.spec).memberID) : null;
};

const extensionSchema = z.object({
  metadata: z.object({
    name: textSchema,
    version: textSchema,
    author: z.string().nullish(),
    extraInfo: z.string().nullish(),
  }),
});
/** These rows are listed as extensions but are not real ones (docs/dev/talos.md, "Reading"). */
const pseudoExtensionNames = new Set(['schematic', 'modules.dep']);

/** Returns true if the ID is the hash of this text, and nothing in the text could confuse a terminal. */
export const isVerifiedSchematicText = (id: string | null, contents: string): boolean =>
  createHash('sha256').update(contents).digest('hex') === id && !/[^\n\P{C}]/u.test(contents);

/** An Image Factory adds a row with the schematic's ID, the factory's address and, since Talos 1.7, the schematic text. */
export const readExtensions: ResourceReader<NodeExtensions> = (resources) => {
  const rows = resources.map((resource) => extensionSchema.parse(resource.spec).metadata);
  const { version: schematic = null, author, extraInfo } = rows.find((row) => row.name === 'schematic') ?? {};
  const factory = /\(https?:\/\/([\w.:-]+)/.exec(author ?? '')?.[1];
  return {
    schematic,
    ...(extraInfo && isVerifiedSchematicText(schematic, extraInfo) && { contents: extraInfo }),
    ...(factory && { factory }),
    list: rows.filter((row) => !pseudoExtensionNames.has(row.name)).map(({ name, version }) => ({ name, version })),
  };
};

const secondsSchema = z.number().nonnegative();
const cpuStatSchema = z.object({
  cpuTotal: z.object({
    user: secondsSchema,
    nice: secondsSchema,
    system: secondsSchema,
    idle: secondsSchema,
    iowait: secondsSchema,
    irq: secondsSchema,
    softIrq: secondsSchema,
    steal: secondsSchema,
  }),
});

export const readCpu: ResourceReader<CpuSample> = (resources) => {
  const resource = requireFirstResource(resources);
  const total = cpuStatSchema.parse(resource.spec).cpuTotal;
  const totalSeconds = Object.values(total).reduce((sum, part) => sum + part, 0);
  return {
    version: Number(resource.metadata.version),
    totalSeconds,
    busySeconds: totalSeconds - total.idle - total.iowait,
    writtenAt: parseTimestamp(resource.metadata.updated),
  };
};

const memberSchema = z.object({
  // These become arguments of talosctl (`-n`), so only addresses are accepted.
  addresses: z
    .array(z.string())
    .nullish()
    .transform((list) => (list ?? []).filter((address) => isIP(address) !== 0)),
  hostname: textSchema,
  machineType: z.string(),
  nodeId: textSchema,
});

export const readMembers: ResourceReader<readonly DiscoveryMember[]> = (resources) =>
  resources.map((resource) => {
    const spec = memberSchema.parse(resource.spec);
    return {
      nodeId: spec.nodeId,
      hostname: spec.hostname,
      role: parseMachineRole(spec.machineType),
      addresses: spec.addresses,
    };
  });

export const readClusterName: ResourceReader<string> = (resources) =>
  z.object({ clusterName: textSchema }).parse(requireFirstResource(resources).spec).clusterName;

/** No recorded output has a diagnostic, so this follows pkg/machinery/resources/runtime/diagnostic.go. */
const diagnosticSchema = z.object({
  message: messageSchema,
  details: listOrEmpty(messageSchema),
});

export const readDiagnostics: ResourceReader<readonly Diagnostic[]> = (resources) =>
  resources.map(({ metadata, spec: rawSpec }) => ({
    id: sanitizeLine(String(metadata.id)),
    since: parseTimestamp(metadata.created),
    ...diagnosticSchema.parse(rawSpec),
  }));

export const textOrEmptySchema = textSchema.nullish().transform((text) => text ?? '');
export const textListSchema = listOrEmpty(textSchema);
