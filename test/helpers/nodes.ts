import { getLastValue, type Loaded } from '../../source/domain/base/loaded.ts';
import {
  type ContactStatus,
  createNodeRecord,
  type EtcdStatus,
  type FactValues,
  type NodeRecord,
} from '../../source/domain/cluster/nodes/node.ts';

/** The schematic of the nodes, with amd-ucode. */
export const schematic = 'b8e8fbbe1b520989e6c52c8dc8303070cb42095997e76e812fa8892393e1d176';

/** When the facts of the tests were read. */
export const readAt = Date.parse('2026-11-23T05:00:00Z');

const healthyFacts: FactValues = {
  machineStatus: { stage: 'running', ready: true, unmetConditions: [], bootMarker: '2026-11-21T01:00:00Z' },
  version: { talosVersion: 'v1.13.1', architecture: 'amd64', platform: 'metal' },
  machineType: 'controlplane',
  hostname: 'ryzen',
  identity: 'identity-ryzen',
  services: [
    {
      id: 'apid',
      state: 'Running',
      health: 'OK',
      message: 'Health check successful',
      changedAt: readAt - 86_400_000,
    },
    {
      id: 'etcd',
      state: 'Running',
      health: 'OK',
      message: 'Health check successful',
      changedAt: readAt - 86_400_000,
    },
    {
      id: 'kubelet',
      state: 'Running',
      health: 'OK',
      message: 'Health check successful',
      changedAt: readAt - 86_400_000,
    },
    {
      id: 'dashboard',
      state: 'Running',
      health: '?',
      message: 'Process started',
      changedAt: readAt - 86_400_000,
    },
  ],
  kubernetesVersion: 'v1.34.1',
  kubernetes: { name: 'ryzen', ready: true, cordoned: false },
  extensions: {
    schematic,
    list: [{ name: 'amd-ucode', version: '20251125' }],
  },
  etcdMemberId: '00000000000000a1',
  etcdStatus: {
    memberId: '00000000000000a1',
    leaderId: '00000000000000a1',
    learner: false,
    raftTerm: 7,
    raftIndex: 1_284_249,
    raftAppliedIndex: 1_284_249,
    dbBytes: 59_000_000,
    inUseBytes: 21_334_400,
    protocolVersion: '3.6.5',
    storageVersion: '3.6.0',
    alarms: [],
    errors: [],
  },
  cpu: { version: 1, busySeconds: 100, totalSeconds: 1000 },
  memory: { usedBytes: 8 * 1024 ** 3, totalBytes: 32 * 1024 ** 3 },
};

export const answeringContact: ContactStatus = { state: 'answering', failures: 0, error: null, since: null };

/** A contact that failed so many times with "no route to host". */
export function failingContact(failures: number): ContactStatus {
  const message = 'dial tcp 192.168.1.103:50000: connect: no route to host';
  return { state: 'failing', failures, error: { kind: 'no-route', message, hint: null }, since: readAt };
}

export type FactOverrides = { readonly [K in keyof FactValues]?: FactValues[K] | Loaded<FactValues[K]> };

function isLoaded(value: unknown): value is Loaded<never> {
  return typeof value === 'object' && value !== null && 'status' in value && !('stage' in value);
}

/** A healthy control plane of which everything was read, but for what is given. */
export function makeNode(
  address: string,
  facts: FactOverrides = {},
  rest: Partial<Omit<NodeRecord, 'address' | 'facts'>> = {},
): NodeRecord {
  const values: Record<string, unknown> = { ...healthyFacts, ...facts };
  const loaded = Object.fromEntries(
    Object.entries(values).map(([name, value]) => [
      name,
      isLoaded(value) ? value : { status: 'ok', value, at: readAt },
    ]),
  ) as unknown as NodeRecord['facts'];
  const shown = { cpuPercent: rest.cpuPercent ?? null, memory: getLastValue(loaded.memory) };
  return { ...createNodeRecord(address, ['talosconfig']), contact: answeringContact, shown, ...rest, facts: loaded };
}

const members = { ryzen: 'a1', intel: 'a2', m1mac: 'a3' } as const;
export const memberId = (name: keyof typeof members): string => members[name].padStart(16, '0');

/** What the etcd member of one of the three says of itself. */
export function etcdStatusOf(name: keyof typeof members): EtcdStatus {
  return { ...healthyFacts.etcdStatus, memberId: memberId(name) };
}

/** One of the three control planes, with its own name, member and address. */
export function homelabNode(
  name: keyof typeof members,
  facts: FactOverrides = {},
  rest: Partial<Omit<NodeRecord, 'address' | 'facts'>> = {},
): NodeRecord {
  const id = memberId(name);
  const own: FactOverrides = {
    hostname: name,
    identity: `identity-${name}`,
    etcdMemberId: id,
    etcdStatus: etcdStatusOf(name),
    kubernetes: { name, ready: true, cordoned: false },
  };
  const address = `192.168.1.10${Object.keys(members).indexOf(name) + 1}`;
  return makeNode(address, { ...own, ...facts }, rest);
}

/** One of the three whose etcd member says this of itself. */
export const member = (name: keyof typeof members, changes: Partial<EtcdStatus> = {}): NodeRecord =>
  homelabNode(name, { etcdStatus: { ...etcdStatusOf(name), ...changes } });

/** One of the three of which nothing was heard for so long, with what its member said before. */
export function silentMember(name: keyof typeof members, silentMs: number): NodeRecord {
  const error = { kind: 'no-route', message: 'connect: no route to host', hint: null } as const;
  const etcdStatus = { status: 'stale', value: etcdStatusOf(name), at: readAt - silentMs, error } as const;
  return homelabNode(name, { etcdStatus }, { contact: failingContact(3) });
}

/** The etcd member list of the three. */
export const homelabMembers = (['ryzen', 'intel', 'm1mac'] as const).map((hostname, index) => ({
  id: memberId(hostname),
  hostname,
  hosts: [`192.168.1.10${index + 1}`],
  clientHosts: [`192.168.1.10${index + 1}`],
  learner: false,
}));

export function ok<T>(value: T): Loaded<T> {
  return { status: 'ok', value, at: readAt };
}

export const denied: Loaded<never> = {
  status: 'failed',
  at: readAt,
  error: { kind: 'permission', message: 'not authorized', hint: null },
};
