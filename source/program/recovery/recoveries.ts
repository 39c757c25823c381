import { guardOfTask } from '../../domain/recovery/guide.ts';
import { whyNotAllowed } from '../../domain/roles.ts';
import { createRecoveries, type Recoveries } from '../../state/recovery/recoveries.ts';
import type { Engine } from '../engine.ts';
import type { ClusterSetup } from '../find.ts';

/**
 * Backups, restores and replacements on the screen.
 *
 * @param whyBusy - why nothing may be done to this node now
 * @param onEnd - a snapshot may have been saved
 */
export function openRecoveries(
  engine: Engine,
  found: ClusterSetup,
  whyBusy: (address: string) => string | null,
  onEnd: () => void,
): Recoveries {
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
  return createRecoveries({
    whyNot: ({ task }) => whyNotAllowed(engine.store.getState(), guardOfTask[task]),
    async work(request, guide, ended) {
      const signal = AbortSignal.any([ended, quitting.signal]);
      ended.addEventListener('abort', () => {
        cleanUp();
        onEnd();
      });
      // What a command cleans up when it exits, such as a decrypted snapshot, goes when the session ends.
      const beforeStop: Engine['beforeStop'] = (run) => {
        if (signal.aborted) started.push(run().catch(() => {}));
        else cleanUps.push(run);
      };
      const { doRecovery } = await import('./tasks.ts');
      return doRecovery(request, { engine: { ...engine, beforeStop }, found, guide, whyBusy, signal });
    },
  });
}
