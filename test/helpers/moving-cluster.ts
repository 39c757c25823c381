import type { Placement } from '../../source/domain/forecast/placement.ts';
import { upcomingDrainTaint } from '../../source/domain/kubernetes/drain-marks.ts';
import type { HandlerOptions } from '../../source/state/run/effect-handlers.ts';
import { deployedPod, deploymentObject, nodeObject, readWithSurge, releasedFrom } from './scheduling.ts';

interface ModelPod {
  readonly app: string;
  readonly name: string;
  readonly node: string;
  readonly readyAt: number;
  isReleased?: boolean;
}

const startMs = 5000;

/**
 * The ReplicaSet controller and the scheduler, as far as a drain meets them. test/real/start-first.test.ts has the real ones.
 * @param homes - by Deployment, the nodes of its pods
 */
export function createMovingCluster(
  homes: Readonly<Record<string, readonly string[]>>,
  isCordoned: (node: string) => boolean,
  startTimesMs: Readonly<Record<string, number>> = {},
) {
  const names = ['ryzen', 'intel', 'm1mac'];
  const tainted = new Set<string>();
  const outages = new Set<string>();
  let serial = 0;
  const createPod = (app: string, node: string, readyAt: number): ModelPod => ({
    app,
    name: `${app}-${serial++}`,
    node,
    readyAt,
  });
  let pods = Object.entries(homes).flatMap(([app, nodes]) => nodes.map((node) => createPod(app, node, 0)));
  const isReady = ({ readyAt }: ModelPod): boolean => readyAt <= Date.now();
  const find = (id: string) => pods.find(({ name }) => `default/${name}` === id);

  function reconcile(): void {
    for (const [app, { length }] of Object.entries(homes)) {
      const own = pods.filter((pod) => pod.app === app && !pod.isReleased);
      pods = pods.filter((pod) => !own.slice(length).includes(pod));
      const getCost = (node: string): number =>
        2 * Number(tainted.has(node)) + Number(own.some((pod) => pod.node === node));
      const [node = ''] = names.filter((one) => !isCordoned(one)).toSorted((a, b) => getCost(a) - getCost(b));
      if (own.length < length) pods.push(createPod(app, node, Date.now() + (startTimesMs[app] ?? startMs)));
      if (!pods.some((pod) => pod.app === app && isReady(pod))) outages.add(app);
    }
  }

  const read = (): Promise<Placement> =>
    readWithSurge([
      ...names.map((name) =>
        nodeObject(name, {
          spec: { unschedulable: isCordoned(name), taints: tainted.has(name) ? [upcomingDrainTaint] : [] },
        }),
      ),
      ...Object.entries(homes).map(([app, { length }]) => deploymentObject(app, length)),
      ...pods.map((pod) => ({
        ...deployedPod(pod.name, pod.node, {}, pod.isReleased ? releasedFrom(pod.app) : {}),
        ...(!isReady(pod) && { status: {} }),
      })),
    ]);

  /** @param change - makes each change, or leaves it out as a program that is killed does */
  function connect(
    change = (make: () => void) => make(),
  ): Pick<HandlerOptions, 'readKubernetes' | 'evictPods' | 'moves'> {
    const apply = (make: () => void): void =>
      change(() => {
        make();
        reconcile();
      });
    const setReleased = (id: string, isReleased: boolean): void =>
      apply(() => Object.assign(find(id) ?? {}, { isReleased }));
    const deployments = new Map(
      Object.entries(homes).map(([app, { length }]) => [
        `Deployment default/${app}`,
        { replicas: length, minReadySeconds: 0 },
      ]),
    );
    return {
      readKubernetes: async () => ({
        nodes: names.map((name) => ({ name, cordoned: isCordoned(name), ready: true })),
        evictable: Object.fromEntries(names.map((name) => [name, pods.filter(({ node }) => node === name).length])),
        blocked: [],
        placement: await read(),
      }),
      async evictPods(_access, name, _before, select = (all) => all) {
        const here = pods.filter(({ node }) => node === name);
        const chosen = select(
          here.map((pod) => ({
            namespace: 'default',
            name: pod.name,
            uid: '',
            controller: 'ReplicaSet',
            isTerminating: false,
          })),
        );
        for (const one of chosen)
          apply(() => {
            pods = pods.filter((pod) => pod.name !== one.name);
          });
        return chosen.map((one) => ({ pod: `default/${one.name}`, uid: '1', refusal: null }));
      },
      moves: {
        isEnabled: true,
        read: async () => ({ pods: (await read()).pods, slices: [], deployments }),
        async release(_, { name }) {
          setReleased(name, true);
          return null;
        },
        restore: async (_, { name }) => setReleased(name, false),
        deletePod: async () => {},
        listReleased: async () => [],
        async setTaints(_, nodes, isWanted) {
          for (const node of nodes) apply(() => tainted[isWanted ? 'add' : 'delete'](node));
        },
      },
    };
  }

  return {
    connect,
    outages,
    listLeftovers: () => [...pods.flatMap(({ name, isReleased }) => (isReleased ? name : [])), ...tainted],
    listNodesOf: (app: string) => pods.flatMap((pod) => (pod.app === app ? pod.node : [])).toSorted(),
    countPodsEver: () => serial,
  };
}
