import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { describeUnfinishedRun, findLatestRun, findRun } from '../../../source/state/run/find-run.ts';
import { createJournal } from '../../../source/state/run/journal.ts';
import { listRecentJournals, readJournalOwner } from '../../../source/state/run/journal-owners.ts';
import { createOpenJournalLister } from '../../../source/state/run/open-runs.ts';
import { homelabPlan } from '../../helpers/runs.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'talos-tui-journals-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

function begin(cluster: string, second: number): string {
  const plan = { ...homelabPlan, clusterId: `id of ${cluster}`, clusterName: cluster };
  const journal = createJournal(folder, plan, Date.UTC(2027, 0, 1) + second * 1000);
  journal.close();
  return journal.path;
}

it('lists the newest journals of each cluster', () => {
  const files = ['prod', 'prod', 'prod', 'staging', 'staging', 'staging'].map(begin);
  expect(listRecentJournals(folder, 2)).toEqual([files[5], files[4], files[2], files[1]]);
});

it('finds an unfinished run behind sixty of another cluster', () => {
  const file = begin('prod', 0);
  for (let second = 1; second <= 60; second++) begin('staging', second);
  expect(findRun(folder, 'id of prod')).toMatchObject({ kind: 'run', file });
  expect(findLatestRun(folder, 'prod')?.plan.clusterId).toBe('id of prod');
  expect(describeUnfinishedRun(folder, 'prod', null)).not.toBeNull();
  expect(createOpenJournalLister(folder)().map((journal) => journal.file)).toContain(file);
  expect(findRun(folder, 'id of test')).toEqual({ kind: 'none' });
});

it('reads the owner from a long header, and none from a broken one', () => {
  const file = path.join(folder, 'run.jsonl');
  writeFileSync(file, '{"plan":');
  expect(readJournalOwner(file)).toBeNull();
  writeFileSync(file, `${JSON.stringify({ text: 'é'.repeat(50_000), plan: { clusterId: 'id' } })}\nbroken`);
  expect(readJournalOwner(file)).toEqual({ clusterId: 'id', clusterName: '' });
});
