import { describe, expect, it } from 'vitest';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import { nodeName } from '../../../source/domain/cluster/nodes/node.ts';
import { hasEtcdImage, isEtcdEmptyInLog } from '../../../source/domain/recovery/control-plane-state.ts';
import { nextRestoreStep, updateRestoreProgress } from '../../../source/domain/recovery/next-restore.ts';
import {
  formatRestorePreview,
  getRestoreStepLabel,
  previewRestore,
} from '../../../source/domain/recovery/restore-preview.ts';
import { createRestoreProgress, type RestoreObservation } from '../../../source/domain/recovery/restore-state.ts';
import { selectEtcd, selectNodes } from '../../../source/state/selectors.ts';
import { homelabNode, readAt } from '../../helpers/nodes.ts';
import { etcdStates } from '../../ui/etcd/etcd-states.ts';
import { addressOf, type Plane, sightOf } from './restore-world.ts';

const minute = 60_000;
const runs = { etcd: 'runs' } as const;
const waits = { etcd: 'waits' } as const;
const off = { etcd: 'runs', isOff: true } as const;
const led: Plane = { etcd: 'runs', leader: 1 };

const named = (value: unknown) =>
  JSON.parse(JSON.stringify(value, (_key, one) => (one?.contact ? nodeName(one) : one)));

/** The dry run, after nothing has changed for so long. */
function dryRun(planes: readonly Plane[], rest: Partial<RestoreObservation> = {}, waitedMs = 0) {
  const sight = sightOf(planes, rest);
  const measured = new Map(sight.nodes.map(({ address }) => [address, []]));
  const memory = {
    ...updateRestoreProgress(createRestoreProgress(), { ...sight, now: sight.now - waitedMs }),
    measured,
  };
  const preview = previewRestore(sight, memory);
  const lines = formatRestorePreview(
    sight,
    preview,
    {
      file: 'db',
      isCopy: sight.snapshot.isCopy,
      before: [],
    },
    formatUnboundStep,
  );
  return {
    step: named(preview.step),
    outlook: getRestoreStepLabel(sight, preview),
    asked: preview.questions.map((one) => (one.kind === 'accept' ? one.risk : one.kind)),
    commands: lines.flatMap((line) => (typeof line === 'string' ? [] : [line.command])),
    text: lines.filter((line) => typeof line === 'string').join('\n'),
  };
}

const wipedAgo = (index: number, ms: number) => ({
  orders: { restore: null, wipes: new Map([[addressOf(index), readAt - ms]]), removed: [] },
});
const orderedAgo = (index: number, ms: number) => ({
  orders: { restore: { address: addressOf(index), at: readAt - ms }, wipes: new Map(), removed: [] },
});

it.each(['healthy', 'degraded', 'alarm', 'learner'] as const)(
  'does not restore an etcd that has quorum: %s',
  (name) => {
    const state = etcdStates[name];
    const sight = sightOf([], { nodes: selectNodes(state.nodes), etcd: selectEtcd(state) });
    expect(nextRestoreStep(sight, createRestoreProgress())).toEqual({ kind: 'has quorum' });
  },
);

describe('before the first wipe', () => {
  it('does not wait for the etcd of a removed member, which keeps exiting', () => {
    expect(dryRun([runs, { etcd: 'removed' }, off]).step).toMatchObject({
      kind: 'wipe',
      controlPlanes: ['cp1', 'cp2'],
    });
  });

  it('asks to give up on each unreachable control plane, and saves a snapshot', () => {
    expect(dryRun([runs, off, off])).toMatchObject({
      asked: ['give up', 'give up'],
      step: { kind: 'wipe', controlPlanes: ['cp1'] },
      commands: [
        'talos-tui etcd snapshot backups/ -n 10.0.0.1',
        'talosctl reset --graceful=false --reboot --system-labels-to-wipe=EPHEMERAL --endpoints 10.0.0.1 -n 10.0.0.1',
      ],
    });
  });

  it('asks about unseen members when etcd has no leader, even if discovery lists none', () => {
    const forgotten = { ...off, isForgotten: true };
    expect(dryRun([runs, forgotten, forgotten]).asked).toEqual(['unseen members']);
    expect(dryRun([runs, off, forgotten]).asked).toEqual(['give up', 'unseen members']);
    expect(dryRun([runs, runs, runs]).asked).toEqual(['unseen members']);
    expect(dryRun([runs, waits, waits], { isListIncomplete: true }).asked).toEqual(['unseen members']);
  });

  it('asks about a foreign snapshot and a missing checksum, and offers newer saved data', () => {
    const snapshot = { isCopy: true, revision: 5, nodes: ['work-1'] };
    const newestSaved = { file: 'saved.db', revision: 6, at: readAt };
    expect(dryRun([runs, waits, waits], { snapshot, newestSaved }).asked).toEqual(['foreign', 'no checksum', 'choose']);
  });

  it.each([
    [
      { etcd: 'runs', isInit: true },
      { kind: 'blocked', blocker: 'init' },
    ],
    [
      { etcd: 'runs', isContainer: true },
      { kind: 'blocked', blocker: 'container' },
    ],
    [{ etcd: 'no image' }, { kind: 'blocked', blocker: 'pull failed' }],
    [
      { etcd: 'runs', isUnread: true },
      { kind: 'blocked', blocker: 'unread' },
    ],
    [
      { etcd: 'runs', isClockOff: true },
      { kind: 'wait', what: 'clock' },
    ],
    [{ etcd: 'pulls' }, { kind: 'wait', what: 'image' }],
    [{ etcd: 'starts' }, { kind: 'wait', what: 'start' }],
  ] satisfies [Plane, object][])(
    'blocks or waits even if only the last control plane has a problem: %j',
    (last, step) => {
      expect(dryRun([runs, waits, last], {}, 2 * minute).step).toEqual({ ...step, controlPlanes: ['cp3'] });
    },
  );

  it('plans to wipe only the ETCD partition if there is one', () => {
    expect(dryRun([{ ...runs, partitions: ['ETCD'] }, waits, waits]).commands.at(-1)).toContain('-to-wipe=ETCD ');
  });
});

