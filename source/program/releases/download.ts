import http from 'node:http';
import https from 'node:https';
import { getProxyFromEnvironment } from '../../kubernetes/client/proxy.ts';
import { openProxyTunnel } from '../../kubernetes/client/tunnel.ts';
import type { Downloader } from '../../state/releases/read-lists.ts';
import { AppError } from '../../text/errors.ts';

/** This is ample, because the longest downloaded list has only a few hundred entries. */
export const maxDownloadBytes = 1_000_000;
const redirectCodes = [301, 302, 303, 307, 308];

class DownloadError extends Error {}

/** @throws AppError if HTTPS_PROXY is not valid */
function createHttpAgent(url: URL, environment: NodeJS.ProcessEnv, signal: AbortSignal): http.Agent {
  if (url.protocol === 'http:') return new http.Agent();
  // Without this, NODE_TLS_REJECT_UNAUTHORIZED=0 in the environment would disable the certificate check.
  const agent = new https.Agent({ rejectUnauthorized: true });
  const proxy = getProxyFromEnvironment(url, environment);
  if (proxy === null) return agent;
  const connect = agent.createConnection.bind(agent);
  agent.createConnection = (options, callback) => {
    const socket = openProxyTunnel(proxy, url, (problem) => new DownloadError(`the proxy at ${proxy.host} ${problem}`));
    signal.addEventListener('abort', () => socket.destroy());
    return connect({ ...options, socket } as typeof options, callback);
  };
  return agent;
}

function sendRequest(
  url: URL,
  environment: NodeJS.ProcessEnv,
  signal: AbortSignal,
  body?: string,
): Promise<http.IncomingMessage> {
  return new Promise((resolve, reject) => {
    const agent = createHttpAgent(url, environment, signal);
    const method = body === undefined ? 'GET' : 'POST';
    const options = { agent, signal, method, headers: { 'user-agent': 'talos-tui' } };
    (url.protocol === 'http:' ? http : https).request(url, options, resolve).on('error', reject).end(body);
  });
}

async function readResponseBody(response: http.IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > maxDownloadBytes)
      throw new DownloadError(`the response is larger than ${maxDownloadBytes / 1_000_000} MB`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}

/** A redirect to another server is followed only over HTTPS. */
function resolveRedirect(from: URL, location: string): URL {
  const to = URL.parse(location, from.href);
  if (to && (to.protocol === 'https:' || (to.protocol === 'http:' && to.origin === from.origin))) return to;
  throw new DownloadError('it redirects to an address that is not HTTPS');
}

const unknownAuthorityPattern = /SELF_SIGNED_CERT|^UNABLE_TO_(?:GET_ISSUER_CERT|VERIFY_LEAF_SIGNATURE)/;

/** The result never quotes the server, so it needs no sanitising. */
function describeDownloadError(error: unknown): string {
  if (error instanceof DownloadError || error instanceof AppError) return error.message;
  const { code } = error as { readonly code?: unknown };
  if (typeof code !== 'string' || !/^\w{1,60}$/.test(code)) return 'connection failed';
  return unknownAuthorityPattern.test(code)
    ? `${code}: to trust a private CA, set NODE_EXTRA_CA_CERTS=FILE or NODE_USE_SYSTEM_CA=1`
    : code;
}

/**
 * Downloads small public files and posts schematics, through the proxy that kubectl would use.
 * @param timeoutMs - applies to each file, including its redirects
 */
export function createDownloader(environment: NodeJS.ProcessEnv, timeoutMs = 10_000): Downloader {
  async function follow(url: URL, redirects: number, signal: AbortSignal, body?: string): Promise<string> {
    const response = await sendRequest(url, environment, signal, body);
    const { statusCode = 0, headers } = response;
    if (statusCode === 200 || statusCode === 201) return readResponseBody(response);
    response.destroy();
    if (statusCode === 401)
      throw new DownloadError('HTTP status 401: it requires a login, which talos-tui does not support');
    if (redirects === 0 || !redirectCodes.includes(statusCode) || headers.location === undefined)
      throw new DownloadError(`HTTP status ${statusCode}`);
    return follow(resolveRedirect(url, headers.location), redirects - 1, signal);
  }
  return async (url, redirects, body) => {
    const signal = AbortSignal.timeout(timeoutMs);
    try {
      return { text: await follow(new URL(url), body === undefined ? redirects : 0, signal, body) };
    } catch (error) {
      return { problem: signal.aborted ? `timed out after ${timeoutMs / 1000} s` : describeDownloadError(error) };
    }
  };
}
