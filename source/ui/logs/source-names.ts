import { hashText } from '../../domain/base/hash.ts';
import { getLogSourceKey, type LogSource, parseContainerId } from '../../domain/logs/source.ts';

export interface SourceLabel {
  readonly text: string;
  /** One of the 16 terminal colours. The same set of logs always gets the same colours. */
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
    // The keys are sorted so that the result does not depend on the order of selection.
    keys.toSorted().map((key) => {
      const own = hashText(key) % darkColourCount;
      const darkIndices = Array.from({ length: darkColourCount }, (_, step) => (own + step) % darkColourCount);
      const indices = [...darkIndices, ...darkIndices.map((index) => index + darkColourCount)];
      const index = indices.find((one) => !taken.has(one)) ?? own;
      taken.add(index);
      return [key, sourceColours[index] ?? sourceColours[0]];
    }),
  );
}

/** Returns three labels: the container's name, the pod and container names, and the full ID. */
function listContainerLabels(id: string): readonly string[] {
  const { pod, container } = parseContainerId(id);
  const short = pod.slice(pod.indexOf('/') + 1);
  return [container ?? short, container ? `${short}:${container}` : short, id];
}

/** Returns the possible labels of a log within its node, shortest first. */
function listLabelCandidates({ kind, name }: LogSource): readonly string[] {
  return kind === 'container' ? listContainerLabels(name) : [name];
}

const areAllUnique = (names: readonly string[]): boolean => new Set(names).size === names.length;

/**
 * Returns the shortest labels that tell the logs apart: the node if only the nodes differ, the service if only the
 * services differ, and otherwise both.
 */
export function buildSourceLabels(
  sources: readonly LogSource[],
  nodeNames: (address: string) => string,
): ReadonlyMap<string, SourceLabel> {
  const nodes = sources.map(({ address }) => nodeNames(address));
  const own = (at: number) =>
    sources.map((source) => listLabelCandidates(source).at(at) ?? listLabelCandidates(source).at(-1) ?? '');
  const both = (at: number) => own(at).map((name, index) => `${nodes[index]}/${name}`);
  const isOneNode = new Set(nodes).size === 1;
  const isOneName = new Set(own(0)).size === 1;
  const candidates = isOneNode
    ? [own(0), own(1), own(2), both(2)]
    : [...(isOneName ? [nodes] : []), both(0), both(1), both(2)];
  const names = candidates.find(areAllUnique) ?? sources.map((source) => `${source.address}/${source.name}`);
  const colourByKey = assignColours(sources.map(getLogSourceKey));
  return new Map(
    sources.map((source, index) => {
      const key = getLogSourceKey(source);
      const colour = colourByKey.get(key) ?? sourceColours[0];
      return [key, { text: names[index] ?? source.name, colour }];
    }),
  );
}

const maxListedNames = 4;

const formatNamesOrCount = (names: readonly string[], pluralNoun: string): string =>
  names.length > maxListedNames ? `${names.length} ${pluralNoun}` : names.join(', ');

/** Returns e.g. "ryzen · kubelet log", "3 logs: etcd of ryzen, intel, m1mac" or "14 logs: 14 kinds of ryzen". */
export function describeSources(sources: readonly LogSource[], nodeNames: (address: string) => string): string {
  const [first] = sources;
  if (!first) return 'log';
  const nodes = [...new Set(sources.map(({ address }) => nodeNames(address)))];
  const names = [...new Set(sources.map((source) => listLabelCandidates(source)[0] ?? ''))];
  if (sources.length === 1) {
    return `${nodes[0]} · ${names[0]}${first.kind === 'events' ? '' : ' log'}`;
  }
  return `${sources.length} logs: ${formatNamesOrCount(names, 'kinds')} of ${formatNamesOrCount(nodes, 'nodes')}`;
}
