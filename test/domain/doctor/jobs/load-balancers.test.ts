import { describe, expect, it } from 'vitest';
import { createCheck } from '../../../../source/domain/doctor/finding.ts';
import {
  type BalancedService,
  findLoadBalancerProblems,
  type MetalLb,
} from '../../../../source/domain/doctor/jobs/load-balancers.ts';
import type { PodWarning } from '../../../../source/domain/tabs/pods.ts';
import { ago } from '../../../helpers/doctor-findings.ts';
import { readAt } from '../../../helpers/nodes.ts';

const service = (name: string, more: Partial<BalancedService> = {}): BalancedService => ({
  ...{ name: `apps/${name}`, createdAt: ago(60), hasAddress: true, pool: 'lan', message: null },
  ...more,
});
const pending = (more: Partial<BalancedService> = {}) => service('web', { hasAddress: false, pool: null, ...more });

const find = (services: BalancedService[], metalLb: MetalLb | null = null, warnings: PodWarning[] = []) =>
  createCheck('', '', findLoadBalancerProblems({ services, metalLb }, warnings, readAt)).findings;

describe('a Service without an address', () => {
  it('gets five minutes, and is not judged without its age', () => {
    expect(find([pending({ createdAt: ago(4.9) }), pending({ createdAt: null }), service('dns')])).toEqual([]);
    expect(find([pending({ createdAt: ago(5) })])).toMatchObject([
      { text: 'no address for the LoadBalancer Service apps/web', since: ago(5) },
    ]);
  });

  it('lacks a load balancer if nothing shows that there is one', () => {
    expect(find([pending()])[0]?.next).toMatch(/^Talos has no load balancer/);
    expect(find([pending(), service('dns')])[0]?.next).toMatch(/^Check that a pool/);
  });

  it('is only a notice if nothing is there to serve it', () => {
    expect(find([pending()])[0]?.severity).toBe('notice');
    expect(find([pending(), service('dns')])[0]?.severity).toBe('warning');
    expect(find([pending({ message: 'no pool matches' })])[0]?.severity).toBe('warning');
  });

  it('needs none if it has external IPs, which do not show that there is a load balancer', () => {
    const external = pending({ name: 'apps/ingress', hasExternalIps: true });
    expect(find([external])).toEqual([]);
    expect(find([external, pending()])).toMatchObject([{ variant: 'apps/web', severity: 'notice' }]);
  });

  it('quotes its own events and conditions', () => {
    const event = (object: string, message: string) => ({ namespace: 'apps', object, reason: '', message, at: null });
    const warnings = [event('Service/web', 'no available IPs'), event('Service/dns', 'other')];
    expect(
      find([pending({ message: 'no pool matches' }), pending({ name: 'apps/shop' })], null, warnings),
    ).toMatchObject([
      {
        text: expect.stringContaining('Services apps/web, apps/shop'),
        next: expect.stringMatching(/^Check that a pool/),
        evidence: [{ text: 'no available IPs' }, { text: 'no pool matches' }],
      },
    ]);
  });
});

describe('an address from MetalLB', () => {
  const speakers = (...excluded: boolean[]) => excluded.map((isExcluded, at) => ({ node: `n${at}`, isExcluded }));
  const services = [service('web'), service('dns', { pool: 'dmz' }), service('cloud', { pool: null })];
  const textsOf = (metalLb: MetalLb) => find(services, metalLb).map(({ text }) => text);

  it('is not announced if every speaker skips its node', () => {
    expect(find(services, { speakers: speakers(true, true), silentPools: [] })).toMatchObject([
      {
        text: 'no node announces the address of apps/web, apps/dns: MetalLB skips all its nodes',
        evidence: [{ text: 'node.kubernetes.io/exclude-from-external-load-balancers on n0, n1' }],
      },
    ]);
    expect(textsOf({ speakers: speakers(true, false), silentPools: ['unused'] })).toEqual([]);
  });

  it('is not announced without an advertisement for its pool', () => {
    expect(textsOf({ speakers: speakers(false), silentPools: ['dmz'] })).toEqual([
      'no node announces the address of apps/dns: nothing advertises the pool dmz',
    ]);
  });

  it('may be announced by another program if there are no speakers', () => {
    expect(textsOf({ speakers: [], silentPools: ['dmz'] })).toEqual([]);
  });
});
