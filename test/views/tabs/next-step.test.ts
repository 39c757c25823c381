import { expect, it } from 'vitest';
import type { FailureKind } from '../../../source/domain/base/failure.ts';
import { getFailureAdvice } from '../../../source/views/format.ts';
import { failingContact, makeNode } from '../../helpers/nodes.ts';

const answering = makeNode('m1mac');
const silent = makeNode('m1mac', {}, { contact: failingContact(3) });
const failure = (kind: FailureKind, message = '') => ({ kind, message, hint: null });

it.each([
  ['no-route', '', answering, /port 50000/],
  ['timeout', '', silent, /port 50000/],
  ['name', 'lookup m1mac on 10.0.0.1:53: no such host', silent, /^The endpoint cannot resolve/],
  ['name', 'lookup cp.example.com: no such host', silent, /^This is an endpoint name/],
] as const)('gives advice for the failure %s %s', (kind, message, node, next) => {
  expect(getFailureAdvice(failure(kind, message), node)).toMatch(next);
});

it('gives no advice for a timeout on a responsive node, and prefers talosctl’s own hint', () => {
  expect(getFailureAdvice(failure('timeout'), answering)).toBeNull();
  expect(getFailureAdvice({ ...failure('timeout'), hint: 'wait' }, silent)).toBe('wait');
});
