import type { ReadStream } from 'node:tty';

const pasteStartSequence = '\x1b[200~';
const pasteEndSequence = '\x1b[201~';
const ctrlCCharacter = '\x03';

/** A paste that delivers no data for this long is assumed to have been cut off. */
const pasteTimeoutMs = 2000;

/**
 * Closes a bracketed paste whose end marker never arrives, as when the connection drops. Otherwise all later keys, even
 * Ctrl+C, would count as pasted text. Ctrl+C closes the paste immediately.
 */
export function guardUnterminatedPaste(stdin: ReadStream): { stop(): void } {
  let isOpen = false;
  /** A marker may be split across two chunks. */
  let previousTail = '';
  let timer: NodeJS.Timeout | null = null;

  const end = (more: string): void => {
    isOpen = false;
    previousTail = '';
    if (timer) clearTimeout(timer);
    stdin.unshift(pasteEndSequence + more);
  };

  const onData = (chunk: string | Buffer): void => {
    const input = chunk.toString();
    if (isOpen && input === ctrlCCharacter) {
      end(ctrlCCharacter);
      return;
    }
    const text = previousTail + input;
    previousTail = text.slice(1 - pasteEndSequence.length);
    const started = text.lastIndexOf(pasteStartSequence);
    const ended = text.lastIndexOf(pasteEndSequence);
    const wasOpen = isOpen;
    if (started >= 0 || ended >= 0) isOpen = started > ended;
    // A single key press is not part of the paste, so it does not extend the timeout.
    if (wasOpen && isOpen && input.length === 1) return;
    if (timer) clearTimeout(timer);
    timer = isOpen ? setTimeout(() => end(''), pasteTimeoutMs) : null;
  };

  stdin.on('data', onData);
  return {
    stop() {
      stdin.off('data', onData);
      if (timer) clearTimeout(timer);
    },
  };
}
