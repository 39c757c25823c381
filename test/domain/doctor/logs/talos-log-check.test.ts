import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import type { TalosService } from '../../../../source/domain/cluster/nodes/node.ts';
import type { DiagnosedNode } from '../../../../source/domain/doctor/diagnosed-node.ts';
import { listTalosMessages } from '../../../../source/domain/doctor/logs/talos-log.ts';
import { checkTalosLog } from '../../../../source/domain/doctor/logs/talos-log-check.ts';
import { selectDiagnosedNodes, selectDiagnosis } from '../../../../source/state/doctor/select-diagnosis.ts';
import { parseLogLines } from '../../../../source/talosctl/readings/doctor.ts';
import { clusterOf, homelabNodes } from '../../../helpers/cluster.ts';
import { doctorInput } from '../../../helpers/doctor.ts';
import { homelabNode, readAt } from '../../../helpers/nodes.ts';

const ago = (minutes: number): number => readAt - minutes * 60_000;
const raw = (minutes: number, text: string): string =>
  `user: warning: [${new Date(ago(minutes)).toISOString()}]: ${text}`;
const talos = (minutes: number, text: string): string => raw(minutes, `[talos] ${text}`);

/** Twice a minute. */
const repeated = (from: number, to: number, text: string): string[] =>
  Array.from({ length: (from - to) * 2 + 1 }, (_, index) => talos(from - index / 2, text));

const says = (controller: string, error: string, message = 'controller failed'): string =>
  `${message} {"component": "controller-runtime", "controller": "${controller}", "error": ${JSON.stringify(error)}}`;

const withService = (id: string, state: string, message: string) =>
  homelabNode('ryzen', { services: [{ id, state, health: '?', message, changedAt: ago(20) } as TalosService] });

const booting = homelabNode('ryzen', {
  machineStatus: { stage: 'booting', ready: false, unmetConditions: [], bootMarker: '2026-01-01T00:00:00Z' },
});

function findingsIn(kernelLog: readonly string[], ryzen = homelabNode('ryzen')) {
  const cluster = clusterOf([ryzen, ...homelabNodes.slice(1)]);
  const { groups, notices } = selectDiagnosis(
    cluster,
    doctorInput({ cluster, read: { ryzen: { kernelLog } } }).viewState,
  );
  return [...groups, ...notices];
}

const textsOf = (...input: Parameters<typeof findingsIn>) => findingsIn(...input).map(({ cause }) => cause.text);

describe('controllers', () => {
  const sysctl = says('runtime.KernelParamSpecController', '1 error occurred:\n\t* no such file\n\n');
  const endpoint = says(
    'k8s.EndpointController',
    'failed to list: Get "https://10.0.0.9:6443/api/v1/endpoints": dial tcp 10.0.0.9:6443: connect: no route to host',
    'kubernetes endpoint watch error',
  );

  it('quotes a controller that keeps failing, even from a truncated kernel log line', () => {
    const text = 'its sysctls are not all applied: runtime.KernelParamSpecController keeps failing: no such file';
    expect(textsOf(repeated(10, 0, sysctl))).toEqual([text]);
    expect(textsOf(repeated(10, 0, sysctl.slice(0, -6)))).toEqual([text]);
  });

  it('names a cluster endpoint that cannot be reached', () => {
    expect(textsOf(repeated(10, 0, endpoint))).toEqual([
      'cannot reach the Kubernetes API at 10.0.0.9:6443: no route to host',
    ]);
  });

  it.each([
    ['errors that have stopped', repeated(30, 5, sysctl)],
    ['a few errors now and then', [30, 20, 10, 0].map((minutes) => talos(minutes, sysctl))],
    ['an API server that restarts', repeated(3, 0, endpoint)],
    ['DHCP on a spare port', repeated(30, 0, says('network.OperatorSpecController', 'no offer', 'renew failed'))],
  ])('ignores %s', (_, lines) => {
    expect(textsOf(lines)).toEqual([]);
  });

  it('blames a controller for a waiting service, but not for a crashed one', () => {
    const lines = repeated(20, 0, says('k8s.KubeletSpecController', 'bad extraConfig'));
    const [waits] = findingsIn(lines, withService('kubelet', 'Waiting', 'Waiting for file'));
    expect([waits?.cause.name, waits?.follows[0]?.finding.key]).toEqual(['controller', 'service:kubelet']);
    expect(findingsIn(lines, withService('kubelet', 'Failed', 'Failed'))[0]?.cause.name).toBe('service');
  });

  describe('in the first minutes after a boot', () => {
    const bootMarker = new Date(ago(1.5)).toISOString();
    const young = homelabNode('ryzen', {
      machineStatus: { stage: 'booting', ready: false, unmetConditions: [], bootMarker },
    });
    const failing = (error: string, count = 40) =>
      Array.from({ length: count }, (_, at) => talos(1.4 - at / 30, says('network.PlatformConfigController', error)));

    it('shows an error that repeats all the time', () => {
      expect(textsOf(failing('error adding finalizer'), young)).toEqual([
        'network.PlatformConfigController keeps failing: error adding finalizer',
      ]);
    });

    it.each([
      ['an error that lasted 20 seconds', failing('error adding finalizer', 10)],
      ['a wait for the network', failing('dial tcp 10.0.0.9:80: connect: network is unreachable')],
    ])('ignores %s', (_, lines) => {
      expect(textsOf(lines, young)).toEqual([]);
    });
  });
});

