import { type AuditedCall, auditedRunner } from '../talosctl/audited-runner.ts';
import { certificateRunner } from '../talosctl/certificate-runner.ts';
import { type Client, createClient } from '../talosctl/client.ts';
import { readProgramVersion } from '../talosctl/program-version.ts';
import type { Runner } from '../talosctl/runner.ts';
import type { Transport } from './way.ts';

/** The way to talosctl, and how it is left. */
export interface OpenClient {
  readonly client: Client;
  /** Asks another talosctl program for its version; its child is ended with the others. */
  readonly readProgramVersion: (path: string, signal: AbortSignal) => ReturnType<typeof readProgramVersion>;
  /** Ends every child. */
  stop(): Promise<void>;
}

/**
 * @param notAfter - when the client certificate expires, in ms since the epoch; null when unknown
 * @param note - writes down a command that may change something; what it throws keeps the command from being run.
 */
export function openClient(
  way: Transport,
  talosctlPath: string,
  notAfter: () => number | null,
  note: (call: AuditedCall) => void,
): OpenClient {
  const runner = auditedRunner(certificateRunner(way.open(talosctlPath), notAfter), note);
  const others = new Set<Runner>();
  let version: string | undefined;
  return {
    client: createClient(runner, () => version),
    async readProgramVersion(path, signal) {
      const its = way.open(path);
      others.add(its);
      try {
        const told = await readProgramVersion(its, signal);
        if (path === talosctlPath && 'version' in told) version = told.version;
        return told;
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
