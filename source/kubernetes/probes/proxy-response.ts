import type { IncomingMessage } from 'node:http';
import * as z from 'zod';
import { parseJsonOrUndefined } from '../../domain/base/parse-json.ts';
import type { KubernetesClient } from '../client/api.ts';

/** The result of a request that the API server passes on to a pod or a kubelet. */
export interface ProxyResponse {
  /** `proxy` means that the API server's own connection has failed, and `server` that it has made none. */
  readonly from: 'target' | 'proxy' | 'server' | 'unknown';
  readonly status: number;
  /** The beginning of an error. That of a target must not be shown, unless it is a part of Kubernetes. */
  readonly text: string;
}

const statusSchema = z.object({ kind: z.literal('Status'), message: z.string().default('') });
const maxStatusBytes = 4096;

/** The API server's proxy puts this before the error of its connection. */
const proxyErrorPrefix = 'error trying to reach service: ';

/** Reads only as much of a failure as it takes to tell the API server's own from the target's. */
async function parseResponse(response: IncomingMessage): Promise<ProxyResponse> {
  const { statusCode: status = 0, headers } = response;
  if (status < 400) return { from: 'target', status, text: '' };
  // A load balancer sets no audit ID, and a busy API server refuses in plain text.
  if (!headers['audit-id'] || status === 429) return { from: 'unknown', status, text: '' };
  let text = '';
  for await (const chunk of response) {
    text += chunk;
    if (text.length > maxStatusBytes) break;
  }
  const message = statusSchema.safeParse(parseJsonOrUndefined(text)).data?.message;
  if (message === undefined) return { from: 'target', status, text };
  return message.startsWith(proxyErrorPrefix)
    ? { from: 'proxy', status, text: message.slice(proxyErrorPrefix.length) }
    : { from: 'server', status, text: message };
}

/** @throws a Node.js error */
export async function readProxyResponse(api: KubernetesClient, path: string): Promise<ProxyResponse> {
  const response = await api.stream(path);
  return parseResponse(response).finally(() => response.destroy());
}
