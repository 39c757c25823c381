import { expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import type { DiagnosedNode } from '../../../../source/domain/doctor/diagnosed-node.ts';
import { collectFindings } from '../../../../source/domain/doctor/finding.ts';
import { checkBusyProcesses, isMachinedBusy } from '../../../../source/domain/doctor/machine/busy-processes.ts';
import { every, iso, talos } from '../../../helpers/doctor-findings.ts';
import { failingContact, homelabNode, ok, readAt } from '../../../helpers/nodes.ts';

interface Machine {
  readonly minutes?: number;
  readonly role?: 'worker';
  readonly log?: readonly string[];
  readonly isSilent?: true;
}

/** @param use - cores by command */
function using(use: Record<string, number>, { minutes = 60, role, log, isSilent }: Machine = {}): DiagnosedNode {
  const machineStatus = { stage: 'running', ready: true, unmetConditions: [], bootMarker: iso(minutes) };
  const facts = { machineStatus, machineType: role ?? 'controlplane' } as const;
  const processes = Object.entries(use).map(([command, cores]) => ({
    pid: command === '/sbin/init' ? 1 : 9,
    command,
    cpuSeconds: cores * minutes * 60,
  }));
  const details: Record<string, unknown> = { processes, kernelLog: log };
  return {
    node: homelabNode('intel', facts, isSilent && { contact: failingContact(3) }),
    now: readAt,
    getReading: (part: string) => (details[part] ? ok(details[part]) : loadingState),
  } as DiagnosedNode;
}

const find = (...nodes: readonly DiagnosedNode[]) => collectFindings(checkBusyProcesses(nodes));

it.each([
  ['machined', '/sbin/init', 0.5],
  ['apid', '/apid --enable-rbac', 0.5],
  ['udevd', '/sbin/systemd-udevd', 0.5],
  ['kubelet', '/usr/local/bin/kubelet --config=a', 1.5],
  ['containerd', '/bin/containerd', 1.5],
])('reports %s once it is busy on one node alone', (name, command, limit) => {
  const peer = using({ [command]: 0.05 });
  expect(find(using({ [command]: limit * 0.9 }), peer)).toEqual([]);
  expect(find(using({ [command]: limit }), peer)).toMatchObject([
    {
      text: `${name} keeps the CPU busy, unlike on the other nodes`,
      evidence: [{ text: `${limit} cores on average` }, { text: '0.05 at most' }],
    },
  ]);
});

it.each(['/app/bin/etcd', '/bin/containerd-shim-runc-v2', 'java /apid'])('ignores the process %s', (command) => {
  expect(find(using({ [command]: 4 }), using({ [command]: 0 }))).toEqual([]);
});

it('compares only with all responding nodes of the same role', () => {
  const busy = using({ '/apid': 1 });
  const idle = (machine?: Machine) => using({ '/apid': 0.2 }, machine);
  expect(find(busy, idle())).toHaveLength(1);
  expect(find(busy, idle(), using({ '/apid': 0.3 }))).toEqual([]);
  expect(find(busy, idle({ role: 'worker' }), idle({ isSilent: true }))).toEqual([]);
});

it('blames no process if three look busy', () => {
  const peer = using({ '/apid': 0, '/trustd': 0, '/dashboard': 0 });
  expect(find(using({ '/apid': 1, '/trustd': 1 }), peer)).toHaveLength(2);
  expect(find(using({ '/apid': 1, '/trustd': 1, '/dashboard': 1 }), peer)).toEqual([]);
});

it('does not judge a node in the first 15 minutes after its boot', () => {
  expect(checkBusyProcesses([using({ '/apid': 1 }, { minutes: 14 })])).toEqual([]);
  expect(checkBusyProcesses([using({ '/apid': 0 }, { minutes: 15 })])).toMatchObject([{ summary: 'none is busy' }]);
});

it('names the controller that keeps machined busy, even without peers', () => {
  const line = 'enabled {"component": "controller-runtime", "controller": "cri.ImageCacheConfigController"}';
  const logging = (count: number, last: number) => ({ log: every(0.001, count, last).map((at) => talos(at, line)) });
  expect(find(using({ '/sbin/init': 1 }, logging(200, 0)))).toMatchObject([
    {
      text: 'machined keeps the CPU busy: its controller cri.ImageCacheConfigController runs in a loop',
      opens: { log: 'controller-runtime' },
      evidence: [{ label: 'since the boot' }],
    },
  ]);
  expect(find(using({ '/sbin/init': 1, '/apid': 1, '/trustd': 1 }, logging(200, 0)))).toHaveLength(1);
  expect(find(using({ '/sbin/init': 1 }, logging(199, 0)))).toEqual([]);
  expect(find(using({ '/sbin/init': 1 }, logging(200, 3)))).toEqual([]);
  expect(find(using({ '/apid': 1 }, logging(200, 0)))).toEqual([]);
  expect([1, 0.1].map((cores) => isMachinedBusy(using({ '/sbin/init': cores })))).toEqual([true, false]);
});
