import { configSchema } from '../../source/config/schema.ts';
import type { NodeRecord } from '../../source/domain/cluster/nodes/node.ts';
import { createHomelabScenario, type Fault, type Scenario } from '../../source/simulator/practice/practice.ts';
import { type ClusterState, createInitialClusterState } from '../../source/state/cluster.ts';
import { type ClusterFeed, createClusterFeed } from '../../source/state/feed/feed.ts';
import type { PollIntervals } from '../../source/state/feed/polls.ts';
import type { Needs } from '../../source/state/needs.ts';
import type { FirstRoundPlan } from '../../source/state/reader/first-round.ts';
import { type ClusterStore, createClusterStore } from '../../source/state/store.ts';
import { createTalosClient, type TalosClient } from '../../source/talosctl/client.ts';
import type { CallResult, RunnerCall, TalosctlRunner } from '../../source/talosctl/runner.ts';
import type { Addresses } from './addresses.ts';
import { type SimulatedRunner, simulatedRunner } from './simulated-runner.ts';

export const addresses = ['192.168.1.101', '192.168.1.102', '192.168.1.103'] as const;

/** The intervals of a user who has configured nothing. */
export const standardPoll = Object.fromEntries(
  Object.entries(configSchema.parse({}).poll).map(([name, seconds]) => [name, seconds * 1000]),
) as unknown as PollIntervals;

/** Faster than the standard, for tests that are about something else. */
const intervals = {
  machineStatus: 5000,
  services: 5000,
  kubernetes: 10_000,
  etcd: 10_000,
  resources: 30_000,
  inventory: 300_000,
  probeTimeout: 5000,
};

export interface FeedLab {
  readonly runner: SimulatedRunner;
  readonly client: TalosClient;
  readonly store: ClusterStore;
  readonly feed: ClusterFeed;
  state(): ClusterState;
  node(address: string): NodeRecord;
}

export interface FeedLabOptions {
  readonly scenario?: Partial<Scenario>;
  readonly faults?: readonly Fault[];
  readonly nodes?: readonly string[];
  readonly endpoints?: readonly string[];
  /** In ms. */
  readonly poll?: PollIntervals;
  readonly source?: 'configuration' | 'talosconfig' | 'endpoint';
  /** Other addresses than those of the scenario. */
  readonly addresses?: Addresses;
  /** Stands between the engine and the simulated talosctl. */
  readonly intercept?: (call: RunnerCall, answer: () => Promise<CallResult>) => Promise<CallResult>;
  /** Instead of the simulated streams. */
  readonly follow?: TalosctlRunner['follow'];
  /** What talosctl saves is on the disk. */
  readonly writesFiles?: boolean;
  readonly hasCheapLogs?: boolean;
  /** The feed reads once, as for a command, and begins with this. */
  readonly once?: { readonly needs: Needs; readonly firstRound: FirstRoundPlan };
}

/** The whole engine on the practice cluster, in this process: to be run on fake timers. */
export function startLab(options: FeedLabOptions = {}): FeedLab {
  const {
    scenario = {},
    faults = [],
    nodes = addresses,
    endpoints = addresses,
    poll = intervals,
    source = 'talosconfig',
    intercept = (_, answer) => answer(),
    writesFiles = false,
    hasCheapLogs = false,
  } = options;
  const simulated = simulatedRunner(
    { ...createHomelabScenario(Date.now()), ...scenario, faults },
    { writesFiles, hasCheapLogs },
  );
  const { addresses: odd } = options;
  const runner = odd ? { ...simulated, run: (call: RunnerCall) => odd.run(call, simulated) } : simulated;
  const store = createClusterStore(
    createInitialClusterState({
      context: 'homelab',
      readOnly: false,
      endpoints,
      nodes,
      source,
      roles: ['os:admin'],
      certificateNotAfter: null,
      now: Date.now(),
    }),
  );
  const { once } = options;
  if (once) store.setState({ needs: once.needs });
  const client = createTalosClient(
    {
      ...runner,
      run: (call) => intercept(call, () => runner.run(call)),
      ...(options.follow ? { follow: options.follow } : {}),
    },
    { minTimeoutMs: poll.probeTimeout },
  );
  const feed = createClusterFeed({
    client,
    store,
    endpoints,
    poll,
    fixedNodes: source === 'configuration',
    random: () => 0.5,
    ...(once && { firstRound: once.firstRound }),
  });
  feed.start();
  if (!once) feed.keepUpdated();
  return {
    runner,
    client,
    store,
    feed,
    state: store.getState,
    node(address) {
      const node = store.getState().nodes.byId[address];
      if (!node) throw new Error(`no node ${address}`);
      return node;
    },
  };
}
