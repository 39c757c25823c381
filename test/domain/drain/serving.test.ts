import { expect, it } from 'vitest';
import { findPortWait, type PortResponse } from '../../../source/domain/drain/serving.ts';

const port = (old: PortResponse, successor: PortResponse, number = 80) => ({ port: number, old, new: successor });

it.each([
  ['responds', 'responds'],
  ['fails', 'fails'],
  ['fails', 'responds'],
] as const)('lets an old pod go at once if it %s and the new one %s', (old, successor) => {
  expect(findPortWait([port(old, successor), port('unknown', 'unknown', 81)], 0)).toBeNull();
});

it.each([
  ['responds', 'refuses'],
  ['responds', 'fails'],
  ['fails', 'refuses'],
] as const)('keeps an old pod for 90 s if it %s and the new one %s', (old, successor) => {
  const ports = [port('responds', 'responds', 9090), port(old, successor)];
  expect([89_999, 90_000].map((ms) => findPortWait(ports, ms))).toEqual(['port 80 does not respond yet', null]);
});

it.each([
  ['it has no TCP port', []],
  ['a policy hides the new pod', [port('responds', 'unknown')]],
  ['a policy hides the old pod', [port('unknown', 'refuses')]],
  ['the old pod does not listen either', [port('refuses', 'refuses')]],
])('keeps an old pod for 15 s if %s', (_, ports) => {
  expect([14_999, 15_000].map((ms) => findPortWait(ports, ms))).toEqual(['no readiness probe', null]);
});
