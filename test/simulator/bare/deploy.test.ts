import { describe, expect, it } from 'vitest';
import { createBareScenario } from '../../../source/simulator/bare/machines.ts';
import type { FaultName } from '../../../source/simulator/cluster/fault-catalogue.ts';
import { getCertFingerprint } from '../../../source/simulator/output/checksums.ts';
import { generateAll, openWorkbench, recordedMachines } from '../../helpers/bare-machines.ts';
import { readRecordings } from '../../helpers/recordings.ts';
import { documents, start } from '../../helpers/simulate.ts';

const ryzen = '192.168.1.101';
const intel = '192.168.1.102';
const m1mac = '192.168.1.103';
const unknownAuthority = /x509: certificate signed by unknown authority/;
const certificateRequired = /remote error: tls: certificate required/;

interface MachineStatus {
  readonly spec: { readonly stage: string; readonly status: { readonly ready: boolean } };
}

/** Longer than installation, reboot and first boot. */
const installed = 25;

async function deployed(addresses: readonly string[] = [ryzen, intel, m1mac]) {
  const bench = openWorkbench();
  await generateAll(bench, addresses);
  for (const [at, address] of addresses.entries()) {
    const file = ['ryzen.yaml', 'intel.yaml', 'm1mac.yaml'][at];
    expect(await bench.run(`apply-config --insecure -n ${address} -f ${file}`)).toMatchObject({
      exitCode: 0,
    });
  }
  const stage = async (address: string) => {
    const { stdout } = await bench.run(`get machinestatus -n ${address} -e ${address} -o json`);
    return documents<MachineStatus>(stdout)[0]?.spec;
  };
  return { ...bench, stage };
}

describe('a machine that gets its first configuration', () => {
  it("installs, reboots, and then accepts only that configuration's credentials", async () => {
    const { run, pass, stage } = await deployed([ryzen]);
    pass(2);
    const asked = `get machinestatus -n ${ryzen} -e ${ryzen}`;
    expect((await run(asked)).stderr).toMatch(unknownAuthority);
    expect((await run(`get disks --insecure -n ${ryzen}`)).stderr).toMatch(certificateRequired);
    expect((await run(`apply-config --insecure -n ${ryzen} -f ryzen.yaml`)).stderr).toMatch(certificateRequired);
    pass(8);
    expect((await run(asked)).stderr).toMatch(/connection refused/);
    pass(installed);
    expect(await stage(ryzen)).toMatchObject({ stage: 'booting', status: { ready: false } });
    await run('gen secrets -o other.yaml');
    await run('gen config other https://10.0.0.1:6443 --with-secrets other.yaml -t talosconfig -o strange');
    expect((await run(`--talosconfig strange ${asked}`)).stderr).toMatch(unknownAuthority);
    const kept = await run(`get machineconfig v1alpha1 -n ${ryzen} -e ${ryzen} -o yaml`);
    expect(kept.stdout).toContain('hostname: ryzen');
  });

  it('returns to maintenance mode if the install disk does not exist', async () => {
    const { run, pass } = await deployed([intel]);
    pass(2);
    expect((await run(`get disks --insecure -n ${intel}`)).stderr).toMatch(certificateRequired);
    pass(installed);
    const { stdout } = await run(`get machinestatus --insecure -n ${intel} -o json`);
    expect(documents<MachineStatus>(stdout)[0]?.spec.stage).toBe('maintenance');
  });

  it('receives it only if --cert-fingerprint matches', async () => {
    const bench = openWorkbench();
    await generateAll(bench, [ryzen]);
    const apply = (fingerprint: string) =>
      bench.run(`apply-config --insecure --cert-fingerprint ${fingerprint} -n ${ryzen} -f ryzen.yaml`);
    const [one, other] = (createBareScenario(start).bare ?? []).map(({ node }) => getCertFingerprint(node));
    expect(await apply(other ?? '')).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining("leaf peer certificate doesn't match the provided fingerprints"),
    });
    expect(bench.actions).toEqual([]);
    expect(await apply(one ?? '')).toMatchObject({ exitCode: 0 });
  });
});

