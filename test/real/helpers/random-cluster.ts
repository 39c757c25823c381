import { pickBySeed, seededRandom } from '../../../source/simulator/seeded-random.ts';
import {
  apartFrom,
  appTerm,
  type CoreObject,
  claiming,
  container,
  controlledBy,
  hostKey,
  nextTo,
  nodeObject,
  nodeTerm,
  onNodes,
  podObject,
  requesting,
  spreadBy,
  volumeObjects,
} from '../../helpers/scheduling.ts';

export type PodTemplate = ReturnType<typeof podObject>;

const taint = (key: string, effect = 'NoSchedule') => ({ key, effect });
const tolerating = (key: string) => ({ tolerations: [{ key, operator: 'Exists' }] });

/** 3 to 6 nodes, and two apps for each. An app has up to three replicas and up to two rules. */
export function buildRandomCluster(seed: number) {
  let draws = 0;
  const pick = <T>(...choices: T[]): T => pickBySeed(choices, seededRandom(seed, draws++));
  const isOneIn = (count: number): boolean => seededRandom(seed, draws++) % count === 0;
  const names = Array.from({ length: pick(3, 3, 4, 5, 6) }, (_, index) => `node${seed}-${index}`);
  const nodes = names.map((name) =>
    nodeObject(name, {
      labels: { ...(!isOneIn(8) && { zone: pick('a', 'b', 'c') }), disk: pick('ssd', 'hdd'), age: pick('1', '2', '3') },
      spec: {
        taints:
          isOneIn(4) && name !== names[0]
            ? [taint('special', pick('NoSchedule', 'NoExecute', 'PreferNoSchedule'))]
            : [],
      },
      allocatable: {
        cpu: pick('2', '4', '4', '8'),
        pods: pick('5', '110', '110', '110'),
        'nvidia.com/gpu': pick('0', '0', '1', '2'),
      },
    }),
  );
  const apps = Array.from({ length: 2 * names.length }, (_, index) => `app${index}`);
  const volumes: CoreObject[] = [];
  const topology = () => pick(hostKey, hostKey, 'zone');
  const scope = () =>
    pick<object>(
      {},
      {},
      { namespaceSelector: {} },
      { namespaces: ['other'] },
      { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'default' } } },
    );
  const spreadTerm = (app: string, key: string) =>
    appTerm(app, key, {
      maxSkew: pick(1, 1, 2),
      minDomains: pick(1, 1, 1, 3),
      nodeTaintsPolicy: pick('Honor', 'Ignore'),
      nodeAffinityPolicy: pick('Honor', 'Ignore'),
      matchLabelKeys: pick([], ['track']),
    });
  const rules: readonly ((app: string) => object)[] = [
    () => ({ nodeSelector: { disk: pick('ssd', 'hdd') } }),
    () =>
      onNodes(nodeTerm('age', pick('Gt', 'Lt', 'In', 'NotIn'), '2'), ...pick([], [nodeTerm('zone', 'DoesNotExist')])),
    () => tolerating(isOneIn(6) ? 'node.kubernetes.io/unschedulable' : 'special'),
    (app) => apartFrom(appTerm(app, topology(), { matchLabelKeys: pick([], ['track']) })),
    () => apartFrom(appTerm(pick(...apps), topology(), scope())),
    (app) => nextTo(appTerm(pick(app, pick(...apps), pick(...apps)), topology(), scope())),
    (app) => spreadBy(spreadTerm(app, topology())),
    (app) => spreadBy(spreadTerm(app, hostKey), spreadTerm(pick(app, app, pick(...apps)), 'zone')),
    () =>
      requesting(
        {},
        {
          ports: [
            {
              containerPort: 80,
              hostPort: 80,
              protocol: pick('TCP', 'TCP', 'UDP'),
              hostIP: pick('', '192.0.2.1', '192.0.2.2'),
            },
          ],
        },
      ),
    () => requesting(pick<object>({ 'nvidia.com/gpu': '1' }, { cpu: '2500m' }, { memory: '5Gi' })),
    () => ({
      initContainers: [
        container({ cpu: '200m' }, { name: 'sidecar', restartPolicy: 'Always' }),
        container({ cpu: pick('100m', '1') }, { name: 'init' }),
      ],
    }),
    () => pick<object>({ priorityClassName: 'system-cluster-critical' }, { runtimeClassName: 'heavy' }),
  ];
  function addVolume(name: string): object {
    volumes.push(
      ...volumeObjects(name, pick(nodeTerm(hostKey, 'In', pick(...names)), nodeTerm('zone', 'In', pick('a', 'b')))),
    );
    return claiming(name);
  }
  const pods = apps.flatMap((app): readonly PodTemplate[] => {
    const spec = Object.assign(
      {
        terminationGracePeriodSeconds: 0,
        ...requesting({ cpu: pick('50m', '100m', '250m', '500m'), memory: pick('128Mi', '1Gi') }),
      },
      ...Array.from({ length: pick(0, 1, 1, 2) }, () => pick(...rules)(app)),
    );
    const hasVolumes = isOneIn(7);
    const namespace = !hasVolumes && isOneIn(5) ? 'other' : 'default';
    const owner = isOneIn(25) ? { ownerReferences: [] } : controlledBy('StatefulSet', app);
    return Array.from({ length: pick(1, 1, 2, 3) }, (_, index) =>
      podObject(
        `${app}-${index}`,
        null,
        { ...spec, ...(hasVolumes && addVolume(`data${seed}-${app}-${index}`)) },
        { namespace, ...owner, labels: { app, track: pick('old', 'new', 'new') } },
      ),
    );
  });
  return { nodes, volumes, pods, pick, isOneIn };
}
