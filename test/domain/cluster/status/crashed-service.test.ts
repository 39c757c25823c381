import { expect, it } from 'vitest';
import type { TalosService } from '../../../../source/domain/cluster/nodes/node.ts';
import { hasServiceFailed } from '../../../../source/domain/cluster/nodes/service-state.ts';
import { describeServiceProblem } from '../../../../source/domain/cluster/status/health.ts';
import { getServiceFindingLink } from '../../../../source/domain/doctor/machine/services.ts';

const waiting = (message: string): TalosService => ({
  id: 'kubelet',
  state: 'Waiting',
  health: 'Fail',
  message,
  changedAt: 0,
});

// The words are those of internal/app/machined/pkg/system/runner of Talos.
it.each([
  'Error running Containerd(kubelet), going to restart forever: task "kubelet" failed: exit code 1',
  'Error running Containerd(kubelet), going to restart until it succeeds: task "kubelet" failed: exit code 1',
])('a service waiting to be restarted counts as failed and links to its log: %s', (message) => {
  expect(hasServiceFailed(waiting(message))).toBe(true);
  expect(describeServiceProblem(waiting(message))).toBe('kubelet failed: exit code 1');
  expect(getServiceFindingLink(waiting(message))).toEqual({ log: 'kubelet' });
});

it('a service that waits for another has not failed', () => {
  const service = waiting('Waiting for service "cri" to be "up"');
  expect(hasServiceFailed(service)).toBe(false);
  expect(getServiceFindingLink(service)).toEqual({ tab: 'services' });
});
