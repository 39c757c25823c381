import * as YAML from 'yaml';
import * as z from 'zod';
import type { NodeConfiguration, NodeConfigurations } from '../domain/drift/node-drift.ts';
import { toActionOutcome } from './action-client.ts';
import { readDocuments } from './parse/configuration-documents.ts';
import { unquoted } from './parse/configuration-text.ts';
import { withPlainLines } from './parse/editable-configuration.ts';
import { type Parser, sortByNode } from './parsers.ts';
import { fileArgument } from './private-file.ts';
import type { Reader, Reading, Via } from './reading.ts';
import type { CallResult, Runner } from './runner.ts';

/** Turns Talos's error list ("2 errors occurred:" and a bullet line for each) into "one; two". */
export function errorsInLine(text: string): string {
  return text.replace(/\d+ errors? occurred:\s*\*\s*/g, '').replace(/\s*\n\s*\*\s*/g, '; ');
}

const resource = z.object({
  node: z.string(),
  metadata: z.object({ id: z.string(), updated: z.union([z.string(), z.date()]).nullish() }),
  spec: z.unknown(),
});

/** Parse errors must not quote the text, because a configuration is full of secrets. */
const options = { logLevel: 'silent', prettyErrors: false, uniqueKeys: false } as const;

interface PrintedNodeConfiguration extends NodeConfiguration {
  readonly node: string;
  /** "v1alpha1" is the active configuration, and "persistent" is the one on disk. */
  readonly id: string;
}

function readOne(text: string): PrintedNodeConfiguration | null {
  const node = /^node: *["']?([^\s"']+)["']? *$/m.exec(text)?.[1];
  if (node === undefined) return null;
  const unread = { node, id: 'v1alpha1', updatedAt: null, documents: null };
  try {
    const { metadata, spec } = resource.parse(YAML.parse(text, options));
    const whole = unquoted(spec);
    // Talos treats a lone carriage return as a line break and preserves it, but our parser does not.
    const kept = withPlainLines(typeof whole === 'string' ? whole : YAML.stringify(whole, options));
    const read = readDocuments(kept);
    const updatedAt = metadata.updated ? new Date(metadata.updated).getTime() : null;
    const documents = 'documents' in read ? read.documents : null;
    return { node, id: metadata.id, updatedAt, documents, text: kept };
  } catch {
    return unread;
  }
}

/** Parses `get machineconfig -o yaml`. Configurations are indented in it, so "---" only separates resources. */
export function readNodeConfigurations(stdout: string): readonly PrintedNodeConfiguration[] {
  return stdout
    .split(/^---$/m)
    .map(readOne)
    .filter((one) => one !== null);
}

function splitActiveAndDisk(printed: readonly PrintedNodeConfiguration[]): NodeConfigurations {
  const [active = null, disk = null] = ['v1alpha1', 'persistent'].map((id) => printed.find((one) => one.id === id));
  return { active, disk };
}

/** In truncated output the last configuration is incomplete, so that node has to be read again. */
const parse: Parser<NodeConfigurations> = (stdout, requested, answered) => {
  const printed = readNodeConfigurations(stdout);
  const { byNode, unnamed, garbage } = sortByNode(
    printed.map((one) => ({ node: one.node, value: one })),
    requested,
  );
  const cutOff = stdout.endsWith('\n') ? null : printed.at(-1)?.node;
  const values = new Map<string, NodeConfigurations>();
  const unreadable = new Map<string, string>();
  for (const [node, list] of byNode) {
    const isWhole = node !== cutOff && answered(node) && list.every(({ documents }) => documents !== null);
    if (isWhole) values.set(node, splitActiveAndDisk(list));
    else unreadable.set(node, 'the machine configuration');
  }
  return { values, unreadable, unnamed, garbage };
};

/** This reads both the active configuration and the one on disk. */
const reader: Reader<NodeConfigurations> = {
  command: ['get', 'machineconfig', '-o', 'yaml'],
  fan: 'sequential',
  parse,
};

/**
 * This part of the client reads machine configurations for comparison. They contain secrets, so never show, log or save
 * them.
 */
export interface ConfigurationClient {
  readConfigurations(nodes: readonly string[], via: Via): Promise<Reading<NodeConfigurations>>;
  /** Has a node validate a new configuration, changing nothing. Returns the reason it is rejected, or null. */
  checkConfiguration(node: string, text: string, via: Via): Promise<string | null>;
}

interface ConfigurationClientOptions {
  readonly runner: Runner;
  readonly read: <T>(reader: Reader<T>, requested: readonly string[], via: Via) => Promise<Reading<T>>;
  /** Builds the response for a call that was refused before it started. */
  refusal(error: unknown): CallResult;
}

/** In any other mode, a dry run would end somebody else's trial. */
const checkCommand = ['apply-config', '--file', fileArgument, '--mode', 'try', '--dry-run'] as const;

/** Up to Talos 1.13, try mode is refused if a reboot is needed. The configuration itself is still valid. */
const needsReboot = /can't be applied in immediate mode/;

export function createConfigurationClient({ runner, read, refusal }: ConfigurationClientOptions): ConfigurationClient {
  return {
    readConfigurations: (nodes, via) => read(reader, nodes, via),
    async checkConfiguration(node, input, via) {
      const response = await runner.run({ command: checkCommand, nodes: [node], ...via, input }).catch(refusal);
      // The diff is cut off because it contains secrets.
      const stderr = response.stderr.split(/^diff:|Config diff:/m, 1)[0] ?? '';
      if (needsReboot.test(stderr)) return null;
      const end = toActionOutcome({ ...response, stderr: errorsInLine(stderr) });
      return end.kind === 'taken' ? null : end.failure.message;
    },
  };
}
