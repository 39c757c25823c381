import type { LogLevel } from './level.ts';

/*
 * Talos drops the level of what it writes to the kernel log (`MakeLogger` in v1alpha2_controller.go), and the kernel
 * marks it all as a warning. Only known messages get another level, so that no unknown problem is hidden.
 */

const errorPattern = /^(?:controller failed|service\[[^\]]+\]\(Failed\))/;

const routinePatterns = [
  /^(?:service\[|task |phase |\w+ sequence: |volume |META: |sd-boot: |selinux: |CPU: |TPM |FIPS |x86_64 )/,
  /^(?:adjusting|booting|changing|cleaning|creating|downloading|enabling|entering|executing|fetching|formatting) /,
  /^(?:growing|initializing|(?:un|bind )?mounting|moving|probing|pulling|setting|starting|stopping|waiting) /,
  /^(?:assigned|(?:pre-)?created|found|prepared|rendered|saved|stopped|successfully|synchronized|updated) /,
  /^(?:machine is running|overlay mount|platform information|apply config request)/,
  /^[\w ]+ (?:created|done|enabled|established|initialized|persisted|successfully|updated)\b/,
];

const problemPattern = /fail|error|warning|cannot|unable|halting|SIGKILL/i;
const talosTagPattern = /^\[talos\] (?:\[initramfs\] )?/;

/** Returns the level of a message that the kernel has marked as a warning of the facility "user". */
export function getTalosMessageLevel(tagged: string): LogLevel {
  const tag = talosTagPattern.exec(tagged);
  if (tag === null) return 3;
  const body = tagged.slice(tag[0].length);
  if (errorPattern.test(body)) return 4;
  return routinePatterns.some((pattern) => pattern.test(body)) && !problemPattern.test(body) ? 2 : 3;
}