describe('bootstrap', () => {
  it('starts etcd on all control planes and then Kubernetes, and cannot be repeated', async () => {
    const { run, pass, stage } = await deployed();
    pass(16);
    expect((await run(`services -n ${ryzen} -e ${ryzen}`)).stdout).toMatch(/ etcd +Waiting /);
    expect((await run(`bootstrap -n ${ryzen} -e ${ryzen}`)).stderr).toContain('bootstrap is not available yet');
    pass(installed);
    expect((await run(`services -n ${ryzen} -e ${ryzen}`)).stdout).toMatch(/ etcd +Preparing /);
    expect((await run(`etcd members -n ${ryzen} -e ${ryzen}`)).exitCode).toBe(1);
    expect(await run(`bootstrap -n ${ryzen} -e ${ryzen}`)).toMatchObject({
      exitCode: 0,
      stdout: '',
      stderr: '',
    });
    pass(12);
    const { stdout } = await run(`etcd members -n ${ryzen} -e ${ryzen}`);
    expect(stdout.match(/ (ryzen|intel|m1mac) /g)).toHaveLength(3);
    expect(await stage(m1mac)).toMatchObject({ stage: 'running', status: { ready: true } });
    expect(await run(`health -n ${ryzen} -e ${ryzen}`)).toMatchObject({ exitCode: 0 });
    for (const address of [ryzen, intel]) {
      expect((await run(`bootstrap -n ${address} -e ${address}`)).stderr).toContain('AlreadyExists');
    }
  });

  it('creates two clusters if run on a second control plane before it has joined', async () => {
    const { run, pass } = await deployed();
    pass(installed);
    for (const address of [ryzen, intel]) {
      expect(await run(`bootstrap -n ${address} -e ${address}`)).toMatchObject({ exitCode: 0 });
    }
    pass(12);
    const { stdout } = await run(`etcd members -n ${ryzen} -e ${ryzen}`);
    expect(stdout).not.toContain('intel');
  });
});

/** What the recorded machines had no time for, or said of themselves. */
const ofOthers = /^(validate|kubeconfig|get|etcd|services)\b/;

it('matches the recorded talosctl output of a full deployment', async () => {
  const bench = openWorkbench(recordedMachines('v1.13.3'));
  const addresses = ['127.0.0.21', '127.0.0.22', '127.0.0.23'];
  await generateAll(bench, addresses);
  bench.files.set('bad.yaml', 'machine:\n    nosuch: 1\n');
  const recordings = readRecordings('v1.13.3', 'deploy').filter(({ argv }) => !ofOthers.test(argv.join(' ')));
  const order = ['--dry-run', 'bad.yaml', 'ryzen.yaml', 'm1mac.yaml', 'intel.yaml', 'endpoint', 'node'];
  const placeOf = (argv: readonly string[]) => {
    const place = order.findIndex((word) => argv.includes(word));
    return place < 0 ? order.length : place;
  };
  // The second machine had its configuration already.
  await bench.run('apply-config --insecure -n 127.0.0.22 -f intel.yaml');
  // Go indents what is in a list by less.
  const masked = (text: string) =>
    text.replaceAll(/FAKE-SECRET-[\w-]+|RkFLRS1TRUNSRVQt[\w+/=]+/g, 'SECRET').replaceAll(/^\+ +/gm, '+ ');
  for (const { argv, ...recorded } of recordings.toSorted((a, b) => placeOf(a.argv) - placeOf(b.argv))) {
    if (argv[0] === 'bootstrap' || argv[0] === 'health') bench.pass(installed);
    const { exitCode, stdout, stderr } = await bench.run(argv.join(' '));
    expect([argv.join(' '), exitCode, stdout, masked(stderr)]).toEqual([
      argv.join(' '),
      recorded.exitCode,
      recorded.stdout,
      masked(recorded.stderr),
    ]);
  }
});

