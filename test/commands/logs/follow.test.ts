import { expect, it } from 'vitest';
import { createStore } from 'zustand/vanilla';
import { printFollowedLogs } from '../../../source/commands/logs/follow.ts';
import { createLogMerger } from '../../../source/commands/logs/merger.ts';
import { createLogArchive } from '../../../source/domain/logs/archive.ts';
import { compileLogFilter } from '../../../source/domain/logs/filter.ts';
import { createLogStore } from '../../../source/state/logs/log-tail.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';

const everything = compileLogFilter({ include: [], exclude: [], level: 0 }, null);

it('says why nothing can be read where the endpoint is wrong, and what to do', async () => {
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
