import { describe, expect, it } from 'vitest';
import type { Diagnosis } from '../../../source/domain/doctor/diagnose.ts';
import { selectDiagnosis } from '../../../source/state/doctor/select-diagnosis.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { addresses, type Case, doctorInput } from '../../helpers/doctor.ts';
import { failed, pastChange } from '../../helpers/history.ts';
import { etcdStatusOf, failingContact, homelabMembers, homelabNode, readAt } from '../../helpers/nodes.ts';

function examine(wanted: Case): Diagnosis {
  const { cluster, viewState } = doctorInput(wanted);
  return selectDiagnosis(cluster, viewState);
}

/** "ryzen: its clock is 2 h behind", and below it what follows. */
const reported = ({ groups }: Diagnosis): readonly string[] =>
  groups.flatMap(({ cause, nodes, follows }) => [
    `${nodes.join(', ') || 'cluster'}: ${cause.text}`,
    ...follows.map((one) => `  ${one.nodes.join(', ') || 'cluster'}: ${one.finding.text}`),
  ]);

describe('the doctor', () => {
  it('finds nothing in a healthy cluster, and lists the checks it ran', () => {
    const diagnosis = examine({});
    expect(reported(diagnosis)).toEqual([]);
    expect(new Set(diagnosis.checks.map(({ name }) => name)).size).toBeGreaterThan(15);
  });

  it('lists clock skew as the cause of services waiting for time sync', () => {
    const etcd = {
      id: 'etcd',
      state: 'Waiting',
      health: '?',
      message: 'Waiting for time sync',
      changedAt: readAt - 3_600_000,
    } as const;
    const cluster = clusterOf([
      homelabNode('ryzen', { services: [etcd] }, { clockDifferenceMs: -2 * 3_600_000 }),
      ...homelabNodes.slice(1),
    ]);
    const [first, ...follow] = reported(examine({ cluster }));
    expect(first).toBe('ryzen: its clock is 2 h behind');
    expect(follow.length).toBeGreaterThan(0);
    expect(follow.every((line) => line.startsWith('  '))).toBe(true);
  });

  it('reports two unrelated problems of one machine separately', () => {
    const full = {
      device: '/dev/sda4',
      place: '/var',
      totalBytes: 1e11,
      availableBytes: 1e9,
      usedPercent: 99,
    };
    const bond = { message: 'host network overlaps pod network', details: [], id: 'address-overlap' };
    expect(reported(examine({ read: { intel: { mounts: [full], diagnostics: [bond] } } }))).toEqual([
      'intel: /var is nearly full: 99 % used, 1.0 GB of 100 GB free',
      'intel: host network overlaps pod network',
    ]);
  });

  it('nests the effects of a dead machine under it', () => {
    const cluster = clusterOf([
      homelabNode('ryzen'),
      homelabNode('intel'),
      homelabNode('m1mac', {}, { contact: failingContact(3) }),
    ]);
    const peer = { name: 'm1mac', state: 'down', handshakeAt: readAt };
    const lines = reported(examine({ cluster, read: { ryzen: { kubeSpanPeers: [peer] } } }));
    expect(lines).toEqual([
      expect.stringMatching(/^m1mac: not responding/),
      '  ryzen: KubeSpan has no connection to m1mac',
    ]);
  });

  it('shows what Kubernetes and etcd know about a machine that does not respond', () => {
    const m1mac = homelabNode('m1mac', {}, { contact: failingContact(3) });
    const away = { name: 'm1mac', role: 'controlplane', ready: false, addresses: [addresses.m1mac] } as const;
    const cluster = clusterOf([homelabNode('ryzen'), homelabNode('intel'), m1mac], {
      kubernetesNodes: { status: 'ok', value: [away], at: readAt },
    });
    const [group] = examine({ cluster }).groups;
    expect(group?.cause.evidence).toEqual([
      { label: 'Kubernetes', text: 'm1mac is not Ready' },
      { label: 'etcd', text: 'm1mac is still a member: 00000000000000a3' },
    ]);
  });

  it('does not report a machine as off if only the endpoint cannot reach it', () => {
    const m1mac = homelabNode('m1mac', {}, { contact: failingContact(3) });
    const cluster = clusterOf([homelabNode('ryzen'), homelabNode('intel'), m1mac]);
    expect(reported(examine({ cluster, insecureResponses: { [addresses.m1mac]: 'configured' } }))).toEqual([
      expect.stringMatching(/^m1mac: is on, but does not respond through the endpoint: /),
    ]);
  });

  it('does not expect static pods on a control plane until its etcd has joined', () => {
    const etcd = {
      id: 'etcd',
      state: 'Preparing',
      health: '?',
      message: '',
      changedAt: readAt - 60_000,
    } as const;
    const cluster = clusterOf([homelabNode('ryzen', { services: [etcd] }), ...homelabNodes.slice(1)]);
    expect(reported(examine({ cluster, read: { ryzen: { staticPods: [] } } }))).toEqual([]);
  });

  it('does not mistake a crashing etcd for one that is joining', () => {
    const message = 'Error running Containerd(etcd), going to restart forever: task "etcd" failed: exit code 1';
    const etcd = { id: 'etcd', state: 'Waiting', health: '?', message, changedAt: readAt - 2000 } as const;
    const cluster = clusterOf([homelabNode('ryzen', { services: [etcd] }), ...homelabNodes.slice(1)]);
    expect(reported(examine({ cluster })).join()).toContain('etcd failed: exit code 1');
  });

  it('reports an etcd learner only after a grace period', () => {
    const learner = (changedAt: number) => {
      const etcd = { id: 'etcd', state: 'Running', health: 'OK', message: '', changedAt } as const;
      const etcdStatus = { ...etcdStatusOf('ryzen'), learner: true };
      return clusterOf([homelabNode('ryzen', { services: [etcd], etcdStatus }), ...homelabNodes.slice(1)]);
    };
    expect(reported(examine({ cluster: learner(readAt - 60_000) }))).toEqual([]);
    expect(reported(examine({ cluster: learner(readAt - 3_600_000) }))).toEqual([
      'ryzen: its etcd member is a learner, without a vote',
    ]);
  });

  it('warns of a control plane that came back with its old data after a restore', () => {
    const etcdMembers = { status: 'ok', value: homelabMembers.slice(1), at: readAt } as const;
    const etcd = { id: 'etcd', state: 'Running', health: 'Fail', message: '', changedAt: readAt } as const;
    const nodes = [homelabNode('ryzen', { services: [etcd] }), ...homelabNodes.slice(1)];
    const line = '{"msg":"request sent was ignored by remote peer due to cluster ID mismatch"}';
    const cluster = clusterOf(nodes, { etcdMembers });
    expect(reported(examine({ cluster, read: { ryzen: { etcdLog: [line] } } }))).toEqual([
      'ryzen: its etcd has the data of another cluster, e.g. from before a restore',
    ]);
  });

  it.each([
    [5, 'reboot'],
    [60, 'restart'],
  ])('advises, %d minutes after a restart of the same unhealthy service, to %s', (minutes, action) => {
    const kubelet = {
      id: 'kubelet',
      state: 'Running',
      health: 'Fail',
      message: 'no',
      changedAt: readAt - 120_000,
    } as const;
    const cluster = clusterOf([homelabNode('ryzen', { services: [kubelet] }), ...homelabNodes.slice(1)]);
    const restart = pastChange(readAt - minutes * 60_000, addresses.ryzen, 'service kubelet restart');
    expect(examine({ cluster, changes: [restart] }).groups[0]?.cause.steps).toMatchObject([{ action }]);
  });

  it('does not advise restarting etcd, which Talos does not allow', () => {
    const etcd = { id: 'etcd', state: 'Running', health: 'Fail', message: '', changedAt: readAt } as const;
    const cluster = clusterOf([homelabNode('ryzen', { services: [etcd] }), ...homelabNodes.slice(1)]);
    expect(examine({ cluster }).groups[0]?.cause.next).not.toMatch(/restart|reboot/);
  });

  it('does not advise removing the etcd member of a machine that responds', () => {
    const error = { kind: 'refused', message: 'connection refused', hint: null } as const;
    const intel = homelabNode('intel', { etcdStatus: { status: 'failed', at: readAt, error } });
    const { cause } = examine({ cluster: clusterOf([homelabNode('ryzen'), intel, homelabNode('m1mac')]) })
      .groups[0] as Diagnosis['groups'][number];
    expect(cause).toMatchObject({ name: 'etcd-member', text: 'its etcd member is not responding' });
    expect(cause.next).toBe('Check the node’s disk, and that the other members reach its port 2380.');
  });

  it('does not blame an upgrade that failed long before a restart', () => {
    const at = Date.parse('2026-11-20T00:00:00Z');
    const what = 'upgrade --image factory.talos.dev/metal-installer/b8e8:v1.13.3';
    const change = pastChange(at, addresses.ryzen, what, { machine: 'identity-ryzen' });
    expect(reported(examine({ changes: [change] }))[0]).toMatch(/came back with v1.13.1 after its upgrade/);
    expect(
      reported(
        examine({
          changes: [pastChange(at, addresses.ryzen, what, { ...failed, machine: 'identity-ryzen' })],
        }),
      ),
    ).toEqual([]);
  });

  it.each([
    ['ended well before the last boot', '2026-11-20T00:05:00Z', {}, true],
    ['ended with the last boot', '2026-11-23T00:00:00Z', {}, false],
    ['did not wait for its boot', '2026-11-20T00:05:00Z', { waits: false }, false],
    ['has no known end', '2026-11-20T00:05:00Z', { end: 'unknown' }, false],
  ] as const)('allows for a rollback by hand, or not, if the upgrade %s', (_, endedAt, more, isPossible) => {
    const what = 'upgrade --image factory.talos.dev/metal-installer/b8e8:v1.13.3';
    const upgrade = pastChange(Date.parse('2026-11-20T00:00:00Z'), addresses.ryzen, what, {
      machine: 'identity-ryzen',
    });
    const changes = [{ ...upgrade, end: 'succeeded', endedAt: Date.parse(endedAt), ...more } as const];
    expect(examine({ changes }).groups[0]?.cause.next).toMatch(isPossible ? /rolled it back/ : /did not start/);
  });

  it('does not blame a user volume for an unhealthy Talos service', () => {
    const message = 'Health check failed: context deadline exceeded';
    const etcd = {
      id: 'etcd',
      state: 'Running',
      health: 'Fail',
      message,
      changedAt: readAt - 60_000,
    } as const;
    const cluster = clusterOf([homelabNode('ryzen', { services: [etcd] }), ...homelabNodes.slice(1)]);
    const volume = { name: 'u-data', phase: 'waiting', error: null, type: 'partition' };
    const volumes = [{ ...volume, path: null, device: null, bytes: null, encryption: null }];
    expect(reported(examine({ cluster, read: { ryzen: { volumes } } })).toSorted()).toEqual([
      expect.stringMatching(/^ryzen: etcd not healthy/),
      'ryzen: volume u-data is waiting',
    ]);
  });

  it('does not expect a META partition in a container', () => {
    const version = { talosVersion: 'v1.13.3', architecture: 'amd64', platform: 'container' };
    const cluster = clusterOf([homelabNode('ryzen', { version }), ...homelabNodes.slice(1)]);
    const meta = { name: 'META', phase: 'waiting', error: null, type: 'partition' };
    const volumes = [{ ...meta, path: null, device: null, bytes: null, encryption: null }];
    expect(reported(examine({ cluster, read: { ryzen: { volumes } } }))).toEqual([]);
    expect(reported(examine({ cluster, read: { intel: { volumes } } }))).toEqual(['intel: volume META is waiting']);
  });

  it('reports a single cause if no machine responds', () => {
    const cluster = clusterOf(homelabNodes.map((node) => ({ ...node, contact: failingContact(3) })));
    const [first, ...others] = reported(examine({ cluster }));
    expect(first).toBe('cluster: no machine responds');
    expect(others.every((line) => line.startsWith('  '))).toBe(true);
  });

  it('reports a removed machine as removed, not down, unless it has a new etcd member', () => {
    const silent = { contact: failingContact(3) };
    const cluster = (members: typeof homelabMembers) =>
      clusterOf([homelabNode('ryzen'), homelabNode('intel'), homelabNode('m1mac', {}, silent)], {
        etcdMembers: { status: 'ok', value: members, at: readAt },
      });
    const what = 'etcd remove-member 00000000000000a3';
    const changes = [pastChange(readAt - 1, addresses.ryzen, what, { member: 'm1mac', hosts: [addresses.m1mac] })];
    expect(reported(examine({ cluster: cluster(homelabMembers.slice(0, 2)), changes }))).toEqual([
      'm1mac: was removed from etcd, and is still in the talosconfig',
    ]);
    expect(reported(examine({ cluster: cluster(homelabMembers), changes }))[0]).toMatch(/^m1mac: not responding/);
    // After a restore there is no member to remove.
    const deleted = [pastChange(readAt - 1, null, 'DELETE /api/v1/nodes/m1mac')];
    expect(reported(examine({ cluster: cluster(homelabMembers.slice(0, 2)), changes: deleted }))).toEqual([
      'm1mac: was removed from the cluster, and is still in the talosconfig',
    ]);
  });

  it('detects a machine that lost its configuration', () => {
    const cluster = clusterOf([
      homelabNode('ryzen'),
      homelabNode('intel'),
      homelabNode('m1mac', {}, { contact: failingContact(3) }),
    ]);
    expect(reported(examine({ cluster, insecureResponses: { [addresses.m1mac]: 'answers' } }))).toEqual([
      'm1mac: is in maintenance mode, without a configuration',
    ]);
  });

  it('says once that the talosconfig has expired', () => {
    const accessFailure = { kind: 'certificate-expired', message: 'expired', hint: null } as const;
    const cluster = clusterOf(homelabNodes, { accessFailure, certificateNotAfter: readAt - 1 });
    expect(reported(examine({ cluster }))).toEqual(['cluster: the talosconfig’s certificate has expired']);
  });

  it('hides and counts muted findings', () => {
    const diagnostic = { id: 'kubelet-csr', message: 'kubelet server certificate not approved', details: [] };
    const diagnosis = examine({
      read: { ryzen: { diagnostics: [diagnostic] } },
      muted: ['kubelet-certificate'],
    });
    expect(reported(diagnosis)).toEqual([]);
    expect(diagnosis.muted).toEqual({ 'kubelet-certificate': 1 });
  });

  it('groups the same problem across machines', () => {
    const diagnostics = [{ id: 'kubelet-csr', message: 'kubelet server certificate not approved', details: [] }];
    expect(reported(examine({ read: { ryzen: { diagnostics }, intel: { diagnostics } } }))).toEqual([
      'ryzen, intel: kubelet server certificate not approved',
    ]);
  });

  it("reports a slow etcd once, with each member's count of slow requests", () => {
    const took = (count: number) => ({
      etcdLog: Array.from({ length: count }, (_, at) =>
        JSON.stringify({
          ts: new Date(readAt - at * 2000),
          msg: 'apply request took too long',
          took: '1.2s',
        }),
      ),
    });
    const { notices } = examine({ read: { ryzen: took(27), intel: took(14) } });
    expect(notices.map(({ cause, nodes }) => `${nodes.join()}: ${cause.text}`)).toEqual([
      'ryzen,intel: etcd keeps responding slowly',
    ]);
    expect(notices[0]?.cause.evidence).toEqual([
      { label: 'etcd log', text: 'apply request took too long: 1.2s' },
      { label: 'etcd log', text: 'ryzen: 27 pauses of over 500 ms' },
      { label: 'etcd log', text: 'intel: 14 pauses of over 500 ms' },
    ]);
  });

  it('reports a rebooting machine only after a grace period', () => {
    const silentFor = (minutes: number) => {
      const contact = { ...failingContact(3), since: readAt - minutes * 60_000 };
      return clusterOf([homelabNode('ryzen'), homelabNode('intel'), homelabNode('m1mac', {}, { contact })]);
    };
    const peer = { name: 'm1mac', state: 'down', handshakeAt: readAt };
    const change = pastChange(readAt - 20 * 60_000, addresses.m1mac, 'upgrade --image x:v1.13.3');
    const during = (minutes: number, changes = [change]) =>
      examine({ cluster: silentFor(minutes), changes, read: { ryzen: { kubeSpanPeers: [peer] } } });
    expect(reported(during(2))).toEqual([]);
    expect(during(2).starting).toEqual(['m1mac']);
    expect(reported(during(12))[0]).toMatch(/^m1mac: not responding/);
    expect(reported(during(2, []))[0]).toMatch(/^m1mac: not responding/);
  });

  const overlap = { message: 'host network overlaps pod network', details: [], id: 'address-overlap' };

  it.each<[string, boolean, NonNullable<Case['read']>['intel'], readonly string[]]>([
    ['is not ready', false, {}, ['intel']],
    ['is ready without its static pods', true, { staticPods: [] }, ['intel']],
    ['is ready', true, {}, []],
    ['is ready, with an older problem', true, { diagnostics: [overlap] }, []],
  ])('knows whether a machine has settled if it has just booted and %s', (_, ready, intel, unsettled) => {
    const bootMarker = new Date(readAt - 180_000).toISOString();
    const booted = homelabNode('intel', {
      machineStatus: { stage: 'running', ready, unmetConditions: [], bootMarker },
    });
    const cluster = clusterOf([homelabNode('ryzen'), booted, homelabNode('m1mac')]);
    expect(examine({ cluster, read: { intel: intel ?? {} } })).toMatchObject({ starting: ['intel'], unsettled });
  });

  it("reports mismatched secrets instead of the endpoint's certificate error", () => {
    const error = { kind: 'certificate', message: 'x509: unknown authority', hint: null } as const;
    const nodes = homelabNodes.map((node) => ({ ...node, contact: { ...failingContact(3), error } }));
    const cluster = clusterOf(nodes, { accessFailure: error });
    const insecureResponses = Object.fromEntries(nodes.map(({ address }) => [address, 'configured'] as const));
    expect(reported(examine({ cluster, insecureResponses }))).toEqual([
      expect.stringMatching(/^ryzen, intel, m1mac: refuses the talosconfig/),
    ]);
    expect(reported(examine({ cluster }))[0]).toBe('cluster: x509: unknown authority');
  });

  it("keeps talosctl's own error out of the headline of a lost connection", () => {
    const error = { kind: 'certificate', message: 'remote error: tls: bad certificate', hint: null } as const;
    const nodes = homelabNodes.map((node) => ({ ...node, contact: { ...failingContact(3), error } }));
    expect(examine({ cluster: clusterOf(nodes, { accessFailure: error }) }).groups[0]?.cause).toMatchObject({
      short: 'the TLS handshake fails',
      text: error.message,
    });
  });

  it('keeps the error of a silent machine apart, unless more is known about it', () => {
    const error = { kind: 'unavailable', message: 'EOF', hint: null } as const;
    const nodes = homelabNodes.map((node) =>
      node.address === addresses.m1mac ? { ...node, contact: { ...failingContact(3), error } } : node,
    );
    const findContact = (insecureResponses = {}) =>
      examine({ cluster: clusterOf(nodes), insecureResponses }).groups.find(({ cause }) => cause.key === 'contact')
        ?.cause;
    expect(findContact()).toMatchObject({ short: 'not responding', kindDetails: 'EOF' });
    const explained = findContact({ [addresses.m1mac]: 'configured' });
    expect(explained?.short).toBe('is on, but does not respond through the endpoint');
    expect(explained).not.toHaveProperty('kindDetails');
  });

  it("corrects a machine's uptime for its clock skew", () => {
    const late = { stage: 'running', ready: true, unmetConditions: [], bootMarker: '2026-11-23T07:00:00Z' };
    const ahead = homelabNode('ryzen', { machineStatus: late }, { clockDifferenceMs: 3 * 3_600_000 });
    const { starting, groups } = examine({ cluster: clusterOf([ahead, ...homelabNodes.slice(1)]) });
    expect(starting).toEqual([]);
    expect(groups.map(({ cause }) => cause.text)).toEqual(['its clock is 3 h ahead']);
  });

  it('reports a recent configuration change, and whether this talos-tui made it', () => {
    const diagnostics = [{ id: 'x', message: 'something is wrong', details: [] }];
    const at = readAt - 600_000;
    const happened = (changes: Case['changes'] = []) =>
      examine({ read: { ryzen: { diagnostics, configurationAt: at } }, changes }).groups[0]?.differences.map(
        ({ what }) => what,
      );
    expect(happened()).toEqual(['machine config changed, not with this talos-tui']);
    const own = pastChange(at - 5000, addresses.ryzen, 'apply-config --mode=auto');
    expect(happened([own])).toEqual(['machine config changed']);
  });
});
