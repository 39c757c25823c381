import { describe, expect, it } from 'vitest';
import { createMirroredScenario } from '../../../source/simulator/practice/practice.ts';
import { openLab } from '../../helpers/lab.ts';
import { quit } from '../../helpers/live-view.ts';
import { runProgram } from '../../helpers/program.ts';
import { driveRun } from '../../helpers/run-driver.ts';
import { openRunPractice } from '../../helpers/run-practice.ts';
import { openSandbox } from '../../helpers/sandbox.ts';

/** What is wrong, as the practice cluster has it, and what the doctor must name: one machine each. */
const ofMachines: Readonly<Record<string, readonly [fault: string, name: string]>> = {
  'cp-2': ['etcd-slow', 'etcd-slow'],
  'cp-3': ['etcd-not-joining', 'etcd-join'],
  'cp-4': ['static-pods-missing', 'static-pods'],
  'w-01': ['extension-waits', 'extension'],
  'w-02': ['image-missing', 'image-pull'],
  'w-03': ['reboot-hangs', 'stuck'],
  'w-04': ['kubespan-down', 'kubespan'],
  'w-05': ['volume-failed', 'volume'],
  'w-06': ['link-renamed', 'link'],
  'w-07': ['out-of-memory', 'out-of-memory'],
  'w-08': ['name-servers-down', 'dns'],
  'w-09': ['two-nodes', 'two-nodes'],
  'w-10': ['cni-missing', 'cni'],
  'w-11': ['request-pending', 'kubelet-certificate'],
  'w-12': ['disk-full', 'disk-full'],
  'w-13': ['clock-off', 'clock'],
  'w-14': ['maintenance', 'maintenance'],
  'w-15': ['other-cluster', 'other-secrets'],
};

const ofCluster = { 'virtual-ip-missing': 'virtual-ip', 'pod-security': 'pod-security' } as const;

const names = ['cp-1', ...Object.keys(ofMachines), 'cp-5'];

const nodes = names.map(
  (hostname, at) =>
    ({
      hostname,
      address: `10.40.0.${at + 11}`,
      role: hostname.startsWith('cp') ? 'controlplane' : 'worker',
      architecture: 'amd64',
      talosVersion: 'v1.13.1',
      kubernetesVersion: 'v1.34.1',
      schematic: null,
      extensions: [],
      etcdMemberId: null,
      memoryBytes: null,
    }) as const,
);

it('the doctor page opens the log of a crashing service instead of restarting it', async () => {
  const lab = openLab({ faults: ['service-failed:intel'] });
  const terminal = lab.view({ columns: 100, rows: 30 });
  await terminal.waitFor(/nodes 2\/3.*\n ▲ /);
  terminal.write('h');
  await terminal.waitFor(/▸ ▲ intel: kubelet (failed|is in a restart loop)/);
  terminal.write('f');
  await terminal.waitFor(/only you can do this/);
  terminal.write('\r');
  await terminal.waitFor(/intel · kubelet/);
  terminal.write('q');
  await terminal.waitFor(/▸ ▲ intel: kubelet/);
  terminal.write('q');
  await terminal.waitFor(/^ ▸ intel +▲/m);
  await quit(terminal);
});

it('the doctor command never repeats a talosctl call', async () => {
  const lab = await openRunPractice({});
  expect((await lab.run('doctor')).exitCode).toBe(0);
  const calls = lab.talosctl.calls();
  expect(calls.filter((call) => /^(?:kubeconfig|containers|version --client) ?/.test(call))).toHaveLength(3);
  expect(calls).toEqual([...new Set(calls)]);
});

interface Told {
  readonly name: string;
  readonly names: readonly string[];
}

describe('talos-tui doctor', { timeout: 300_000 }, () => {
  it('diagnoses the most commonly reported problems when they all occur at once', async () => {
    const scenario = createMirroredScenario({ name: 'ward', nodes }, Date.now());
    const faults = [
      ...Object.entries(ofMachines).map(([node, [fault]]) => `${fault}:${node}`),
      ...Object.keys(ofCluster),
    ];
    const { run } = await openRunPractice({ scenario, faults });

    const { stdout, exitCode } = await run('doctor', '--json');
    expect(exitCode).toBe(1);
    const { troubles, checks } = JSON.parse(stdout) as {
      readonly troubles: readonly Told[];
      readonly checks: readonly { readonly name: string; readonly notRead: number }[];
    };
    const reported = troubles.map((one) => `${one.names.join()}: ${one.name}`).toSorted();
    const wanted = [
      ...Object.entries(ofMachines).map(([node, [, name]]) => `${node}: ${name}`),
      ...Object.values(ofCluster).map((name) => `: ${name}`),
    ];
    expect(reported).toEqual(wanted.toSorted());
    expect(checks.filter(({ name, notRead }) => name === 'Node objects' && notRead > 0)).toEqual([]);
  });

  it('detects a node that booted the old version after an upgrade', async () => {
    const args = ['upgrade', '--to', 'v1.13.3', '--nodes', 'intel'];
    const driven = await driveRun({ args, faults: ['upgrade-rolls-back:intel'] });
    await driven.begin();
    await driven.confirm('intel');
    await driven.sees('Stopped: intel runs v1.13.1');
    const { stdout } = await driven.lab.run('doctor', '--json');
    const { troubles } = JSON.parse(stdout) as { readonly troubles: readonly Told[] };
    expect(troubles.map((one) => `${one.names.join()}: ${one.name}`)).toEqual(['intel: old-version']);
    await driven.choose('x', 'end');
    await driven.sees('Ended early');
    await driven.quit();
  });

  it('says that the talosconfig has expired, and nothing else', async () => {
    const { run } = await openRunPractice({ faults: ['certificate-expired'] });
    const { stdout, exitCode } = await run('doctor', '--json');
    expect(exitCode).toBe(2);
    expect(JSON.parse(stdout).troubles.map((one: Told) => one.name)).toEqual(['talosconfig']);
  });

  it('finds no problems in a healthy cluster, and completes every check but that of the pod network', async () => {
    const { stdout, exitCode } = await runProgram(openSandbox(), ['doctor', '--demo']);
    expect(stdout).toMatch(/^doctor: nothing is wrong$/m);
    expect(stdout.match(/^not checked: /gm)).toHaveLength(1);
    expect(stdout).toMatch(/not checked: .*pod network \(no ready pod on another node has an HTTP probe\)/);
    expect(exitCode).toBe(0);
  });
});

it('an etcd near its quota is a problem, but blocks no upgrade', async () => {
  const lab = openLab({ faults: ['etcd-nearly-full:intel'] });
  const doctor = await lab.run('doctor');
  expect(doctor.exitCode).toBe(1);
  expect(doctor.stdout).toContain('the etcd database of intel is close to its quota: 1.9 GB of 2.1 GB');
  expect((await lab.run('upgrade', '--dry-run')).exitCode).toBe(0);
});
