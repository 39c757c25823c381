import { kubectlLine, talosctlLine } from '../../domain/command-line.ts';
import type { Eviction, ToldProblem, ToldProblemKind } from '../../domain/run/progress.ts';
import { classify, essence } from '../failures.ts';

/** More of them say nothing new. */
const mostProblems = 20;
const longestText = 4096;
const longestMessage = 300;

interface Told {
  readonly text: string;
  readonly kind: ToldProblemKind;
  readonly wasBegun: boolean;
}

/** What talosctl said went wrong. */
export interface UpgradeProblems {
  /** @param wasBegun - false: the node has not been touched yet. */
  add(kind: ToldProblemKind, text: string, wasBegun: boolean): void;
  /** The error that was added last goes on on a line of its own. */
  goOn(text: string): void;
  all(): readonly ToldProblem[];
}

/** In the order in which they are tried; matched loosely, for the words of a server differ from version to version. */
const kinds: readonly (readonly [pattern: RegExp, kind: ToldProblemKind])[] = [
  [/code = PermissionDenied|not authorized/, 'permission'],
  [/pull(ing)? (upgrade )?image|installer image|resolve reference|manifest unknown/, 'image'],
  [/^error (draining|cordoning) node|for drain: |error when evicting pod|when waiting for pod/, 'drain'],
  [/^error uncordoning node|for uncordon: |to become Ready: /, 'uncordon'],
  [/exit code -?\d+|too old to upgrade/, 'install'],
  [/\betcd\b/, 'etcd'],
];

/** Of the sequence of a node before Talos 1.13: its task "upgrade" is the installer. */
const failedInstaller = /task "upgrade" failed: (?:task "upgrade" failed: )?(.*)$/;

export const isInstallerFailure = (text: string): boolean => failedInstaller.test(text);

/** Which kind of problem an error of talosctl is. */
export function problemKindOf(text: string): ToldProblemKind {
  if (isInstallerFailure(text)) return 'install';
  const found = kinds.find(([pattern]) => pattern.test(text));
  if (found) return found[1];
  return classify(text).connection ? 'connection' : 'other';
}

/** A partition for booting that was made for smaller images (siderolabs/talos#12551). */
const spaceHint = (): string =>
  `the boot partition of nodes installed long ago can be too small for this image: see \`${talosctlLine('get', 'discoveredvolumes', '-n', 'NODE')}\``;

/** talosctl tells only its exit code. */
const kernelLogHint = "the installer's output is in the node's kernel log until it reboots";

const hints = (): Readonly<Record<ToldProblemKind, string | null>> => ({
  etcd: `see \`${talosctlLine('etcd', 'status')}\` and \`${talosctlLine('etcd', 'members')}\`: every member must be started and healthy`,
  image: `the tag, the name or the registry is wrong, or the node cannot reach it; try \`${talosctlLine('image', 'pull', 'IMAGE', '-n', 'NODE')}\``,
  permission: `an upgrade needs the role os:admin, a reboot os:operator; see \`${talosctlLine('config', 'info')}\``,
  install: null,
  drain:
    'a disruption budget (PDB) or a pod that does not stop blocks the drain: wait, skip the drain, or abort and uncordon',
  uncordon: `the node may still be cordoned: \`${kubectlLine('uncordon', 'NODE')}\``,
  connection: null,
  'given up': 'the node may still come back: check the node itself',
  aborted: 'what was started on the node may continue without talosctl, and the node may be left cordoned',
  other: null,
});

const wrappings: readonly RegExp[] = [
  /^error (?:pulling upgrade image|during upgrade|checking Talos version compatibility|performing upgrade): /,
  /^error getting server versions: /,
  /^error from node \S{1,255}: /,
  /^error validating (?:etcd for upgrade|installer image "[^"]{1,500}"): /,
  /^(?:error draining nodes: )?error draining node "[^"]{1,255}": (?:failed to drain node "[^"]{1,255}": )?/,
];

/** Without what talosctl and gRPC have wrapped around it, and the backslashes of the quotes in it. */
function unwrapped(text: string): string {
  const bare = wrappings.reduce((so, pattern) => essence(so.replace(pattern, '')), essence(text));
  return bare.replaceAll('\\', '');
}

/** `cannot pull IMAGE: not found`: the long chain between the image and the reason repeats the image. */
function imageMessage(text: string): string {
  const image = /image "([^"]{1,500})"/.exec(text)?.[1];
  const reason = text.slice(text.lastIndexOf(': ') + 2);
  return image === undefined ? unwrapped(text) : `cannot pull ${image}: ${reason}`;
}

