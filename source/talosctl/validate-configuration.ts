import { isPlainObject } from '../domain/base/plain-object.ts';
import { isLikelySecret } from '../domain/secrets/secret-values.ts';
import { getFieldsForKind } from '../domain/tabs/known-fields.ts';
import { withoutSecrets } from '../domain/tabs/secrets.ts';
import { getOldPlace } from '../domain/talos/setting-places.ts';
import { sanitizeLine, sanitizeText } from '../text/sanitize.ts';
import { truncate } from '../text/width.ts';
import type { ProgramRunner } from './child-process.ts';
import { type TalosctlExecutable, toTalosctlProcess } from './commands.ts';
import { type ConfigParseError, createLineFinder, parseConfigDocuments } from './parse/configuration-documents.ts';
import { toEditableConfiguration } from './parse/editable-configuration.ts';
import { withPrivateFile } from './private-file.ts';

const maxReasonLength = 300;

interface ValidationError extends ConfigParseError {
  /** True if this talosctl does not know the field or document kind. A newer one might. */
  readonly isUnknown?: boolean;
}

interface DocumentRef {
  readonly kind: string;
  readonly name: string | null;
}

const mainDocumentRef: DocumentRef = { kind: 'v1alpha1', name: null };

/** Extracts the paths of the unknown fields from talosctl's listing, which also includes their known parents. */
function listUnknownFields(fieldsYaml: string, kind: string): readonly (readonly string[])[] {
  const read = parseConfigDocuments(fieldsYaml);
  const value = 'documents' in read ? read.documents[0]?.value : undefined;
  const paths: (readonly string[])[] = [];
  function walk(
    fields: unknown,
    known: ReturnType<typeof getFieldsForKind> | undefined,
    path: readonly string[],
  ): void {
    if (!isPlainObject(fields) || known?.fields == null) {
      paths.push(path);
      return;
    }
    for (const [key, fieldValue] of Object.entries(fields)) walk(fieldValue, known.fields.get(key), [...path, key]);
  }
  if (isPlainObject(value)) walk(value, getFieldsForKind(kind === mainDocumentRef.kind ? null : kind), []);
  return paths;
}

const goErrorRewrites: readonly (readonly [RegExp, string])[] = [
  [/^cannot \w+ .* into \*?bool$/, 'needs true or false'],
  [/^cannot \w+ .* into \*?u?int\d*$/, 'needs a number'],
  [/^cannot \w+ .* into \*?string$/, 'needs a string'],
  [/^cannot \w+ .* into \*?\[\].*$/, 'needs a list'],
  [/^cannot \w+ .* into \*?(?:map|v1alpha1).*$/, 'needs a mapping'],
  [/^strconv\.\w+: .*$/, 'not a valid number or size'],
];

const simplifyGoError = (text: string): string =>
  goErrorRewrites.reduce((output, [pattern, plain]) => output.replace(pattern, plain), text);

/** Some messages refer to a field without giving its path. */
const impliedFieldPaths: readonly (readonly [RegExp, readonly string[]])[] = [
  [/machine type/, ['machine', 'type']],
  [/\binstall/, getOldPlace('install').path],
  [/controlplane endpoint/, getOldPlace('endpoint').path],
  [/etcd config/, getOldPlace('etcd').path],
];

/** Returns the path of the field that a sentence refers to, as in `(.cluster.ca)`. */
function findMentionedField(sentence: string): readonly string[] | null {
  const named = /\.((?:machine|cluster)(?:\.\w+)+)/.exec(sentence)?.[1];
  return named?.split('.') ?? impliedFieldPaths.find(([pattern]) => pattern.test(sentence))?.[1] ?? null;
}

const findMentionedKind = (sentence: string): string | null => /\b([A-Z]\w+Config)\b/.exec(sentence)?.[1] ?? null;

const listScalars = (value: unknown): readonly string[] =>
  typeof value === 'object' && value !== null ? Object.entries(value).flat().flatMap(listScalars) : [String(value)];

/** Go's %q, as in `invalid variable "TOKEN\tabc"`. */
const goQuotePattern = /"((?:[^"\\]|\\.)*)"/g;

/** Talos may quote any part of a value, and escapes it. A quote stays only if it is not from a value that we hide. */
function createQuoteMasker(text: string): (message: string) => string {
  const read = parseConfigDocuments(text);
  const values = 'documents' in read ? read.documents.map(({ value }) => value) : [];
  const shown = listScalars(values.map((value) => withoutSecrets(value)));
  const all = listScalars(values);
  const isHidden = (quote: string): boolean =>
    !shown.some((value) => value.includes(quote)) &&
    (quote.includes('\\') || all.some((value) => value.includes(quote)));
  return (message) => message.replace(goQuotePattern, (whole, quote: string) => (isHidden(quote) ? '"…"' : whole));
}

/**
 * Parses the errors of `talosctl validate` and finds the line of each.
 * @param text - the configuration
 * @param secrets - values to redact from the messages
 */
