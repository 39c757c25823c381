import { formatUnboundStep } from '../../source/domain/advice/actions.ts';
import { getLastValue, type Loaded } from '../../source/domain/base/loaded.ts';
import { summarizeEtcd } from '../../source/domain/cluster/etcd/etcd.ts';
import type { DiskLayout, DiskPart } from '../../source/domain/cluster/nodes/disk-layout.ts';
import type { NodeRecord } from '../../source/domain/cluster/nodes/node.ts';
import type { CheckId } from '../../source/domain/preflight/check-list.ts';
import type { Check, ImageChoice, PlanInput, UpgradeChoices, UpgradePlan } from '../../source/domain/preflight/plan.ts';
import type {
  ClusterSurvey,
  KubernetesReport,
  NodeSurvey,
  TalosctlProgram,
} from '../../source/domain/preflight/survey.ts';
import { type NodeSurveyKey, surveyReadings } from '../../source/domain/preflight/survey.ts';
import { denied, type FactOverrides, homelabNode, makeNode, ok, readAt, schematic } from './nodes.ts';
import { releases } from './releases.ts';

const gibibyte = 1024 ** 3;

/** Of a metal node that boots a UKI, with nothing against it, but for what is given. */
export function readSurvey(facts: Partial<NodeSurvey> = {}): NodeSurvey {
  return {
    // A reading that is not given here is unknown, and no plan waits for it.
    ...(Object.fromEntries(surveyReadings.map((name) => [name, denied])) as Record<NodeSurveyKey, Loaded<never>>),
    security: ok({ secureBoot: false, bootedWithUki: true }),
    configuration: ok({
      installImage: null,
      extraKernelArguments: [],
      clusterEndpoint: 'https://192.168.1.100:6443',
      virtualAddresses: [],
    }),
    kernelArguments: ok(['talos.platform=metal']),
    systemImages: ok([]),
    bootVolumes: ok([{ label: 'EFI', bytes: 2 * gibibyte }]),
    ephemeral: ok({ availableBytes: 80 * gibibyte, totalBytes: 100 * gibibyte }),
    factory: ok(null),
    defaultVersion: ok(null),
    links: ok([]),
    cards: ok([]),
    volumes: ok([]),
    hostedContainers: ok([]),
    hostedMachines: ok([]),
    ...facts,
  };
}

/** A Talos volume on a partition such as /dev/sda4, whose UUID is that path. */
export const volumeAt = (volume: string, path: string): DiskPart => ({
  path,
  disk: path.replace(/\d+$/, ''),
  volume,
  label: null,
  uuid: path,
  partitionUuid: null,
});

const plainDisks: DiskLayout = {
  parts: [volumeAt('META', '/dev/sda2'), volumeAt('STATE', '/dev/sda3'), volumeAt('EPHEMERAL', '/dev/sda4')],
  directories: [],
};

/** A talosctl of this version that can be started. */
export function talosctl(version: string, minor: string | null = null, path = 'talosctl'): TalosctlProgram {
  return { path, minor, version: ok(version) };
}

/** Kubernetes with these nodes, ready, with nothing on them that a drain would move. */
export function quietKubernetes(nodes: readonly NodeRecord[]): KubernetesReport {
  return {
    nodes: nodes.map((node) => ({
      name: getLastValue(node.facts.kubernetes)?.name ?? node.address,
      cordoned: getLastValue(node.facts.kubernetes)?.cordoned ?? false,
      ready: true,
    })),
    evictable: {},
    blocked: [],
  };
}

function readCluster(nodes: readonly NodeRecord[]): ClusterSurvey {
  return {
    clusterId: ok('the cluster'),
    programs: [talosctl('v1.13.3')],
    health: ok({
      steps: [{ name: 'etcd to be healthy', state: 'passed', message: null }],
      isOver: true,
      problem: null,
    }),
    kubernetes: ok(quietKubernetes(nodes)),
    apiServers: ok([]),
  };
}

/** To v1.13.9 in the order of the program, but for what is given. */
export function makeChoices(choices: Partial<UpgradeChoices> = {}): UpgradeChoices {
  return {
    target: { version: 'v1.13.9', image: null },
    order: 'controlplanes-first',
    sequence: [],
    leftOut: [],
    canary: null,
    overrides: [],
    drainTimeout: 300,
    ...choices,
  };
}

export const image = `factory.talos.dev/metal-installer/${schematic}:v1.13.9`;

