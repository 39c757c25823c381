import { setTimeout as sleep } from 'node:timers/promises';
import * as z from 'zod';
import { secondMs } from '../../domain/base/duration.ts';
import { parseJsonOrUndefined } from '../../domain/base/parse-json.ts';
import { yieldToKeys } from '../../event-loop/turns.ts';
import type { AppError } from '../../text/errors.ts';
import type { KubernetesClient } from './api.ts';
import { createApiError, responseTooLargeError, toHttpStatusError, unreadableResponseError } from './failures.ts';
import { type ApiRequestOptions, largeResponseText, maxListedObjects, maxResponseBytes } from './requests.ts';

/** One kind of object, and where its changes go. */
export interface ReflectedResource<T> {
  readonly path: string;
  readonly fieldSelector?: string;
  /** @param aheadMs - how far the server's clock is ahead of ours */
  readonly parse: (item: unknown, aheadMs: number) => T | null;
  readonly put: (object: T) => void;
  /** Without it, deletions are ignored, and no ids are kept. */
  readonly remove?: (id: string) => void;
  /** A list ends after about this many, and the watch goes on from there. */
  readonly maxItems?: number;
}

export interface ReflectorEvents {
  /** The copy is whole, and a watch is open. It is repeated whenever something arrives. */
  readonly onCurrent: () => void;
  /** The copy may have missed changes, so a new list follows. */
  readonly onExpired: () => void;
}

const metadataSchema = z.object({ resourceVersion: z.string().nullish(), continue: z.string().nullish() }).nullish();
const pageSchema = z.object({
  metadata: metadataSchema,
  items: z
    .array(z.unknown())
    .nullable()
    .transform((items) => items ?? []),
});
const objectSchema = z.object({ metadata: metadataSchema });
const getObjectVersion = (item: unknown): number =>
  Number(objectSchema.safeParse(item).data?.metadata?.resourceVersion);
const eventSchema = z.object({
  type: z.string(),
  object: z.looseObject({
    metadata: z.looseObject({ resourceVersion: z.string().optional() }).nullish(),
    code: z.number().optional(),
  }),
});

/** The server ends each watch after this long, which is the only sign of life that HTTP/1.1 gives. */
const watchSeconds = 20;
const silenceMs = (watchSeconds + 5) * secondMs;
/** With watches of 20 s, every second one begins with a consistent read. */
const proofIntervalMs = 30_000;
/** Without bookmarks, every one does. */
const minProofIntervalMs = 10_000;
/** After a longer gap, etcd may have been restored and have passed our version again. */
const maxGapMs = 60_000;
/** How often a server whose bookmarks lag is compared with a list. */
const compareIntervalMs = 300_000;
const itemsPerPage = 250;
const itemsPerSlice = 50;
/** A Date header has whole seconds, and takes a while to arrive. */
const minClockSkewMs = 5000;
const expiredStatus = 410;

/** How far the server's clock is ahead of ours, in ms. */
export function getClockLead(api: KubernetesClient): number {
  const aheadMs = api.now() - Date.now();
  return Math.abs(aheadMs) < minClockSkewMs ? 0 : aheadMs;
}

/** Keeps a copy of one resource by listing and watching it, as client-go does. It outlives connections and servers. */
export class Reflector<T extends { readonly id: string }> {
  readonly #resource: ReflectedResource<T>;
  readonly #ids = new Set<string>();
  #version: string | null = null;
  #aheadMs = 0;
  #heardAt = 0;
  #provenAt = Number.NEGATIVE_INFINITY;
  #comparedAt = Number.NEGATIVE_INFINITY;
  /** A server without a watch cache sends none, but its watches come straight from etcd. */
  #hasBookmarks = false;

  constructor(resource: ReflectedResource<T>) {
    this.#resource = resource;
  }

