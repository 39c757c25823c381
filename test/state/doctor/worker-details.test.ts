import { expect, it } from 'vitest';
import { withoutWorkerReadings } from '../../../source/state/doctor/doctor-reader.ts';
import type { TabsState } from '../../../source/state/tabs/tab-store.ts';
import { getReadingKey } from '../../../source/talosctl/readings/table.ts';

const key = getReadingKey({ reading: 'kernelLog', args: [] });

it.each([
  ['ok', []],
  ['failed', [key]],
])("of a healthy worker's log whose read is %s, keeps %j", (status, kept) => {
  const { readings } = withoutWorkerReadings({ readings: { [key]: { loaded: { status } } } } as TabsState);
  expect(Object.keys(readings)).toEqual(kept);
});
