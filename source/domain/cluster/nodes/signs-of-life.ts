import type { FailureKind } from '../../base/failure.ts';
import type { InsecureProbeResult } from './machine.ts';
import type { NodeRecord } from './node.ts';

/** What is known of a machine. A part that was not read is no sign. */
export interface MachineEvidence {
  readonly node: NodeRecord | null;
  /** What a request straight from this computer has found. */
  readonly withoutCredentials?: InsecureProbeResult | undefined;
  readonly isEtcdHealthy?: boolean | undefined;
  /** Its Node objects, if they are fresh. */
  readonly objects?: readonly { readonly ready: boolean; readonly isSilent?: true }[] | undefined;
}

/**
 * - `responds`: its Talos API works.
 * - `maintenance`: it waits for a configuration.
 * - `address`: something else happens at its address, which only a machine that runs can do.
 * - `etcd`: its member is healthy.
 * - `ready` and `not ready`: its kubelet reports that.
 */
export type SignOfLife = 'responds' | 'maintenance' | 'address' | 'etcd' | 'ready' | 'not ready';

/** Only a machine that runs can refuse a connection, or turn down a certificate or a request. */
const rejections: readonly (FailureKind | undefined)[] = [
  'refused',
  'certificate',
  'certificate-expired',
  'permission',
];

function findSignAtAddress(node: NodeRecord, withoutCredentials: InsecureProbeResult = 'silent'): SignOfLife | null {
  if (node.contact.state === 'answering') return 'responds';
  if (withoutCredentials !== 'silent') return withoutCredentials === 'answers' ? 'maintenance' : 'address';
  if (node.isInMaintenance) return 'maintenance';
  return rejections.includes(node.contact.error?.kind) ? 'address' : null;
}

/** The one rule by which both advice and guards tell that a machine is on. The clearest sign comes first. */
export function listSignsOfLife(evidence: MachineEvidence): readonly SignOfLife[] {
  const { node, withoutCredentials, isEtcdHealthy, objects = [] } = evidence;
  const signs: SignOfLife[] = [];
  const atAddress = node && findSignAtAddress(node, withoutCredentials);
  if (atAddress) signs.push(atAddress);
  if (isEtcdHealthy) signs.push('etcd');
  if (objects.some(({ ready }) => ready)) signs.push('ready');
  else if (objects.some(({ isSilent }) => !isSilent)) signs.push('not ready');
  return signs;
}
