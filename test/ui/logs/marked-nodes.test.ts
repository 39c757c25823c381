import { expect, it } from 'vitest';
import { filterLogChoices, listLogChoices } from '../../../source/ui/logs/picker.ts';
import { homelabNode } from '../../helpers/nodes.ts';

const nodes = [homelabNode('ryzen'), homelabNode('intel'), homelabNode('m1mac')];
const addresses = nodes.map(({ address }) => address);

it.each([0, 1, 2, 3])(
  'with %i marked nodes, the first kubelet choice covers them, or all if none are marked',
  (count) => {
    const marked = addresses.slice(3 - count);
    const [first] = filterLogChoices(listLogChoices(nodes, addresses[0] ?? null, {}, marked), 'kubelet');
    expect(first?.sources.map((source) => 'address' in source && source.address)).toEqual(
      count === 0 ? addresses : marked,
    );
  },
);
