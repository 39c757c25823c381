import type { InitialMachineStatus } from '../../domain/cluster/nodes/node.ts';
import { sanitizeLine } from '../../text/sanitize.ts';

/** This is far more than any real talosctl response has. */
export const maxResourcesPerCall = 100_000;

/** Holds the JSON objects that `get -o json` or `version --json` print one after another. */
interface JsonStreamResult {
  readonly objects: readonly unknown[];
  /** True if the text also contained garbage or a truncated object. */
  readonly broken: boolean;
}

/**
 * The closing quote is optional so that a truncated string matches to the end. Otherwise the pattern would backtrack
 * through every way to split it, and thirty characters would be enough to hang the program.
 */
const stringOrBracePattern = /"[^"\\]*(?:\\.[^"\\]*)*"?|[{}]/gs;

/** Returns the index just after the object that opens at `start`, or -1 if it never closes. */
function findObjectEnd(text: string, start: number): number {
  let depth = 0;
  stringOrBracePattern.lastIndex = start;
  for (let match = stringOrBracePattern.exec(text); match; match = stringOrBracePattern.exec(text)) {
    if (match[0] === '{') depth++;
    if (match[0] === '}' && --depth === 0) return stringOrBracePattern.lastIndex;
  }
  return -1;
}

/**
 * Parses concatenated objects, pretty-printed or one per line. It never throws, and returns the complete objects before
 * and after a broken one.
 */
export function parseJsonStream(text: string): JsonStreamResult {
  const objects: unknown[] = [];
  let broken = false;
  let position = 0;
  while (position < text.length && objects.length < maxResourcesPerCall) {
    const start = text.indexOf('{', position);
    const between = start === -1 ? text.slice(position) : text.slice(position, start);
    if (between.trim() !== '') broken = true;
    if (start === -1) break;
    const end = findObjectEnd(text, start);
    if (end === -1) {
      broken = true;
      break;
    }
    try {
      objects.push(JSON.parse(text.slice(start, end)));
    } catch {
      broken = true;
    }
    position = end;
  }
  return { objects, broken: broken || objects.length === maxResourcesPerCall };
}

interface RawMachineStatus {
  readonly node?: unknown;
  readonly spec?: { readonly stage?: unknown; readonly status?: { readonly ready?: unknown } };
}

/**
 * Parses `get machinestatus -o json` by address, for the first frame. It avoids zod, which resources.ts uses, because
 * zod is not loaded yet. Unexpected objects are skipped.
 */
export function parseInitialNodeStates(stdout: string): ReadonlyMap<string, InitialMachineStatus> {
  const states = new Map<string, InitialMachineStatus>();
  for (const object of parseJsonStream(stdout).objects) {
    const { node, spec } = object as RawMachineStatus;
    const { stage, status } = spec ?? {};
    if (typeof node !== 'string' || typeof stage !== 'string' || typeof status?.ready !== 'boolean') continue;
    states.set(node, { stage: sanitizeLine(stage), ready: status.ready });
  }
  return states;
}
