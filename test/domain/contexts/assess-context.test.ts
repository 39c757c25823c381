import { describe, expect, it } from 'vitest';
import { assessContext } from '../../../source/domain/contexts/assess-context.ts';

const asked = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
const versions = new Map(asked.map((node) => [node, 'v1.13.1']));
const ready = new Map(asked.map((node) => [node, true]));

const without = <T>(map: ReadonlyMap<string, T>, node: string) => new Map([...map].filter(([name]) => name !== node));

describe('the short check of a cluster', () => {
  it('is healthy if every node responds and is ready', () => {
    expect(assessContext({ requestedNodes: asked, versions, ready })).toEqual({
      kind: 'checked',
      health: 'healthy',
      summary: '3 nodes ready',
      versions: ['v1.13.1'],
    });
  });

  it('is degraded and names the nodes that are not responding or not ready', () => {
    const check = assessContext({
      requestedNodes: asked,
      versions: without(versions, '10.0.0.3'),
      ready: new Map([
        ['10.0.0.1', true],
        ['10.0.0.2', false],
      ]),
    });
    expect(check).toMatchObject({
      health: 'degraded',
      summary: 'not responding: 10.0.0.3; not ready: 10.0.0.2',
    });
  });

  it('is unknown, not healthy, if readiness could not be read', () => {
    expect(assessContext({ requestedNodes: asked, versions, ready: new Map() })).toMatchObject({
      health: 'unknown',
      summary: 'readiness unknown: 10.0.0.1, 10.0.0.2, 10.0.0.3',
    });
  });

  it('is unknown if no node responded', () => {
    expect(assessContext({ requestedNodes: asked, versions: new Map(), ready: new Map() })).toEqual({
      kind: 'unknown',
      reason: 'no node responded',
    });
  });

  it('lists the oldest version first', () => {
    const mixed = new Map([...versions, ['10.0.0.1', 'v1.13.10'], ['10.0.0.2', 'v1.9.5']]);
    expect(assessContext({ requestedNodes: asked, versions: mixed, ready })).toMatchObject({
      versions: ['v1.9.5', 'v1.13.1', 'v1.13.10'],
    });
  });
});
