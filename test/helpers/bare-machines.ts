import { createBareScenario } from '../../source/simulator/bare/machines.ts';
import type { RecordedAction } from '../../source/simulator/cluster/actions.ts';
import type { Scenario, TalosctlVersion } from '../../source/simulator/cluster/scenario.ts';
import { type Simulated, simulate, start } from './simulate.ts';

/** The practice machines at the addresses of the recorded ones; the fourth was no Talos. */
export function recordedMachines(version: string): Scenario {
  const scenario = createBareScenario(start);
  const [ryzen, intel, m1mac, , , other] = scenario.bare ?? [];
  const machines = [ryzen, intel, m1mac, other].flatMap((machine) => machine ?? []);
  return {
    ...scenario,
    talosctlVersion: version.slice(1) as TalosctlVersion,
    bare: machines.map((machine, at) => ({
      ...machine,
      node: { ...machine.node, address: `127.0.0.${21 + at}`, talosVersion: version },
    })),
  };
}

/** Machines, a folder of files and a clock that only `pass` moves. */
export function openWorkbench(scenario: Scenario = createBareScenario(start)) {
  const files = new Map<string, string>();
  const actions: RecordedAction[] = [];
  let now = start;
  return {
    files,
    actions,
    pass: (seconds: number) => {
      now += seconds * 1000;
    },
    run: (command: string): Promise<Simulated> =>
      simulate(command, {
        scenario,
        files,
        actions: [...actions],
        recorded: actions,
        now,
        later: [{ actions, now: now + 60_000 }],
      }),
  };
}

export type Workbench = ReturnType<typeof openWorkbench>;

/** Secrets, a configuration for each machine, and its talosconfig in use: what `apply-config` needs. */
export async function generateAll(bench: Workbench, addresses: readonly string[]): Promise<void> {
  const [first = ''] = addresses;
  const config = `gen config homelab https://${first}:6443 --with-secrets secrets.yaml`;
  const disks = ['/dev/nvme0n1', '/dev/sda', '/dev/vda'];
  const hosts = ['ryzen', 'intel', 'm1mac'];
  const commands = ['gen secrets -o secrets.yaml', `${config} -t talosconfig -o new`, 'config merge new'];
  for (const [at] of addresses.entries()) {
    const host = hosts[at] ?? '';
    bench.files.set(`${host}.patch`, `apiVersion: v1alpha1\nkind: HostnameConfig\nauto: "off"\nhostname: ${host}\n`);
    commands.push(
      `${config} --install-disk ${disks[at]} --config-patch @${host}.patch -t controlplane -o ${host}.yaml`,
    );
  }
  for (const command of commands) {
    const { exitCode, stderr } = await bench.run(command);
    if (exitCode !== 0) throw new Error(`${command}: ${stderr}`);
  }
}
