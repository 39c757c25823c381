import { describe, expect, it } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { createAgedScenario, createFleetWithFaults } from '../../../source/simulator/cluster/clusters.ts';
import type { FaultName } from '../../../source/simulator/cluster/fault-catalogue.ts';
import { createHomelabScenario, type Scenario } from '../../../source/simulator/cluster/scenario.ts';
import { buildConfigurationFiles } from '../../../source/simulator/machine/machine-configuration.ts';
import { openWorkbench } from '../../helpers/bare-machines.ts';
import { documents, start } from '../../helpers/simulate.ts';

const ryzen = '192.168.1.101';

interface Kept {
  readonly metadata: { readonly id: string; readonly version: number; readonly updated: string };
  readonly spec: string;
}

/** ryzen, whose own file lies in `own.yaml`; `tuned.yaml` and `other.yaml` have one more setting each. */
function opened(scenario: Scenario = createHomelabScenario(start), node = ryzen) {
  const bench = openWorkbench(scenario);
  const { hostname = '' } = scenario.nodes.find(({ address }) => address === node) ?? {};
  const own = buildConfigurationFiles(scenario).get(`${hostname}.yaml`) ?? '';
  bench.files.set('own.yaml', own);
  for (const [name, value] of Object.entries({ tuned: '111', other: '222' })) {
    bench.files.set(`${name}.yaml`, `${own}`.replace(/"262144"/, `"${value}"`));
  }
  bench.pass(1);
  const applied = async (file: string, flags = '') => {
    const command = `apply-config -n ${node} -f ${file}${flags === '' ? '' : ` ${flags}`}`;
    const result = await bench.run(command);
    return result.exitCode === 0 ? 'taken' : result.stderr;
  };
  const kept = async () => {
    const { stdout } = await bench.run(`get machineconfig -n ${node} -o yaml`);
    return parseAllDocuments(stdout).map((document) => document.toJS() as Kept);
  };
  /** `vm.max_map_count` on disk and in use. */
  const values = async () =>
    (await kept()).map(({ spec }) => parse(spec).machine.sysctls?.['vm.max_map_count'] as string);
  const specs = async <Spec>(type: string) => {
    const { stdout, stderr, exitCode } = await bench.run(`get ${type} -n ${node} -o json`);
    return exitCode === 0 ? documents<{ spec: Spec }>(stdout).map(({ spec }) => spec) : stderr;
  };
  const fault = (name: FaultName, at = start) => bench.actions.push({ at, fault: name, node });
  return { ...bench, applied, kept, values, specs, fault };
}

