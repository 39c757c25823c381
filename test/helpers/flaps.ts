import type { MachineStatus, TalosService } from '../../source/domain/cluster/nodes/node.ts';
import { readAt } from './nodes.ts';

/** The message is that of a real, overloaded machine. */
export const timedOutService = (id: string, changedAt = readAt): TalosService => ({
  id,
  state: 'Running',
  health: 'Fail',
  message: 'Health check failed: rpc error: code = DeadlineExceeded desc = context deadline exceeded',
  changedAt,
});

export const crashedService = (id: string): TalosService => ({
  ...timedOutService(id),
  state: 'Waiting',
  message: `Error running Containerd(${id}), going to restart forever: task "${id}" failed: exit code 1`,
});

export const unmetStatus = (name: string, reason: string): MachineStatus => ({
  stage: 'running',
  ready: false,
  unmetConditions: [{ name, reason }],
  bootMarker: null,
});

export const timeoutFailure = { kind: 'timeout', message: 'no response within 10 s', hint: null } as const;
