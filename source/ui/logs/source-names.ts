import { hashText } from '../../domain/base/hash.ts';
import { getLogSourceKey, type LogSource, parseContainerId } from '../../domain/logs/source.ts';
import type { FollowedLog } from '../../state/logs/track.ts';
import { memoize } from '../../state/selectors.ts';
import { inferPodWorkload } from './pod-workload.ts';

export interface SourceLabel {
  readonly text: string;
  /** For a narrow screen, such as "ryz/kubelet". It still tells the logs apart. */
  readonly shortText: string;
  /** One of the 16 terminal colours. */
  readonly colour: string;
}

/** Labels wider than this do not count towards the width to which all labels are aligned. */
export const maxAlignedLabelWidth = 24;

/**
 * Red and yellow are reserved for severity. Bright colours come last because they are hard to read on a light
 * background.
 */
const sourceColours = [
  'cyan',
  'green',
  'magenta',
  'blue',
  'cyanBright',
  'greenBright',
  'magentaBright',
  'blueBright',
] as const;
const darkColourCount = 4;

/** Gives each log the colour that its key hashes to or, if that is taken, the next free one. */
function assignColours(keys: readonly string[]): ReadonlyMap<string, string> {
  const taken = new Set<number>();
  return new Map(
    [...new Set(keys)].map((key) => {
      const own = hashText(key) % darkColourCount;
      const darkIndices = Array.from({ length: darkColourCount }, (_, step) => (own + step) % darkColourCount);
      const indices = [...darkIndices, ...darkIndices.map((index) => index + darkColourCount)];
      const index = indices.find((candidate) => !taken.has(candidate)) ?? own;
      taken.add(index);
      return [key, sourceColours[index] ?? sourceColours[0]];
    }),
  );
}

type NodeNameLookup = (address: string) => string;

interface NamedSource extends Omit<SourceLabel, 'colour'> {
  readonly source: LogSource;
  /** Logs with the same key share a colour. */
  readonly colourKey: string;
}

const countDistinct = (names: readonly string[]): number => new Set(names).size;
const getLastWord = (name: string): string => name.slice(name.lastIndexOf('-') + 1);

/** Applies the first abbreviation that keeps different names different. */
function abbreviate(names: readonly string[], abbreviations: readonly ((name: string) => string)[]): readonly string[] {
  const fitting = abbreviations.find((shorten) => countDistinct(names.map(shorten)) === countDistinct(names));
  return fitting ? names.map(fitting) : names;
}

const nodeAbbreviations = [
  // "talos-worker-12" becomes "w12", and "ryzen" becomes "ryz".
  (name: string) => /([a-z])[a-z]*-?(\d+)$/.exec(name)?.slice(1).join('') ?? name.slice(0, 3),
  (name: string) => name.split(/[-.]/).at(-1) ?? name,
];
const serviceAbbreviations = [8, 12].map((length) => (name: string) => name.slice(0, length));

/** Names the node if only the nodes differ, the service if only the services differ, and otherwise both. */
function nameTalosLogs(
  sources: readonly LogSource[],
  nodeNames: NodeNameLookup,
  hasContainers: boolean,
): NamedSource[] {
  const addresses = sources.map(({ address }) => address);
  const nodes = abbreviate(addresses, [nodeNames]);
  const services = sources.map(({ name }) => name);
  const shortNodes = abbreviate(nodes, nodeAbbreviations);
  const shortServices = abbreviate(services, serviceAbbreviations);
  const isOneNode = countDistinct(nodes) === 1;
  const isOneService = countDistinct(services) === 1 && !hasContainers;
  const hasLongNodeName = nodes.some((node) => node.length > 12);
  return sources.map((source, index) => {
    const node = nodes[index] ?? '';
    const shortNode = shortNodes[index] ?? '';
    const shortService = shortServices[index] ?? '';
    if (isOneNode) return { source, text: source.name, shortText: shortService, colourKey: source.name };
    const colourKey = source.address;
    if (isOneService) return { source, text: node, shortText: hasLongNodeName ? shortNode : node, colourKey };
    return { source, text: `${node}/${source.name}`, shortText: `${shortNode}/${shortService}`, colourKey };
  });
}

/** Every start of a container has the same full name. */
function splitContainerName(source: LogSource) {
  const { pod: podId, container } = parseContainerId(source.name);
  const pod = podId.slice(podId.indexOf('/') + 1);
  const workload = inferPodWorkload(pod)?.name ?? pod;
  const replica = workload === pod ? pod : `${workload}-${getLastWord(pod)}`;
  return { source, podId, workload, replica, container: container ?? pod, fullName: `${podId}:${container ?? ''}` };
}

