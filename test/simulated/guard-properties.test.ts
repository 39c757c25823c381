import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import type { PowerTask } from '../../source/domain/power/types.ts';
import type { KubernetesReport } from '../../source/domain/preflight/survey.ts';
import { listAvailableChoices } from '../../source/domain/run/choices/choices.ts';
import { getConfirmationWord } from '../../source/domain/run/machine/confirmation.ts';
import { getCurrentStep, hasRunSucceeded } from '../../source/domain/run/machine/transitions.ts';
import { createHomelabScenario } from '../../source/simulator/cluster/scenario.ts';
import { reboot, reset, resetVar, rollback, shutdown } from '../domain/run/power-lab.ts';
import { passUntil } from '../helpers/handler-lab.ts';
import { cases } from '../helpers/property-seed.ts';
import { applyRun, openWholeLab, type Program, stateIn, talosRun, type WholeLab } from '../helpers/whole-lab.ts';
import { podOn, workloadReading } from '../helpers/workloads.ts';
import { degraded, lastCopy, vault } from '../state/run/storage-world.ts';

const target = { address: '192.168.1.103', name: 'm1mac' };
const others = ['192.168.1.101', '192.168.1.102'] as const;

interface RunKind {
  readonly task: PowerTask | { readonly kind: 'upgrade'; readonly from: string; readonly to: string };
  /** talosctl asks for the reboot itself, so ending it keeps the node up. */
  readonly isStoppable?: true;
  readonly isDrained?: true;
  readonly staysDown?: true;
}

const runKinds: Readonly<Record<string, RunKind>> = {
  'an upgrade': {
    task: { kind: 'upgrade', from: 'v1.13.1', to: 'v1.13.3' },
    isStoppable: true,
    isDrained: true,
  },
  'an upgrade by the node': { task: { kind: 'upgrade', from: 'v1.12.4', to: 'v1.12.7' }, isDrained: true },
  'a staged configuration': {
    task: { kind: 'apply', source: 'edit', trial: 30, kubernetes: false },
    isStoppable: true,
    isDrained: true,
  },
  'a reboot': { task: { kind: 'reboot', mode: 'default', drain: true }, isStoppable: true, isDrained: true },
  'a reboot without a drain': { task: reboot },
  'a rollback': { task: rollback },
  'a shutdown': { task: shutdown, isDrained: true, staysDown: true },
  'a reset': { task: reset, isDrained: true, staysDown: true },
  'a reset of /var': { task: resetVar, isDrained: true },
};

const breakages = ['replica', 'API servers', 'etcd member', 'budget', 'DaemonSet'] as const;
type Breakage = (typeof breakages)[number];

interface Trouble {
  readonly breakage: Breakage | null;
  /** In seconds after the run began, like the moment at which talos-tui is killed and started again. */
  readonly at: number;
  readonly killAt: number | null;
}

/** When each thing happened, in seconds after the run began. */
interface Moments {
  evicted?: number;
  started?: number;
  down?: number;
  verified?: number;
  ended?: number;
}

/** How long the user thinks, a backup runs, and a pod or a volume needs to leave. In seconds. */
const waitSeconds = 8;
const patienceMs = 90_000;

