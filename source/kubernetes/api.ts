import { kubectlLine } from '../domain/command-line.ts';
import { AppError } from '../text/errors.ts';
import { sanitizeMessage } from '../text/sanitize.ts';
import { answerFailure, apiFailure, changeFailure, connectionFailure, unreadable } from './failures.ts';
import { type ApiConnection, readKubeconfig } from './kubeconfig.ts';
import { type ApiAnswer, type Limits, openRequests, type Requests } from './requests.ts';
import { isAdmissionDenial, jsonOrNothing, statusCause, statusMessage } from './status.ts';

export type { Dial, Limits } from './requests.ts';

/** A connection to an API server. */
export interface Api {
  readonly connection: ApiConnection;
  /** The time of the server's last response by its own clock, in ms since the epoch. Ours if it has sent none. */
  readonly now: () => number;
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
   * @returns the server's words if the pod may not go now (see `evictionRefusal`); null if it goes.
   * @throws AppError, also when the signal ends it; the server may have accepted it then.
   */
  readonly evict: (path: string, resource: string, eviction: object) => Promise<string | null>;
}

/** Of an answer to a DELETE: done; begun, as something has to be tidied up first; gone already. */
const deleted = [200, 202, 404];

/** Of an answer to an eviction: done, or gone already. */
const evicted = [200, 201, 202, 404];

/**
 * Why a pod may not go now, if a later try can succeed; otherwise null. The API server answers 429 for a disruption
 * budget and 500 for two of them (pkg/registry/core/pod/storage/eviction.go), and 403 in a namespace that is being
 * deleted, whose controller removes the pod soon. A denial by admission may have any code. kubectl gives up on it, but
 * operators such as Strimzi deny an eviction in order to move the pod themselves, so a drain waits.
 */
function evictionRefusal({ status, text }: ApiAnswer): string | null {
  const isTerminating = status === 403 && statusCause(text, 'NamespaceTerminating') !== null;
  if (status !== 429 && status !== 500 && !isTerminating && !isAdmissionDenial(text)) return null;
  // Only the cause names the budget.
  const cause = statusCause(text, isTerminating ? 'NamespaceTerminating' : 'DisruptionBudget');
  return sanitizeMessage(cause || statusMessage(text)) || `returned ${status}`;
}

function understood(connection: ApiConnection, resource: string, { status, headers, text }: ApiAnswer): unknown {
  if (status === 410) return null;
  if (status !== 200) throw answerFailure(connection, resource, status, statusMessage(text));
  const value = jsonOrNothing(text);
  if (value !== undefined) return value;
  const isPage = /html/i.test(headers['content-type'] ?? '') || text.trimStart().startsWith('<');
  throw unreadable(connection, resource, isPage);
}

/** @param signal - ends all requests; an AppError as its reason is what they fail with. */
function openApi(connection: ApiConnection, { request }: Requests, signal: AbortSignal): Api {
  let serverTime: number | null = null;
  const ask: Requests['request'] = async (...args) => {
    const answer = await request(...args).catch((error: unknown) => {
      throw signal.aborted ? reasonOf(signal) : connectionFailure(connection, error);
    });
    serverTime = Date.parse(answer.headers.date ?? '') || serverTime;
    return answer;
  };
  const notChanged = (resource: string, { status, text }: ApiAnswer): AppError =>
    changeFailure(connection, resource, status, statusMessage(text));
  return {
    connection,
    now: () => serverTime ?? Date.now(),
    get: async (path, resource) => understood(connection, resource, await ask('GET', path)),
    async text(path, resource) {
      const { status, text } = await ask('GET', path);
      if (status === 404) return null;
      if (status === 200) return text;
      throw answerFailure(connection, resource, status, statusMessage(text));
    },
    async patch(path, resource, value) {
      const answer = await ask('PATCH', path, { type: 'application/strategic-merge-patch+json', value });
      if (answer.status !== 200) throw notChanged(resource, answer);
    },
    async evict(path, resource, value) {
      const answer = await ask('POST', path, { type: 'application/json', value });
      if (evicted.includes(answer.status)) return null;
      const refusal = evictionRefusal(answer);
      if (refusal === null) throw notChanged(resource, answer);
      return refusal;
    },
    async remove(path, resource) {
      const answer = await ask('DELETE', path);
      if (!deleted.includes(answer.status)) throw notChanged(resource, answer);
    },
  };
}

function reasonOf({ reason }: AbortSignal): AppError {
  return reason instanceof AppError ? reason : new AppError('cancelled', 'canceled before it finished');
}

/**
 * Runs some work with the API server of a kubeconfig.
 *
 * @param kubeconfig - from `talosctl kubeconfig`; it is neither kept nor written anywhere.
 * @throws AppError with a remedy; never contains a secret.
 */
export async function withApi<T>(kubeconfig: string, limits: Limits, work: (api: Api) => Promise<T>): Promise<T> {
  const connection = readKubeconfig(kubeconfig);
  const over = new AbortController();
  const signal = AbortSignal.any([limits.signal, over.signal]);
  const requests = openRequests(connection, { ...limits, signal });
  const timer = setTimeout(() => {
    const what = `did not respond within ${limits.timeoutMs / 1000} s`;
    const hint = `check that this machine reaches it, e.g. with \`${kubectlLine('version')}\``;
    over.abort(apiFailure(connection, 'timeout', what, hint));
  }, limits.timeoutMs);
  try {
    return await work(openApi(connection, requests, signal));
  } finally {
    clearTimeout(timer);
    // The first request that fails ends the others.
    over.abort();
    requests.close();
  }
}
