import type { DiagnosedNode } from '../../../domain/doctor/diagnosed-node.ts';
import { hasKernelDiskErrors } from '../../../domain/doctor/kernel-disks.ts';
import { getLastValue } from '../../../domain/loaded.ts';
import { diskDetailParts, faultCheckParts } from '../../../domain/run/faults.ts';
import type { PartName } from '../../../talosctl/tabs/parts.ts';
import { createDetailsLookup } from '../../doctor/select-diagnosis.ts';
import { selectEtcd } from '../../selectors.ts';
import { readTabs } from '../../tabs/read-tabs.ts';
import type { HandlerOptions } from '../effect-handlers.ts';

/** Reads a node's kernel log, volumes and links for the doctor's rules. Returns null for an unknown node. */
export async function readNodeForDiagnosis(
  { cluster, client, feed, now }: Pick<HandlerOptions, 'cluster' | 'client' | 'feed' | 'now'>,
  address: string,
  signal: AbortSignal,
): Promise<DiagnosedNode | null> {
  const state = cluster.getState();
  const node = state.nodes.byId[address];
  if (!node) return null;
  const read = (parts: readonly PartName[], before?: Parameters<typeof readTabs>[3]) =>
    readTabs(
      [node],
      parts.map((part) => ({ part, args: [] })),
      { client, readFromNodes: feed.readFromNodes, signal, now },
      before,
    );
  const first = await read(faultCheckParts);
  const hasDiskErrors = hasKernelDiskErrors(getLastValue(createDetailsLookup(first.get(address))('kernelLog')) ?? []);
  const all = hasDiskErrors ? await read(diskDetailParts, first) : first;
  return {
    node,
    now: now(),
    getDetail: createDetailsLookup(all.get(address)),
    member: undefined,
    etcd: selectEtcd(state),
  };
}
