import { describe, expect, it } from 'vitest';
import {
  type DeployedMachine,
  type DeployHistory,
  decideNextDeployStep,
  explainDeployState,
} from '../../../source/domain/deploy/next-step.ts';
import { listDeployPhases } from '../../../source/domain/deploy/phases.ts';

const now = 1_000_000;
const fresh: DeployHistory = { bootstrap: null, hasNewSecrets: true, isAddition: false, others: [] };

const machine = (hostname: string, change: Partial<DeployedMachine> = {}): DeployedMachine => ({
  address: hostname,
  hostname,
  role: 'controlplane',
  situation: 'member',
  isReady: false,
  etcd: 'waiting',
  isLeftOut: false,
  ...change,
});

describe('the next step', () => {
  it('configures the machines one by one, then bootstraps one control plane', () => {
    const waiting = machine('b', { situation: 'waiting', etcd: null });
    expect(decideNextDeployStep([machine('a'), waiting], fresh, now)).toEqual({ kind: 'configure', address: 'b' });
    const installing = machine('b', { situation: 'installing', etcd: null });
    expect(decideNextDeployStep([installing], fresh, now).kind).toBe('wait');
    expect(decideNextDeployStep([machine('a'), installing], fresh, now)).toEqual({
      kind: 'bootstrap',
      address: 'a',
      ...{ silent: [], alreadyBootstrapped: [] },
    });
  });

  it('bootstraps nothing while Talos says that a control plane already belongs to a cluster', () => {
    const step = decideNextDeployStep([machine('a'), machine('b', { etcd: 'starting' })], fresh, now);
    expect(step).toEqual({ kind: 'wait', text: 'Waiting until etcd runs on b' });
  });

  it('stops waiting for etcd 30 minutes after the configuration', () => {
    const machines = [machine('a', { etcd: null, configuredAt: now })];
    expect(decideNextDeployStep(machines, fresh, now + 30 * 60_000).kind).toBe('wait');
    expect(decideNextDeployStep(machines, fresh, now + 31 * 60_000)).toEqual({ kind: 'stuck', address: 'a' });
  });

  it('a failed installation needs attention, and does not hold up the bootstrap of another machine', () => {
    const failed = machine('b', { situation: 'install failed', etcd: 'waiting' });
    expect(decideNextDeployStep([machine('b', { situation: 'installing' })], fresh, now).kind).toBe('wait');
    expect(decideNextDeployStep([failed], fresh, now)).toEqual({ kind: 'stuck', address: 'b' });
    const step = decideNextDeployStep([machine('a'), failed], { ...fresh, hasNewSecrets: false }, now);
    expect(step).toMatchObject({ kind: 'bootstrap', address: 'a', silent: [] });
  });

  it('bootstraps a control plane whose etcd timed out, then reports the others as stuck', () => {
    const a = machine('a', { etcd: 'timed out' });
    const b = machine('b', { etcd: 'timed out' });
    expect(decideNextDeployStep([a, b], fresh, now)).toMatchObject({ kind: 'bootstrap', address: 'a', silent: [] });
    const reported = { ...fresh, bootstrap: { address: 'a', at: now } };
    expect(decideNextDeployStep([a, b], reported, now + 1000)).toMatchObject({ kind: 'wait', isEtcdStarting: true });
    const running = machine('a', { etcd: 'running' });
    expect(decideNextDeployStep([running, b], reported, now + 1000)).toEqual({ kind: 'stuck', address: 'b' });
    expect(decideNextDeployStep([b], { ...fresh, isAddition: true }, now)).toEqual({ kind: 'stuck', address: 'b' });
  });

  it('never bootstraps a second machine unless the user has left out the first', () => {
    const reported = { ...fresh, bootstrap: { address: 'a', at: now } };
    const later = now + 10 * 60_000;
    const silent = machine('a', { situation: 'late', etcd: null });
    expect(decideNextDeployStep([silent, machine('b')], reported, later)).toEqual({ kind: 'stuck', address: 'a' });
    const starting = machine('a', { etcd: null });
    expect(decideNextDeployStep([starting, machine('b')], reported, later)).toEqual({
      kind: 'wait',
      text: 'Waiting until a can start etcd',
    });
    expect(decideNextDeployStep([machine('b'), machine('a')], reported, later)).toMatchObject({ address: 'a' });
    expect(decideNextDeployStep([{ ...silent, isLeftOut: true }, machine('b')], reported, later)).toEqual({
      kind: 'bootstrap',
      address: 'b',
      ...{ silent: [], alreadyBootstrapped: ['a'] },
    });
    const both = { ...fresh, bootstrap: { address: 'b', at: now, earlier: ['a'] } };
    const away = [{ ...silent, isLeftOut: true }, machine('b'), machine('c')];
    expect(decideNextDeployStep(away, both, later)).toMatchObject({ address: 'b', alreadyBootstrapped: ['a'] });
    expect(decideNextDeployStep([starting, machine('b'), machine('c')], both, later).kind).toBe('wait');
  });

  it('retries the bootstrap only if etcd has not started within two minutes', () => {
    const reported = { ...fresh, bootstrap: { address: 'a', at: now - 60_000 } };
    expect(decideNextDeployStep([machine('a')], reported, now).kind).toBe('wait');
    expect(decideNextDeployStep([machine('a')], reported, now + 60_000).kind).toBe('bootstrap');
    expect(decideNextDeployStep([machine('a', { etcd: 'running' })], reported, now + 60_000).kind).toBe('wait');
  });

  it('never bootstraps while another machine runs etcd, or when joining a cluster', () => {
    const running = machine('b', { etcd: 'running', isReady: true });
    expect(decideNextDeployStep([machine('a'), running], fresh, now)).toEqual({ kind: 'wait', text: 'Waiting for a' });
    expect(decideNextDeployStep([machine('a')], { ...fresh, isAddition: true }, now).kind).toBe('wait');
  });

  it('names the control planes that may already run a cluster if the secrets are reused', () => {
    const silent = machine('b', { situation: 'silent', etcd: null });
    expect(decideNextDeployStep([machine('a'), silent], fresh, now)).toMatchObject({ kind: 'bootstrap', silent: [] });
    const installing = machine('c', { situation: 'installing', etcd: null });
    const older = { ...fresh, hasNewSecrets: false, others: ['d'] };
    expect(decideNextDeployStep([machine('a'), silent, installing], older, now)).toMatchObject({
      kind: 'bootstrap',
      silent: ['b', 'd'],
    });
  });

  it('reports a stuck machine, and finishes without it once it is left out', () => {
    const ready = machine('a', { etcd: 'running', isReady: true });
    const returned = machine('b', { situation: 'returned', etcd: null });
    expect(decideNextDeployStep([ready, returned], fresh, now)).toEqual({ kind: 'stuck', address: 'b' });
    expect(decideNextDeployStep([ready, { ...returned, isLeftOut: true }], fresh, now)).toEqual({ kind: 'finished' });
  });

  it('is "empty" if no control plane is left for a new cluster, or no machine left to add', () => {
    const leftOut = machine('a', { isLeftOut: true });
    const worker = machine('b', { role: 'worker', situation: 'waiting' });
    expect(decideNextDeployStep([leftOut, worker], fresh, now)).toEqual({ kind: 'empty' });
    const addition = { ...fresh, isAddition: true };
    expect(decideNextDeployStep([leftOut], addition, now)).toEqual({ kind: 'empty' });
    expect(decideNextDeployStep([leftOut, worker], addition, now)).toEqual({ kind: 'configure', address: 'b' });
  });

  it('is not finished before a new control plane votes in etcd', () => {
    const learner = machine('m1mac', { etcd: 'learner', isReady: true });
    const addition = { ...fresh, isAddition: true };
    expect(decideNextDeployStep([learner], addition, now)).toEqual({
      kind: 'wait',
      text: 'Waiting until m1mac can vote in etcd; this can take a few minutes',
    });
    expect(decideNextDeployStep([{ ...learner, etcd: 'running' }], addition, now)).toEqual({ kind: 'finished' });
  });
});

