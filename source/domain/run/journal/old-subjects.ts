import { type Subject, toWorkloadSubject } from '../../comparison/findings.ts';
import { itemKinds } from '../../comparison/types.ts';

const kindsByKey: Readonly<Record<string, Subject['kind']>> = {
  error: 'unread',
  kernel: 'kernel',
  untried: 'untried',
  'pod network': 'pod network',
};

/** Older journals have no subjects, so their keys have to tell. They must stay readable. */
export function toOldSubject(key: string): Subject {
  const item = itemKinds.find((kind) => key.startsWith(`${kind} `));
  if (item) return { kind: item, ...(item.endsWith(' pod') && { app: key.slice(item.length + 1) }) };
  const [, word, name] = /^(\w+) (\S*\/\S+)$/.exec(key) ?? [];
  if (word === 'signal') return { kind: 'pods', app: name };
  if (word && /^[A-Z]/.test(word)) return toWorkloadSubject(key);
  return { kind: kindsByKey[key] ?? (/^unread\b/.test(key) ? 'unread' : 'cluster') };
}
