import { expect, it } from 'vitest';
import { buildRunPage } from '../../source/domain/run/page/page.ts';
import { toLivePageInput } from '../../source/state/run/live-facts.ts';
import { attendRun } from '../helpers/attended-run.ts';

async function openRun(fault: string) {
  const run = await attendRun('upgrade', ['intel', 'm1mac'], { faults: [`upgrade-${fault}`] });
  const readPage = () =>
    buildRunPage(toLivePageInput(run.progress() ?? expect.unreachable(), run.lab.state(), run.survey()), Date.now());
  function listSentences(pattern: RegExp): readonly string[] {
    const { answer, facts } = readPage();
    return [answer.text, ...facts.flatMap(({ items }) => items)].filter((text) => pattern.test(text));
  }
  return { ...run, readPage, listSentences };
}

it.each([
  ['other-dies:m1mac', /respond/, 'm1mac is not responding'],
  ['never-comes-back:intel', /respond|come back/, 'intel has not come back from its reboot'],
  ['etcd-lost:intel', /member/, 'intel is no longer an etcd member'],
  ['drain-blocked:intel', /not rebooted|still runs/, 'intel has installed v1.13.3, but has not rebooted'],
  ['rolls-back:intel', /runs v/, 'intel runs v1.13.1, not v1.13.3'],
  ['panics:intel', /runs v/, 'intel runs v1.13.1, not v1.13.3'],
  ['hangs:intel', /cordon|talosctl/, 'intel is back, but still cordoned'],
])('does not repeat the headline among the facts of a stop after %s', async (fault, pattern, clause) => {
  const run = await openRun(fault);
  await run.until(({ diagnosis }) => diagnosis !== undefined && diagnosis.status !== 'checking');
  expect(run.listSentences(pattern)).toEqual([`Stopped: ${clause}.`]);
});

it('names a failed bystander in one sentence while the step goes on', async () => {
  const run = await openRun('other-dies:m1mac');
  await run.until(({ pauseWanted }) => Boolean(pauseWanted) && run.readPage().nodes[1]?.status === 'not responding');
  expect(run.listSentences(/m1mac/)).toEqual(['m1mac failed during intel’s turn.']);
});

it('calls a node "not upgraded" after its installation has failed', async () => {
  const run = await openRun('install-fails:intel');
  await run.stop();
  expect(run.readPage().nodes[0]?.status).toBe('not upgraded');
  await run.choose('abort');
  expect(run.readPage().nodes[0]?.status).toBe('not upgraded');
});

it('does not list an app as failing if it is listed as down', async () => {
  const run = await openRun('not-ready-after:intel');
  await run.until(({ diagnosis }) => diagnosis !== undefined && diagnosis.status !== 'checking');
  const listItems = (label: string) => run.readPage().facts.find((fact) => fact.label === label)?.items ?? [];
  expect(listItems('down')).not.toEqual([]);
  expect(listItems('failing').filter((name) => listItems('down').includes(name))).toEqual([]);
});
