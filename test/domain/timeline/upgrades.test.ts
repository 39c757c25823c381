import { describe, expect, it } from 'vitest';
import type { FailingApp } from '../../../source/domain/apps/app-checks.ts';
import { buildTimelineEntries, createTimelineContext } from '../../../source/domain/timeline/entries.ts';
import { type TimelineNote, toMachineSnapshot } from '../../../source/domain/timeline/notes.ts';
import {
  draftUpgradeResults,
  mapLatestChanges,
  noteApps,
  noteUpgraders,
} from '../../../source/domain/timeline/upgrades.ts';
import { appKey } from '../../helpers/apps.ts';
import {
  crashingPod,
  minute,
  type NodeParts,
  newTalos,
  oldTalos,
  troubledApp,
  tupprAt,
  upgradeNode,
  upgradeNodes,
} from '../../helpers/upgrades.ts';

const intel = upgradeNode('intel', { upgraded: 0, by: null });
const machine = toMachineSnapshot(intel);
const boot = (at: number, version: string, of = machine): TimelineNote => ({
  kind: 'boot',
  machine: of,
  at: minute(at),
  marker: String(at),
  version,
});
const boots = [boot(-5000, oldTalos), boot(0, newTalos)];
const toInput = (notes: readonly TimelineNote[]) => ({ notes, nodes: [intel], changes: [], now: minute(300) });
const findChange = (...notes: readonly TimelineNote[]) =>
  mapLatestChanges(notes, [intel], createTimelineContext(toInput(notes))).get(intel.address)?.versionChange;
const listTexts = (...notes: readonly TimelineNote[]) =>
  buildTimelineEntries(toInput(notes)).flatMap(({ at, text }) => (at > minute(-100) ? text : []));

describe('a change of version', () => {
  const change = { from: oldTalos, to: newTalos, at: minute(0), by: null };

  it('is known from the boot that was seen last, also after a later reboot', () => {
    expect(findChange(...boots, boot(200, newTalos))).toEqual(change);
    expect(findChange(boot(0, newTalos), boot(200, newTalos))).toBeUndefined();
  });

  it('is known from the kernel log alone', () => {
    const logged = (at: number, loggedVersion: string) =>
      ({
        startedAt: minute(at),
        previousEndedAt: null,
        cause: 'unknown',
        detail: null,
        hardware: null,
        loggedVersion,
      }) as const;
    const log = {
      kind: 'log',
      machine,
      at: minute(300),
      marker: '0',
      boots: [logged(-5000, oldTalos), logged(0, newTalos)],
    } as const;
    expect(findChange(log, boot(0, newTalos))).toEqual(change);
  });

  it('names the controller that reported it, and not its new install image as a change of its own', () => {
    const notes = noteUpgraders([intel], [tupprAt({ phase: 'idle', completed: ['intel'], since: minute(20) })]);
    const configured = (at: number): TimelineNote => ({ kind: 'configured', machine, at: minute(at) });
    expect(findChange(...boots, ...notes)?.by).toBe('tuppr');
    expect(listTexts(...boots, ...notes, configured(3), configured(60))).toEqual([
      'Talos v1.13.3 → v1.13.9, by tuppr',
      'configuration changed outside talos-tui',
    ]);
    expect(noteUpgraders([intel], [tupprAt({ current: ['intel'] })])).toEqual(notes);
  });

  it('is known from the controller alone if the node booted during its run', () => {
    const unseen = { ...intel, versionChange: undefined };
    const note = (edited: number, ended: number) =>
      noteUpgraders(
        [unseen],
        [tupprAt({ phase: 'idle', completed: ['intel'], editedAt: minute(edited), since: minute(ended) })],
      );
    expect(findChange(boot(0, newTalos), ...note(-5, 20))).toEqual({ ...change, from: null, by: 'tuppr' });
    expect(listTexts(boot(0, newTalos), ...note(-5, 20))).toEqual(['Talos upgraded to v1.13.9, by tuppr']);
    expect([note(5, 20), note(-20, -5)]).toEqual([[], []]);
  });

  it.each([
    ['found the node upgraded the next day', intel, tupprAt({ completed: ['intel'], since: minute(1000) })],
    ['names another version', intel, { ...tupprAt({ completed: ['intel'] }), version: oldTalos }],
    ['works on another node', intel, tupprAt({ current: ['ryzen'] })],
    [
      'lists a node that we upgraded',
      upgradeNode('intel', { upgraded: 0, by: 'you' }),
      tupprAt({ completed: ['intel'] }),
    ],
  ])('names no controller that %s', (_, node, tuppr) => {
    expect(noteUpgraders([node], [tuppr])).toEqual([]);
  });
});

