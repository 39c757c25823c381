import { expect, it } from 'vitest';
import { createTalosClient } from '../../source/talosctl/client.ts';
import { answer, expectCalls, replayRunner } from '../helpers/fake-runner.ts';

const ryzen = '192.168.1.101';
const via = { endpoint: '127.0.0.1', timeoutMs: 1000 } as const;

it.each(['v1.13.3', 'v1.14.9', 'v1.15.0'])(
  'reads the derived resources of Talos %s, skipping unknown or denied types',
  async (version) => {
    const runner = replayRunner(`${version}/derived`);
    const types = ['kernelparamstatuses', 'kernelmodulestatuses', 'nodelabelspecs', 'hostnamestatuses'];
    const derived = await createTalosClient(runner).readDerived(types, ryzen, via);
    expect(runner.calls).toHaveLength(types.length);
    expect(derived).toBeInstanceOf(Map);
    const values = [...(derived as ReadonlyMap<string, string>)];
    expect(new Set(values.map(([key]) => key.split(' ')[0]))).toEqual(
      new Set(['kernelparamstatuses', 'hostnamestatuses', ...(version === 'v1.13.3' ? [] : ['kernelmodulestatuses'])]),
    );
    expect(values).toContainEqual(['kernelparamstatuses proc.sys.kernel.kptr_restrict: current', '2']);
    expect(values).toContainEqual(['hostnamestatuses hostname: hostname', 'ryzen']);
  },
);

it('stops at the first resource type for which the node is unreachable', async () => {
  const stderr = 'rpc error: code = Unavailable desc = dial tcp 192.168.1.101:50000: connect: no route to host';
  const runner = expectCalls([
    ['get staticpods -o json -n 192.168.1.101 -e 127.0.0.1', answer({ exitCode: 1, stderr })],
  ]);
  const derived = await createTalosClient(runner).readDerived(['staticpods', 'manifests'], ryzen, via);
  expect(derived).toEqual({ problem: expect.stringContaining('no route to host') });
  runner.verify();
});
