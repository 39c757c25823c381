import { expect, it } from 'vitest';
import { type EvictedPods, listInterruptions } from '../../../source/domain/forecast/interruptions.ts';
import { describeInterruptions } from '../../../source/domain/forecast/text.ts';
import { homelabForecast, workloadWith } from '../../helpers/interruptions.ts';

const down = 'down until intel is back: postgres (local volume), frigate (needs its GPU)';
const moved = 'restarts elsewhere: immich, jellyfin, grafana, paperless, vaultwarden';
const stopped = 'not evicted, stops with intel: debug (may be lost)';

it.each<[EvictedPods, string[]]>([
  ['all', ['lost: debug (no owner)', down, moved]],
  ['owned', [down, stopped, moved]],
  ['none', [down, `${stopped}, immich, jellyfin, grafana, paperless, vaultwarden`]],
])('names every outage of a step that evicts %s', (evicted, lines) => {
  expect(describeInterruptions(listInterruptions(homelabForecast, evicted), 'intel')).toEqual([
    ...lines,
    'keeps running: coredns',
  ]);
});

it('tells two workloads of one name apart', () => {
  const db = workloadWith('db', 'down');
  expect(describeInterruptions([db, { ...db, key: 'StatefulSet shop/db' }], 'intel')).toEqual([
    'down until intel is back: apps/db, shop/db',
  ]);
});
