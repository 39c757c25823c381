import { describe, expect, it } from 'vitest';
import { getCommandTraits } from '../../../source/domain/run/machine/progress.ts';
import { createUpgradeProgressParser } from '../../../source/talosctl/parse/upgrade-progress.ts';
import { recordedLab } from '../../helpers/recorded-lab.ts';
import { type Recording, readRecordings } from '../../helpers/recordings.ts';
import { simulateOverTime } from '../../helpers/simulate-over-time.ts';

type Action = 'upgrade' | 'reset';

function recorded(action: Action): Recording {
  const found = readRecordings('v1.13.3', 'real-vm-commands').find(({ argv }) => argv[0] === action);
  if (!found) throw new Error(`there is no recorded ${action}`);
  return found;
}

/** The same command on a worker of the practice cluster. */
async function simulated(action: Action): Promise<string> {
  const recording = recorded(action);
  const line = recording.argv.join(' ').replace('10.77.0.12', '192.168.1.104').replace('v1.13.4', 'v1.13.3');
  const { scenario } = recordedLab('v1.13.3', 'workers', recording);
  return (await simulateOverTime(line, { scenario })).stderr;
}

const textOf = (line: string): string => line.replace(/^\S+: /, '').replace(/^(pulled image) .*/, '$1');

/** Each line at which another phase starts to run, with that phase. */
function phasesIn(action: Action, stderr: string): readonly string[] {
  const following = createUpgradeProgressParser(getCommandTraits(action, recorded(action).argv), 0);
  const running = () => following.progress().steps.findLast(({ state }) => state === 'running')?.name;
  return stderr.split('\n').flatMap((line) => {
    const before = running();
    following.push('stderr', `${line}\n`, 0);
    const now = running();
    return now === undefined || now === before ? [] : [`${now} at ${textOf(line)}`];
  });
}

/** The lines from the node's first event until it is away. */
function shutdownIn(stderr: string): readonly string[] {
  const lines = stderr.split('\n').map(textOf);
  const first = lines.findIndex((line) => line.startsWith('actor ID')) + 1;
  return lines.slice(first, lines.indexOf('unavailable, retrying...'));
}

it('detects each phase of a recorded real upgrade at the right line, never early', () => {
  expect(phasesIn('upgrade', recorded('upgrade').stderr)).toEqual([
    'install at pulled image',
    'drain at upgrade completed',
    'reboot at node drained',
    'down at error: stopAllServices task completed',
    'boot at sequence: initialize action: START',
    'services at phase: startEverything action: START',
    'uncordon at waiting for node to become Ready',
  ]);
});

it("shows an installer's line that lacks the node's prefix", () => {
  const { argv, stderr } = recorded('upgrade');
  const following = createUpgradeProgressParser(getCommandTraits('upgrade', argv), 0);
  following.push('stderr', stderr.replace(/(?<=as default entry\n).*/s, ''), 0);
  expect(following.progress().steps[1]?.text).toBe('sd-boot: using Talos-v1.13.3.efi as default entry');
});

describe.each(['upgrade', 'reset'] as const)('a simulated %s', (action) => {
  it('has the phases of a real machine, at the same lines', async () => {
    expect(phasesIn(action, await simulated(action))).toEqual(phasesIn(action, recorded(action).stderr));
  });

  it('prints the same shutdown lines as a real machine', async () => {
    expect(shutdownIn(await simulated(action))).toEqual(shutdownIn(recorded(action).stderr));
  });
});
