import { homelabApplications } from '../../source/simulator/applications/homelab.ts';
import type { SimulatedApplication } from '../../source/simulator/applications/types.ts';

export const applicationNames = [
  'coredns',
  'web',
  'postgres',
  'valkey',
  'immich',
  'prometheus',
  'intel-gpu-plugin',
  'navidrome',
  'cert-manager',
  'mosquitto',
  'grafana',
] as const;

const shapesById: Readonly<Record<string, Partial<SimulatedApplication>>> = {
  'media/navidrome': { lacksProbe: true },
  'network/cert-manager': { strategy: 'stops first' },
  'home/mosquitto': { startsFirst: true },
  'monitoring/grafana': { startsFirst: false },
};

/** The homelab's, with the shapes that it lacks. */
export const storyApplications = homelabApplications.map((one) => ({ ...one, ...shapesById[one.id] }));

/** Each of these is in fewer stories than the others, because every pod costs time. */
export const isRareApplication = (name: string): boolean =>
  Object.keys(shapesById).some((id) => id.endsWith(`/${name}`));

/** Up to 1.12, Talos drains the node itself. From 1.13 on, talosctl does. */
export const versionsByStep = {
  'within 1.13': { old: 'v1.13.2', new: 'v1.13.3' },
  'from 1.12': { old: 'v1.12.12', new: 'v1.13.3' },
  'from 1.13': { old: 'v1.13.14', new: 'v1.14.9' },
  'within 1.14': { old: 'v1.14.8', new: 'v1.14.9' },
  'from 1.14': { old: 'v1.14.9', new: 'v1.15.0' },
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
  /** The default is 1.13.9, which can install without rebooting. */
  readonly talosctl?: '1.13.3' | '1.13.9' | '1.14.9' | '1.15.0';
  /** Each node's Talos, in the order of the nodes. It replaces the version that all would have. */
  readonly talosVersions?: readonly string[];
  /** The cluster was created with Talos 1.14, so its configurations have the new documents. */
  readonly hasDocuments?: boolean;
  /** This healthy node responds so late that talosctl 1.14 pads its rows on their own. */
  readonly lateNode?: string | null;
  /** config.json lists it in `upgrade.powercycleNodes`. */
  readonly powercycleNode?: string;
  readonly leftOut: readonly string[];
  /** Each of these nodes has a database whose budget never allows an eviction. The user overrides that in the plan. */
  readonly databaseNodes?: readonly string[];
}

const controlPlaneNames = ['ryzen', 'intel', 'm1mac'];

export const listNodeNames = ({ controlPlanes, workers }: Pick<StoryCluster, 'controlPlanes' | 'workers'>) => [
  ...controlPlaneNames.slice(0, controlPlanes),
  ...Array.from({ length: workers }, (_, index) => `worker-00${index + 1}`),
];
