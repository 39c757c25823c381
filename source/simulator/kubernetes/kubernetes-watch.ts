import type { ServerResponse } from 'node:http';
import process from 'node:process';
import { isDeepStrictEqual } from 'node:util';

interface NamedObject {
  readonly metadata: { readonly namespace?: string; readonly name: string };
}

/** The other lists that are watched seldom change, and are compared only when the watch ends. */
const changingPathPattern = /\/(?:pods|endpointslices|nodes|deployments|statefulsets)$/;
const minIntervalMs = 2000;
/** A large cluster is compared less often, so that this takes a hundredth of a core. */
const pauseFactor = 100;

const indexByName = (objects: readonly object[]) =>
  new Map(
    (objects as readonly NamedObject[]).map((object) => [
      `${object.metadata.namespace}/${object.metadata.name}`,
      object,
    ]),
  );

/**
 * Streams the changes of a list. A resource version is a time, because the world follows from the time.
 * @param listAt - null if the API is down at that time
 */
export function serveWatch(
  response: ServerResponse,
  { pathname, searchParams }: URL,
  listAt: (at: number) => readonly object[] | null,
): void {
  const endsAt = Date.now() + Number(searchParams.get('timeoutSeconds') ?? 60) * 1000;
  let known = indexByName(listAt(Number(searchParams.get('resourceVersion'))) ?? []);
  let timer: NodeJS.Timeout | undefined;

  function sendChanges(objects: readonly object[], at: number): void {
    const send = (type: string, object?: NamedObject) =>
      response.write(
        `${JSON.stringify({ type, object: { ...object, metadata: { ...object?.metadata, resourceVersion: String(at) } } })}\n`,
      );
    const current = indexByName(objects);
    for (const [name, object] of current)
      if (!isDeepStrictEqual(object, known.get(name))) send(known.has(name) ? 'MODIFIED' : 'ADDED', object);
    for (const [name, object] of known) if (!current.has(name)) send('DELETED', object);
    send('BOOKMARK');
    known = current;
  }

  function compare(): void {
    const at = Date.now();
    const cpuBefore = process.cpuUsage();
    const objects = listAt(at);
    if (objects) sendChanges(objects, at);
    // By the clock, the load of other programs would stretch the pause, and the pods would seem not to move.
    const { user, system } = process.cpuUsage(cpuBefore);
    const spentMs = (user + system) / 1000;
    const pauseMs = changingPathPattern.test(pathname) ? Math.max(minIntervalMs, pauseFactor * spentMs) : Infinity;
    if (!objects || at >= endsAt) response.end();
    else timer = setTimeout(compare, Math.min(pauseMs, endsAt - at)).unref();
  }

  response
    .on('close', () => clearTimeout(timer))
    .writeHead(200, { 'content-type': 'application/json' })
    .flushHeaders();
  compare();
}
