import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { type AuditLine, listPastChanges } from '../../../../source/domain/cluster/history/history.ts';
import { listAvailableChoices } from '../../../../source/domain/run/choices/choices.ts';
import { describeStepCondition } from '../../../../source/domain/run/overview/condition-text.ts';
import { describeRunPhase } from '../../../../source/domain/run/overview/run-text.ts';
import { describeRunLeftovers } from '../../../../source/domain/run/preflight/leftovers.ts';
import type { RunEvent, RunPlan, RunPlanNode } from '../../../../source/domain/run/types.ts';
import { vanillaSchematicId } from '../../../../source/domain/talos/image-reference.ts';
import { buildTimelineEntries } from '../../../../source/domain/timeline/entries.ts';
import type { TimelineNote } from '../../../../source/domain/timeline/notes.ts';
import { renderNodeList } from '../../../helpers/node-list.ts';
import { replayRun } from '../../../helpers/replay-run.ts';

const folder = new URL('../../../fixtures/real-vm/', import.meta.url);
const linesOf = <T>(name: string): readonly T[] =>
  readFileSync(new URL(name, folder), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as T);

/** The run before the user chose anything. The recorded version did not read the default, so it can be added here. */
function replayed(name: string, defaultVersion?: string, planned: Partial<RunPlanNode> = {}) {
  const [head, ...entries] = linesOf<{ plan: RunPlan; event: RunEvent }>(name);
  if (!head) throw new Error(`${name} is empty`);
  // The last recorded observation lacks the schematic, which a change of extensions waits for.
  const image = planned.schematic && { schematic: vanillaSchematicId };
  const events = entries
    .map(({ event }) => event)
    .filter(({ type }) => type !== 'chosen')
    .map((event) =>
      event.type === 'observed' ? { ...event, observation: { ...event.observation, defaultVersion, ...image } } : event,
    );
  return replayRun({ ...head.plan, nodes: head.plan.nodes.map((node) => ({ ...node, ...planned })) }, events);
}

describe('a real upgrade that did not boot', () => {
  const journal = 'upgrade-did-not-boot.jsonl';

  it('offers a rollback and no retry while the broken version is the default', () => {
    const state = replayed(journal, 'v1.13.5');
    expect(describeStepCondition(state, 0).heading).toMatch(/^Back on v1.13.4 for this boot only/);
    expect(listAvailableChoices(state)).toEqual(['rollback', 'skip', 'abort']);
    expect(describeRunLeftovers(state).join()).toMatch(/starts v1.13.5 again.* fix rollback vm-2$/);
  });

  it('offers a rollback and no retry if the old image runs again after a change of extensions', () => {
    const edit = { toVersion: 'v1.13.4', schematic: 'ab'.repeat(32), extensions: ['zfs'] };
    const state = replayed(journal, 'Talos-v1.13.4~1.efi', edit);
    expect(state.nodes[0]?.condition).toBe('rolled back');
    expect(describeStepCondition(state, 0).heading).toMatch(/^Back on the old image for this boot only/);
    expect(listAvailableChoices(state)).toEqual(['rollback', 'skip', 'abort']);
    expect(listAvailableChoices(replayed(journal, 'v1.13.4', edit))).toEqual(['retry', 'skip', 'abort']);
  });

  it('says that Talos reverted only if the default boot entry shows it, and offers no rollback', () => {
    const returned = replayed(journal, 'v1.13.4');
    const unknown = replayed(journal);
    expect(describeStepCondition(returned, 0).heading).toContain('Talos returned');
    expect(describeStepCondition(unknown, 0).heading).not.toContain('Talos returned');
    for (const state of [returned, unknown]) expect(listAvailableChoices(state)).toEqual(['retry', 'skip', 'abort']);
  });
});

it('a recorded second rollback reports that the node went forward to the newer version', () => {
  const state = replayed('second-rollback.jsonl');
  expect(describeRunPhase(state)).toBe('complete: 1 node rolled back (vm-2 went forward to v1.13.4)');
  expect(renderNodeList(state)[0]).toContain('went forward to v1.13.4');
});

it('the recorded timeline lists every version change in order', () => {
  const notes = readdirSync(new URL('timeline', folder)).flatMap((name) => linesOf<TimelineNote>(`timeline/${name}`));
  const audit = linesOf<Omit<AuditLine, 'at'> & { at: string }>('audit.jsonl').map((line) => ({
    ...line,
    at: Date.parse(line.at),
  }));
  const changes = listPastChanges(audit, { clusterKey: 'e98634c3ca27bb8b', names: ['homelab'] });
  const entries = buildTimelineEntries({ notes, nodes: [], changes, now: Date.parse('2026-12-26T23:15:00Z') });
  expect(entries.filter(({ kind }) => kind === 'upgrade').map(({ text }) => text)).toEqual([
    'Talos v1.13.3 → v1.13.4, by you',
    'Talos v1.13.4 → v1.13.3, by you',
    'Talos v1.13.3 → v1.13.4, by you',
    'came back with v1.13.4 after its upgrade to v1.13.5',
  ]);
});
