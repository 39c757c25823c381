import { isAbsolute, join } from 'node:path';

interface UserHome {
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly homeDirectory: string;
}

/** The XDG base directory specification requires relative paths to be ignored. */
export function getOwnXdgFolder({ environment, homeDirectory }: UserHome, name: string, fallback: string): string {
  const value = environment[name];
  return join(value && isAbsolute(value) ? value : join(homeDirectory, fallback), 'talos-tui');
}

export const getXdgStateFolder = (user: UserHome): string => getOwnXdgFolder(user, 'XDG_STATE_HOME', '.local/state');
