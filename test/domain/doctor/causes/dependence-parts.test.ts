import { describe, expect, it } from 'vitest';
import { minuteMs } from '../../../../source/domain/base/duration.ts';
import type { FindingName } from '../../../../source/domain/cluster/status/finding-kinds.ts';
import { markBystanders } from '../../../../source/domain/doctor/causes/bystanders.ts';
import { beganBefore, dependsOn, fitsInTime } from '../../../../source/domain/doctor/causes/dependence.ts';
import { completeFinding, type DoctorFinding } from '../../../../source/domain/doctor/finding.ts';
import { about } from '../../../helpers/doctor-findings.ts';

const finding = (name: FindingName, more: Partial<DoctorFinding> = {}): DoctorFinding =>
  completeFinding({ name, text: '', next: '', ...more }, 'a');

const bad = { severity: 'bad' } as const;
const waiting = (id: string, event?: string) =>
  finding('service', {
    ...about(`service:${id}`),
    ...(event && { evidence: ['', event].map((text) => ({ label: '', text })) }),
  });
const crashed = (id: string) => finding('service', { ...about(`service:${id}`), ...bad });

const parts = {
  'a waiting kubelet': waiting('kubelet'),
  'a waiting etcd': waiting('etcd'),
  'a waiting trustd': waiting('trustd'),
  'a service that waits for cri': waiting('ext-nut', 'Waiting for service "cri" to be "up"'),
  'a crashed kubelet': crashed('kubelet'),
  'a crashed etcd': crashed('etcd'),
  'a crashed trustd': crashed('trustd'),
  'a crashed cri': crashed('cri'),
  'a crashed extension': finding('extension', { ...about('service:ext-iscsid'), ...bad }),
  'an etcd that has not joined': finding('etcd-join'),
  'an etcd without a status': finding('unknown', { key: 'etcd:unknown' }),
  'a lost quorum': finding('etcd-quorum', { node: null, ...bad }),
  'a slow etcd': finding('etcd-slow', bad),
  'a missing bootstrap': finding('bootstrap'),
  'a missing etcd image': finding('image-pull', { ...about('image:etcd') }),
  'a clock that is not synchronised': finding('clock', { key: 'clock:sync' }),
  'a node that is not Ready': finding('kubernetes'),
  'a node under pressure': finding('node-condition', bad),
  'a node that goes down': finding('stuck'),
  'an unfinished boot': finding('stage'),
  'a failing Kubernetes controller': finding('controller', { ...about('controller:k8s.KubeletSpecController') }),
  'a failing network controller': finding('controller', { ...about('controller:network.AddressSpecController') }),
  'manifests that fail': finding('controller', { ...about('controller:k8s.ManifestApplyController') }),
  'missing static pods': finding('static-pods', bad),
  'a crashing API server': finding('static-pods', { hasFailed: true }),
  'failing pulls of pods': finding('image-pull', { node: null }),
  'damaged images': finding('image-damaged'),
  'a failing kube-proxy': finding('network-pod', { ...about('pod:kube-proxy') }),
  'a failing CNI pod': finding('network-pod', { ...about('pod:cilium') }),
  'a notice about the CNI': finding('cni', { severity: 'notice' }),
  'a mild problem of a node': finding('setting'),
  'a grave problem of a node': finding('setting', bad),
  'a grave problem of the cluster': finding('setting', { node: null, ...bad }),
  'an application': finding('application', { node: null }),
  'several pods': finding('pods', { node: null }),
  'the pods of one node': finding('pods'),
  'a pod with a damaged image': finding('pods', { node: null, damaged: 'image' }),
};
type Part = keyof typeof parts;