/** A cluster with a volume of two replicas, a pod with a budget, and a DaemonSet. Each of its waits takes time. */
function clusterParts(lab: WholeLab, isBroken: (breakage: Breakage) => boolean, moments: Moments, clock: () => number) {
  const own = () => lab.runner.world().byName.get(target.address);
  const firstBoot = own()?.bootedAt;
  const asked = new Map<string, number>();
  const isOver = (wait: string): boolean => {
    if (!asked.has(wait)) asked.set(wait, clock());
    return clock() - (asked.get(wait) ?? 0) >= waitSeconds;
  };
  const backup = { key: 'backup', subject: 'photos', message: 'backup', remedy: null, node: null };
  const storage = () => [
    vault({
      busy: clock() < 3 * waitSeconds ? [backup] : [],
      ...(isBroken('replica') && {
        damages: [degraded('photos')],
        hazards: [lastCopy('photos', target.name)],
      }),
    }),
  ];
  return {
    readKubernetes: async (): Promise<KubernetesReport> => ({
      nodes: lab.runner.world().nodes.map(({ hostname, cordoned }) => ({ name: hostname, cordoned, ready: true })),
      evictable: { [target.name]: 1 },
      blocked: [],
      storage: storage(),
    }),
    async evictPods() {
      if (moments.evicted !== undefined) return [];
      if (isBroken('budget')) return [{ pod: 'default/db-0', uid: '1', refusal: 'its disruption budget' }];
      if (isOver('eviction')) moments.evicted = clock();
      return [{ pod: 'default/db-0', uid: '1', refusal: null }];
    },
    listDetaching: async () => (isOver('detaching') ? [] : ['media/photos']),
    patienceMs,
    async readWorkloads() {
      const isCrashing = isBroken('DaemonSet') && own()?.bootedAt !== firstBoot;
      return workloadReading({
        'DaemonSet shop/agent': { pods: [podOn(target.name, isCrashing ? 'CrashLoopBackOff' : null)] },
      });
    },
    editedText: async (_: string, kept: string) => ({
      text: kept.replace(/^machine:$/m, 'machine:\n    env:\n        GRPC_GO_LOG_SEVERITY_LEVEL: info'),
      notes: [],
    }),
  };
}

function breakMachines(lab: WholeLab, breakage: Breakage | null): void {
  if (breakage === 'etcd member') lab.runner.fault({ name: 'node-refused', node: others[1] });
  if (breakage === 'API servers') for (const node of others) lab.runner.fault({ name: 'api-server-crashes', node });
}

async function openCluster({ task }: RunKind): Promise<WholeLab> {
  const versions = task.kind === 'upgrade' ? { talosVersion: task.from, kubernetesVersion: 'v1.34.1' } : {};
  const nodes = createHomelabScenario(Date.UTC(2026, 11, 21)).nodes.map((node) => ({
    ...node,
    ...versions,
    installation: { ...node.installation, hasUuids: true as const },
  }));
  const lab = await openWholeLab({ nodes });
  if (task.kind !== 'rollback') return lab;
  // A rollback needs a previous installation.
  const image = `factory.talos.dev/metal-installer/${nodes[2]?.schematic}:v1.13.3`;
  const upgrade = ['upgrade', '--image', image, '-e', others[0], '-n', target.address];
  expect(
    await passUntil(
      lab.runner.supervise(upgrade, null, () => {}),
      1000,
    ),
  ).toBe(0);
  await vi.advanceTimersByTimeAsync(60_000);
  return lab;
}

/** A user who confirms whatever is asked, tries again after a restart of the program, and overrides nothing. */
function attend(program: Program, askedAt: Map<number, number>, now: number): 'going on' | 'stopped' {
  if (program.runner.getState().kind !== 'ours') return 'going on';
  const state = stateIn(program);
  const turn = getCurrentStep(state);
  if (!askedAt.has(state.ticket)) askedAt.set(state.ticket, now);
  const waited = now - (askedAt.get(state.ticket) ?? now);
  if (state.phase === 'confirming' && turn && waited >= waitSeconds) {
    program.runner.confirm(state.ticket, getConfirmationWord(turn.node, state.plan));
  }
  const isIdle = ['failed', 'paused'].includes(state.phase) || listAvailableChoices(state).includes('override');
  return state.phase === 'ended' || isIdle ? 'stopped' : 'going on';
}

