import { type AuditedCall, auditedRunner } from '../talosctl/audited-runner.ts';
import { certificateRunner } from '../talosctl/certificate-runner.ts';
import { type Client, createClient } from '../talosctl/client.ts';
import { readProgramVersion } from '../talosctl/program-version.ts';
import type { Runner } from '../talosctl/runner.ts';
import type { Transport } from './way.ts';

export interface OpenClient {
  readonly client: Client;
  /** Reads the version of another talosctl program. Its process is stopped along with the others. */
  readonly readProgramVersion: (path: string, signal: AbortSignal) => ReturnType<typeof readProgramVersion>;
  /** Stops every child process. */
  stop(): Promise<void>;
}

/**
 * @param notAfter - returns when the client certificate expires, in ms since the epoch, or null if unknown
 * @param note - logs a command that may change something; if it throws, the command does not run
 */
export function openClient(
  transport: Transport,
  talosctlPath: string,
  notAfter: () => number | null,
  note: (call: AuditedCall) => void,
): OpenClient {
  const runner = auditedRunner(certificateRunner(transport.open(talosctlPath), notAfter), note);
  const others = new Set<Runner>();
  let version: string | undefined;
  return {
    client: createClient(runner, () => version),
    async readProgramVersion(path, signal) {
      const its = transport.open(path);
      others.add(its);
      try {
        const result = await readProgramVersion(its, signal);
        if (path === talosctlPath && 'version' in result) version = result.version;
        return result;
      } finally {
        others.delete(its);
        await its.stop();
      }
    },
    async stop() {
      await Promise.all([runner, ...others].map((one) => one.stop()));
    },
  };
}
