import { expect, it } from 'vitest';
import { compareConfigurations } from '../../../source/domain/drift/compare.ts';
import { formatKeyPath } from '../../../source/domain/drift/difference.ts';
import { fillFromNode, type ValuesLeftToNode } from '../../../source/domain/drift/left-to-node.ts';
import { resolvePlaceholders } from '../../../source/domain/drift/placeholder-values.ts';
import { documentsOf, publicKeyOf, recorded } from '../../helpers/configurations.ts';

const nothing: ValuesLeftToNode = { installer: false, disk: false };

/** Where a folder differs from the node that runs the recorded configuration. */
function differences(version: string, left: Partial<ValuesLeftToNode>, change: (text: string) => string) {
  const text = recorded(version, 'controlplane.yaml');
  const node = documentsOf(text);
  const folder = fillFromNode(documentsOf(change(text)), node, { ...nothing, ...left });
  return compareConfigurations(resolvePlaceholders(folder, node).documents, node, publicKeyOf).map(({ path }) =>
    formatKeyPath(path),
  );
}

it.each(['v1.13.3', 'v1.14.0-rc.1'])(
  '%s: ignores the installer and disk when the folder leaves them to the node',
  (version) => {
    const change = (text: string): string =>
      text.replace(/(\n +image: ).*installer.*/, '$1other/installer:v1.0.0').replace('/dev/nvme0n1', '/dev/vda');
    expect(differences(version, {}, change)).toHaveLength(2);
    expect(differences(version, { installer: true }, change)).toHaveLength(1);
    expect(differences(version, { installer: true, disk: true }, change)).toEqual([]);
  },
);

it('compares only unencrypted values', () => {
  const change = (text: string): string =>
    text
      .replaceAll(/(\n +(?:key|token|secret): ).+/g, '$1ENC[AES256_GCM,data:x,iv:y,tag:z,type:str]')
      .replace('diskQuotaSupport: true', 'diskQuotaSupport: false');
  expect(differences('v1.13.3', {}, change)).toEqual(['machine.features.diskQuotaSupport']);
});
