import { describe, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import type { RecordedAction } from '../../../source/simulator/cluster/actions.ts';
import type { FaultName } from '../../../source/simulator/cluster/fault-catalogue.ts';
import { createHomelabScenario, type Scenario } from '../../../source/simulator/cluster/scenario.ts';
import { readRecordings, realScenarios } from '../../helpers/recordings.ts';
import { documents, fieldsOf, simulate, start } from '../../helpers/simulate.ts';

const ryzen = '192.168.1.101';
const intel = '192.168.1.102';
const m1mac = '192.168.1.103';
const all = [ryzen, intel, m1mac].join();
const scenario: Scenario = { ...createHomelabScenario(start), hasVaryingLoad: true };
const minute = 60_000;

const on = (fault: FaultName, node = ryzen as string): RecordedAction => ({ at: start, fault, node });

const ask = async (command: string, actions: readonly RecordedAction[], now = start + minute) =>
  (await simulate(command, { scenario, actions, now })).stdout;

function recorded(name: string, command: string) {
  const found = readRecordings('v1.13.3', name).find(({ argv }) => argv.join(' ').includes(command));
  if (!found) throw new Error(`not recorded: ${name}: ${command}`);
  return found;
}

/** Lines without what differs between machines and moments: addresses, ids, sizes, counters, ages and the quoted log line. */
const shapes = (text: string): readonly string[] =>
  text
    .replaceAll(/ \(last log .*"\)/g, '')
    .replaceAll(/\b(?!0{16})[0-9a-f]{16}\b/g, 'ID')
    .replaceAll(/(\d+m)?\d+s ago/g, 'AGE')
    .replaceAll(/\b(?!0{16})\d[\d.]*\b/g, 'N')
    .replaceAll(/N [MG]B/g, 'SIZE')
    .split('\n')
    .map((line) => line.replaceAll(/ +/g, ' '));

const specsOf = (stdout: string) => documents<{ readonly spec: unknown }>(stdout).map(({ spec }) => spec);
const fieldsIn = (stdout: string) => new Set(specsOf(stdout).flatMap((spec) => fieldsOf(spec, 'spec')));

/** Runs an API server that never serves on ryzen, until it has exited. */
async function withCrashingServer(command: string): Promise<string> {
  const actions = [on('api-server-never-serves')];
  const active = await ask(`get machineconfig v1alpha1 -o json -n ${ryzen}`, []);
  const parts = parseAllDocuments(String(specsOf(active)[0]));
  parts[0]?.setIn(['cluster', 'apiServer', 'image'], 'registry.k8s.io/kube-apiserver:v1.34.9');
  const files = new Map([['new.yaml', parts.join('')]]);
  const applied: RecordedAction[] = [];
  await simulate(`apply-config -f new.yaml -n ${ryzen}`, {
    scenario,
    actions,
    files,
    recorded: applied,
    now: start + 1000,
  });
  return ask(`${command} -n ${ryzen}`, [...actions, ...applied]);
}

async function compareExited(name: string): Promise<void> {
  const exited = /^\S+ +k8s\.io +└─ [\w-]+\/[\w-]+:[\w-]+:[0-9a-f]{12} +\S+ +0 +CONTAINER_EXITED$/m;
  expect(recorded(name, 'containers').stdout).toMatch(exited);
  expect(await withCrashingServer('containers -k')).toMatch(exited);
}

/** For each recording of a fault, how the practice cluster is held to it. */
const comparisons: Readonly<Record<string, (name: string) => Promise<void>>> = {
  async 'real-kubelet-restart-loop'(name) {
    const actions = [on('service-failed')];
    const row = (text: string) => shapes(text).find((line) => line.includes(' kubelet Waiting '));
    expect(row(recorded(name, 'services').stdout)).toBeDefined();
    expect(row(await ask(`services -n ${ryzen}`, actions))).toBe(row(recorded(name, 'services').stdout));
    // The real one was recorded just after a start, so it is one event ahead.
    const real = shapes(recorded(name, 'service kubelet').stdout);
    const mine = shapes((await ask(`service kubelet -n ${ryzen}`, actions)).replace('EVENTS', ''));
    expect(mine.slice(3, 11)).toEqual([...real.slice(3, 5), ...real.slice(6, 12)]);
    const events = await ask(`events --duration 20s -n ${ryzen}`, actions);
    expect(events.match(/(RUNNING|WAITING)(?=: )/g)?.join()).toBe('RUNNING,WAITING,RUNNING,WAITING,RUNNING,WAITING');
  },

  async 'real-kubelet-image-missing'(name) {
    const actions = [
      on('image-missing'),
      on('booting'),
      { at: start + 20_000, clear: 'booting', node: ryzen } as const,
    ];
    const latest = (text: string) => shapes(text).filter((line) => /^(STATE|EVENTS) /.test(line));
    const service = `service kubelet -n ${ryzen}`;
    expect(latest(await ask(service, actions))).toEqual(latest(recorded(name, 'service').stdout));
    expect(await ask(`get staticpodstatus -o json -n ${ryzen}`, actions)).toBe(
      recorded(name, 'staticpodstatus').stdout,
    );
    expect(await ask(service, actions, start + 21 * minute)).toMatch(/^STATE +Failed$/m);
  },

  async 'real-etcd-nospace'(name) {
    const actions = [on('etcd-alarm', m1mac), on('etcd-learner', m1mac)];
    expect(shapes(await ask(`etcd status -n ${all}`, actions))).toEqual(shapes(recorded(name, 'etcd status').stdout));
    expect(shapes(await ask(`etcd alarm list -n ${ryzen}`, actions))).toEqual(
      shapes(recorded(name, 'alarm list').stdout),
    );
  },

  async 'real-quorum-lost'(name) {
    const lab = { scenario, actions: [on('node-down', intel), on('node-down', m1mac)], now: start + minute };
    for (const command of ['etcd status', 'etcd members']) {
      const mine = await simulate(`${command} -n ${ryzen}`, lab);
      const real = recorded(name, command);
      expect([mine.exitCode, shapes(mine.stdout), shapes(mine.stderr)]).toEqual([
        real.exitCode,
        shapes(real.stdout),
        shapes(real.stderr),
      ]);
    }
  },

  // The practice cluster has no firewall. To `etcd status`, members that cannot reach each other look healthy.
  async 'real-firewall-two-members'(name) {
    expect(shapes(await ask(`etcd status -n ${all}`, []))).toEqual(shapes(recorded(name, 'etcd status').stdout));
  },

  async 'real-troubles'(name) {
    const actions = [on('etcd-alarm', intel), on('request-pending'), on('name-servers-down')];
    expect(shapes(await ask(`etcd status -n ${all}`, actions))).toEqual(shapes(recorded(name, 'etcd status').stdout));
    for (const type of ['diagnostics', 'dnsupstreams']) {
      const first = (text: string) => shapes(JSON.stringify(specsOf(text)[0]).replace(/csr-\w+/, 'csr'));
      expect(first(await ask(`get ${type} -o json -n ${ryzen}`, actions))).toEqual(first(recorded(name, type).stdout));
    }
  },

  async 'real-api-server-ready-but-not-serving'(name) {
    const real = recorded(name, 'staticpodstatus').stdout;
    const mine = await withCrashingServer('get staticpodstatus -o json');
    const crashed = {
      ready: true,
      restartCount: 1,
      started: true,
      lastState: { terminated: { exitCode: 255, reason: 'Error' } },
    };
    for (const text of [real, mine])
      expect(specsOf(text)[0]).toMatchObject({ phase: 'Running', containerStatuses: [crashed] });
    expect([...fieldsIn(mine)].filter((field) => !fieldsIn(real).has(field))).toEqual([]);
  },

  async 'real-all-api-servers-crash'(name) {
    await compareExited(name);
    const mine = await ask(`get staticpodstatus -o json -n ${ryzen}`, [on('static-pods-missing')]);
    expect(mine).toBe(recorded(name, 'staticpodstatus').stdout);
  },

  // In the practice cluster, only an API server can crash.
  'real-coredns-crashes': compareExited,

  async 'real-manifests-pruned'(name) {
    const version = scenario.nodes[0]?.kubernetesVersion.slice(1);
    const words = recorded(name, 'upgrade-k8s').argv.join(' ').replaceAll('1.34.3', `${version}`);
    const outline = (text: string) =>
      new Set(
        shapes(text.replaceAll(/\S*\/\S+/g, 'OBJECT')).filter((line) =>
          /^(updating| [<>] (?!configured)|---|\+\+\+|@@)/.test(line),
        ),
      );
    expect(outline(await ask(`${words} -n ${ryzen}`, []))).toEqual(outline(recorded(name, 'upgrade-k8s').stdout));
  },
};

describe('the practice cluster with a fault matches recordings of real machines', () => {
  it.each(Object.entries(comparisons))('%s', (name, compare) => compare(name));

  it('leaves out only the recordings that other tests compare', () => {
    expect(realScenarios().filter((name) => !(name in comparisons))).toEqual([
      'real-healthy',
      'real-no-quorum',
      'real-starting',
      'real-vm-bootstrap-late',
      'real-vm-commands',
      'real-vm-old-entry-chosen',
      'real-worker-without-power',
    ]);
  });
});
