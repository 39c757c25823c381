import type { Advise } from '../domain/advice/steps.ts';
import type { Failure } from '../domain/base/failure.ts';
import { createExpiredCertFailure, parseErrorReport } from './failures.ts';
import type { StreamResult, TalosctlRunner } from './runner.ts';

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

  function explain(end: StreamResult, hasOutput: boolean): Failure | null {
    const expiry = notAfter();
    if (expiry === null || expiry > Date.now() || expiry === disproved) return null;
    if (!hasOutput && isConnectionFailure(end)) return createExpiredCertFailure(expiry, advise);
    if (hasOutput || end.exitCode === 0) disproved = expiry;
    return null;
  }

  return {
    ...runner,
    async run(call) {
      const response = await runner.run(call);
      if (call.endpoint === null) return response;
      const failure = explain(response, response.stdout !== '');
      return failure === null ? response : { ...response, stderr: '', exitCode: null, failure };
    },
    async follow(call) {
      let hasOutput = false;
      const onBytes = (chunk: Buffer): void => {
        hasOutput = true;
        call.onBytes(chunk);
      };
      const end = await runner.follow({ ...call, onBytes });
      const failure = explain(end, hasOutput);
      return failure === null ? end : { ...end, stderr: '', exitCode: null, failure };
    },
  };
}
