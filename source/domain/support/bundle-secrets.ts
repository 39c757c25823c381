import { isPlainObject, type PlainObject } from '../base/plain-object.ts';
import { hiddenSecretText, withoutLikelySecrets } from '../tabs/secrets.ts';

// talosctl leaves out only the resources that Talos marks as sensitive. Before 1.15, its manifests are not among them.

/** These hold the bootstrap token and the user's inline manifests, in which any object may have a secret. */
const manifestFilePattern = /(?:^|\/)resources\/(?:manifests|extramanifestsconfigs)\./i;

export const omittedFileText = '# Left out by talos-tui, because it may hold secrets.\n';

/** How a file of a support bundle loses its secrets. */
export function classifyBundleFile(name: string): 'omitted' | 'yaml' | 'processes' | 'text' {
  if (manifestFilePattern.test(name)) return 'omitted';
  if (/(?:^|\/)processes$/.test(name)) return 'processes';
  return /\.ya?ml$/.test(name) ? 'yaml' : 'text';
}

/** Keeps the name of a flag, as the components of Kubernetes are configured with these. */
function hideArgumentValue(word: unknown): string {
  const flag = typeof word === 'string' ? /^--[a-z][a-z\d-]{0,80}(?:=|$)/.exec(word)?.[0] : undefined;
  if (flag === undefined) return hiddenSecretText;
  return flag.endsWith('=') ? `${flag}${hiddenSecretText}` : flag;
}

const hideCommandValues = (words: readonly unknown[]): readonly unknown[] =>
  words.map((word, index) => (index === 0 && /^\S+$/.test(String(word)) ? word : hideArgumentValue(word)));

/** Hides the arguments of containers, probes and hooks, and kubectl's copy of a whole object. */
function withoutArguments(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutArguments);
  if (!isPlainObject(value)) return value;
  const fields = Object.entries(value).map(([key, field]) => {
    if (key.endsWith('/last-applied-configuration')) return [key, hiddenSecretText];
    if (key === 'command' && Array.isArray(field)) return [key, hideCommandValues(field)];
    if (key === 'args' && Array.isArray(field)) return [key, field.map(hideArgumentValue)];
    return [key, withoutArguments(field)];
  });
  return Object.fromEntries(fields);
}

/** Takes a Talos resource, a Kubernetes object or a list of those. A long name looks like a key, but stays. */
export function withoutResourceSecrets(document: unknown): unknown {
  if (!isPlainObject(document)) return withoutArguments(withoutLikelySecrets(document));
  const { items, ...fields } = document;
  const filtered = withoutArguments(withoutLikelySecrets(fields)) as PlainObject;
  const { id, name } = isPlainObject(fields.metadata) ? fields.metadata : {};
  return {
    ...filtered,
    ...(isPlainObject(filtered.metadata) && { metadata: { ...filtered.metadata, id, name } }),
    items: Array.isArray(items) ? items.map(withoutResourceSecrets) : withoutLikelySecrets(items),
  };
}

/** The table's last column is the command line (`processes` in go-talos-support). Only its program stays. */
export function hideProcessArguments(table: string): string {
  const [heading = '', ...rows] = table.split('\n');
  const column = heading.lastIndexOf('COMMAND');
  if (column < 0) return omittedFileText;
  // A line break in an argument starts a line without a PID.
  const processes = rows.filter((row) => /^ *\d+ +[A-Z] /.test(row));
  const kept = processes.map((row) => row.slice(0, column) + (/^\s*\S*/.exec(row.slice(column))?.[0] ?? ''));
  return `${[heading, ...kept].join('\n')}\n`;
}
