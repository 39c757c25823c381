import { inspect } from 'node:util';
import { expect, it } from 'vitest';
import { createKubeconfigLender } from '../../../source/state/preflight/kept-kubeconfig.ts';

const lend = createKubeconfigLender(
  async () => ({ value: 'client-key-data: c2VjcmV0' }),
  () => {},
);
const { signal } = new AbortController();

it('lends the text of the kubeconfig to a call that asks for it', async () => {
  expect(await lend(async (kubeconfig) => kubeconfig(), signal)).toEqual({ value: 'client-key-data: c2VjcmV0' });
});

it.each<[string, (access: object) => string]>([
  ['as JSON', JSON.stringify],
  ['by console.log', inspect],
  ['as text', (access) => Object.values(access).join()],
])("keeps the key out of a call's first argument that is printed %s", async (_, print) => {
  const printed = await lend(async (kubeconfig) => print({ kubeconfig, timeoutMs: 20_000 }), signal);
  expect(printed).toEqual({ value: expect.stringContaining('20000') });
  expect(printed).toEqual({ value: expect.not.stringContaining('c2VjcmV0') });
});
