import type { FaultName } from './fault-catalogue.ts';
import { dmesgLine, type LogLine, memoryKillLines } from './kernel-lines.ts';
import { getSimulatedKernelLog } from './logs.ts';
import { stretches } from './periods.ts';
import { getMachineReleases } from './releases.ts';
import type { SimulatedNode } from './scenario.ts';
import { dayMs } from './units.ts';
import type { NodeState, World } from './world-state.ts';

type ShutdownCause = 'reboot' | 'shutdown' | 'reset' | 'crash';

interface Boot {
  readonly at: number;
  readonly version: string;
  /** Says how and when the previous boot ended. It is null for the first boot. */
  readonly after: { readonly way: ShutdownCause; readonly at: number } | null;
}

/** The earlier boots are the installation, an upgrade from the previous patch, and possibly a crash. */
function declaredBoots({ bootedAt, talosVersion: version, crash }: SimulatedNode, isNew: boolean): readonly Boot[] {
  if (isNew) return [{ at: bootedAt, version, after: null }];
  const at = crash?.bootedAt ?? bootedAt;
  const older = version.replace(/\d+$/, (patch) => String(Math.max(0, Number(patch) - 1)));
  return [
    { at: at - 40 * dayMs, version: older, after: null },
    { at, version, after: { way: 'reboot', at: at - 40_000 } },
    ...(crash ? [{ at: bootedAt, version, after: { way: 'crash', at: crash.at } } as const] : []),
  ];
}

/** The first of these faults that was active before a boot determines how the machine went down. */
const ways: readonly (readonly [FaultName, ShutdownCause])[] = [
  ['rebooting', 'reboot'],
  ['shutting-down', 'shutdown'],
  ['resetting', 'reset'],
  ['powered-off', 'crash'],
];

function practisedBoots({ history, actions }: World, node: SimulatedNode): readonly Boot[] {
  return stretches(history, 'booting', node.address).map(({ from: at }, index, all) => {
    const before = all[index - 1]?.from ?? node.bootedAt;
    const [after = { way: 'reboot' as ShutdownCause, at: at - 20_000 }] = ways.flatMap(([fault, cause]) =>
      stretches(history, fault, node.address)
        .filter(({ from }) => from > before && from <= at)
        .map(({ from }) => ({ way: cause, at: from })),
    );
    const past = history.filter((period) => period.at <= at);
    return { at, version: getMachineReleases(node, actions, past, at).running.talosVersion, after };
  });
}

function lastLines({ way: cause, at }: NonNullable<Boot['after']>): readonly LogLine[] {
  if (cause === 'crash') return [dmesgLine(at, 'kern: info', 'cni0: port 3(veth1a2b) entered forwarding state')];
  const request = cause === 'reset' ? 'reset request received. actorID' : `${cause} via API received. actor id`;
  return [
    `${request}: 6f1d2c9e-8a47-4358-a40c-7a1e5f2936b0`,
    `${cause} sequence: 10 phase(s)`,
    'phase cleanup (1/10): 1 tasks(s)',
    'task stopAllPods (1/1): starting',
  ].map((message) => dmesgLine(at, 'talos', message));
}

/** Only the last routine lines of each boot are included. */
const maxRoutineLinesPerBoot = 60;

/** Builds /var/log/kernel.log, which holds all boots of a machine in order. */
export function keptKernelLog(world: World, state: NodeState): string {
  const { scenario, now } = world;
  const node = scenario.nodes.find(({ address }) => address === state.node.address) ?? state.node;
  const isNew = scenario.bare !== undefined;
  const practised = practisedBoots(world, node).filter(({ at }) => !isNew || at > node.bootedAt);
  const boots = [...declaredBoots(node, isNew), ...practised];
  const kills = memoryKillLines(world, state);
  const lines = boots.flatMap(({ at, version }, index) => {
    const end = boots[index + 1]?.after;
    const until = end?.at ?? now;
    const routine = getSimulatedKernelLog(world, { ...state, bootedAt: at }).tail(maxRoutineLinesPerBoot, until);
    const earlier = kills.filter((line) => line.at > at && line.at < (routine[0]?.at ?? until));
    return [
      dmesgLine(at, 'kern: notice', 'Linux version 6.18.29-talos (root@buildkitsandbox) #1 SMP'),
      dmesgLine(at, 'talos', `[initramfs] booting Talos ${version}`),
      ...earlier,
      ...routine,
      ...(end ? lastLines(end) : []),
    ];
  });
  return lines.map(({ text }) => text).join('\n');
}