describe('tasks', () => {
  it('finds a boot that paused, with the error from the next line', () => {
    const lines = [
      talos(3, 'task writeUserFiles (1/1): writeUserFiles failed, rebooting in 35 minutes. Fix it, error:'),
      raw(3, '1 error occurred:'),
      raw(3, ' * create operation not allowed outside of /var: "/etc/a"'),
    ];
    expect(textsOf(lines, booting)[0]).toBe(
      'the Talos task writeUserFiles failed: create operation not allowed outside of /var: "/etc/a"',
    );
  });

  it('quotes the installer of a failed upgrade, until the next one starts', () => {
    const lines = [raw(9, 'Error: no space left on device'), talos(9, 'upgrade failed: exit_code=1')];
    expect(textsOf(lines)).toEqual(['the Talos upgrade failed: no space left on device']);
    expect(textsOf([...lines, talos(1, 'starting upgrade: installer_image=a')])).toEqual([]);
  });

  it('puts a failed restore first', () => {
    const event = 'Failed to run pre stage: error recovering from the snapshot: bad URL: ';
    expect(textsOf([], withService('etcd', 'Failed', event))[0]).toBe('the etcd restore failed: bad URL');
  });

  it('identifies a repeating error as earlier releases did, so its saved mute still applies', () => {
    const [retry] = findingsIn(repeated(10, 0, 'failed to reach 10.0.0.1 for "web"'));
    expect(retry?.cause.key).toBe('retry:failed to reach 0.0.0.0 for "web"');
    const [controller] = findingsIn(repeated(10, 0, says('runtime.OtherController', 'cannot open /var/x1')));
    expect(controller?.cause.variant).toContain('cannot open /var/x0');
  });

  it('admits that it knows no cause for a repeating error, unless it has a remedy', () => {
    const isUnknown = (text: string) => findingsIn(repeated(10, 0, text)).map(({ cause }) => cause.isCauseUnknown);
    expect(isUnknown('failed promoting member: not in sync')).toEqual([true]);
    expect(isUnknown('error serving dns request')).toEqual([undefined]);
  });

  it('reports any other error that keeps repeating', () => {
    expect(textsOf(repeated(10, 0, 'failed promoting member: not in sync'))).toEqual([
      'Talos keeps logging an error: failed promoting member: not in sync',
    ]);
  });
});

describe('image pulls', () => {
  const preparing = (id: string) => withService(id, 'Preparing', 'Running pre state');
  const missing = 'level=info msg=fetch failed after status: 404 Not Found image=ghcr.io/siderolabs/kubelet:v9';
  const namesOf = (...input: Parameters<typeof findingsIn>) => findingsIn(...input).map(({ cause }) => cause.name);

  it('names the image that a preparing service waits for', () => {
    expect(textsOf(repeated(3, 0, missing), preparing('kubelet'))).toEqual([
      'kubelet cannot start: its image ghcr.io/siderolabs/kubelet:v9 cannot be pulled',
    ]);
  });

  it('ignores a mirror that lacks the image, and a pull that succeeded later', () => {
    expect(namesOf([talos(1, missing)], preparing('kubelet'))).not.toContain('image-pull');
    const failed = talos(19, 'retrying error: failed to pull image "registry.k8s.io/etcd:v3": i/o timeout');
    expect(namesOf([failed], preparing('etcd'))[0]).toBe('image-pull');
    const joins = talos(1, 'etcd is waiting to join the cluster');
    expect(namesOf([failed, joins], preparing('etcd'))).not.toContain('image-pull');
  });
});

it('finds nothing at any moment of the recorded start of a healthy control plane', () => {
  const { cluster, viewState } = doctorInput({});
  const logOf = (name: string): readonly string[] => {
    const { stdout } = JSON.parse(readFileSync(`test/fixtures/doctor/healthy-start-${name}.json`, 'utf8'));
    return parseLogLines(stdout, ['10.77.0.11'], () => true, 0).values.get('10.77.0.11') ?? [];
  };
  const logs = new Map(['machined', 'controller-runtime'].map((name) => [name, logOf(name)]));
  const patientAt = (now: number, isShown: (line: string) => boolean): DiagnosedNode => ({
    ...(selectDiagnosedNodes(cluster, viewState)[0] as DiagnosedNode),
    now,
    getReading: (_, word = '') =>
      word === '' ? loadingState : { status: 'ok', at: now, value: logs.get(word)?.filter(isShown) as never },
  });
  const all = listTalosMessages(patientAt(0, () => true));
  expect(all.filter(({ level, error }) => level === 4 && error !== '').length).toBeGreaterThan(20);
  for (const { at } of all) {
    const time = new Date(at).toISOString().slice(11, 19);
    const patient = patientAt(at, (line) => line.slice(11, 19) <= time);
    expect(checkTalosLog(patient).findings).toEqual([]);
  }
});

describe('a kernel module that does not load', () => {
  const failures = repeated(10, 0, says('runtime.KernelModuleSpecController', 'load nvidia failed: no such device'));
  function quotesWith(minutes: number) {
    const reason = `kern:     err: [${new Date(ago(minutes)).toISOString()}]: NVRM: This GPU is\nNVRM: too\n10.0.0.1: old.\n SUBSYSTEM=pci`;
    const stdout = [reason, ...failures].map((line) => `10.0.0.1: ${line}\n`).join('');
    const lines = parseLogLines(stdout, ['10.0.0.1'], () => true, readAt).values.get('10.0.0.1') ?? [];
    const found = findingsIn(lines).find(({ cause }) => cause.name === 'controller');
    return found?.cause.evidence?.filter(({ label }) => label === 'kernel').map(({ text }) => text);
  }

  it("quotes every line of the driver's reason, but no unrelated earlier error", () => {
    expect(quotesWith(0)).toEqual(['NVRM: This GPU is NVRM: too old.']);
    expect(quotesWith(20)).toEqual([]);
  });
});
