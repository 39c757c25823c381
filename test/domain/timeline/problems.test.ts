import { expect, it } from 'vitest';
import { buildTimelineEntries } from '../../../source/domain/timeline/entries.ts';
import type { TimelineNote } from '../../../source/domain/timeline/notes.ts';
import {
  buildBaselineNotes,
  type ProblemTrackingState,
  trackProblemPeriods,
} from '../../../source/domain/timeline/observe.ts';
import { selectProblems } from '../../../source/state/problems.ts';
import { selectEtcd, selectNodes } from '../../../source/state/selectors.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { iso } from '../../helpers/doctor-findings.ts';
import { homelabNode, readAt } from '../../helpers/nodes.ts';

/** The entries after one look every 30 s at a node that booted so many minutes ago. */
function entriesAfter(minutes: number, ...readiness: boolean[]): readonly string[] {
  const machineStatus = { stage: 'running', ready: true, unmetConditions: [], bootMarker: iso(minutes) };
  const notes: TimelineNote[] = [];
  let watching: ProblemTrackingState | null = null;
  for (const [index, ready] of readiness.entries()) {
    const ryzen = homelabNode('ryzen', {
      machineStatus,
      kubernetes: { name: 'ryzen', ready, cordoned: false },
    });
    const state = clusterOf([ryzen, ...homelabNodes.slice(1)]);
    const moment = {
      nodes: selectNodes(state.nodes),
      etcd: selectEtcd(state),
      members: null,
      problem: null,
      problems: selectProblems(state),
    };
    const next = trackProblemPeriods(watching, { ...moment, at: readAt + index * 30_000 });
    watching = next.watching;
    notes.push(...next.ended);
  }
  const entries = buildTimelineEntries({ notes, nodes: homelabNodes, changes: [], now: readAt + 120_000 });
  return entries.map(({ kind, nodes, text }) => `${kind} ${nodes[0]?.name}: ${text}`);
}

const entry = 'problem ryzen: not ready in Kubernetes for 30 s';

it('records a period in which a node was NotReady', () => {
  expect(entriesAfter(900, true, false, true)).toEqual([entry]);
});

it('ignores NotReady during boot, but not after the node was healthy', () => {
  expect(entriesAfter(1, false, false, true)).toEqual([]);
  expect(entriesAfter(1, true, false, true)).toEqual([entry]);
});

it('notes the etcd leader once, even if another one was noted before the clock was set back', () => {
  const state = clusterOf(homelabNodes);
  const moment = { nodes: homelabNodes, etcd: selectEtcd(state), members: null, problem: null, problems: [] };
  const machine = { id: null, name: 'other', address: '192.168.1.9' };
  const future: TimelineNote = { kind: 'leader', machine, at: readAt + 7_200_000 };
  const first = buildBaselineNotes({ ...moment, at: readAt }, [future]);
  const second = buildBaselineNotes({ ...moment, at: readAt + 1000 }, [future, ...first]);
  expect(second.find(({ kind }) => kind === 'leader')?.at).toBe(readAt);
});
