import { describe, expect, it } from 'vitest';
import {
  type FindingObservation,
  isClusterProblem,
  mergeConfirmedFindings,
  type TrackedFindings,
  trackFindings,
} from '../../../source/domain/doctor/confirmation.ts';
import { isMachineFault } from '../../../source/domain/doctor/deciding-readings.ts';
import { completeFinding, type DoctorFinding, getFindingId } from '../../../source/domain/doctor/finding.ts';

const findingOf = (name: DoctorFinding['name'], more: Partial<DoctorFinding> = {}) =>
  completeFinding({ name, text: name, next: '', ...more }, 'intel');
const disk = findingOf('disk-full');
const kubelet = findingOf('service', { key: 'service:kubelet', severity: 'bad' });
const alone = (cause: DoctorFinding) => [{ cause, follows: [] }];
const withKubelet = { chains: [{ cause: disk, follows: [kubelet] }], reported: new Set([getFindingId(kubelet)]) };
const none: TrackedFindings = new Map();

const track = (before: TrackedFindings, now: number, seen: Partial<FindingObservation> = {}) =>
  trackFindings(before, { chains: alone(disk), reported: new Set(), isRead: () => true, now, ...seen });
const confirm = (tracked: TrackedFindings) =>
  new Map([...tracked].map(([id, entry]) => [id, { ...entry, dueAt: null }]));
const getDueTime = (tracked: TrackedFindings) => tracked.get(getFindingId(disk))?.dueAt;

describe('a finding of the round', () => {
  it('is read again ten seconds after it was first seen', () => {
    expect(getDueTime(track(track(none, 1000), 5000))).toBe(11_000);
  });

  it('is read again at once if it belongs to a reported problem', () => {
    expect(getDueTime(track(track(none, 1000), 2000, withKubelet))).toBe(2000);
  });

  it('needs a new confirmation if it outlasts the problem that it explained', () => {
    const explaining = confirm(track(none, 0, withKubelet));
    expect(getDueTime(track(explaining, 1000, withKubelet))).toBeNull();
    expect(getDueTime(track(explaining, 1000))).toBe(11_000);
  });

  it('stays confirmed from then on if the problem that it explained is back before that', () => {
    const back = track(track(confirm(track(none, 0, withKubelet)), 1000), 2000, withKubelet);
    expect([getDueTime(back), getDueTime(track(back, 3000))]).toEqual([null, null]);
  });

  it('stays confirmed while an effect comes and goes', () => {
    expect(getDueTime(track(track(confirm(track(none, 0)), 1000, withKubelet), 2000))).toBeNull();
  });

  it('is not over while its node is unread, unless it was never an alarm', () => {
    const unread = { chains: [], isRead: () => false };
    const missing = track(track(confirm(track(none, 0)), 1000, unread), 2000, unread);
    expect([...missing.values()]).toMatchObject([{ isUnread: true, dueAt: 1000 }]);
    expect(track(missing, 3000, { chains: [] })).toEqual(none);
    expect(track(track(none, 0), 1000, unread)).toEqual(none);
    expect(track(confirm(track(none, 0, withKubelet)), 1000, unread)).toEqual(none);
  });

  it('is no alarm for a Kubernetes endpoint that has never responded', () => {
    const refused = findingOf('api-down');
    expect(track(none, 0, { chains: alone(refused) })).toEqual(none);
    expect(track(none, 0, { chains: alone(refused), reported: new Set([getFindingId(refused)]) }).size).toBe(1);
  });
});

describe('a confirmed finding', () => {
  it('replaces the reported one, which knows less', () => {
    const detailed = { ...kubelet, text: 'kubelet: unknown flag' };
    expect(mergeConfirmedFindings(alone(kubelet), [detailed])).toEqual(alone(detailed));
  });

  it('never makes a reported problem milder', () => {
    expect(mergeConfirmedFindings(alone(kubelet), [{ ...kubelet, severity: 'notice' }])).toEqual(alone(kubelet));
  });

  it.each([findingOf('application'), findingOf('kernel', { severity: 'notice' })])(
    'adds no problem if it is a $severity about $name',
    (finding) => {
      expect(isClusterProblem(finding)).toBe(false);
      expect(mergeConfirmedFindings(alone(disk), [finding])).toEqual(alone(disk));
    },
  );
});

it('lets a reboot explain a lost virtual IP, but not a full disk', () => {
  expect(isClusterProblem(disk)).toBe(true);
  expect(isMachineFault(disk)).toBe(true);
  expect(isMachineFault(findingOf('virtual-ip'))).toBe(false);
});
