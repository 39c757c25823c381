import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { getOwnXdgFolder, getXdgStateFolder } from '../text/user-folders.ts';

/** The process environment is passed as a parameter, so that tests and the practice cluster can supply their own. */
export interface HostEnv {
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly workingDirectory: string;
  readonly homeDirectory: string;
}

/** Returns null if the variable is unset or empty. */
export function getEnvVariable(host: HostEnv, name: string): string | null {
  return host.environment[name] || null;
}

/** Expands `~` and `~/…` to the home folder, and resolves a relative path against `folder`. */
export function expandPath(path: string, folder: string, homeDirectory: string): string {
  if (path === '~') return homeDirectory;
  return path.startsWith('~/') ? join(homeDirectory, path.slice(2)) : resolve(folder, path);
}

/** Expands a program's path. A bare name is left unchanged, so that it is looked up in PATH. */
export function expandProgramPath(program: string, folder: string, homeDirectory: string): string {
  return program.includes('/') || program === '~' ? expandPath(program, folder, homeDirectory) : program;
}

/** Returns `$XDG_CONFIG_HOME/talos-tui/config.json`, where the variable defaults to ~/.config. */
export function getUserConfigPath(host: HostEnv): string {
  return join(getOwnXdgFolder(host, 'XDG_CONFIG_HOME', '.config'), 'config.json');
}

/** Returns the private folder `$XDG_STATE_HOME/talos-tui`, where the variable defaults to ~/.local/state. */
export function getStateFolder(host: HostEnv): string {
  return getXdgStateFolder(host);
}

export function getHostEnv(): HostEnv {
  return {
    environment: process.env,
    workingDirectory: process.cwd(),
    homeDirectory: homedir(),
  };
}
