import { expect } from 'vitest';
import { AppRecorder } from '../../source/domain/apps/recorder.ts';
import type { AppOwner, AppPod, ServiceSlice } from '../../source/domain/apps/types.ts';
import type { WorkloadKey } from '../../source/domain/kubernetes/workload.ts';

export const appKey = (name: string): WorkloadKey => `Deployment apps/${name}`;

/** A ready pod. "web-1" belongs to the Deployment "web". */
export const appPod = (name: string, node: string, more: Partial<AppPod> = {}): AppPod => ({
  ...{
    id: `apps/${name}`,
    uid: name,
    workload: appKey(name.replace(/-\d+$/, '')),
    node,
    phase: 'Running',
    image: 'app:1',
  },
  ...{ message: '', containers: [], warnings: [], createdAt: null, changedAt: 0, problem: null },
  ...{ started: 1, isLeaving: false, isInCrashLoop: false, restarts: 0, crash: null },
  ...more,
});

export const crashLoop = {
  problem: 'CrashLoopBackOff, exit code 1',
  isInCrashLoop: true,
  restarts: 7,
  crash: { at: 0, reason: 'exit code 1', container: 'main:7' },
};

/** A record with these pods. Its times are in seconds. */
export function openRecorder(...pods: readonly AppPod[]) {
  const recorder = new AppRecorder();
  for (const pod of pods) recorder.putPod(pod, 0);
  const at = (seconds: number) => recorder.settle(seconds * 1000);
  const find = (name: string) => recorder.listPods().find(({ uid }) => uid === name) ?? expect.unreachable();
  function change(seconds: number, name: string, more: Partial<AppPod>): void {
    recorder.putPod({ ...find(name), changedAt: seconds * 1000, ...more }, seconds * 1000);
    at(seconds);
  }
  at(0);
  return {
    recorder,
    at,
    change,
    app: (name: string, seconds: number) => at(seconds).get(appKey(name)),
    own: (name: string, more: Partial<AppOwner> = {}) =>
      recorder.setOwner(appKey(name), { id: appKey(name), wanted: 1, isRollingOut: false, problem: null, ...more }),
    /** It is ready again two seconds later. */
    stumble(seconds: number, name: string, isCrash = true): void {
      const restarts = find(name).restarts + Number(isCrash);
      const crash = { at: seconds * 1000, reason: 'exit code 1', container: `main:${restarts}` };
      change(seconds, name, { problem: 'not ready', ...(isCrash && { crash }) });
      change(seconds + 2, name, { problem: null, restarts });
    },
  };
}

/** The only slice of a Service, with these pods. */
export const serviceSlice = (name: string, ...pods: readonly AppPod[]): ServiceSlice => ({
  id: `apps/${name}-abcde`,
  service: `apps/${name}`,
  endpoints: pods.map(({ id, node, problem }) => ({ pod: id, node, isReady: problem === null })),
});

/** A record of workloads whose pods Pod Security refuses. */
export function recordRefused(...keys: readonly string[]) {
  const recorder = new AppRecorder();
  const problem = 'pods "x" is forbidden: violates PodSecurity "baseline:latest": hostPath volumes (volume "dev")';
  for (const id of keys) recorder.setOwner(id, { id, wanted: 1, isRollingOut: false, problem });
  return { status: 'ok', value: recorder.settle(0), at: 0 } as const;
}
