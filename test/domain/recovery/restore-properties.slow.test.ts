import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { nextRestoreStep, updateRestoreProgress } from '../../../source/domain/recovery/next-restore.ts';
import {
  createRestoreProgress,
  isRestoreOutcome,
  type RestoreProgress,
  type RestoreStep,
  withAnswer,
} from '../../../source/domain/recovery/restore-state.ts';
import { readAt } from '../../helpers/nodes.ts';
import { cases } from '../../helpers/property-seed.ts';
import { addressOf, type Plane, sightOf } from './restore-world.ts';

/* A world that knows the truth, and an onlooker that judges each step by it, with none of the rules under test. */

/** `data`: whose data is on its disk. */
type Machine = Plane & { readonly data: 'old' | 'restored' | null };

const rarely = fc.integer({ min: 0, max: 11 }).map((number) => number === 0);
const sometimes = fc.integer({ min: 0, max: 3 }).map((number) => number === 0);

const states: readonly Pick<Machine, 'etcd' | 'data'>[] = [
  ...Array.from({ length: 6 }, () => ({ etcd: 'runs', data: 'old' }) as const),
  ...(['hangs', 'crashes', 'starts', 'pulls', 'no image', 'bad restore'] as const).map(
    (etcd) => ({ etcd, data: 'old' }) as const,
  ),
  ...(['waits', 'waits', 'gave up', 'pulls'] as const).map((etcd) => ({ etcd, data: null })),
];

const machines = fc
  .record({
    state: fc.constantFrom(...states),
    isOff: sometimes,
    isForgotten: sometimes,
    isInit: rarely,
    isContainer: rarely,
    isClockOff: rarely,
    isUnread: rarely,
    partitions: fc.constantFrom([], [], ['ETCD']),
  })
  .map(({ state, ...rest }): Machine => ({ ...state, ...rest, isForgotten: rest.isOff && rest.isForgotten }));

/** Switching on one machine brings quorum back here, which random machines reach too seldom to rely on. */
const twoOff = [false, true, true].map((isOff): Machine => ({ etcd: 'runs', data: 'old', isOff }));

const worlds = fc.record({
  start: fc.oneof(
    { weight: 4, arbitrary: fc.array(machines, { minLength: 3, maxLength: 3 }) },
    { weight: 1, arbitrary: fc.constant(twoOff) },
  ),
  isCorrupt: sometimes,
  isCopy: sometimes,
  isForeign: sometimes,
  /** What happens after each step. */
  events: fc.array(
    fc.tuple(fc.constantFrom('', '', '', 'repair', 'repair', 'switch on', 'switch off', 'kill'), fc.nat(2)),
    { minLength: 40, maxLength: 40 },
  ),
});
type World = typeof worlds extends fc.Arbitrary<infer T> ? T : never;

const runsOn = ({ etcd, isOff }: Machine): boolean => etcd === 'runs' && !isOff;

/** The old etcd needs two members. A restored one starts alone. */
function withLeaders(all: readonly Machine[], isCorrupt: boolean): readonly Machine[] {
  return all.map((one) => {
    const peers = all.filter((other) => runsOn(other) && other.data === one.data);
    const [leader] = peers.length >= (one.data === 'old' ? 2 : 1) ? peers : [];
    return {
      ...one,
      leader: leader ? all.indexOf(leader) + 1 : null,
      isCorrupt: isCorrupt && all.every(({ data }) => data !== 'restored'),
    };
  });
}

function afterEvent(one: Machine, event: string): Machine {
  if (event === 'switch on') return { ...one, isOff: false, isForgotten: false };
  if (event === 'switch off') return { ...one, isOff: true };
  if (event !== 'repair') return one;
  const isEarly = ['starts', 'pulls', 'no image'].includes(one.etcd);
  const etcd = isEarly ? (one.data === null ? 'waits' : 'runs') : one.etcd;
  return { ...one, etcd, isClockOff: false, isUnread: false };
}

/** What it has heard, e.g. "save 10.0.0.1" or "accept corrupt". */
type Heard = Set<string>;

function againstMachine(one: Machine, address: string, heard: Heard): readonly string[] {
  if (one.isOff)
    return heard.has(`give up ${address}`) || heard.has(`wipe ${address}`) ? [] : [`${address} was not given up`];
  const isDue = one.data !== null && !heard.has(`wipe ${address}`);
  const faults = {
    'is init': one.isInit,
    'is a container': isDue && one.isContainer,
    'is not ready':
      !heard.has(`wipe ${address}`) &&
      (one.isClockOff || one.isUnread || ['starts', 'pulls', 'no image'].includes(one.etcd)),
    'has sound data and a leader': runsOn(one) && one.leader && !(one.isCorrupt && heard.has('accept corrupt')),
    'was not saved': isDue && one.etcd !== 'bad restore' && !heard.has(`save ${address}`),
    'was not measured': isDue && one.partitions?.length === 0 && !heard.has(`measure ${address}`),
  };
  return Object.entries(faults).flatMap(([fault, isSo]) => (isSo ? [`${address} ${fault}`] : []));
}

/** Everything that speaks against wiping any control plane now. */
function againstWipe(all: readonly Machine[], heard: Heard, world: World): readonly string[] {
  const ofMachines = all.flatMap((one, index) => (one.isForgotten ? [] : againstMachine(one, addressOf(index), heard)));
  const isAlone = all.some(({ isForgotten }) => isForgotten) && all.some((one) => runsOn(one) && !one.leader);
  return [
    ...ofMachines,
    ...(isAlone && !heard.has('accept unseen members') ? ['others may exist'] : []),
    ...againstSnapshot(heard, world),
  ];
}

