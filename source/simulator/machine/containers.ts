import {
  createApplicationLog,
  getApplicationPid,
  getContainerHash,
  isPodCrashing,
  isSystemPodCrashing,
} from '../applications/runtime.ts';
import { listPodsAt } from '../applications/schedule.ts';
import type { ApplicationPod } from '../applications/types.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { formatKlogLine, type LogGenerator } from '../logs/log-texts.ts';
import { pickBySeed } from '../seeded-random.ts';
import { parseNamespacedName } from '../storage/workloads.ts';
import { secondMs } from '../units.ts';
import { countApiServerExits } from './static-pods.ts';

/** Describes a Kubernetes container on one machine, as `containers -k` lists it below its pod. */
export interface SimulatedContainer {
  /** This has the form `NAMESPACE/POD`. */
  readonly pod: string;
  /** This has the form `NAMESPACE/POD:CONTAINER:HASH`, which `logs -k` accepts. */
  readonly id: string;
  readonly image: string;
  /** The pod's PID. The container's PID is one higher. */
  readonly pid: number;
  readonly stream: 'stdout' | 'stderr';
  readonly prompter: LogGenerator;
  readonly hasExited?: boolean;
  /** A newer container of the same pod is listed too. */
  readonly isReplaced?: boolean;
  readonly applicationPod?: ApplicationPod;
}

interface PodTemplate {
  readonly namespace: string;
  readonly name: string;
  readonly container: string;
  /** A static pod is named after its machine. Other pods get the node's suffix. */
  readonly isStatic: boolean;
  readonly stream: 'stdout' | 'stderr';
  readonly prompter: LogGenerator;
}

function createKlogGenerator(file: string, ...texts: readonly string[]): LogGenerator {
  return {
    every: 12 * secondMs,
    spread: 9 * secondMs,
    text: (_, at, random) => formatKlogLine(random % 11 === 0 ? 'W' : 'I', at, 1, file, pickBySeed(texts, random)),
  };
}

const accessLogGenerator: LogGenerator = {
  every: 4 * secondMs,
  spread: 3 * secondMs,
  text: (_, _at, random) =>
    `GET /${pickBySeed(['', 'health', 'style.css'], random)} ${random % 13 === 0 ? 404 : 200} ${random % 90}ms`,
};

/** Each entry has a pod name, the source file shown in its log, and two log messages. */
type SystemPodDefinition = readonly [name: string, file: string, text: string, other: string];

const toPodTemplate = ([name, file, ...texts]: SystemPodDefinition, isStatic: boolean): PodTemplate => ({
  namespace: 'kube-system',
  name,
  container: name === 'kube-flannel' ? 'flannel' : name,
  isStatic,
  stream: 'stderr',
  prompter: createKlogGenerator(file, ...texts),
});

const daemonSetPods: readonly SystemPodDefinition[] = [
  ['kube-flannel', 'vxlan_network.go:141', 'watching for new subnet leases', 'Lease renewed'],
  ['kube-proxy', 'proxier.go:796', '"SyncProxyRules complete" elapsed="12.3ms"', '"Syncing nftables rules"'],
];

const staticPodDefinitions: readonly SystemPodDefinition[] = [
  ['kube-apiserver', 'controller.go:615', 'quota admission added evaluator for: leases', '"Trace" name="Update"'],
  [
    'kube-controller-manager',
    'garbagecollector.go:360',
    '"Running full garbage collection"',
    '"Deleting item" kind="Pod"',
  ],
  ['kube-scheduler', 'schedule_one.go:304', '"Successfully bound pod to node" pod="default/web"', '"Pod scheduled"'],
];

const webPodTemplate: PodTemplate = {
  namespace: 'default',
  name: 'web-6d4cf56db6',
  container: 'web',
  isStatic: false,
  stream: 'stdout',
  prompter: accessLogGenerator,
};

/** kube-apiserver 1.34.3 logs this last if it cannot reach etcd. */
const apiServerCrashLogGenerator: LogGenerator = {
  ...createKlogGenerator(''),
  text: (_, at) => formatKlogLine('E', at, 1, 'run.go:72', '"command failed" err="context deadline exceeded"'),
};

const systemPodCrashLogGenerator: LogGenerator = {
  every: 3 * secondMs,
  spread: 3 * secondMs,
  text: (_, at) => formatKlogLine('E', at, 1, 'main.go:359', 'cannot open a socket: operation not supported'),
};

/** The recordings have placeholders instead. */
const getRealisticImage = ({ node }: NodeState, container: string): string =>
  container === 'flannel'
    ? 'ghcr.io/siderolabs/flannel:v0.27.4'
    : `registry.k8s.io/${container}:${node.kubernetesVersion}`;

const firstPodPid = 3000;
const pidStep = 17;

const getContainerId = (state: NodeState, pod: string, container: string): string =>
  `${pod}:${container}:${getContainerHash(state, pod)}`;

function listApplicationContainers(world: World, state: NodeState): readonly SimulatedContainer[] {
  return listPodsAt(state, world.now).map((pod) => {
    const hasExited = isPodCrashing(world, state, pod);
    return {
      pod: pod.id,
      id: getContainerId(state, pod.id, parseNamespacedName(pod.application.id).name),
      image: pod.application.image,
      pid: getApplicationPid(pod),
      stream: 'stdout',
      prompter: createApplicationLog(pod, state, hasExited),
      hasExited,
      applicationPod: pod,
    };
  });
}

/** Returns the Kubernetes containers on a machine, sorted by pod name. */
export function listSimulatedContainers(world: World, state: NodeState): readonly SimulatedContainer[] {
  const { scenario } = world;
  const { node, drained } = state;
  const hasStaticPods = node.role === 'controlplane' && !state.has('static-pods-missing');
  // These are in the order of their process IDs.
  const templates = [
    ...daemonSetPods.map((definition) => toPodTemplate(definition, false)),
    ...(hasStaticPods ? staticPodDefinitions.map((definition) => toPodTemplate(definition, true)) : []),
    ...(drained || scenario.applications ? [] : [webPodTemplate]),
  ];
  const all = templates.map(({ namespace, name, container, isStatic, stream, prompter }, index) => {
    const pod = `${namespace}/${name}-${isStatic ? node.hostname : state.podSuffix}`;
    return {
      pod,
      id: getContainerId(state, pod, container),
      image: scenario.applications ? getRealisticImage(state, container) : `registry.k8s.io/${container}:v1`,
      pid: firstPodPid + index * pidStep,
      stream,
      prompter,
      ...(isSystemPodCrashing(world, state, container) && { prompter: systemPodCrashLogGenerator, hasExited: true }),
    };
  });
  const exits = state.has('api-server-crashes') ? 'c' : countApiServerExits(state, world);
  const server = all.find(({ pod }) => pod.startsWith('kube-system/kube-apiserver-'));
  const exited = exits && server && { ...server, id: `${server.id.slice(0, -12)}${String(exits).padStart(12, 'c')}` };
  const dead = exited ? [{ ...exited, prompter: apiServerCrashLogGenerator, hasExited: true, isReplaced: true }] : [];
  return [...all, ...dead, ...listApplicationContainers(world, state)].toSorted(
    (a, b) => Number(a.pod > b.pod) - Number(a.pod < b.pod),
  );
}