it.each<[Partial<DeployedMachine>, Partial<DeployHistory>, string]>([
  [{ situation: 'waiting', etcd: null }, {}, 'waiting waiting waiting'],
  [{ situation: 'installing', etcd: null }, {}, 'running waiting waiting'],
  [{ situation: 'returned', etcd: null }, {}, 'waiting waiting waiting'],
  [{}, {}, 'done waiting waiting'],
  [{}, { bootstrap: { address: 'a', at: now } }, 'done running waiting'],
  [{ etcd: 'running' }, {}, 'done done running'],
  [{ etcd: 'running', isReady: true }, {}, 'done done done'],
  [{}, { isAddition: true }, 'done running'],
])('the phases reflect the machine state %j and history %j', (change, done, states) => {
  const machines = [machine('a', change)];
  const history = { ...fresh, ...done };
  const phases = listDeployPhases(machines, decideNextDeployStep(machines, history, now), history.isAddition);
  expect(phases.map(({ state }) => state).join(' ')).toBe(states);
});

it('names the proxy if a machine does not respond, and only then', () => {
  const route = { kind: 'proxy', address: 'proxy.test:3128', setIn: 'HTTPS_PROXY' } as const;
  expect(explainDeployState('silent', route)).toContain('proxy.test:3128: check HTTPS_PROXY');
  expect(explainDeployState('foreign', route)).toBe(explainDeployState('foreign', undefined));
});
