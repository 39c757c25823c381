import { expect, it } from 'vitest';
import { resolvePlaceholders } from '../../../source/domain/drift/placeholder-values.ts';

const vip = (name: string, link: string) => ({ kind: 'Layer2VIPConfig', name, value: { name, link } });

it.each([
  ['its equal', [vip('a', 'eth1'), vip('b', 'eth0')], 'b'],
  ['the only one of its kind', [vip('a', 'eth1')], 'a'],
  ['none of several others', [vip('a', 'eth1'), vip('b', 'eth2')], '{{.vip}}'],
])('a document that is named by a placeholder matches %s', (_, node, name) => {
  const { documents, open } = resolvePlaceholders([vip('{{.vip}}', 'eth0')], node);
  expect([documents, open !== null]).toEqual([[vip(name, 'eth0')], name === '{{.vip}}']);
});
