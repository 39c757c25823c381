import type { FaultName } from '../cluster/fault-catalogue.ts';
import { findFaultIntervals } from '../cluster/periods.ts';
import type { SimulatedNode } from '../cluster/scenario.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { inventKernelVersion } from '../machine/kernel.ts';
import { dayMs } from '../units.ts';
import { getMachineReleases } from '../upgrade/releases.ts';
import { buildOomKillLogLines, createDmesgLine, type SimulatedLogLine } from './kernel-lines.ts';
import { getSimulatedKernelLog } from './logs.ts';

type ShutdownCause = 'reboot' | 'rollback' | 'shutdown' | 'reset' | 'crash';

interface BootRecord {
  readonly at: number;
  readonly version: string;
  /** Says how and when the previous boot ended. It is null for the first boot. */
  readonly after: { readonly shutdownCause: ShutdownCause; readonly at: number } | null;
}

/** The earlier boots are the installation, an upgrade from the previous patch, and possibly a crash. */
function listBootsBeforeScenario(
  { bootedAt, talosVersion: version, crash }: SimulatedNode,
  isNew: boolean,
): readonly BootRecord[] {
  if (isNew) return [{ at: bootedAt, version, after: null }];
  const at = crash?.bootedAt ?? bootedAt;
  const older = version.replace(/\d+$/, (patch) => String(Math.max(0, Number(patch) - 1)));
  return [
    { at: at - 40 * dayMs, version: older, after: null },
    { at, version, after: { shutdownCause: 'reboot', at: at - 40_000 } },
    ...(crash ? [{ at: bootedAt, version, after: { shutdownCause: 'crash', at: crash.at } } as const] : []),
  ];
}

/** The first of these faults that was active before a boot determines how the machine went down. */
const shutdownCauseByFault: readonly (readonly [FaultName, ShutdownCause])[] = [
  ['rebooting', 'reboot'],
  ['shutting-down', 'shutdown'],
  ['resetting', 'reset'],
  ['powered-off', 'crash'],
];

function listBootsDuringScenario({ history, actions }: World, node: SimulatedNode): readonly BootRecord[] {
  return findFaultIntervals(history, 'booting', node.address).map(({ from: at }, index, all) => {
    const before = all[index - 1]?.from ?? node.bootedAt;
    const [after = { shutdownCause: 'reboot' as ShutdownCause, at: at - 20_000 }] = shutdownCauseByFault.flatMap(
      ([fault, cause]) =>
        findFaultIntervals(history, fault, node.address)
          .filter(({ from }) => from > before && from <= at)
          .map(({ from }) => ({ shutdownCause: cause, at: from })),
    );
    const past = history.filter((period) => period.at <= at);
    const isRollback = actions.some(
      (action) =>
        'install' in action && action.install === null && action.node === node.address && action.at === after.at,
    );
    return {
      at,
      version: getMachineReleases(node, actions, past, at).running.talosVersion,
      after: isRollback ? { ...after, shutdownCause: 'rollback' } : after,
    };
  });
}

function buildShutdownLogLines({
  shutdownCause: cause,
  at,
}: NonNullable<BootRecord['after']>): readonly SimulatedLogLine[] {
  if (cause === 'crash') return [createDmesgLine(at, 'kern: info', 'cni0: port 3(veth1a2b) entered forwarding state')];
  const request = cause === 'reset' ? 'reset request received. actorID' : `${cause} via API received. actor id`;
  return [
    cause === 'rollback' ? 'rollback via API received' : `${request}: 6f1d2c9e-8a47-4358-a40c-7a1e5f2936b0`,
    `${cause === 'rollback' ? 'reboot' : cause} sequence: 10 phase(s)`,
    'phase cleanup (1/10): 1 tasks(s)',
    'task stopAllPods (1/1): starting',
  ].map((message) => createDmesgLine(at, 'talos', message));
}

/** Only this many of the last routine log lines are kept for each boot. */
const maxRoutineLinesPerBoot = 60;

/** Returns all boots of a machine, oldest first. */
export function listSimulatedBoots(world: World, state: NodeState): readonly BootRecord[] {
  const { scenario } = world;
  const node = scenario.nodes.find(({ address }) => address === state.node.address) ?? state.node;
  const isNew = scenario.bare !== undefined;
  const scenarioBoots = listBootsDuringScenario(world, node).filter(({ at }) => !isNew || at > node.bootedAt);
  return [...listBootsBeforeScenario(node, isNew), ...scenarioBoots];
}

/** Builds /var/log/kernel.log, which holds all boots of a machine in order. */
export function buildKernelLogFile(world: World, state: NodeState): string {
  const boots = listSimulatedBoots(world, state);
  const kills = buildOomKillLogLines(world, state);
  const lines = boots.flatMap(({ at, version }, index) => {
    const end = boots[index + 1]?.after;
    const until = end?.at ?? world.now;
    const routine = getSimulatedKernelLog(world, { ...state, bootedAt: at }).tail(maxRoutineLinesPerBoot, until);
    const earlier = kills.filter((line) => line.at > at && line.at < (routine[0]?.at ?? until));
    return [
      createDmesgLine(
        at,
        'kern: notice',
        `Linux version ${inventKernelVersion(version)} (root@buildkitsandbox) #1 SMP`,
      ),
      createDmesgLine(at, 'talos', `[initramfs] booting Talos ${version}`),
      ...earlier,
      ...routine,
      ...(end ? buildShutdownLogLines(end) : []),
    ];
  });
  return lines.map(({ text }) => text).join('\n');
}
