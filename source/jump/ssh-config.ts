import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { buildDestinationArgs, type SshTarget } from './jump-host.ts';

/**
 * These settings of a tunnel-only ssh Host would keep our commands from running. Each entry pairs the setting, as `ssh
 * -G` prints it, with the option that undoes it.
 */
const tunnelSettingOverrides = [
  [/^sessiontype (?!default$)/m, 'SessionType=default'],
  [/^stdinnull yes$/m, 'StdinNull=no'],
  [/^forkafterauthentication yes$/m, 'ForkAfterAuthentication=no'],
] as const;

/** `ssh -G` connects to nothing, but needs a timeout because it runs the user's `Match exec` commands. */
const sshConfigQueryTimeoutMs = 5000;

/** If ssh is not installed, there is no output. The first connection attempt reports that problem. */
function querySshConfig(host: SshTarget['host'], args: readonly string[]) {
  const { stdout, stderr, status } = spawnSync('ssh', ['-G', ...args, ...buildDestinationArgs(host)], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: sshConfigQueryTimeoutMs,
  });
  return { settings: stdout ?? '', log: stderr ?? '', isRead: status === 0 };
}

/**
 * `ssh -G` prints "compression no" both for its default and for the user's choice. ssh takes the first value, so a
 * "yes" behind the user's and the system's files tells them apart.
 */
function mayCompress(host: SshTarget['host'], log: string, folder: string): boolean {
  const files = [...log.matchAll(/Reading configuration data (.+)/g)].map(([, file = '']) => file);
  const topFiles = files.filter((file, index) => index === 0 || path.basename(file) === 'ssh_config');
  const config = path.join(folder, 'config');
  try {
    writeFileSync(config, [...topFiles.map((file) => `Include "${file}"`), 'Compression yes\n'].join('\n'));
  } catch {
    return false;
  }
  return /^compression yes$/m.test(querySshConfig(host, ['-F', config]).settings);
}

/**
 * OpenSSH before 8.7 rejects some options, so each is passed only if the user's configuration needs it.
 * @param folder - a private folder for a temporary file
 */
export function inspectSshConfig(
  host: SshTarget['host'],
  folder: string,
): { overrides: readonly string[]; mayHaveHops: boolean } {
  const { settings, log, isRead } = querySshConfig(host, ['-v']);
  const overrides = tunnelSettingOverrides.filter(([pattern]) => pattern.test(settings)).map(([, option]) => option);
  return {
    overrides: isRead && mayCompress(host, log, folder) ? [...overrides, 'Compression=yes'] : overrides,
    mayHaveHops: !isRead || /^proxy(?:jump|command) /m.test(settings),
  };
}
