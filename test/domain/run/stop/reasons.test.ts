import { expect, it } from 'vitest';
import type { Difference } from '../../../../source/domain/comparison/findings.ts';
import { eventSchema } from '../../../../source/domain/run/journal/event-schema.ts';
import {
  listReasonTexts,
  mergeReasons,
  toJudgeReasons,
  toReasons,
  toUnkeyedReasons,
} from '../../../../source/domain/run/stop/reasons.ts';

const keyed = (key: string, text: string) => toReasons('cluster', [{ key, node: null, text }]);

it('keeps the first of two reasons with one key, though its text has changed', () => {
  const merged = mergeReasons(keyed('quorum', 'etcd 2/3'), keyed('quorum', 'etcd 1/3'));
  expect(listReasonTexts(merged)).toEqual(['etcd 2/3']);
});

it('shows a sentence without a key once, and keeps the others', () => {
  const merged = mergeReasons(
    toUnkeyedReasons('node', ['not ready']),
    toUnkeyedReasons('node', ['not ready', 'cordoned']),
  );
  expect(listReasonTexts(merged)).toEqual(['not ready', 'cordoned']);
});

it('does not take the sentence of an older journal for a key', () => {
  expect(eventSchema.parse({ type: 'disturbed', reasons: ['quorum'] })).toEqual({
    type: 'disturbed',
    reasons: [{ key: null, node: null, text: 'quorum' }],
  });
});

it('makes one reason of the differences that share a cause', () => {
  const differ = (key: string, cause?: string) =>
    ({ key, node: 'intel', subject: { kind: 'hardware' }, text: `${key} is lost`, cause }) as unknown as Difference;
  const reasons = toJudgeReasons([differ('gpu', 'driver'), differ('render', 'driver'), differ('nic'), differ('disk')]);
  expect(reasons.map(({ key }) => key)).toEqual(['gpu intel', 'nic intel', 'disk intel']);
});
