import type { ActiveFault, FaultName } from '../fault-catalogue.ts';
import { isFaultActive } from '../faults.ts';
import { pickBySeed, seededRandom } from '../seeded-random.ts';
import type { NodeState, World } from '../world-state.ts';
import type { ApplicationPod, SimulatedApplication } from './types.ts';

/** Kubernetes generates names from these. */
const nameCharacters = [...'bcdfghjklmnpqrstvwxz2456789'];

export const generateName = (length: number, seed: string): string =>
  Array.from({ length }, (_, at) => pickBySeed(nameCharacters, seededRandom(seed, at))).join('');

export const getTemplateHash = ({ id }: SimulatedApplication): string => generateName(9, id);

export const isCurrentPod = ({ to }: ApplicationPod): boolean => to === Number.POSITIVE_INFINITY;

export const listPodsAt = ({ applicationPods }: NodeState, at: number): readonly ApplicationPod[] =>
  applicationPods.filter(({ from, to }) => from <= at && at < to);

function createPod(application: SimulatedApplication, home: string, serial: number): ApplicationPod {
  const { id, kind, homes } = application;
  const owner = kind ? id : `${id}-${getTemplateHash(application)}`;
  const suffix = kind === 'StatefulSet' ? homes.indexOf(home) : generateName(5, `${id}${serial}`);
  return { application, id: `${owner}-${suffix}`, serial, hostname: null, home, from: 0, to: Number.POSITIVE_INFINITY };
}

/** Prefers a node without another replica, and then the one with the fewest pods. */
function chooseNode({ application, home }: ApplicationPod, open: readonly string[], all: readonly ApplicationPod[]) {
  const getCost = (name: string): number =>
    all
      .filter((pod) => pod.hostname === name && isCurrentPod(pod))
      .reduce((sum, pod) => sum + (pod.application === application ? all.length : 1), 0);
  return open.filter((name) => !application.needs || name === home).toSorted((a, b) => getCost(a) - getCost(b))[0];
}

const lostFaults: readonly FaultName[] = ['node-down', 'node-blackholed', 'powered-off', 'maintenance'];

const unschedulableFaults: readonly FaultName[] = [
  ...lostFaults,
  ...(['cordoned', 'not-ready', 'cni-missing', 'image-missing', 'booting', 'rebooting'] as const),
  ...(['reboot-hangs', 'shutting-down', 'resetting'] as const),
];

function classifyNodes({ nodes }: World['scenario'], faults: readonly ActiveFault[]) {
  const listWith = (names: readonly FaultName[]) =>
    nodes
      .filter(({ address }) => names.some((name) => isFaultActive(faults, name, address)))
      .map((one) => one.hostname);
  const closed = listWith(unschedulableFaults);
  const rebooting = listWith(['rebooting']);
  return {
    open: nodes.map(({ hostname }) => hostname).filter((name) => !closed.includes(name)),
    lost: listWith(lostFaults).filter((name) => !rebooting.includes(name)),
  };
}

/**
 * Replays the evictions and faults, and returns every pod that has existed. A pod that has moved stays where it is.
 * Kubernetes waits five minutes before it moves pods off a lost node. The simulator moves them at once.
 */
export function scheduleApplications(
  past: Pick<World, 'scenario' | 'actions' | 'history' | 'now'>,
): readonly ApplicationPod[] {
  const { scenario, actions, history, now } = past;
  if (!scenario.applications) return [];
  const pods: ApplicationPod[] = scenario.applications
    .flatMap((application) => application.homes.map((home) => ({ application, home })))
    .map(({ application, home }, serial) => ({ ...createPod(application, home, serial), hostname: home }));
  const evictions = actions.filter((action) => 'evictedPod' in action).filter(({ at }) => at <= now);
  for (const at of new Set([...history, ...evictions].map((one) => one.at).toSorted((a, b) => a - b))) {
    const { open, lost } = classifyNodes(scenario, history.findLast((period) => period.at <= at)?.faults ?? []);
    const evicted = evictions.filter((one) => one.at === at).map(({ evictedPod }) => evictedPod);
    const isLeaving = ({ id, application, hostname }: ApplicationPod): boolean =>
      evicted.includes(id) || (!application.needs && lost.includes(hostname ?? ''));
    for (const pod of pods.filter(isCurrentPod).filter(isLeaving)) {
      pods[pod.serial] = { ...pod, to: at };
      pods.push(createPod(pod.application, pod.home, pods.length));
    }
    const from = at > scenario.startedAt ? at : 0;
    for (const pod of pods.filter((one) => isCurrentPod(one) && one.hostname === null))
      pods[pod.serial] = { ...pod, from, hostname: chooseNode(pod, open, pods) ?? null };
  }
  return pods;
}
