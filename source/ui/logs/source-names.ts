import { hash } from '../../domain/hash.ts';
import { containerParts, type LogSource, sourceKey } from '../../domain/logs/source.ts';

/** The name and colour that distinguish a log on the screen. */
export interface SourceName {
  readonly text: string;
  /** One of the sixteen colours. The same set of logs always gets the same colours. */
  readonly colour: string;
}

/** Maximum width of a name when aligning them; longer ones are ignored. */
export const mostOfSource = 24;

/**
 * Without red and yellow, which show severity. Bright colours come last, because they are hard to read on a light
 * background.
 */
const colours = [
  'cyan',
  'green',
  'magenta',
  'blue',
  'cyanBright',
  'greenBright',
  'magentaBright',
  'blueBright',
] as const;
const darkColours = 4;

/** Each log's own colour, or the next free one if it is taken, as long as there is one. */
function coloursOf(keys: readonly string[]): ReadonlyMap<string, string> {
  const taken = new Set<number>();
  return new Map(
    // Sorted, so that the result does not depend on the order of selection.
    keys.toSorted().map((key) => {
      const own = hash(key) % darkColours;
      const round = Array.from({ length: darkColours }, (_, step) => (own + step) % darkColours);
      const places = [...round, ...round.map((place) => place + darkColours)];
      const place = places.find((one) => !taken.has(one)) ?? own;
      taken.add(place);
      return [key, colours[place] ?? colours[0]];
    }),
  );
}

/** Names of a container: alone, with its pod, and in full. */
function containerNames(id: string): readonly string[] {
  const { pod, container } = containerParts(id);
  const short = pod.slice(pod.indexOf('/') + 1);
  return [container ?? short, container ? `${short}:${container}` : short, id];
}

/** Possible names of a log on its node, shortest first. */
function ownNames({ kind, name }: LogSource): readonly string[] {
  return kind === 'container' ? containerNames(name) : [name];
}

const allDiffer = (names: readonly string[]): boolean => new Set(names).size === names.length;

/**
 * The shortest names that distinguish these logs: the node if only nodes differ, the service if only services do,
 * otherwise both.
 *
 * @param nodeNames - by address
 */
export function nameSources(
  sources: readonly LogSource[],
  nodeNames: (address: string) => string,
): ReadonlyMap<string, SourceName> {
  const nodes = sources.map(({ address }) => nodeNames(address));
  const own = (at: number) => sources.map((source) => ownNames(source).at(at) ?? ownNames(source).at(-1) ?? '');
  const both = (at: number) => own(at).map((name, index) => `${nodes[index]}/${name}`);
  const isOneNode = new Set(nodes).size === 1;
  const isOneName = new Set(own(0)).size === 1;
  const tries = isOneNode
    ? [own(0), own(1), own(2), both(2)]
    : [...(isOneName ? [nodes] : []), both(0), both(1), both(2)];
  const names = tries.find(allDiffer) ?? sources.map((source) => `${source.address}/${source.name}`);
  const ownColours = coloursOf(sources.map(sourceKey));
  return new Map(
    sources.map((source, index) => {
      const key = sourceKey(source);
      const colour = ownColours.get(key) ?? colours[0];
      return [key, { text: names[index] ?? source.name, colour }];
    }),
  );
}

/** Beyond this, only the number is shown. */
const mostListed = 4;

const listed = (names: readonly string[], what: string): string =>
  names.length > mostListed ? `${names.length} ${what}` : names.join(', ');

/** E.g. "ryzen · kubelet log"; for several "3 logs: etcd of ryzen, intel, m1mac", "14 logs: 14 kinds of ryzen". */
export function describeSources(sources: readonly LogSource[], nodeNames: (address: string) => string): string {
  const [first] = sources;
  if (!first) return 'log';
  const nodes = [...new Set(sources.map(({ address }) => nodeNames(address)))];
  const names = [...new Set(sources.map((source) => ownNames(source)[0] ?? ''))];
  if (sources.length === 1) {
    return `${nodes[0]} · ${names[0]}${first.kind === 'events' ? '' : ' log'}`;
  }
  return `${sources.length} logs: ${listed(names, 'kinds')} of ${listed(nodes, 'nodes')}`;
}
