import { expect, it } from 'vitest';
import { selectDiagnosis } from '../../../source/state/doctor/select-diagnosis.ts';
import { printedAs } from '../../helpers/advice.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { type Case, doctorInput } from '../../helpers/doctor.ts';
import { homelabNode, ok, readAt } from '../../helpers/nodes.ts';

const iso = (minutes: number): string => new Date(readAt - minutes * 60_000).toISOString();

/** What a controller said every half minute, until now. */
const repeated = (minutes: number, text: string, fields: object): string[] =>
  Array.from(
    { length: 2 * minutes },
    (_, index) => `user: warning: [${iso(minutes - index / 2)}]: [talos] ${text} ${JSON.stringify(fields)}`,
  );

function diagnosed(wanted: Case) {
  const { cluster, viewState } = doctorInput(wanted);
  return selectDiagnosis(cluster, viewState);
}

const causesOf = (wanted: Case) => diagnosed(wanted).groups.map(({ cause }) => cause);

it("an unassigned virtual IP is reported with the election winner's error", () => {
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

it('a reboot counts as stuck if its last phase began long ago, even if the stage just updated', () => {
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
  expect([namesAfter(25, 'reboot'), namesAfter(2, 'reboot'), namesAfter(25, 'boot')]).toEqual([['stuck'], [], []]);
});

it('a KubeSpan peer without a handshake is reported only if it is a known node', () => {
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
      steps: printedAs('kubectl logs --previous --all-containers -n media web-0'),
    },
  ]);
  expect(diagnosed({ warnings, muted: ['application'] })).toMatchObject({
    groups: [],
    muted: { application: 1 },
  });
});
