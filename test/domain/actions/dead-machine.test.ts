import { expect, it } from 'vitest';
import { findRunningMachineBlockers, hasHealthyMember } from '../../../source/domain/actions/dead-machine.ts';
import type { FailureKind } from '../../../source/domain/base/failure.ts';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import type { MachineEvidence } from '../../../source/domain/cluster/nodes/signs-of-life.ts';
import { failingContact, homelabNode } from '../../helpers/nodes.ts';
import { inputOf, intel, m1mac, silent } from './lab.ts';

const nodeWith = (changes: Partial<NodeRecord>) => ({ node: homelabNode('m1mac', {}, changes) });
const failingWith = (kind: FailureKind) =>
  nodeWith({ contact: { ...silent.contact, error: { kind, message: 'failed', hint: null } } });
const silentObject = { ready: false, isSilent: true } as const;
const answers = /a machine still answers at 192.168.1.103/;

it.each<[string, Partial<MachineEvidence>, RegExp | null, (RegExp | null)?]>([
  ['is silent', {}, null],
  ['is silent in every way', { withoutCredentials: 'silent', isEtcdHealthy: false, objects: [silentObject] }, null],
  ['is known only to Kubernetes', { node: null, objects: [silentObject] }, null],
  ['responds', nodeWith({}), /drain it instead/, /reset it/],
  ['demands a certificate directly', { withoutCredentials: 'configured' }, answers],
  ['refuses a direct connection', { withoutCredentials: 'refused' }, answers],
  ['runs another program on the port', { withoutCredentials: 'occupied' }, answers],
  ['refuses the endpoint', failingWith('refused'), /refuses connections/],
  ['denies the request', failingWith('permission'), answers],
  ['has an expired certificate', failingWith('certificate-expired'), answers],
  ['has other secrets', { ...failingWith('certificate'), withoutCredentials: 'configured' }, answers],
  [
    'has a wrong certificate, and cannot be probed',
    { ...failingWith('certificate'), withoutCredentials: 'silent' },
    answers,
  ],
  ['has a wrong certificate, and is still to be probed', failingWith('certificate'), answers, null],
  ['is found in maintenance mode', { ...failingWith('certificate'), withoutCredentials: 'answers' }, answers, null],
  ['is known to be in maintenance mode', nodeWith({ ...silent, isInMaintenance: true }), answers, null],
  [
    'has left its address to a new one',
    { withoutCredentials: 'answers', objects: [{ ready: true }] },
    answers,
    /Ready/,
  ],
  ['is still to be probed, but Ready', { ...failingWith('certificate'), objects: [{ ready: true }] }, answers, /Ready/],
  ['has a healthy member', { isEtcdHealthy: true }, /etcd still runs/],
  ['is Ready under one of its names', { objects: [silentObject, { ready: true }] }, /still Ready/],
  ['reports that it is not ready', { objects: [silentObject, { ready: false }] }, /still reports/],
  ['has missed one poll', nodeWith({ contact: failingContact(1) }), /still checking/],
  [
    'has missed one poll of a healthy member',
    { ...nodeWith({ contact: failingContact(1) }), isEtcdHealthy: true },
    /still checking/,
  ],
  ['has missed two polls', nodeWith({ contact: failingContact(2) }), null],
  ['this computer is cut off from', nodeWith({ contact: { ...silent.contact, isCutOff: true } }), /cannot reach/],
  ['no endpoint can be asked about', failingWith('endpoint'), /cannot reach/],
])('judges the taint and the removal of a machine that %s', (_, evidence, ofTaint, ofRemoval = ofTaint) => {
  const all = { ...nodeWith(silent), ...evidence };
  const matching = (reason: RegExp | null) => (reason ? [expect.stringMatching(reason)] : []);
  expect(findRunningMachineBlockers('m1mac', all, 'taint')).toEqual(matching(ofTaint));
  expect(findRunningMachineBlockers('m1mac', all, 'removal')).toEqual(matching(ofRemoval));
});

it('counts only the machine’s own member as its sign of life', () => {
  const { etcd } = inputOf();
  const members = etcd.members?.map((member) => ({ ...member, healthy: member.address === intel })) ?? null;
  expect([intel, m1mac].map((address) => hasHealthyMember({ ...etcd, members }, address))).toEqual([true, false]);
  expect(hasHealthyMember({ ...etcd, members: null }, intel)).toBe(false);
});
