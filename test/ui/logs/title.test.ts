import { describe, expect, it } from 'vitest';
import type { Loaded } from '../../../source/domain/base/loaded.ts';
import { createServiceLogSource } from '../../../source/domain/logs/source.ts';
import type { FollowedLog } from '../../../source/state/logs/track.ts';
import { displayWidth } from '../../../source/text/width.ts';
import type { LogView } from '../../../source/ui/core/log-view.ts';
import {
  describeLogErrors,
  explainEmptyLog,
  explainMissingLog,
  formatLogTitle,
} from '../../../source/ui/logs/title.ts';
import { denied, homelabNode, silentMember } from '../../helpers/nodes.ts';
import { etcd, kubelet, numbered, readerLab, windowSize } from './lab.ts';

const names = (address: string): string => (address === '192.168.1.101' ? 'ryzen' : address);
const followed = (source = kubelet, status: FollowedLog['status'] = 'following', error: string | null = null) => ({
  source,
  status,
  error,
});

function titleOf(sources: readonly FollowedLog[], change: Partial<LogView> = {}, columns = 200, count = 50): string {
  const lab = readerLab({ memoryBytes: 100_000 });
  lab.add(numbered(1, count));
  const view = lab.view(change);
  const page = lab.reader.page(view, windowSize(10));
  return formatLogTitle({ version: 1, sources }, view, lab.reader, page, { nodeNames: names, columns });
}

describe('the log title', () => {
  it.each([
    [[followed()], {}, 'ryzen · kubelet log · following'],
    [[followed(kubelet, 'starting')], {}, 'ryzen · kubelet log · opening'],
    [[followed(kubelet, 'waiting', 'gone')], {}, 'ryzen · kubelet log · retrying'],
    [[followed(), followed(etcd)], {}, '2 logs: kubelet, etcd of ryzen · following'],
    [[followed(kubelet, 'starting'), followed(etcd, 'starting')], {}, '2 logs: kubelet, etcd of ryzen · opening'],
    [[followed(), followed(etcd, 'starting')], {}, '2 logs: kubelet, etcd of ryzen · following, opening etcd'],
    [[], {}, 'log'],
    [[followed()], { filter: '/[05]$/' }, 'ryzen · kubelet log · following · & /[05]$/: 10 lines'],
    [[followed()], { search: 'line 50' }, 'ryzen · kubelet log · following · / line 50: 1 line'],
    [[followed()], { level: 3 }, 'ryzen · kubelet log · following · & warning and worse: 0 lines'],
  ] as const)('for sources %j and view %j', (sources, change, title) => {
    expect(titleOf(sources, change)).toBe(title);
  });

  it('shows how many old lines were dropped', () => {
    expect(titleOf([followed()], {}, 200, 5000)).toMatch(/ · [0-9,]+ oldest dropped$/);
  });

  it('shows which of several logs are still opening or retrying', () => {
    const status = ['following', 'starting', 'starting', 'waiting'] as const;
    const some = status.map((one, index) => followed(createServiceLogSource(`10.0.0.${index}`, 'etcd'), one));
    expect(titleOf(some)).toMatch(/ · following, opening 2 of 4, retrying 10\.0\.0\.3$/);
  });

  it('truncates the log names first, and also a long search text', () => {
    const some = Array.from({ length: 4 }, (_, index) => followed(createServiceLogSource(`10.0.0.${index}`, 'etcd')));
    const title = titleOf(some, { search: 'line 5' }, 60);
    expect(title).toMatch(/^4 logs: etcd of .*… · following · \/ line 5: 2 lines$/);
    expect(displayWidth(title)).toBe(60);
    expect(titleOf([followed()], { search: 'x'.repeat(500) })).toMatch(/x{23}…: 0 lines$/);
  });

  it('cuts no more of a search text than it must', () => {
    const title = titleOf([followed()], { search: 'Startup probe already' }, 62);
    expect(title).toBe('ryzen · kubelet… · following · / Startup probe alrea…: 0 lines');
  });

  it('keeps the match counts visible on a narrow screen', () => {
    const title = titleOf([followed()], { filter: 'line -/no such words/', level: 2, search: 'line 5' }, 74);
    expect(title).toMatch(/ · \/ line 5: \d+ lines? · & line -\/…, info and worse: \d+ lines?$/);
  });
});

it('says that machined API requests are hidden, and which key shows them', () => {
  const machined = createServiceLogSource('192.168.1.101', 'machined');
  const lab = readerLab();
  lab.add(['2026/12/21 03:43:59 OK [/cosi.resource.State/List] 26.7ms stream Success (a=b)'], machined);
  const view = lab.view();
  const page = lab.reader.page(view, windowSize(10));
  const state = { version: 1, sources: [followed(machined)] };
  expect(formatLogTitle(state, view, lab.reader, page, { nodeNames: names, columns: 80 })).toBe(
    'ryzen · machined log · following · API requests hidden (o)',
  );
  expect(explainEmptyLog(state, null, lab.reader.hidesRequests(view))).toBe('Only API requests; o shows them.');
});

describe('describeLogErrors', () => {
  it.each([
    [[followed()], null],
    [[followed(kubelet, 'waiting', 'no response')], 'no response'],
    [[followed(), followed(etcd, 'waiting', 'no response')], 'ryzen etcd: no response'],
    [
      [followed(kubelet, 'waiting', 'gone'), followed(etcd, 'waiting', 'no response'), followed()],
      'ryzen kubelet: gone (and 1 more of 3 logs)',
    ],
  ] as const)('%j: %s', (sources, text) => {
    expect(describeLogErrors(sources, names)).toBe(text);
  });
});

it('says why there is no log to follow', () => {
  const withServices = (services: Loaded<never>) => homelabNode('intel', { services });
  expect(
    [undefined, silentMember('intel', 60_000), withServices(denied), withServices({ status: 'loading' })].map(
      explainMissingLog,
    ),
  ).toEqual([
    'No node is selected.',
    'intel is not responding, so it has no log to show. L lists other logs.',
    'The services of intel could not be read. L lists other logs.',
    'Waiting for the services of intel …',
  ]);
});

describe('explainEmptyLog', () => {
  it.each([
    [[followed(kubelet, 'starting')], null, 'Waiting for the first line …'],
    [[followed(kubelet, 'waiting', 'gone')], null, ''],
    [[followed()], null, 'The log is empty.'],
    [[followed()], { count: 0, progress: 1 }, 'No lines match the filter. Esc clears it.'],
    [[followed()], { count: 0, progress: 0.5 }, 'No matching lines so far …'],
  ] as const)('%j, %j: %s', (sources, passed, text) => {
    expect(explainEmptyLog({ version: 1, sources }, passed, false)).toBe(text);
  });
});