const againstSnapshot = (heard: Heard, { isCopy, isForeign }: World): readonly string[] => [
  ...(isCopy && !heard.has('accept no checksum') ? ['no checksum'] : []),
  ...(isForeign && !heard.has('accept foreign') ? ['foreign'] : []),
];

function objections(step: RestoreStep, all: readonly Machine[], heard: Heard, world: World): readonly string[] {
  const saves = [...heard].filter((one) => one.startsWith('newer'));
  const isUnchosen = saves.length > 0 && !heard.has('choose') && !heard.has('accept corrupt');
  const choice = isUnchosen ? ['newer data was not offered'] : [];
  if (step.kind === 'wipe') return [...againstWipe(all, heard, world), ...choice];
  if (step.kind === 'recover') {
    const old = all.filter(({ isOff, data }) => !isOff && data !== null).map(() => 'a control plane has data');
    return [...old, ...againstWipe(all, heard, world), ...choice];
  }
  const hidesWipe = step.kind === 'has quorum' && [...heard].some((one) => one.startsWith('wipe'));
  return hidesWipe ? ['nothing to restore, after a wipe'] : [];
}

function heardIn(step: RestoreStep): readonly string[] {
  if (step.kind === 'accept') return [`accept ${step.risk}`];
  if (step.kind === 'measure') return step.controlPlanes.map(({ address }) => `measure ${address}`);
  if (step.kind === 'save' && step.canAsk) return [`save ${step.controlPlane.address}`, 'newer data'];
  return ['controlPlane' in step ? `${step.kind} ${step.controlPlane.address}` : step.kind];
}

function remembered(memory: RestoreProgress, step: RestoreStep): RestoreProgress {
  switch (step.kind) {
    case 'give up':
    case 'accept':
    case 'choose':
      return withAnswer(memory, step);
    case 'save':
      return { ...memory, saved: new Map(memory.saved).set(step.controlPlane.address, step.canAsk) };
    case 'measure':
      return {
        ...memory,
        measured: new Map([...memory.measured, ...step.controlPlanes.map(({ address }) => [address, []] as const)]),
      };
    case 'advise':
      return {
        ...memory,
        reportedProblems: [...memory.reportedProblems, { address: step.controlPlane.address, problem: step.problem }],
      };
    default:
      return memory;
  }
}

function afterStep(one: Machine, address: string, step: RestoreStep, all: readonly Machine[]): Machine {
  if (step.kind === 'wipe' && step.controlPlane.address === address) return { ...one, data: null, etcd: 'pulls' };
  const joins = one.etcd === 'waits' && all.some((other) => runsOn(other) && other.data === 'restored');
  const isOrdered = step.kind === 'recover' && step.controlPlane.address === address;
  return joins || isOrdered ? { ...one, data: 'restored', etcd: 'runs' } : one;
}

/** Plays a restore in which the user agrees to everything. @returns the kinds of its steps */
function play(world: World): readonly string[] {
  let all = world.start as readonly Machine[];
  let memory = createRestoreProgress();
  let restore: { address: string; at: number } | null = null;
  const wipes = new Map<string, number>();
  const heard: Heard = new Set();
  const kinds: string[] = [];
  const snapshot = {
    isCopy: world.isCopy,
    revision: 100,
    nodes: [world.isForeign ? 'work-1' : 'cp1', ...(world.isForeign ? [] : ['cp2', 'cp3'])],
  };
  for (const [turn, [event, target]] of world.events.entries()) {
    const now = readAt + turn * 30_000;
    all = withLeaders(all, world.isCorrupt);
    const newestSaved = heard.has('newer data') ? { file: 'saved.db', revision: 200, at: now } : null;
    const sight = sightOf(all, { now, snapshot, newestSaved, orders: { restore, wipes, removed: [] } });
    memory = updateRestoreProgress(memory, sight);
    const step = nextRestoreStep(sight, memory);
    kinds.push(step.kind);
    expect(objections(step, all, heard, world), kinds.join(', ')).toEqual([]);
    if (isRestoreOutcome(step)) break;
    for (const one of heardIn(step)) heard.add(one);
    if (step.kind === 'wipe') wipes.set(step.controlPlane.address, now);
    if (step.kind === 'recover') restore = { address: step.controlPlane.address, at: now };
    memory = remembered(memory, step);
    if (event === 'kill')
      memory = createRestoreProgress({ lost: memory.lost, accepted: memory.accepted, choice: memory.choice });
    all = all.map((one, index, before) =>
      afterEvent(afterStep(one, addressOf(index), step, before), index === target ? event : ''),
    );
  }
  return kinds;
}

it('everything that can be checked is checked before a step that cannot be undone', async () => {
  const counts = new Map<string, number>();
  await fc.assert(
    fc.property(worlds, (world) => {
      for (const kind of new Set(play(world))) counts.set(kind, (counts.get(kind) ?? 0) + 1);
    }),
    { numRuns: cases(1500), endOnFailure: true },
  );
  // A restore that never does anything would pass, too.
  for (const kind of ['wipe', 'recover', 'finished', 'blocked', 'quorum returned']) {
    expect(counts.get(kind), kind).toBeGreaterThan(2);
  }
}, 60_000);