/** talosctl was ended while it drained the node: that says nothing about the pods. */
const isInterrupted = ({ kind, text }: Told): boolean => kind === 'drain' && text.includes('context canceled');

function messageOf(told: Told): string {
  const { kind, text } = told;
  if (isInterrupted(told)) return 'it was killed while draining the node';
  const installer = failedInstaller.exec(text)?.[1];
  if (installer !== undefined) return `the installer failed: ${installer}`.slice(0, longestMessage);
  const message = kind === 'image' ? imageMessage(text) : unwrapped(text);
  return message.slice(0, longestMessage);
}

function hintOf(told: Told): string | null {
  const { kind, text } = told;
  if (isInterrupted(told)) return hints().aborted;
  if (/no space left on device/.test(text)) return spaceHint();
  if (isInstallerFailure(text)) return kernelLogHint;
  return kind === 'connection' ? classify(text).hint : hints()[kind];
}

const refusals: readonly ToldProblemKind[] = ['etcd', 'image', 'permission', 'other'];

export function createUpgradeProblems(): UpgradeProblems {
  const told: Told[] = [];
  return {
    add(kind, said, wasBegun) {
      const text = said.slice(0, longestText);
      if (told.length < mostProblems && !told.some((known) => known.text === text)) {
        told.push({ kind, text, wasBegun });
      }
    },
    goOn(text) {
      const last = told.at(-1);
      if (last) told[told.length - 1] = { ...last, text: `${last.text} ${text}`.slice(0, longestText) };
    },
    all: () =>
      told.map((problem) => ({
        kind: problem.kind,
        message: messageOf(problem),
        hint: hintOf(problem),
        isRefusal: !problem.wasBegun && refusals.includes(problem.kind),
      })),
  };
}

/** More pods than a node has by default (110), and few enough to keep. */
const mostPods = 500;
const longestReason = 300;
/** Two names of DNS, the longest that Kubernetes takes. */
const longestKey = 2 * 253 + 1;

/** The pods that a drain has asked to go. */
export interface Evictions {
  ask(namespace: string, name: string, at: number): void;
  /** It is gone. */
  remove(namespace: string, name: string): void;
  refuse(namespace: string, name: string, reason: string, at: number): void;
  /** Finds the pods that were not evicted, and why, in the error that ended the drain. */
  readError(text: string, at: number): void;
  /** The node is drained, so no pod blocks it any more. */
  clear(): void;
  left(): readonly Eviction[];
}

/**
 * How kubectl's drain names the pods (k8s.io/kubectl, pkg/drain/drain.go): `error when evicting pods/"web" -n "default": …`
 * and `error when waiting for pod "web" in namespace "default" to terminate: …`. Several stand in one line.
 */
const named =
  /error when evicting pods?\/"([^"]{1,253})" -n "([^"]{1,253})"(?: \([^()]*\))?: |error when waiting for pod "([^"]{1,253})" in namespace "([^"]{1,253})" to terminate: /g;

const keyOf = (namespace: string, name: string) => `${namespace}/${name}`;

export function createEvictions(): Evictions {
  const pods = new Map<string, Eviction>();

  function put(namespace: string, name: string, at: number, reason: string | null): void {
    const key = keyOf(namespace, name);
    const known = pods.get(key);
    if (!known && (pods.size >= mostPods || key.length > longestKey)) return;
    pods.set(key, {
      namespace,
      name,
      since: known?.since ?? at,
      reason: reason?.slice(0, longestReason) ?? known?.reason ?? null,
    });
  }

  return {
    ask: (namespace, name, at) => put(namespace, name, at, null),
    remove: (namespace, name) => pods.delete(keyOf(namespace, name)),
    refuse: (namespace, name, reason, at) => put(namespace, name, at, reason),
    readError(text, at) {
      const found = [...text.matchAll(named)];
      found.forEach((match, index) => {
        const next = found[index + 1]?.index ?? text.length;
        const reason = text.slice(match.index + match[0].length, next).replace(/(, |\])$/, '');
        put(match[2] ?? match[4] ?? '', match[1] ?? match[3] ?? '', at, reason);
      });
    },
    clear: () => pods.clear(),
    left: () => [...pods.values()].toSorted((one, other) => one.since - other.since),
  };
}