// Each row has a cause, what depends on it, and what does not.
const table: readonly (readonly [Part, readonly Part[], readonly Part[]])[] = [
  [
    'a failing Kubernetes controller',
    ['a waiting kubelet'],
    ['a crashed kubelet', 'a waiting etcd', 'an etcd that has not joined', 'an etcd without a status'],
  ],
  ['a failing network controller', ['a waiting kubelet', 'a waiting etcd'], ['a crashed etcd']],
  ['manifests that fail', ['a node that is not Ready', 'an unfinished boot'], ['a waiting kubelet']],
  [
    'a lost quorum',
    ['a waiting etcd', 'a waiting trustd', 'a crashed trustd', 'a crashing API server'],
    ['a crashed etcd', 'a waiting kubelet', 'an application'],
  ],
  ['a slow etcd', ['a crashed etcd'], ['a waiting kubelet', 'an application']],
  ['a missing bootstrap', ['a waiting etcd'], ['a waiting kubelet']],
  ['a missing etcd image', ['a missing bootstrap', 'a waiting kubelet', 'a crashing API server'], []],
  ['a clock that is not synchronised', ['a missing bootstrap'], []],
  ['a node that goes down', ['a waiting kubelet', 'a crashing API server'], ['a crashed kubelet']],
  [
    'failing pulls of pods',
    ['a node that is not Ready'],
    ['a waiting kubelet', 'an etcd that has not joined', 'a failing CNI pod'],
  ],
  [
    'a crashed cri',
    ['a service that waits for cri', 'an etcd that has not joined', 'an application'],
    ['a waiting kubelet', 'a missing bootstrap'],
  ],
  ['a crashed kubelet', ['a node that is not Ready'], ['a service that waits for cri', 'an etcd that has not joined']],
  ['a crashed extension', ['an unfinished boot'], ['a service that waits for cri', 'a node that is not Ready']],
  ['a node under pressure', [], ['a node that is not Ready', 'an application']],
  ['damaged images', ['a pod with a damaged image'], ['several pods']],
  ['a failing kube-proxy', ['a failing CNI pod'], ['a failing kube-proxy']],
  ['a failing CNI pod', ['an application', 'a node that is not Ready'], ['a failing kube-proxy', 'a failing CNI pod']],
  ['a node that is not Ready', ['an application', 'several pods'], ['the pods of one node']],
  ['a notice about the CNI', [], ['an application']],
  ['missing static pods', ['an unfinished boot'], ['an application']],
  ['a mild problem of a node', ['a waiting kubelet'], ['an application', 'several pods']],
  ['a grave problem of a node', ['an application'], []],
  ['a grave problem of the cluster', [], ['an application']],
];

it.each(table)('%s explains %j, but not %j', (cause, effects, others) => {
  expect([...effects, ...others].filter((one) => dependsOn(parts[one], parts[cause]))).toEqual(effects);
});

it('a finding that names the kinds of its cause accepts only those, and only on a node', () => {
  const effect = finding('taint', { causedBy: ['cni'] });
  const causes = [finding('cni'), finding('cni', { node: null }), finding('setting')];
  expect(causes.map((one) => dependsOn(effect, one))).toEqual([true, false, false]);
});

describe('in time', () => {
  const at = (minutes: number | null) => ({ since: minutes === null ? null : (1000 + minutes) * minuteMs });

  it.each([
    ['service', 0, 5, false],
    ['service', 0, 6, true],
    ['service', null, 6, false],
    ['service', 0, null, false],
    ['volume', 0, 6, false],
  ] as const)('a %s problem from minute %s began before a cause from minute %s: %s', (name, own, other, wanted) => {
    expect(beganBefore(finding(name, at(own)), finding('disk', at(other)))).toBe(wanted);
  });

  const killed = { evidenceLogs: [{ wasKilled: false }, { wasKilled: true }] } as unknown as Partial<DoctorFinding>;

  it.each([
    ['an incident explains what began within the hour', finding('service', at(59)), finding('hardware', at(0)), true],
    ['an incident explains nothing later', finding('service', at(60)), finding('hardware', at(0)), false],
    ['a grave incident does', finding('service', at(600)), finding('hardware', { ...at(0), ...bad }), true],
    ['a lasting fault does', finding('service', at(600)), finding('route', at(0)), true],
    ['a volume has no reliable time', finding('volume', at(600)), finding('hardware', at(0)), true],
    ['an unknown time fits', finding('service', at(null)), finding('hardware', at(0)), true],
    [
      'a kill explains earlier kills',
      finding('service', { ...at(0), ...killed }),
      finding('out-of-memory', at(90)),
      true,
    ],
    ['a kill explains no other earlier crash', finding('service', at(0)), finding('out-of-memory', at(90)), false],
    [
      'no other fault explains earlier kills',
      finding('service', { ...at(0), ...killed }),
      finding('route', at(90)),
      false,
    ],
    [
      'an old kill explains no new one',
      finding('service', { ...at(60), ...killed }),
      finding('out-of-memory', at(0)),
      false,
    ],
  ])('%s', (_, effect, cause, wanted) => {
    expect(fitsInTime(effect, cause)).toBe(wanted);
  });
});

it('what is over becomes a notice and explains nothing, while the rest stays as it is', () => {
  const lasting = finding('link', { ...bad, topic: { kind: 'link', name: 'eno1' } });
  expect(markBystanders([finding('hardware', { ...bad, isOver: true }), lasting], { diagnosedNodes: [] })).toEqual([
    finding('hardware', { severity: 'notice', isOver: true, isAlone: true }),
    lasting,
  ]);
});
