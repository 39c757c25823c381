import { expect, it } from 'vitest';
import type { TabName } from '../../../source/views/sheet.ts';
import { sheetOf } from '../../helpers/tabs.tsx';

it.each<[TabName, string]>([
  ['processes', 'processes, by CPU'],
  ['containers', 'containers'],
  ['images', 'images of Kubernetes, largest first'],
  ['resources', 'resource types'],
  ['events', 'events, newest first'],
])('the %s summary shows no count before the data is loaded', (tab, summary) => {
  expect(sheetOf(tab, {}).summary).toBe(summary);
});
