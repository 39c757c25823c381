import * as z from 'zod';
import { parseJsonWithComments } from '../../config/json.ts';
import {
  addressPattern,
  addressRuleText,
  contextNamePattern,
  contextNameRuleText,
  formatValueForMessage,
} from '../../config/names.ts';
import { readConfigurationFile } from '../../config/read-file.ts';
import { limitLines } from '../../domain/base/count-text.ts';
import type { MirroredCluster, MirroredNode } from '../../simulator/practice/practice.ts';
import { AppError } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';

/** This limit is above the size of any cluster that talos-tui is meant for. */
export const maxSnapshotNodes = 1000;
/** A node takes 2 to 3 kB, or more if it has problems. */
export const maxFileMebibytes = 16;
/** Errors beyond this number are counted but not listed. */
const maxErrorsListed = 10;

const snapshotCreationHint =
  'Create it with `talos-tui --json > FILE` while every node responds (talos-tui docs json).';

function createPatternSchema(pattern: RegExp, rule: string) {
  return z.string(rule).regex(pattern, rule);
}

const hostnameSchema = createPatternSchema(
  /^[A-Za-z0-9]([A-Za-z0-9.-]{0,251}[A-Za-z0-9])?$/,
  'a host name (letters, digits, . and -)',
);
const versionSchema = createPatternSchema(
  /^v1\.(0|[1-9]\d{0,2})\.(0|[1-9]\d{0,2})(-[0-9A-Za-z.-]{1,40})?$/,
  'a version, e.g. "v1.13.1"',
);
const textLineSchema = createPatternSchema(/^[^\u0000-\u001f\u007f-\u009f]{1,100}$/, 'one line of text');
const roleSchema = z.enum(['controlplane', 'worker'], '"controlplane" or "worker"');
const memberIdSchema = createPatternSchema(/^[0-9a-f]{16}$/, 'an etcd member id, 16 hexadecimal digits');
const byteCountSchema = z.int('a number of bytes').positive('a number of bytes');

/** A practice cluster uses only these fields of a node. The snapshot may contain others. */
const nodeSchema = z.object(
  {
    address: createPatternSchema(addressPattern, addressRuleText),
    hostname: hostnameSchema.nullable(),
    role: roleSchema,
    talosVersion: versionSchema,
    kubernetesVersion: versionSchema,
    architecture: z.enum(['amd64', 'arm64'], '"amd64" or "arm64"').nullable(),
    schematic: createPatternSchema(/^[0-9a-f]{64}$/, 'a schematic, 64 hexadecimal digits').nullable(),
    extensions: z
      .array(
        z.object({ name: textLineSchema, version: textLineSchema }, 'an extension, with its name and version'),
        'a list',
      )
      .max(100, 'at most 100 extensions')
      .nullable(),
    etcd: z.object({ memberId: memberIdSchema.nullable() }, 'the etcd status of the node, or null').nullable(),
    memory: z.object({ totalBytes: byteCountSchema.nullable() }, 'an object with totalBytes'),
  },
  'a node',
);

const snapshotSchema = z.object(
  {
    schema: z.literal(1, '1'),
    cluster: z.object(
      {
        name: createPatternSchema(contextNamePattern, contextNameRuleText).nullable(),
        context: createPatternSchema(contextNamePattern, contextNameRuleText),
      },
      'an object',
    ),
    nodes: z
      .array(nodeSchema, 'a list of nodes')
      .min(1, 'a list of at least one node')
      .max(maxSnapshotNodes, `a list of at most ${maxSnapshotNodes} nodes`),
  },
  'a snapshot object',
);

function formatJsonPath(path: readonly PropertyKey[]): string {
  const text = path.map((step) => (typeof step === 'number' ? `[${step}]` : `.${String(step)}`)).join('');
  return text.replace(/^\./, '') || 'the file';
}

function getValueAtPath(value: unknown, path: readonly PropertyKey[]): unknown {
  return path.reduce<unknown>((inner, step) => (inner as Record<PropertyKey, unknown> | null)?.[step], value);
}

function describeSchemaIssues(issues: readonly z.core.$ZodIssue[], value: unknown): readonly string[] {
  const lines = issues.map(({ path, message }) => {
    const found = getValueAtPath(value, path);
    return `${formatJsonPath(path)}: ${found === undefined ? 'missing' : `found ${formatValueForMessage(found)}`}, must be ${message}`;
  });
  return limitLines(lines, maxErrorsListed);
}

/** Finds problems across nodes, which validating each value on its own cannot catch. */
function findNodeConflicts(nodes: readonly MirroredNode[]): readonly string[] {
  const describeDuplicates = (values: readonly (string | null)[], what: string): readonly string[] => {
    const known = values.filter((value) => value !== null);
    const duplicates = known.filter((value, index) => known.indexOf(value) !== index);
    return [...new Set(duplicates)].map((value) => `two nodes have the ${what} ${formatValueForMessage(value)}`);
  };
  const names = nodes.flatMap(({ address, hostname }) => (hostname === address ? [address] : [address, hostname]));
  return [
    ...describeDuplicates(names, 'name or address'),
    ...describeDuplicates(
      nodes.map(({ etcdMemberId }) => etcdMemberId),
      'etcd member id',
    ),
    ...(nodes.some(({ role }) => role === 'controlplane') ? [] : ['no node is a control plane']),
  ];
}

function createSnapshotError(file: string, errors: readonly string[]): AppError {
  const head = `The snapshot ${sanitizeLine(file)} cannot be used for practice:`;
  return new AppError('configuration', [head, ...errors.map(sanitizeLine)].join('\n'), snapshotCreationHint);
}

function parseSnapshotJson(file: string, text: string): unknown {
  const found = parseJsonWithComments(text);
  if ('value' in found) return found.value;
  const { line, column, what } = found.problem;
  throw createSnapshotError(file, [`it is not valid JSON: line ${line}, column ${column}: ${what}`]);
}

function toSnapshotNode(entry: z.output<typeof nodeSchema>): MirroredNode {
  return {
    address: entry.address,
    hostname: entry.hostname ?? entry.address,
    role: entry.role,
    architecture: entry.architecture ?? 'amd64',
    talosVersion: entry.talosVersion,
    kubernetesVersion: entry.kubernetesVersion,
    schematic: entry.schematic,
    extensions: entry.extensions ?? [],
    etcdMemberId: entry.role === 'controlplane' ? (entry.etcd?.memberId ?? null) : null,
    memoryBytes: entry.memory.totalBytes,
  };
}

/**
 * Reads and validates a snapshot printed by `--json`, to build a practice cluster from it.
 * @throws AppError `configuration` if the file is unreadable, is not a snapshot, or lacks required fields
 */
export async function readSnapshotCluster(file: string): Promise<MirroredCluster> {
  const text = await readConfigurationFile(file, 'snapshot', maxFileMebibytes);
  if (text === null) {
    throw new AppError('configuration', `The snapshot ${sanitizeLine(file)} does not exist.`, snapshotCreationHint);
  }
  const value = parseSnapshotJson(file, text);
  const checked = snapshotSchema.safeParse(value);
  if (!checked.success) throw createSnapshotError(file, describeSchemaIssues(checked.error.issues, value));
  const { cluster } = checked.data;
  const nodes = checked.data.nodes.map(toSnapshotNode);
  const conflicts = findNodeConflicts(nodes);
  if (conflicts.length > 0) throw createSnapshotError(file, conflicts);
  return { name: cluster.name ?? cluster.context, nodes };
}
