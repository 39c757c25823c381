import type { DeployedMachine, DeployStep } from './next-step.ts';

export interface DeployPhase {
  readonly phase: 'install' | 'bootstrap' | 'join';
  readonly state: 'waiting' | 'running' | 'done';
}

/** A phase that is waiting for the user does not count as running. */
export function listDeployPhases(
  all: readonly DeployedMachine[],
  step: DeployStep,
  isAddition: boolean,
): readonly DeployPhase[] {
  const machines = all.filter(({ isLeftOut }) => !isLeftOut);
  const isInstalled = machines.length > 0 && machines.every(({ situation }) => situation === 'member');
  const isInstalling = machines.some(({ situation }) => situation === 'installing');
  const hasEtcd = isAddition || machines.some(({ etcd }) => etcd === 'running' || etcd === 'learner');
  const isStarting = step.kind === 'wait' && step.isEtcdStarting === true;
  const toState = (isDone: boolean, isRunning: boolean): DeployPhase['state'] => {
    if (isDone) return 'done';
    return isRunning ? 'running' : 'waiting';
  };
  return [
    { phase: 'install', state: toState(isInstalled, isInstalling) },
    ...(isAddition ? [] : [{ phase: 'bootstrap', state: toState(hasEtcd, isStarting) } as const]),
    {
      phase: 'join',
      state: toState(step.kind === 'finished', hasEtcd && isInstalled && step.kind === 'wait'),
    },
  ];
}
