import { expect, it } from 'vitest';
import { listNodeNames } from '../story-cluster.ts';
import { generateChangeStory } from './generate.ts';
import { listShorterChanges, listTargets } from './story.ts';

const stories = Array.from({ length: 300 }, (_, seed) => generateChangeStory(seed));

it('takes the tasks in turn', () => {
  expect(stories.slice(0, 4).map(({ task }) => task)).toEqual(['apply', 'reset', 'shutdown', 'apply']);
});

it('reaches every edit, every wipe and every flaw', () => {
  const changes = stories.map(({ change }) => change);
  expect(new Set(changes.flatMap(({ edits = [] }) => edits))).toEqual(
    new Set(['sysctl', 'boot setting', 'installation', 'password', 'address', 'new file', 'overwritten file']),
  );
  expect(new Set(changes.flatMap(({ reset }) => reset?.system ?? []))).toEqual(
    new Set(['everything', 'STATE and EPHEMERAL', 'EPHEMERAL', 'nothing']),
  );
  expect(new Set(changes.flatMap(({ flaw }) => flaw?.name ?? []))).toEqual(
    new Set(['node-down', 'shutdown-hangs', 'reset-fails', 'etcd-stays']),
  );
});

it('changes at least one node, and puts faults only on nodes that exist', () => {
  for (const story of stories) {
    expect(listTargets(story)).not.toEqual([]);
    for (const { node } of story.faults) expect([null, ...listNodeNames(story)]).toContain(node);
  }
});

it('shrinks every story to one without faults and whims', () => {
  for (const first of stories) {
    let story = first;
    for (let steps = 0; steps < 10; steps++) story = listShorterChanges(story)[0] ?? story;
    expect(story).toMatchObject({ faults: [], whims: [] });
    expect(listShorterChanges(story)).toEqual([]);
  }
});

it("gives 1.14's documents to no older node, and a mixed cluster a talosctl that knows them", () => {
  const mixed = stories.filter(({ talosVersions }) => talosVersions);
  const documented = mixed.filter(({ hasDocuments }) => hasDocuments);
  expect(new Set(documented.flatMap(({ talosVersions }) => talosVersions))).toEqual(new Set(['v1.14.9', 'v1.15.0']));
  expect(new Set(mixed.map(({ talosctl }) => talosctl))).toEqual(new Set(['1.14.9', '1.15.0']));
});
