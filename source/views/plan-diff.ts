import type { NodeConfigChange } from '../domain/apply/change.ts';
import type { ConfigDifference } from '../domain/drift/difference.ts';
import { formatShortValue } from '../state/apply/make-change.ts';
import { sanitizeLine } from '../text/sanitize.ts';

export interface DiffLine {
  /** A blank marks a parent key, which does not change itself. */
  readonly sign: '+' | '-' | '~' | ' ';
  readonly depth: number;
  readonly text: string;
}

function listKeys({ kind, name, path }: ConfigDifference): readonly string[] {
  const keys = path.map((step) => (typeof step === 'string' ? step : `[${step.label}]`));
  if (kind === 'v1alpha1' && keys.length > 0) return keys;
  return [name === null ? kind : `${kind} ${name}`, ...keys];
}

function describeValue({ node, folder, isSecret }: ConfigDifference): readonly [DiffLine['sign'], string] {
  const before = formatShortValue(node);
  const after = formatShortValue(folder);
  if (node === undefined) return ['+', after];
  if (folder === undefined) return ['-', before];
  return ['~', isSecret && before === after ? 'changed, hidden' : `${before} → ${after}`];
}

function nestDifference(difference: ConfigDifference, previous: ConfigDifference | undefined): readonly DiffLine[] {
  const keys = listKeys(difference);
  const shown = previous ? listKeys(previous).slice(0, -1) : [];
  const parents = keys
    .slice(0, -1)
    .map((key, depth): DiffLine => ({ sign: ' ', depth, text: sanitizeLine(`${key}:`) }));
  const firstNew = keys.findIndex((key, depth) => key !== shown[depth]);
  const [sign, value] = describeValue(difference);
  return [...parents.slice(firstNew), { sign, depth: parents.length, text: sanitizeLine(`${keys.at(-1)}: ${value}`) }];
}

/** Returns the changes nested as in YAML. Neighbours share their parent keys. */
export const listNestedChanges = ({ lines, differences }: NodeConfigChange): readonly DiffLine[] =>
  lines.flatMap((text, index) => {
    const difference = differences[index];
    return difference ? nestDifference(difference, differences[index - 1]) : [{ sign: '~', depth: 0, text }];
  });

/** Returns one line for each change, with its whole path. */
export const listFlatChanges = ({ lines, differences }: NodeConfigChange): readonly DiffLine[] =>
  lines.map((text, index) => {
    const difference = differences[index];
    return { sign: difference ? describeValue(difference)[0] : '~', depth: 0, text };
  });
