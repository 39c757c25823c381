import { isCurrentPod, isTiedToNode } from '../applications/schedule.ts';
import type { RecordedAction } from '../cluster/actions.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { listEvictablePods } from '../kubernetes/kubernetes-objects.ts';
import { createRebootAction } from '../power/await-reboot.ts';
import { minuteMs, secondMs } from '../units.ts';
import { findOtherUpgrade, hasEnded, listUnreachableNodes, tupprId, upgradersByFault } from './state.ts';
import type { OtherUpgrade } from './types.ts';

/** These are scaled by `pace`. */
const workMs = { install: 10_400, drain: 2000 } as const;

/** The waits of tuppr, of a Job and of talosctl. */
const waitsMs = {
  checks: 10 * secondMs,
  checksTimeout: 10 * minuteMs,
  backOff: 10 * secondMs,
  drainTimeout: 5 * minuteMs,
  rebootTimeout: 30 * minuteMs,
  verify: 5 * secondMs,
} as const;

const maxAttempts = { tuppr: 2, talosctl: 1 } as const;

interface StepContext {
  readonly world: World;
  readonly upgrade: OtherUpgrade;
  /** The node that is in progress, or next. */
  readonly state: NodeState;
  /** The time since the step began. */
  readonly ageMs: number;
}

type Step = (context: StepContext) => readonly RecordedAction[];

const moveOn = ({ world, upgrade }: Pick<StepContext, 'world' | 'upgrade'>, changes: Partial<OtherUpgrade>) => ({
  at: world.now,
  node: null,
  otherUpgrade: { ...upgrade, ...changes },
});

const beginAttempt: Step = (context) => [
  moveOn(context, { step: 'install', attempts: [...context.upgrade.attempts, { at: context.world.now }] }),
];

function failAttempt(context: StepContext, error: string): readonly RecordedAction[] {
  const { by, attempts } = context.upgrade;
  const failure = { at: context.world.now, error };
  const step = attempts.length < maxAttempts[by] ? 'back-off' : 'failed';
  return [moveOn(context, { step, attempts: attempts.map((attempt) => ({ failure, ...attempt })) })];
}

const check: Step = (context) => {
  const { world, upgrade, ageMs } = context;
  const moveTo = (step: OtherUpgrade['step']) => (upgrade.step === step ? [] : [moveOn(context, { step })]);
  if (listUnreachableNodes(world, upgrade).length > 0) return moveTo('unreachable');
  if (upgrade.step === 'unreachable') return moveTo('checks');
  if (ageMs < waitsMs.checks) return [];
  if (!isHealthCheckFailing(world, upgrade)) return beginAttempt(context);
  return ageMs < waitsMs.checksTimeout ? [] : moveTo('checks timed out');
};

const isReady = ({ reachability, kubernetesReady, rebooting, kubeletFailed }: NodeState): boolean =>
  reachability === 'answers' && kubernetesReady && !rebooting && !kubeletFailed;

/** Both wait until all nodes are ready. The fault stands for another check of tuppr, which the first node breaks. */
const isHealthCheckFailing = ({ nodes, faults }: World, { by, completed }: OtherUpgrade): boolean =>
  !nodes.every(isReady) ||
  (by === 'tuppr' && completed.length > 0 && faults.some(({ name }) => name === 'tuppr-check-fails'));

const install: Step = (context) => {
  const { world, upgrade, state, ageMs } = context;
  if (ageMs < workMs.install * world.scenario.pace) return [];
  const about = { at: world.now, node: state.node.address };
  const repository = state.installed.installImage?.replace(/:[^:/]+$/, '') ?? 'ghcr.io/siderolabs/installer';
  const image = `${repository}:${upgrade.version}`;
  const pullError = `error pulling upgrade image: error from node ${about.node}: rpc error: code =`;
  if (state.reachability !== 'answers') return failAttempt(context, `${pullError} Unavailable desc = no route to host`);
  if (state.has('upgrade-pull-fails') || state.has('pull-fails'))
    return failAttempt(context, `${pullError} Unknown desc = failed to pull image "${image}": not found`);
  if (state.has('upgrade-install-fails')) {
    const cause = `${about.node}: failed to install to /dev/${state.installed.systemDisk}: no space left on device`;
    return failAttempt(context, `${cause}\nerror during upgrade: node ${about.node}: upgrade failed with exit code 1`);
  }
  return [
    { ...about, image, namespace: 'system' },
    { ...about, install: image },
    { ...about, fault: 'cordoned' },
    moveOn(context, { step: 'drain' }),
  ];
};

