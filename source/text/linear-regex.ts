import { setFlagsFromString } from 'node:v8';

let isBacktrackingLimited = false;

/**
 * Makes V8 switch to its linear-time engine after excessive backtracking, so that a user's expression like `(a+)+$`
 * cannot block the program for hours. Call this before compiling the first one, but not at start-up: once a V8 flag is
 * set, Node compiles its own modules on first use, which delays the first frame by 50 ms. This was measured with Node
 * 22 and 26 (`npm run bench -- logs`, "expression that tries for ever").
 */
export function limitRegexBacktracking(): void {
  if (isBacktrackingLimited) return;
  isBacktrackingLimited = true;
  setFlagsFromString('--enable-experimental-regexp-engine');
  setFlagsFromString('--enable-experimental-regexp-engine-on-excessive-backtracks');
  setFlagsFromString('--regexp-backtracks-before-fallback=10000');
}
