import type { FindingName } from '../cluster/status/finding-kinds.ts';
import { shortenText } from '../logs/shorten-text.ts';
import { type RunFinding, type Subject, stopAfterPatience, toUnreadFinding } from './findings.ts';
import { isRemovedOnPurpose } from './removals.ts';
import type { CurrentInventory, ItemKind, NodeBaseline, NodeItem, RecordedItem, WorkloadReading } from './types.ts';

// - A disk is identified by its serial number, a link by its MAC address, and a workload by its owner. Jobs, bare
//   pods, the disks of pods, read-only media and unconfigured SR-IOV functions are left out. Modules need Talos 1.11.
// - A device or service may vanish only with its own extension or module. A changed taint, label or resource counts
//   if it keeps out a workload that the node could run.
// - These stop the run at once: another node name, a service that Talos has given up, and a new kernel
//   finding of a serious kind. Other new kernel warnings are only listed.

export interface ComparedNode {
  readonly name: string;
  readonly baseline: NodeBaseline;
  readonly now: CurrentInventory;
  /** A new configuration may rename the node, and remove whatever it sets up. */
  readonly isReconfigured: boolean;
  /** Only for the node that went down last are harmless changes listed. */
  readonly isLatest: boolean;
}

type NodeFinding = Omit<RunFinding, 'node'>;

/** Pairs each recorded item with a different present one: first by id, then by its fallback. */
function pairItems({ baseline, now }: ComparedNode): readonly (readonly [RecordedItem, NodeItem | undefined])[] {
  const free = new Set(now.items);
  function take(before: RecordedItem, field: 'id' | 'fallbackId'): NodeItem | undefined {
    const found = [...free].find(
      (item) => item.kind === before.kind && item[field] !== undefined && item[field] === before[field],
    );
    if (found) free.delete(found);
    return found;
  }
  return baseline.items
    .map((before) => [before, take(before, 'id')] as const)
    .map(([before, found]) => [before, found ?? take(before, 'fallbackId')] as const)
    .filter(([before]) => before.problem === undefined);
}

/** Disks and links have other ids on every node, so their names make the key. */
export const getItemKey = ({ kind, id, name }: RecordedItem): string =>
  `${kind} ${kind === 'disk' || kind === 'link' ? name : id}`;

const getItemLabel = ({ kind, id, name }: RecordedItem): string =>
  `${kind === 'DaemonSet pod' ? 'pod' : kind} ${name ?? id}`;

const describeItem = (item: RecordedItem): { readonly key: string; readonly subject: Subject } => ({
  key: getItemKey(item),
  subject: { kind: item.kind, ...(['DaemonSet pod', 'static pod'].includes(item.kind) && { app: item.id }) },
});

function compareAmounts(before: RecordedItem, now: NodeItem): NodeFinding | null {
  const from = before.amount;
  const to = now.amount;
  if (from === undefined || to === undefined || from === to) return null;
  const isLink = now.kind === 'link';
  const text = isLink ? `${now.name} ${from / 1000} → ${to / 1000} Gbit/s` : `${now.id} ${from} → ${to}`;
  if (to > from) return { ...describeItem(before), verdict: 'pass', text, extent: 0 };
  const brief = isLink ? `link ${now.name} is slower` : `devices of ${now.id} are missing`;
  return { ...describeItem(before), ...stopAfterPatience, text, brief, extent: 1 - to / from, progress: String(to) };
}

function compareItem(
  before: RecordedItem,
  now: NodeItem | undefined,
  node: ComparedNode,
  kubernetes: WorkloadReading | null,
): NodeFinding | null {
  const about = describeItem(before);
  // The kubelet keeps listing a device whose plugin is gone.
  if (!now || (now.amount === 0 && before.amount !== 0 && isRemovedOnPurpose(before, node, kubernetes))) {
    const label = before.kind === 'DaemonSet pod' ? `the pod of the DaemonSet ${before.id}` : getItemLabel(before);
    const text = `${label} is missing`;
    return isRemovedOnPurpose(before, node, kubernetes)
      ? { ...about, verdict: 'pass', text: `${label} was removed`, extent: 0 }
      : { ...about, ...stopAfterPatience, text, brief: text, extent: 1 };
  }
  if (now.problem === undefined) return compareAmounts(before, now);
  const { stage: progress = 'present', isPulling } = now;
  const text = `${getItemLabel(now)} is not ready: ${now.problem}`;
  const brief = `${about.subject.app ?? getItemLabel(now)} is not ready`;
  return { ...about, ...getStop(now), text, brief, detail: now.problem, extent: 1, progress, isPulling };
}

