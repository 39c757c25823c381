import { homelabApplications } from '../../../source/simulator/applications/homelab.ts';
import { isCurrentPod, listTaintedNodes } from '../../../source/simulator/applications/schedule.ts';
import type { SimulatedApplication } from '../../../source/simulator/applications/types.ts';
import { type FaultName, isClusterWideFault } from '../../../source/simulator/cluster/fault-catalogue.ts';
import type { Scenario, SimulatedExtension, SimulatedNode } from '../../../source/simulator/cluster/scenario.ts';
import type { NodeState } from '../../../source/simulator/cluster/world-state.ts';
import { createTuppr } from '../../../source/simulator/other-upgrader/state.ts';
import { createCurrentCluster } from '../../helpers/current-cluster.ts';
import type { AdviceCluster } from './cluster.ts';
import type { ReadingName } from './readings.ts';

/** Where a trouble is. */
export interface Place {
  readonly cluster: AdviceCluster;
  readonly state: NodeState;
  readonly node: string;
  /** The addresses of the other control planes. */
  readonly others: readonly string[];
  /** Those of the user's talosconfig. */
  readonly endpoints: readonly string[];
}

export interface Trouble {
  /** It needs three control planes. */
  readonly isOfEtcd?: true;
  /** Alone, and with every reading, printed commands must end it. */
  readonly isCurable?: true;
  /** A practice cluster can have it with this fault. */
  readonly fault?: FaultName;
  /** Its advice differs without this reading. */
  readonly without?: ReadingName;
  readonly application?: (names: readonly string[], node: string) => SimulatedApplication;
  /** Changes each machine before the cluster starts. */
  readonly shape?: (machine: SimulatedNode, node: string) => SimulatedNode;
  /** The user has run this command before the trouble begins. */
  readonly follows?: string;
  /** The advice comes from this command, and not from the doctor. */
  readonly asks?: string;
  /** Changes the cluster before it starts. */
  readonly scenario?: () => Partial<Scenario>;
  start(place: Place): void;
  /** It ends by itself, or somebody else mends it. */
  end?(place: Place): void;
  isPresent(place: Place): boolean;
}

function fromFault(fault: FaultName, more: Partial<Trouble> = {}): Trouble {
  const getTarget = (node: string) => (isClusterWideFault(fault) ? null : node);
  return {
    fault,
    start: ({ cluster, node }) => cluster.record({ fault, node: getTarget(node) }),
    end: ({ cluster, node }) => cluster.record({ clear: fault, node: getTarget(node) }),
    isPresent: ({ state }) => state.has(fault),
    ...more,
  };
}

const curable = { isCurable: true } as const;
const ofEtcd = { isOfEtcd: true } as const;

function getApplication(id: string, homes: readonly string[]): SimulatedApplication {
  const application = homelabApplications.find((one) => one.id === id);
  if (!application) throw new Error(`the homelab has no ${id}`);
  return { ...application, homes };
}

const withApplication = (id: string): Partial<Trouble> => ({ application: (_, node) => getApplication(id, [node]) });

const wipe = ({ cluster }: Place, node: string): void => cluster.record({ node, wiped: ['EPHEMERAL'] });

function fromFailedService(service: string, error: string): Trouble {
  const message = `Failed to run pre stage: ${error}`;
  return {
    ...curable,
    start: ({ cluster, node }) =>
      cluster.record({ node, service, verb: 'restart', ending: 'failed', settles: 1000, message }),
    isPresent: ({ state }) => state.serviceTransitions.findLast((one) => one.service === service)?.phase === 'failed',
  };
}

const hasNoMember = ({ state }: Place): boolean => state.etcdLost;

const listReleasedPods = ({ cluster }: Place) =>
  cluster.getWorld().applicationPods.filter((pod) => isCurrentPod(pod) && pod.isReleased);

function installAndBootOldVersion({ cluster, node, state }: Place): void {
  const image = `factory.talos.dev/metal-installer/${state.node.schematic}:v1.13.4`;
  cluster.record({ node, install: image });
  cluster.record({ node, reboot: 'old chosen', away: 1000, booting: 2000, running: 3000 });
}

