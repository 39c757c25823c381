import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { getConfigDigests } from '../../../source/state/apply/current-config.ts';
import { computeConfigDigest } from '../../../source/talosctl/parse/configuration-digest.ts';
import { documentsOf } from '../../helpers/configurations.ts';

const written = 'machine: {type: worker, network: {}, pods: [], kubelet: {extraArgs: {}, image: a}}';
const byTalos = 'machine: {type: worker, kubelet: {image: a}}';

describe('the digest of a configuration', () => {
  it('stays the same after Talos drops empty fields', () => {
    expect(computeConfigDigest(documentsOf(written))).toBe(computeConfigDigest(documentsOf(byTalos)));
    expect(computeConfigDigest(documentsOf(written))).not.toBe(
      computeConfigDigest(documentsOf(written.replace('a}', 'b}'))),
    );
  });

  it('differs where an empty list has a meaning', () => {
    const [all, none] = ['kind: TimeSyncConfig', 'kind: TimeSyncConfig\nntp: []'].map(documentsOf);
    expect(computeConfigDigest(all ?? [])).not.toBe(computeConfigDigest(none ?? []));
  });

  it("matches the digest that an older version's journal has for the same configuration", () => {
    // As versions before wrote it: everything counted.
    const text = '{"machine":{"kubelet":{"extraArgs":{},"image":"a"},"network":{},"pods":[],"type":"worker"}}';
    const to = createHash('sha256').update(text).digest('hex');
    const documents = documentsOf(written);
    expect(computeConfigDigest(documents)).not.toBe(to);
    const there = { active: { updatedAt: null, documents, text: written }, disk: null };
    expect(getConfigDigests(there, { method: 'trial', from: 'before', to }).active).toBe(to);
    expect(getConfigDigests(there, { method: 'trial', from: 'before', to: 'other' }).active).toBe(
      computeConfigDigest(documents),
    );
  });
});
