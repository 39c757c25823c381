const upgrade = ['upgrade'] as const;
const power = ['reboot', 'shutdown', 'reset', 'rollback', 'apply'] as const;
const newBoot = [...upgrade, 'apply', 'rollback'] as const;
const all = [...upgrade, ...power] as const;

export type CheckedTask = (typeof all)[number];

/** Every check in its order, with the tasks whose plans and rechecks have it. JSON and journals store the ids. */
export const checkList = [
  { id: 'session', title: 'Permission', tasks: power },
  { id: 'nodes', title: 'Nodes', tasks: all },
  { id: 'path', title: 'Path', tasks: upgrade },
  { id: 'kubernetes-range', title: 'Kubernetes range', tasks: upgrade },
  { id: 'talosctl', title: 'talosctl', tasks: upgrade },
  { id: 'access', title: 'Access', tasks: upgrade },
  { id: 'certificate', title: 'Certificate', tasks: upgrade },
  { id: 'endpoint', title: 'Endpoints', tasks: all },
  { id: 'cluster-endpoint', title: 'Cluster endpoint', tasks: upgrade },
  { id: 'stages', title: 'Stages', tasks: upgrade },
  { id: 'other-upgrade', title: 'Other upgrades', tasks: upgrade },
  { id: 'etcd', title: 'etcd', tasks: all },
  { id: 'quorum', title: 'Quorum', tasks: all },
  { id: 'api-servers', title: 'API servers', tasks: all },
  { id: 'etcd-version', title: 'etcd version', tasks: upgrade },
  { id: 'health', title: 'talosctl health', tasks: upgrade },
  { id: 'kubernetes', title: 'Kubernetes', tasks: all },
  { id: 'cordons', title: 'Cordons', tasks: upgrade },
  { id: 'drain', title: 'Drain', tasks: upgrade },
  { id: 'storage', title: 'Storage', tasks: all },
  { id: 'images', title: 'Images', tasks: upgrade },
  { id: 'extensions', title: 'Extensions', tasks: upgrade },
  { id: 'image-pulled', title: 'Image pull', tasks: upgrade },
  { id: 'boot-loader', title: 'Boot loader', tasks: upgrade },
  { id: 'space', title: 'Space', tasks: upgrade },
  { id: 'configuration', title: 'Configuration', tasks: newBoot },
  { id: 'wipe', title: 'Data to wipe', tasks: ['reset'] },
] as const;

type Row = (typeof checkList)[number];
export type CheckId = Extract<Row, { tasks: typeof upgrade | typeof newBoot | typeof all }>['id'];
export type PowerCheckId = Exclude<Row, { tasks: typeof upgrade }>['id'];

export const checkIds = checkList.filter(({ tasks }) => tasks[0] === 'upgrade').map(({ id }) => id as CheckId);
export const powerCheckIds = checkList.filter(({ tasks }) => tasks !== upgrade).map(({ id }) => id as PowerCheckId);
