import type { AdviceStep } from '../../advice/steps.ts';
import { formatClockTime } from '../../base/clock-time.ts';
import { formatNameList } from '../../base/count-text.ts';
import { dayMs, formatCoarseDuration } from '../../base/duration.ts';
import type { FactChange, FactDifference } from '../../cluster/nodes/machine-facts.ts';
import { listDifferingFields } from '../../cluster/nodes/machine-facts.ts';
import { type NodeRecord, nodeName, toStepNode } from '../../cluster/nodes/node.ts';
import type { NodeContext } from '../diagnosed-node.ts';
import type { Remedy } from '../finding.ts';
import type { FoundDifference } from './difference.ts';
import { describeFields, type FactKind, isFactKind, nameThing } from './facts.ts';

// Puts a fact that differs into words, and finds its way back.

interface WayBackInput extends FactDifference {
  readonly node: NodeRecord;
  /** All things of its kind that came or went with it. */
  readonly names: readonly string[];
}

const remedyWith = (next: string, ...steps: readonly AdviceStep[]): Remedy => ({ next, steps });

function undoExtensions({ to, names, node }: WayBackInput): Remedy {
  const list = `the extension${names.length > 1 ? 's' : ''} ${formatNameList(names)}`;
  const step = { action: 'change extensions', verb: to ? 'remove' : 'add', names, node: toStepNode(node) } as const;
  return remedyWith(to ? `Remove ${list} from ${nodeName(node)}.` : `Add ${list} to ${nodeName(node)}.`, step);
}

function undoLinkChange({ from, to }: WayBackInput): Remedy | undefined {
  if (!from) return undefined;
  if (!to) return { next: `Put the card of ${from.name} back, or attach it again in the hypervisor.` };
  const changed = listDifferingFields({ from, to });
  if (changed.includes('state'))
    return to.state === 'down'
      ? {
          next: `Check the cable and the switch port of ${to.name}, or its network at the provider. If the link stays down, reboot the node.`,
        }
      : undefined;
  if (changed.includes('addresses') && from.addresses)
    return { next: `Give ${to.name} ${from.addresses} again, as a static address or a DHCP reservation.` };
  if (changed.includes('mtu')) return { next: `Set the MTU of ${to.name} to ${from.mtu}.` };
  return changed.includes('speed') ? { next: `Check the cable and the switch port of ${to.name}.` } : undefined;
}

const undoSetting =
  (kind: FactKind, place: string) =>
  (difference: FactDifference): Remedy => {
    const { from, to } = difference;
    if (!from) return { next: `Remove ${nameThing(kind, to)} ${place}.` };
    const value = to ? describeFields(from, listDifferingFields(difference)) : 'present';
    return { next: to ? `Make ${nameThing(kind, to)} ${value}, ${place}.` : `Add ${nameThing(kind, from)} ${place}.` };
  };

/** A kind without a row has no known way back. */
const waysBack: Partial<Record<FactKind, (input: WayBackInput) => Remedy | undefined>> = {
  address: ({ from }) => ({ next: `Give the node ${from?.value} again, as a static address or a DHCP reservation.` }),
  hostname: ({ from }) => ({ next: `Set the node’s host name to ${from?.value} in the machine config.` }),
  kubelet: ({ from }) =>
    remedyWith(`Check the way to the kubelet ${from?.value}.`, {
      action: 'upgrade Kubernetes',
      to: from?.value ?? '',
      isDryRun: true,
    }),
  extension: undoExtensions,
  link: undoLinkChange,
  offload: undoSetting('offload', 'with an EthernetConfig'),
  firewall: undoSetting('firewall', 'with a NetworkRuleConfig'),
  route: undoSetting('route', 'in the machine config'),
  'name server': undoSetting('name server', 'in the machine config, or on the DHCP server'),
  endpoint: undoSetting('endpoint', 'in the machine config'),
  label: undoSetting('label', 'on its Node'),
  taint: undoSetting('taint', 'on its Node'),
};

