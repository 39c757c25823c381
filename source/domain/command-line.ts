/** Turns the arguments of a program into a line that users can paste into a shell. */
export interface CommandLines {
  talosctl(words: readonly string[]): string;
  talosTui(words: readonly string[]): string;
  kubectl(words: readonly string[]): string;
}

const plain: CommandLines = {
  talosctl: (words) => ['talosctl', ...words].join(' '),
  talosTui: (words) => ['talos-tui', ...words].join(' '),
  kubectl: (words) => ['kubectl', ...words].join(' '),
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
export const talosctlLine = (...words: readonly string[]): string => lines.talosctl(words);

/** Formats a talos-tui command for the open cluster, like `talosctlLine`. */
export const talosTuiLine = (...words: readonly string[]): string => lines.talosTui(words);

/** Formats a kubectl command for the open cluster, so that it does not use the current context. */
export const kubectlLine = (...words: readonly string[]): string => lines.kubectl(words);