  get #name(): string {
    return this.#resource.path.replace(/^.*\//, '');
  }

  #getPath(query: Record<string, string>): string {
    const { path, fieldSelector } = this.#resource;
    return `${path}?${new URLSearchParams({ ...query, ...(fieldSelector && { fieldSelector }) })}`;
  }

  #apply(api: KubernetesClient, item: unknown, isDeleted = false): string {
    const object = this.#resource.parse(item, this.#aheadMs);
    if (!object) throw unreadableResponseError(api.connection, this.#name, false);
    if (isDeleted) this.#remove(object.id);
    else {
      if (this.#resource.remove) this.#ids.add(object.id);
      this.#resource.put(object);
    }
    return object.id;
  }

  #remove(id: string): void {
    this.#ids.delete(id);
    this.#resource.remove?.(id);
  }

  /**
   * Returns whether `isMissed` holds for the version of any object.
   * @throws AppError, also if a page has expired
   */
  async list(api: KubernetesClient, isMissed?: (version: number) => boolean): Promise<boolean> {
    const { maxItems = Number.POSITIVE_INFINITY } = this.#resource;
    let hasMissed = false;
    const gone = new Set(this.#ids);
    let token = '';
    for (let pages = 0; pages * itemsPerPage < maxListedObjects; pages++) {
      const { items, metadata } = await this.#readPage(
        api,
        { limit: String(itemsPerPage), ...(token && { continue: token }) },
        silenceMs,
      );
      for (const [index, item] of items.entries()) {
        if (index % itemsPerSlice === 0) await yieldToKeys();
        gone.delete(this.#apply(api, item));
      }
      hasMissed ||= isMissed !== undefined && items.map(getObjectVersion).some(isMissed);
      token = metadata?.continue ?? '';
      if (token !== '' && (pages + 1) * itemsPerPage < maxItems) continue;
      for (const id of gone) this.#remove(id);
      this.#version = metadata?.resourceVersion ?? '';
      this.#heardAt = Date.now();
      this.#provenAt = performance.now();
      return hasMissed;
    }
    throw responseTooLargeError(api.connection, `more than ${maxListedObjects} objects in ${this.#resource.path}`);
  }

  async #readPage(
    api: KubernetesClient,
    query: Record<string, string>,
    timeoutMs: number,
  ): Promise<z.output<typeof pageSchema>> {
    const text = await limitWait(api, api.text(this.#getPath(query), this.#name), timeoutMs);
    this.#aheadMs = getClockLead(api);
    // An API that is switched off has no objects.
    const { data } = pageSchema.safeParse(text === null ? { items: [] } : parseJsonOrUndefined(text));
    if (!data) throw unreadableResponseError(api.connection, this.#name, false);
    return data;
  }

  /** The next `follow` begins with a list. */
  forgetVersion(): void {
    this.#version = null;
  }

  /**
   * Goes on where it was, until the connection fails. An open watch proves nothing: a server without etcd serves it from
   * its cache, and a restored one accepts a version from the future. So a consistent read regularly asks etcd for its
   * version. Ours must not be newer, and the next watch must reach it.
   * @throws AppError or a Node.js error
   */
  async follow(
    api: KubernetesClient,
    events: ReflectorEvents,
    { signal, timeoutMs }: ApiRequestOptions,
  ): Promise<void> {
    this.#provenAt = Number.NEGATIVE_INFINITY;
    for (;;) {
      const target = await this.#prove(api, events, timeoutMs);
      if (!this.#version) return events.onCurrent();
      const startedAt = performance.now();
      await this.#watch(api, events, timeoutMs);
      const lastedMs = performance.now() - startedAt;
      if (this.#version === null) events.onExpired();
      // The server sends a bookmark just before it ends a watch on time.
      else if (lastedMs >= (watchSeconds - 1) * secondMs) await this.#checkCaughtUp(api, events, target);
      // A server that ends each watch at once must not be asked in a tight loop.
      if (lastedMs < secondMs) await sleep(secondMs, undefined, { signal });
    }
  }

  /** Lists again if the copy may have missed something. Returns the version that the next watch must reach, or 0. */
  async #prove(api: KubernetesClient, { onExpired }: ReflectorEvents, timeoutMs: number): Promise<number> {
    if (this.#version) {
      const isAfterGap = Date.now() - this.#heardAt > maxGapMs;
      const sinceProofMs = performance.now() - this.#provenAt;
      if (!isAfterGap && sinceProofMs < (this.#hasBookmarks ? proofIntervalMs : minProofIntervalMs)) return 0;
      // A list without a version is never served from an outdated cache.
      const page = isAfterGap ? null : await this.#readPage(api, { limit: '1' }, timeoutMs);
      const current = Number(page?.metadata?.resourceVersion);
      this.#provenAt = performance.now();
      if (current >= Number(this.#version)) return current;
      this.#version = null;
      onExpired();
    }
    await this.list(api);
    return 0;
  }

  /**
   * Talos makes etcd report its progress every 5 s, so bookmarks keep up even if nothing changes. With other settings
   * they lag, so a list decides whether the watch has missed a change.
   */
  async #checkCaughtUp(api: KubernetesClient, { onExpired }: ReflectorEvents, target: number): Promise<void> {
    const reached = Number(this.#version);
    if (!(reached < target)) return;
    // A watch straight from etcd has delivered all up to there. If it kept its old version, a compaction would expire it.
    if (!this.#hasBookmarks) this.#version = String(target);
    if (!this.#hasBookmarks || performance.now() - this.#comparedAt < compareIntervalMs) return;
    this.#comparedAt = performance.now();
    if (!(await this.list(api, (version) => version > reached && version <= target))) return;
    this.#comparedAt = Number.NEGATIVE_INFINITY;
    onExpired();
    throw createApiError(api.connection, 'unavailable', 'serves an outdated cache', 'check its etcd member');
  }

  async #watch(api: KubernetesClient, { onCurrent }: ReflectorEvents, timeoutMs: number): Promise<void> {
    const query = { watch: 'true', allowWatchBookmarks: 'true', timeoutSeconds: String(watchSeconds) };
    const response = await limitWait(
      api,
      api.stream(this.#getPath({ ...query, resourceVersion: this.#version ?? '' })),
      timeoutMs,
    );
    const silence = setTimeout(() => response.destroy(toSilenceError(api, silenceMs)), silenceMs);
    try {
      if (response.statusCode !== 200) return this.#fail(api, response.statusCode);
      this.#heardAt = Date.now();
      onCurrent();
      let rest = '';
      for await (const chunk of response.setEncoding('utf8')) {
        const lines = (rest + chunk).split('\n');
        rest = lines.pop() ?? '';
        if (rest.length > maxResponseBytes) throw responseTooLargeError(api.connection, largeResponseText);
        for (const line of lines) this.#takeEvent(api, line);
        if (this.#version === null) return;
        silence.refresh();
        onCurrent();
      }
    } finally {
      clearTimeout(silence);
      if (!response.readableEnded) response.destroy();
    }
  }

  #takeEvent(api: KubernetesClient, line: string): void {
    const { data } = eventSchema.safeParse(parseJsonOrUndefined(line));
    if (!data) throw unreadableResponseError(api.connection, this.#name, false);
    const { type, object } = data;
    if (type === 'ERROR') this.#fail(api, object.code);
    else {
      if (type === 'BOOKMARK') this.#hasBookmarks = true;
      else this.#apply(api, object, type === 'DELETED');
      this.#version = object.metadata?.resourceVersion ?? this.#version;
    }
  }

  /** Any refusal leads to a new list. */
  #fail(api: KubernetesClient, status = 500): void {
    if (status !== 429) this.#version = null;
    if (status !== expiredStatus) throw toHttpStatusError(api.connection, this.#name, status, '');
  }
}

const toSilenceError = ({ connection }: KubernetesClient, ms: number): AppError =>
  createApiError(connection, 'timeout', `did not respond within ${ms / secondMs} s`, 'check the network to it');

function limitWait<T>(api: KubernetesClient, work: Promise<T>, ms: number): Promise<T> {
  const { promise, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(() => reject(toSilenceError(api, ms)), ms);
  return Promise.race([work, promise]).finally(() => clearTimeout(timer));
}