/** Gives each container the shortest name that fits no other log, such as "cart", "cart-x2x7k" or "cart:proxy". */
function nameContainerLogs(sources: readonly LogSource[], takenNames: readonly string[]): NamedSource[] {
  const containers = sources.map(splitContainerName);
  const isOnePod = countDistinct(containers.map(({ podId }) => podId)) === 1;
  const candidates = new Map(
    containers.map(({ fullName, workload, replica, container }) => {
      const shortest = isOnePod ? [container] : [workload, replica];
      return [fullName, [...new Set([...shortest, `${workload}:${container}`, `${replica}:${container}`])]];
    }),
  );
  const uses = Map.groupBy([takenNames, ...candidates.values()].flat(), (name) => name);
  const texts = containers.map(
    ({ fullName }) => candidates.get(fullName)?.find((name) => uses.get(name)?.length === 1) ?? fullName,
  );
  const prefix = `${containers[0]?.workload}-`;
  const isOneWorkload = takenNames.length === 0 && texts.every((text) => text.startsWith(prefix));
  const shortTexts = abbreviate(texts, [
    (text) => (isOneWorkload ? text.slice(prefix.length) : text.replace(/^(.{6}).{5,}(.{5})$/, '$1…$2')),
  ]);
  return containers.map(({ source, fullName }, index) => ({
    source,
    text: texts[index] ?? fullName,
    shortText: shortTexts[index] ?? fullName,
    colourKey: fullName,
  }));
}

/** Returns the shortest labels that tell the logs apart, by `getLogSourceKey`. */
export function buildSourceLabels(
  sources: readonly LogSource[],
  nodeNames: NodeNameLookup,
): ReadonlyMap<string, SourceLabel> {
  const containers = sources.filter(({ kind }) => kind === 'container');
  const others = sources.filter(({ kind }) => kind !== 'container');
  const talosLogs = nameTalosLogs(others, nodeNames, containers.length > 0);
  const containerLogs = nameContainerLogs(
    containers,
    talosLogs.map(({ text }) => text),
  );
  // Containers keep the order in which they appeared, so that a new pod takes no other's colour.
  const colours = assignColours([
    ...talosLogs.map(({ colourKey }) => colourKey).toSorted(),
    ...containerLogs.map(({ colourKey }) => colourKey),
  ]);
  return new Map(
    [...talosLogs, ...containerLogs].map(({ source, text, shortText, colourKey }) => [
      getLogSourceKey(source),
      { text, shortText, colour: colours.get(colourKey) ?? sourceColours[0] },
    ]),
  );
}

/** The labels are cached: every key press and new line needs them, but they change only with the logs or their status. */
export const getFollowedLogLabels = memoize((logs: readonly FollowedLog[]) =>
  memoize((nodeNames: NodeNameLookup) =>
    buildSourceLabels(
      logs.map(({ source }) => source),
      nodeNames,
    ),
  ),
);

const maxListedNames = 4;

const formatNamesOrCount = (names: readonly string[], pluralNoun: string): string =>
  names.length > maxListedNames ? `${names.length} ${pluralNoun}` : names.join(', ');

/** Returns e.g. "ryzen · kubelet log", "3 logs: etcd of ryzen, intel, m1mac" or "14 logs of ryzen". */
export function describeSources(sources: readonly LogSource[], nodeNames: (address: string) => string): string {
  const [first] = sources;
  if (!first) return 'log';
  const nodes = [...new Set(sources.map(({ address }) => nodeNames(address)))];
  const names = [
    ...new Set(
      sources.map((source) => (source.kind === 'container' ? splitContainerName(source).container : source.name)),
    ),
  ];
  // The starts of one container are one log.
  const logCount = countDistinct(
    sources.map((source) =>
      source.kind === 'container'
        ? `${source.address} ${splitContainerName(source).fullName}`
        : getLogSourceKey(source),
    ),
  );
  if (logCount === 1) {
    return `${nodes[0]} · ${names[0]}${first.kind === 'events' ? '' : ' log'}`;
  }
  const nameList = names.length > maxListedNames ? '' : `: ${names.join(', ')}`;
  return `${logCount} logs${nameList} of ${formatNamesOrCount(nodes, 'nodes')}`;
}
