import { describe, expect, it } from 'vitest';
import { formatClockTime } from '../../../../source/domain/base/clock-time.ts';
import { buildRunPage, formatFacts } from '../../../../source/domain/run/page/page.ts';
import type { RunPageInput } from '../../../../source/domain/run/page/types.ts';
import type { RunState } from '../../../../source/domain/run/types.ts';
import { afterFirstNode, causeOn, diagnosed, failingOn, stopAtGate } from '../overview-lab.ts';
import { newVersion } from '../run-lab.ts';

const at = Date.UTC(2026, 0, 1, 14, 3);
const time = formatClockTime(at);
const names = ['web', 'api', 'db'];
const toKeys = (some: readonly string[]) => some.map((name) => `Deployment apps/${name}`);
const differences = names.map((name) =>
  failingOn('m1mac', {
    key: name,
    subject: { kind: 'workload', app: `apps/${name}` },
    brief: `apps/${name} keeps crashing`,
    cause: 'on m1mac: OOMKilled',
    since: at,
  }),
);
const stopWith = (some = differences) => stopAtGate(afterFirstNode(), ...some).state();

function readPage(state: RunState, failing: readonly string[], more: Partial<RunPageInput> = {}): readonly string[] {
  const apps = { all: toKeys(names), down: [], notReady: toKeys(failing), withProblem: toKeys(failing) };
  const live = { apps, etcdSpare: null, risks: [], blocked: [] };
  const { answer, facts } = buildRunPage({ state, turns: [], reported: null, live, ...more }, at);
  return [answer.text, ...formatFacts(facts)];
}

const pastCause = `cause: at ${time}, 3 applications were not ready on m1mac: OOMKilled (apps/web, apps/api, apps/db)`;

describe('the recorded reason of a stop', () => {
  it('is in the past, with its time, once the applications have recovered', () => {
    const lines = readPage(diagnosed(stopWith()), []);
    expect(lines.slice(0, 3)).toEqual([
      `Stopped: 3 apps failed on m1mac since ${newVersion}.`,
      pastCause,
      'down: none of your apps',
    ]);
  });

  it('counts only the applications that still fail', () => {
    expect(readPage(diagnosed(stopWith()), ['web', 'db']).slice(0, 3)).toEqual([
      `Stopped: 2 apps fail on m1mac since ${newVersion}.`,
      'cause: the pods are not ready on m1mac: OOMKilled',
      'failing: web, db',
    ]);
  });

  it('stays if the live list cannot refute it', () => {
    const logged = differences.map((one) => ({ ...one, subject: { ...one.subject, kind: 'log' as const } }));
    expect(readPage(diagnosed(stopWith(logged)), [])).toContain('failing: web, api, db');
  });

  it.each(['quorum', 'silent pi'])('has its time once "%s" is over', (key) => {
    const reason = { key, origin: 'cluster', node: 'pi', text: 'a fault' } as const;
    const state = { ...stopWith(), comparison: undefined, reasons: [reason], disturbances: [reason] };
    const input = { reasonTimes: new Map([[key, at]]) };
    const recovered = diagnosed(state, { remedy: 'continue', status: 'ready' });
    expect(readPage(state, [], input)).toContain(`cause: as of ${time}: a fault`);
    expect(readPage(recovered, [], input)).toContain(`cause: as of ${time}: a fault`);
  });
});

it('ends a run with what had stopped it in the past, unless that lasts', () => {
  const run = afterFirstNode();
  run.choose('abort');
  const breakages = [{ text: '', at, differences }];
  expect(readPage(run.state(), [], { breakages })).toContain(pastCause);
  expect(readPage(run.state(), names, { breakages })[1]).toContain('3 applications are not ready');
});

it('labels a crash log as a log', () => {
  const state = diagnosed(stopWith(), { crash: { pod: 'apps/web-1', error: 'no socket' } });
  expect(readPage(state, names)).toContain('log: apps/web-1: no socket');
});

it('leaves out a row that repeats the headline', () => {
  const state = diagnosed(stopWith(), { cause: causeOn('m1mac', { kind: 'disk-full', text: 'the disk is full' }) });
  expect(readPage(state, names).filter((line) => line.includes('is full'))).toEqual([
    'Stopped: the disk is full on m1mac.',
  ]);
});
