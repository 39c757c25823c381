import { expect, it } from 'vitest';
import { splitResponseByNode } from '../../source/talosctl/attribute-response.ts';
import { toParsedOutput } from '../../source/talosctl/parsers.ts';

function read(reason: string) {
  const stderr = `error getting version: rpc error: code = PermissionDenied desc = ${reason}\n`;
  const response = { stdout: '', stderr, exitCode: 1, failure: null, durationMs: 1 };
  const reader = { fanOut: 'proxied', parse: () => toParsedOutput([]) } as const;
  return splitResponseByNode(response, ['10.0.0.1'], '10.0.0.9', reader, 0).reading;
}

it('blames an endpoint that is a worker, and not the role, so that the next endpoint is tried', () => {
  expect(read('no request forwarding').endpointFailure).toMatchObject({
    ...{ kind: 'endpoint', certain: true },
    hint: expect.stringContaining('control planes as endpoints'),
  });
  expect(read('not authorized').endpointFailure).toBeNull();
});
