import type { IdleComponent } from './node.ts';

/** The static pods beside the API server, with their field in machine.controlPlane and their document since Talos 1.14. */
export const controlPlaneComponents = {
  'kube-scheduler': { field: 'scheduler', kind: 'KubeSchedulerConfig' },
  'kube-controller-manager': { field: 'controllerManager', kind: 'KubeControllerManagerConfig' },
} as const;

export const componentNames = Object.keys(controlPlaneComponents) as readonly IdleComponent['name'][];
