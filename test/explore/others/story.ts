import type { FaultName } from '../../../source/simulator/cluster/fault-catalogue.ts';
import type { OtherUpgrade } from '../../../source/simulator/other-upgrader/types.ts';
import { createDice } from '../generate.ts';
import { listNodeNames, type StoryCluster, versionsByStep } from '../story-cluster.ts';

export interface Trouble {
  /** The simulator's faults that make it happen on the story's node. */
  readonly sets: readonly FaultName[];
  /** It begins at this step of that node, or of the first if it hits a bystander. By default, it is there before. */
  readonly step?: OtherUpgrade['step'];
  /** Its node is the last, and still waits for its turn. */
  readonly hitsBystander?: true;
  /** Applications crash because of the version. */
  readonly isOfVersion?: true;
  /** It holds the upgrade, or ends it. */
  readonly holds?: true;
  /** What the doctor must name. */
  readonly subject: RegExp;
  /** Without tuppr, the cluster does not show it. */
  readonly needsTuppr?: true;
}

const tied = /jellyfin|postgres/;

export const troubles = {
  'crashes its application with the new version': {
    sets: ['upgrade-crashes-tied-app'],
    isOfVersion: true,
    subject: tied,
  },
  'crashes the pods that come to it': { sets: ['upgrade-crashes-apps'], isOfVersion: true, subject: /CrashLoop|crash/ },
  'has an application that failed before': { sets: ['tied-app-crashes'], subject: tied },
  'gets a broken update of its application': { sets: ['tied-app-updated'], step: 'install', subject: tied },
  'has a budget that blocks its drain': {
    sets: ['budget'],
    holds: true,
    subject: /budget default\/database-/,
    needsTuppr: true,
  },
  'has no space to install': { sets: ['upgrade-install-fails'], holds: true, subject: /Job/, needsTuppr: true },
  'does not boot the new version': { sets: ['upgrade-rolls-back'], holds: true, subject: /Job/, needsTuppr: true },
  'waits for a health check': { sets: ['tuppr-check-fails'], holds: true, subject: /health check/, needsTuppr: true },
  'stays away after its reboot': { sets: ['upgrade-never-comes-back'], holds: true, subject: /respond|reach|route/ },
  'loses its kubelet in its reboot': { sets: ['upgrade-not-ready-after'], holds: true, subject: /kubelet/ },
  'dies before its turn': { sets: ['node-down'], step: 'install', hitsBystander: true, subject: /respond|reach|route/ },
  'loses its kubelet before its turn': {
    ...{ sets: ['service-failed', 'not-ready'], step: 'drain', hitsBystander: true },
    subject: /kubelet/,
  },
  'loses its application before its turn': {
    ...{ sets: ['tied-app-crashes'], step: 'drain', hitsBystander: true },
    subject: tied,
  },
} as const satisfies Record<string, Trouble>;

type TroubleName = keyof typeof troubles;

/** An upgrade by somebody else, in which the user only looks. */
export interface OtherStory extends Pick<StoryCluster, 'controlPlanes' | 'workers' | 'talosctl' | 'hasDocuments'> {
  /** The default is within 1.13. */
  readonly step?: 'within 1.14';
  readonly by: OtherUpgrade['by'];
  readonly looks: 'all the time' | 'before and after' | 'only afterwards';
  readonly isSlow: boolean;
  /** The application that is tied to `node`: a Deployment or a StatefulSet. */
  readonly tied: 'jellyfin' | 'postgres';
  readonly node: string;
  readonly trouble: TroubleName | null;
}

export const getVersions = ({ step }: OtherStory) => versionsByStep[step ?? 'within 1.13'];

export const getTrouble = ({ trouble }: OtherStory): Trouble | null => trouble && troubles[trouble];

/** The nodes in the order of their upgrade. */
export const listTurns = (story: Pick<OtherStory, 'controlPlanes' | 'workers'>): readonly string[] =>
  listNodeNames(story).toSorted();

/** One seed in this many is such a story. */
const seedsPerStory = 7;

export const isOtherSeed = (seed: number): boolean => seed % seedsPerStory === 0;

/** These seeds take the troubles in turn. */
export function generateOtherStory(seed: number): OtherStory {
  const { below, pick } = createDice('somebody else', seed);
  const names = [
    null,
    ...(Object.keys(troubles) as TroubleName[]),
    null,
    'crashes its application with the new version' as const,
  ];
  const trouble = names[Math.floor(seed / seedsPerStory) % names.length] ?? null;
  const { needsTuppr, hitsBystander }: Partial<Trouble> = trouble ? troubles[trouble] : {};
  const controlPlanes = pick([1, 3, 3, 3] as const);
  const size = { controlPlanes, workers: controlPlanes === 1 ? 1 + below(2) : pick([0, 0, 1]) };
  const turns = listTurns(size);
  // No drain follows the last node's, so no pod comes to it.
  const candidates = trouble === 'crashes the pods that come to it' ? turns.slice(0, 1) : turns;
  return {
    ...size,
    by: needsTuppr ? 'tuppr' : pick(['tuppr', 'tuppr', 'talosctl'] as const),
    looks: pick(['all the time', 'all the time', 'before and after', 'only afterwards'] as const),
    isSlow: below(5) === 0,
    tied: pick(['jellyfin', 'jellyfin', 'postgres'] as const),
    node: hitsBystander ? String(turns.at(-1)) : pick(candidates),
    trouble,
    ...(below(4) > 0 && { step: 'within 1.14', talosctl: '1.14.9', hasDocuments: true }),
  };
}

export const describeOtherStory = (story: OtherStory): string =>
  [
    `${story.isSlow ? 'slow ' : ''}upgrade to ${getVersions(story).new} by ${story.by} of ${listTurns(story).join(', ')}`,
    `${story.tied} is tied to ${story.node}${story.trouble ? `, which ${story.trouble}` : ''}`,
    `the user looks ${story.looks}`,
  ].join('; ');
