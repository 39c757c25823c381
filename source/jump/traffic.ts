import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import type { Socket } from 'node:net';
import type { SshTarget } from './jump-host.ts';

/** The outputs of the ssh processes that share a connection, by its control path. */
const connections = new Map<string, { readonly outputs: Set<Socket>; closedBytes: number }>();

/** Counts what this ssh receives, without reading it. */
export function trackTraffic({ controlPath }: SshTarget, ssh: ChildProcessWithoutNullStreams) {
  const connection = connections.get(controlPath) ?? { outputs: new Set(), closedBytes: 0 };
  connections.set(controlPath, connection);
  const output = ssh.stdout as Socket;
  connection.outputs.add(output);
  output.once('close', () => {
    connection.outputs.delete(output);
    connection.closedBytes += output.bytesRead;
  });
  return ssh;
}

function countOn(controlPath: string): number {
  const { outputs = [], closedBytes = 0 } = connections.get(controlPath) ?? {};
  return [...outputs].reduce((sum, { bytesRead }) => sum + bytesRead, closedBytes);
}

/** `all` includes our other connections, which compete for the same link. */
export const countReceivedBytes = ({ controlPath }: SshTarget) => ({
  here: countOn(controlPath),
  all: [...connections.keys()].reduce((sum, path) => sum + countOn(path), 0),
});

export const trafficCheckIntervalMs = 1000;
const silenceLimitsMs = { idle: 10_000, congested: 90_000 };
/** A ping that takes this long shows that data is queuing up. */
const latePingMs = 2000;

/**
 * Returns a check that tells, at each interval after a ping, whether the connection is lost. The response waits behind
 * all other data, so any byte proves the connection. A congested one may be silent for longer, because ssh passes on
 * only whole packets, and discards what was queued for a session that has ended.
 */
export function createSilenceCheck(
  countBytes: () => ReturnType<typeof countReceivedBytes>,
  lastRoundTripMs: number,
): () => boolean {
  let received = countBytes();
  let waitedMs = 0;
  let heardAfterMs = 0;
  let isCongested = lastRoundTripMs >= latePingMs;
  return () => {
    waitedMs += trafficCheckIntervalMs;
    const before = received;
    received = countBytes();
    if (received.here !== before.here) heardAfterMs = waitedMs;
    isCongested ||= received.all !== before.all && waitedMs >= latePingMs;
    return waitedMs - heardAfterMs >= silenceLimitsMs[isCongested ? 'congested' : 'idle'];
  };
}
