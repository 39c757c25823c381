import * as YAML from 'yaml';
import * as z from 'zod';
import { isPlainObject } from '../domain/base/plain-object.ts';
import type { ConfigDocuments } from '../domain/drift/difference.ts';
import type { ActiveAndDiskConfigs, NodeConfiguration } from '../domain/drift/node-drift.ts';
import { withoutSecrets } from '../domain/tabs/secrets.ts';
import { sanitizeLine, sanitizeMessage } from '../text/sanitize.ts';
import { toActionOutcome } from './action-client.ts';
import { parseConfigDocuments } from './parse/configuration-documents.ts';
import { unquoteConfigSpec } from './parse/configuration-text.ts';
import { normalizeLineEndings } from './parse/editable-configuration.ts';
import { combineByNode, type OutputParser } from './parsers.ts';
import { privateFileChildPath } from './private-file.ts';
import type { ClientOptions, Reader, Reading, RequestOptions } from './reading.ts';

/** Turns Talos's error list ("2 errors occurred:" and a bullet line for each) into "one; two". */
export function joinErrorList(text: string): string {
  return text.replace(/\d+ errors? occurred:\s*\*\s*/g, '').replace(/\s*\n\s*\*\s*/g, '; ');
}

const configResourceSchema = z.object({
  node: z.string(),
  metadata: z.object({ id: z.string(), updated: z.union([z.string(), z.date()]).nullish() }),
  spec: z.unknown(),
});

/** Parse errors must not quote the text, because a configuration is full of secrets. */
const yamlParseOptions = { logLevel: 'silent', prettyErrors: false, uniqueKeys: false } as const;

interface PrintedNodeConfiguration extends NodeConfiguration {
  readonly node: string;
  /** "v1alpha1" is the active configuration, and "persistent" is the one on disk. */
  readonly id: string;
}

function parseNodeConfiguration(text: string): PrintedNodeConfiguration | null {
  const node = /^node: *["']?([^\s"']+)["']? *$/m.exec(text)?.[1];
  if (node === undefined) return null;
  const unread = { node, id: 'v1alpha1', updatedAt: null, documents: null };
  try {
    const { metadata, spec } = configResourceSchema.parse(YAML.parse(text, yamlParseOptions));
    const whole = unquoteConfigSpec(spec);
    // Talos treats a lone carriage return as a line break and preserves it, but our parser does not.
    const plainText = normalizeLineEndings(typeof whole === 'string' ? whole : YAML.stringify(whole, yamlParseOptions));
    const read = parseConfigDocuments(plainText);
    const updatedAt = metadata.updated ? new Date(metadata.updated).getTime() : null;
    const documents = 'documents' in read ? read.documents : null;
    return { node, id: metadata.id, updatedAt, documents, text: plainText };
  } catch {
    return unread;
  }
}

/** Parses `get machineconfig -o yaml`. Configurations are indented in it, so "---" only separates resources. */
export function parseNodeConfigurations(stdout: string): readonly PrintedNodeConfiguration[] {
  return stdout
    .split(/^---$/m)
    .map(parseNodeConfiguration)
    .filter((configuration) => configuration !== null);
}

function splitActiveAndDisk(printed: readonly PrintedNodeConfiguration[]): ActiveAndDiskConfigs {
  const [active = null, disk = null] = ['v1alpha1', 'persistent'].map((id) =>
    printed.find((configuration) => configuration.id === id),
  );
  return { active, disk };
}

/** In truncated output the last configuration is incomplete, so that node has to be read again. */
const parseConfigurationsByNode: OutputParser<ActiveAndDiskConfigs> = (stdout, requested, answered) => {
  const printed = parseNodeConfigurations(stdout);
  const cutOff = stdout.endsWith('\n') ? null : printed.at(-1)?.node;
  return combineByNode(printed, requested, (list, node) => {
    const isWhole = node !== cutOff && answered(node) && list.every(({ documents }) => documents !== null);
    return isWhole ? splitActiveAndDisk(list) : null;
  });
};

/** This reads both the active configuration and the one on disk. */
const configurationsReader: Reader<ActiveAndDiskConfigs> = {
  command: ['get', 'machineconfig', '-o', 'yaml'],
  fanOut: 'sequential',
  parse: parseConfigurationsByNode,
};

function toPlainText(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(toPlainText);
  if (!isPlainObject(value)) return typeof value === 'string' ? sanitizeMessage(value) : value;
  return Object.fromEntries(
    Object.entries(value).map(([key, fieldValue]) => [sanitizeLine(key), toPlainText(fieldValue)]),
  );
}

/** Reads the active configurations in a form that may be kept and shown. */
export const settingsReader: Reader<ConfigDocuments> = {
  command: configurationsReader.command,
  fanOut: configurationsReader.fanOut,
  parse(...args) {
    const { values, ...rest } = parseConfigurationsByNode(...args);
    const shown = [...values].flatMap(([node, { active }]) => {
      const documents = active?.documents?.map((document) => ({ ...document, value: withoutSecrets(document.value) }));
      return documents ? [[node, toPlainText(documents) as ConfigDocuments] as const] : [];
    });
    return { ...rest, values: new Map(shown) };
  },
};

/**
 * This part of the client reads machine configurations for comparison. They contain secrets, so never show, log or save
 * them.
 */
export interface ConfigurationClient {
  readConfigurations(nodes: readonly string[], via: RequestOptions): Promise<Reading<ActiveAndDiskConfigs>>;
  /** Has a node validate a new configuration, changing nothing. Returns the reason it is rejected, or null. */
  checkConfiguration(node: string, text: string, via: RequestOptions): Promise<string | null>;
}

/** The dry run uses try mode, because any other mode would interrupt a change that someone else is trying. */
const dryRunCommand = ['apply-config', '--file', privateFileChildPath, '--mode', 'try', '--dry-run'] as const;

/** Up to Talos 1.13, try mode is refused if a reboot is needed. The configuration itself is still valid. */
const needsRebootPattern = /can't be applied in immediate mode/;

export function createConfigurationClient({ run, read }: ClientOptions): ConfigurationClient {
  return {
    readConfigurations: (nodes, via) => read(configurationsReader, nodes, via),
    async checkConfiguration(node, input, via) {
      const response = await run({ command: dryRunCommand, nodes: [node], ...via, input });
      // The diff is cut off because it contains secrets.
      const stderr = response.stderr.split(/^diff:|Config diff:/m, 1)[0] ?? '';
      if (needsRebootPattern.test(stderr)) return null;
      const end = toActionOutcome({ ...response, stderr: joinErrorList(stderr) });
      return end.kind === 'taken' ? null : end.failure.message;
    },
  };
}