/** The image of a node that keeps its schematic. */
export const keptImage: ImageChoice = {
  image,
  how: 'schematic',
  schematicBefore: schematic,
  schematicAfter: schematic,
  extensions: ['amd-ucode 20251125'],
  extensionsAfter: 'kept',
  notes: [],
  refusals: [],
};

export interface InputOptions extends Partial<Omit<PlanInput, 'survey' | 'choices'>> {
  readonly choices?: Partial<UpgradeChoices>;
  /** Of every node, unless `surveys` has its address. */
  readonly survey?: Partial<NodeSurvey>;
  readonly surveys?: Readonly<Record<string, NodeSurvey>>;
  readonly cluster?: Partial<ClusterSurvey>;
  readonly pulls?: PlanInput['survey']['pulls'];
}

const homelab = ['ryzen', 'intel', 'm1mac'] as const;

/** A healthy homelab of three control planes of which everything was read, but for what is given. */
export function makeInput(options: InputOptions = {}): PlanInput {
  const { choices, survey, surveys = {}, cluster, pulls = {}, ...rest } = options;
  const nodes = rest.nodes ?? homelab.map((name) => homelabNode(name));
  return {
    advise: formatUnboundStep,
    now: readAt,
    clusterName: 'homelab',
    nodes,
    etcd: summarizeEtcd(nodes, ok(membersOf(nodes))),
    endpoints: nodes.filter(isControlPlane).map(({ address }) => address),
    endpoint: nodes.find(isControlPlane)?.address ?? null,
    memberAddresses: nodes.map(({ address }) => [address]),
    roles: ['os:admin'],
    certificateNotAfter: readAt + 300 * 86_400_000,
    readOnly: false,
    production: false,
    accessFailure: null,
    survey: {
      nodes: Object.fromEntries(nodes.map(({ address }) => [address, surveys[address] ?? readSurvey(survey)])),
      cluster: { ...readCluster(nodes), ...cluster },
      disks: Object.fromEntries(nodes.map(({ address }) => [address, ok(plainDisks)])),
      ownCordons: [],
      pulls,
    },
    releases,
    choices: makeChoices(choices),
    ...rest,
  };
}

const isControlPlane = ({ facts }: NodeRecord): boolean => getLastValue(facts.machineType) === 'controlplane';

/** What `etcd members` lists, for nodes that tell their member. */
export function membersOf(nodes: readonly NodeRecord[]) {
  return nodes.flatMap((node) => {
    const id = getLastValue(node.facts.etcdMemberId);
    const hostname = getLastValue(node.facts.hostname) ?? node.address;
    const learner = getLastValue(node.facts.etcdStatus)?.learner ?? false;
    return id === null ? [] : [{ id, hostname, hosts: [node.address], clientHosts: [node.address], learner }];
  });
}

/** The control planes cp-1, cp-2, … at 10.0.0.1, …; the first leads etcd. */
export function controlPlanes(count: number, facts: FactOverrides = {}): readonly NodeRecord[] {
  const id = (index: number) => `c${index + 1}`.padStart(16, '0');
  return Array.from({ length: count }, (_, index) =>
    makeNode(`10.0.0.${index + 1}`, {
      hostname: `cp-${index + 1}`,
      identity: `identity-cp-${index + 1}`,
      kubernetes: { name: `cp-${index + 1}`, ready: true, cordoned: false },
      etcdMemberId: id(index),
      etcdStatus: {
        memberId: id(index),
        leaderId: id(0),
        learner: false,
        raftTerm: 7,
        raftIndex: 1000,
        raftAppliedIndex: 1000,
        dbBytes: 59_000_000,
        inUseBytes: 21_334_400,
        protocolVersion: '3.6.5',
        storageVersion: '3.6.0',
        alarms: [],
        errors: [],
      },
      ...facts,
    }),
  );
}

/** The workers w-1, w-2, … at 10.0.1.1, … */
export function workers(count: number, facts: FactOverrides = {}): readonly NodeRecord[] {
  return Array.from({ length: count }, (_, index) =>
    makeNode(`10.0.1.${index + 1}`, {
      machineType: 'worker',
      hostname: `w-${index + 1}`,
      identity: `identity-w-${index + 1}`,
      kubernetes: { name: `w-${index + 1}`, ready: true, cordoned: false },
      etcdMemberId: null,
      etcdStatus: { status: 'loading' },
      ...facts,
    }),
  );
}

export function checkOf(plan: UpgradePlan, id: CheckId): Check {
  const check = plan.checks.find((one) => one.id === id);
  if (!check) throw new Error(`no check ${id}`);
  return check;
}
