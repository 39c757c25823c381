import { expect, it } from 'vitest';
import { withoutWorkerDetails } from '../../../source/state/doctor/part-requests.ts';
import type { TabsState } from '../../../source/state/tabs/tab-store.ts';
import { getPartKey } from '../../../source/talosctl/readings/table.ts';

const key = getPartKey({ part: 'kernelLog', args: [] });

it.each([
  ['ok', []],
  ['failed', [key]],
])("of a healthy worker's log whose read is %s, keeps %j", (status, kept) => {
  const { readings } = withoutWorkerDetails({ readings: { [key]: { loaded: { status } } } } as TabsState);
  expect(Object.keys(readings)).toEqual(kept);
});
