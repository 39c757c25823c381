import { type Meters, noMeters } from '../../domain/meters/meters.ts';
import type { ClusterState } from '../cluster.ts';

export const selectMeters = ({ meters }: ClusterState): Meters => meters ?? noMeters;
