export const applicationNames = [
  'coredns',
  'web',
  'postgres',
  'valkey',
  'immich',
  'prometheus',
  'intel-gpu-plugin',
] as const;

/** Up to 1.12, Talos drains the node itself. From 1.13 on, talosctl does. */
export const versionsByStep = {
  'within 1.13': { old: 'v1.13.2', new: 'v1.13.3' },
  'from 1.12': { old: 'v1.12.12', new: 'v1.13.3' },
} as const;

/** The cluster of a story, and the part of it that the plan covers. */
export interface StoryCluster {
  readonly controlPlanes: 1 | 3;
  readonly workers: number;
  readonly applications: readonly (typeof applicationNames)[number][];
  readonly hasStorage: boolean;
  readonly hasGate: boolean;
  readonly slowPart: 'reboots' | 'installations' | 'API server' | null;
  readonly step: keyof typeof versionsByStep;
  readonly leftOut: readonly string[];
}

const controlPlaneNames = ['ryzen', 'intel', 'm1mac'];

export const listNodeNames = ({ controlPlanes, workers }: Pick<StoryCluster, 'controlPlanes' | 'workers'>) => [
  ...controlPlaneNames.slice(0, controlPlanes),
  ...Array.from({ length: workers }, (_, index) => `worker-00${index + 1}`),
];
