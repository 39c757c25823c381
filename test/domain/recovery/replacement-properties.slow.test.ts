import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { planAction } from '../../../source/domain/actions/plan-action.ts';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import type { Loaded } from '../../../source/domain/base/loaded.ts';
import type { KubernetesMachine } from '../../../source/domain/cluster/inventory/kubernetes-nodes.ts';
import { defaultUpgradeChoices } from '../../../source/domain/preflight/plan.ts';
import {
  emptyReplacementHistory,
  nextReplacementStep,
  type ReplacementStep,
  recordStep,
} from '../../../source/domain/recovery/replacement.ts';
import { buildPlanInput } from '../../../source/state/preflight/plan-input.ts';
import { findNodeRemains } from '../../../source/state/selectors.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import {
  answeringContact,
  failingContact,
  homelabMembers,
  homelabNode,
  memberId,
  ok,
  readAt,
} from '../../helpers/nodes.ts';
import { makeInput } from '../../helpers/plans.ts';
import { cases } from '../../helpers/property-seed.ts';
import { releases } from '../../helpers/releases.ts';

/* m1mac is replaced in a world that changes between any two steps. The onlooker knows only that world and the steps. */

const mostly = <T>(usual: T, ...others: readonly T[]) =>
  fc.oneof({ weight: 5, arbitrary: fc.constant(usual) }, { weight: 1, arbitrary: fc.constantFrom(...others) });

const moments = fc.record({
  talos: mostly<string>('silent', 'responds', 'missed once'),
  isReady: fc.boolean(),
  kubernetes: mostly<string>('read', 'failed', 'stale'),
  isEtcdRead: mostly(true, false),
  isOtherDown: mostly(false, true),
  isReadOnly: mostly(false, true),
  /** The step fails, or talos-tui is killed before or after its effect. */
  outcome: mostly<string>('done', 'failed', 'killed'),
  takesMs: fc.constantFrom(3000, 50_000, 130_000),
});
type Moment = typeof moments extends fc.Arbitrary<infer T> ? T : never;

const calm: Moment = {
  ...{ talos: 'silent', isReady: false, kubernetes: 'read', isEtcdRead: true },
  ...{ isOtherDown: false, isReadOnly: false, outcome: 'done', takesMs: 3000 },
};

interface World {
  hasMember: boolean;
  hasObject: boolean;
  readonly objectName: string;
}

const error = { kind: 'timeout', message: 'timed out', hint: null } as const;
const stale = <T>(value: T): Loaded<T> => ({ status: 'stale', value, at: readAt, error });
const { survey } = makeInput();

function seen(world: World, moment: Moment, now: number) {
  const failing = { ...failingContact(moment.talos === 'silent' ? 3 : 1), since: now };
  const node = homelabNode('m1mac', {}, { contact: moment.talos === 'responds' ? answeringContact : failing });
  const intel = homelabNode('intel', {}, moment.isOtherDown ? { contact: failingContact(3) } : {});
  const members = homelabMembers.filter(({ hostname }) => world.hasMember || hostname !== 'm1mac');
  const objectsWith = (ready: boolean): readonly KubernetesMachine[] =>
    world.hasObject ? [{ name: world.objectName, role: 'controlplane', ready, addresses: [node.address] }] : [];
  // An old list says NotReady, whatever is true now.
  const unread =
    moment.kubernetes === 'stale' ? stale(objectsWith(false)) : ({ status: 'failed', at: now, error } as const);
  const state = clusterOf([homelabNode('ryzen'), intel, node], {
    etcdMembers: moment.isEtcdRead ? ok(members) : stale(members),
    kubernetesNodes: moment.kubernetes === 'read' ? ok(objectsWith(moment.isReady)) : unread,
    readOnly: moment.isReadOnly,
  });
  const input = buildPlanInput(state, survey, defaultUpgradeChoices, releases, now);
  return findNodeRemains(state, node, (request) => planAction(request, input));
}

/** What the onlooker has seen since talos-tui was started. */
interface Session {
  wasAsked: boolean;
  wasSaved: boolean;
  firstWaitAt: number | null;
}

/** The promises that this step breaks. */
function broken(step: ReplacementStep, world: World, moment: Moment, session: Session, now: number) {
  const isRead = moment.kubernetes === 'read';
  const kind = step.kind === 'remove' ? step.request.kind : step.kind;
  const anyRemoval = {
    'its Talos API may respond': moment.talos !== 'silent',
    'its Node is Ready': isRead && world.hasObject && moment.isReady,
    'Kubernetes is unknown, and nobody was asked': !isRead && !session.wasAsked,
    'the session is read-only': moment.isReadOnly,
  };
  const rules: Partial<Record<typeof kind, Record<string, boolean>>> = {
    'remove member': {
      ...anyRemoval,
      'there is no snapshot': !session.wasSaved,
      'the member list is unknown': !moment.isEtcdRead,
      'etcd has no quorum': moment.isOtherDown,
      'the member is gone': !world.hasMember,
      'it is another member':
        'request' in step && 'memberId' in step.request && step.request.memberId !== memberId('m1mac'),
    },
    'delete node': {
      ...anyRemoval,
      'the member is left': world.hasMember,
      'the Node object is gone or unknown': !world.hasObject || !isRead,
    },
    join: { 'something is left': world.hasMember || world.hasObject, 'Kubernetes is unknown': !isRead },
    wait: { 'two minutes are over': now - (session.firstWaitAt ?? now) >= 120_000 },
    ask: { 'Kubernetes could tell': isRead, 'the user has answered': session.wasAsked },
  };
  return Object.entries(rules[kind] ?? {}).flatMap(([rule, isBroken]) => (isBroken ? [`${kind}: ${rule}`] : []));
}

/** The user runs the command again whenever it ends. @returns the kinds of all steps */
function play(world: World, all: readonly Moment[]): readonly string[] {
  const fresh = (): Session => ({ wasAsked: false, wasSaved: false, firstWaitAt: null });
  let history = emptyReplacementHistory;
  let session = fresh();
  let now = readAt;
  return all.map((moment) => {
    const step = nextReplacementStep(seen(world, moment, now), history, now, formatUnboundStep);
    expect(broken(step, world, moment, session, now)).toEqual([]);
    if (step.kind === 'remove' && moment.outcome !== 'failed') {
      world[step.request.kind === 'remove member' ? 'hasMember' : 'hasObject'] = false;
    }
    if (step.kind === 'ask') session.wasAsked = true;
    if (step.kind === 'snapshot') session.wasSaved = true;
    if (step.kind === 'wait') session.firstWaitAt ??= now;
    history = recordStep(history, step, now);
    if (moment.outcome !== 'done' || !('request' in step)) [history, session] = [emptyReplacementHistory, fresh()];
    now += moment.takesMs;
    return step.kind;
  });
}

it('checks everything before a step that cannot be undone, and finishes once the machine is dead', async () => {
  const worlds = fc.record({
    hasMember: mostly(true, false),
    hasObject: mostly(true, false),
    objectName: fc.constantFrom('m1mac', 'm1mac.lan'),
  });
  const met = new Set<string>();
  await fc.assert(
    fc.property(worlds, fc.array(moments, { maxLength: 12 }), (world, all) => {
      const kinds = play({ ...world }, [...all, calm, calm, calm, calm]);
      for (const kind of kinds.slice(0, all.length)) met.add(kind);
      expect(kinds.at(-1)).toBe('join');
    }),
    { numRuns: cases(500) },
  );
  expect([...met].toSorted()).toEqual(['ask', 'blocked', 'join', 'remove', 'snapshot', 'wait']);
});
