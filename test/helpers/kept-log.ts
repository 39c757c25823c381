/* Lines of /var/log/kernel.log in the format of Talos' kmsg_log_storage.go. Times are in ms since the epoch. */

export const kernelLine = (at: number, message: string, priority = 'info'): string =>
  `kern: ${priority.padStart(7)}: [${new Date(at).toISOString()}]: ${message}\n`;

export const talosLine = (at: number, message: string): string =>
  `user: warning: [${new Date(at).toISOString()}]: [talos] ${message}\n`;

export const bootStart = (at: number, version = 'v1.13.3'): string =>
  kernelLine(at, 'Linux version 6.18.29-talos (root@buildkitsandbox) #1 SMP', 'notice') +
  talosLine(at + 2000, `[initramfs] booting Talos ${version}`);
