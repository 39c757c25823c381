import { joinFirst } from '../../domain/base/count-text.ts';
import { shortenText } from '../../domain/logs/shorten-text.ts';
import type { PendingEviction, ReportedProblem, ReportedProblemKind } from '../../domain/run/machine/progress.ts';
import { classifyFailure, stripErrorPrefixes } from '../failures.ts';

/** At most this many problems are kept, because any beyond that would say nothing new. */
const maxProblems = 20;
const maxErrorTextLength = 4096;
const maxMessageLength = 300;
/** A refused configuration may have several faults. */
const maxRefusalLength = 600;

interface RawProblem {
  readonly text: string;
  readonly kind: ReportedProblemKind;
  readonly wasBegun: boolean;
}

export interface UpgradeProblemCollector {
  /** `wasBegun` is false if the node has not been touched yet. */
  add(kind: ReportedProblemKind, text: string, wasBegun: boolean): void;
  has(kind: ReportedProblemKind): boolean;
  /** Appends a continuation line to the error that was added last. */
  appendContinuation(text: string): void;
  all(): readonly ReportedProblem[];
}

/** The first match wins. The patterns are loose, because server messages differ between versions. */
const problemKindRules: readonly (readonly [pattern: RegExp, kind: ReportedProblemKind])[] = [
  [/code = PermissionDenied|not authorized/, 'permission'],
  [/pull(ing)? (upgrade )?image|installer image|resolve reference|manifest unknown/, 'image'],
  [/^error (draining|cordoning) node|for drain: |error when evicting pod|when waiting for pod/, 'drain'],
  [/^error uncordoning node|for uncordon: |to become Ready: /, 'uncordon'],
  [/exit code -?\d+|too old to upgrade/, 'install'],
  [/\betcd\b/, 'etcd'],
];

/** Before Talos 1.13, the installer is the task "upgrade" in the node's sequence. */
const installerFailurePattern = /task "upgrade" failed: (?:task "upgrade" failed: )?(.*)$/;

export const isInstallerFailure = (text: string): boolean => installerFailurePattern.test(text);

export function classifyUpgradeProblem(text: string): ReportedProblemKind {
  if (isInstallerFailure(text)) return 'install';
  const matched = problemKindRules.find(([pattern]) => pattern.test(text));
  if (matched) return matched[1];
  return classifyFailure(text).connection ? 'connection' : 'other';
}

/**
 * A signal fails whatever talosctl does next. A drain then reports "global timeout reached", or fails before it has
 * begun. Only the installer's own failure and a cordon that is left are still news.
 */
export function isCausedBySignal(text: string, isSignalled: boolean): boolean {
  const kind = classifyUpgradeProblem(text);
  return isSignalled
    ? kind !== 'install' && kind !== 'uncordon'
    : kind === 'drain' && text.includes('context canceled');
}

/** An old boot partition may have been sized for smaller images (siderolabs/talos#12551). */
const bootSpaceHint = `an old boot partition may be too small for this image; check its size among the node's disks`;

/** talosctl reports only the installer's exit code. */
const kernelLogHint = "the installer's output is in the node's kernel log until it reboots";

const hintsByKind: Readonly<Record<ReportedProblemKind, string | null>> = {
  etcd: `every etcd member must be started and healthy`,
  image: 'check the name and tag of the image, and that the node can reach its registry',
  permission: `a reboot or shutdown needs the role os:operator, and other changes os:admin`,
  install: null,
  configuration: `a retry fails until you correct the node's configuration`,
  drain: 'a disruption budget (PDB), or a pod that does not stop, blocks the drain',
  uncordon: `the node may still be cordoned`,
  connection: null,
  'given up': 'the node may still come back: check the node itself',
  aborted: 'the node may continue, or be left cordoned',
  other: null,
};

const errorPrefixPatterns: readonly RegExp[] = [
  /^error (?:pulling upgrade image|during upgrade|checking Talos version compatibility|performing upgrade): /,
  /^error getting server versions: /,
  /^error from node \S{1,255}: /,
  /^error validating (?:etcd for upgrade|installer image "[^"]{1,500}"): /,
  /^(?:error draining nodes: )?error draining node "[^"]{1,255}": (?:failed to drain node "[^"]{1,255}": )?/,
];

/** Removes the prefixes that talosctl and gRPC add, and the backslashes that escape quotes. */
function unwrapErrorText(text: string): string {
  const bare = errorPrefixPatterns.reduce(
    (rest, pattern) => stripErrorPrefixes(rest.replace(pattern, '')),
    stripErrorPrefixes(text),
  );
  return bare.replaceAll('\\', '');
}

/** Shortens the error to `cannot pull IMAGE: not found`, because the chain in between repeats the image. */
function formatImageError(text: string): string {
  const image = /image "([^"]{1,500})"/.exec(text)?.[1];
  const reason = text.slice(text.lastIndexOf(': ') + 2);
  return image === undefined ? unwrapErrorText(text) : `cannot pull ${image}: ${reason}`;
}

