import { setFlagsFromString } from 'node:v8';

/**
 * A view that mostly waits stays open all day, so V8 should save memory: it keeps its space for new objects small,
 * collects garbage sooner, and makes machine code only for what is really hot. Every supported Node has these flags.
 */
export const saveMemory = (): void =>
  setFlagsFromString('--semi-space-growth-factor=1 --optimize-for-size --no-sparkplug --no-maglev');
