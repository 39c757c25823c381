import { afterAll } from 'vitest';
import { stopSharedKubernetes } from './shared/server.ts';
// These take turns on one API server. The first needs it untouched, and the last leaves its resource definitions.
import './shared/practice-api.ts';
import './shared/lease.ts';
import './shared/eviction.ts';
import './shared/services.ts';
import './shared/storage-systems.ts';

afterAll(stopSharedKubernetes);
