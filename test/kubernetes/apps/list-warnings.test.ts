import { expect, it } from 'vitest';
import { completeFindings } from '../../../source/domain/doctor/finding.ts';
import { findStuckPodProblems } from '../../../source/domain/doctor/pods/stuck-pods.ts';
import { parseAppPod } from '../../../source/kubernetes/apps/app-objects.ts';
import { readWarningEvents } from '../../../source/kubernetes/apps/list-warnings.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { kubeconfigOf, openApiServer } from '../../helpers/api-server.ts';

const now = Date.parse('2026-12-21T12:00:00Z');

const pod = (name: string, state: object) => ({
  metadata: { namespace: 'media', name },
  status: {
    phase: 'Pending',
    conditions: [{ type: 'Ready', status: 'False', lastTransitionTime: '2026-12-21T05:00:00Z' }],
    containerStatuses: [{ name: 'web', state }],
  },
});

const items: Readonly<Record<string, readonly object[]>> = {
  '/api/v1/pods': [
    pod('web-1', { waiting: { reason: 'ImagePullBackOff', message: 'Back-off pulling image "web:nope"' } }),
    pod('web-2', { waiting: { reason: 'ContainerCreating' } }),
    { metadata: { namespace: 'media', name: 'web-3' }, status: { phase: 'Pending' } },
  ],
  '/api/v1/events': [
    {
      involvedObject: { kind: 'DaemonSet', namespace: 'storage', name: 'csi' },
      reason: 'FailedCreate',
      message: 'pods "csi-x" is forbidden: violates PodSecurity "baseline:latest"',
      firstTimestamp: '2026-12-21T11:00:00Z',
      lastTimestamp: '2026-12-21T11:55:00Z',
    },
    { involvedObject: { kind: 'Node', name: 'ryzen' }, type: 'Normal', reason: 'NodeNotReady' },
  ],
};

it('reports pods still waiting for an image after their events have expired', async () => {
  const { port } = await openApiServer((request, response) => {
    const { pathname } = new URL(request.url ?? '', 'https://localhost');
    response.end(JSON.stringify({ items: items[pathname] ?? [] }));
  });
  const kubeconfig = kubeconfigOf({ server: `https://127.0.0.1:${port}` });
  const limits = { signal: new AbortController().signal, timeoutMs: 10_000 };
  const value = [
    ...(await readWarningEvents(toAccess(kubeconfig, limits))),
    ...(items['/api/v1/pods'] ?? []).flatMap((one) => parseAppPod(one)?.warnings ?? []),
  ];
  expect(value[0]).toMatchObject({ object: 'DaemonSet/csi', at: Date.parse('2026-12-21T11:00:00Z') });
  expect(completeFindings(findStuckPodProblems(value, new Set(), now))).toMatchObject([
    {
      evidence: [{ text: expect.stringContaining('Back-off pulling image') }, {}],
      since: Date.parse('2026-12-21T05:00:00Z'),
    },
  ]);
  expect(value.map(({ reason }) => reason)).not.toContain('NodeNotReady');
  // Thousands run in a large cluster.
});
