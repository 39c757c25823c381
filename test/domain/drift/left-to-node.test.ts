import { expect, it } from 'vitest';
import { compareConfigurations } from '../../../source/domain/drift/compare.ts';
import { pathText } from '../../../source/domain/drift/difference.ts';
import { filledIn, type LeftToNode } from '../../../source/domain/drift/left-to-node.ts';
import { closeValues } from '../../../source/domain/drift/open-values.ts';
import { documentsOf, publicKeyOf, recorded } from '../../helpers/configurations.ts';

const nothing: LeftToNode = { installer: false, disk: false };

/** Where a folder differs from the node that runs the recorded configuration. */
function differences(version: string, left: Partial<LeftToNode>, change: (text: string) => string) {
  const text = recorded(version, 'controlplane.yaml');
  const node = documentsOf(text);
  const folder = filledIn(documentsOf(change(text)), node, { ...nothing, ...left });
  return compareConfigurations(closeValues(folder, node).documents, node, publicKeyOf).map(({ path }) =>
    pathText(path),
  );
}

it.each(['v1.13.3', 'v1.14.0-rc.1'])('%s: each node keeps what the folder does not say', (version) => {
  const change = (text: string): string =>
    text.replace(/(\n +image: ).*installer.*/, '$1other/installer:v1.0.0').replace('/dev/nvme0n1', '/dev/vda');
  expect(differences(version, {}, change)).toHaveLength(2);
  expect(differences(version, { installer: true }, change)).toHaveLength(1);
  expect(differences(version, { installer: true, disk: true }, change)).toEqual([]);
});

it('compares what is not encrypted', () => {
  const change = (text: string): string =>
    text
      .replaceAll(/(\n +(?:key|token|secret): ).+/g, '$1ENC[AES256_GCM,data:x,iv:y,tag:z,type:str]')
      .replace('diskQuotaSupport: true', 'diskQuotaSupport: false');
  expect(differences('v1.13.3', {}, change)).toEqual(['machine.features.diskQuotaSupport']);
});
