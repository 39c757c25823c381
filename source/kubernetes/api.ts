import type { IncomingMessage, RequestOptions } from 'node:http';
import http from 'node:http';
import https from 'node:https';
import type { Duplex } from 'node:stream';
import * as z from 'zod';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { answerFailure, apiFailure, changeFailure, connectionFailure, unreadable } from './failures.ts';
import { type ApiConnection, readKubeconfig } from './kubeconfig.ts';

/** Connects to "host:port" in another way than this machine would. */
export type Dial = (to: string) => Duplex;

/** A connection to an API server. */
export interface Api {
  readonly connection: ApiConnection;
  /**
   * One GET.
   *
   * @param path - with its query, as in "/api/v1/pods?limit=250".
   * @param resource - for the messages, as in "pods".
   * @returns what the JSON of the answer says; null when the answer is 410: a page of a list that is too old.
   * @throws AppError, also when the signal ends it.
   */
  readonly get: (path: string, resource: string) => Promise<unknown>;
  /**
   * One GET of what is no list, e.g. of "/metrics".
   *
   * @returns the text of the answer; null if there is no such path
   * @throws AppError, also when the signal ends it.
   */
  readonly text: (path: string, resource: string) => Promise<string | null>;
  /**
   * One PATCH, as a strategic merge: other fields stay unchanged.
   *
   * @param resource - for the messages, as in "the node intel".
   * @throws AppError, also when the signal ends it; the server may have accepted it then.
   */
  readonly patch: (path: string, resource: string, change: object) => Promise<void>;
  /**
   * One DELETE of one object. A missing object (404) counts as deleted.
   *
   * @param resource - for the messages, as in "the node intel".
   * @throws AppError, also when the signal ends it; the server may have accepted it then.
   */
  readonly remove: (path: string, resource: string) => Promise<void>;
  /**
   * One POST of an eviction. A missing pod (404) counts as evicted.
   *
   * @param resource - for the messages, as in "the pod default/web".
   * @returns the server's words if the pod may not go now (429 for a disruption budget, or 500 for two of them); null if it goes.
   * @throws AppError, also when the signal ends it; the server may have accepted it then.
   */
  readonly evict: (path: string, resource: string, eviction: object) => Promise<string | null>;
  /** Ends the connections that are left. */
  readonly close: () => void;
}

/** For one answer. A page of a list is a few MB at most. */
const mostBytes = 32 * 1024 * 1024;

/** As many as there are lists that are read at the same time. */
const connections = 3;

/** Of an answer to a DELETE: done; begun, as something has to be tidied up first; gone already. */
const deleted = [200, 202, 404];

/** Of an answer to an eviction: done, or gone already. */
const evicted = [200, 201, 202, 404];
/** The API server tries no longer to find out whether the pod may go (pkg/registry/core/pod/storage/eviction.go). */
const notNow = [429, 500];

