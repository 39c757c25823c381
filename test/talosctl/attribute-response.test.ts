import { describe, expect, it } from 'vitest';
import { splitResponseByNode } from '../../source/talosctl/attribute-response.ts';
import { resourceReader } from '../../source/talosctl/reading.ts';

describe('a `get` without output that cannot connect to the second of its nodes', () => {
  const nodes = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
  const reader = resourceReader('diagnostics', (resources) => resources, 'null-when-none');
  const stderr =
    'rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial tcp 10.0.0.2:50000: i/o timeout"\n';
  const response = { stdout: '', stderr, exitCode: 1, durationMs: 20_000, failure: null };
  const readThrough = (endpoint: string) => splitResponseByNode(response, nodes, endpoint, reader, 0).reading;

  it('has reached no node if that one is the endpoint', () => {
    const { values, endpointAnswered, endpointFailure } = readThrough('10.0.0.2');
    expect(values.size).toBe(0);
    expect(endpointAnswered).toBe(false);
    expect(endpointFailure).toMatchObject({ kind: 'timeout', certain: true });
  });

  it('has found nothing on the others if it is behind the endpoint', () => {
    expect([...readThrough('10.0.0.1').values.keys()]).toEqual(['10.0.0.1', '10.0.0.3']);
  });
});
