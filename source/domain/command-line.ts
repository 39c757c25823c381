/** Turns the arguments of a program into a line that users can paste into a shell. */
export interface CommandLines {
  talosctl(args: readonly string[]): string;
  talosTui(args: readonly string[]): string;
  kubectl(args: readonly string[]): string;
}

const plain: CommandLines = {
  talosctl: (args) => ['talosctl', ...args].join(' '),
  talosTui: (args) => ['talos-tui', ...args].join(' '),
  kubectl: (args) => ['kubectl', ...args].join(' '),
};

let lines = plain;

/** Makes later commands target the open cluster (program/shown-command.ts). Only one is open at a time. */
export function setCommandLines(ofCluster: CommandLines | null): void {
  lines = ofCluster ?? plain;
}

/**
 * Formats a quoted talosctl command with the flags needed to reach the open cluster. Do not call it in a module-level
 * constant, because no cluster is open at that time.
 */
export const talosctlLine = (...args: readonly string[]): string => lines.talosctl(args);

/** Formats a talos-tui command for the open cluster, like `talosctlLine`. */
export const talosTuiLine = (...args: readonly string[]): string => lines.talosTui(args);

/** Formats a kubectl command for the open cluster, so that it does not use the current context. */
export const kubectlLine = (...args: readonly string[]): string => lines.kubectl(args);
