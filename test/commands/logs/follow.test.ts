import { expect, it } from 'vitest';
import { createStore } from 'zustand/vanilla';
import { printFollowedLogs } from '../../../source/commands/logs/follow.ts';
import { createLogMerger } from '../../../source/commands/logs/merger.ts';
import { createLogArchive } from '../../../source/domain/logs/archive.ts';
import { compileLogFilter } from '../../../source/domain/logs/filter.ts';
import type { LinkState } from '../../../source/jump/link.ts';
import { createLogStore } from '../../../source/state/logs/log-tail.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';

const everything = compileLogFilter({ include: [], exclude: [], level: 0 }, null);

it('reports an unreachable endpoint, with a hint', async () => {
  const accessFailure = {
    kind: 'refused',
    message: 'endpoint a not reachable',
    hint: 'check the endpoint',
  } as const;
  const store = createStore(() => clusterOf(homelabNodes, { accessFailure, answeredAt: {} }));
  const logTail = { show: () => {} } as unknown as Parameters<typeof printFollowedLogs>[0]['engine']['logTail'];
  const notes: string[] = [];
  let rounds = 0;
  await printFollowedLogs({
    engine: { store, logTail, log: createLogStore(), archive: createLogArchive(1_000_000) },
    sources: [],
    merger: createLogMerger({ test: everything, since: null, until: null, tail: null }),
    printer: { notes: 0, print: async () => ++rounds < 2 },
    nodeNames: (address) => address,
    note: (text) => notes.push(text),
    signal: new AbortController().signal,
  });
  expect(notes).toEqual(['endpoint a not reachable', '→ check the endpoint']);
});

it('reports a lost jump host once and its return, and ends if it will not reconnect', async () => {
  const lost = (message: string, retryInSeconds: number | null): LinkState => ({
    kind: 'lost',
    failure: { kind: 'jump-host', message, hint: null },
    retryInSeconds,
  });
  const states: LinkState[] = [lost('cut', 2), lost('cut', 1), { kind: 'up', roundTripMs: 1 }];
  const store = createStore(() => clusterOf(homelabNodes));
  const logTail = { show: () => {} } as unknown as Parameters<typeof printFollowedLogs>[0]['engine']['logTail'];
  const notes: string[] = [];
  async function print(): Promise<boolean> {
    store.setState({ jump: { destination: 'h', state: states.shift() ?? lost('refused', null) } });
    return true;
  }
  const following = printFollowedLogs({
    engine: { store, logTail, log: createLogStore(), archive: createLogArchive(1_000_000) },
    sources: [],
    merger: createLogMerger({ test: everything, since: null, until: null, tail: null }),
    printer: { notes: 0, print },
    nodeNames: (address) => address,
    note: (text) => notes.push(text),
    signal: new AbortController().signal,
  });
  await expect(following).rejects.toThrow('refused');
  expect(notes).toEqual(['cut; reconnecting', 'reconnected to the jump host']);
});
