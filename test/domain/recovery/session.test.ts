import { expect, it } from 'vitest';
import {
  createRecoverySession,
  endRecoverySession,
  enterRecoveryPhase,
  withRecoveryNote,
} from '../../../source/domain/recovery/session.ts';

it('marks a stopped phase as failed, unless the user stopped at its prompt', () => {
  const wiping = enterRecoveryPhase(
    createRecoverySession({ task: 'restore', path: 'a.db', ageIdentity: null }, 0),
    'wipe',
    1,
  );
  const asking = { ...wiping, question: { ticket: 1, word: ['ryzen'], purpose: 'wipe it', change: null } };
  const states = [wiping, asking].map(
    (session) =>
      endRecoverySession(session, { kind: 'stopped', lines: [] }, 2).phases.find(({ phase }) => phase === 'wipe')
        ?.state,
  );
  expect(states).toEqual(['failed', 'waiting']);
});

it.each(['done', 'failed'] as const)('the phase that saves the data stays %s when the restore continues', (kind) => {
  const saving = enterRecoveryPhase(
    createRecoverySession({ task: 'restore', path: 'a.db', ageIdentity: null }, 0),
    'save',
    1,
  );
  const noted = withRecoveryNote(withRecoveryNote(saving, { kind, lines: [] }), { kind: 'done', lines: [] });
  expect(enterRecoveryPhase(noted, 'wipe', 2).phases.find(({ phase }) => phase === 'save')?.state).toBe(kind);
});
