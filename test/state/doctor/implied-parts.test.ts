import { expect, it } from 'vitest';
import type { ReadResult } from '../../../source/domain/base/freshness.ts';
import { findImpliedResult } from '../../../source/state/doctor/implied-parts.ts';
import { withPartResult } from '../../../source/state/tabs/tab-store.ts';
import { getPartKey } from '../../../source/talosctl/readings/table.ts';

const address = '10.0.0.5';
const readAt = 1000;
const plain = { value: [{ name: 'eth0' }] };
const withKubeSpan = { value: [{ name: 'eth0' }, { name: 'kubespan' }] };
const failed = { problem: { kind: 'timeout', message: 'timed out', hint: null } } as const;

function findPeers(links: ReadResult<unknown>, wantedLinks: ReadResult<unknown>, since = readAt) {
  const key = (part: 'links' | 'wantedLinks'): string => getPartKey({ part, args: [] });
  const first = withPartResult({ address, readings: {} }, address, key('links'), links, readAt);
  const both = withPartResult(first, address, key('wantedLinks'), wantedLinks, readAt);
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
