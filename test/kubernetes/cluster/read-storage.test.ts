import { describe, expect, it } from 'vitest';
import { getStorageReadProblem } from '../../../source/domain/storage/blockers.ts';
import { readStorageSystems } from '../../../source/kubernetes/cluster/read-kubernetes.ts';
import { AppError } from '../../../source/text/errors.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { type Answer, kubeconfigOf, openApiServer } from '../../helpers/api-server.ts';
import {
  apiObject,
  cephCluster,
  longhornInstall,
  longhornVolume,
  postgresCluster,
  serveObjects,
  storageOf,
} from '../../helpers/storage-objects.ts';
import { failureOf, json, read, status } from '../lab.ts';

const all = [...longhornInstall(), ...longhornVolume(), ...cephCluster(), ...postgresCluster()];
const [longhorn, ceph, postgres] = storageOf(all);

async function open(answer: Answer) {
  const { port, requests } = await openApiServer(answer, { certificate: null });
  const kubeconfig = kubeconfigOf({
    server: `http://127.0.0.1:${port}`,
    client: null,
    token: 'secret-token',
  });
  const storage = (signal = new AbortController().signal) =>
    readStorageSystems(toAccess(kubeconfig, { signal, timeoutMs: 15_000 }));
  return { kubeconfig, requests, storage };
}

/** All three systems, with another answer for one path. */
function except(path: string, answer: Answer): Answer {
  const rest = serveObjects(all);
  return (request, response) => (request.url?.split('?')[0]?.endsWith(path) ? answer : rest)(request, response);
}

const refuse =
  (code: number): Answer =>
  (_, response) =>
    status(response, code, 'no');
const unknown = (words: string, id = 'longhorn') =>
  expect.objectContaining({ id, problem: expect.stringContaining(words) });

describe('reading the storage', () => {
  it('needs only one request in a cluster without storage systems', async () => {
    const { storage, requests } = await open(serveObjects([]));
    expect(await storage()).toEqual([]);
    expect(requests).toEqual(['/apis']);
  });

  it('returns the same result on its own and as part of the full report', async () => {
    const { storage, kubeconfig, requests } = await open(serveObjects(all));
    expect(await storage()).toEqual([longhorn, ceph, postgres]);
    expect(requests.filter((path) => path.includes('/pods?') && !path.includes('labelSelector'))).toEqual([]);
    expect((await read(kubeconfig)).storage).toEqual([longhorn, ceph, postgres]);
  });

  it.each<[string, Answer]>([
    ['have no objects', (_, response) => json(response, { items: [] })],
    ['are partly deleted', refuse(404)],
  ])('ignores CRDs that %s', async (_, answer) => {
    const { storage, requests } = await open(except('/cephclusters', answer));
    expect(await storage()).toEqual([longhorn, postgres]);
    expect(requests.filter((path) => path.includes('ceph'))).toHaveLength(1);
  });

  it.each<[string, Answer]>([
    ['does not allow reading replicas.longhorn.io', refuse(403)],
    ['returned 500 for replicas.longhorn.io', refuse(500)],
    ['closed the connection', (request) => request.socket.destroy()],
    ['unreadable response', (_, response) => json(response, {})],
    ['replicas.longhorn.io: .spec.volumeName is missing', (_, response) => json(response, { items: [{}] })],
    ['.spec is not an object', (_, response) => json(response, { items: [{ spec: 1 }] })],
  ])('marks only the affected system as unknown: %s', async (words, answer) => {
    const { storage } = await open(except('/replicas', answer));
    expect(await storage()).toEqual([unknown(words), ceph, postgres]);
  });

  it('keeps the rest of the report when a list of the storage times out', async () => {
    const over = new AbortController();
    const late = new AppError('timeout', 'too late');
    const { kubeconfig } = await open(except('/replicas', () => over.abort(late)));
    const report = await read(kubeconfig, over.signal);
    expect(report.nodes).toHaveLength(3);
    expect(report.storage?.[0]).toEqual(unknown('too late'));
  });

  it('fails when it is cancelled', async () => {
    const over = new AbortController();
    const { storage } = await open(except('/replicas', () => over.abort()));
    expect((await failureOf(storage(over.signal))).kind).toBe('cancelled');
  });

  it("measures the age of a status by the API server's clock", async () => {
    const serve = serveObjects(cephCluster({ ceph: { lastChecked: '2020-01-01T10:00:00Z' } }));
    const problemAt = async (time: string) => {
      const { storage } = await open((request, response) =>
        serve(request, response.setHeader('date', `Wed, 01 Jan 2020 ${time} GMT`)),
      );
      return (await storage()).map(getStorageReadProblem);
    };
    expect(await problemAt('10:01:00')).toEqual([null]);
    expect(await problemAt('11:00:00')).toEqual([expect.stringContaining('too old')]);
  });

  it('still works when listing backups is forbidden', async () => {
    const { storage } = await open(except('/backups', refuse(403)));
    expect(await storage()).toEqual([longhorn, ceph, postgres]);
  });

  it('reports unknown for an unsupported API version or drain policy', async () => {
    const newer = await open(serveObjects([apiObject('longhorn.io/v1', 'Volume', 'a/b')]));
    expect(await newer.storage()).toEqual([unknown('reads longhorn.io/v1beta2, but the cluster serves v1')]);
    const other = await open(serveObjects(longhornInstall({ policy: 'sometimes' })));
    expect(await other.storage()).toEqual([unknown('the unknown value "sometimes"')]);
  });

  it('finds the systems without the list of API groups', async () => {
    const { storage } = await open(except('/apis', refuse(404)));
    expect(await storage()).toEqual([longhorn, ceph, postgres]);
  });

  it('says that the storage is unknown if the API groups are forbidden', async () => {
    const { storage } = await open(except('/apis', refuse(403)));
    expect(await storage()).toEqual([unknown('API groups', 'storage')]);
  });

  it('fails if the API server does not respond, unless the rest of the report arrived', async () => {
    const { storage, kubeconfig } = await open(except('/apis', (request) => request.socket.destroy()));
    expect((await failureOf(storage())).kind).toBe('unavailable');
    expect((await read(kubeconfig)).storage).toEqual([unknown('closed the connection', 'storage')]);
  });

  it('removes control characters from every text', async () => {
    const name = '\u001b]0;owned\u0007pho\u202etos\n';
    const objects = [
      ...longhornVolume({ name, good: ['ryzen'], failed: ['intel'] }),
      ...cephCluster({ checks: { [name]: name } }),
    ];
    const text = JSON.stringify(await (await open(serveObjects(objects))).storage());
    expect(text).toContain('media/photos');
    expect(text).not.toMatch(/\\u|\\n|owned|\u202e/);
  });
});
