import { expect, it } from 'vitest';
import { endedSession, inPhase, newSession, withNote } from '../../../source/domain/recovery/session.ts';

it('a phase has failed if it stops by itself, but not if the user stops at its question', () => {
  const wiping = inPhase(newSession({ task: 'restore', path: 'a.db', ageIdentity: null }, 0), 'wipe', 1);
  const asking = { ...wiping, question: { ticket: 1, word: ['ryzen'], purpose: 'wipe it', change: null } };
  const states = [wiping, asking].map(
    (session) =>
      endedSession(session, { kind: 'stopped', lines: [] }, 2).phases.find(({ phase }) => phase === 'wipe')?.state,
  );
  expect(states).toEqual(['failed', 'waiting']);
});

it.each(['done', 'failed'] as const)('the phase that saves the data stays %s when the restore continues', (kind) => {
  const saving = inPhase(newSession({ task: 'restore', path: 'a.db', ageIdentity: null }, 0), 'save', 1);
  const noted = withNote(withNote(saving, { kind, lines: [] }), { kind: 'done', lines: [] });
  expect(inPhase(noted, 'wipe', 2).phases.find(({ phase }) => phase === 'save')?.state).toBe(kind);
});
