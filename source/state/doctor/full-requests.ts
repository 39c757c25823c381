import { hourMs, minuteMs } from '../../domain/base/duration.ts';
import { getLastList, getLastValue, type Loaded } from '../../domain/base/loaded.ts';
import type { DiagnosedNode } from '../../domain/doctor/diagnosed-node.ts';
import { findEtcdQuota, isNearDefaultQuota } from '../../domain/doctor/etcd/etcd-space.ts';
import { listFoldersToMeasure } from '../../domain/doctor/machine/largest-users.ts';
import { onlyFrom } from '../../domain/doctor/node-filters.ts';
import { isMemoryFull } from '../../domain/tabs/diagnostics.ts';
import type { DoctorReadRequest } from './reading-requests.ts';

/** A node looks at every file to measure a folder. Further nodes get their turn in the next pass. */
const maxWalksPerPass = 4;

/** A read that has failed is not repeated, because it was probably too much for the node. */
const isDue = (loaded: Loaded<unknown>, maxAgeMs: number, now: number): boolean =>
  loaded.status === 'loading' || (loaded.status === 'ok' && now - loaded.at >= maxAgeMs);

function needsProcesses(diagnosed: DiagnosedNode): boolean {
  const { node, now, getReading } = diagnosed;
  const memory = getLastValue(node.facts.memory);
  const isFull = memory !== null && isMemoryFull(memory.usedBytes, memory.totalBytes);
  const lacksQuota = isNearDefaultQuota(node) && findEtcdQuota(diagnosed) === null;
  return (isFull || lacksQuota) && isDue(getReading('processes'), minuteMs, now);
}

const planWalks = ({ node, now, getReading }: DiagnosedNode): readonly DoctorReadRequest[] =>
  listFoldersToMeasure(getLastList(getReading('mounts')))
    .filter((path) => isDue(getReading('briefUsage', path), hourMs, now))
    .map((path) => ['briefUsage', onlyFrom([node.address]), path]);

/** Returns the reads that explain a full disk, memory or etcd database. There are none while nothing is full. */
export function planFullRequests(diagnosedNodes: readonly DiagnosedNode[]): readonly DoctorReadRequest[] {
  const responding = diagnosedNodes.filter(({ node }) => node.contact.state === 'answering');
  const requests = responding.flatMap(planWalks).slice(0, maxWalksPerPass);
  const addresses = responding.filter(needsProcesses).map(({ node }) => node.address);
  if (addresses.length > 0) requests.push(['processes', onlyFrom(addresses)]);
  return requests;
}
