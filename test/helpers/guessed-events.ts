const guessed = [
  /sequence: (reboot|upgrade|shutdown|reset) action: START|error: reboot sequence completed/,
  /(phase: cleanup|task: stopAllPods) action: START/,
  /task: (stopServices|teardown)/,
  /(phase|task): (storeShutdown|reset)/,
  /service: \S+ message: (Sending SIGTERM|Service finished)/,
];

/**
 * Drops the events in which the simulated machines of the older recordings differ from a real one.
 * test/simulator/upgrade/real-phases.test.ts compares these with a real machine.
 */
export const withoutGuessedEvents = (text: string): string =>
  text
    .split('\n')
    .filter((line) => !guessed.some((pattern) => pattern.test(line)))
    .join('\n')
    .replace(/.*stage: BOOTING.*\n(?=.*sequence: initialize action: START)/, '');
