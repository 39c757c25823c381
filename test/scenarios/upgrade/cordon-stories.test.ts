import { expect, it } from 'vitest';
import type { RecordedAction } from '../../../source/simulator/cluster/actions.ts';
import { getTruthAt } from '../../explore/cluster.ts';
import { cordonRules } from '../../explore/cordon.ts';
import { listReboots } from '../../explore/harm.ts';
import type { StoryRecord } from '../../explore/record.ts';
import type { Story } from '../../explore/story.ts';
import { applyRules } from '../../explore/verdicts.ts';
import { lasting, play } from './play-story.ts';

// Stories of the search about the cordon, and the proof that its rules can fail.

const onlyIntel: Partial<Story> = { applications: ['web', 'postgres'], leftOut: ['ryzen', 'm1mac'] };
const quitsInReboot: Partial<Story> = {
  ...onlyIntel,
  slowPart: 'reboots',
  whims: [{ does: 'quits', time: [1, 'reboot', 1] }],
};

const listBroken = (record: StoryRecord) => applyRules(cordonRules, record).violations.map(({ rule }) => rule);
const isUncordon = (action: RecordedAction): boolean => 'clear' in action && action.clear === 'cordoned';

/** The same story, had talos-tui uncordoned intel at these times. */
function withUncordons(record: StoryRecord, times: readonly number[]): StoryRecord {
  const actions = [
    ...record.actions.filter((action) => !isUncordon(action)),
    ...times.map((at): RecordedAction => ({ at, clear: 'cordoned', node: '192.168.1.102' })),
  ];
  const getTruth = (at: number) => getTruthAt(record.scenario, actions, at);
  const moments = record.moments.map((moment) => ({ ...moment, truth: getTruth(moment.at) }));
  const apiWrites = { ...record.apiWrites, uncordons: times.map((at) => ({ at, name: 'intel' })) };
  return { ...record, actions, getTruth, moments, apiWrites };
}

it.each(['loses its etcd member in a reboot', 'crashes its CNI with the new version'] as const)(
  'keeps the cordon of a node that %s, and a rule objects to lifting it',
  async (kind) => {
    const { record } = await play({ ...onlyIntel, user: 'aborts', faults: [lasting(kind, 'intel')] });
    expect(record.actions.filter(isUncordon)).toEqual([]);
    const { at = 0, running = 0 } = listReboots(record)[0] ?? {};
    for (const time of [at + 10, at + running + 30_000])
      expect(listBroken(withUncordons(record, [time]))).toEqual(['no unfit node is uncordoned unasked']);
  },
);

it('uncordons a fit node although another has died, and a rule objects to keeping the cordon', async () => {
  const { record } = await play({ faults: [lasting('dies', 'm1mac', [1, 'verification', 0])] });
  expect(applyRules(cordonRules, record).counts['no unfit node is uncordoned unasked']).toBe(1);
  expect(listBroken(withUncordons(record, []))).toEqual(['no fit node stays cordoned while talos-tui runs']);
});

it('uncordons a node that was skipped without a quorum, once Kubernetes is back', async () => {
  const { record, choices, report } = await play({
    leftOut: ['m1mac'],
    user: 'repairs',
    faults: [{ ...lasting('loses its quorum', '', [1, 'drain', 0]), node: null }],
    whims: [{ does: 'skip', time: [1, 'stop', 0] }],
  });
  expect(choices[0]).toBe('skip');
  expect(record.apiWrites.uncordons.map(({ name }) => name)).toEqual(['intel', 'ryzen']);
  expect(report).toMatch(/intel could not be uncordoned.*UTC: intel is uncordoned\n/s);
  expect(report).not.toContain('may still be cordoned');
});

it.each<[string, Partial<Story>]>([
  ['a quit', { output: 'screen' }],
  ['a hangup', { hangsUp: true }],
  ['a hangup in the installation', { hangsUp: true, whims: [{ does: 'quits', time: [1, 'installation', 1] }] }],
])('stays for the uncordon after %s', async (_name, story) => {
  const { record } = await play({ ...quitsInReboot, ...story });
  expect(listBroken(withUncordons(record, []))).toContain('a quit or a hangup stays for the uncordon');
});

it.each(['quits', 'abort'] as const)('leaves at another Ctrl+C after "%s", and prints the command', async (does) => {
  const { record } = await play({ ...quitsInReboot, whims: [{ does, time: [1, 'reboot', 1] }], patienceS: 2 });
  const moments = record.moments.map((moment) => ({ ...moment, page: { ...moment.page, lines: [] } }));
  expect(listBroken({ ...record, moments })).toEqual(['a quit that leaves a cordon prints the command that lifts it']);
});

it('lets a user who reconnects after a hangup resume, and uncordons once', async () => {
  const { record, transcript } = await play({ ...quitsInReboot, hangsUp: true, patienceS: 2 });
  expect(transcript).toContain('the user leaves at once');
  expect(record.apiWrites.uncordons).toHaveLength(1);
});

it.each(['quits', 'abort'] as const)('stops waiting for a node that stays away after "%s"', async (does) => {
  const { record, transcript } = await play({
    ...onlyIntel,
    user: 'aborts',
    faults: [lasting('stays away after a reboot', 'intel')],
    whims: [{ does, time: [1, 'reboot', 1] }],
  });
  expect(record.apiWrites.uncordons).toEqual([]);
  expect(transcript).toContain('kubectl uncordon intel');
});
