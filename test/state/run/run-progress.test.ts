import { expect, it } from 'vitest';
import type { RunEvent } from '../../../source/domain/run/types.ts';
import { replayJournal } from '../../../source/state/run/run-progress.ts';
import { foundAt, runPlan } from '../../domain/run/run-lab.ts';

const address = '10.0.0.3';
const refused = { type: 'not started', reason: 'refused', address, ticket: 4 };
const confirm = (ticket: number) => [
  { type: 'checked', blocked: [], found: foundAt(address), address, ticket },
  { type: 'confirmed', typed: 'm1mac', address, ticket: ticket + 1 },
];

it.each([
  [
    'leaves out a wait for the lease',
    [{ type: 'lease awaited', holder: 'admin@laptop' }, refused],
    { startedAt: 6, userMs: 0 },
  ],
  [
    'includes a failed attempt',
    [refused, { type: 'chosen', choice: 'retry', address }],
    { startedAt: 2, retriedAt: 6 },
  ],
])("a node's time %s", (_, between, times) => {
  const events = [
    { type: 'prepared', problems: [], snapshot: null, ticket: 1 },
    ...confirm(2),
    ...between,
    ...confirm(5),
  ];
  const entries = events.map((event, at) => ({ at, event: event as RunEvent }));
  expect(replayJournal(runPlan(), entries).turns[0]).toMatchObject(times);
});
