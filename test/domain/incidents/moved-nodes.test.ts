import { expect, it } from 'vitest';
import { emptyIncidentRecord, listRecordedFaults, trackIncidents } from '../../../source/domain/incidents/incidents.ts';
import { followMovedNodes } from '../../../source/domain/incidents/moved-nodes.ts';
import { muteProblem, withMute } from '../../../source/domain/incidents/muting.ts';
import { problemOn } from '../../helpers/problems.ts';

const problem = problemOn('10.0.0.1', 'dns');
const seen = { at: 0, problems: [problem], explainAbsence: () => 'over' as const, outageDates: () => null };
const listing = (names: Record<string, string | null>, moved = {}) => ({
  names: new Map(Object.entries(names)),
  moved,
});
const muted = withMute(trackIncidents(emptyIncidentRecord, seen), { ...muteProblem(problem, true), at: 0 });
const record = followMovedNodes(muted, listing({ '10.0.0.1': 'intel' }));

it.each([
  ['its name is listed there', '10.0.0.12', listing({ '10.0.0.12': 'intel' })],
  ['two nodes have swapped addresses', '10.0.0.12', listing({ '10.0.0.1': 'ryzen', '10.0.0.12': 'intel' })],
  ['the view has seen it move', '10.0.0.12', listing({ '10.0.0.12': null }, { '10.0.0.1': '10.0.0.12' })],
  ['its old address is listed without a name', '10.0.0.1', listing({ '10.0.0.1': null, '10.0.0.12': 'intel' })],
  ['it was only renamed', '10.0.0.1', listing({ '10.0.0.1': 'nuc' }, { '10.0.0.1': '10.0.0.12' })],
  ['it is not listed', '10.0.0.1', listing({ '10.0.0.12': null })],
])('if %s, a node’s fault and mute are at %s', (_, address, nodes) => {
  const moved = followMovedNodes(record, nodes);
  expect(listRecordedFaults(moved)).toMatchObject([
    { id: '10.0.0.1 dns 0', key: `${address} dns`, subject: { address }, finding: { id: `dns ${address}` } },
  ]);
  expect(moved.incidents[0]?.subject).toMatchObject({ address });
  expect(moved.mutes).toMatchObject([{ key: `${address} dns`, faults: [{ key: `${address} dns` }] }]);
});

it('remembers a name only while its node has a fault or a mute', () => {
  expect(followMovedNodes({ ...record, incidents: [] }, listing({})).nodeNames).toEqual({ '10.0.0.1': 'intel' });
  expect(followMovedNodes({ ...record, incidents: [], mutes: [] }, listing({})).nodeNames).toEqual({});
});
