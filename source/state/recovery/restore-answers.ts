import { rmSync } from 'node:fs';
import path from 'node:path';
import * as z from 'zod';
import type { RestoreCommandHistory } from '../../domain/recovery/restore-history.ts';
import {
  emptyRestoreAnswers,
  type RestoreAnswers,
  restoreRisks,
  restoreTimeoutsMs,
} from '../../domain/recovery/restore-state.ts';
import { makePrivateFolderSync, tryReadJson, writeJsonAtomically } from '../../run-step/durable-files.ts';

const answersFileSchema = z.object({
  version: z.literal(1),
  /** The time of the first answer, in ms since the epoch. */
  at: z.number(),
  /** This identifies the snapshot that the answers refer to. */
  snapshot: z.string(),
  lost: z.array(z.string()),
  accepted: z.array(z.enum(restoreRisks)),
  choice: z.object({ revision: z.number(), takesSaved: z.boolean() }).nullable(),
});

/** Stores the answers of an unfinished restore. If reading or writing fails, the user is asked again. */
export interface RestoreAnswerStore {
  /**
   * Saved answers count only if a wipe or restore command followed them, because a user who stopped before that
   * may have changed their mind.
   */
  read(orders: RestoreCommandHistory, now: number): RestoreAnswers;
  write(answers: RestoreAnswers, now: number): void;
  forget(): void;
}

/** `cluster` must be safe as a file name, and `snapshot` must be unique to each snapshot. */
export function openRestoreAnswerStore(stateFolder: string, cluster: string, snapshot: string): RestoreAnswerStore {
  const file = path.join(stateFolder, 'restores', `${cluster}.json`);
  let firstAt: number | null = null;
  const ignoreErrors = (work: () => void): void => {
    try {
      work();
    } catch {}
  };
  return {
    read({ wipes, restore }, now) {
      const { data } = answersFileSchema.safeParse(tryReadJson(file));
      const changedAt = Math.max(restore?.at ?? 0, ...wipes.values());
      if (!data || changedAt < data.at || now - data.at > restoreTimeoutsMs.resume) return emptyRestoreAnswers;
      const { at, lost, accepted, choice } = data;
      firstAt = at;
      if (data.snapshot === snapshot) return { lost, accepted, choice };
      return {
        lost,
        accepted: accepted.filter((risk) => risk !== 'foreign' && risk !== 'no checksum'),
        choice: null,
      };
    },
    write({ lost, accepted, choice }, now) {
      firstAt ??= now;
      ignoreErrors(() => {
        makePrivateFolderSync(path.dirname(file));
        writeJsonAtomically(file, { version: 1, at: firstAt, snapshot, lost, accepted, choice });
      });
    },
    forget: () => ignoreErrors(() => rmSync(file, { force: true })),
  };
}
