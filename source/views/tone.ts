import type { CheckStatus } from '../domain/preflight/plan.ts';

/**
 * A plain style, the accent for keys and the focus, a status, or a graph's colour. A glyph or a word in the text always
 * conveys the same meaning.
 */
export type Tone = 'plain' | 'dim' | 'bold' | 'accent' | CheckStatus | 'cpu' | 'memory';
