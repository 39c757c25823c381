import { expect, it } from 'vitest';
import {
  type CheckedWipe,
  isWipeConfirmed,
  joinWipes,
  withoutConfirmedWipe,
} from '../../../source/domain/recovery/confirmed-wipes.ts';

const createWipe = (name: string, warnings = ['a run is unfinished']): CheckedWipe => ({
  address: `${name}.lan`,
  identity: `ID of ${name}`,
  args: ['reset', '--system-labels-to-wipe', 'ETCD'],
  change: { title: 'wipe', word: name, does: [`${name} is wiped`], commands: [`reset -n ${name}`], warnings },
});
const ryzen = createWipe('ryzen');
const intel = createWipe('intel');
const confirmed = { at: 0, wipes: [ryzen, intel] };

it('asks once, with every node, command and warning', () => {
  expect(joinWipes([ryzen, intel], 'homelab')).toEqual({
    title: 'wipe etcd on ryzen, intel',
    word: 'homelab',
    does: ['ryzen is wiped', 'intel is wiped'],
    commands: ['reset -n ryzen', 'reset -n intel'],
    warnings: ['a run is unfinished'],
  });
});

it('needs no second question for a wipe that is as it was shown, or has fewer warnings', () => {
  expect(isWipeConfirmed(confirmed, intel, 600_000)).toBe(true);
  expect(isWipeConfirmed(confirmed, createWipe('intel', []), 600_000)).toBe(true);
});

it.each([
  ['another node', createWipe('m1mac')],
  ['another machine at its address', { ...intel, identity: 'another ID' }],
  ['another partition', { ...intel, args: ['reset', '--system-labels-to-wipe', 'EPHEMERAL'] }],
  ['a new warning', createWipe('intel', ['intel: nothing of its data was saved'])],
])('asks again for %s', (_, wipe) => {
  expect(isWipeConfirmed(confirmed, wipe, 0)).toBe(false);
});

it('asks again after an hour, and for a second wipe of the same machine', () => {
  expect(isWipeConfirmed(confirmed, intel, 3_600_001)).toBe(false);
  const left = withoutConfirmedWipe(confirmed, ryzen.address);
  expect(isWipeConfirmed(left, ryzen, 0)).toBe(false);
  expect(isWipeConfirmed(left, intel, 0)).toBe(true);
});
