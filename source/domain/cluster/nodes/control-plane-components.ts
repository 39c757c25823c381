import type { IdleComponent } from './node.ts';

/** The static pods beside the API server. */
export const componentNames: readonly IdleComponent['name'][] = ['kube-scheduler', 'kube-controller-manager'];
