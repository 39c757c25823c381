import { spawn } from 'node:child_process';
import type { HostEnv } from '../config/paths.ts';

/** Over SSH, a program would fill the clipboard of the wrong computer. */
export function listClipboardPrograms(
  environment: HostEnv['environment'],
  platform: string,
): readonly (readonly string[])[] {
  if (environment.SSH_CONNECTION || environment.SSH_TTY || !environment.PATH) return [];
  if (platform === 'darwin' || environment.TERM_PROGRAM === 'Apple_Terminal') return [['pbcopy']];
  return [
    ...(environment.WAYLAND_DISPLAY ? [['wl-copy']] : []),
    ...(environment.DISPLAY
      ? [
          ['xclip', '-selection', 'clipboard'],
          ['xsel', '--clipboard', '--input'],
        ]
      : []),
  ];
}

/** Returns false if no program took the text. */
export async function copyWithProgram(text: string, environment: HostEnv['environment']): Promise<boolean> {
  for (const [file = '', ...args] of listClipboardPrograms(environment, process.platform)) {
    // pbcopy decodes by the locale.
    const env = file === 'pbcopy' ? { ...environment, LC_ALL: 'en_US.UTF-8' } : environment;
    const child = spawn(file, args, {
      env,
      stdio: ['pipe', 'ignore', 'ignore'],
      detached: true,
      signal: AbortSignal.timeout(2000),
    });
    child.stdin.on('error', () => {}).end(text);
    if ((await new Promise((resolve) => child.on('error', resolve).on('exit', resolve))) === 0) return true;
  }
  return false;
}
