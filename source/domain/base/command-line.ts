/** Turns the arguments of a program into a line that users can paste into a shell. */
export interface CommandFormatters {
  talosctl(args: readonly string[]): string;
  talosTui(args: readonly string[]): string;
  kubectl(args: readonly string[]): string;
}

const defaultFormatters: CommandFormatters = {
  talosctl: (args) => ['talosctl', ...args].join(' '),
  talosTui: (args) => ['talos-tui', ...args].join(' '),
  kubectl: (args) => ['kubectl', ...args].join(' '),
};

let activeFormatters = defaultFormatters;

/** Makes all commands formatted from now on target the one open cluster (see program/command-lines.ts). */
export function setCommandFormatters(formatters: CommandFormatters | null): void {
  activeFormatters = formatters ?? defaultFormatters;
}

/**
 * Formats a quoted talosctl command with the flags needed to reach the open cluster. Do not call it in a module-level
 * constant, because no cluster is open at that time.
 */
export const talosctlLine = (...args: readonly string[]): string => activeFormatters.talosctl(args);

/** Formats a talos-tui command for the open cluster, like `talosctlLine`. */
export const talosTuiLine = (...args: readonly string[]): string => activeFormatters.talosTui(args);

/** Formats a kubectl command for the open cluster, so that it does not use the current context. */
export const kubectlLine = (...args: readonly string[]): string => activeFormatters.kubectl(args);