function addBlockingPolicy(place: Place): void {
  const metadata = { namespace: 'data', name: 'deny-all', creationTimestamp: new Date().toISOString() };
  place.cluster.extraObjects.set('networkpolicies', [{ metadata, spec: { podSelector: {}, policyTypes: ['Egress'] } }]);
  place.cluster.record({ fault: 'tied-app-crashes', node: place.node });
}

const iscsiTools = { name: 'iscsi-tools', version: 'v0.2.0', description: 'Open-iSCSI' };
const tailscale = { name: 'tailscale', version: '1.90.6', description: 'Tailscale' };

const withExtension = (machine: SimulatedNode, extension: SimulatedExtension): SimulatedNode => ({
  ...machine,
  extensions: [...machine.extensions.filter(({ name }) => name !== extension.name), extension],
});

/** The simulator cannot tell whether such advice has helped, so the user follows it once. */
const fromPlan = (asks: string, more: Partial<Trouble> = {}): Trouble => ({
  ...ofEtcd,
  asks,
  start() {},
  isPresent: () => false,
  ...more,
});

/** Its volume is on the network, so it can run on any node. */
const createDatabase: Trouble['application'] = (_, node) => {
  const { needs: __, ...database } = getApplication('data/postgres', [node]);
  return { ...database, id: 'shop/orders' };
};

const isOutOfService = ({ cluster, state }: Place): boolean =>
  listTaintedNodes(cluster.getWorld(), Date.now(), 'isOutOfService').includes(state.hostname);

const upgradePlan = 'talos-tui upgrade --dry-run --to v1.13.9';

