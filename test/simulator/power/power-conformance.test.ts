import { describe, expect, it } from 'vitest';
import { withoutGuessedEvents } from '../../helpers/guessed-events.ts';
import { recordedLab } from '../../helpers/recorded-lab.ts';
import { type Recording, readRecordings } from '../../helpers/recordings.ts';
import { start } from '../../helpers/simulate.ts';
import { simulateOverTime } from '../../helpers/simulate-over-time.ts';

const address = '192.168.1.103';

function masked(text: string): string {
  return (
    withoutGuessedEvents(text)
      .replaceAll(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, 'UUID')
      // How often depends on how long the recorder waited, and on how long the node is away.
      .replaceAll(/("[\d.]+": unavailable, retrying\.\.\.\n)+/g, '$1')
  );
}

function recorded(version: string, command: 'reset' | 'shutdown'): Recording {
  const found = readRecordings(version, 'power').find(({ argv }) => argv[0] === command);
  if (!found) throw new Error(`${version} has no ${command}`);
  return found;
}

const labOf = (version: string, recording: Recording) => recordedLab(version, 'power', recording).scenario;

describe('the simulated talosctl matches the recorded output', () => {
  it.each(['v1.6.4', 'v1.9.5'])(
    '%s: reset --graceful --reboot, interrupted while the node is down',
    async (version) => {
      const recording = recorded(version, 'reset');
      const run = await simulateOverTime(recording.argv.join(' '), {
        scenario: labOf(version, recording),
        endAfter: /retrying\.\.\.\n$/,
      });
      expect(masked(run.stderr)).toBe(masked(recording.stderr));
      expect(run.stdout).toBe(recording.stdout);
    },
  );

  it('v1.13.3: shutdown', async () => {
    const recording = recorded('v1.13.3', 'shutdown');
    const run = await simulateOverTime(recording.argv.join(' '), { scenario: labOf('v1.13.3', recording) });
    expect(masked(run.stderr)).toBe(masked(recording.stderr));
    expect([run.exitCode, run.stdout]).toEqual([recording.exitCode, recording.stdout]);
  });

  it('v1.13.3: reset of a node in maintenance mode', async () => {
    const recording = recorded('v1.13.3', 'reset');
    const run = await simulateOverTime(recording.argv.join(' '), {
      scenario: labOf('v1.13.3', recording),
      actions: [{ at: start, fault: 'maintenance', node: address }],
    });
    expect(masked(run.stderr)).toBe(masked(recording.stderr));
    expect([run.exitCode, run.stdout]).toEqual([recording.exitCode, recording.stdout]);
  });
});
