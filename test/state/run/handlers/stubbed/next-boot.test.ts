import { describe, expect, it, vi } from 'vitest';
import type { PowerOverride } from '../../../../../source/domain/power/types.ts';
import { runStepCheck } from '../../../../../source/state/run/handlers/check.ts';
import { noMachineReadings, readMachines } from '../../../../../source/state/run/handlers/read-inventory.ts';
import { readVolumes } from '../../../../../source/talosctl/parse/disks.ts';
import { comparedNode } from '../../../../domain/comparison/compare-lab.ts';
import { readHostedRecording, runningTalos, summarize } from '../../../../helpers/changing-talos.ts';
import { homelabNodes } from '../../../../helpers/cluster.ts';
import { ok } from '../../../../helpers/nodes.ts';
import { workers } from '../../../../helpers/plans.ts';
import { failing, finish, type HandlerStubs, runOf, signal, stepOf, stubHandlers, worker } from './handler-stubs.ts';

const failed = readVolumes(readHostedRecording('failed-tpm-volume'));
const ready = failed.map((volume) => ({ ...volume, phase: 'ready' }));
const tpmVolume = { kind: 'UserVolumeConfig', name: 'data', encryption: { keys: [{ slot: 0, tpm: {} }] } };
const pihole = { kind: 'ContainerConfig', name: 'pihole' };
const held = expect.stringMatching(/the volume u-data is not ready/);

const open = (documents: readonly object[] = [], talos = 'v1.15.0') =>
  stubHandlers({
    nodes: [...homelabNodes, ...workers(1, { version: runningTalos(talos) })],
    survey: { configuration: ok(summarize(documents)), volumes: ok(ready), hostedContainers: ok([]) },
  });

const rebootRun = (overrides: readonly PowerOverride[] = []) =>
  runOf(
    [{}],
    { action: 'reboot', step: stepOf({ action: 'reboot', isStarted: false }) },
    { nodes: [worker], task: { kind: 'reboot', mode: 'default', drain: true, overrides } },
  );

describe('the check before the question', () => {
  const check = ({ options, report }: HandlerStubs) =>
    finish(runStepCheck(options, rebootRun(), worker, 'reboot', report, signal));

  it('sees a volume and a container that were configured after the plan', async () => {
    const lab = open();
    lab.responses.configuration = summarize([tpmVolume, pihole]);
    lab.responses.volumes = failed;
    const { blocked, found } = await check(lab);
    expect(blocked).toContainEqual(held);
    expect(found?.hosted).toEqual(['container pihole']);
  });

  it.each([
    ['v1.15.0', ['configuration']],
    ['v1.13.9', []],
  ])('asks a node of %s that has neither for no state', async (talos, expected) => {
    const lab = open([], talos);
    expect((await check(lab)).blocked).toEqual([]);
    expect(lab.takeReads().filter((name) => /configuration|volumes|hosted/.test(name))).toEqual(expected);
  });

  it('has the configurations of an upgrade validated first', async () => {
    const { options, report } = open([], 'v1.13.1');
    const validateForTarget = vi.fn(async () => {});
    await finish(
      runStepCheck(
        { ...options, validateForTarget },
        runOf([{}], {}, { nodes: [worker] }),
        worker,
        'upgrade',
        report,
        signal,
      ),
    );
    expect(validateForTarget).toHaveBeenCalledWith([
      { name: 'w-1', address: worker.address, from: 'v1.13.1', to: worker.toVersion, isInstalled: true },
    ]);
  });
});

it.each<[string, object, readonly PowerOverride[], unknown]>([
  ['has failed during the drain', failed, [], held],
  ['is still ready', ready, [], null],
  ['was ready, and cannot be read now', failing(), [], null],
  ['has failed, and was overridden', failed, [{ check: 'nodes', address: worker.address, key: 'volume/u-data' }], null],
])('decides right before the reboot on a volume that %s', async (_, response, overrides, expected) => {
  const { handlers, responses } = open([tpmVolume]);
  responses.volumes = response;
  expect(await finish(handlers.findRestartBlocker(rebootRun(overrides), worker, 'reboot', signal))).toEqual(expected);
});

it.each([
  ['for its baseline, if it has one configured', [pihole], undefined, 1],
  ['for no baseline without one', [], undefined, 0],
  ['after its reboot, if it had one', [], [{ kind: 'container', id: 'pihole' }] as const, 1],
  ['not after its reboot, if it had none', [pihole], [], 0],
])('reads the containers of a node %s', async (_, documents, items, count) => {
  const { options, planes, readsOf } = open(documents);
  const target = { node: worker, ...(items && { baseline: comparedNode({ items }).baseline }) };
  await finish(readMachines(options, planes, { targets: [target], isFull: false, before: noMachineReadings }, signal));
  expect(readsOf('hostedContainers')).toHaveLength(count);
  expect(readsOf('hostedMachines')).toEqual([]);
});