export const troubles = {
  'its kubelet has failed': fromFault('service-failed'),
  'it is cordoned': fromFault('cordoned', curable),
  'it hangs in a reboot': fromFault('reboot-hangs', curable),
  'Kubernetes has it twice': fromFault('two-nodes', curable),
  'its etcd is full': fromFault('etcd-alarm', { ...curable, ...ofEtcd }),
  'its etcd is nearly full': fromFault('etcd-nearly-full', {
    ...curable,
    ...ofEtcd,
    isPresent: ({ state }) => state.has('etcd-nearly-full') && !state.defragmented,
  }),
  'it was removed from etcd': fromFault('etcd-lost', { ...curable, ...ofEtcd }),
  'its etcd does not join': fromFault('etcd-not-joining', ofEtcd),
  'its etcd lags': fromFault('etcd-behind', ofEtcd),
  'the quorum is lost': fromFault('quorum-lost', ofEtcd),
  'it is dead': fromFault('node-down'),
  'it is dead, and holds a database': fromFault('node-down', {
    ...curable,
    ...ofEtcd,
    application: createDatabase,
    isPresent: (place) => place.state.has('node-down') && !isOutOfService(place),
  }),
  'it is still out of service': {
    ...curable,
    start: ({ cluster, node }) => cluster.record({ node, isTainted: false, isOutOfService: true }),
    end: ({ cluster, node }) => cluster.record({ node, isTainted: false }),
    isPresent: isOutOfService,
  },
  'only its Talos API is silent': fromFault('node-refused'),
  'it boots': fromFault('booting'),
  'an extension waits': fromFault('extension-waits'),
  'a backup has failed': fromFault('cron-job-fails', curable),
  'Pod Security refuses pods': fromFault('pod-security', curable),
  'an update lacks its image': fromFault('app-image-missing', { ...curable, ...withApplication('home/mosquitto') }),
  'an update has a wrong probe': fromFault('app-probe-fails', { ...curable, ...withApplication('home/zigbee2mqtt') }),
  'a StatefulSet’s update crashes': fromFault('tied-app-updated', {
    ...curable,
    without: 'revisions',
    application: (names, node) =>
      getApplication('data/postgres', [node, ...names.filter((name) => name !== node)].slice(0, 2)),
  }),
  'a network policy blocks a pod': {
    ...curable,
    ...withApplication('data/postgres'),
    start: addBlockingPolicy,
    isPresent: ({ state }) => state.has('tied-app-crashes'),
  },
  'trustd has failed': fromFailedService('trustd', 'context canceled'),
  'an extension has failed': {
    ...fromFailedService('ext-tailscale', 'context canceled'),
    shape: (machine) => withExtension(machine, { ...tailscale, services: ['ext-tailscale'] }),
  },
  'it lacks an extension': {
    ...fromFailedService('trustd', 'exec: "iscsiadm": executable file not found'),
    shape: (machine, node) => (machine.hostname === node ? machine : withExtension(machine, iscsiTools)),
  },
  'its kubelet fails since an upgrade': {
    // The simulator's kubelet fails with the old version too.
    ...fromFault('service-failed'),
    follows: 'talos-tui upgrade-k8s --to 1.34.2',
  },
  'its machine is gone': {
    ...curable,
    ...ofEtcd,
    start({ cluster, node }) {
      // Discovery forgets a machine in maintenance mode.
      for (const fault of ['node-down', 'maintenance'] as const) cluster.record({ fault, node });
      cluster.record({ node, nodeDeleted: true });
    },
    // It comes back with its data, but its etcd does not start.
    end({ cluster, node }) {
      for (const clear of ['node-down', 'maintenance'] as const) cluster.record({ clear, node });
      cluster.record({ at: Date.now() + 2000, fault: 'booting', node });
    },
    isPresent: ({ state }) => !state.etcdLost,
  },
  'its new version did not boot': {
    ...curable,
    start: installAndBootOldVersion,
    isPresent: ({ state }) => state.releases.next !== null,
  },
  'a drain left its taint': {
    ...curable,
    start: ({ cluster, node }) => cluster.record({ node, isTainted: true }),
    end: ({ cluster, node }) => cluster.record({ node, isTainted: false }),
    isPresent: ({ cluster, state }) => listTaintedNodes(cluster.getWorld(), Date.now()).includes(state.hostname),
  },
  'a drain left a pod': {
    ...curable,
    ...withApplication('monitoring/grafana'),
    without: 'revisions',
    start({ cluster, node, state }) {
      const pod = state.applicationPods.find(({ application }) => application.id === 'monitoring/grafana');
      if (pod) cluster.record({ node, releasedPod: pod.id, isReleased: true });
    },
    isPresent: (place) => listReleasedPods(place).length > 0,
  },
  'a worker is an endpoint': {
    ...curable,
    start() {},
    isPresent: ({ cluster, endpoints }) => endpoints.some((host) => cluster.getNode(host).node.role === 'worker'),
  },
  'it was wiped': { ...ofEtcd, start: (place) => wipe(place, place.node), isPresent: hasNoMember },
  'it was wiped, and the others are off': {
    ...ofEtcd,
    start(place) {
      wipe(place, place.node);
      for (const node of place.others) place.cluster.record({ fault: 'node-down', node });
    },
    end: ({ cluster }) => cluster.record({ clear: 'node-down', node: null }),
    isPresent: hasNoMember,
  },
  'it was off during a restore': {
    ...curable,
    ...ofEtcd,
    start(place) {
      const { cluster, node, others } = place;
      cluster.record({ fault: 'node-down', node });
      for (const other of others) wipe(place, other);
      cluster.record({ node: others[0] ?? node, bootstrapped: true, restored: 1 });
      cluster.record({ clear: 'node-down', node });
    },
    isPresent: ({ state }) => state.etcdStranded,
  },
  'no control plane has etcd': {
    ...curable,
    start(place) {
      for (const node of [place.node, ...place.others]) wipe(place, node);
    },
    end: ({ cluster, node }) => cluster.record({ node, bootstrapped: true }),
    isPresent: ({ cluster }) => cluster.getWorld().etcd.leader === null,
  },
  'tuppr would undo an upgrade': fromPlan(upgradePlan, { application: (names) => createTuppr(names) }),
  'the leader would go first': fromPlan(`${upgradePlan} --canary ryzen`),
  'an upgrade would not drain': fromPlan(upgradePlan, {
    start({ cluster, node }) {
      for (const fault of ['service-failed', 'not-ready'] as const) cluster.record({ fault, node });
    },
  }),
  'a downgrade needs an older etcd': fromPlan(upgradePlan, { scenario: createCurrentCluster }),
  'a restore leaves a dead machine': fromPlan('talos-tui etcd restore backup.db', {
    start({ cluster }) {
      cluster.record({ fault: 'quorum-lost', node: null });
      cluster.record({ fault: 'node-down', node: 'm1mac' });
    },
  }),
} as const satisfies Record<string, Trouble>;

export type TroubleName = keyof typeof troubles;

export const troubleNames = Object.keys(troubles) as readonly TroubleName[];

export const getTrouble = (name: TroubleName): Trouble => troubles[name];