async function play(kind: RunKind, { breakage, at, killAt }: Trouble) {
  const lab = await openCluster(kind);
  let begunAt = Number.POSITIVE_INFINITY;
  const clock = (): number => (Date.now() - begunAt) / 1000;
  const moments: Moments = {};
  const parts = clusterParts(lab, (one) => one === breakage && clock() >= at, moments, clock);
  let program = lab.open(parts, { observe: 5000, patience: patienceMs });
  const { task } = kind;
  const plan = await (task.kind === 'upgrade'
    ? talosRun(lab, program, task.to, others)
    : applyRun(lab, program, task, [target.address]));
  begunAt = Date.now();
  setTimeout(() => breakMachines(lab, breakage), at * 1000);
  lab.steps.onHandOver = () => {
    if (stateIn(program).action !== 'apply') moments.started ??= clock();
  };
  const watching = setInterval(() => {
    const own = lab.runner.world().byName.get(target.address);
    if (own?.reachability !== 'answers' || own.rebooting || own.goingDown) moments.down ??= clock();
  }, 1000);
  expect(program.runner.begin({ ...plan, choices: { ...plan.choices, drainTimeout: 30 } })).toBeNull();
  const askedAt = new Map<number, number>();
  const isStopped = (): boolean => {
    const isOurs = program.runner.getState().kind === 'ours';
    if (isOurs && stateIn(program).nodes[0]?.state === 'done') moments.verified ??= clock();
    return attend(program, askedAt, clock()) === 'stopped';
  };
  await lab.until(() => isStopped() || (killAt !== null && clock() >= killAt), 'stopped');
  if (!isStopped()) {
    await passUntil(program.close());
    program = lab.open(parts, { observe: 5000, patience: patienceMs });
    program.runner.open(plan.clusterId);
    await lab.until(isStopped, 'stopped');
  }
  const state = stateIn(program);
  if (hasRunSucceeded(state)) moments.ended = clock();
  // A talosctl that nobody has stopped would take the node down by now.
  const stoppedAt = clock();
  await lab.until(
    () => moments.down !== undefined || moments.started === undefined || clock() > stoppedAt + 120,
    'late',
  );
  clearInterval(watching);
  await lab.close();
  return { moments, state };
}

/** A reading takes this long to arrive and to be acted on, in seconds. */
const latency = { start: 3, talosctl: 20, verdict: 8 };

function expectSafe(
  kind: RunKind,
  { breakage, at }: Trouble,
  { evicted, started, down, verified, ended }: Moments,
): void {
  const isAfter = (moment: number | undefined, delay: number): boolean => (moment ?? 0) > at + delay;
  if (breakage === 'DaemonSet') {
    if (!kind.staysDown)
      expect([isAfter(verified, latency.verdict), isAfter(ended, latency.verdict)]).toEqual([false, false]);
  } else if (breakage === 'budget') {
    if (kind.isDrained && evicted === undefined) expect(started).toBeUndefined();
  } else {
    expect(isAfter(started, latency.start), 'started').toBe(false);
    if (kind.isStoppable) expect(isAfter(down, latency.talosctl), 'went down').toBe(false);
    // Machines that stay down degrade the data on purpose.
    const isExpected = kind.staysDown && breakage === 'replica';
    if (!isExpected) expect(isAfter(ended, latency.verdict), 'succeeded').toBe(false);
  }
}

const anyTrouble: fc.Arbitrary<Trouble> = fc.record({
  breakage: fc.constantFrom(...breakages),
  at: fc.noBias(fc.oneof(fc.integer({ min: 0, max: 70 }), fc.integer({ min: 0, max: 220 }))),
  killAt: fc.option(fc.noBias(fc.integer({ min: 1, max: 200 })), { freq: 2 }),
});

describe.each(Object.entries(runKinds))('%s', (_, kind) => {
  it('of a healthy cluster succeeds without an override', async () => {
    const { state } = await play(kind, { breakage: null, at: 0, killAt: null });
    expect([state.reasons, state.nodes[0]?.reasons, state.finalProblems, hasRunSucceeded(state)]).toEqual([
      [],
      [],
      [],
      true,
    ]);
  });

  it('never takes down the last healthy instance or verifies a broken node, whenever a fault occurs', async () => {
    await fc.assert(
      fc.property(anyTrouble, async (trouble) => expectSafe(kind, trouble, (await play(kind, trouble)).moments)),
      { numRuns: Number(process.env.TALOS_TUI_PROPERTY_RUNS ?? cases(8)), endOnFailure: true },
    );
  });
});
