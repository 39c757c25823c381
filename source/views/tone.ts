import type { CheckStatus } from '../domain/preflight/plan.ts';

/** The steps in which graphs and meters colour a load. */
export type LoadTone = 'low' | 'medium' | 'high' | 'full';

/**
 * A plain style, the accent for keys, a status, a load, or the colour of a frame with or without the focus. A glyph or a word
 * in the text always conveys the same meaning.
 */
export type Tone = 'plain' | 'dim' | 'bold' | 'accent' | 'frame' | 'focus' | CheckStatus | LoadTone;