/** A word such as "up" or "1500" would be found in unrelated errors. */
const isDistinctive = (word: string): boolean => /^[^ ]*[a-z./][^ ]*$/i.test(word) && /[\d./_-]/.test(word);

function listNames(kind: FactKind, { from, to }: FactDifference, names: readonly string[]): readonly string[] {
  if (kind === 'extension') return names;
  const values = listDifferingFields({ from, to }).flatMap((key) => [from?.[key], to?.[key]]);
  const name = (from ?? to)?.name ?? '';
  const words = values.flatMap((value) => value?.split(' and ') ?? []).filter(isDistinctive);
  return name.includes(' ') ? words : [name, ...words];
}

const isCardModelDifference = (difference: FactDifference): boolean =>
  !('at' in difference) && (difference.kind === 'offload' || difference.from?.driver !== undefined);

const isLoss = ({ from, to }: FactDifference): boolean =>
  to === null || to.state === 'down' || (to.addresses === '' && Boolean(from?.addresses));

/** Extensions that came or went together are one difference, because one image brings them all back. */
export function toFactDifferences<T extends FactDifference>(
  all: readonly T[],
  node: NodeRecord,
  describe: (
    difference: T,
    subject: string,
    isPlural: boolean,
  ) => Pick<FoundDifference, 'what' | 'at' | 'after' | 'hasTimeInText'>,
): readonly FoundDifference[] {
  const getGroup = (change: T): string =>
    change.kind === 'extension' && 'at' in change
      ? `${change.to === null} ${change.at}`
      : `${change.kind} ${change.id}`;
  return [...Map.groupBy(all, getGroup).values()].flatMap((group) => {
    const [first] = group;
    if (!first || !isFactKind(first.kind)) return [];
    const { kind, from, to } = first;
    const names = group.map((change) => (change.from ?? change.to)?.name ?? '');
    const subject =
      names.length > 1
        ? `the extensions ${formatNameList(names)}`
        : nameThing(kind, 'at' in first ? (from ?? to) : (to ?? from));
    return {
      kind,
      key:
        kind === 'link'
          ? `link ${(to ?? from)?.role ?? names} ${listDifferingFields(first)[0]}`
          : `${kind} ${names} ${to === null}`,
      node: node.address,
      ...describe(first, subject, names.length > 1),
      names: listNames(kind, first, names),
      isLoss: isLoss(first),
      isCardModelDifference: isCardModelDifference(first),
      wayBack: waysBack[kind]?.({ ...first, node, names }),
    };
  });
}

const formatTime = (at: number, now: number): string =>
  now - at < dayMs ? formatClockTime(at) : `${formatCoarseDuration(now - at)} ago`;

function describeChange(change: FactChange, subject: string, isPlural: boolean, now: number): string {
  const { from, to, at, after } = change;
  const [was, is] = isPlural ? ['were', 'are'] : ['was', 'is'];
  const isDated = at === after;
  const when = isDated
    ? `until ${formatTime(at, now)}`
    : `${now - after < dayMs ? 'at ' : ''}${formatTime(after, now)}`;
  if (!from) return `${subject} ${is} new since ${formatTime(after, now)}`;
  if (!to) return `${subject} ${was} there ${when}, and ${is} gone`;
  const keys = listDifferingFields(change);
  return `${subject} ${is} ${describeFields(to, keys)}, but ${was} ${describeFields(from, keys)} ${when}`;
}

/** Compares a node with how it was. */
export const listFactChanges = ({ node, now }: Pick<NodeContext, 'node' | 'now'>): readonly FoundDifference[] =>
  toFactDifferences(node.factChanges ?? [], node, (change, subject, isPlural) => ({
    what: describeChange(change, subject, isPlural, now),
    at: change.at,
    after: change.after,
    hasTimeInText: true,
  }));
