import { expect, it } from 'vitest';
import { makeFinding } from '../../source/domain/preflight/finding.ts';
import type { Check } from '../../source/domain/preflight/plan.ts';
import { findPlanProblems } from '../../source/views/plan-blockers.ts';
import { homelabNodes } from '../helpers/cluster.ts';
import { makeChoices } from '../helpers/plans.ts';
import { check, checksWith, planFor } from '../helpers/upgrade.ts';

const addresses = { ryzen: '192.168.1.101', intel: '192.168.1.102', m1mac: '192.168.1.103' };
const block = (name: keyof typeof addresses, text: string) =>
  makeFinding('blocked', `${name} ${text}`, 'fix it', { address: addresses[name] });
const summarize = (...checks: readonly Check[]) =>
  findPlanProblems({
    kind: 'talos',
    plan: planFor(homelabNodes, makeChoices(), checksWith(...checks)),
    duration: null,
  });
const listReasons = (...checks: readonly Check[]) => summarize(...checks).problems.map(({ reason }) => reason);

it('counts a dead node as one problem, and keeps the risk to quorum', () => {
  const { problems, quorumRisks } = summarize(
    check('nodes', [block('intel', 'is silent')]),
    check('etcd', [block('intel', 'has no etcd')]),
    check('quorum', [block('m1mac', 'is needed'), block('ryzen', 'is needed')]),
  );
  expect(problems).toEqual([{ reason: 'intel is silent', remedy: 'fix it', concerns: [addresses.intel] }]);
  expect(quorumRisks).toEqual(['m1mac is needed (likewise ryzen)']);
});

it('keeps the problems that a dead node does not explain', () => {
  const reasons = listReasons(
    check('nodes', [block('intel', 'is silent')]),
    check('etcd', [block('ryzen', 'has an alarm')]),
    check('space', [block('intel', 'is full')]),
  );
  expect(reasons).toEqual(['intel is silent', 'ryzen has an alarm', 'intel is full']);
});

it('keeps two problems of one node apart, although they share a remedy', () => {
  expect(listReasons(check('images', [block('intel', 'lacks a'), block('intel', 'lacks b')]))).toHaveLength(2);
});

it('states a budget once, although it holds several pods on several nodes', () => {
  const hold = (name: keyof typeof addresses, pod: string) => ({ ...block(name, pod), brief: `${name} is held` });
  const drain = check('drain', [hold('intel', 'web-1'), hold('intel', 'web-2'), hold('ryzen', 'web-3')]);
  expect(listReasons(drain)).toEqual(['intel is held (likewise ryzen)']);
});

it('shows only the cause if no node can be read', () => {
  const expired = check('nodes', [makeFinding('blocked', 'expired', 'renew it')]);
  expect(listReasons(expired, check('path', [makeFinding('blocked', 'no version', null)]))).toEqual(['expired']);
});

it('shows only the missing role, and not the images that it hides', () => {
  const role = check('access', [makeFinding('blocked', 'not an admin', 'use another talosconfig')]);
  expect(listReasons(role, check('images', [block('intel', 'has an unknown image')]))).toEqual(['not an admin']);
});
