import * as YAML from 'yaml';
import { type FullAndRedactedConfig, withoutSecrets } from '../../domain/tabs/secrets.ts';
import { sanitizeText } from '../../text/sanitize.ts';

/** No talosctl adds this many layers of quotes. */
const maxQuoteLayers = 3;

/** This matches the start of a quoted or block scalar. A configuration starts with a key or a comment. */
const quotedScalarPattern = /^\s*["'|>]/;

/**
 * Returns a machine configuration's spec as Talos stores it. talosctl up to 1.11 quotes the configuration of Talos 1.12
 * and newer a second time.
 * @throws Error if the quotes are broken
 */
export function unquoteConfigSpec(spec: unknown): unknown {
  let text = spec;
  for (let layer = 0; layer < maxQuoteLayers && typeof text === 'string' && quotedScalarPattern.test(text); layer++) {
    text = YAML.parse(text, { logLevel: 'silent', prettyErrors: false });
  }
  return text;
}

/** Errors and warnings are never printed, because they quote the text, which contains secrets. */
const yamlParseOptions = {
  logLevel: 'silent',
  prettyErrors: false,
  uniqueKeys: false,
  // File modes such as 0o600 are shown as they were written.
  customTags: (tags: YAML.Tags) => tags.filter((tag) => typeof tag === 'string' || tag.format !== 'OCT'),
} as const;

const toSanitizedLines = (text: string): readonly string[] => sanitizeText(text).trimEnd().split('\n');

/** Returns null if the text is not valid YAML, is only a string, or uses too many aliases. */
export function withoutConfigurationSecrets(text: string): string | null {
  try {
    const documents = YAML.parseAllDocuments(text, yamlParseOptions);
    if (documents.some(({ errors, warnings }) => errors.length + warnings.length > 0)) return null;
    const values: readonly unknown[] = documents.map((document) => document.toJS({ maxAliasCount: 100 }));
    // A document that is only a string is rejected, because secrets cannot be located in it.
    if (values.some((value) => typeof value === 'string')) return null;
    return values
      .map((value) =>
        YAML.stringify(withoutSecrets(value), { ...yamlParseOptions, lineWidth: 0, aliasDuplicateObjects: false }),
      )
      .join('---\n');
  } catch {
    // The YAML is nested too deeply, or its aliases expand too far.
    return null;
  }
}

/**
 * Parses `get machineconfig v1alpha1 -o yaml`. The spec is a string with all documents, or in older versions the
 * mapping itself. @throws Error that does not quote the configuration
 */
export function parseConfigurationText(stdout: string): FullAndRedactedConfig {
  const [first] = YAML.parseAllDocuments(stdout, yamlParseOptions);
  if (!first || first.errors.length > 0) throw new Error('no YAML');
  const resource: unknown = first.toJS({ maxAliasCount: 100 });
  const spec =
    typeof resource === 'object' && resource !== null && 'spec' in resource ? unquoteConfigSpec(resource.spec) : null;
  if (spec === null || spec === undefined) throw new Error('no machine configuration');
  const text = typeof spec === 'string' ? spec : YAML.stringify(spec, { ...yamlParseOptions, lineWidth: 0 });
  const hidden = withoutConfigurationSecrets(text);
  return { whole: toSanitizedLines(text), hidden: hidden === null ? null : toSanitizedLines(hidden) };
}
