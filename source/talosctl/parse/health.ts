import type { HealthStep } from '../../domain/health/types.ts';
import { shortenText } from '../../domain/logs/shorten-text.ts';
import { sanitizeLine, sanitizeMessage } from '../../text/sanitize.ts';
import { stripErrorPrefixes } from '../failures.ts';

/** No version of talosctl has this many steps. */
const maxSteps = 100;
/** talosctl lists each node that delays a step, but the first few are enough. */
const maxMessageLines = 4;
const maxMessageLength = 300;
const maxLineLength = 4096;

const stepLinePattern = /^waiting for (.+?): (.*)$/;
/** An error line like this ends the list of steps, and is not part of the last step's message. */
const finalErrorLinePattern = /^(healthcheck error: |rpc error: |error )/;
const errorCountPattern = /^\d+ errors? occurred:$/;

function joinMessageLines(messageLines: readonly string[]): string | null {
  return messageLines.length === 0 ? null : shortenText(messageLines.join('; '), maxMessageLength);
}

/**
 * Parses the progress that `talosctl health` prints to standard error.
 * A step prints `waiting for NAME: ...`, then OK, SKIP (nothing to check), or lines that say what it still needs.
 */
export function createHealthProgressParser() {
  const steps = new Map<string, HealthStep>();
  let partial = '';
  let current: string | null = null;
  let messageLines: readonly string[] = [];

  function updateStep(name: string, text: string): void {
    if (steps.size >= maxSteps && !steps.has(name)) return;
    current = name;
    messageLines = text === '...' || text === 'OK' || text === 'SKIP' || errorCountPattern.test(text) ? [] : [text];
    const state = text === 'OK' || text === 'SKIP' ? 'passed' : 'waiting';
    steps.set(name, { name, state, message: joinMessageLines(messageLines) });
  }

  function addMessageLine(text: string): void {
    const step = current === null ? undefined : steps.get(current);
    if (step?.state !== 'waiting' || messageLines.length >= maxMessageLines) return;
    messageLines = [...messageLines, text];
    steps.set(step.name, { ...step, message: joinMessageLines(messageLines) });
  }

  function read(line: string): void {
    const step = stepLinePattern.exec(line);
    if (step) updateStep(sanitizeLine(step[1] ?? ''), sanitizeMessage(step[2] ?? '').trim());
    else if (finalErrorLinePattern.test(line)) current = null;
    else if (line.trim() !== '') {
      const text = line.replace(/^\s*\* /, '');
      const named = /^([^\s"]+): (rpc error: .*)$/.exec(text);
      addMessageLine(
        named ? `${sanitizeLine(named[1] ?? '')}: ${stripErrorPrefixes(named[2] ?? '')}` : sanitizeMessage(text).trim(),
      );
    }
  }

  return {
    /** Accepts output in chunks of any length. */
    push(text: string): void {
      const lines = (partial + text).split('\n');
      partial = (lines.pop() ?? '').slice(0, maxLineLength);
      for (const line of lines) read(line.slice(0, maxLineLength));
    },
    steps: (): readonly HealthStep[] => [...steps.values()],
  };
}