describe('simulated apply-config', () => {
  it('--mode try activates a config until the timeout', async () => {
    const { applied, values, kept, pass } = opened();
    expect(await applied('tuned.yaml', '--mode try --timeout 90s')).toBe('taken');
    expect(await values()).toEqual(['262144', '111']);
    const [disk, active] = await kept();
    expect(disk?.metadata.id).toBe('persistent');
    expect(Date.parse(active?.metadata.updated ?? '')).toBeGreaterThan(Date.parse(disk?.metadata.updated ?? ''));
    pass(89);
    expect(await values()).toEqual(['262144', '111']);
    pass(1);
    expect(await values()).toEqual(['262144', '262144']);
  });

  it('a second --mode try reverts to the first tried config, which then stays active', async () => {
    const { applied, values, pass } = opened();
    await applied('tuned.yaml', '--mode try');
    pass(10);
    await applied('other.yaml', '--mode try');
    pass(61);
    expect(await values()).toEqual(['262144', '111']);
    pass(3600);
    expect(await values()).toEqual(['262144', '111']);
  });

  it.each([
    ['a dry run', 'tuned.yaml', '--dry-run'],
    ['a file that is refused', 'broken.yaml', ''],
  ])('a tried config no longer reverts after %s', async (_, file, flags) => {
    const { applied, values, pass, files } = opened();
    files.set('broken.yaml', 'nosuch: 1\n');
    await applied('tuned.yaml', '--mode try');
    await applied(file, flags);
    pass(3600);
    expect(await values()).toEqual(['262144', '111']);
  });

  it('a tried config still reverts after --mode try --dry-run', async () => {
    const { applied, values, pass } = opened();
    await applied('tuned.yaml', '--mode try');
    await applied('tuned.yaml', '--mode try --dry-run');
    pass(61);
    expect(await values()).toEqual(['262144', '262144']);
  });

  it('a staged config becomes active after the next reboot', async () => {
    const { applied, values, pass, run } = opened();
    await applied('tuned.yaml', '--mode staged');
    expect(await values()).toEqual(['111', '262144']);
    await run(`reboot -n ${ryzen} --wait=false`);
    pass(60);
    expect(await values()).toEqual(['111', '111']);
  });

  it('a reboot discards a tried config', async () => {
    const { applied, values, pass, run } = opened();
    await applied('tuned.yaml', '--mode try --timeout 1h');
    await run(`reboot -n ${ryzen} --wait=false`);
    pass(60);
    expect(await values()).toEqual(['262144', '262144']);
  });

  it('reboots when the change requires it, and rejects it in try and no-reboot modes', async () => {
    const { applied, pass, files, specs } = opened();
    files.set('env.yaml', (files.get('own.yaml') ?? '').replace(/^cluster:/m, '    env:\n        A: b\ncluster:'));
    for (const mode of ['try', 'no-reboot']) {
      const refusal = await applied('env.yaml', `--mode ${mode}`);
      expect(refusal).toContain("this config change can't be applied in immediate mode\ndiff:\n--- a\n+++ b\n");
      expect(refusal).toContain('+    env:\n+        A: b\n');
      // What takes effect at once is no part of it.
      expect(refusal).not.toContain('kubelet');
    }
    expect(await applied('env.yaml')).toBe('taken');
    pass(10);
    expect(await specs('hostname')).toContain('connection refused');
    pass(60);
    expect(await specs('hostname')).toHaveLength(1);
  });

  it('keeps only the v1alpha1 resource on an old Talos', async () => {
    const { applied, kept } = opened(createAgedScenario(start), '192.168.7.11');
    expect(await applied('own.yaml', '--mode try')).toBe('taken');
    expect((await kept()).map(({ metadata }) => metadata.id)).toEqual(['v1alpha1']);
  });

  it('needs os:admin', async () => {
    const { applied } = opened({ ...createHomelabScenario(start), role: 'os:operator' });
    expect(await applied('own.yaml')).toContain('code = PermissionDenied desc = not authorized');
  });
});

