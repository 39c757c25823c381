import {
  type Conditions,
  type Guard,
  isRunning,
  type Placements,
  parseNamespacedName,
  restarted,
  takesPods,
  type Workload,
} from './workloads.ts';

/* Simulates CloudNativePG with local volumes. The switchover follows its `setPrimaryOnSchedulableNode`. */

/** The host indexes of the data/shop database's primary. They differ during a switchover or failover. */
export interface Primary {
  readonly current: number;
  readonly target: number;
}

interface Database extends Primary {
  readonly id: string;
  readonly hosts: readonly string[];
}

const buildShopDatabase = (primary: Primary, { hosts }: Conditions): Database => ({
  id: 'data/shop',
  hosts,
  ...primary,
});

function databases(primary: Primary, now: Conditions): readonly Database[] {
  const node = now.faults.find(({ name }) => name === 'single-database')?.node;
  return [
    buildShopDatabase(primary, now),
    ...(node ? [{ id: 'home/wiki', hosts: [node], current: 0, target: 0 }] : []),
  ];
}

const buildInstanceLabels = (id: string, role: 'primary' | 'replica') => ({
  'cnpg.io/cluster': parseNamespacedName(id).name,
  'cnpg.io/instanceRole': role,
});

const listInstancePods = ({ id, hosts, current }: Database): readonly Workload[] =>
  hosts.map((home, index) => ({
    id: `${id}-${index + 1}`,
    owner: 'Cluster',
    labels: { ...buildInstanceLabels(id, index === current ? 'primary' : 'replica'), 'cnpg.io/podRole': 'instance' },
    home,
    graceSeconds: 1800,
  }));

export const postgresPods = (primary: Primary, now: Conditions): readonly Workload[] =>
  databases(primary, now).flatMap(listInstancePods);

/** Advances by one tick. After a switchover, the old primary restarts as a replica. */
export function reconcilePrimary(
  primary: Primary,
  pods: Placements,
  now: Conditions,
): { readonly primary: Primary; readonly pods: Placements } {
  const { current, target } = primary;
  const instances = listInstancePods(buildShopDatabase(primary, now));
  const old = instances[current];
  if (!old) return { primary, pods };
  if (current !== target) return { primary: { current: target, target }, pods: restarted(pods, old) };
  const switchesOver = now.cordoned.includes(old.home) && instances.every((pod) => isRunning(pods, pod));
  if (isRunning(pods, old) && !switchesOver) return { primary, pods };
  const next = instances.findIndex((pod) => isRunning(pods, pod) && takesPods(now, pod.home));
  return { primary: { current, target: next < 0 ? current : next }, pods };
}

export function postgresGuards(primary: Primary, now: Conditions): readonly Guard[] {
  return databases(primary, now).flatMap(({ id, hosts: { length } }) => [
    { id: `${id}-primary`, labels: buildInstanceLabels(id, 'primary'), rule: { minAvailable: 1 } },
    ...(length < 3 ? [] : [{ id, labels: buildInstanceLabels(id, 'replica'), rule: { minAvailable: length - 2 } }]),
  ]);
}

/** Returns the objects by resource type. */
export function postgresResources(primary: Primary, pods: Placements, now: Conditions) {
  const clusters = databases(primary, now).map((database) => {
    const { id, current, target } = database;
    const instances = listInstancePods(database);
    const instanceNames = instances.map((pod) => parseNamespacedName(pod.id).name);
    const readyInstances = instances.filter((pod) => isRunning(pods, pod)).length;
    const isWhole = readyInstances === instances.length;
    const moving = isWhole ? 'Switchover in progress' : 'Failing over';
    const resting = isWhole ? 'Cluster in healthy state' : 'Waiting for the instances to become active';
    return {
      metadata: parseNamespacedName(id),
      spec: { instances: instances.length, enablePDB: true },
      status: {
        instances: instances.length,
        readyInstances,
        instanceNames,
        currentPrimary: instanceNames[current],
        targetPrimary: instanceNames[target],
        phase: current === target ? resting : moving,
      },
    };
  });
  return { clusters };
}
