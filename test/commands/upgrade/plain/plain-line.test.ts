import { expect, it } from 'vitest';
import { toPlainLine } from '../../../../source/commands/shared/dialogue.ts';

it('replaces symbols with ASCII for screen readers and serial consoles', () => {
  expect(toPlainLine('✔ v1.13.1 → v1.13.3 · Ready…')).toBe('v1.13.1 to v1.13.3, Ready...');
  expect(toPlainLine('the node’s name – 1–5 min')).toBe("the node's name - 1-5 min");
});

it('strips escape sequences, control characters and line breaks', () => {
  expect(toPlainLine('\x1b[2J\x1b]0;title\x07in\ntel\r\x9b31m\u202e')).toBe('in tel');
});
