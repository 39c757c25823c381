import { systemVolumeNames } from '../doctor/kernel/kernel-devices.ts';
import { toWorkloadKey } from '../kubernetes/workload.ts';
import { normalizeExtension } from '../talos/schematic-change.ts';
import { needsByExtension } from '../upgrade/extension-needs.ts';
import type { CurrentInventory, NodeBaseline, RecordedItem, WorkloadReading } from './types.ts';

interface NodeChange {
  readonly baseline: NodeBaseline;
  readonly now: CurrentInventory;
  readonly isReconfigured: boolean;
}

/** Extensions and modules, with the services, modules and devices that are not named after them. */
const providerPatterns: readonly (readonly [provider: RegExp, item: RegExp])[] = [
  [/^nvidia$|nvidia-(?:lts|production|open|container)/, /nvidia/],
  [/^(?:i915|xe)$/, /^gpu\.intel\.com\/|\/dri$/],
  [/^amdgpu$/, /^amd\.com\/gpu|\/dri$/],
  [/^(?:gasket|apex)/, /apex|coral|tpu/],
  [/^intel[-_][nv]pu$/, /^npu\.intel\.com\/|^intel_vpu$/],
  [/^iscsi-tools$/, /^ext-tgtd$/],
  [/^zfs$/, /^ext-zpool|^spl$/],
  [/^nfs-utils$/, /^ext-rpc/],
  [/^v4l-uvc/, /^uvcvideo$/],
  [/^usb-modem/, /^(?:option$|qmi_|cdc_)/],
];

function isProvidedBy(provider: string, id: string): boolean {
  const stem = provider.replace(/-(?:tools|drivers?|guest-agent|lts|production)$/, '');
  const name = `-${id.replaceAll(/[_./]/g, '-')}-`;
  return (
    // A daemon is often its package with a "d".
    [`-${stem}-`, `-${stem}d-`].some((word) => name.includes(word.replaceAll('_', '-'))) ||
    needsByExtension.get(provider)?.modules?.includes(id) === true ||
    providerPatterns.some(([providerPattern, itemPattern]) => providerPattern.test(provider) && itemPattern.test(id))
  );
}

/** An extension that was renamed, or swapped for another build of the same driver, excuses nothing. */
function hasLeftWithExtension(id: string, { baseline, now }: NodeChange): boolean {
  const [before, after] = [baseline, now].map(({ extensions }) =>
    extensions?.map(normalizeExtension).filter((name) => isProvidedBy(name, id)),
  );
  if (!before || !after) return false;
  return before.some((name) => !after.includes(name)) && after.every((name) => before.includes(name));
}

const hasLeftWithModule = (device: string, { baseline, now }: NodeChange): boolean =>
  !('module' in now.unread) &&
  baseline.items.some(
    ({ kind, id }) =>
      kind === 'module' && isProvidedBy(id, device) && !now.items.some((item) => item.kind === kind && item.id === id),
  );

function isDaemonUnwanted(id: string, node: string | null, kubernetes: WorkloadReading | null): boolean {
  const workload = kubernetes?.workloads.get(toWorkloadKey('DaemonSet', id));
  if (!workload) return false;
  const { nodeSelector, wanted, pods } = workload;
  if (!nodeSelector) return true;
  const labels = kubernetes?.nodes.get(node ?? '')?.labels;
  if (wanted !== undefined) return wanted <= pods.length;
  return labels !== undefined && Object.entries(nodeSelector).some(([key, value]) => labels[key] !== value);
}

/** Whether something that the user changed explains why this very item is gone. */
export function isRemovedOnPurpose(
  { kind, id, name, isLogical }: RecordedItem,
  node: NodeChange,
  kubernetes: WorkloadReading | null,
): boolean {
  const { now, isReconfigured } = node;
  switch (kind) {
    case 'DaemonSet pod':
      return isDaemonUnwanted(id, now.kubernetesName, kubernetes);
    case 'service':
      return hasLeftWithExtension(id, node);
    // Only configured modules are recorded, and an apply keeps the image that has them.
    case 'module':
      return isReconfigured || hasLeftWithExtension(id, node);
    case 'device':
      return hasLeftWithExtension(id, node) || (isReconfigured && hasLeftWithModule(id, node));
    case 'link':
      return isReconfigured && isLogical === true && now.wantedLinks?.includes(name ?? id) === false;
    // Talos lists every configured volume, even one that has failed.
    case 'volume':
      return isReconfigured && !systemVolumeNames.includes(id);
    case 'static pod':
    case 'API server':
    case 'container':
    case 'virtual machine':
      return isReconfigured;
    default:
      return false;
  }
}
