import { isTalosctlAtLeast } from '../cluster/scenario.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { buildTaskStartLines, buildTaskStopLines, type SequenceTask } from './shutdown-lines.ts';

const formatServiceEvent = (id: string, text: string, healthy = false) =>
  `service: ${id} message: ${text} healthy: ${healthy}`;

const isControlPlaneService = (id: string) => ['etcd', 'trustd'].includes(id);

const initializeTasks: readonly SequenceTask[] = [
  ['usb', 'waitForUSB'],
  ['meta', 'reloadMeta'],
  ['dashboard', 'startDashboard'],
  ['config', 'loadConfig'],
];

const bootTasks: readonly SequenceTask[] = [
  ['memorySizeCheck', 'memorySizeCheck'],
  ['diskSizeCheck', 'diskSizeCheck'],
  ['env', 'setUserEnvVars'],
  ['dbus', 'startDBus'],
  ['ephemeral', 'mountEphemeralPartition'],
  ['udevSetup', 'writeUdevRules'],
  ['userDisks', 'mountUserDisks'],
  ['userSetup', 'writeUserFiles'],
];

interface BootService {
  readonly id: string;
  readonly waits: string | null;
  readonly started: string;
}

const earlyServices: readonly BootService[] = [
  { id: 'machined', waits: null, started: 'Service started as goroutine' },
  {
    id: 'udevd',
    waits: null,
    started: 'Process Process(["/usr/bin/systemd-udevd"]) started with PID 1385',
  },
  {
    id: 'containerd',
    waits: null,
    started: 'Process Process(["/usr/bin/containerd"]) started with PID 1570',
  },
  {
    id: 'apid',
    waits: 'service "containerd" to be "up", api certificates',
    started: 'Started task apid (PID 2112) for container apid',
  },
  { id: 'auditd', waits: null, started: 'Service started as goroutine' },
  { id: 'syslogd', waits: null, started: 'Service started as goroutine' },
];

const lateServices: readonly BootService[] = [
  { id: 'cri', waits: 'network', started: 'Process Process(["/usr/bin/containerd"]) started with PID 1311' },
  {
    id: 'trustd',
    waits: 'service "containerd" to be "up", time sync, network',
    started: 'Started task trustd (PID 2218) for container trustd',
  },
  {
    id: 'etcd',
    waits: 'service "cri" to be "up", time sync, network, etcd spec',
    started: 'Started task etcd (PID 2112) for container etcd',
  },
  {
    id: 'kubelet',
    waits: 'service "cri" to be "up", time sync, network',
    started: 'Started task kubelet (PID 2271) for container kubelet',
  },
];

/** The machine status waits for these services, and lists them in this order. */
const requiredServiceIds = ['machined', 'apid', 'trustd', 'etcd', 'kubelet'];

const kubeletRefusedMessage =
  'Health check failed: Get "http://127.0.0.1:10248/healthz": dial tcp 127.0.0.1:10248: connect: connection refused';

/** Returns the boot output in groups of lines. The last group shows whether the machine becomes ready. */
export function buildBootOutputGroups(
  world: World,
  state: NodeState,
  isHealthy: boolean,
): readonly (readonly string[])[] {
  const isControlPlane = state.node.role === 'controlplane';
  const runsHere = (id: string) => isControlPlane || !isControlPlaneService(id);
  const stage = createStageFormatter(world, state);
  const up: string[] = [];
  const start = ({ id, waits, started }: BootService): readonly string[] => {
    up.push(id);
    const isRequired = requiredServiceIds.includes(id);
    return [
      formatServiceEvent(id, 'Starting service'),
      ...(waits === null ? [] : [formatServiceEvent(id, `Waiting for ${waits}`)]),
      formatServiceEvent(id, 'Running pre state'),
      formatServiceEvent(id, 'Creating service runner'),
      formatServiceEvent(id, started),
      ...(isRequired ? [stage('BOOTING', missing(up.slice()), true)] : []),
      ...(id === 'kubelet' && !isHealthy
        ? [formatServiceEvent(id, kubeletRefusedMessage), stage('BOOTING', 'kubelet not healthy', true)]
        : [formatServiceEvent(id, 'Health check successful', true)]),
    ];
  };
  const missing = (running: readonly string[]) =>
    requiredServiceIds
      .filter((id) => runsHere(id) && !running.includes(id))
      .map((id) => `${id} not running`)
      .join(', ');
  const dashboard = [
    formatServiceEvent('dashboard', 'Starting service'),
    formatServiceEvent('dashboard', 'Running pre state'),
    formatServiceEvent('dashboard', 'Creating service runner'),
    formatServiceEvent('dashboard', 'Process Process(["/sbin/dashboard"]) started with PID 1533'),
  ];
  const problem = isHealthy ? '' : 'kubelet not healthy';
  return [
    [
      'sequence: initialize action: START',
      ...buildTaskStartLines(['systemRequirements', 'enforceKSPPRequirements']),
      ...buildTaskStopLines(['systemRequirements', 'enforceKSPPRequirements']),
      ...buildTaskStartLines(['earlyServices', 'startUdevd']),
      ...earlyServices.flatMap(start),
      ...buildTaskStopLines(['earlyServices', 'startUdevd']),
    ],
    initializeTasks.flatMap((task) => [
      ...buildTaskStartLines(task),
      ...(task[1] === 'startDashboard' ? dashboard : []),
      ...buildTaskStopLines(task),
    ]),
    ['sequence: initialize action: STOP', 'sequence: boot action: START'],
    bootTasks.flatMap((task) => [...buildTaskStartLines(task), ...buildTaskStopLines(task)]),
    buildTaskStartLines(['startEverything', 'startAllServices']),
    ...lateServices.filter(({ id }) => runsHere(id)).map(start),
    [
      ...(isHealthy ? [stage('BOOTING', '', false)] : []),
      ...buildTaskStopLines(['startEverything', 'startAllServices']),
      'sequence: boot action: STOP',
      stage('RUNNING', problem, !isHealthy),
    ],
  ];
}

/** Returns a formatter for a stage and its unmet conditions: services, static pods (if `hasPods`) and node readiness. */
function createStageFormatter(
  { scenario }: World,
  { node, hostname }: NodeState,
): (stage: string, services: string, hasPods: boolean) => string {
  // protojson varies its spacing by build. The recorded talosctl 1.13.3 prints two spaces.
  const gap = isTalosctlAtLeast(13, scenario) ? '  ' : ' ';
  const unmet = (name: string, reason: string) => `name:"${name}"${gap}reason:${JSON.stringify(reason)}`;
  const pods = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler']
    .map((pod) => `kube-system/${pod}-${hostname} not ready`)
    .join(', ');
  return (stage, services, hasPods) => {
    const conditions = [
      ...(services === '' ? [] : [unmet('services', services)]),
      ...(hasPods && node.role === 'controlplane' ? [unmet('staticPods', pods)] : []),
      unmet('nodeReady', `node "${hostname}" is not ready`),
    ];
    return `stage: ${stage} ready: false unmetCond: [${conditions.join(' ')}]`;
  };
}