describe('deployment faults', () => {
  /** With the fault from the start, at the machine of that name. */
  async function withFault(name: FaultName, node: string) {
    const bench = openWorkbench({ ...createBareScenario(start), faults: [{ name, node }] });
    await generateAll(bench, [ryzen, intel, m1mac]);
    return bench;
  }

  it.each([
    ['install-fails', 'sda'],
    ['install-disk-gone', null],
  ] as const)('%s: the machine returns to maintenance mode', async (fault, disk) => {
    const { run, pass } = await withFault(fault, 'intel');
    await run(`apply-config --insecure -n ${intel} -f intel.yaml`);
    pass(3);
    expect((await run(`get disks --insecure -n ${intel}`)).stderr).toMatch(certificateRequired);
    pass(installed);
    const { exitCode, stdout } = await run(`get disks --insecure -n ${intel}`);
    expect([exitCode, / (sda) /.exec(stdout)?.[1] ?? null]).toEqual([0, disk]);
  });

  it('other-cluster: the machine rejects both the talosconfig and --insecure', async () => {
    const { run } = await withFault('other-cluster', 'intel');
    expect((await run(`get disks --insecure -n ${intel}`)).stderr).toMatch(certificateRequired);
    expect((await run(`version -n ${intel} -e ${intel}`)).stderr).toMatch(unknownAuthority);
  });

  it('clock-off: bootstrap fails on the affected node, but works on another', async () => {
    const { run, pass } = await withFault('clock-off', 'ryzen');
    for (const [address, host] of [
      [ryzen, 'ryzen'],
      [intel, 'intel'],
    ]) {
      await run(`apply-config --insecure -n ${address} -f ${host}.yaml`);
    }
    pass(installed);
    expect((await run(`bootstrap -n ${ryzen} -e ${ryzen}`)).stderr).toContain('time is not in sync yet');
    expect((await run(`services -n ${ryzen} -e ${ryzen}`)).stdout).toMatch(/ etcd +Waiting .*time sync/);
    expect((await run(`get machinestatus -n ${ryzen} -e ${ryzen} -o json`)).stdout).toContain('"name": "time"');
    expect(await run(`bootstrap -n ${intel} -e ${intel}`)).toMatchObject({ exitCode: 0 });
    pass(12);
    expect((await run(`etcd members -n ${intel} -e ${intel}`)).stdout).not.toContain(' ryzen ');
  });

  it('bootstrapped-before: bootstrap fails with AlreadyExists, and the existing cluster comes up', async () => {
    const { run, pass } = await withFault('bootstrapped-before', 'intel');
    for (const [address, host] of [
      [ryzen, 'ryzen'],
      [intel, 'intel'],
    ]) {
      await run(`apply-config --insecure -n ${address} -f ${host}.yaml`);
    }
    pass(installed);
    expect((await run(`bootstrap -n ${ryzen} -e ${ryzen}`)).stderr).toContain('AlreadyExists');
    pass(10);
    expect((await run(`etcd members -n ${ryzen} -e ${ryzen}`)).stdout).toContain(' intel ');
    expect(await run(`health -n ${ryzen} -e ${ryzen}`)).toMatchObject({ exitCode: 0 });
  });
});

it('a virtual IP is unreachable until etcd runs', async () => {
  const bench = openWorkbench();
  await generateAll(bench, [ryzen]);
  bench.files.set(
    'vip.yaml',
    'machine: {network: {interfaces: [{interface: enp5s0, dhcp: true, vip: {ip: 192.168.1.100}}]}}',
  );
  await bench.run('machineconfig patch ryzen.yaml --patch @vip.yaml -o vip-ryzen.yaml');
  await bench.run(`apply-config --insecure -n ${ryzen} -f vip-ryzen.yaml`);
  bench.pass(installed);
  const asked = `version -n ${ryzen} -e 192.168.1.100`;
  expect((await bench.run(asked)).stderr).toContain('192.168.1.100:50000: connect: no route to host');
  await bench.run(`bootstrap -n ${ryzen} -e ${ryzen}`);
  bench.pass(5);
  expect(await bench.run(asked)).toMatchObject({ exitCode: 0 });
});
