import { executeTalosctl } from '../../source/simulator/execute.ts';

const maxLines = 40;

/** The routine lines of source/simulator/logs/kernel-messages.ts. */
const routinePattern =
  /\[talos\] (?:adjusting time \(slew\) by \d|assigned address \d|synchronized RTC|updated dns .*Controller)/;

const withoutOldRoutine = (text: string): string =>
  text
    .split('\n')
    .filter((line, index, all) => index >= all.length - maxLines || !routinePattern.test(line))
    .join('\n');

/**
 * Runs talosctl on nodes that keep few old log lines. Every plan reads thousands of them, which is slow, and only
 * repeats the same few messages. A log that is followed stays whole.
 */
export const executeWithShortLogs: typeof executeTalosctl = (argv, environment) => {
  const command = argv.includes('-f') || argv.includes('--follow') ? null : argv[0];
  if (command === 'dmesg')
    return executeTalosctl(argv, { ...environment, stdout: (text) => environment.stdout(withoutOldRoutine(text)) });
  const countAt = command === 'logs' ? argv.indexOf('--tail') + 1 : 0;
  return executeTalosctl(Number(argv[countAt]) > maxLines ? argv.with(countAt, String(maxLines)) : argv, environment);
};
