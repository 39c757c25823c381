import * as YAML from 'yaml';
import * as z from 'zod';
import type { NodeConfiguration, NodeConfigurations } from '../domain/drift/node-drift.ts';
import { actionEndOf } from './action-client.ts';
import { readDocuments } from './parse/configuration-documents.ts';
import { unquoted } from './parse/configuration-text.ts';
import { withPlainLines } from './parse/editable-configuration.ts';
import { type Parser, sortByNode } from './parsers.ts';
import { fileArgument } from './private-file.ts';
import type { Reader, Reading, Via } from './reading.ts';
import type { Answer, Runner } from './runner.ts';

/** Talos lists errors one a line: "2 errors occurred:\n\t* one\n\t* two". As one line, "one; two". */
export function errorsInLine(text: string): string {
  return text.replace(/\d+ errors? occurred:\s*\*\s*/g, '').replace(/\s*\n\s*\*\s*/g, '; ');
}

const resource = z.object({
  node: z.string(),
  metadata: z.object({ id: z.string(), updated: z.union([z.string(), z.date()]).nullish() }),
  spec: z.unknown(),
});

/** Quotes nothing: a configuration is full of secrets. */
const options = { logLevel: 'silent', prettyErrors: false, uniqueKeys: false } as const;

/** One configuration that a node has, under the id that Talos gives it. */
interface PrintedNodeConfiguration extends NodeConfiguration {
  readonly node: string;
  /** "v1alpha1" is active, "persistent" is on the disk. */
  readonly id: string;
}

function readOne(text: string): PrintedNodeConfiguration | null {
  const node = /^node: *["']?([^\s"']+)["']? *$/m.exec(text)?.[1];
  if (node === undefined) return null;
  const unread = { node, id: 'v1alpha1', updatedAt: null, documents: null };
  try {
    const { metadata, spec } = resource.parse(YAML.parse(text, options));
    const whole = unquoted(spec);
    // Talos takes single carriage returns for ends of lines, and keeps them; our parser does not.
    const kept = withPlainLines(typeof whole === 'string' ? whole : YAML.stringify(whole, options));
    const read = readDocuments(kept);
    const updatedAt = metadata.updated ? new Date(metadata.updated).getTime() : null;
    const documents = 'documents' in read ? read.documents : null;
    return { node, id: metadata.id, updatedAt, documents, text: kept };
  } catch {
    return unread;
  }
}

/** `get machineconfig -o yaml`: one or two of each node. A configuration stands indented in it, so "---" parts nodes alone. */
export function readNodeConfigurations(stdout: string): readonly PrintedNodeConfiguration[] {
  return stdout
    .split(/^---$/m)
    .map(readOne)
    .filter((one) => one !== null);
}

function configurationsOf(printed: readonly PrintedNodeConfiguration[]): NodeConfigurations {
  const [active = null, disk = null] = ['v1alpha1', 'persistent'].map((id) => printed.find((one) => one.id === id));
  return { active, disk };
}

/** An answer that is cut off has its last configuration half: that node is read again. */
const parse: Parser<NodeConfigurations> = (stdout, asked, answered) => {
  const printed = readNodeConfigurations(stdout);
  const { byNode, unnamed, garbage } = sortByNode(
    printed.map((one) => ({ node: one.node, value: one })),
    asked,
  );
  const cutOff = stdout.endsWith('\n') ? null : printed.at(-1)?.node;
  const values = new Map<string, NodeConfigurations>();
  const unreadable = new Map<string, string>();
  for (const [node, list] of byNode) {
    const isWhole = node !== cutOff && answered(node) && list.every(({ documents }) => documents !== null);
    if (isWhole) values.set(node, configurationsOf(list));
    else unreadable.set(node, 'the machine configuration');
  }
  return { values, unreadable, unnamed, garbage };
};

/** Both: that in use and that on the disk. */
const reader: Reader<NodeConfigurations> = {
  command: ['get', 'machineconfig', '-o', 'yaml'],
  fan: 'sequential',
  parse,
};

/**
 * Machine configurations, for comparing; part of the client. They contain secrets: never show, log or write
 * them.
 */
export interface ConfigurationClient {
  readConfigurations(nodes: readonly string[], via: Via): Promise<Reading<NodeConfigurations>>;
  /** Has a node check a new configuration, which changes nothing. @returns why it refuses it; null if it does not */
  checkConfiguration(node: string, text: string, via: Via): Promise<string | null>;
}

interface ConfigurationClientOptions {
  readonly runner: Runner;
  readonly read: <T>(reader: Reader<T>, asked: readonly string[], via: Via) => Promise<Reading<T>>;
  /** The answer to a call that was refused before it started. */
  refusal(error: unknown): Answer;
}

/** In any other mode, a check ends the trial of somebody else. */
const checkCommand = ['apply-config', '--file', fileArgument, '--mode', 'try', '--dry-run'] as const;

/** Up to Talos 1.13, a trial is refused where a reboot is needed. That is no fault of the configuration. */
const needsReboot = /can't be applied in immediate mode/;

export function createConfigurationClient({ runner, read, refusal }: ConfigurationClientOptions): ConfigurationClient {
  return {
    readConfigurations: (nodes, via) => read(reader, nodes, via),
    async checkConfiguration(node, input, via) {
      const answer = await runner.run({ command: checkCommand, nodes: [node], ...via, input }).catch(refusal);
      // What follows are the differences, with secrets in them.
      const stderr = answer.stderr.split(/^diff:|Config diff:/m, 1)[0] ?? '';
      if (needsReboot.test(stderr)) return null;
      const end = actionEndOf({ ...answer, stderr: errorsInLine(stderr) });
      return end.kind === 'taken' ? null : end.failure.message;
    },
  };
}
