import { describe, expect, it } from 'vitest';
import { machineSchema } from '../../../source/kubernetes/schemas.ts';
import { diagnosisOf } from '../../../source/state/doctor/select-diagnosis.ts';
import { readLinks } from '../../../source/talosctl/parse/network.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { addresses, type Case, doctorInput } from '../../helpers/doctor.ts';
import { noticesOf } from '../../helpers/doctor-findings.ts';
import { homelabNode, ok, readAt } from '../../helpers/nodes.ts';

const iso = (minutes: number): string => new Date(readAt - minutes * 60_000).toISOString();

/** What a controller said every half minute, until now. */
const repeated = (minutes: number, text: string, fields: object): string[] =>
  Array.from(
    { length: 2 * minutes },
    (_, index) => `user: warning: [${iso(minutes - index / 2)}]: [talos] ${text} ${JSON.stringify(fields)}`,
  );

function diagnosed(wanted: Case) {
  const { cluster, own } = doctorInput(wanted);
  return diagnosisOf(cluster, own);
}

const causesOf = (wanted: Case) => diagnosed(wanted).groups.map(({ cause }) => cause);

/** The three nodes, each with this metadata in its Node object. */
function withNodes(metadataOf: (name: string, address: string) => object) {
  const machines = Object.entries(addresses).map(([name, address]) =>
    machineSchema.parse({
      metadata: { name, ...metadataOf(name, address) },
      status: {
        conditions: [{ type: 'Ready', status: 'True' }],
        addresses: [{ type: 'InternalIP', address }],
      },
    }),
  );
  return { ...clusterOf(homelabNodes), kubernetesNodes: ok(machines) };
}

it('DHCP that keeps failing is a notice on a link that has an address', () => {
  const failing = (link: string, minutes: number) => {
    const fields = { controller: 'network.OperatorSpecController', error: 'no offer', link };
    const own = { address: '192.168.1.101/24', link: 'eth0', family: 'inet4', scope: 'global', flags: [] };
    const kernelLog = repeated(minutes, 'DHCP request/renew failed', fields);
    return noticesOf({ read: { ryzen: { kernelLog, addresses: [own] } } });
  };
  expect(failing('eth0', 20)).toMatchObject([{ key: 'dhcp:eth0' }]);
  expect([...failing('eth1', 20), ...failing('eth0', 3)]).toEqual([]);
});

describe('the address of Flannel', () => {
  function blamed(addressOf: (name: string, address: string) => string, link = 'flannel.1') {
    const cluster = withNodes((name, address) => ({
      annotations: { 'flannel.alpha.coreos.com/public-ip': addressOf(name, address) },
    }));
    const exam = { links: readLinks([{ metadata: { id: link }, spec: {} }] as never) };
    return diagnosed({ cluster, read: { ryzen: exam, intel: exam, m1mac: exam } }).groups.flatMap(
      ({ nodes }) => nodes,
    );
  }

  it('is a problem if nodes share it, but not if one only uses another link', () => {
    expect(blamed(() => '10.0.2.15')).toHaveLength(3);
    expect(blamed((name, address) => (name === 'intel' ? '192.168.1.100' : address))).toEqual([]);
  });

  it('may be in another network on all nodes, or left over from an earlier CNI', () => {
    expect(blamed((_, address) => address.replace('192.168', '10.9'))).toEqual([]);
    expect(blamed(() => '10.0.2.15', 'cilium_host')).toEqual([]);
  });
});

it('a virtual IP that nobody has is shown with the reason of the election winner', () => {
  const fields = { controller: 'network.OperatorSpecController', error: 'error assigning floating IP' };
  const exam = { addresses: [], sharedAddresses: [{ address: '192.168.1.100', link: 'eth0' }] };
  const ryzen = { ...exam, kernelLog: repeated(2, 'campaign failure', fields) };
  expect(causesOf({ read: { ryzen, intel: exam, m1mac: exam } })).toMatchObject([
    { name: 'virtual-ip', evidence: [{ text: 'campaign failure: error assigning floating IP' }] },
  ]);
});

it('a volume that has failed is shown with the error of its controller', () => {
  const fields = { controller: 'block.VolumeManagerController', error: 'failed to acquire shared lock' };
  const volumes = [{ name: 'u-data', phase: 'failed', error: 'no disks matched', changedAt: null }] as never;
  const [cause] = causesOf({
    read: { ryzen: { volumes, kernelLog: repeated(1, 'controller failed', fields) } },
  });
  expect(cause?.evidence?.map(({ text }) => text)).toEqual([fields.error, 'no disks matched']);
});

it('a reboot hangs if its last phase began long ago, although the stage was just renewed', () => {
  const machineStatus = {
    stage: 'rebooting',
    ready: true,
    unmetConditions: [],
    bootMarker: iso(900),
    changedAt: readAt - 5000,
  };
  const cluster = clusterOf([homelabNode('ryzen', { machineStatus }), ...homelabNodes.slice(1)]);
  const namesAfter = (minutes: number, sequence: string) => {
    const kernelLog = [`${sequence} sequence: 10 phase(s)`, 'phase umount (4/10): 1 tasks(s)'].map(
      (text) => `user: warning: [${iso(minutes)}]: [talos] ${text}`,
    );
    return causesOf({ cluster, read: { ryzen: { kernelLog } } }).map(({ name }) => name);
  };
  expect([namesAfter(25, 'reboot'), namesAfter(2, 'reboot'), namesAfter(25, 'boot')]).toEqual([
    ['stuck'],
    [],
    [],
  ]);
});

it('a KubeSpan peer that never shook hands is lost, unless it is not one of the nodes', () => {
  const peer = (name: string) =>
    causesOf({ read: { ryzen: { kubeSpanPeers: [{ name, state: 'unknown', handshakeAt: null }] } } });
  expect(peer('intel')).toMatchObject([{ key: 'kubespan:intel' }]);
  expect(peer('joining')).toEqual([]);
});

it('one application that crashes is a problem that can be muted on its own', () => {
  const lastExit = { container: '', code: 1, ranMs: 1000 };
  const pod = { id: 'media/web-0', node: 'ryzen', isReady: false, restarts: 8, lastExit };
  const warning = { namespace: 'media', object: 'Pod/web-0', reason: '', message: '', at: 0, pod };
  const warnings = ok([warning]);
  expect(causesOf({ warnings })).toMatchObject([
    {
      name: 'application',
      text: 'pod media/web-0 on ryzen is crashing',
      evidence: [{ text: 'media/web-0: exit code 1, 8 restarts' }],
      run: 'kubectl logs --previous --all-containers -n media web-0',
    },
  ]);
  expect(diagnosed({ warnings, muted: ['application'] })).toMatchObject({
    groups: [],
    muted: { application: 1 },
  });
});
