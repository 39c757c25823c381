import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { IncomingMessage } from 'node:http';

const channel = 'http.server.request.start';
/** A dry run has a query, so it does not match. */
const leasePathPattern = /\/kube-system\/leases(\/talos-tui)?$/;

/** Notes when the Lease is written, because the simulator grants it without storing it. */
export function watchLeaseWrites() {
  const times: number[] = [];
  function noteRequest(message: unknown): void {
    const { method, url = '' } = (message as { readonly request: IncomingMessage }).request;
    if (method !== 'GET' && leasePathPattern.test(url)) times.push(Date.now());
  }
  subscribe(channel, noteRequest);
  return { times, stop: () => unsubscribe(channel, noteRequest) };
}
