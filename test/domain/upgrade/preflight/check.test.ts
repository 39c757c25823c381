import { expect, it } from 'vitest';
import { buildCheck, makeFinding, makeWarning } from '../../../../source/domain/preflight/finding.ts';
import type { UpgradeOverride } from '../../../../source/domain/preflight/plan.ts';
import { makeInput } from './homelab.ts';

const address = '192.168.1.101';

function statusWith(canOverride: boolean, ...overrides: readonly UpgradeOverride[]) {
  const findings = [
    makeFinding('blocked', 'it may not be', 'leave it', { address, key: canOverride ? 'platform' : undefined }),
  ];
  const { choices } = makeInput();
  const input = makeInput({ choices: { ...choices, overrides } });
  return buildCheck({ id: 'images', title: 'Images', passed: 'fine', findings }, input.choices.overrides).status;
}

it('turns a blocker into a warning if it is overridden for this check and node', () => {
  expect(statusWith(true, { check: 'images', address, key: 'platform' })).toBe('warning');
});

it('applies an override without a key, from an older journal, to the whole check', () => {
  expect(statusWith(true, { check: 'images', address })).toBe('warning');
});

it('skips an unneeded check, unless it has findings or is still loading', () => {
  const found = { id: 'space', title: 'Space', passed: 'room', isNeeded: false } as const;
  const input = makeInput();
  expect(buildCheck({ ...found, findings: [] }, input.choices.overrides)).toMatchObject({
    status: 'skipped',
    summary: 'no node to upgrade',
  });
  expect(buildCheck({ ...found, findings: [], skipped: 'nothing there' }, input.choices.overrides).summary).toBe(
    'nothing there',
  );
  expect(buildCheck({ ...found, findings: [makeWarning('full', 'full', null)] }, input.choices.overrides).status).toBe(
    'warning',
  );
  expect(
    buildCheck({ ...found, findings: [makeFinding('blocked', 'full', null)] }, input.choices.overrides).status,
  ).toBe('blocked');
  expect(buildCheck({ ...found, findings: [], reading: 'it' }, input.choices.overrides).status).toBe('reading');
});

it.each<[string, boolean, UpgradeOverride]>([
  ['for another check', true, { check: 'stages', address }],
  ['for another finding of the check', true, { check: 'images', address, key: 'extensions' }],
  ['for another node', true, { check: 'images', address: '192.168.1.102' }],
  ['for what cannot be overridden', false, { check: 'images', address }],
])('stays blocked with an override %s', (_, canOverride, override) => {
  expect(statusWith(canOverride, override)).toBe('blocked');
});
