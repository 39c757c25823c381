import { minuteMs } from '../../base/duration.ts';
import { getLastValue } from '../../base/loaded.ts';
import { withDetails } from '../../base/sentence.ts';
import { getNodeRole } from '../../cluster/nodes/node.ts';
import { getBootTime } from '../../cluster/status/transitions.ts';
import type { Process } from '../../tabs/processes.ts';
import type { CheckDeclaration } from '../declaration.ts';
import { type DiagnosedNode, getReadTime } from '../diagnosed-node.ts';
import { createCheck, type DoctorCheck, type Findings } from '../finding.ts';
import { getTalosLogTime, listTalosMessages } from '../logs/talos-log.ts';
import { isKeyNode, onlyFrom } from '../node-filters.ts';
import { admitNoCure } from '../remedies/error-cures.ts';

// A process of Talos may run in circles without any error. Its use is the average since the boot, because the
// doctor's own reads keep these very processes busy while it looks.

/** In cores. The kubelet, the runtime and etcd work harder with more pods, so they are allowed more. */
const limitsByProcess: Readonly<Record<string, number>> = {
  machined: 0.5,
  apid: 0.5,
  trustd: 0.5,
  dashboard: 0.5,
  udevd: 0.5,
  containerd: 1.5,
  kubelet: 1.5,
  etcd: 1.5,
};

/** A boot is hard work. */
const minUptimeMs = 15 * minuteMs;
const peerFactor = 5;
/** If more look busy, the whole machine is slow, or its boot time is wrong. Then only a log proves anything. */
const maxBusy = 2;

/** A pod may run a program of the same name, but not from these paths, or as process 1. */
function getOwnName({ pid, command }: Process): string | undefined {
  if (pid === 1) return 'machined';
  return /^\/(?:(?:usr\/)?(?:local\/)?s?bin\/)?(?:systemd-)?(apid|trustd|dashboard|udevd|containerd|kubelet|etcd)(?: |$)/.exec(
    command,
  )?.[1];
}

/** The cores that each of Talos' own processes has used, or null if that is unknown. */
function measureUse({ node, now, getReading }: DiagnosedNode): ReadonlyMap<string, number> | null {
  const processes = getLastValue(getReading('processes'));
  const uptimeMs = getReadTime(getReading('processes'), now) - (getBootTime(node) ?? now);
  if (!processes || uptimeMs < minUptimeMs) return null;
  const use = new Map<string, number>();
  for (const process of processes) {
    const name = getOwnName(process);
    if (name) use.set(name, Math.max(use.get(name) ?? 0, (process.cpuSeconds * 1000) / uptimeMs));
  }
  return use;
}

const isBusy = (name: string, cores = 0): boolean => cores >= (limitsByProcess[name] ?? 0);

/** Only its controllers' log shows whether machined is busy for a reason. */
export const isMachinedBusy = (diagnosed: DiagnosedNode): boolean =>
  isBusy('machined', measureUse(diagnosed)?.get('machined'));

/** A working controller logs a few lines for each change. */
const loop = { minLines: 200, withinMs: 2 * minuteMs };

function findLoopingController(diagnosed: DiagnosedNode): string | undefined {
  const readAt = getTalosLogTime(diagnosed);
  const recent = listTalosMessages(diagnosed).filter(({ at }) => readAt - at < loop.withinMs);
  const groups = [...Map.groupBy(recent, ({ controller }) => controller)];
  return groups.find(([controller, lines]) => controller && lines.length >= loop.minLines)?.[0] ?? undefined;
}

function findBusyProcess(own: DiagnosedNode, name: string, cores: number, peers: readonly number[]): Findings {
  const isAlone = peers.length > 0 && peers.every((other) => cores >= peerFactor * other);
  const controller = name === 'machined' ? findLoopingController(own) : undefined;
  if (!isAlone && !controller) return null;
  return {
    name: 'cpu',
    key: `cpu:${name}`,
    node: own.node.address,
    text: controller
      ? withDetails(`${name} keeps the CPU busy`, `its controller ${controller} runs in a loop`)
      : `${name} keeps the CPU busy, unlike on the other nodes`,
    ...(controller
      ? {
          next: 'Talos probably has a bug. Turn off the setting that the busy controller applies, or try the latest patch release.',
        }
      : admitNoCure('Check what this node has that the others lack.')),
    opens: controller ? { log: 'controller-runtime' } : { tab: 'processes' },
    evidence: [
      { label: 'since the boot', text: `${cores.toFixed(1)} cores on average` },
      ...(isAlone ? [{ label: 'other nodes', text: `${Math.max(...peers).toFixed(2)} at most` }] : []),
    ],
  };
}

/** Peers have the same role. There is no check while no process list is old enough to tell. */
export function checkBusyProcesses(nodes: readonly DiagnosedNode[]): readonly DoctorCheck[] {
  const measured = nodes.flatMap((own) => {
    const use = own.node.contact.state === 'answering' && measureUse(own);
    return use ? { own, use } : [];
  });
  const findings = measured.map(({ own, use }) => {
    const peers = measured.filter((peer) => peer.own !== own && getNodeRole(peer.own.node) === getNodeRole(own.node));
    const busy = [...use].filter(([name, cores]) => isBusy(name, cores));
    const listPeerUse = (name: string) =>
      busy.length > maxBusy ? [] : peers.flatMap((peer) => peer.use.get(name) ?? []);
    return busy.map(([name, cores]) => findBusyProcess(own, name, cores, listPeerUse(name)));
  });
  return measured.length === 0
    ? []
    : [createCheck('Talos’ processes', 'processes', findings, { summary: 'none is busy' })];
}

export const busyProcessesCheck: CheckDeclaration<[{ readonly diagnosedNodes: readonly DiagnosedNode[] }]> = {
  reads: [{ reading: 'processes', from: isKeyNode, scansWorkers: true }],
  planSecondPass({ diagnosedNodes }) {
    const busy = diagnosedNodes.filter(isMachinedBusy).map(({ node }) => node.address);
    return [{ reading: 'serviceLog', argument: 'controller-runtime', from: onlyFrom(busy) }];
  },
  run: ({ diagnosedNodes }) => checkBusyProcesses(diagnosedNodes),
};
