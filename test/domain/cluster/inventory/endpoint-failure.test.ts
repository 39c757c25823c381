import { describe, expect, it } from 'vitest';
import type { Failure } from '../../../../source/domain/base/failure.ts';
import {
  attributeNodeFailure,
  explainEndpointFailure,
  withJumpHostHint,
} from '../../../../source/domain/cluster/inventory/endpoint-failure.ts';
import type { NodeSource } from '../../../../source/domain/cluster/nodes/node.ts';

const refused: Failure = { kind: 'refused', message: 'connection refused', hint: null };
const untrusted: Failure = { kind: 'certificate', message: 'x509: unknown authority', hint: 'compare them' };

describe('when no endpoint can be used', () => {
  it.each([
    [refused, ['10.0.0.9'], 'endpoint 10.0.0.9 not reachable: connection refused', /^check the endpoint: /],
    [refused, ['a', 'b'], 'no endpoint reachable (2 tried): connection refused', /--endpoints ADDRESS/],
    [untrusted, ['a'], 'endpoint a not reachable: x509: unknown authority', /^compare them$/],
    [
      untrusted,
      ['https://10.0.0.3:6443'],
      'endpoint https://10.0.0.3:6443 is the Kubernetes API, not the Talos API: x509: unknown authority',
      /^set it to 10\.0\.0\.3, without a port/,
    ],
  ])('explains the failure %o of the endpoints %j', (failure, tried, message, hint) => {
    expect(explainEndpointFailure(failure, tried, [{ sources: ['talosconfig'] }])).toEqual({
      kind: failure.kind,
      message,
      hint: expect.stringMatching(hint),
    });
  });

  it('says that no nodes are set, since the endpoint may be a load balancer', () => {
    const { message, hint } = explainEndpointFailure(refused, ['10.0.0.9'], [{ sources: ['endpoint'] }]);
    expect(message).toBe('endpoint 10.0.0.9 not reachable, and no nodes are set: connection refused');
    expect(hint).toContain('set the nodes: --nodes ADDRESS');
  });

  it('suggests a jump host only if nothing has answered, not even with a refusal', () => {
    expect(withJumpHostHint({ kind: 'no-route', message: 'no route', hint: 'check it' }).hint).toMatch(/--jump/);
    expect(withJumpHostHint({ ...refused, hint: 'check it' }).hint).toBe('check it');
  });

  it('returns a failure unchanged if it is not specific to an endpoint', () => {
    const expired: Failure = { kind: 'certificate-expired', message: 'expired', hint: null };
    expect(explainEndpointFailure(expired, ['a', 'b'], [])).toBe(expired);
  });

  it.each<[string, NodeSource, boolean]>([
    ['10.0.0.1', 'talosconfig', true],
    ['10.0.0.9', 'endpoint', true],
    ['10.0.0.9', 'talosconfig', false],
  ])('blames the endpoint for the failure of node %s (source: %s): %s', (address, source, isUnknown) => {
    const accessFailure = explainEndpointFailure(refused, ['10.0.0.9'], [{ sources: [source] }]);
    const state = { accessFailure, endpoints: ['10.0.0.9:50000'] };
    const expected = isUnknown ? { ...accessFailure, kind: 'endpoint' } : refused;
    expect(attributeNodeFailure(state, { address, sources: [source] }, refused)).toEqual(expected);
    expect(attributeNodeFailure({ ...state, accessFailure: null }, { address, sources: [source] }, refused)).toBe(
      refused,
    );
  });
});