const drain: Step = (context) => {
  const { world, state, ageMs } = context;
  if (ageMs < workMs.drain * world.scenario.pace) return [];
  const about = { at: world.now, node: state.node.address };
  const pods = listEvictablePods(world, state);
  const evictions = pods.flatMap(({ name, isHeld, isFollowed }) =>
    isFollowed && !isHeld ? { ...about, evictedPod: name } : [],
  );
  if (evictions.length > 0) return evictions;
  const [namespace, name] = pods.find(({ isHeld }) => isHeld)?.name.split('/') ?? [];
  if (name === undefined)
    return [
      { ...about, evicted: true },
      createRebootAction(world, state, 'before'),
      moveOn(context, { step: 'reboot' }),
    ];
  if (ageMs < waitsMs.drainTimeout) return [];
  const eviction = `error when evicting pods/"${name}" -n "${namespace}"`;
  return failAttempt(context, `error draining node "${state.hostname}": ${eviction}: global timeout reached: 5m0s`);
};

const reboot: Step = (context) => {
  const { world, state, ageMs } = context;
  if (isReady(state))
    return [{ at: world.now, node: state.node.address, clear: 'cordoned' }, moveOn(context, { step: 'verify' })];
  return ageMs < waitsMs.rebootTimeout ? [] : failAttempt(context, `"${state.node.address}": timeout`);
};

/** A node passes if it has the right version. Nobody looks at the applications. */
const verify: Step = (context) => {
  const { upgrade, state, ageMs } = context;
  if (ageMs < waitsMs.verify) return [];
  if (state.node.talosVersion !== upgrade.version) return [moveOn(context, { step: 'failed' })];
  const remaining = upgrade.remaining.slice(1);
  const completed = [...upgrade.completed, state.node.hostname];
  return [moveOn(context, { step: remaining.length > 0 ? 'checks' : 'completed', remaining, completed, attempts: [] })];
};

const steps: Partial<Record<OtherUpgrade['step'], Step>> = {
  ...{ checks: check, 'checks timed out': check, unreachable: check, install, drain, reboot, verify },
  'back-off': (context) => (context.ageMs < waitsMs.backOff ? [] : beginAttempt(context)),
};

/** The target is the next patch release. tuppr takes its own node first, and then the others by name. */
function begin(world: World, by: OtherUpgrade['by']): readonly RecordedAction[] {
  const version = world.scenario.nodes[0]?.talosVersion.replace(/\d+$/, (patch) => String(Number(patch) + 1)) ?? '';
  const own = world.applicationPods.find((pod) => pod.application.id === tupprId && isCurrentPod(pod))?.hostname;
  const remaining = world.nodes
    .flatMap(({ node }) => (node.talosVersion === version ? [] : node.hostname))
    .toSorted((a, b) => Number(b === own) - Number(a === own) || a.localeCompare(b));
  const step = remaining.length > 0 ? 'checks' : 'completed';
  const hasTiedApp = (hostname: string): boolean =>
    world.applicationPods.some((pod) => pod.hostname === hostname && isTiedToNode(pod.application));
  const first = world.byName.get(remaining.find(hasTiedApp) ?? '');
  return [
    ...(first?.has('morning-after')
      ? [{ at: world.now, node: first.node.address, fault: 'upgrade-crashes-tied-app' } as const]
      : []),
    moveOn({ world, upgrade: { by, version, step, remaining, completed: [], attempts: [] } }, {}),
  ];
}

/** Returns what the other upgrader does now, or null if there is none at work. Without its fault, it begins no node. */
export function advanceOtherUpgrade(world: World): readonly RecordedAction[] | null {
  const [by] = world.faults.flatMap(({ name }) => upgradersByFault[name] ?? []);
  const last = findOtherUpgrade(world);
  if (!last) return by ? begin(world, by) : null;
  const { otherUpgrade: upgrade, at } = last;
  const state = world.byName.get(upgrade.remaining[0] ?? '');
  if (!state || hasEnded(upgrade) || (!by && upgrade.attempts.length === 0)) return null;
  // Without a quorum, Kubernetes does not respond.
  if (world.etcd.leader === null) return [];
  return steps[upgrade.step]?.({ world, upgrade, state, ageMs: world.now - at }) ?? [];
}
