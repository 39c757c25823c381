import { expect, it } from 'vitest';
import { createStore } from 'zustand/vanilla';
import { createEmptySurvey } from '../../../source/domain/preflight/survey.ts';
import { findStepBlockers } from '../../../source/state/run/handlers/step-blockers.ts';
import { drive, foundAt } from '../../domain/run/run-lab.ts';

function check(quorum: string | null, server: string | null) {
  const run = drive();
  run.send({ type: 'prepared', problems: [], snapshot: null, ticket: run.state().ticket });
  run.send({ type: 'gate passed', ticket: run.state().ticket });
  const options = {
    surveyStore: createStore(() => createEmptySurvey([])),
  };
  const handlers: Parameters<typeof findStepBlockers>[1] = {
    compare: () => expect.unreachable(),
    check: async (_run, { address }) => ({ blocked: [], found: foundAt(address), checks: [] }),
    checkQuorum: async () => ({ blocker: quorum, hasResponse: true }),
    findRestartBlocker: async () => server,
  };
  return findStepBlockers(options as never, handlers, run.state(), new AbortController().signal);
}

it.each([
  ['no quorum', 'no API server', ['no quorum']],
  [null, 'no API server', ['no API server']],
  [null, null, []],
])('includes the guards that follow the question: %s, %s', async (quorum, server, blockers) => {
  expect(await check(quorum, server)).toEqual(blockers);
});
