import { expect, it } from 'vitest';
import { withoutWorkerDetails } from '../../../source/state/doctor/part-requests.ts';

it.each([
  ['ok', []],
  ['failed', ['kernelLog']],
])("of a healthy worker's log whose read is %s, keeps %j", (status, kept) => {
  const { readings } = withoutWorkerDetails({ readings: { kernelLog: { loaded: { status } } } });
  expect(Object.keys(readings)).toEqual(kept);
});
