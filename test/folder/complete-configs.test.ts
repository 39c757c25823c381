import { expect, it } from 'vitest';
import { compareConfigurations } from '../../source/domain/drift/compare.ts';
import { findLineInPatch } from '../../source/folder/complete-configs.ts';
import { createLineFinder } from '../../source/talosctl/parse/configuration-documents.ts';
import { documentsOf } from '../helpers/configurations.ts';

it('finds the line of a field in a second document of the same kind', () => {
  const patch = `kind: KubeNodeConfig
labels:
  rack: a
---
kind: KubeNodeConfig
labels:
  row: b
`;
  const wanted = documentsOf('{kind: KubeNodeConfig, labels: {rack: a, row: b}}');
  const onNode = documentsOf('{kind: KubeNodeConfig, labels: {rack: x, row: y}}');
  const file = { documents: documentsOf(patch), lineOf: createLineFinder(patch) };
  const differences = compareConfigurations(wanted, onNode, () => null);
  expect(differences.map((one) => findLineInPatch(file, one))).toEqual([3, 7]);
});

it('treats unquoted label values as strings, as Talos does', () => {
  const folder = documentsOf('machine: {nodeLabels: {rack: 010, release: 1.10}}');
  const node = documentsOf('machine: {nodeLabels: {rack: "010", release: "1.10"}}');
  expect(compareConfigurations(folder, node, () => null)).toEqual([]);
});
