import { expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import type { ImagePullState } from '../../../../source/domain/preflight/survey.ts';
import { failingContact, homelabNode, ok } from '../../../helpers/nodes.ts';
import { image } from '../../../helpers/plans.ts';
import { failedWith, imageWith, makeDraft, makeInput, said, surveyWith } from './homelab.ts';
import { runUpgradeCheck } from './run-check.ts';

function check(
  node: Parameters<typeof surveyWith>[0],
  pulls: Readonly<Record<string, { readonly image: string; readonly pull: ImagePullState }>> = {},
) {
  const input = makeInput({ survey: surveyWith(node, {}, pulls) });
  return runUpgradeCheck('image-pulled', input, makeDraft(input));
}
const none = { systemImages: ok([]) };
const pulled = { image, pull: { state: 'pulled' } } as const;

it('passes where every node lists the image, or has pulled it', () => {
  expect(check({})).toMatchObject({ status: 'passed', summary: 'the image is on all 3 nodes' });
  const pulls = { '192.168.1.101': pulled, '192.168.1.102': pulled, '192.168.1.103': pulled };
  expect(check(none, pulls).status).toBe('passed');
});

const later = { status: 'passed', summary: 'the run pulls it on all 3 nodes before the first one goes down' };

it('does not warn about an image that the run will pull itself', () => {
  expect(check(none, { '192.168.1.101': pulled })).toMatchObject(later);
});

it('does not count the pull of a different image', () => {
  const pulls = { '192.168.1.101': { ...pulled, image: 'factory.talos.dev/other:v1.13.9' } };
  expect(check({ '192.168.1.101': none }, pulls)).toMatchObject(later);
});

it('blocks with the error of a failed pull, even while other pulls are running', () => {
  const pulls = {
    '192.168.1.101': { image, pull: { state: 'failed', message: 'not found' } },
    '192.168.1.102': { image, pull: { state: 'pulling' } },
  } as const;
  expect(said(check(none, pulls))).toEqual([
    'blocked',
    'blocked: ryzen cannot pull the image: not found [192.168.1.101]',
  ]);
});

it('waits while the image is being pulled or the image lists are loading', () => {
  const pulls = { '192.168.1.102': { image, pull: { state: 'pulling' } } } as const;
  expect(check({}, pulls)).toMatchObject({
    status: 'reading',
    summary: 'reading the image: pulling it on intel',
  });
  expect(check({ systemImages: loadingState })).toMatchObject({
    status: 'reading',
    summary: 'reading the images of ryzen, intel, m1mac',
  });
});

it('warns where the images cannot be listed', () => {
  expect(said(check({ '192.168.1.102': { systemImages: failedWith('no response') } }))).toEqual([
    'warning',
    'warning: could not check the images of intel: no response [192.168.1.102]',
  ]);
});

const imageless = imageWith({ image: null, how: 'none' });

it('skips nodes without a target image', () => {
  const input = makeInput({ survey: surveyWith({ systemImages: loadingState }) });
  const draft = makeDraft(input, () => ({ image: imageless }));
  expect(runUpgradeCheck('image-pulled', input, draft)).toMatchObject({
    status: 'skipped',
    summary: 'no image to pull',
  });
});

it('waits while the target images are being determined', () => {
  const input = makeInput({ survey: surveyWith({ '192.168.1.102': { security: loadingState } }) });
  const draft = makeDraft(input, ({ address }) => (address === '192.168.1.102' ? { image: imageless } : {}));
  expect(runUpgradeCheck('image-pulled', input, draft)).toMatchObject({
    status: 'reading',
    summary: 'reading the images of intel',
  });
});

it('does not wait for the image of an unresponsive node', () => {
  const silent = homelabNode('intel', {}, { contact: failingContact(2) });
  const input = makeInput({
    nodes: [homelabNode('ryzen'), silent],
    survey: surveyWith({ '192.168.1.102': { security: loadingState } }),
  });
  const draft = makeDraft(input, (node) => (node === silent ? { image: imageless } : {}));
  expect(runUpgradeCheck('image-pulled', input, draft)).toMatchObject({
    status: 'passed',
    summary: 'the image is on this node',
  });
});
