import { afterAll, describe, expect, it } from 'vitest';
import packageJson from '../../package.json' with { type: 'json' };
import { cleanUp, openProgram, runProgram } from '../helpers/program.ts';
import { closeRunPractices, openRunPractice } from '../helpers/run-practice.ts';
import { endsWell, working } from '../helpers/run-survivor.ts';
import { openSandbox } from '../helpers/sandbox.ts';

// scripts/check-release.ts starts these: the program is the executable, alone on a machine that has no Node.
afterAll(cleanUp);
afterAll(closeRunPractices);

describe('the executable, without Node', () => {
  it('prints its version', async () => {
    const { stdout, exitCode } = await runProgram(openSandbox(), ['--version'], { PATH: '/usr/bin:/bin' });
    expect({ stdout, exitCode }).toEqual({ stdout: `${packageJson.version}\n`, exitCode: 0 });
  });

  it('opens the practice cluster', async () => {
    const terminal = openProgram(openSandbox(), ['--demo'], { columns: 120, rows: 40 });
    await terminal.waitFor(/ryzen .*● healthy[\s\S]*intel .*● healthy[\s\S]*m1mac .*● healthy/);
    terminal.write('q');
    expect(await terminal.waitForExit()).toEqual({ exitCode: 0, signal: 0 });
  });

  it('shows a live view', async () => {
    const lab = await openRunPractice();
    const terminal = lab.open([]);
    await terminal.waitFor(/ryzen .*● healthy[\s\S]*intel .*● healthy[\s\S]*m1mac .*● healthy/);
    lab.fault('service-failed:intel');
    await terminal.waitFor(/intel .*kubelet/);
    terminal.write('q');
    expect(await terminal.waitForExit()).toEqual({ exitCode: 0, signal: 0 });
  });

  it('upgrades three nodes despite kill -9 midway', () =>
    endsWell([working('install', 'intel', 'talos-tui'), working('reboot', 'm1mac', 'talos-tui', 'supervisor')], {
      pace: 0.2,
    }));
});
