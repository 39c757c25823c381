import { describe, expect, it } from 'vitest';
import { getConfigFacts } from '../../../source/domain/drift/configuration-facts.ts';
import {
  type FolderConfigEntry,
  findMachinesByName,
  getUniqueNodeName,
  matchConfigsToNodes,
  type NodeToMatch,
} from '../../../source/domain/drift/match-nodes.ts';

const entry = (file: string, rest: Partial<FolderConfigEntry> = {}): FolderConfigEntry => ({
  file,
  role: 'controlplane',
  hostname: null,
  addresses: [],
  installImage: null,
  kubeletImage: null,
  ...rest,
});
const node = (hostname: string, address: string, role: NodeToMatch['role'] = 'controlplane'): NodeToMatch => ({
  hostname,
  address,
  role,
  addresses: [address],
});
const nodes = [node('ryzen', '10.0.0.1'), node('intel.home', '10.0.0.2'), node('pi', '10.0.0.3', 'worker')];

const filesOf = (entries: readonly FolderConfigEntry[]): Record<string, string> =>
  Object.fromEntries(Object.entries(matchConfigsToNodes(entries, nodes).entries).map(([at, { file }]) => [at, file]));

describe('a configuration is matched to', () => {
  it.each([
    ['the node with its host name', [entry('a.yaml', { hostname: 'Intel' })], { '10.0.0.2': 'a.yaml' }],
    ['the node with its address', [entry('a.yaml', { addresses: ['10.0.0.3'] })], { '10.0.0.3': 'a.yaml' }],
    ['the node that its file is called after', [entry('out/attic-ryzen.yaml')], { '10.0.0.1': 'out/attic-ryzen.yaml' }],
    [
      'all nodes of its type if it names no machine',
      [entry('controlplane.yaml'), entry('worker.yaml', { role: 'worker' })],
      { '10.0.0.1': 'controlplane.yaml', '10.0.0.2': 'controlplane.yaml', '10.0.0.3': 'worker.yaml' },
    ],
    [
      'its own machine before the one for all',
      [entry('controlplane.yaml'), entry('x.yaml', { hostname: 'ryzen' })],
      { '10.0.0.1': 'x.yaml', '10.0.0.2': 'controlplane.yaml' },
    ],
    [
      'the node at its address if no node has its host name any more',
      [
        entry('a.yaml', { hostname: 'rysen', addresses: ['10.0.0.1'] }),
        entry('pi.yaml', { hostname: 'raspi', role: 'worker' }),
        entry('new.yaml', { hostname: 'new', addresses: ['10.0.0.2'] }),
        entry('intel.yaml', { hostname: 'intel' }),
      ],
      { '10.0.0.1': 'a.yaml', '10.0.0.2': 'intel.yaml', '10.0.0.3': 'pi.yaml' },
    ],
  ])('%s', (_what, entries, expected) => {
    expect(filesOf(entries)).toEqual(expected);
  });

  it('no node if its machine is gone or another file matches the same node', () => {
    const twice = [entry('a.yaml', { hostname: 'ryzen' }), entry('b.yaml', { hostname: 'ryzen' })];
    expect(matchConfigsToNodes([...twice, entry('old.yaml', { hostname: 'raspi' })], nodes)).toEqual({
      entries: {},
      ambiguous: { '10.0.0.1': ['a.yaml', 'b.yaml'] },
      unmatched: ['old.yaml'],
    });
  });
});

describe('machines that share a short name', () => {
  const machine = (address: string, hostname: string) => ({
    address,
    hostname,
    role: 'worker' as const,
    addresses: [],
  });
  const nodes = [
    machine('gpu', 'node1.gpu.example'),
    machine('storage', 'Node1.storage.example'),
    machine('web', 'web.example'),
  ];
  const file = (name: string, hostname: string | null = null, addresses: readonly string[] = []) => ({
    ...getConfigFacts([]),
    file: name,
    hostname,
    addresses,
    role: 'worker' as const,
  });

  it.each([
    ['node1.gpu.example', ['gpu']],
    ['NODE1.storage.example', ['storage']],
    ['node1', ['gpu', 'storage']],
    ['node1.other.example', []],
    ['gpu', ['gpu']],
  ])('%s means %j', (name, addresses) => {
    expect(findMachinesByName(nodes, name).map(({ address }) => address)).toEqual(addresses);
  });

  it('a machine without a domain has the first claim to its name, and fits that name in any domain', () => {
    const plain = machine('plain', 'node1');
    expect(findMachinesByName([...nodes, plain], 'node1')).toEqual([plain]);
    expect(findMachinesByName([plain, { ...plain, hostname: null }], 'node1.example')).toEqual([plain]);
  });

  it('each gets the shortest name that means no other', () => {
    const all = [...nodes, machine('a', 'twin'), machine('b', 'twin'), { address: 'c', hostname: null }];
    const names = ['node1.gpu.example', 'node1.storage.example', 'web', 'a', 'b', 'c'];
    expect(all.map((node) => getUniqueNodeName(node, all))).toEqual(names);
  });

  it.each([
    ['its full name', file('a.yaml', 'node1.gpu.example')],
    ['its short name and address', file('a.yaml', 'node1', ['gpu'])],
    ['its full name in the file’s name', file('nodes/prod-node1.gpu.example.yaml')],
  ])('only one gets a configuration with %s', (_, entry) => {
    expect(matchConfigsToNodes([entry], nodes)).toEqual({ entries: { gpu: entry }, ambiguous: {}, unmatched: [] });
  });

  it.each([file('a.yaml', 'node1'), file('node1.yaml'), file('prod-node1.yaml')])('none gets $file', (entry) => {
    const ambiguous = { gpu: [entry.file], storage: [entry.file] };
    expect(matchConfigsToNodes([entry], nodes)).toEqual({ entries: {}, ambiguous, unmatched: [] });
  });
});
