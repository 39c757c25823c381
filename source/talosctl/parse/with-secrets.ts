import * as YAML from 'yaml';
import { parseYamlDocuments } from '../../text/yaml.ts';
import { type ConfigParseError, configYamlOptions, parseConfigDocuments } from './configuration-documents.ts';
import { normalizeLineEndings } from './editable-configuration.ts';
import {
  applyTextEdits,
  type EditedText,
  findYamlComments,
  type HiddenValue,
  hasBrokenPlaceholder,
  type PlaceholderSecrets,
  placeholderPattern,
  type TextEdit,
} from './secret-placeholders.ts';

/** Quotes a string so that every YAML parser reads it the same way. */
const toQuotedYaml = (text: string): string =>
  JSON.stringify(text).replace(
    /[\x7f-\x9f\u2028\u2029\ufeff]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );

/** This matches a NAME=value pair that needs no quotes. */
const unquotedEnvPairPattern = /^[A-Za-z_]\w*=[\w.:/+=@%~-]*(?<!:)$/;

const getSecretText = (secret: HiddenValue | undefined): string =>
  typeof secret?.value === 'string' ? secret.value : (secret?.source ?? '');

/** This matches text that can appear unchanged in a block scalar. */
const blockSafePattern =
  /^[^\s\x7f-\x9f\u2028\u2029\ufeff](?:[\t\n\x20-\x7e\xa0-\u2027\u202a-\ufefe\uff00-\uffff]*[^\s])?$/;

/** Each secret is indented like the block. Returns null if one has characters that a block cannot hold. */
function fillBlockPlaceholders(lines: string, secrets: PlaceholderSecrets): string | null {
  const indent = /^\n*( *)/.exec(lines)?.[1] ?? '';
  let isBlockSafe = true;
  const text = lines.replace(placeholderPattern, (_, name: string) => {
    const value = getSecretText(secrets.get(name));
    isBlockSafe &&= blockSafePattern.test(value);
    return value.replace(/\n(?!\n)/g, `\n${indent}`);
  });
  return isBlockSafe ? text : null;
}

function buildScalarEdit(
  scalar: YAML.Scalar<string>,
  text: string,
  isInline: boolean,
  secrets: PlaceholderSecrets,
): TextEdit {
  const [start, end] = scalar.range ?? [0, 0];
  // A block's range includes its final line break, which must be preserved.
  const rest = text.slice(start, end).endsWith('\n') ? '\n' : '';
  const name = /^<secret ([^>]*)>$/.exec(scalar.value)?.[1];
  const whole = name === undefined ? undefined : secrets.get(name);
  if (whole?.source != null) {
    // Inside brackets, these characters would end an unquoted value.
    const needsQuotes = isInline && /^[^"'].*[,[\]{}]/.test(whole.source);
    return { start, end, text: `${needsQuotes ? toQuotedYaml(getSecretText(whole)) : whole.source}${rest}` };
  }
  if (scalar.type === 'BLOCK_LITERAL') {
    const first = text.indexOf('\n', start) + 1;
    const lines = fillBlockPlaceholders(text.slice(first, end), secrets);
    if (lines !== null) return { start: first, end, text: lines };
  }
  const value = scalar.value.replace(placeholderPattern, (_, secretId: string) => getSecretText(secrets.get(secretId)));
  return { start, end, text: `${unquotedEnvPairPattern.test(value) ? value : toQuotedYaml(value)}${rest}` };
}

/** Returns the reason that a value's placeholders cannot be replaced, or null if they can. */
function findPlaceholderError(value: string, secrets: PlaceholderSecrets): string | null {
  const unknown = [...value.matchAll(placeholderPattern)].find(([, name = '']) => !secrets.has(name));
  if (unknown) return `${unknown[0]} does not exist: write it as it was, or type the value itself`;
  if (!hasBrokenPlaceholder(value, secrets)) return null;
  return 'a part of a <secret …> placeholder is missing: write it as it was, or type the value itself';
}

/**
 * Puts the secrets from `toEditableConfiguration` back in place of their placeholders, even in comments. Everything
 * else is preserved, except line endings and a byte order mark. Errors never quote a secret.
 */
export function restoreSecrets(edited: string, secrets: PlaceholderSecrets): EditedText | ConfigParseError {
  const text = normalizeLineEndings(edited);
  const read = parseConfigDocuments(text);
  if ('reason' in read) return read;
  const counter = new YAML.LineCounter();
  const edits: TextEdit[] = [];
  let error: ConfigParseError | null = null;
  for (const document of parseYamlDocuments(text, { ...configYamlOptions, lineCounter: counter })) {
    YAML.visit(document, {
      Scalar(_, scalar, path) {
        const [start] = scalar.range ?? [0];
        if (typeof scalar.value !== 'string' || !/[<>]/.test(scalar.value)) return undefined;
        const reason = findPlaceholderError(scalar.value, secrets);
        if (reason !== null) {
          error = { reason, line: counter.linePos(start).line };
          return YAML.visit.BREAK;
        }
        if (scalar.value.search(placeholderPattern) < 0) return undefined;
        const isInline = path.some((ancestor) => YAML.isCollection(ancestor) && ancestor.flow === true);
        edits.push(buildScalarEdit(scalar as YAML.Scalar<string>, text, isInline, secrets));
        return undefined;
      },
    });
    if (error) return error;
  }
  const comments = findYamlComments(text).map(({ start, end }) => ({
    start,
    end,
    text: text.slice(start, end).replace(placeholderPattern, (whole, name: string) => {
      const secret = secrets.get(name);
      return secret ? (secret.source ?? toQuotedYaml(getSecretText(secret))) : whole;
    }),
  }));
  return applyTextEdits(text, [...edits, ...comments]);
}
