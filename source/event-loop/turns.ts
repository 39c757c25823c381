// Keys are read between two turns of the event loop, so long work is spread over several.

export const yieldToKeys = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

const maxBusyMs = 10;

/** Returns a function to await between the steps of a long loop. It yields only once the loop has been busy for a while. */
export function createPause(): () => Promise<void> {
  let pausedAt = performance.now();
  return async () => {
    if (performance.now() - pausedAt <= maxBusyMs) return;
    await yieldToKeys();
    pausedAt = performance.now();
  };
}

/** Returns a function that lets one of its callers continue in each turn, in the order in which they came. */
export function createTurnstile(): () => Promise<void> {
  let isTaken = false;
  return async () => {
    while (isTaken) await yieldToKeys();
    isTaken = true;
    setImmediate(() => {
      isTaken = false;
    });
  };
}
