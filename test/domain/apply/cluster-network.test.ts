import { describe, expect, it } from 'vitest';
import { listClusterNetworkBlockers } from '../../../source/domain/apply/cluster-network.ts';
import { documentsOf } from '../../helpers/configurations.ts';

const old = (fields: string) => `cluster: {network: {${fields}}}`;
const document = (fields: string) => `cluster: {}\n---\n{apiVersion: v1alpha1, kind: KubeNetworkConfig, ${fields}}`;
const reasons = (before: string, after: string) =>
  listClusterNetworkBlockers(documentsOf(before), documentsOf(after)).map(({ reason }) => reason);

const own = 'podSubnets: [10.42.0.0/16]';

describe('changing the network of a running cluster', () => {
  it.each([
    ['another pod subnet', old('podSubnets: [10.244.0.0/16]'), old(own), 'pod subnet'],
    ['one in place of the default', old(''), old(own), 'pod subnet'],
    ['the default in place of its own', old(own), old('podSubnets: []'), 'pod subnet'],
    ['another one in the new document', old(own), document('podSubnets: [10.43.0.0/16]'), 'pod subnet'],
    ['another primary IP family', old(own), old('podSubnets: ["fd00:42::/56", 10.42.0.0/16]'), 'pod subnet'],
    ['another service subnet', old(''), old('serviceSubnets: [10.43.0.0/16]'), 'service subnet'],
    ['another domain', document('dnsDomain: lab.local'), document('dnsDomain: ""'), 'DNS domain'],
  ])('blocks %s', (_, before, after, what) => {
    expect(reasons(before, after)).toEqual([expect.stringContaining(`the old ${what}`)]);
  });

  it.each([
    ['the same values', old(own), old(own)],
    ['defaults that are written out', old(''), old('podSubnets: [10.244.0.0/16], dnsDomain: cluster.local')],
    ['the same values in the new document', old(own), document(own)],
    ['one more subnet', old(own), old('podSubnets: [10.42.0.0/16, "fd00:42::/56"]')],
  ])('allows %s', (_, before, after) => {
    expect(reasons(before, after)).toEqual([]);
  });
});