describe('a damaged etcd', () => {
  it('is restored if all members crash, after showing the panic and commands to copy the data', () => {
    const { asked, outlook, text, commands } = dryRun([{ etcd: 'crashes' }, { etcd: 'crashes' }, { etcd: 'crashes' }]);
    expect([asked, outlook]).toEqual([['crashes'], 'wipe']);
    expect(text).toContain('cp2: panic: freepages');
    expect(commands.filter((one) => one.startsWith('talosctl copy'))).toHaveLength(3);
  });

  it('is treated as crashed after hanging for a minute', () => {
    expect(dryRun([{ etcd: 'hangs' }]).outlook).toBe('unknown');
    expect(dryRun([{ etcd: 'hangs' }], {}, minute)).toMatchObject({ asked: ['crashes'], outlook: 'wipe' });
  });

  it('is restored if all members are corrupt, and their data is not offered', () => {
    const corrupt = { ...led, isCorrupt: true };
    expect(
      dryRun([corrupt, corrupt, corrupt], { newestSaved: { file: 'saved.db', revision: 900, at: readAt } }),
    ).toMatchObject({
      asked: ['corrupt'],
      step: { kind: 'wipe', hasLeader: true },
    });
    expect(dryRun([corrupt, corrupt, led]).outlook).toBe('has quorum');
    // The leader is sound, but cannot be reached from here.
    expect(dryRun([off, corrupt, corrupt]).outlook).toBe('has quorum');
  });

  it('can be restored if the corrupt member is unknown, after suggesting a less drastic repair', () => {
    const unsure = { ...led, seesCorruption: true };
    const { asked, step, text } = dryRun([unsure, unsure, unsure]);
    expect([asked, step]).toMatchObject([['corrupt'], { kind: 'wipe', hasLeader: true }]);
    expect(text).toContain('If only one member differs');
  });

  it('shows the error of a failed restore, even one that someone else started', () => {
    const { step, text } = dryRun([{ etcd: 'bad restore' }, waits, waits]);
    expect(step).toMatchObject({ kind: 'wipe', controlPlanes: ['cp1'] });
    expect(text).toMatch(/cp1 could not be restored: .*no space left/);
    expect(dryRun([{ etcd: 'bad restore' }, { etcd: 'pulls' }]).text).toContain('no space left');
  });
});

describe('after the wipes', () => {
  it('an etcd that gave up joining after 30 minutes is still empty', () => {
    const snapshot = { isCopy: true, revision: 5, nodes: [] };
    expect(dryRun([{ etcd: 'gave up' }, { etcd: 'gave up' }, waits], { snapshot }).commands).toEqual([
      'talosctl bootstrap --recover-from=db --recover-skip-hash-check --endpoints 10.0.0.1 -n 10.0.0.1',
    ]);
  });

  it('resends the restore request to the same control plane if a restart lost it', () => {
    expect(dryRun([waits, waits, waits], orderedAgo(1, minute)).step).toMatchObject({
      kind: 'wait',
      what: 'order',
    });
    expect(dryRun([waits, waits, waits], orderedAgo(1, 3 * minute)).step).toMatchObject({
      kind: 'recover',
      controlPlane: 'cp2',
    });
  });

  it('waits for a rebooting node instead of giving up on it', () => {
    expect(dryRun([off, runs, waits], wipedAgo(0, minute))).toMatchObject({
      asked: [],
      step: { what: 'restart' },
    });
  });

  it('reports the wiped nodes if the old etcd regains quorum', () => {
    const { step, text, outlook } = dryRun([led, led, waits], wipedAgo(2, 5 * minute));
    expect([step, outlook]).toEqual([
      { kind: 'quorum returned', controlPlanes: ['cp3'], missing: ['cp3'] },
      'has quorum',
    ]);
    expect(text).toContain('cp3 was wiped 5 min ago, and is not an etcd member now');
    expect(dryRun([led, led, led], wipedAgo(2, 5 * minute)).step).toMatchObject({ missing: [] });
    expect(dryRun([led, led, led], wipedAgo(2, 3000 * minute)).step.kind).toBe('has quorum');
  });
});