/**
 * kubectl's drain (k8s.io/kubectl, pkg/drain/drain.go) names pods as `error when evicting pods/"web" -n "default": …`
 * or `error when waiting for pod "web" in namespace "default" to terminate: …`. One line may contain several.
 */
const podErrorPattern =
  /error when evicting pods?\/"([^"]{1,253})" -n "([^"]{1,253})"(?: \([^()]*\))?: |error when waiting for pod "([^"]{1,253})" in namespace "([^"]{1,253})" to terminate: /g;

function listPodErrors(text: string): readonly { namespace: string; name: string; reason: string }[] {
  const matches = [...text.matchAll(podErrorPattern)];
  return matches.map((match, index) => ({
    namespace: match[2] ?? match[4] ?? '',
    name: match[1] ?? match[3] ?? '',
    reason: text.slice(match.index + match[0].length, matches[index + 1]?.index).replace(/(, |\])$/, ''),
  }));
}

/** The rest of such an error is often about a rate limiter, which only happened to notice the timeout. */
function describeDrainTimeout(text: string): string | null {
  const pods = listPodErrors(text).map(({ namespace, name }) => `${namespace}/${name}`);
  const hasTimedOut = pods.length > 0 && /deadline|timeout/.test(text);
  return hasTimedOut ? `the drain timed out waiting for ${joinFirst([...new Set(pods)], 3)}` : null;
}

function formatProblemMessage(recorded: RawProblem): string {
  const { kind, text } = recorded;
  if (kind === 'configuration') return shortenText(text, maxRefusalLength);
  const installer = installerFailurePattern.exec(text)?.[1];
  if (installer !== undefined) return shortenText(`the installer failed: ${installer}`, maxMessageLength);
  const message = kind === 'image' ? formatImageError(text) : (describeDrainTimeout(text) ?? unwrapErrorText(text));
  return shortenText(message, maxMessageLength);
}

function getProblemHint(recorded: RawProblem): string | null {
  const { kind, text } = recorded;
  if (/no space left on device/.test(text)) return bootSpaceHint;
  if (isInstallerFailure(text)) return kernelLogHint;
  return kind === 'connection' ? classifyFailure(text).hint : hintsByKind[kind];
}

const refusalProblemKinds: readonly ReportedProblemKind[] = ['etcd', 'image', 'permission', 'other'];

export function createProblemCollector(): UpgradeProblemCollector {
  const recorded: RawProblem[] = [];
  return {
    add(kind, errorText, wasBegun) {
      const text = errorText.slice(0, maxErrorTextLength);
      if (recorded.length < maxProblems && !recorded.some((known) => known.text === text)) {
        recorded.push({ kind, text, wasBegun });
      }
    },
    has: (kind) => recorded.some((known) => known.kind === kind),
    appendContinuation(text) {
      const last = recorded.at(-1);
      if (last) recorded[recorded.length - 1] = { ...last, text: `${last.text} ${text}`.slice(0, maxErrorTextLength) };
    },
    all: () =>
      recorded.map((problem) => ({
        kind: problem.kind,
        message: formatProblemMessage(problem),
        hint: getProblemHint(problem),
        isRefusal: !problem.wasBegun && refusalProblemKinds.includes(problem.kind),
      })),
  };
}

/** This is more than a node's default pod limit (110), and few enough to hold in memory. */
const maxPods = 500;
const maxReasonLength = 300;
/** A key consists of two DNS names of the maximum length that Kubernetes accepts. */
const maxPodKeyLength = 2 * 253 + 1;

export interface EvictionTracker {
  recordRequest(namespace: string, name: string, at: number): void;
  remove(namespace: string, name: string): void;
  refuse(namespace: string, name: string, reason: string, at: number): void;
  /** Finds the pods that were not evicted, and why, in the error that ended the drain. */
  readError(text: string, at: number): void;
  /** Call this once the node is drained, because no pod blocks it any more. */
  clear(): void;
  left(): readonly PendingEviction[];
}

const getPodKey = (namespace: string, name: string) => `${namespace}/${name}`;

export function createEvictionTracker(): EvictionTracker {
  const pods = new Map<string, PendingEviction>();

  function put(namespace: string, name: string, at: number, reason: string | null): void {
    const key = getPodKey(namespace, name);
    const known = pods.get(key);
    if (!known && (pods.size >= maxPods || key.length > maxPodKeyLength)) return;
    pods.set(key, {
      namespace,
      name,
      since: known?.since ?? at,
      reason: (reason && shortenText(reason, maxReasonLength)) ?? known?.reason ?? null,
    });
  }

  return {
    recordRequest: (namespace, name, at) => put(namespace, name, at, null),
    remove: (namespace, name) => pods.delete(getPodKey(namespace, name)),
    refuse: (namespace, name, reason, at) => put(namespace, name, at, reason),
    readError(text, at) {
      for (const { namespace, name, reason } of listPodErrors(text)) put(namespace, name, at, reason);
    },
    clear: () => pods.clear(),
    left: () => [...pods.values()].toSorted((eviction, other) => eviction.since - other.since),
  };
}