describe('the effects of an applied config', () => {
  it('updates the host name, settings, labels, images and arguments', async () => {
    const { applied, files, specs } = opened();
    const text = (files.get('tuned.yaml') ?? '')
      .replace('hostname: ryzen', 'hostname: renamed')
      .replace('kubelet:v1.34.1', 'kubelet:v1.33.5')
      .replace(/^ {4}apiServer:/m, '$&\n        extraArgs:\n            v: "4"')
      .replace(/^# Provides cluster/m, '    nodeLabels:\n        gpu: i915\n$&');
    files.set('new.yaml', text);
    const before = await specs<{ specVersion: string }>('etcfilestatuses');
    expect(await applied('new.yaml')).toBe('taken');
    expect(await specs('hostnamestatuses')).toMatchObject([{ hostname: 'renamed' }]);
    expect(await specs('kernelparamstatuses')).toContainEqual({
      current: '111',
      default: '65530',
      unsupported: false,
    });
    expect(await specs('kernelparamspecs')).toEqual([{ ignoreErrors: false, value: '111' }]);
    expect(await specs('nodestatus')).toMatchObject([{ labels: { gpu: 'i915' } }]);
    expect(await specs('nodelabelspecs')).toEqual([{ key: 'gpu', value: 'i915' }]);
    expect(await specs('kubeletspec')).toMatchObject([{ image: 'ghcr.io/siderolabs/kubelet:v1.33.5' }]);
    expect(await specs('etcfilestatuses')).not.toEqual(before);
    expect(await specs('staticpods')).toMatchObject([
      {
        spec: {
          containers: [
            {
              command: ['/usr/local/bin/kube-apiserver', '--v=4'],
              image: 'registry.k8s.io/kube-apiserver:v1.34.1',
            },
          ],
        },
      },
      {},
      {},
    ]);
  });

  const interfaces = (address: string) =>
    `        interfaces:\n            - interface: eth0\n              addresses: [${address}/24]\n`;
  const link = `---\napiVersion: v1alpha1\nkind: LinkConfig\nname: eth0\naddresses:\n    - address: 192.168.1.77/24\n`;

  it.each([
    ['an interface', (own: string) => own.replace(/( +hostname: .*\n)/, `$1${interfaces('192.168.1.77')}`)],
    ['a LinkConfig', (own: string) => `${own}${link}`],
  ])('a changed address makes the node unreachable: %s', async (_, edited) => {
    const { applied, files, pass, specs } = opened();
    files.set('moved.yaml', edited(files.get('own.yaml') ?? ''));
    expect(await applied('moved.yaml', '--mode try')).toBe('taken');
    expect(await specs('hostname')).toContain('no route to host');
    pass(61);
    expect(await specs('hostname')).toHaveLength(1);
    await applied('moved.yaml');
    pass(24 * 3600);
    expect(await specs('hostname')).toContain('no route to host');
  });

  it("setting the node's current address keeps it reachable", async () => {
    const { applied, files, specs } = opened();
    const own = files.get('own.yaml') ?? '';
    files.set('same.yaml', own.replace(/( +hostname: .*\n)/, `$1${interfaces(ryzen)}`));
    expect(await applied('same.yaml')).toBe('taken');
    expect(await specs('hostname')).toHaveLength(1);
  });
});

describe('apply-config faults', () => {
  it.each(['1.13.3', '1.14.9'] as const)(
    'a black-holed node blocks talosctl %s until the dial timeout',
    async (talosctlVersion) => {
      const { run, fault } = opened({ ...createHomelabScenario(start), talosctlVersion, dialTimeout: 300 });
      fault('node-blackholed');
      const { waited, stderr } = await run(`apply-config -n ${ryzen} -e 192.168.1.102 -f own.yaml`);
      expect(waited).toBe(300);
      expect(stderr).toContain('i/o timeout');
    },
  );

  it('apply-refused: changes nothing, and a running trial still reverts', async () => {
    const { applied, values, fault, pass } = opened();
    await applied('tuned.yaml', '--mode try');
    fault('apply-refused', start + 1000);
    expect(await applied('other.yaml')).toContain('another apply configuration is already in progress');
    pass(61);
    expect(await values()).toEqual(['262144', '262144']);
  });

  it("trial-elsewhere: another client's trial overrides ours once, so ours never reverts", async () => {
    const { applied, values, specs, fault, pass } = opened();
    fault('trial-elsewhere');
    await applied('tuned.yaml', '--mode try');
    expect(await specs('kernelparamspecs')).toHaveLength(1);
    pass(2);
    expect(await specs('kernelparamspecs')).toContainEqual({ ignoreErrors: false, value: '10' });
    pass(3600);
    expect(await values()).toEqual(['262144', '111']);
    await applied('own.yaml');
    pass(2);
    expect(await specs('kernelparamspecs')).toHaveLength(1);
  });

  it('trial-breaks-service: the kubelet is unhealthy until the trial ends', async () => {
    const { applied, specs, fault, pass } = opened();
    fault('trial-breaks-service');
    const ready = () => specs('machinestatus');
    expect(await ready()).toMatchObject([{ status: { ready: true } }]);
    await applied('tuned.yaml', '--mode try');
    expect(await ready()).toMatchObject([{ status: { ready: false } }]);
    expect(await specs('nodestatus')).toMatchObject([{ nodeReady: false }]);
    pass(61);
    expect(await ready()).toMatchObject([{ status: { ready: true } }]);
    expect(await specs('nodestatus')).toMatchObject([{ nodeReady: true }]);
  });
});

it("applying the practice folder's files brings the nodes in sync", async () => {
  const fleet = createFleetWithFaults(start);
  const few = { ...fleet, nodes: fleet.nodes.filter((_, at) => at < 4 || at === 87), faults: [] };
  for (const scenario of [createHomelabScenario(start), few]) {
    const bench = openWorkbench(scenario);
    const files = buildConfigurationFiles(scenario);
    for (const { address, hostname, role } of scenario.nodes) {
      const text = files.get(`${hostname}.yaml`) ?? files.get(`${role}.yaml`) ?? '';
      bench.files.set('own.yaml', text);
      bench.pass(60);
      expect(await bench.run(`apply-config -n ${address} -f own.yaml`)).toMatchObject({ exitCode: 0 });
      bench.pass(60);
      const { stdout } = await bench.run(`get machineconfig -n ${address} -o yaml`);
      const specs = parseAllDocuments(stdout).map((document) => (document.toJS() as Kept).spec);
      expect(specs).toEqual([text, text]);
    }
  }
});
