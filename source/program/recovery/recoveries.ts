import { guardedCommandByTask } from '../../domain/recovery/guide.ts';
import { findPermissionBlocker } from '../../domain/talos/roles.ts';
import { createRecoveryManager, type RecoveryManager } from '../../state/recovery/recoveries.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import type { Engine } from '../engine.ts';

/**
 * Provides backups, restores and replacements for the screen.
 * @param getBusyReason - explains why a node must not be changed now
 * @param onEnd - is called when a session ends, since it may have saved a snapshot
 */
export function openRecoveries(
  engine: Engine,
  setup: ClusterSetup,
  getBusyReason: (address: string) => string | null,
  onEnd: () => void,
): RecoveryManager {
  const quitting = new AbortController();
  const cleanUps: (() => Promise<void>)[] = [];
  const started: Promise<unknown>[] = [];
  function cleanUp(): void {
    started.push(...cleanUps.splice(0).map((run) => run().catch(() => {})));
  }
  engine.beforeStop(async () => {
    quitting.abort();
    cleanUp();
    await Promise.all(started);
  });
  return createRecoveryManager({
    blocker: ({ task }) => findPermissionBlocker(engine.store.getState(), guardedCommandByTask[task]),
    async work(request, guide, ended) {
      const signal = AbortSignal.any([ended, quitting.signal]);
      ended.addEventListener('abort', () => {
        cleanUp();
        onEnd();
      });
      // Cleanup that a command does on exit, such as deleting a decrypted snapshot, runs when the session ends.
      const beforeStop: Engine['beforeStop'] = (run) => {
        if (signal.aborted) started.push(run().catch(() => {}));
        else cleanUps.push(run);
      };
      const { runRecoveryTask } = await import('./tasks.ts');
      return runRecoveryTask(request, { engine: { ...engine, beforeStop }, setup, guide, getBusyReason, signal });
    },
  });
}
