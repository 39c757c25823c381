import { spawnSync } from 'node:child_process';
import type { EnvironmentVariables } from './theme.ts';

// Output to a terminal is ASCII if the first of `LC_ALL`, `LC_CTYPE` and `LANG` that is set does not name UTF-8.
// Without a locale it is UTF-8, unless GNU screen or tmux would garble it. Each symbol keeps its width, and other scripts
// become `?`. Pipes, files, `--json` and `--raw` are never converted.

let tmuxAnswer: string | undefined;

/** Returns `1` or `0`, or nothing if no client is attached or tmux does not answer. */
function askTmuxForUtf8(): string {
  const options = { encoding: 'utf8', timeout: 2000, killSignal: 'SIGKILL' } as const;
  tmuxAnswer ??= spawnSync('tmux', ['display-message', '-p', '#{client_utf8}'], options).stdout?.trim() ?? '';
  return tmuxAnswer;
}

/**
 * Containers often set no locale although their terminal shows UTF-8, so only another locale rules it out. But without
 * one, GNU screen turns UTF-8 off, and so does tmux unless it was started with `-u`.
 */
export function canShowUtf8(environment: EnvironmentVariables, askTmux = askTmuxForUtf8): boolean {
  const { LC_ALL, LC_CTYPE, LANG, STY, TMUX } = environment;
  const locale = LC_ALL || LC_CTYPE || LANG;
  if (locale) return /utf-?8/i.test(locale);
  return !STY && !(TMUX && askTmux() === '0');
}
