import { getLogSourceKey, getVirtualMachineName, type LogSource } from '../../domain/logs/source.ts';

/** Sources with the same key can share a process that runs one command for several nodes. */
function getCommandKey({ kind, name }: LogSource): string {
  return `${kind} ${name}`;
}

/** talosctl would mistake a name that starts with a dash for a flag. */
function hasUsableName({ name }: LogSource): boolean {
  return !name.startsWith('-');
}

/**
 * A null `tail` prints the whole log, and events are always followed. dmesg always prints everything, because its
 * `--tail` is a switch that means "only new messages".
 */
export function buildLogCommand(
  source: LogSource,
  { tail, follow }: { readonly tail: number | null; readonly follow: boolean },
): readonly string[] {
  const { kind, name } = source;
  const followArgs = follow ? ['-f'] : [];
  const tailArgs = tail === null ? [] : ['--tail', String(tail)];
  switch (kind) {
    case 'kernel':
      return ['dmesg', ...followArgs];
    case 'earlier-boot':
      throw new Error('an earlier boot is read from a file');
    case 'events':
      return ['events', '--tail', String(tail ?? -1)];
    case 'container':
      return ['logs', '-k', name, ...followArgs, ...tailArgs];
    case 'vm':
      return ['logs', '--kind=vm', getVirtualMachineName(source), ...followArgs, ...tailArgs];
    case 'service':
      return ['logs', name, ...followArgs, ...tailArgs];
  }
}

/** The sources that one process follows, with one command for all their nodes. */
export type LogProcessGroup = readonly LogSource[];

/** Assigns sources to processes, and gives the reason for each source that cannot be followed. */
interface LogProcessPlan {
  readonly children: readonly LogProcessGroup[];
  readonly refused: readonly { readonly source: LogSource; readonly error: string }[];
}

/** Keeps the order. Containers, virtual machines and earlier boots are specific to one node, so they are never grouped. */
function groupShareableSources(
  sources: readonly LogSource[],
  isAlone: (source: LogSource) => boolean,
): LogProcessGroup[] {
  const groups = Map.groupBy(sources, (source) => {
    const isSingle = ['container', 'vm', 'earlier-boot'].includes(source.kind) || isAlone(source);
    return isSingle ? getLogSourceKey(source) : `shared ${getCommandKey(source)}`;
  });
  return [...groups.values()];
}

/** Returns 16, or up to 24 if the nodes have more kinds of logs, since each kind needs a process. */
export function getLogProcessLimit(sources: readonly LogSource[]): number {
  const kinds = new Set(sources.filter(({ kind }) => kind !== 'container').map(getCommandKey));
  return Math.min(Math.max(kinds.size, 16), 24);
}

/**
 * Gives each source its own process, up to `maxProcesses`. Beyond that, the largest groups share a process, and any
 * sources that still do not fit are rejected, the blocking ones first.
 * @param isAlone - returns true for a source that would block the others in its process.
 */
export function planLogProcesses(
  sources: readonly LogSource[],
  maxProcesses: number,
  isAlone: (source: LogSource) => boolean,
  limitText?: string,
): LogProcessPlan {
  const usable = sources.filter(hasUsableName);
  const groups = groupShareableSources(usable, isAlone);
  const shared = new Set<LogProcessGroup>();
  let count = usable.length;
  for (const group of groups.toSorted((a, b) => b.length - a.length)) {
    if (count <= maxProcesses || group.length === 1) break;
    shared.add(group);
    count -= group.length - 1;
  }
  const planned = groups.flatMap((group): LogProcessGroup[] =>
    shared.has(group) ? [group] : group.map((source) => [source]),
  );
  const isBlocking = ([first]: LogProcessGroup): number => Number(first !== undefined && isAlone(first));
  const all = planned.length > maxProcesses ? planned.toSorted((a, b) => isBlocking(a) - isBlocking(b)) : planned;
  const unusable = sources.filter((source) => !hasUsableName(source));
  return {
    children: all.slice(0, maxProcesses),
    refused: [
      ...unusable.map((source) => ({ source, error: 'talosctl cannot read a log with this name' })),
      ...all
        .slice(maxProcesses)
        .flat()
        .map((source) => ({
          source,
          error: limitText ?? `too many logs at once: ${all.length} selected, at most ${maxProcesses} possible`,
        })),
    ],
  };
}

/** Each container needs a talosctl process. stern has the same limit. */
const maxFollowedContainers = 50;
const containerLimitText = `waiting for a place: at most ${maxFollowedContainers} containers are followed at once`;

/** Each talosctl takes about 13 MiB of a jump host's memory, and the other requests need a few too. */
const maxRemoteProcesses = 10;
const remoteLimitText = `waiting: the jump host follows ${maxRemoteProcesses} logs at once; use --jump-mode forward for more`;

/** If not all of Talos' logs fit, these come first. */
const mainServices = ['machined', 'kubelet', 'etcd', 'cri', 'controller-runtime', 'containerd', 'apid'];
const isMainLog = ({ kind, name }: LogSource): boolean => kind !== 'service' || mainServices.includes(name);

interface FollowerConditions {
  /** True if talosctl runs on a jump host. */
  readonly isRemote: boolean;
  readonly isAlone: (source: LogSource) => boolean;
  readonly isFollowed: (source: LogSource) => boolean;
}

/** A container that is followed keeps its place, and the others take the free places in order. */
function planContainers(
  sources: readonly LogSource[],
  places: number,
  { isRemote, isFollowed }: FollowerConditions,
): LogProcessPlan {
  const queue = sources.toSorted((a, b) => Number(isFollowed(b)) - Number(isFollowed(a)));
  const { children, refused } = planLogProcesses(queue.slice(0, places), places, () => false);
  const error = isRemote ? remoteLimitText : containerLimitText;
  return { children, refused: [...refused, ...queue.slice(places).map((source) => ({ source, error }))] };
}

/** On a jump host, Talos' logs and the containers share the places, and each may claim half of them. */
export function planFollowers(sources: readonly LogSource[], conditions: FollowerConditions): LogProcessPlan {
  const { isRemote, isAlone } = conditions;
  const containers = sources.filter(({ kind }) => kind === 'container');
  const others = sources.filter(({ kind }) => kind !== 'container');
  const ofTalos = isRemote
    ? planLogProcesses(
        others.toSorted((a, b) => Number(isMainLog(b)) - Number(isMainLog(a))),
        maxRemoteProcesses - Math.min(containers.length, maxRemoteProcesses / 2),
        isAlone,
        remoteLimitText,
      )
    : planLogProcesses(others, getLogProcessLimit(others), isAlone);
  const places = isRemote ? maxRemoteProcesses - ofTalos.children.length : maxFollowedContainers;
  const ofPods = planContainers(containers, places, conditions);
  return { children: [...ofTalos.children, ...ofPods.children], refused: [...ofTalos.refused, ...ofPods.refused] };
}
