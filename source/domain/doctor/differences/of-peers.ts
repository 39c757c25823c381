import { minuteMs } from '../../base/duration.ts';
import { getLastValue } from '../../base/loaded.ts';
import type { FactDifference, Fields, Things } from '../../cluster/nodes/machine-facts.ts';
import { compareFacts, listDifferingFields } from '../../cluster/nodes/machine-facts.ts';
import { getNodeRole } from '../../cluster/nodes/node.ts';
import { compareConfigurations } from '../../drift/compare.ts';
import { type ConfigDifference, type ConfigDocuments, formatConfigLocation } from '../../drift/difference.ts';
import { getPatternKey } from '../../logs/pattern-key.ts';
import { shortenText } from '../../logs/shorten-text.ts';
import { formatFieldKey, getOldPlace, matchSettings } from '../../talos/setting-places.ts';
import type { DoctorRead } from '../declaration.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import { memoizeByLog } from '../kernel/kernel-log.ts';
import { formatLogQuote, parseEvidenceLine } from '../logs/evidence-line.ts';
import { isHarmlessMessage } from '../logs/harmless-messages.ts';
import { findRecurrence } from '../logs/recurring.ts';
import { onlyFrom, shouldCompareNode } from '../node-filters.ts';
import type { FoundDifference } from './difference.ts';
import { describeFields, readFacts } from './facts.ts';
import { toFactDifferences } from './of-facts.ts';

// Compares a node with its healthy peers. A difference counts only if it holds against each peer that was read.

/** @param againstEach - the differences from each peer */
function keepShared<T>(againstEach: readonly (readonly T[])[], getKey: (difference: T) => string): readonly T[] {
  const [first = [], ...others] = againstEach;
  const keys = others.map((differences) => new Set(differences.map(getKey)));
  return first.filter((difference) => keys.every((theirs) => theirs.has(getKey(difference))));
}

const isOfCards = (kind: string): boolean => kind === 'link' || kind === 'offload';

/** Machines have other cards, with other names and addresses. */
function toComparable({ kind, id, from, to }: FactDifference): readonly FactDifference[] {
  if (!from || !to) return isOfCards(kind) ? [] : [{ kind, id, from, to }];
  const pick = (fields: Fields, key: string): Fields => ({ name: to.name ?? '', role: id, [key]: fields[key] ?? '' });
  return listDifferingFields({ from, to })
    .filter((key) => !['name', 'addresses', 'speed'].includes(key))
    .map((key) => ({ kind, id: `${id} ${key}`, from: pick(from, key), to: pick(to, key) }));
}

function describeOwnFact(difference: FactDifference, subject: string): Pick<FoundDifference, 'what' | 'at'> {
  const { from, to } = difference;
  const keys = listDifferingFields(difference);
  if (!from || !to) return { what: `only this node ${to ? 'has' : 'lacks'} ${subject}`, at: null };
  return {
    what: `${subject} is ${describeFields(to, keys)} here, but ${describeFields(from, keys)} elsewhere`,
    at: null,
  };
}

export function listOwnFacts(own: DiagnosedNode, peers: readonly DiagnosedNode[]): readonly FoundDifference[] {
  const theirs = peers.map((peer) => readFacts(peer, 'peers'));
  const found = Object.entries(readFacts(own, 'peers')).flatMap(([kind, things]) => {
    const read = theirs.map((facts) => facts[kind]).filter((peer) => peer !== undefined);
    const compare = (some: Things, peer: Things) =>
      compareFacts({ [kind]: peer }, { [kind]: some }).flatMap(toComparable);
    if (!isOfCards(kind))
      return keepShared(
        read.map((peer) => compare(things, peer)),
        ({ id, from }) => JSON.stringify([id, from]),
      );
    // A peer that lacks a card has no say about it. Healthy machines have cards of many makes.
    return Object.entries(things).flatMap(([id, fields]) =>
      keepShared(
        read.filter((peer) => id in peer).map((peer) => compare({ [id]: fields }, peer)),
        (difference) => difference.id,
      ),
    );
  });
  return toFactDifferences(found, own.node, describeOwnFact);
}

/** These name or place a machine. Its version and extensions stand for the installer image. */
const individualKeys = new Set([
  'hostname',
  'addresses',
  'certSANs',
  'deviceSelector',
  'hardwareAddr',
  'disk',
  'diskSelector',
  'nodeLabels',
  'nodeAnnotations',
]);
const individualLocationPattern = /^(?:LinkAliasConfig|machine\.(?:type|ca)|LinkConfig [^:]+$)/;
const individualSettingPattern = matchSettings('naming', 'installImage');
const interfacesField = formatFieldKey(getOldPlace('interfaces'));

const isIndividual = (difference: ConfigDifference): boolean =>
  difference.path.some((step) => typeof step === 'string' && individualKeys.has(step)) ||
  individualSettingPattern.test(formatFieldKey(difference)) ||
  (formatFieldKey(difference) === interfacesField && typeof difference.path.at(-1) !== 'string') ||
  individualLocationPattern.test(formatConfigLocation(difference));

