import { expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import type { ImageChoice, PlanInput } from '../../../../source/domain/preflight/plan.ts';
import { failingContact, homelabNode } from '../../../helpers/nodes.ts';
import { imageWith, makeDraft, makeInput, said, surveyWith } from './homelab.ts';
import { runUpgradeCheck } from './run-check.ts';

/** The image of intel differs. */
function check(choice: Partial<ImageChoice>, rest: Partial<PlanInput> = {}) {
  const input = makeInput(rest);
  return runUpgradeCheck(
    'images',
    input,
    makeDraft(input, ({ address }) => (address === '192.168.1.102' ? { image: imageWith(choice) } : {})),
  );
}
const empty = '376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba';
/** The nodes' install image has a schematic. */
const omission = 'schematic b8e8fbbe1b52 from the machine configuration is not installed; the running one is kept';

it('passes if schematic and registry are unchanged, even with notes', () => {
  expect(check({ notes: ['factory.talos.dev is kept'] })).toMatchObject({
    status: 'passed',
    summary: '3 nodes: schematic and extensions are kept',
  });
});

it('blocks for each image problem, and marks those that can be overridden', () => {
  const refusals = [
    {
      reason: 'the image drops iscsi-tools',
      remedy: 'give another one',
      canOverride: true,
      key: 'extensions',
    },
    { reason: 'the image is of v1.12.11', remedy: 'give the one of v1.13.9', canOverride: false },
  ];
  expect(said(check({ refusals }))).toEqual([
    'blocked',
    'blocked (overridable): intel: the image drops iscsi-tools [192.168.1.102]',
    'blocked: intel: the image is of v1.12.11 [192.168.1.102]',
  ]);
});

it('applies an override only to its own node', () => {
  const refusals = [
    {
      reason: 'the image drops iscsi-tools',
      remedy: 'give another one',
      canOverride: true,
      key: 'extensions',
    },
  ];
  const { choices } = makeInput();
  const typed = (address: string) =>
    check({ refusals }, { choices: { ...choices, overrides: [{ check: 'images', address }] } });
  expect(typed('192.168.1.102').status).toBe('warning');
  expect(typed('192.168.1.101').status).toBe('blocked');
});

it.each<{ name: string; choice: Partial<ImageChoice>; expected: readonly string[] }>([
  {
    name: 'another schematic',
    choice: { schematicAfter: empty, notes: ['why'] },
    expected: ['its schematic changes: b8e8fbbe1b52 → 376567988ad3', 'why'],
  },
  {
    name: 'the empty schematic where there was none',
    choice: {
      how: 'empty schematic',
      schematicBefore: null,
      schematicAfter: empty,
      notes: ['the stock image ends'],
    },
    expected: [omission, 'its schematic changes: none → 376567988ad3', 'the stock image ends'],
  },
  {
    name: 'extensions that cannot be seen',
    choice: { how: 'given', extensionsAfter: 'unknown' },
    expected: ['unknown whether its extensions are kept: amd-ucode 20251125'],
  },
  {
    name: 'another registry',
    choice: { image: 'harbor.lan:8443/talos/installer:v1.13.9', notes: ['from harbor'] },
    expected: ['from harbor'],
  },
])('warns of $name', ({ choice, expected }) => {
  expect(said(check(choice))).toEqual([
    'warning',
    ...expected.map((words) => `warning: intel: ${words} [192.168.1.102]`),
  ]);
});

it('merges identical warnings for several nodes', () => {
  const input = makeInput();
  const image = imageWith({ schematicBefore: null, schematicAfter: empty });
  expect(
    said(
      runUpgradeCheck(
        'images',
        input,
        makeDraft(input, () => ({ image })),
      ),
    ),
  ).toEqual([
    'warning',
    `warning: ryzen, intel, m1mac: ${omission}`,
    'warning: ryzen, intel, m1mac: its schematic changes: none → 376567988ad3',
  ]);
});

it('blocks if no image can be determined', () => {
  expect(said(check({ image: null, how: 'none' }))).toEqual([
    'blocked',
    'blocked: intel: no image can be determined [192.168.1.102]',
  ]);
});

it('waits instead of blocking while the data that determines the image is loading', () => {
  const survey = surveyWith({ '192.168.1.102': { security: loadingState } });
  const refusals = [{ reason: 'secure boot is not known', remedy: 'wait', canOverride: false }];
  expect(check({ image: null, refusals }, { survey })).toMatchObject({
    status: 'reading',
    summary: 'reading the data that determines the image of intel',
    findings: [],
  });
});

it('warns instead of waiting for an unresponsive node', () => {
  const intel = homelabNode('intel', { extensions: loadingState }, { contact: failingContact(2) });
  const result = check({ image: null }, { nodes: [homelabNode('ryzen'), intel] });
  expect(result.status).toBe('warning');
  expect(result.summary).toContain('could not check the data that determines the image of intel');
});

it('is skipped if there is no image because Kubernetes must be upgraded first', () => {
  const input = makeInput();
  expect(
    runUpgradeCheck(
      'images',
      input,
      makeDraft(input, () => ({ image: null })),
    ),
  ).toMatchObject({
    status: 'skipped',
    summary: 'no node to upgrade',
  });
});

it('warns if the data that determines the image is outdated', () => {
  const error = { kind: 'timeout', message: 'timed out', hint: null } as const;
  const intel = homelabNode('intel', {
    extensions: { status: 'stale', value: { schematic: null, list: [] }, at: 0, error },
  });
  const nodes = [homelabNode('ryzen'), intel, homelabNode('m1mac')];
  expect(said(check({}, { nodes }))).toEqual([
    'warning',
    'warning: could not check again: the extensions of intel: timed out [192.168.1.102]',
  ]);
});
