import type { EnvironmentVariables } from './theme.ts';

/** This is DA2. GNU screen responds with the terminal type 83 ("S"), and tmux with 84 ("T"). */
const terminalTypeQuery = '\x1b[>c';
const tmuxTerminalType = '84';

/** A process has only one terminal, so its response is kept here. */
let reportedType = '';

export function recordTerminalType(type: string): void {
  reportedType = type;
}

/** tmux often sets TERM to "screen", and SSH passes on neither TMUX nor STY. */
export const getTerminalTypeQuery = ({ TERM = '', TMUX, STY }: EnvironmentVariables): string =>
  TERM.startsWith('screen') && !TMUX && !STY ? terminalTypeQuery : '';

export function detectMultiplexer({ TERM = '', TMUX, STY }: EnvironmentVariables): 'tmux' | 'screen' | null {
  if (TMUX || TERM.startsWith('tmux') || reportedType === tmuxTerminalType) return 'tmux';
  return STY || TERM.startsWith('screen') ? 'screen' : null;
}

export const isInMultiplexer = (environment: EnvironmentVariables): boolean =>
  detectMultiplexer(environment) !== null || Boolean(environment.ZELLIJ);
