import * as YAML from 'yaml';
import { type ConfigurationText, withoutSecrets } from '../../domain/tabs/secrets.ts';
import { sanitizeText } from '../../text/sanitize.ts';

/** More layers than any talosctl adds. */
const mostLayers = 3;

/** How a text in quotes, or a block, begins in YAML. A machine configuration begins with a key or a comment. */
const quoteMark = /^\s*["'|>]/;

/**
 * The spec of a machine configuration as Talos keeps it. talosctl up to 1.11 quotes the configuration of Talos 1.12
 * and newer a second time.
 *
 * @throws Error if the quotes are broken
 */
export function unquoted(spec: unknown): unknown {
  let text = spec;
  for (let layer = 0; layer < mostLayers && typeof text === 'string' && quoteMark.test(text); layer++) {
    text = YAML.parse(text, { logLevel: 'silent', prettyErrors: false });
  }
  return text;
}

/** Configurations with long manifests in them are some 100 kB; more than this is not taken apart. In characters. */
const longest = 2_000_000;

/** Errors and warnings are never printed, because they quote the text, which contains secrets. */
const options = {
  logLevel: 'silent',
  prettyErrors: false,
  uniqueKeys: false,
  // Rights of a file, as 0o600, are shown as they were written.
  customTags: (tags: YAML.Tags) => tags.filter((tag) => typeof tag === 'string' || tag.format !== 'OCT'),
} as const;

const linesOf = (text: string): readonly string[] => sanitizeText(text).trimEnd().split('\n');

/** The documents of a machine configuration without their secrets; null if it is not YAML, is only a text, or repeats itself with aliases. */
export function withoutConfigurationSecrets(text: string): string | null {
  try {
    const documents = YAML.parseAllDocuments(text, options);
    if (documents.some(({ errors, warnings }) => errors.length + warnings.length > 0)) return null;
    const values: readonly unknown[] = documents.map((one) => one.toJS({ maxAliasCount: 100 }));
    // In plain text, secrets cannot be found, so all of it would be shown.
    if (values.some((one) => typeof one === 'string')) return null;
    return values
      .map((one) => YAML.stringify(withoutSecrets(one), { ...options, lineWidth: 0, aliasDuplicateObjects: false }))
      .join('---\n');
  } catch {
    // Nested deeper than can be read, or made to blow up.
    return null;
  }
}

/**
 * `get machineconfig v1alpha1 -o yaml`: the spec is one text (with the documents of newer versions in it), or, of older
 * ones, the mapping itself. @throws Error that quotes nothing of it
 */
export function readConfigurationText(stdout: string): ConfigurationText {
  if (stdout.length > longest) return { whole: linesOf(stdout), hidden: null };
  const [first] = YAML.parseAllDocuments(stdout, options);
  if (!first || first.errors.length > 0) throw new Error('no YAML');
  const resource: unknown = first.toJS({ maxAliasCount: 100 });
  const spec = typeof resource === 'object' && resource !== null && 'spec' in resource ? unquoted(resource.spec) : null;
  if (spec === null || spec === undefined) throw new Error('no machine configuration');
  const text = typeof spec === 'string' ? spec : YAML.stringify(spec, { ...options, lineWidth: 0 });
  const hidden = withoutConfigurationSecrets(text);
  return { whole: linesOf(text), hidden: hidden === null ? null : linesOf(hidden) };
}
