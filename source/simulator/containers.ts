import { klog, type LogGenerator } from './log-texts.ts';
import { pick, seeded } from './seeded.ts';
import { apiServerExits } from './static-pods.ts';
import { secondMs } from './units.ts';
import type { NodeState, World } from './world-state.ts';

/** Describes a Kubernetes container on one machine, as `containers -k` lists it below its pod. */
export interface SimulatedContainer {
  /** This has the form `NAMESPACE/POD`. */
  readonly pod: string;
  /** This has the form `NAMESPACE/POD:CONTAINER:HASH`, which `logs -k` accepts. */
  readonly id: string;
  readonly image: string;
  /** This is the pod's PID. The container's PID is one higher. */
  readonly pid: number;
  readonly stream: 'stdout' | 'stderr';
  readonly prompter: LogGenerator;
  readonly hasExited?: boolean;
}

interface Entry {
  readonly namespace: string;
  readonly name: string;
  readonly container: string;
  /** A static pod is named after its machine. Other pods get a numeric suffix. */
  readonly isStatic: boolean;
  readonly stream: 'stdout' | 'stderr';
  readonly prompter: LogGenerator;
}

function speaks(file: string, ...texts: readonly string[]): LogGenerator {
  return {
    every: 12 * secondMs,
    spread: 9 * secondMs,
    text: (_, at, chance) => klog(chance % 11 === 0 ? 'W' : 'I', at, 1, file, pick(texts, chance)),
  };
}

const access: LogGenerator = {
  every: 4 * secondMs,
  spread: 3 * secondMs,
  text: (_, _at, chance) =>
    `GET /${pick(['', 'health', 'style.css'], chance)} ${chance % 13 === 0 ? 404 : 200} ${chance % 90}ms`,
};

/** Each entry has a pod name, the source file shown in its log, and two log messages. */
type Part = readonly [name: string, file: string, text: string, other: string];

const toPodTemplate = ([name, file, ...texts]: Part, isStatic: boolean): Entry => ({
  namespace: 'kube-system',
  name,
  container: name === 'kube-flannel' ? 'flannel' : name,
  isStatic,
  stream: 'stderr',
  prompter: speaks(file, ...texts),
});

const daemons: readonly Part[] = [
  ['kube-flannel', 'vxlan_network.go:141', 'watching for new subnet leases', 'Lease renewed'],
  ['kube-proxy', 'proxier.go:796', '"SyncProxyRules complete" elapsed="12.3ms"', '"Syncing nftables rules"'],
];

const staticPods: readonly Part[] = [
  ['kube-apiserver', 'controller.go:615', 'quota admission added evaluator for: leases', '"Trace" name="Update"'],
  [
    'kube-controller-manager',
    'garbagecollector.go:360',
    '"Running full garbage collection"',
    '"Deleting item" kind="Pod"',
  ],
  ['kube-scheduler', 'schedule_one.go:304', '"Successfully bound pod to node" pod="default/web"', '"Pod scheduled"'],
];

const workload: Entry = {
  namespace: 'default',
  name: 'web-6d4cf56db6',
  container: 'web',
  isStatic: false,
  stream: 'stdout',
  prompter: access,
};

/** kube-apiserver 1.34.3 logs this last if it cannot reach etcd. */
const apiServerCrashLog: LogGenerator = {
  ...speaks(''),
  text: (_, at) => klog('E', at, 1, 'run.go:72', '"command failed" err="context deadline exceeded"'),
};

const firstPid = 3000;
const pidsApart = 17;

/** Returns the Kubernetes containers on a machine, sorted by pod name. */
export function listSimulatedContainers(world: World, state: NodeState): readonly SimulatedContainer[] {
  const [{ scenario }, { node, drained }] = [world, state];
  const number = String(scenario.nodes.findIndex(({ address }) => address === node.address)).padStart(5, '0');
  const hasStaticPods = node.role === 'controlplane' && !state.has('static-pods-missing');
  // These are in the order of their process IDs.
  const entries = [
    ...daemons.map((one) => toPodTemplate(one, false)),
    ...(hasStaticPods ? staticPods.map((one) => toPodTemplate(one, true)) : []),
    ...(drained ? [] : [workload]),
  ];
  const all = entries.map(({ namespace, name, container, isStatic, stream, prompter }, index) => {
    const pod = `${namespace}/${name}-${isStatic ? node.hostname : number}`;
    const hash = [1, 2].map((part) => seeded(node.nodeId, pod, part).toString(16).padStart(8, '0')).join('');
    return {
      pod,
      id: `${pod}:${container}:${hash.slice(0, 12)}`,
      image: `registry.k8s.io/${container}:v1`,
      pid: firstPid + index * pidsApart,
      stream,
      prompter,
    };
  });
  const exits = apiServerExits(state, world);
  const server = all.find(({ pod }) => pod.startsWith('kube-system/kube-apiserver-'));
  const exited = exits && server && { ...server, id: `${server.id.slice(0, -12)}${String(exits).padStart(12, 'c')}` };
  const dead = exited ? [{ ...exited, prompter: apiServerCrashLog, hasExited: true }] : [];
  return [...all, ...dead].toSorted((a, b) => Number(a.pod > b.pod) - Number(a.pod < b.pod));
}
