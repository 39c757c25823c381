import type { Settings } from '../config/settings.ts';
import type { Advise } from '../domain/advice/steps.ts';
import { type AuditedCall, createAuditedRunner } from '../talosctl/audited-runner.ts';
import { withExpiredCertDetection } from '../talosctl/certificate-runner.ts';
import { createTalosClient, type TalosClient } from '../talosctl/client.ts';
import { readTalosctlVersion } from '../talosctl/program-version.ts';
import type { TalosctlRunner } from '../talosctl/runner.ts';
import type { ClusterSetup } from './cluster-setup.ts';
import type { Transport } from './transport.ts';

export interface TalosClientHandle {
  readonly client: TalosClient;
  /** Reads the version of another talosctl program. Its process is stopped along with the others. */
  readonly readProgramVersion: (path: string, signal: AbortSignal) => ReturnType<typeof readTalosctlVersion>;
  /** Stops every child process. */
  stop(): Promise<void>;
}

/**
 * @param notAfter - returns when the client certificate expires, in ms since the epoch, or null if unknown
 * @param note - logs a command that may change something; if it throws, the command does not run
 */
export function openTalosClient(
  transport: Transport,
  { talosctlPath, poll }: Pick<Settings, 'talosctlPath' | 'poll'>,
  notAfter: () => number | null,
  note: (call: AuditedCall) => void,
  advise: Advise,
): TalosClientHandle {
  const runner = createAuditedRunner(withExpiredCertDetection(transport.open(talosctlPath), notAfter, advise), note);
  const others = new Set<TalosctlRunner>();
  let version: string | undefined;
  return {
    client: createTalosClient(runner, { programVersion: () => version, minTimeoutMs: poll.probeTimeout }),
    async readProgramVersion(path, signal) {
      const programRunner = transport.open(path);
      others.add(programRunner);
      try {
        const result = await readTalosctlVersion(programRunner, signal);
        if (path === talosctlPath && 'version' in result) version = result.version;
        return result;
      } finally {
        others.delete(programRunner);
        await programRunner.stop();
      }
    },
    async stop() {
      await Promise.all([runner, ...others].map((talosctlRunner) => talosctlRunner.stop()));
    },
  };
}

function rejectChange(): never {
  throw new Error('this command only reads');
}

/** For a command that has no audit log, because it changes nothing. */
export const openReadOnlyClient = (setup: Pick<ClusterSetup, 'transport' | 'settings' | 'commandLines'>) =>
  openTalosClient(
    setup.transport,
    setup.settings,
    () => setup.settings.certificateNotAfter,
    rejectChange,
    setup.commandLines.formatStep,
  );
