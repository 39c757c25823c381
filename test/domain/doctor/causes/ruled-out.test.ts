import { describe, expect, it } from 'vitest';
import { listRuledOut, listUnchecked } from '../../../../source/domain/doctor/causes/ruled-out.ts';
import type { DoctorCheck, DoctorFinding } from '../../../../source/domain/doctor/finding.ts';
import { type PodReach, podNetworkCheckName } from '../../../../source/domain/doctor/jobs/pod-network.ts';

const check = (area: string, more: object = {}) =>
  ({ name: area, area, node: 'a', state: 'read', findings: [], ...more }) as unknown as DoctorCheck;
const areas = ['network', 'network', 'disks', 'disks', 'memory', 'memory', 'services', 'services', 'kernel log'];
const allRead = areas.map((area) => check(area));
const problem = { name: 'disk-full', severity: 'bad' } as DoctorFinding;
const ruleOut = (checks: readonly DoctorCheck[], finding = problem, reach: PodReach = 'reachable') =>
  listRuledOut(finding, new Map([['a', 'intel']]), { checks, podReach: new Map([['a', reach]]) });

describe('a problem without a cause', () => {
  it('rules nothing out on a node that was not read, whatever the others show', () => {
    const hosts = new Map(Object.entries({ a: 'ryzen', b: 'intel', c: 'm1mac' }));
    const checks = [...allRead, ...areas.map((area) => check(area, { node: 'c' }))];
    expect(listRuledOut(problem, hosts, { checks, podReach: new Map() })).toEqual({
      fine: ['the network, disks, memory, services and kernel log of ryzen, m1mac'],
      notChecked: ['the network, disks, memory, services and kernel log of intel'],
    });
  });

  it('names the parts of its node that were read and are fine', () => {
    expect(ruleOut(allRead)).toEqual({
      fine: ['the network, disks, memory, services and kernel log of intel'],
      notChecked: [],
    });
  });

  it.each([
    ['it has no check', allRead.slice(2)],
    ['one of its checks has failed', allRead.with(0, check('network', { state: 'not read' }))],
    ['only another node was read', [check('network', { node: 'b' }), ...allRead.slice(2)]],
  ])('does not call a part fine if %s', (_, checks) => {
    expect(ruleOut(checks)).toEqual({
      fine: ['the disks, memory, services and kernel log of intel'],
      notChecked: ['the network of intel'],
    });
  });

  it('calls nothing fine if nothing was read', () => {
    expect(ruleOut([]).fine).toEqual([]);
  });

  it('leaves out a part that has a problem, but not one with only a notice', () => {
    const notice = { ...problem, severity: 'notice' };
    const withFindings = (...findings: object[]) => ruleOut(allRead.with(2, check('disks', { findings })));
    expect(withFindings(notice, problem)).toEqual({
      fine: ['the network, memory, services and kernel log of intel'],
      notChecked: [],
    });
    expect(withFindings(notice)).toEqual(ruleOut(allRead));
  });

  it.each<[PodReach, boolean, boolean]>([
    ['reachable', true, false],
    ['not tested', false, true],
    ['unreachable', false, false],
  ])('of an application, on a node that is %s, calls its traffic fine: %s, unchecked: %s', (reach, ...expected) => {
    const { fine, notChecked } = ruleOut(allRead, { ...problem, pods: ['apps/web'] }, reach);
    const traffic = 'traffic from other nodes to pods on intel';
    expect([fine.includes(traffic), notChecked.includes(traffic)]).toEqual(expected);
    expect([fine.length, notChecked[0]]).toEqual([expected[0] ? 2 : 1, 'the application’s own log']);
  });
});

it('"nothing is wrong" names the pod network only if that was not tested', () => {
  const network = (state: string) => check('', { name: podNetworkCheckName, state, summary: 'one node' });
  const always = listUnchecked([network('read'), check('disks', { state: 'not read' })]);
  expect(always).toHaveLength(2);
  expect(listUnchecked([network('not read')])).toEqual([...always, 'the pod network (one node)']);
});
