import { expect, it } from 'vitest';
import type { NodeContext } from '../../../../source/domain/doctor/diagnosed-node.ts';
import { completeFinding } from '../../../../source/domain/doctor/finding.ts';
import { listAdvisedNodes, withUsedPlaces } from '../../../../source/domain/doctor/remedies/used-places.ts';
import { nameSetting } from '../../../../source/domain/talos/setting-advice.ts';
import { addresses } from '../../../helpers/doctor.ts';
import { homelabNode, ok } from '../../../helpers/nodes.ts';

const { ryzen, intel } = addresses;
const nodes = [
  { node: homelabNode('ryzen'), getReading: () => ok([{ kind: 'ResolverConfig', value: {} }]) },
  { node: homelabNode('intel'), getReading: () => ok([]) },
] as unknown as NodeContext[];

it.each([
  [ryzen, ryzen, 'ResolverConfig nameservers'],
  [intel, intel, 'machine.network.nameservers'],
  [null, ryzen, 'ResolverConfig nameservers'],
])('advice for %s follows the configuration of %s', (node, owner, place) => {
  const finding = completeFinding({ name: 'dns', text: '', next: nameSetting('nameservers') }, node);
  expect(withUsedPlaces(finding, nodes).next).toBe(place);
  expect(listAdvisedNodes([finding], nodes)).toEqual([owner]);
});
