import { expect, it } from 'vitest';
import type { News } from '../../source/domain/incidents/news.ts';
import type { ClusterProblem } from '../../source/domain/problems/problems.ts';
import { describeMessage } from '../../source/views/news.ts';
import { problemOn } from '../helpers/problems.ts';

const silent = (name: string) => problemOn(name, 'not-responding', { severity: 'unhealthy', short: 'not responding' });
const intel = silent('intel');
const disk = problemOn('intel', 'disk-full', { short: '/var is full' });
const noQuorum = problemOn('', 'etcd-quorum', { subject: { kind: 'etcd' }, short: 'etcd has no quorum' });
const link = problemOn('', 'access', { subject: { kind: 'link' } });
const rack = Array.from({ length: 200 }, (_, index) => silent(`worker-${index}`));

const newsOf = (kind: News['kind'], ...problems: ClusterProblem[]): News[] =>
  problems.map((problem) => ({ kind, problem, at: 0, isUrgent: false, change: {} }));

it.each<[string, News[], ClusterProblem[], ClusterProblem[]?]>([
  ['intel is not responding.', newsOf('alarm', intel), [intel]],
  ['200 nodes are not responding.', newsOf('alarm', ...rack), rack],
  ['etcd has no quorum; intel is not responding.', newsOf('alarm', intel, noQuorum), [intel, noQuorum]],
  [
    'Update: intel is not responding, and db is down.',
    newsOf('update', { ...intel, takesDown: { apps: ['shop/db'], data: [] } }),
    [intel],
  ],
  [
    'intel is not responding. It is flapping; no more messages until that is steady.',
    newsOf('flapping', intel),
    [intel],
  ],
  ['intel is healthy again (was: not responding). No alarm is left.', newsOf('end', intel), []],
  ['This computer reaches the cluster again. Still open: intel is not responding.', newsOf('end', link), [intel]],
  ['intel has one problem less (was: not responding). Still open: intel: /var is full.', newsOf('end', intel), [disk]],
  [
    '199 nodes are healthy again. Still open: worker-0 is not responding.',
    newsOf('end', ...rack.slice(1)),
    rack.slice(0, 1),
  ],
  [
    'intel is healthy again (was: not responding). No all-clear yet for ryzen.',
    newsOf('end', intel),
    [],
    [silent('ryzen')],
  ],
  [
    'ryzen is not responding. intel is healthy again (was: not responding).',
    [...newsOf('end', intel), ...newsOf('alarm', silent('ryzen'))],
    [silent('ryzen')],
  ],
])('says: %s', (text, news, problems, open = problems) => {
  expect(describeMessage({ news, problems, open: open.map(({ subject }) => subject), isRetry: false })).toBe(text);
});

it('dates a fault whose alarm never arrived', () => {
  const at = Date.parse('2026-11-23T18:41:30Z');
  const news = newsOf('end', intel).map((end) => ({ ...end, at, missedSince: at - 600_000 }));
  expect(describeMessage({ news, problems: [], open: [], isRetry: false })).toBe(
    'intel is healthy again (was: not responding, from 18:31 to 18:41). No alarm is left.',
  );
});