const getStop = ({ isFinal }: NodeItem) => (isFinal ? ({ verdict: 'stop' } as const) : stopAfterPatience);

const findingNamesByKind: Partial<Record<ItemKind, FindingName>> = {
  service: 'extension',
  link: 'link',
  volume: 'volume',
};

const asMuted = (finding: NodeFinding): NodeFinding => ({
  ...finding,
  verdict: 'pass',
  text: `${finding.text} (muted)`,
});

function listNewFindings({ baseline, now }: ComparedNode): readonly NodeFinding[] {
  const isNew = ({ kind, id, source = '' }: NodeItem): boolean =>
    baseline.sources.includes(source) && !baseline.items.some((item) => item.kind === kind && item.id === id);
  // Without the last boot's log, nobody knows whether it had the same errors.
  const isKnowable = ({ isBootError }: NodeItem): boolean => !isBootError || baseline.kernelPatterns !== null;
  return now.items
    .filter((item) => item.kind === 'finding' && isNew(item) && isKnowable(item))
    .map((item) => {
      const text = `new since its reboot: ${item.problem}`;
      const found = { ...describeItem(item), ...getStop(item), text, brief: item.name, extent: 1 };
      return item.isMuted ? asMuted(found) : found;
    });
}

const maxKernelMessages = 8;
const kernel: Subject = { kind: 'kernel' };

function listKernelChanges({ baseline, now }: ComparedNode): readonly NodeFinding[] {
  const about = { subject: { kind: 'node' }, verdict: 'pass', extent: 0 } as const;
  const pass = (key: string, text: string): NodeFinding => ({ ...about, key, text });
  const [from, to] = [baseline.kernel, now.kernel].map((version) => version?.replace(/-talos$/, ''));
  const added = [...now.kernelMessages].filter(([digest]) => baseline.kernelPatterns?.includes(digest) === false);
  const more = added.length - maxKernelMessages;
  return [
    ...(from && to && from !== to ? [{ ...pass('kernel', `kernel ${from} → ${to}`), subject: kernel }] : []),
    ...added
      .slice(0, maxKernelMessages)
      .map(([digest, text]) => pass(`message ${digest}`, `new in the kernel log: ${shortenText(text, 200)}`)),
    ...(more > 0 ? [pass('messages', `${more} more new in the kernel log`)] : []),
  ];
}

function findRename({ baseline, now, isReconfigured }: ComparedNode): readonly NodeFinding[] {
  const before = baseline.kubernetesName;
  const name = now.kubernetesName;
  if (isReconfigured || before === null || name === null || name === before) return [];
  const text = `it came back as ${name}: the Node ${before} keeps its labels and local volumes, and stays NotReady; set its host name in the machine configuration`;
  return [
    { key: 'name', subject: { kind: 'node' }, verdict: 'stop', text, brief: 'the host name has changed', extent: 1 },
  ];
}

export function compareNode(
  node: ComparedNode,
  kubernetes: WorkloadReading | null,
  muted: readonly string[],
): readonly RunFinding[] {
  const { baseline, now } = node;
  const unread = Object.entries(now.unread).flatMap(([what, error]): readonly NodeFinding[] => {
    const isSource = baseline.sources.includes(what);
    if (error === null || !(isSource || baseline.items.some(({ kind }) => kind === what))) return [];
    const text = isSource ? `talosctl ${what} failed: ${error}` : `its ${what}s cannot be read: ${error}`;
    return [toUnreadFinding(`unread ${what}`, text)];
  });
  const changed = pairItems(node).flatMap(([before, item]) => {
    const found = before.kind in now.unread ? null : compareItem(before, item, node, kubernetes);
    if (!found) return [];
    return muted.includes(findingNamesByKind[before.kind] ?? '') ? asMuted(found) : found;
  });
  return [...findRename(node), ...listNewFindings(node), ...changed, ...unread, ...listKernelChanges(node)].map(
    (finding) => ({
      ...finding,
      node: node.name,
    }),
  );
}
