import { expect, it } from 'vitest';
import { parsePodSpec } from '../../../source/kubernetes/apps/pod-spec.ts';
import { buildPodSpecPart } from '../../../source/views/share/pod-parts.ts';

/** It has no form that `hideSecrets` would know. */
const secret = 'opensesame';

const container = {
  name: 'web',
  image: 'nginx:1.29\u001b[2J',
  command: ['serve', secret],
  args: [secret],
  env: [{ name: 'MOTTO', value: secret }],
  lifecycle: { postStart: { exec: { command: [secret] } } },
  resources: { requests: { cpu: '100m' }, limits: { memory: '64Mi', 'nvidia.com/gpu': '1' } },
  startupProbe: { tcpSocket: { port: 'http' } },
  livenessProbe: { exec: { command: ['redis-cli', '-a', secret] }, periodSeconds: 10 },
  readinessProbe: {
    httpGet: { path: `/ready?who=${secret}`, port: 8080, httpHeaders: [{ name: 'X-Who', value: secret }] },
    timeoutSeconds: 1,
  },
  volumeMounts: ['host', 'data', 'vault', 'login'].map((name, at) => ({
    name,
    mountPath: `/${name}`,
    readOnly: at === 0,
  })),
};

const pod = {
  metadata: { name: 'web-1', annotations: { note: secret } },
  spec: {
    nodeSelector: { 'kubernetes.io/arch': 'amd64' },
    hostNetwork: true,
    runtimeClassName: 'nvidia',
    initContainers: [{ name: 'setup', image: 'busybox', args: [secret] }],
    containers: [container],
    volumes: [
      { name: 'host', hostPath: { path: '/etc/apt' } },
      { name: 'data', persistentVolumeClaim: { claimName: 'web-data' } },
      { name: 'vault', csi: { driver: 'secrets-store.csi.k8s.io', volumeAttributes: { phrase: secret } } },
      { name: 'login', flexVolume: { driver: 'cifs', options: { phrase: secret } } },
    ],
  },
};

it('keeps the images, resources, probes, mounts and node selector of a pod, and nothing that may be secret', () => {
  const spec = parsePodSpec(pod) ?? expect.unreachable();
  expect(JSON.stringify(spec)).not.toMatch(new RegExp(`${secret}|u001b`));
  expect(buildPodSpecPart({ id: 'apps/web-1', spec }).lines).toEqual([
    'node selector: kubernetes.io/arch=amd64',
    'in the host network',
    'runtime class: nvidia',
    'init container setup',
    '  image: busybox',
    'container web',
    expect.stringMatching(/^ {2}image: nginx:1\.29/),
    '  requests: cpu=100m',
    '  limits: memory=64Mi, nvidia.com/gpu=1',
    '  startup: tcpSocket port http',
    '  liveness: exec, periodSeconds 10',
    '  readiness: httpGet /ready port 8080, timeoutSeconds 1',
    '  mounts /host: hostPath /etc/apt, read-only',
    '  mounts /data: persistentVolumeClaim web-data',
    '  mounts /vault: csi secrets-store.csi.k8s.io',
    '  mounts /login: flexVolume',
  ]);
});

it('does not take another object for a pod without containers', () => {
  expect(parsePodSpec({ kind: 'Status' })).toBeNull();
});
