import { expect, it } from 'vitest';
import { faultNames } from '../../source/simulator/cluster/fault-catalogue.ts';
import { tasks } from './fault-kind.ts';
import { faultKinds, getFaultKind } from './faults.ts';
import { generateStory } from './generate.ts';
import { generateOtherStory, isOtherSeed, troubles } from './others/story.ts';
import { unusedFaultsByReason } from './rare-faults.ts';
import { listShorterStories, type Story } from './story.ts';
import { listNodeNames, versionsByStep } from './story-cluster.ts';

const stories = Array.from({ length: 1000 }, (_, seed) => generateStory(seed));

it('gives the same story for the same seed', () => {
  expect(generateStory(7)).toEqual(stories[7]);
});

it('reaches every task, every fault and every course', () => {
  const faults = stories.flatMap((one) => one.faults);
  expect(new Set(stories.map(({ task }) => task))).toEqual(new Set(tasks));
  expect(new Set(faults.map(({ kind }) => kind))).toEqual(new Set(Object.keys(faultKinds)));
  expect(new Set(faults.map(({ course }) => course)).size).toBe(3);
});

it('uses every practice fault, or says why not', () => {
  const used = stories
    .flatMap(({ faults }) => faults.map(getFaultKind))
    .flatMap(({ sets, leaves = [] }) => [...sets, ...leaves]);
  expect([...new Set(used), ...Object.values(unusedFaultsByReason).flat()].toSorted()).toEqual(faultNames.toSorted());
});

it('reaches every fault, and every trouble of an upgrade by somebody else, in 250 seeds', () => {
  const seeds = Array.from({ length: 250 }, (_, index) => 500 + index);
  const faults = seeds.flatMap((seed) => (isOtherSeed(seed) ? [] : (stories[seed]?.faults[0]?.kind ?? [])));
  const others = seeds.filter(isOtherSeed).map((seed) => generateOtherStory(seed).trouble);
  expect(new Set([...faults, ...others])).toEqual(new Set([null, ...Object.keys({ ...faultKinds, ...troubles })]));
});

it('plays most stories on 1.14 or later, and keeps the older versions', () => {
  const getShare = (fits: (story: Story) => unknown): number => stories.filter(fits).length / stories.length;
  expect(new Set(stories.map(({ step }) => step))).toEqual(new Set(Object.keys(versionsByStep)));
  expect(getShare(({ step }) => versionsByStep[step].new >= 'v1.14')).toBeGreaterThan(0.7);
  expect(getShare(({ hasDocuments }) => hasDocuments)).toBeGreaterThan(0.35);
  expect(getShare(({ lateNode }) => lateNode)).toBeGreaterThan(0.15);
  expect(getShare(({ talosctl }) => talosctl === '1.13.3')).toBeGreaterThan(0.1);
});

it('lets some computers sleep in the last check', () => {
  const sleeps = stories.flatMap(({ whims }) => whims.filter(({ does }) => does === 'sleeps'));
  expect(sleeps.map(({ time: [, stage] }) => stage)).toContain('last check');
});

it('puts a fault only on a node that exists and into a task that it fits, also in a shorter story', () => {
  const misfits = stories
    .flatMap((one) => [one, ...listShorterStories(one)])
    .flatMap((story) =>
      story.faults.filter(
        (fault) =>
          !getFaultKind(fault).tasks.includes(story.task) || ![null, ...listNodeNames(story)].includes(fault.node),
      ),
    );
  expect(misfits).toEqual([]);
});

it('shrinks every story to one without faults in a few steps', () => {
  for (const first of stories) {
    let story = first;
    for (let steps = 0; steps < 16; steps++) story = listShorterStories(story)[0] ?? story;
    expect([story.faults, listShorterStories(story)]).toEqual([[], []]);
  }
});
