import type { ApiResponse } from '../../../source/simulator/kubernetes/kubernetes-api.ts';

interface LeaseObject {
  readonly metadata: { readonly resourceVersion?: string };
  readonly spec: { readonly holderIdentity?: string; readonly leaseDurationSeconds?: number };
}

export interface LeaseState {
  readonly at: number;
  /** The user who has written it. */
  readonly by: string;
  /** A release expires at once. */
  readonly until: number;
}

const fail = (code: number, reason: string): ApiResponse => ({
  code,
  value: { kind: 'Status', apiVersion: 'v1', status: 'Failure', reason, message: reason, code },
});

/** The practice cluster has one user, and stores no Lease. Like Kubernetes, this refuses a write from an old read. */
export class LeaseStore {
  readonly history: LeaseState[] = [];
  #stored: LeaseObject | null = null;

  respond(by: string, method: string, url: string, body: string): ApiResponse {
    const stored = this.#stored;
    if (method === 'GET') return stored ? { code: 200, value: stored } : fail(404, 'NotFound');
    const given: LeaseObject = JSON.parse(body);
    if (given.metadata.resourceVersion !== stored?.metadata.resourceVersion) return fail(409, 'Conflict');
    const value = { ...given, metadata: { ...given.metadata, resourceVersion: String(this.history.length + 1) } };
    if (!url.includes('dryRun')) {
      this.#stored = value;
      this.history.push({ at: Date.now(), by, until: Date.now() + (given.spec.leaseDurationSeconds ?? 0) * 1000 });
    }
    return { code: stored ? 200 : 201, value };
  }
}
