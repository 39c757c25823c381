import { expect, it } from 'vitest';
import type { ReadResult } from '../../../source/domain/base/freshness.ts';
import { findImpliedResult } from '../../../source/state/doctor/implied-readings.ts';
import { withReadResult } from '../../../source/state/tabs/tab-store.ts';
import { getReadingKey } from '../../../source/talosctl/readings/table.ts';

const address = '10.0.0.5';
const readAt = 1000;
const plain = { value: [{ name: 'eth0' }] };
const withKubeSpan = { value: [{ name: 'eth0' }, { name: 'kubespan' }] };
const failed = { problem: { kind: 'timeout', message: 'timed out', hint: null } } as const;

function findPeers(links: ReadResult<unknown>, wantedLinks: ReadResult<unknown>, since = readAt) {
  const key = (reading: 'links' | 'wantedLinks'): string => getReadingKey({ reading, args: [] });
  const first = withReadResult({ address, readings: {} }, address, key('links'), links, readAt);
  const both = withReadResult(first, address, key('wantedLinks'), wantedLinks, readAt);
  return findImpliedResult('kubeSpanPeers', both, since);
}

it('knows that a node without the link of KubeSpan has no peers', () => {
  expect(findPeers(plain, plain)).toEqual({ value: [] });
});

it.each([
  ['the link exists', withKubeSpan, plain],
  ['the link is wanted but missing', plain, withKubeSpan],
  ['the links are unknown', failed, plain],
  ['the wanted links are unknown', plain, failed],
])('has the peers read if %s', (_, links, wantedLinks) => {
  expect(findPeers(links, wantedLinks)).toBeNull();
});

it('concludes nothing from the links of an earlier examination', () => {
  expect(findPeers(plain, plain, readAt + 1)).toBeNull();
});
