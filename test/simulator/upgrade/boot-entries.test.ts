import { expect, it } from 'vitest';
import { getBootEntryVersion } from '../../../source/domain/talos/boot-entries.ts';
import type { RecordedAction } from '../../../source/simulator/cluster/actions.ts';
import { createHomelabScenario } from '../../../source/simulator/cluster/scenario.ts';
import { createTalosClient } from '../../../source/talosctl/client.ts';
import { defaultBootEfiVarPath, parseDefaultBootEntry } from '../../../source/talosctl/parse/boot-entries.ts';
import { answer, expectCalls } from '../../helpers/fake-runner.ts';
import { readRecordings } from '../../helpers/recordings.ts';
import { documents, simulate, start } from '../../helpers/simulate.ts';
import { simulateOverTime } from '../../helpers/simulate-over-time.ts';

const node = '192.168.1.103';
const scenario = createHomelabScenario(start);
const [recorded] = readRecordings('v1.13.3', 'real-vm-old-entry-chosen');
const specOf = (stdout = '') => documents<{ spec: { bootedEntry: string } }>(stdout)[0]?.spec;

/** Runs the commands two minutes apart. @returns the booted entry and the default version after each */
async function entriesAfter(commands: readonly string[], given: readonly RecordedAction[] = []) {
  let lab = { scenario, actions: given, now: start };
  const seen: string[] = [];
  for (const command of commands) {
    const { actions, now } = await simulateOverTime(`${command} -n ${node}`, lab);
    lab = { scenario, actions, now: now + 120_000 };
    const booted = await simulate(`get bootedentry -o json -n ${node}`, lab);
    const variable = await simulate(`read ${defaultBootEfiVarPath} -n ${node}`, lab);
    seen.push(`${specOf(booted.stdout)?.bootedEntry} ${getBootEntryVersion(parseDefaultBootEntry(variable.stdout))}`);
  }
  return seen;
}

const upgradeTo = (version: string) => `upgrade --image ghcr.io/siderolabs/installer:${version}`;

it('a second rollback returns to the newer version, as on a real machine', async () => {
  expect(await entriesAfter([upgradeTo('v1.13.4'), 'rollback', 'rollback'])).toEqual([
    'talos-v1.13.4.efi v1.13.4',
    'talos-v1.13.1.efi v1.13.1',
    'talos-v1.13.4.efi v1.13.4',
  ]);
});

it('a version that panics stays the default until a rollback', async () => {
  const first = await simulateOverTime(`${upgradeTo('v1.13.4')} -n ${node}`, {
    scenario,
    now: start - 600_000,
  });
  const actions: readonly RecordedAction[] = [...first.actions, { at: start, fault: 'upgrade-panics', node }];
  const real = specOf(recorded?.stdout)?.bootedEntry;
  expect(await entriesAfter([upgradeTo('v1.13.5'), 'rollback'], actions)).toEqual([
    `${real} v1.13.5`,
    `${real} v1.13.4`,
  ]);
});

it('finishes an installation without talosctl, and a second one deletes the running image', async () => {
  const stopped = await simulateOverTime(`${upgradeTo('v1.13.4')} -n ${node}`, {
    scenario,
    now: start - 600_000,
    endAfter: /running Talos installer/,
  });
  const { actions } = stopped;
  const isInstalling = async (now: number) =>
    (await simulate(`get servicepids -o json -n ${node}`, { scenario, actions, now })).stdout.includes('"installer"');
  expect([stopped.exitCode, await isInstalling(stopped.now), await isInstalling(start)]).toEqual([1, true, false]);
  const old = 'talos-v1.13.1.efi v1.13.1';
  const installed = 'talos-v1.13.4.efi v1.13.4';
  expect(await entriesAfter(['reboot', 'rollback'], actions)).toEqual([installed, old]);
  expect(await entriesAfter([upgradeTo('v1.13.4'), 'rollback'], actions)).toEqual([installed, installed]);
});

const variableOf = (name: string): string => `\u0007\0\0\0${Buffer.from(`${name}\0`, 'utf16le').toString()}`;

it('reads the default boot version, and leaves it unknown when permission is denied', async () => {
  const denied = answer({
    exitCode: 1,
    stderr: 'error reading: rpc error: code = PermissionDenied desc = not authorized\n',
  });
  const answers = [
    [answer({ stdout: variableOf('Talos-v1.13.5.efi') }), 'v1.13.5'],
    [answer({ stdout: variableOf('Talos-v1.14.0-rc.1~2.efi') }), 'v1.14.0-rc.1'],
    [answer({ stdout: variableOf('windows.conf') }), null],
    [answer({ stdout: variableOf('Talos-v1.13.4.efi') }), 'v1.13.4'],
    [answer({ stdout: variableOf('Talos-v1.13.4~1.efi') }), 'Talos-v1.13.4~1.efi'],
    [denied, null],
  ] as const;
  for (const [given, version] of answers) {
    const runner = expectCalls([
      ['get bootedentry -o json -n 10.77.0.12 -e 127.0.0.1', answer({ stdout: recorded?.stdout ?? '' })],
      [`read ${defaultBootEfiVarPath} -n 10.77.0.12 -e 127.0.0.1`, given],
    ]);
    const via = { endpoint: '127.0.0.1', timeoutMs: 1000 };
    const { values, errors } = await createTalosClient(runner).read('defaultVersion', ['10.77.0.12'], via);
    expect([[...values.values()], errors.size]).toEqual([[version], 0]);
  }
});
