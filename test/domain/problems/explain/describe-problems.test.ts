import { expect, it } from 'vitest';
import { completeFinding } from '../../../../source/domain/doctor/finding.ts';
import { describeProblems, listUnnamedDownApps } from '../../../../source/domain/problems/explain/describe-problems.ts';
import { problemOn } from '../../../helpers/problems.ts';

it('says a brief label once if several problems of a node have it', () => {
  const problems = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'].map((pod) => {
    const short = `${pod} is not running`;
    const finding = completeFinding({ name: 'static-pods', key: `static-pod:${pod}`, text: short, next: '' }, 'intel');
    return problemOn('intel', 'static-pods', { key: pod, short, finding });
  });
  expect(describeProblems(problems, 76).text).toBe('intel: static pod down');
});

it('says in plain words what the alarm NOSPACE means', () => {
  const finding = completeFinding(
    { name: 'etcd-alarm', key: 'etcd:alarm:NOSPACE', text: 'NOSPACE', next: '' },
    'intel',
  );
  const problems = [problemOn('intel', 'etcd-alarm', { finding })];
  expect(describeProblems(problems, 76).text).toBe('etcd is full on intel, so Kubernetes cannot write');
});

const failedOn = (name: string) => problemOn(name, 'service', { key: name, short: 'kubelet failed' });

it('lists the problems that it states, but none whose node it only counts', () => {
  expect(describeProblems(['intel', 'ryzen'].map(failedOn), 76)).toMatchObject({ statedKeys: ['intel', 'ryzen'] });
  expect(describeProblems(['intel', 'ryzen', 'm1mac'].map(failedOn), 76)).toMatchObject({ statedKeys: [] });
});

it.each([
  [['media/plex', 'media/tdarr'], []],
  [
    ['media/plex', 'media/tdarr', 'home/web'],
    ['plex', 'tdarr', 'web'],
  ],
])('of the applications %j that are down, leaves %j to the rows below', (apps, unnamed) => {
  const problems = [{ ...failedOn('intel'), takesDown: { apps, data: [] } }];
  expect(listUnnamedDownApps(problems, describeProblems(problems, 76))).toEqual(unnamed);
});