const compareSettings = memoizeByLog((own: ConfigDocuments) =>
  memoizeByLog((peer: ConfigDocuments) =>
    compareConfigurations(peer, own, () => null).filter((difference) => !isIndividual(difference)),
  ),
);

const maxValueLength = 80;

function formatValue(value: unknown): string {
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  return shortenText(text, maxValueLength);
}

function describeSetting(difference: ConfigDifference): string {
  const { folder: usual, node: own, isSecret, path } = difference;
  const location = formatConfigLocation(difference);
  if (own === undefined) return `lacks ${location}`;
  if (isSecret || path.length === 0) return `has ${usual === undefined ? '' : 'another '}${location}`;
  return `has ${location}: ${formatValue(own)}${usual === undefined ? '' : `, not ${formatValue(usual)}`}`;
}

function toSettingDifference(difference: ConfigDifference, node: string): FoundDifference {
  const { node: value, path } = difference;
  const location = formatConfigLocation(difference);
  const what = `only this node ${describeSetting(difference)}`;
  const names = [path.at(-1), value].flatMap((word) => (typeof word === 'string' && /[./_-]/.test(word) ? word : []));
  const wayBack = { next: `Make ${location} the same as on the other nodes, unless it differs on purpose.` };
  return { kind: 'setting', key: what, node, what, at: null, names, wayBack };
}

/** Configurations have several forms and spellings, so they are compared as `drift` does it. */
export function listOwnSettings(
  { node, getReading }: DiagnosedNode,
  peers: readonly DiagnosedNode[],
  location = /^/,
): readonly FoundDifference[] {
  const own = getLastValue(getReading('settings'));
  const againstEach = peers.flatMap((peer) => {
    const theirs = getLastValue(peer.getReading('settings'));
    if (!own || !theirs) return [];
    // Workers and control planes share only the machine's own section.
    const isComparable = (difference: ConfigDifference) =>
      (getNodeRole(peer.node) === getNodeRole(node) || difference.path[0] === 'machine') &&
      location.test(formatFieldKey(difference));
    return [compareSettings(own)(theirs).filter(isComparable)];
  });
  return keepShared(againstEach, describeSetting).map((difference) => toSettingDifference(difference, node.address));
}

const maxLogLines = 300;

const groupErrorsByPattern = memoizeByLog((lines: readonly string[]) => {
  const errors = lines.slice(-maxLogLines).flatMap((line) => {
    const parsed = parseEvidenceLine(line, 0);
    const isError = parsed.level > 3 && !isHarmlessMessage(line.startsWith('kern:') ? 'kernel' : 'service', line);
    return isError && parsed.time !== null ? { at: parsed.time, quote: formatLogQuote(parsed) } : [];
  });
  return Map.groupBy(errors, ({ quote }) => getPatternKey(quote));
});

/** The doctor reads these from healthy nodes too. */
const readCommonLogs = ({ getReading }: DiagnosedNode) =>
  [getReading('kernelLog'), getReading('serviceLog', 'kubelet'), getReading('serviceLog', 'cri')].map((log) => {
    const lines = getLastValue(log);
    return lines && groupErrorsByPattern(lines);
  });

/** Returns the most frequent error that goes on now, and is in no peer's log. */
export function listOwnErrors(own: DiagnosedNode, peers: readonly DiagnosedNode[]): readonly FoundDifference[] {
  const peerLogs = peers.map(readCommonLogs);
  const errors = readCommonLogs(own).flatMap((log, index) => {
    const theirs = peerLogs.flatMap((logs) => logs[index] ?? []);
    return theirs.length === 0 ? [] : [...(log ?? [])].filter(([key]) => !theirs.some((map) => map.has(key)));
  });
  const now = own.now + own.node.clockDifferenceMs;
  const countRecent = (times: readonly number[]): number => findRecurrence(times, now, 5 * minuteMs)?.times.length ?? 0;
  return errors
    .map(([key, same]) => ({ key, quote: same.at(-1)?.quote, count: countRecent(same.map(({ at }) => at)) }))
    .filter(({ count }) => count >= 3)
    .sort((a, b) => b.count - a.count)
    .slice(0, 1)
    .map(({ key, quote }) => ({
      kind: 'log',
      key,
      node: own.node.address,
      what: `only this node keeps logging: ${quote}`,
      at: null,
    }));
}

export const isLoggedByPeer = (quotes: readonly string[], peers: readonly DiagnosedNode[]): boolean =>
  quotes.some((text) => peers.flatMap(readCommonLogs).some((log) => log?.has(getPatternKey(text))));

export const planPeerComparison = (addresses: readonly string[]): readonly DoctorRead[] =>
  (['settings', 'routes', 'configurationAt'] as const).map((reading) => ({ reading, from: onlyFrom(addresses) }));

/** These may show why the pods of one node cannot be reached. */
export const planNetworkComparison = (addresses: readonly string[]): readonly DoctorRead[] => [
  {
    reading: 'addresses',
    from: (node, context) => addresses.includes(node.address) && !shouldCompareNode(node, context),
  },
  { reading: 'linkFeatures', from: onlyFrom(addresses) },
  { reading: 'firewallRules', from: onlyFrom(addresses) },
];
