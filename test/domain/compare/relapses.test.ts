import { expect, it } from 'vitest';
import type { AppPod } from '../../../source/domain/apps/types.ts';
import { findRelapses } from '../../../source/domain/compare/relapses.ts';
import { appKey, appPod, crashLoop, openLedger } from '../../helpers/apps.ts';

/** intel has booted at 900 s, and is back at 1000 s. */
function open(...more: readonly AppPod[]) {
  const lab = openLedger(appPod('agent-1', 'intel'), appPod('client-1', 'ryzen'), ...more);
  const judge = (seconds: number) =>
    findRelapses(
      { apps: lab.at(seconds), now: seconds * 1000, begunAt: 900_000, backAt: 1_000_000 },
      new Map([['intel', 'intel']]),
      () => true,
    );
  return { ...lab, judge };
}

it('waits after one crash for as long as a second would take, and then lets it pass', () => {
  const { stumble, judge } = open();
  stumble(1100, 'agent-1');
  expect([1110, 1250, 1400].map((at) => judge(at)[0]?.verdict)).toEqual(['settling', 'settling', 'fine']);
});

it.each([
  ['crashes twice', true, [1100, 1200], 'failed 2 times on intel: crashed with exit code 1'],
  ['is ready and unready in turns', false, [1100, 1105, 1110], 'became unready 3 times on intel'],
])('stops for a pod that %s, although it is ready now', (_, isCrash, times, text) => {
  const { stumble, judge } = open();
  for (const at of times) stumble(at, 'agent-1', isCrash);
  expect(judge(1210)).toMatchObject([{ verdict: 'worse', failsOn: ['intel'], text: `${appKey('agent')} ${text}` }]);
});

it('says what moved just before a client on another node began to fail', () => {
  const { stumble, judge } = open(appPod('broker-1', 'intel', { createdAt: 1_090_000 }));
  for (const at of [1100, 1200]) stumble(at, 'client-1');
  expect(judge(1210)[0]?.text).toMatch(/on ryzen: .*; just before, apps\/broker moved to intel$/);
});

it.each([
  ['crashed as often before', [500, 600, 700, 800, 1100, 1200]],
  ['stumbles right after the boot', [1005, 1025, 1035, 1045]],
])('lets a pod pass that %s', (_, times) => {
  const { stumble, judge } = open();
  for (const at of times) stumble(at, 'agent-1');
  expect(judge(1210)).toEqual([]);
});

it('stops for a pod that crashes far more often than before', () => {
  const { stumble, judge } = open(
    appPod('rare-1', 'intel', { restarts: 2, createdAt: -7_200_000, crash: crashLoop.crash }),
  );
  for (const at of [1100, 1150, 1200]) stumble(at, 'rare-1');
  expect(judge(1210)).toMatchObject([{ verdict: 'worse' }]);
});

it('lets a rollout pass', () => {
  const { stumble, judge, own } = open();
  own('agent', { isRollingOut: true });
  for (const at of [1100, 1200]) stumble(at, 'agent-1');
  expect(judge(1210)).toEqual([]);
});

it('lets a client fail while its database is being moved', () => {
  const { stumble, judge, own, change } = open(appPod('db-1', 'm1mac'));
  own('db');
  change(1090, 'db-1', { isLeaving: true });
  for (const at of [1100, 1200]) stumble(at, 'client-1');
  expect(judge(1210)).toEqual([]);
});

it('does not let two failing applications excuse each other', () => {
  const { stumble, judge } = open();
  for (const at of [1100, 1200]) for (const name of ['agent-1', 'client-1']) stumble(at, name);
  expect(judge(1210).map(({ verdict }) => verdict)).toEqual(['worse', 'worse']);
});

it('keeps waiting for an upgraded node whose agent crashed while other pods moved', () => {
  const { stumble, judge, own, change } = open(appPod('db-1', 'm1mac'));
  own('db');
  change(1090, 'db-1', { isLeaving: true });
  stumble(1100, 'agent-1');
  change(1110, 'db-1', { isLeaving: false });
  expect(judge(1190)).toMatchObject([{ verdict: 'settling' }]);
  stumble(1200, 'agent-1');
  expect(judge(1210)).toMatchObject([{ verdict: 'worse' }]);
});
