import { type ClusterMeters, emptyMeters } from '../../domain/meters/meters.ts';
import type { ClusterState } from '../cluster.ts';

export const selectMeters = ({ meters }: ClusterState): ClusterMeters => meters ?? emptyMeters;
