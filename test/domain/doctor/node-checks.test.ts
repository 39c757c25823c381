import { expect, it } from 'vitest';
import { findFullCheckTime, getBootPhase } from '../../../source/domain/doctor/node-checks.ts';
import { failingContact, homelabNode } from '../../helpers/nodes.ts';

const ryzen = homelabNode('ryzen');
const intelIn = (stage: 'booting' | 'running', bootMarker: string) =>
  homelabNode('intel', { machineStatus: { stage, ready: true, unmetConditions: [], bootMarker } });
const intel = intelIn('running', 'first');
const checksOf = (...nodes: (typeof ryzen)[]) =>
  new Map(nodes.map((node, index) => [node.address, { phase: getBootPhase(node), at: 9 - index, isSpared: false }]));

it('dates a full check by the node that was checked longest ago', () => {
  expect(findFullCheckTime([ryzen, intel], checksOf(ryzen, intel))).toBe(8);
});

it.each([
  ['has joined', checksOf(ryzen)],
  ['has rebooted', checksOf(ryzen, intelIn('running', 'earlier'))],
  ['was checked while it booted', checksOf(ryzen, intelIn('booting', 'first'))],
])('has no full check if a node %s', (_, checks) => {
  expect(findFullCheckTime([ryzen, intel], checks)).toBeNull();
});

it('does not wait for a node that is dead, or that never finishes its boot', () => {
  const stuck = intelIn('booting', 'first');
  expect(findFullCheckTime([ryzen, { ...intel, contact: failingContact(2) }], checksOf(ryzen))).toBe(9);
  expect(findFullCheckTime([ryzen, stuck], checksOf(ryzen, stuck))).toBe(8);
});
