import { expect, it } from 'vitest';
import { parseAppPod } from '../../../source/kubernetes/apps/app-objects.ts';

const probeOf = (container: object, spec: object = {}) =>
  parseAppPod({ metadata: { namespace: 'apps', name: 'web' }, spec: { ...spec, containers: [{}, container] } })?.probe;
const readiness = (httpGet: object) => ({ readinessProbe: { httpGet } });

it('takes the scheme, the named port and the path of a probe', () => {
  const ports = [{ containerPort: 80 }, { name: 'health', containerPort: 8443 }];
  const livenessProbe = { httpGet: { scheme: 'HTTPS', port: 'health', path: 'live?full=1' } };
  expect(probeOf({ ports, livenessProbe })).toEqual({ scheme: 'https', port: 8443, path: '/live?full=1' });
  expect(probeOf({ livenessProbe, ports, ...readiness({ port: 80 }) })).toEqual({
    scheme: 'http',
    port: 80,
    path: '/',
  });
});

it.each([
  ['a TCP probe', { readinessProbe: { tcpSocket: { port: 80 } } }, {}],
  ['a probe of another host', readiness({ port: 80, host: 'localhost' }), {}],
  ['a probe with headers, as Knative has', readiness({ port: 80, httpHeaders: [{ name: 'K-Network-Probe' }] }), {}],
  ['a port name that the container lacks', readiness({ port: 'health' }), {}],
  ["a pod in the host's network", readiness({ port: 80 }), { hostNetwork: true }],
  ['a path with hidden parent steps', readiness({ port: 80, path: '/..%2fstatus' }), {}],
])('has no use for %s', (_, container, spec) => {
  expect(probeOf(container, spec)).toBeUndefined();
});

it("keeps a path with parent steps inside the pod's proxy", () => {
  expect(probeOf(readiness({ port: 80, path: '/../../ready' }))?.path).toBe('/ready');
});
