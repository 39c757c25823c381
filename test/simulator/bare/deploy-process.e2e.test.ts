import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { afterEach, expect, it, vi } from 'vitest';
import { startKubernetesApi } from '../../../source/simulator/kubernetes/kubernetes-api.ts';
import { createBareScenario, createPracticeCluster } from '../../../source/simulator/practice/practice.ts';
import { compileCache } from '../../helpers/sandbox.ts';

const program = join(import.meta.dirname, '..', '..', '..', 'dist', 'simulated-talosctl.js');
const folder = mkdtempSync(join(tmpdir(), 'talos-tui-deploy-'));
const practice = createPracticeCluster({
  scenario: { ...createBareScenario(Date.now()), hasVaryingLoad: true, pace: 0.02 },
});

afterEach(() => {
  practice.remove();
  rmSync(folder, { recursive: true, force: true });
});

function talosctl(command: string) {
  const { status, stdout, stderr } = spawnSync(process.execPath, [program, ...command.split(' ')], {
    cwd: folder,
    env: { ...practice.environment, NODE_COMPILE_CACHE: compileCache },
    encoding: 'utf8',
  });
  return { command, exitCode: status, stdout, stderr };
}

const machines = [
  { host: 'ryzen', address: '192.168.1.101', disk: '/dev/nvme0n1' },
  { host: 'intel', address: '192.168.1.102', disk: '/dev/sda' },
  { host: 'm1mac', address: '192.168.1.103', disk: '/dev/vda' },
] as const;

it('talosctl commands turn ISO-booted machines into a healthy cluster with a kubeconfig', async () => {
  const works = (command: string) => {
    const done = talosctl(command);
    expect(done).toMatchObject({ command, exitCode: 0 });
    return done.stdout;
  };
  expect(existsSync(practice.talosconfigPath)).toBe(false);
  works('gen secrets -o secrets.yaml');
  expect(statSync(join(folder, 'secrets.yaml')).mode & 0o777).toBe(0o600);
  const config = 'gen config homelab https://192.168.1.101:6443 --with-secrets secrets.yaml';
  works(`${config} -t talosconfig -o talosconfig`);
  for (const { host, address, disk } of machines) {
    const patch = `apiVersion: v1alpha1\nkind: HostnameConfig\nauto: "off"\nhostname: ${host}\n`;
    writeFileSync(join(folder, `${host}.patch`), patch);
    works(`${config} --install-disk ${disk} --config-patch @${host}.patch -t controlplane -o ${host}.yaml`);
    works(`apply-config --insecure -n ${address} -f ${host}.yaml`);
  }
  works('validate -m metal --strict -c ryzen.yaml');
  works('config merge talosconfig');
  const addresses = machines.map(({ address }) => address);
  works(`config endpoint ${addresses.join(' ')}`);
  works(`config node ${addresses.join(' ')}`);
  const [first] = addresses;
  await vi.waitFor(() => expect(talosctl(`bootstrap -n ${first}`).exitCode).toBe(0), 10_000);
  works(`health -n ${first} --wait-timeout 20s`);
  expect(works('get machinestatus').match(/running +true/g)).toHaveLength(3);
  const api = await startKubernetesApi(practice.directory);
  try {
    works(`kubeconfig -n ${first} --merge=false kubeconfig`);
    expect(readFileSync(join(folder, 'kubeconfig'), 'utf8')).toContain('admin@homelab');
  } finally {
    api.stop();
  }
});
