import { type Advise, lookWithKubectl } from '../advice/steps.ts';
import { formatNameList } from '../base/count-text.ts';
import { getKeptForecast } from '../forecast/forecast.ts';
import { hasOtherOpenNode, type Pod } from './disruptions.ts';
import { makeFinding, makeWarning, warnAbout } from './finding.ts';
import type { Finding, KubernetesReport, VirtualMachine } from './survey.ts';

/** This mirrors the KubeVirt resource of the same name. */
export interface VirtualMachineInstance {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** Empty if the machine is not running. */
  readonly node: string;
  /** The machine's `evictionStrategy`, or else the cluster's. It is empty if neither is set. */
  readonly strategy: string;
  readonly canMigrate: boolean;
}

/** Follows KubeVirt's pod-eviction-admitter.go. With `External`, another controller removes the machine. */
function predictEviction(
  { strategy, canMigrate }: VirtualMachineInstance,
  hasTarget: boolean,
): VirtualMachine['onEviction'] {
  if (strategy === 'External') return 'moves';
  if (strategy !== 'LiveMigrate' && strategy !== 'LiveMigrateIfPossible') return 'stops';
  if (canMigrate) return hasTarget ? 'moves' : 'no target';
  return strategy === 'LiveMigrate' ? 'refuses' : 'stops';
}

/**
 * KubeVirt handles a machine's eviction before any disruption budget does, and a migrating machine never has to stop.
 * Budgets and grace periods therefore count only for machines that stop.
 */
export function withVirtualMachines(
  report: KubernetesReport,
  instances: readonly VirtualMachineInstance[],
  pods: readonly Pod[],
): KubernetesReport {
  const launchers = Map.groupBy(pods, ({ labels }) => labels['kubevirt.io/created-by']);
  const { placement } = report;
  const staying = new Set(
    [...new Set(instances.map(({ node }) => node))]
      .flatMap((node) => (placement ? getKeptForecast(placement, node) : []))
      .flatMap((workload) => workload.pods.flatMap(({ name, fate }) => (fate === 'stays' ? name : []))),
  );
  const virtualMachines = instances
    .filter(({ node }) => node !== '')
    .map((instance): VirtualMachine => {
      const { namespace, name, uid, node } = instance;
      const own = (launchers.get(uid) ?? []).map((pod) => `${pod.namespace}/${pod.name}`);
      return {
        namespace,
        name,
        node,
        pods: own,
        onEviction: predictEviction(instance, hasOtherOpenNode(report, node) && !own.some((pod) => staying.has(pod))),
      };
    });
  if (virtualMachines.length === 0) return report;
  const handled = new Set(virtualMachines.flatMap((machine) => (machine.onEviction === 'stops' ? [] : machine.pods)));
  const isOrdinary = ({ pod }: { readonly pod: string }): boolean => !handled.has(pod);
  return {
    ...report,
    blocked: report.blocked.filter(isOrdinary),
    ...(report.slow && { slow: report.slow.filter(isOrdinary) }),
    virtualMachines,
  };
}

interface DrainTarget {
  readonly address: string;
  /** The node's Kubernetes name. */
  readonly kubernetes: string;
}

const getNamespacedName = ({ namespace, name }: VirtualMachine): string => `${namespace}/${name}`;

function buildMigrationFinding(machine: VirtualMachine, address: string, mayBlock: boolean, advise: Advise): Finding {
  const { namespace, name, node, onEviction } = machine;
  const [problem, fix] =
    onEviction === 'no target'
      ? ['has no node to migrate to', 'uncordon another node']
      : ['cannot migrate', 'set its evictionStrategy to LiveMigrateIfPossible and restart it'];
  return makeFinding(
    mayBlock ? 'blocked' : 'warning',
    `KubeVirt will block the drain of ${node}: the virtual machine ${getNamespacedName(machine)} ${problem}`,
    `stop the machine first, or ${fix}; for details, run: ${advise(lookWithKubectl('describe', 'vmi', name, '-n', namespace))}`,
    { address, key: `virtual-machine/${getNamespacedName(machine)}` },
  );
}

/**
 * Reports the virtual machines on a node that will not migrate.
 * @param mayBlock - false to only warn, for tasks in which a failed drain leaves nothing half done
 */
export function checkVirtualMachines(
  { virtualMachines = [] }: KubernetesReport,
  { address, kubernetes }: DrainTarget,
  mayBlock: boolean,
  advise: Advise,
): readonly Finding[] {
  const own = virtualMachines.filter(({ node, onEviction }) => node === kubernetes && onEviction !== 'moves');
  const stopped = own.filter(({ onEviction }) => onEviction === 'stops').map(getNamespacedName);
  const reason = `the drain of ${kubernetes} shuts down virtual machines that do not migrate: ${formatNameList(stopped)}`;
  return [
    ...own
      .filter(({ onEviction }) => onEviction !== 'stops')
      .map((machine) => buildMigrationFinding(machine, address, mayBlock, advise)),
    ...(stopped.length > 0
      ? warnAbout(
          address,
          stopped.map((machine) => `virtual-machine-stops/${machine}`),
          reason,
          null,
        )
      : []),
  ];
}

/** Warns if KubeVirt is installed but its machines could not be read. */
export function warnUnreadVirtualMachines({ unread }: KubernetesReport, advise: Advise): readonly Finding[] {
  const problem = unread?.virtualMachines;
  if (problem === undefined) return [];
  const remedy = `check them: ${advise(lookWithKubectl('get', 'vmi', '-A', '-o', 'wide'))}`;
  return [
    makeWarning('virtual-machines-unknown', `unknown whether the virtual machines can migrate: ${problem}`, remedy),
  ];
}