describe('the result of an upgrade', () => {
  const apps = (at: number, until: number, ...failing: readonly Partial<FailingApp>[]): TimelineNote => ({
    ...{ kind: 'apps', at: minute(at), until: minute(until), count: 12 },
    failing: failing.map((one) => ({ key: appKey('zigbee'), version: newTalos, since: 0, changedAt: 0, ...one })),
  });
  const listResults = (...notes: readonly TimelineNote[]) =>
    listTexts(...boots, ...notes).filter((text) => !text.startsWith('Talos'));

  it('says that what ran before still runs, whatever failed before', () => {
    expect(listResults(apps(-900, -1), apps(1, 2))).toEqual([
      'on v1.13.9, everything that ran before still runs (12 apps)',
    ]);
    expect(listResults(apps(-900, -1, { version: oldTalos }), apps(1, 5, {}))).toEqual([
      expect.stringContaining('still runs (11 apps)'),
    ]);
  });

  it('names what no longer runs', () => {
    expect(listResults(apps(-900, -1), apps(1, 5, {}), apps(6, 300))).toEqual([
      'not running after the change to v1.13.9: apps/zigbee',
    ]);
  });

  it('is given once for nodes that follow each other', () => {
    const second = toMachineSnapshot(upgradeNode('ryzen'));
    const notes = [boot(-5000, oldTalos, second), boot(20, newTalos, second), apps(-900, -1), apps(1, 5), apps(21, 25)];
    expect(listResults(...notes)).toHaveLength(1);
  });

  it.each([
    ['nothing was seen before', [apps(1, 5)]],
    ['nothing was seen after', [apps(-900, -1)]],
    ['the pods have had no time to crash', [apps(-900, -1), apps(1, 1.9)]],
    ['an application still starts', [apps(-900, -1), apps(1, 5, { isBrief: true })]],
  ])('is not given if %s', (_, notes) => {
    expect(listResults(...notes)).toEqual([]);
  });
});

it('checks no application while a node restarts, but beside one that has long been off', () => {
  const note = (parts: NodeParts) =>
    noteApps([], { nodes: upgradeNodes(parts), apps: new Map(), upgrade: null, now: minute(1) });
  expect([note({ silent: 0 }), note({ upgraded: 0, stage: 'booting' })]).toEqual([[], []]);
  expect([note({}), note({ silent: -60 })].flat()).toMatchObject([{ kind: 'apps' }, { kind: 'apps' }]);
});

it('begins a new check of the applications after the latest change of version, with the version that one fails on', () => {
  const zigbee = troubledApp(6, [crashingPod('m1mac', 6)]);
  const nodes = upgradeNodes({ upgraded: 0 }, { upgraded: 5 });
  const last = { at: minute(1), until: minute(2), count: 1, failing: [] };
  expect(
    noteApps([last], { nodes, apps: new Map([[zigbee.key, zigbee]]), upgrade: null, now: minute(7) }),
  ).toMatchObject([{ at: minute(7), failing: [{ version: newTalos }] }]);
});

it('gives each of two upgrades its own result, as a warning only if something broke', () => {
  const failing = [{ key: appKey('zigbee'), version: 'v1.13.10', since: 0, changedAt: 0 }];
  const apps = (at: number) =>
    ({ kind: 'apps', at: minute(at), until: minute(at + 5), count: 3, failing: [] }) as const;
  const change = (at: number, to: string) => ({ from: oldTalos, to, at: minute(at), by: null });
  const changes = [change(100, 'v1.13.10'), change(0, newTalos)];
  const listResults = (...notes: readonly TimelineNote[]) =>
    draftUpgradeResults(notes, changes).map(({ at, severity }) => [at, severity]);
  expect(listResults(apps(-60), apps(1), { ...apps(200), failing })).toEqual([
    [minute(2), 'calm'],
    [minute(200), 'warning'],
  ]);
  expect(listResults(apps(-60), apps(200))).toEqual([[minute(200), 'calm']]);
});
