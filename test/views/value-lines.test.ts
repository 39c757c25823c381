import { expect, it } from 'vitest';
import { shortenValuePair } from '../../source/views/value-lines.ts';

it.each([
  ['short ones are whole', '262144', 1, ['262144', '1']],
  [
    'images by their tag',
    'ghcr.io/siderolabs/kubelet:v1.33.5',
    'ghcr.io/siderolabs/kubelet:v1.34.1',
    ['…v1.33.5', '…v1.34.1'],
  ],
  ['one alone by both ends', 'ghcr.io/siderolabs/kubelet:v1.33.5', undefined, ['ghcr.io/side…let:v1.33.5', '–']],
  [
    'lists from where they differ',
    ['a.example.org', 'b'],
    ['a.example.org', 'c', 'd', 'e'],
    ['["a.example.org","b"]', '…"c","d","e"]'],
  ],
  ['control characters are gone', 'a\u001b[31mb', true, ['ab', 'true']],
])('shortenValuePair: %s', (_, folder, node, texts) => {
  expect(shortenValuePair(folder, node, 24)).toEqual(texts);
});