/** Makes an agent connect in another way, with the same TLS. */
function dialBy(agent: http.Agent, dial: Dial): void {
  const connect = agent.createConnection.bind(agent);
  agent.createConnection = (options, callback) => {
    const { host, port } = options as { readonly host: string; readonly port: number | string };
    const socket = dial(host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`);
    // Over a stream that is there already Node speaks TLS, or nothing more.
    return agent instanceof https.Agent
      ? connect({ ...options, socket } as typeof options, callback)
      : socket;
  };
}

/**
 * @param signal - ends all requests; an AppError as its reason is what they fail with.
 * @param dial - makes the connections; without, this machine does as usual
 */
function openApi(connection: ApiConnection, signal: AbortSignal, dial?: Dial): Api {
  const { url, tls, token } = connection;
  const pool = { keepAlive: true, maxSockets: connections };
  const agent = tls
    ? new https.Agent({
        ...pool,
        secureContext: tls.context,
        // Otherwise NODE_TLS_REJECT_UNAUTHORIZED=0 in the environment would disable the check.
        rejectUnauthorized: true,
        ...(tls.serverName === null ? {} : { servername: tls.serverName }),
      })
    : // Only sockets of this machine can be kept open.
      new http.Agent({ ...pool, keepAlive: dial === undefined });
  if (dial) dialBy(agent, dial);
  const options: RequestOptions = {
    agent,
    signal,
    headers: {
      accept: 'application/json',
      'user-agent': 'talos-tui',
      ...(token === null ? {} : { authorization: `Bearer ${token}` }),
    },
  };
  const base = url.pathname.replace(/\/+$/, '');
  const at = (path: string): URL => new URL(base + path, url.origin);
  async function asked<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      if (signal.aborted) throw reasonOf(signal);
      throw error instanceof AppError ? error : connectionFailure(connection, error);
    }
  }
  /** Sends JSON, and reads the whole answer. */
  async function change(path: string, method: string, type: string, body: object) {
    const headers = { ...options.headers, 'content-type': type };
    const response = await send(at(path), { ...options, headers, method }, JSON.stringify(body));
    return { statusCode: response.statusCode ?? 0, text: await textOf(connection, response) };
  }
  return {
    connection,
    close: () => agent.destroy(),
    get: (path, resource) =>
      asked(async () => {
        const response = await send(at(path), options);
        return understood(connection, resource, response, await textOf(connection, response));
      }),
    text: (path, resource) =>
      asked(async () => {
        const response = await send(at(path), options);
        const text = await textOf(connection, response);
        const { statusCode = 0 } = response;
        if (statusCode === 404) return null;
        if (statusCode === 200) return text;
        throw answerFailure(connection, resource, statusCode, wordsOf(parsed(text)));
      }),
    patch: (path, resource, patch) =>
      asked(async () => {
        const type = 'application/strategic-merge-patch+json';
        const { statusCode, text } = await change(path, 'PATCH', type, patch);
        if (statusCode !== 200) throw changeFailure(connection, resource, statusCode, wordsOf(parsed(text)));
      }),
    evict: (path, resource, eviction) =>
      asked(async () => {
        const { statusCode, text } = await change(path, 'POST', 'application/json', eviction);
        if (evicted.includes(statusCode)) return null;
        const words = wordsOf(parsed(text));
        if (notNow.includes(statusCode)) return sanitizeLine(words) || `answered ${statusCode}`;
        throw changeFailure(connection, resource, statusCode, words);
      }),
    remove: (path, resource) =>
      asked(async () => {
        const response = await send(at(path), { ...options, method: 'DELETE' });
        const text = await textOf(connection, response);
        const { statusCode = 0 } = response;
        if (deleted.includes(statusCode)) return;
        throw changeFailure(connection, resource, statusCode, wordsOf(parsed(text)));
      }),
  };
}

function reasonOf({ reason }: AbortSignal): AppError {
  return reason instanceof AppError ? reason : new AppError('cancelled', 'canceled before it finished');
}

/** A machine that is off does not refuse a connection; it never answers. In ms. */
const connectMs = 5000;

function send(url: URL, options: RequestOptions, body?: string): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const request = (url.protocol === 'http:' ? http : https).request(url, options, resolve);
    request.on('socket', (socket) => {
      if (!socket.connecting) return;
      const late = Object.assign(new Error('connect ETIMEDOUT'), { code: 'ETIMEDOUT' });
      const timer = setTimeout(() => request.destroy(late), connectMs);
      socket.once('connect', () => clearTimeout(timer)).once('close', () => clearTimeout(timer));
    });
    // Also after the answer has begun: an error that nobody listens to would end the program.
    request.on('error', reject);
    request.end(body);
  });
}

async function textOf(connection: ApiConnection, response: IncomingMessage): Promise<string> {
  const pieces: Buffer[] = [];
  let size = 0;
  for await (const piece of response as AsyncIterable<Buffer>) {
    size += piece.length;
    if (size > mostBytes) throw tooMuch(connection);
    pieces.push(piece);
  }
  return Buffer.concat(pieces).toString();
}

/** An answer beyond all limits. */
export function tooMuch(connection: ApiConnection): AppError {
  return apiFailure(
    connection,
    'output-limit',
    'sent an answer that is too large',
    'check the cluster endpoint in the machine configuration; no cluster is that large',
  );
}

const statusSchema = z.object({ message: z.string().nullish() });

/** The server's own; empty for none. */
function wordsOf(value: unknown): string {
  return statusSchema.safeParse(value).data?.message ?? '';
}

function understood(
  connection: ApiConnection,
  resource: string,
  { statusCode = 0, headers }: IncomingMessage,
  text: string,
): unknown {
  if (statusCode === 410) return null;
  const value = parsed(text);
  if (statusCode !== 200) {
    throw answerFailure(connection, resource, statusCode, wordsOf(value));
  }
  if (value === undefined) {
    const isPage = /html/i.test(headers['content-type'] ?? '') || text.trimStart().startsWith('<');
    throw unreadable(connection, resource, isPage);
  }
  return value;
}

/** undefined for what is no JSON. */
function parsed(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return undefined;
  }
}

/** Until when the API server is asked; `timeoutMs` is for all of it. */
export interface Limits {
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
  /** Without, the server is asked directly. */
  readonly dial?: Dial;
}

/**
 * Runs some work with the API server of a kubeconfig.
 *
 * @param kubeconfig - from `talosctl kubeconfig`; it is neither kept nor written anywhere.
 * @throws AppError with a remedy; never contains a secret.
 */
export async function withApi<T>(
  kubeconfig: string,
  { signal, timeoutMs, dial }: Limits,
  work: (api: Api) => Promise<T>,
): Promise<T> {
  const connection = readKubeconfig(kubeconfig);
  const over = new AbortController();
  const timer = setTimeout(() => {
    const what = `did not answer within ${timeoutMs / 1000} s`;
    const hint = 'check that this machine reaches it, e.g. with `kubectl version`';
    over.abort(apiFailure(connection, 'timeout', what, hint));
  }, timeoutMs);
  const api = openApi(connection, AbortSignal.any([signal, over.signal]), dial);
  try {
    return await work(api);
  } finally {
    clearTimeout(timer);
    // The first request that fails ends the others.
    over.abort();
    api.close();
  }
}
