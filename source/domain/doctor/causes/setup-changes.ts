import type { AdviceStep } from '../../advice/steps.ts';
import type { Application } from '../../apps/types.ts';
import { formatNameList } from '../../base/count-text.ts';
import { minuteMs } from '../../base/duration.ts';
import { getLastValue } from '../../base/loaded.ts';
import { getKubernetesName } from '../../cluster/inventory/kubernetes-nodes.ts';
import { type NodeRecord, nodeName, toStepNode } from '../../cluster/nodes/node.ts';
import type { SetupChange } from '../../cluster/nodes/setup-change.ts';
import { normalizeExtension } from '../../talos/schematic-change.ts';
import type { FindingEvidenceItem, Remedy } from '../finding.ts';

// What a node's extensions, address and kubelet have to do with a problem on it.

const nameExtensions = (names: readonly string[]): string =>
  `the extension${names.length > 1 ? 's' : ''} ${formatNameList(names)}`;

const editExtensions = (verb: 'add' | 'remove', names: readonly string[], node: NodeRecord): AdviceStep => ({
  action: 'change extensions',
  verb,
  names,
  node: toStepNode(node),
});

function describeWithUndo(change: SetupChange, node: NodeRecord) {
  if (change.part === 'extensions') {
    const { lost, gained } = change;
    return lost.length > 0
      ? {
          what: `lost ${nameExtensions(lost)}`,
          undo: 'If the node worked before, restore what it has lost',
          undoStep: editExtensions('add', lost, node),
          hasLostExtensions: true,
        }
      : {
          what: `got ${nameExtensions(gained)}`,
          undo: 'If the node worked before, remove what it has got',
          undoStep: editExtensions('remove', gained, node),
        };
  }
  const { part, from, to } = change;
  const undo =
    part === 'address'
      ? { undo: `If the node worked before, give it ${from} again, as a static address or a DHCP reservation.` }
      : {
          undo: 'If the new kubelet is the cause, check the way back',
          undoStep: { action: 'upgrade Kubernetes', to: from, isDryRun: true } as const,
        };
  return { what: `${part} ${from} → ${to}`, ...undo };
}

export const describeSetupChange = (change: SetupChange, node: NodeRecord) => ({
  kind: 'setup' as const,
  at: change.at,
  node: node.address,
  ...describeWithUndo(change, node),
});

/** A failure on one node. */
export interface FailureOnNode {
  readonly host: NodeRecord | undefined;
  readonly nodes: readonly NodeRecord[];
  /** What Kubernetes, Talos or a log says about it. */
  readonly errors: readonly string[];
  readonly since: number;
}

/** These first words of extensions' names are in too many errors. */
const commonWords = ['util', 'intel', 'amd', 'qemu', 'binfmt', 'nonfree', 'container', 'hello', 'xe', 'nut', 'usb'];

/** Kubernetes quotes the names of its objects, which people choose freely. */
const objectNamePattern = /\b(?:secret|configmap|container|volume|image|pod|account|claim)s? "[^"]*"/g;

/** Only such an error shows that something is not installed. */
const absencePattern = /not found|no such file|no runtime for|unknown filesystem type|\bno \S+ driver/i;

/** A program's path counts as its name. */
const listWords = (error: string): readonly string[] =>
  error
    .toLowerCase()
    .replace(objectNamePattern, '')
    .split(/[\s"'`()[\],;=]+/)
    .map((word) => word.replace(/^\/.*\/|[:.\\]+$/g, ''));

/** An error about iscsiadm or iscsid names iscsi-tools. One about the device nvme0n1 does not name nvme-cli. */
function namesExtension(error: string, extension: string): boolean {
  const stem = extension.split('-').find((part) => !['nonfree', 'kmod'].includes(part)) ?? '';
  if (stem.length < 3 || commonWords.includes(stem)) return false;
  const endings = listWords(error).flatMap((word) => (word.startsWith(stem) ? word.slice(stem.length) : []));
  return endings.some((ending) => /^[a-z_-]*$/.test(ending)) && !endings.some((ending) => /^\d/.test(ending));
}

const listExtensions = ({ facts }: NodeRecord): readonly string[] | undefined =>
  getLastValue(facts.extensions)?.list.map(({ name }) => normalizeExtension(name));

/** A view that opens later has not seen what the node had, but the other nodes still have it. */
function listLackedExtensions(host: NodeRecord, nodes: readonly NodeRecord[]): readonly string[] {
  const own = listExtensions(host);
  const [first = [], ...others] = nodes.flatMap((node) => {
    const names = node.address === host.address ? undefined : listExtensions(node);
    return names ? [names] : [];
  });
  return own ? first.filter((name) => !own.includes(name) && others.every((names) => names.includes(name))) : [];
}

/** What has worked without an extension for this long does not need it. */
const maxOnsetMs = 15 * minuteMs;
/** A node's pods are evicted at most this long before its boot. */
const maxDrainMs = 30 * minuteMs;

/**
 * Returns null unless the node lacks an extension that the error names, or has lost one just before a failure with no
 * other cause. A known cause yields only to an error that says that something is missing. Going back to the old Talos
 * version would not bring the extension back, so this remedy replaces that one.
 */
export function blameMissingExtensions(
  { host, nodes, errors, since }: FailureOnNode,
  known: Remedy,
): { readonly evidence: FindingEvidenceItem; readonly remedy: Remedy } | null {
  if (!host) return null;
  const change = host.setupChanges?.find((one) => one.part === 'extensions');
  const lost = change?.lost ?? [];
  const telling = known.isCauseUnknown ? errors : errors.filter((error) => absencePattern.test(error));
  const isNamed = (name: string): boolean => telling.some((error) => namesExtension(error, name));
  const isJustBefore = change !== undefined && since - change.at < maxOnsetMs && change.at - since < maxDrainMs;
  const name = nodeName(host);
  if (lost.some(isNamed) || (lost.length > 0 && isJustBefore && known.isCauseUnknown)) {
    const lead = lost.some(isNamed) ? 'Restore' : 'If the application worked before, restore';
    return {
      evidence: {
        kind: 'change',
        label: 'changed',
        text: `${name} came back from a reboot without ${nameExtensions(lost)}`,
      },
      remedy: { next: `${lead} ${nameExtensions(lost)} on ${name}.`, steps: [editExtensions('add', lost, host)] },
    };
  }
  const lacked = listLackedExtensions(host, nodes).filter(isNamed);
  if (lacked.length === 0) return null;
  return {
    evidence: { label: 'differs', text: `only ${name} lacks ${nameExtensions(lacked)}` },
    remedy: { next: `Add ${nameExtensions(lacked)} to ${name}.`, steps: [editExtensions('add', lacked, host)] },
  };
}

/** Returns the node on which the application fails, or the first one if it fails on several. */
export const findFailingHost = (app: Application, nodes: readonly NodeRecord[]): NodeRecord | undefined =>
  nodes.find((node) => getKubernetesName(node) === app.node);
