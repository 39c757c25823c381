import { readFileSync } from 'node:fs';
import { readAt } from './nodes.ts';

export const traceNames = ['java', 'go', 'zap', 'python', 'python-group', 'node'] as const;

export const readTrace = (name: string): readonly string[] =>
  readFileSync(new URL(`../fixtures/traces/${name}.txt`, import.meta.url), 'utf8')
    .trimEnd()
    .split('\n');

/** A line as the container runtime writes it, `ms` after `readAt`. */
export const toCriLine = (content: string, ms = 0, tags = 'stderr F'): string =>
  `${new Date(readAt + ms).toISOString()} ${tags} ${content}`;

export const toCriLines = (contents: readonly string[]): readonly string[] =>
  contents.map((content, index) => toCriLine(content, index));
