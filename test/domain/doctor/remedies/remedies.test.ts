import { describe, expect, it } from 'vitest';
import { buildReportText } from '../../../../source/commands/views/output.ts';
import { formatUnboundStep } from '../../../../source/domain/advice/actions.ts';
import type { Advise } from '../../../../source/domain/advice/steps.ts';
import { doctorReport } from '../../../../source/views/doctor.ts';
import { clusterOf, homelabNodes } from '../../../helpers/cluster.ts';
import { type Case, doctorInput } from '../../../helpers/doctor.ts';
import { etcdStatusOf, homelabNode, memberId, readAt } from '../../../helpers/nodes.ts';

const context = ' --talosconfig /home/somebody/clusters/homelab/talosconfig --context homelab';

const formatStep: Advise = (step) => `${formatUnboundStep(step)}${context}`;

/** What `talos-tui doctor` prints, in lines. */
function linesFor(wanted: Case): readonly string[] {
  const { cluster, viewState } = doctorInput(wanted);
  const input = { cluster: { ...cluster, formatStep }, viewState, nodes: [], now: readAt };
  return buildReportText(doctorReport, input).text.split('\n');
}

it('a suggested command is never wrapped and targets the current cluster', () => {
  const line = '{"msg":"request sent was ignored due to cluster ID mismatch"}';
  const stranger = homelabNode('m1mac', {
    etcdStatus: { status: 'failed', at: readAt, error: { kind: 'other', message: 'x', hint: null } },
  });
  const cluster = clusterOf([...homelabNodes.slice(0, 2), stranger], {
    etcdMembers: {
      status: 'ok',
      at: readAt,
      value: ['ryzen', 'intel'].map((hostname, at) => ({
        id: memberId(hostname as 'ryzen'),
        hostname,
        hosts: [`192.168.1.10${at + 1}`],
        clientHosts: [],
        learner: false,
      })),
    },
  });
  const lines = linesFor({ cluster, read: { m1mac: { etcdLog: [line] } } });
  const command = 'talos-tui fix wipe-ephemeral m1mac';
  expect(lines.filter((one) => one.includes(command) && one.endsWith(context))).toHaveLength(1);

  // With a partition of its own, etcd is wiped alone.
  const partition = { name: 'ETCD', phase: 'ready', type: 'partition', path: '/dev/sda5', error: null };
  const apart = linesFor({ cluster, read: { m1mac: { etcdLog: [line], volumes: [partition as never] } } });
  expect(apart.join('\n')).toContain('talos-tui fix wipe-etcd m1mac ');
});

it('the remedy for an etcd alarm lists each required command once', () => {
  const alarms = (['ryzen', 'intel'] as const).map((name) => ({
    memberId: memberId(name),
    alarm: 'NOSPACE',
  }));
  const nodes = (['ryzen', 'intel', 'm1mac'] as const).map((name) =>
    homelabNode(name, { etcdStatus: { ...etcdStatusOf(name), alarms } }),
  );
  const commands = linesFor({ cluster: clusterOf(nodes) }).filter((line) => /talos-tui fix /.test(line));
  expect(commands.map((line) => line.replace('command', '').trim())).toEqual([
    `talos-tui fix defrag intel${context}`,
    `talos-tui fix defrag m1mac${context}`,
    `talos-tui fix defrag ryzen${context}`,
    `talos-tui fix disarm intel${context}`,
  ]);
});

it('the remedy for an etcd alarm skips learners, which etcd refuses to defragment', () => {
  const alarms = [{ memberId: memberId('intel'), alarm: 'NOSPACE' }];
  const nodes = (['ryzen', 'intel', 'm1mac'] as const).map((name) =>
    homelabNode(name, { etcdStatus: { ...etcdStatusOf(name), alarms, learner: name === 'm1mac' } }),
  );
  const defragmented = linesFor({ cluster: clusterOf(nodes) }).flatMap(
    (line) => /fix defrag (\S+)/.exec(line)?.[1] ?? [],
  );
  expect(defragmented).toEqual(['intel', 'ryzen']);
});

describe('suggests rolling back a Kubernetes upgrade only when relevant', () => {
  const kubernetesRollback = { from: 'v1.34.0', to: 'v1.34.1' };
  const goBack = `talos-tui upgrade-k8s --to v1.34.0${context}`;
  const failed = {
    id: 'kubelet',
    state: 'Failed',
    health: '?',
    message: 'Failed',
    changedAt: readAt,
  } as const;
  const withKubelet = (version: string) =>
    clusterOf([homelabNode('ryzen', { services: [failed], kubernetesVersion: version }), ...homelabNodes.slice(1)]);
  const pod = { phase: 'Running', isReady: false, unmet: [], restarts: 0, images: [] };
  const staticPods = [{ ...pod, id: 'kube-system/kube-apiserver-ryzen' }];

  it.each([
    ['the kubelet failed', { cluster: withKubelet('v1.34.1') }, true],
    ['the kubelet failed, with the old version', { cluster: withKubelet('v1.34.0') }, false],
    ['the kubelet failed, with a later one', { cluster: withKubelet('v1.35.2') }, false],
    ['a static pod is not ready', { read: { ryzen: { staticPods } } }, true],
  ] satisfies readonly (readonly [string, Case, boolean])[])('%s', (_, wanted, isNamed) => {
    const lines = linesFor({ ...wanted, kubernetesRollback });
    expect(lines.some((line) => line.endsWith(goBack))).toBe(isNamed);
    const text = lines.join(' ').replace(/\s+/g, ' ');
    expect(text.includes('go back to the previous Kubernetes version.')).toBe(isNamed);
    expect(linesFor(wanted).join(' ')).not.toContain('go back');
  });
});

it("shortens a service's failure message to its cause", () => {
  const message = 'Failed running service: error running service: task "kubelet" failed: exit code 1';
  const kubelet = { id: 'kubelet', state: 'Failed', health: '?', message, changedAt: readAt } as const;
  const cluster = clusterOf([homelabNode('ryzen', { services: [kubelet] }), ...homelabNodes.slice(1)]);
  expect(linesFor({ cluster }).join(' ')).toContain('ryzen: kubelet failed: exit code 1 ');
});
