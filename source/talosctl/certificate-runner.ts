import type { Advise } from '../domain/advice/steps.ts';
import { minuteMs } from '../domain/base/duration.ts';
import type { Failure } from '../domain/base/failure.ts';
import { createExpiredCertFailure, parseErrorReport } from './failures.ts';
import type { StreamResult, TalosctlRunner } from './runner.ts';

/** A node whose clock is this far behind accepts the certificate for a moment longer, which does not make it valid. */
const maxClockSkewMs = minuteMs;

/** With an expired certificate the server hangs up, often before talosctl learns the reason. */
function isConnectionFailure({ stderr, exitCode, failure }: StreamResult): boolean {
  if (failure !== null) return failure.kind === 'timeout';
  const { byNode, unnamed } = parseErrorReport(stderr);
  const failures = [...byNode.values(), ...unnamed];
  const isConnectionOnly = failures.every(
    ({ connection, kind }) => connection || kind === 'timeout' || kind === 'unavailable',
  );
  return isConnectionOnly && (failures.length > 0 || exitCode !== 0);
}

/**
 * Blames failed connections on an expired client certificate, because talosctl's own message depends on timing ("broken
 * pipe", a timeout). If a node still responds after the expiry, the local clock is wrong and this stops. `notAfter`
 * returns the expiry in ms since the epoch, or null if it is unknown.
 */
export function withExpiredCertDetection(
  runner: TalosctlRunner,
  notAfter: () => number | null,
  advise: Advise,
): TalosctlRunner {
  let disproved: number | null = null;

  function explain(end: StreamResult, hasOutput: boolean, startedAt: number): Failure | null {
    const expiry = notAfter();
    if (expiry === null || expiry > Date.now() || expiry === disproved) return null;
    if (!hasOutput && isConnectionFailure(end)) return createExpiredCertFailure(expiry, advise);
    // A certificate is checked only when a call connects, so one that began before the expiry proves nothing.
    if ((hasOutput || end.exitCode === 0) && startedAt > expiry + maxClockSkewMs) disproved = expiry;
    return null;
  }

  return {
    ...runner,
    async run(call) {
      const startedAt = Date.now();
      const response = await runner.run(call);
      if (call.endpoint === null) return response;
      const failure = explain(response, response.stdout !== '', startedAt);
      return failure === null ? response : { ...response, stderr: '', exitCode: null, failure };
    },
    async follow(call) {
      const startedAt = Date.now();
      let hasOutput = false;
      const onBytes = (chunk: Buffer): void => {
        hasOutput = true;
        call.onBytes(chunk);
      };
      const end = await runner.follow({ ...call, onBytes });
      const failure = explain(end, hasOutput, startedAt);
      return failure === null ? end : { ...end, stderr: '', exitCode: null, failure };
    },
  };
}
