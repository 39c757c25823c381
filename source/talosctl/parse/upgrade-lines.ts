import { sanitizeMessage } from '../../text/sanitize.ts';
import { configurationRefusalPattern } from './upgrade-installer.ts';

/** This matches `name:"services" reason:"etcd not running"`, with one or two spaces and escaped quotes. */
const unmetConditionPattern = /name:"[^"]*" {1,2}reason:"((?:[^"\\]|\\.)*)"/g;

/**
 * Shortens the machine status in a `talosctl upgrade` line to "BOOTING, waiting for: etcd not running". `unmet` holds
 * the unmet conditions as Go prints them.
 */
function describeStage(stage: string, ready: string, unmet: string): string {
  if (ready === 'true') return `${stage}, ready`;
  const reasons = [...unmet.matchAll(unmetConditionPattern)].map(([, reason = '']) => reason.replaceAll('\\"', '"'));
  return reasons.length === 0 ? `${stage}, not ready` : `${stage}, waiting for: ${reasons.join('; ')}`;
}

interface MachinedEvent {
  readonly name: string;
  readonly action: string;
  readonly text: string;
}

/** A parsed line of `talosctl upgrade` or `reboot`. `text` is the line without its node prefix. */
export type UpgradeLine =
  /** In a legacy upgrade, the node drives the steps instead of talosctl. */
  | { readonly kind: 'legacy' }
  | { readonly kind: 'pulled'; readonly text: string }
  | { readonly kind: 'installer'; readonly text: string }
  | { readonly kind: 'configuration refused'; readonly text: string }
  | { readonly kind: 'installer ended'; readonly code: number }
  | { readonly kind: 'cordon'; readonly text: string }
  | { readonly kind: 'drained'; readonly text: string }
  | {
      readonly kind: 'pod';
      readonly namespace: string;
      readonly name: string;
      readonly outcome: 'asked' | 'gone' | 'refused';
      readonly reason: string | null;
      readonly text: string;
    }
  | { readonly kind: 'uncordon'; readonly isDone: boolean; readonly text: string }
  | { readonly kind: 'awaits ready'; readonly text: string }
  /** The node is being requested to act, or with `isAccepted` has accepted the request. */
  | { readonly kind: 'request'; readonly isAccepted: boolean; readonly text: string }
  | ({ readonly kind: 'phase' } & MachinedEvent)
  | ({ readonly kind: 'sequence'; readonly error: string | null } & MachinedEvent)
  | { readonly kind: 'stage'; readonly stage: string; readonly text: string }
  | { readonly kind: 'detail'; readonly text: string }
  | { readonly kind: 'unavailable'; readonly text: string }
  /** This line looks like an error, but the node is only going down as requested. */
  | { readonly kind: 'going down'; readonly text: string }
  | { readonly kind: 'ready'; readonly text: string }
  | { readonly kind: 'post check'; readonly text: string }
  | { readonly kind: 'aborted' }
  | { readonly kind: 'error'; readonly text: string };

type LineRule = readonly [pattern: RegExp, read: (match: readonly string[], text: string) => UpgradeLine];

/** These follow `"NODE": ` and come from the action tracker (Talos, cmd/talosctl/pkg/talos/action/node.go). */
const trackerLineRules: readonly LineRule[] = [
  [/^rpc error: /, (_, text) => ({ kind: 'error', text })],
  // Although the text says "completed", talosctl prints this when the reboot sequence starts.
  [/^error: reboot sequence completed$/, () => ({ kind: 'detail', text: 'stopping pods and services' })],
  [/^error: (stopAllServices task completed)$/, ([, text = '']) => ({ kind: 'going down', text })],
  [/^error: (.*)$/, ([, text = '']) => ({ kind: 'error', text })],
  [/^unavailable, retrying/, (_, text) => ({ kind: 'unavailable', text })],
  [/^waiting for actor ID$/, (_, text) => ({ kind: 'request', isAccepted: false, text })],
  [/^actor ID: /, (_, text) => ({ kind: 'request', isAccepted: true, text })],
  [/^phase: (\S+) action: (\S+)/, ([, name = '', action = ''], text) => ({ kind: 'phase', name, action, text })],
  [
    // talosctl swaps the two labels, so `code` holds the message.
    /^sequence: (\S+) action: (\S+)(?: error: \[code: (.*) message: .*\])?/,
    ([, name = '', action = '', error], text) => ({
      kind: 'sequence',
      name,
      action,
      error: error ?? null,
      text,
    }),
  ],
  [
    /^stage: (\S+) ready: (\w+) unmetCond: (.*)$/,
    ([, stage = '', ready = '', unmet = '']) => ({
      kind: 'stage',
      stage,
      text: describeStage(stage, ready, unmet),
    }),
  ],
  [
    /^service: (\S+) message: (.*) healthy: \w+$/,
    ([, service = '', message = '']) => ({ kind: 'detail', text: `${service}: ${message}` }),
  ],
  [/^task: /, (_, text) => ({ kind: 'detail', text })],
  [/^events check condition met$/, (_, text) => ({ kind: 'ready', text })],
  [/^post check passed$/, (_, text) => ({ kind: 'post check', text })],
];

/** These follow `NODE: ` and report the work of talosctl 1.13 and newer (its upgrade.go and nodedrain.go). */
const clientLineRules: readonly LineRule[] = [
  [/^pulled image /, (_, text) => ({ kind: 'pulled', text })],
  [configurationRefusalPattern, ([, text = '']) => ({ kind: 'configuration refused', text })],
  [/^error applying configuration: (.*)$/, ([, text = '']) => ({ kind: 'error', text })],
  [/^upgrade completed$/, () => ({ kind: 'installer ended', code: 0 })],
  [
    // From 1.14 on, some codes are followed by a description, as in "7 (installation error)".
    /^upgrade failed with exit code (-?\d{1,10})(?: \(.*\))?$/,
    ([, code]) => ({ kind: 'installer ended', code: Number(code) }),
  ],
  [/^(cordoning node|node cordoned|draining node)$/, (_, text) => ({ kind: 'cordon', text })],
  [/^node drained$/, (_, text) => ({ kind: 'drained', text })],
  [
    /^(evicting|deleting|evicted|deleted) pod ([^\s/]+)\/(\S+)$/,
    ([, verb, namespace = '', name = ''], text) => ({
      kind: 'pod',
      namespace,
      name,
      outcome: verb === 'evicted' || verb === 'deleted' ? 'gone' : 'asked',
      reason: null,
      text,
    }),
  ],
  [
    /^failed to (?:evict|delete) pod ([^\s/]+)\/([^\s:]+): (.*)$/,
    ([, namespace = '', name = '', reason = ''], text) => ({
      kind: 'pod',
      namespace,
      name,
      outcome: 'refused',
      reason,
      text,
    }),
  ],
  [/^waiting for node to become Ready$/, (_, text) => ({ kind: 'awaits ready', text })],
  [/^uncordoning node$/, (_, text) => ({ kind: 'uncordon', isDone: false, text })],
  [/^node uncordoned$/, (_, text) => ({ kind: 'uncordon', isDone: true, text })],
  // Any other line is installer output with an optional time. The exit code is skipped: the next line has it.
  [/^(?:\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d )?((?!Exit code: ).*)$/, ([, text = '']) => ({ kind: 'installer', text })],
];

/** These lines come from talosctl itself. Its warnings (version skew, deprecated flags) are harmless. */
const unprefixedLineRules: readonly LineRule[] = [
  [/^New upgrade API is not available|^WARNING: Forcing use of legacy/, () => ({ kind: 'legacy' })],
  [/^Signal received, aborting/, () => ({ kind: 'aborted' })],
  [/^(?:error |error: |Error: |ERROR: |rpc error: )/, (_, text) => ({ kind: 'error', text })],
  // With `--wait=false`, talosctl prints a table to standard output, of which only this row matters.
  [/^\S*[^\s:] Upgrade request received /, (_, text) => ({ kind: 'request', isAccepted: true, text })],
];

function applyFirstMatchingRule(rules: readonly LineRule[], text: string): UpgradeLine | null {
  for (const [pattern, read] of rules) {
    const match = pattern.exec(text);
    if (match) return read(match, text);
  }
  return null;
}

/** A DNS name has at most 255 characters, which also bounds the search for its end. */
const trackerLinePattern = /^"[^"]{1,255}": (.*)$/;
const clientLinePattern = /^[^\s"]{1,255}: (.*)$/;

/** Parses a further line of a multi-line installer message, which has no node prefix. */
export function parseInstallerLine(line: string): UpgradeLine | null {
  const text = sanitizeMessage(line);
  return text === '' || clientLinePattern.test(text) ? null : applyFirstMatchingRule(clientLineRules.slice(-1), text);
}

/** Returns null for a line that is harmless, empty or not understood. */
export function parseUpgradeLine(line: string): UpgradeLine | null {
  const text = sanitizeMessage(line);
  const own = applyFirstMatchingRule(unprefixedLineRules, text);
  if (own || /^WARNING: |^Flag --/.test(text)) return own;
  const tracked = trackerLinePattern.exec(text);
  if (tracked) return applyFirstMatchingRule(trackerLineRules, tracked[1] ?? '');
  const client = clientLinePattern.exec(text);
  return client ? applyFirstMatchingRule(clientLineRules, client[1] ?? '') : null;
}