export function parseValidationErrors(
  stderr: string,
  text: string,
  secrets: readonly string[],
): readonly ValidationError[] {
  const findLine = createLineFinder(text);
  const maskQuotes = createQuoteMasker(text);
  const redact = (text: string): string => {
    const masked = secrets
      .reduce((all, secret) => all.replaceAll(secret, '…'), maskQuotes(text))
      // Go quotes a value that it cannot parse in backticks, and that value may be a secret.
      .replace(/`[^`]*`/g, '…')
      .replace(/[^\s"'(),:]+/g, (word) => (isLikelySecret(word) ? '…' : word));
    return truncate(sanitizeLine(masked), maxReasonLength);
  };
  // Warnings are printed before the errors, so they are stripped.
  const output = sanitizeText(stderr)
    .replace(/^WARNING: .*$/gm, '')
    .trim();
  // Before 1.12.3, talosctl does not say which document it means.
  const [, kindAndName = '', at, problem = output] =
    /^error decoding document \w*\/(.*?) \(line (\d+)\): ([\s\S]*)/.exec(output) ?? [];
  const [kind = '', name = ''] = kindAndName.split('/');
  const subject = kind === '' ? mainDocumentRef : { kind, name: name || null };
  const [, fieldsYaml] = /^unknown keys? found during decoding:\n([\s\S]*)/.exec(problem) ?? [];
  if (fieldsYaml !== undefined) {
    return listUnknownFields(fieldsYaml, subject.kind).map((path) => ({
      reason: `unknown field ${redact(path.join('.'))}`,
      line: findLine(subject, path),
      isUnknown: true,
    }));
  }
  const [, unknownKind] = /^"([^"]*)" "[^"]*": not registered$/.exec(problem) ?? [];
  if (unknownKind !== undefined) {
    const reason = `this talosctl does not know the document kind ${redact(unknownKind)}`;
    const line = at === undefined ? findLine({ kind: unknownKind, name: null }, []) : Number(at);
    return [{ reason, line, isUnknown: true }];
  }
  const errors = [...output.matchAll(/\bline (\d+): (.+)/g)];
  if (errors.length > 0) {
    return errors.map(([, line, text = '']) => ({
      reason: simplifyGoError(redact(text)),
      line: Number(line),
    }));
  }
  const sentences = output
    .split('\n')
    .map((line) => line.replace(/^\s*\* /, ''))
    .filter((line) => line.trim() !== '' && !/errors? occurred:$/.test(line));
  return sentences.map((sentence) => {
    const field = findMentionedField(sentence);
    const mentionedKind = findMentionedKind(sentence);
    const line = /\(line (\d+)\)/.exec(sentence)?.[1];
    const documentLine = field
      ? findLine(mainDocumentRef, field)
      : mentionedKind && findLine({ kind: mentionedKind, name: null }, []);
    return { reason: redact(sentence), line: line === undefined ? documentLine || null : Number(line) };
  });
}

/** Go's error, as in "open /dev/shm/…/configuration.yaml: no such file or directory". */
const unopenedFilePattern = /^open .*\/configuration\.yaml: /m;

const validateTimeoutMs = 30_000;

/** Values shorter than this are not real secrets, and redacting them would also hit many ordinary words. */
const minSecretLength = 4;

export interface ValidationTools {
  readonly talosctl: TalosctlExecutable;
  readonly run: ProgramRunner;
  readonly signal: AbortSignal;
}

function getValidationMode(platform: string | null): 'metal' | 'cloud' | 'container' {
  if (platform === null || platform === 'metal' || platform === 'equinixMetal') return 'metal';
  return platform === 'container' ? 'container' : 'cloud';
}

/** Returns the secrets of a configuration, with multi-line ones split into lines. */
function listSecretLines(text: string): readonly string[] {
  const read = toEditableConfiguration(text);
  if ('reason' in read) return [];
  return [...read.secrets.values()]
    .flatMap(({ value }) => String(value).split('\n'))
    .map((line) => line.trim())
    .filter((line) => line.length >= minSecretLength);
}

/**
 * Checks a whole configuration with `talosctl validate`, which contacts no node.
 * @param platform - the node's platform, e.g. metal or aws
 * @returns the errors with secrets redacted, or the reason why talosctl could not run
 */
export async function validateConfiguration(
  text: string,
  platform: string | null,
  { talosctl, run, signal }: ValidationTools,
): Promise<readonly ValidationError[] | { readonly problem: string }> {
  const { exitCode, failure, stderr } = await withPrivateFile('configuration.yaml', text, (file) =>
    run({
      ...toTalosctlProcess(talosctl, ['validate', '--mode', getValidationMode(platform), '--config', file]),
      folder: '/',
      timeoutMs: validateTimeoutMs,
      signal,
    }),
  );
  if (failure !== null) return { problem: failure.message };
  if (exitCode === 0) return [];
  // A talosctl in a container or a snap has its own file system, and one that crashes has judged nothing.
  if (unopenedFilePattern.test(stderr)) return { problem: 'talosctl cannot open the private file' };
  if (exitCode !== 1) return { problem: `talosctl ended with exit code ${exitCode}` };
  const errors = parseValidationErrors(stderr, text, listSecretLines(text));
  return errors.length > 0 ? errors : [{ reason: 'talosctl validate refuses it', line: null }];
}

export const isUnknownKindError = (stderr: string): boolean => stderr.includes('not registered');
