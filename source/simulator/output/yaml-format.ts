import { stringify } from 'yaml';

/**
 * Formats a resource as talosctl does. As recorded, a machine configuration is one annotated string. It is a block, or
 * one quoted line if any line ends with a space, as the comments of `talosctl gen config` do.
 */
export function formatResourceYaml(document: {
  readonly node: string;
  readonly metadata: Readonly<Record<string, string | number | null>>;
  readonly spec: unknown;
}): string {
  const { node, metadata, spec } = document;
  const fields = Object.entries(metadata).map(([key, value]) => `    ${key}:${value === null ? '' : ` ${value}`}`);
  const isText = typeof spec === 'string';
  if (isText) fields.push('    annotations:', '        talos.dev/yaml-spec: 1');
  const isQuoted = isText && / $/m.test(spec);
  const body = isQuoted
    ? `spec: ${JSON.stringify(spec)}\n`
    : stringify({ spec }, { indent: 4, lineWidth: 0, blockQuote: 'literal' });
  return `node: ${node}\nmetadata:\n${fields.join('\n')}\n${body}`;
}
