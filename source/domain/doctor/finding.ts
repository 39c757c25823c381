import { kubectlLine, talosctlLine } from '../command-line.ts';
import type { Failure } from '../failure.ts';
import type { FindingName } from '../finding-kinds.ts';
import { errorOf, type Loaded } from '../loaded.ts';
import { isSilent, type NodeRecord } from '../node.ts';

/** Where to see more: a tab of the node, the log of a Talos service, or a resource. */
export type FindingPlace =
  | {
      readonly tab: 'overview' | 'services' | 'containers' | 'etcd' | 'network' | 'disks' | 'processes' | 'events';
    }
  | { readonly log: string }
  | { readonly type: string; readonly id: string };

/** What talos-tui can do about it on the nodes concerned. It asks first, as always. */
export type Fix =
  | { readonly does: 'restart'; readonly service: string }
  | { readonly does: 'delete node'; readonly name: string }
  | { readonly does: 'defragment' | 'reboot' | 'upgrade' | 'renew' };

/** A log on the node that may say why. */
export interface Witness {
  readonly kind: 'service' | 'container';
  /** The ID of the service or the container. */
  readonly name: string;
  /** The end of its log says why it exited, however old that is. */
  readonly hasExited?: boolean;
  /** It was killed, so the end of its log does not say why. */
  readonly wasKilled?: boolean;
  /** Only lines with this text count. */
  readonly about?: string;
}

/** Something that is wrong, or that users should know. */
export interface DoctorFinding {
  readonly name: FindingName;
  /** Unique on its node, and stable from one reading to the next, e.g. "service:kubelet". */
  readonly key: string;
  /** What it is about, if its key stays the same for different pods or messages. */
  readonly subject?: string;
  /** Its address; null if it is about the whole cluster. */
  readonly node: string | null;
  /** Addresses of other nodes whose problems may cause it. */
  readonly concerns?: readonly string[];
  /** Of the pods that it is about. */
  readonly namespace?: string;
  /** `notice`: everything works. Unless it `isAlone`, it becomes a problem once it explains one. */
  readonly gravity: 'bad' | 'warning' | 'notice';
  /** Without the name of the node: "its clock is 2 h behind". */
  readonly text: string;
  /** What to do, in a sentence. */
  readonly next: string;
  /** Whole commands that do it, one a line, to copy. */
  readonly run?: string;
  readonly fix?: Fix;
  /** Nothing else can follow from it. */
  readonly isAlone?: true;
  /** It shows a crash or a restart loop, which neither a start nor a lost quorum explains. */
  readonly hasFailed?: true;
  readonly cannotBeMuted?: true;
  readonly opens: FindingPlace;
  /** In ms since the epoch; missing if unknown. */
  readonly since?: number | null;
  /** What was read, with a label each. */
  readonly evidence?: readonly { readonly label: string; readonly text: string }[];
  /** The first of these logs that complains is quoted as evidence. Missing: the log that it opens. */
  readonly witness?: readonly Witness[];
  /** The label of a log that was read for it, and has no error. */
  readonly cleanLog?: string;
  /** What reads it, as its check says. */
  readonly command?: string;
}

/** A finding before it gets its node. */
export type NodeFinding = Omit<DoctorFinding, 'node'>;

/** What to do, as it follows a sentence: "…; wait until it catches up". Checks before an action say it so. */
export function remedyOf({ next, run }: Pick<DoctorFinding, 'next' | 'run'>): string {
  const words = next.replace(/^(?!Talos|Kubernetes)[A-Z]/, (first) => first.toLowerCase()).replace(/\.$/, '');
  return run === undefined ? words : `${words}: ${run}`;
}

/** The commands that help, to copy. */
export const commandsOf = ({ run }: { readonly run?: string | undefined }): readonly string[] => run?.split('\n') ?? [];

/** The whole command that reads it, to copy. */
export function readerOf({ command, node }: Pick<DoctorFinding, 'command' | 'node'>): string | null {
  if (command === undefined) return null;
  const words = command.split(' ');
  return words[0] === 'kubectl'
    ? kubectlLine(...words.slice(1))
    : talosctlLine(...words, ...(node === null ? [] : ['-n', node]));
}

const gravities: readonly DoctorFinding['gravity'][] = ['bad', 'warning', 'notice'];

/** The gravest first. */
export const byGravity = (a: DoctorFinding, b: DoctorFinding): number =>
  gravities.indexOf(a.gravity) - gravities.indexOf(b.gravity);

/** What was read, and that its log has no error if that is so. */
export const evidenceFor = ({ evidence = [], cleanLog }: Pick<DoctorFinding, 'evidence' | 'cleanLog'>) =>
  cleanLog === undefined ? evidence : [...evidence, { label: cleanLog, text: 'has no recent error' }];

/** Waiting does not cure it. */
export const isFailure = ({ key, gravity, hasFailed }: DoctorFinding): boolean =>
  hasFailed === true || key === 'etcd:other-data' || (key.startsWith('service:') && gravity === 'bad');

/** One look at a node or the cluster. */
export interface DoctorCheck {
  /** E.g. "services". */
  readonly name: string;
  /** What reads it, in the words of talosctl, e.g. "get diagnostics"; of kubectl, with its name. Empty if no single command does. */
  readonly command: string;
  /** `not read` also if only old values are known. */
  readonly state: 'read' | 'reading' | 'not read';
  /** What was seen if nothing is wrong, e.g. "12 up"; null if it could not be read. */
  readonly fine: string | null;
  /** Why it could not be read (now); null if it could. */
  readonly error: Failure | null;
  readonly findings: readonly DoctorFinding[];
}

/** A check that is only listed if it has found something. */
export const checkIfFound = (
  name: string,
  command: string,
  findings: readonly DoctorFinding[],
): readonly DoctorCheck[] =>
  findings.length === 0 ? [] : [{ name, command, state: 'read', fine: null, error: null, findings }];

/** All that the checks have found, each with the command of its check. */
export const findingsOf = (checks: readonly DoctorCheck[]): readonly DoctorFinding[] =>
  checks.flatMap(({ command, findings }) => findings.map((one) => ({ ...one, ...(command !== '' && { command }) })));

interface Reading<T> extends Pick<DoctorCheck, 'name' | 'command'> {
  readonly loaded: Loaded<T>;
  /** What is wrong with the value. */
  findings(value: T): readonly NodeFinding[];
  fine(value: T): string;
}

/** A time by the machine's clock as a time by ours. */
export const toOurClock = ({ clockDifferenceMs }: NodeRecord, at: number | null = null): number | null =>
  at === null ? null : at - clockDifferenceMs;

/** Judges a value read from the node. */
export function checkOf<T>(node: NodeRecord, reading: Reading<T>): DoctorCheck {
  const { name, command, loaded, findings, fine } = reading;
  const isRead = loaded.status === 'ok' || loaded.status === 'stale';
  const error = errorOf(loaded);
  if (!isRead || isSilent(node)) {
    const state = loaded.status === 'loading' && !isSilent(node) ? 'reading' : 'not read';
    return { name, command, state, fine: null, error, findings: [] };
  }
  return {
    name,
    command,
    state: error === null ? 'read' : 'not read',
    fine: fine(loaded.value),
    error,
    findings: findings(loaded.value).map((finding) => ({ ...finding, node: node.address })),
  };
}
