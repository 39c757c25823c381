import { expect, it } from 'vitest';
import { isAppServed } from '../../../source/domain/apps/assess.ts';
import type { Application } from '../../../source/domain/apps/types.ts';
import { appPod, crashLoop } from '../../helpers/apps.ts';

const ready = appPod('web-1', 'intel');
const failing = appPod('web-2', 'ryzen', crashLoop);

it.each([
  ['one ready pod', { pods: [failing, ready] }, false, true],
  ['only failing pods', { pods: [failing] }, false, false],
  ['its only ready pod on a silent node', { pods: [ready] }, 'intel', false],
  ['a terminating pod that still serves', { pods: [ready], stillServingOn: ['m1mac'] }, 'intel', true],
  ['no wanted replica', { wanted: 0, pods: [] }, false, true],
] as const)('says whether an application with %s is served', (_, app, silentNode, expected) => {
  expect(isAppServed({ wanted: 1, ...app } as unknown as Application, silentNode)).toBe(expected);
});
