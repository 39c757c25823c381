import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { IncomingMessage } from 'node:http';

const channel = 'http.server.request.start';
/** A dry run has a query, so it does not match. */
const leasePathPattern = /\/kube-system\/leases(\/talos-tui)?$/;

export interface LeaseWrite {
  readonly at: number;
  readonly holderIdentity?: string;
  readonly leaseDurationSeconds?: number;
}

/** The requests to Kubernetes that the simulator does not record. */
export interface ApiWrites {
  /** The simulator grants the Lease without storing it. */
  readonly leases: readonly LeaseWrite[];
  /** These include the ones that the simulator has refused. */
  readonly deletions: readonly { readonly at: number; readonly path: string }[];
}

export function watchApiWrites() {
  const leases: LeaseWrite[] = [];
  const deletions: ApiWrites['deletions'][number][] = [];
  function noteLease(request: IncomingMessage): void {
    const at = Date.now();
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => leases.push({ at, ...JSON.parse(Buffer.concat(chunks).toString()).spec }));
  }
  function noteRequest(message: unknown): void {
    const { request } = message as { readonly request: IncomingMessage };
    const { method, url = '' } = request;
    if (method === 'DELETE') deletions.push({ at: Date.now(), path: url });
    else if (method !== 'GET' && leasePathPattern.test(url)) noteLease(request);
  }
  subscribe(channel, noteRequest);
  return { writes: { leases, deletions }, stop: () => unsubscribe(channel, noteRequest) };
}
