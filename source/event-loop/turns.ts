// Keys are read between two turns of the event loop, so long work is spread over several.

export const yieldToKeys = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/**
 * Returns a function to await before each piece of work. In each turn, it lets the first caller continue, and others
 * until the turn has lasted for `maxBusyMs`.
 */
export function createTurnLimit(maxBusyMs = 0): () => Promise<void> {
  let startedAt: number | null = null;
  return async () => {
    while (startedAt !== null && performance.now() - startedAt >= maxBusyMs) await yieldToKeys();
    if (startedAt !== null) return;
    startedAt = performance.now();
    setImmediate(() => {
      startedAt = null;
    });
  };
}
