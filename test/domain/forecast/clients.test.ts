import { expect, it } from 'vitest';
import type { PastClient } from '../../../source/domain/forecast/clients.ts';
import { forecastInterruptions } from '../../../source/domain/forecast/interruptions.ts';
import { describeInterruptions } from '../../../source/domain/forecast/text.ts';
import { workloadWith } from '../../helpers/interruptions.ts';
import {
  type CoreObject,
  controlledBy,
  deployedPod,
  deploymentObject,
  hostKey,
  nodeObject,
  podObject,
  readWithSurge,
  requesting,
} from '../../helpers/scheduling.ts';
import { sliceObject } from '../../helpers/slices.ts';

const place = (objects: readonly CoreObject[]) => readWithSurge([nodeObject('a'), nodeObject('b'), ...objects]);

async function describeDrain(objects: readonly CoreObject[], pastClients: readonly PastClient[] = []) {
  const request = { placement: await place(objects), node: 'a', away: [], evicted: 'all', pastClients } as const;
  return describeInterruptions(forecastInterruptions(request), 'a');
}

const onlyOnA = { nodeSelector: { [hostKey]: 'a' } };
const calling = (host: string) => requesting({}, { env: [{ name: 'URL', value: `sql://me:hunter2@${host}/data` }] });
const db = [podObject('db-0', 'a', onlyOnA), sliceObject('db', ['db-0'])];
const wiki = podObject('wiki-0', 'b', calling('db'));
const dbIsDown = 'down until a is back: db (node selector)';

it('names the applications whose pods name the Service of one that is down', async () => {
  const feeds = podObject('feeds-0', 'b', { initContainers: [{ args: ['--host', 'db'] }] });
  const others = [podObject('wiki-1', 'b', calling('db')), podObject('shop-0', 'b', calling('cache'))];
  expect(await describeDrain([...db, wiki, feeds, ...others])).toEqual([dbIsDown, 'may go down with db: feeds, wiki']);
});

it('keeps no value of a variable, and no host that is not a Service', async () => {
  const placement = await place([...db, wiki, podObject('shop-0', 'b', calling('private.example.org'))]);
  expect(placement.pods.flatMap(({ calledServices }) => calledServices ?? [])).toEqual(['default/db']);
  expect(JSON.stringify(placement)).not.toMatch(/hunter2|private/);
});

it.each([
  ['itself', podObject('db-1', null, { ...onlyOnA, ...calling('db') })],
  ['a Job', podObject('backup-0', 'b', calling('db'), controlledBy('Job', 'backup'))],
  ['a pod in another namespace', podObject('wiki-0', 'b', calling('db'), { namespace: 'shop' })],
  ['a pod with a malformed variable', podObject('wiki-0', 'b', requesting({}, { env: [{ value: 5 }] }))],
])('does not name %s', async (_, pod) => {
  expect(await describeDrain([...db, pod])).toEqual([dbIsDown]);
});

it('does not repeat a client that is down anyway', async () => {
  expect(await describeDrain([...db, podObject('wiki-0', 'a', { ...onlyOnA, ...calling('db') })])).toEqual([
    `${dbIsDown}, wiki (node selector)`,
  ]);
});

it('names no client if another workload serves the Service too', async () => {
  const objects = [podObject('db-0', 'a', onlyOnA), podObject('spare-0', 'b'), sliceObject('db', ['db-0', 'spare-0'])];
  expect(await describeDrain([...objects, wiki])).toEqual([dbIsDown]);
});

it('names no client if the new pod starts first', async () => {
  const objects = [deployedPod('db-0', 'a'), deploymentObject('db'), sliceObject('db', ['db-0']), wiki];
  expect(await describeDrain(objects)).toEqual(['starts elsewhere first: db']);
});

it("names only the clients of the leader's Service if the leader moves", async () => {
  const pair = [podObject('db-0', 'a'), podObject('db-1', 'b')];
  const slices = [sliceObject('db', ['db-0', 'db-1']), sliceObject('db-rw', ['db-0'])];
  expect(await describeDrain([...pair, ...slices, wiki, podObject('shop-0', 'b', calling('db-rw'))])).toEqual([
    'interrupted briefly: db-rw',
    'may go down with db-rw: shop',
  ]);
});

it('names an application that went down with it in an earlier run, if it still exists', async () => {
  const past = ['shop', 'removed'].map((name) => ({
    client: `ReplicaSet default/${name}`,
    server: 'ReplicaSet default/db',
  }));
  expect(await describeDrain([...db, podObject('shop-0', 'b')], past)).toEqual([dbIsDown, 'may go down with db: shop']);
});

it('takes at most three lines for clients, and tells two of one name apart', () => {
  const all = ['a', 'b', 'c', 'd'].map((name) => ({
    ...workloadWith(name, 'down'),
    clients: [`Deployment ${name}/web`],
  }));
  expect(describeInterruptions(all, 'intel').slice(1)).toEqual([
    'may go down with a: a/web',
    'may go down with b: b/web',
    'may go down with c, d: c/web, d/web',
  ]);
});
