import { type ClusterMeters, type DiskMeter, emptyMeters, getNodeMeters } from '../../domain/meters/meters.ts';
import type { ClusterState } from '../cluster.ts';

export const selectMeters = ({ meters }: ClusterState): ClusterMeters => meters ?? emptyMeters;

/** Returns the gauge of /var if that is full or filling up, and otherwise null. */
export function selectFullDisk(state: ClusterState, address: string): DiskMeter | null {
  const { disk } = getNodeMeters(selectMeters(state), address);
  return disk?.fullness ? disk : null;
}