describe('after the restore', () => {
  it.each([
    [waits, 0, 'wait', undefined],
    [waits, 5, 'advise', 'talosctl dmesg --endpoints 10.0.0.3 -n 10.0.0.3'],
    [{ ...led, isLearner: true }, 5, 'advise', 'talos-tui logs cp3 -s etcd'],
    [{ etcd: 'gave up' }, 0, 'advise', 'talos-tui reboot cp3'],
    [runs, 0, 'wait', undefined],
    [{ ...runs, leader: 3, partitions: ['ETCD'] }, 1, 'advise', 'talos-tui fix wipe-etcd cp3'],
  ] satisfies [Plane, number, string, string | undefined][])(
    'picks the next step for a control plane in state %j after %i min',
    (last, minutes, kind, command) => {
      const { step, commands } = dryRun([led, led, last], orderedAgo(0, 10 * minute), minutes * minute);
      expect([step.kind, commands[0]]).toEqual([kind, command]);
    },
  );

  it('restarts worker kubelets that were started before the restore', () => {
    const stepWith = (changedAt: number, state = 'Running', message = '') => {
      const kubelet = { id: 'kubelet', state, health: 'OK', message, changedAt } as const;
      const worker = homelabNode('m1mac', { machineType: 'worker', services: [kubelet] });
      return dryRun([led], { ...orderedAgo(0, minute), nodes: [...sightOf([led]).nodes, worker] }).step.kind;
    };
    expect([stepWith(readAt - 2 * minute), stepWith(readAt)]).toEqual(['restart kubelet', 'finished']);
    const crash = 'Error running Containerd(kubelet), going to restart forever: task "kubelet" failed';
    expect(stepWith(readAt, 'Waiting', crash)).toBe('restart kubelet');
  });
});

it.each([
  ['docker.io/library/store:v3.6.5', 'store:v3.6.5', true],
  ['registry.k8s.io/etcd@sha256:1f', 'registry.k8s.io/etcd:v3.6.5@sha256:1f', true],
  ['registry.k8s.io/etcd:v3.5.21', 'registry.k8s.io/etcd:v3.6.5', false],
  ['registry.k8s.io/etcd:v3.5.21', null, true],
  ['ghcr.io/siderolabs/kubelet:v1.34.1', null, false],
])('decides whether %s matches the etcd image %s', (listed, wanted, isSo) => {
  expect(hasEtcdImage([listed], wanted)).toBe(isSo);
});

it('says how old the saved data is, because an earlier restore may have left it', () => {
  const offer = (ageMs: number) =>
    dryRun([runs, waits, waits], { newestSaved: { file: 'saved.db', revision: 900, at: readAt - ageMs } }).text;
  expect(offer(0)).toMatch(/<1 min ago: revision 900.*Restore yours only if/s);
  expect(offer(90 * 24 * 60 * minute)).toMatch(/90 d ago: revision 900.*from an earlier restore/s);
});

it('the kernel log proves an empty etcd only until the service changes its state', () => {
  // As in Talos 1.13.3: system/service_runner.go and system/services/etcd.go.
  const prepares = '[talos] service[etcd](Preparing): Running pre state';
  const started = '[talos] service[etcd](Running): Started task etcd (PID 2817) for container etcd';
  const other = '[talos] service[kubelet](Running): Health check successful';
  const empty =
    '[talos] etcd is waiting to join the cluster, if this node is the first node in the cluster, please run `talosctl bootstrap` against one of the following IPs:';
  expect(isEtcdEmptyInLog([prepares, empty, other])).toBe(true);
  expect(isEtcdEmptyInLog([empty])).toBe(true);
  expect(isEtcdEmptyInLog([])).toBe(false);
  expect(isEtcdEmptyInLog([prepares, other])).toBe(false);
  expect(isEtcdEmptyInLog([prepares, empty, started, prepares])).toBe(false);
});
