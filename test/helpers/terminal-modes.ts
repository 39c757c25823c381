import type { Terminal } from './pty.ts';

/** The terminal as every program expects it: the primary screen, its cursor, no bracketed paste, no mouse or focus reports. */
export const plainModes = {
  alternateScreen: false,
  cursor: true,
  paste: false,
  mouse: 'none',
  focus: false,
} as const;

export const modesOf = (terminal: Terminal) => ({
  alternateScreen: terminal.isAlternateScreen(),
  cursor: terminal.cursorVisible(),
  paste: terminal.takesPaste(),
  mouse: terminal.mouse(),
  focus: terminal.reportsFocus(),
});
