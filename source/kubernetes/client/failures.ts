import type { FailureKind } from '../../domain/base/failure.ts';
import { shortenText } from '../../domain/logs/shorten-text.ts';
import { nameBothForms, nameSetting } from '../../domain/talos/setting-advice.ts';
import { AppError } from '../../text/errors.ts';
import { sanitizeLine, sanitizeMessage } from '../../text/sanitize.ts';
import type { ApiConnection } from '../kubeconfig/kubeconfig.ts';

const maxServerMessageLength = 200;

/** A server may echo the token with invisible characters in it, so the text is sanitised before redacting. */
function sanitizeAndRedactToken({ token }: ApiConnection, text: string): string {
  const line = sanitizeLine(text);
  return sanitizeMessage(token === null ? line : line.replaceAll(token, '…'));
}

/** The message names the API server's address, and contains nothing that was sent to the server. */
export function createApiError(connection: ApiConnection, kind: FailureKind, what: string, hint: string): AppError {
  return new AppError(
    kind,
    sanitizeAndRedactToken(connection, `the Kubernetes API at ${connection.url.host} ${what}`),
    hint,
  );
}

interface ConnectionErrorRule {
  readonly pattern: RegExp;
  readonly kind: FailureKind;
  readonly what: string;
  readonly hint: string;
}

const reachabilityHint = `check that this machine reaches it; a jump host often reaches port 50000 but not 6443`;
const wrongServerHint = 'check the cluster endpoint in the machine configuration, and any proxy in between';

/** The rules match the error codes of Node.js and OpenSSL, and are tried in order. */
const getConnectionErrorRules = (): readonly ConnectionErrorRule[] => [
  { pattern: /^ECONNREFUSED$/, kind: 'refused', what: 'refused the connection', hint: reachabilityHint },
  {
    pattern: /^(EHOSTUNREACH|ENETUNREACH|EHOSTDOWN|EADDRNOTAVAIL)$/,
    kind: 'no-route',
    what: 'cannot be reached: no route to it',
    hint: reachabilityHint,
  },
  {
    pattern: /^(ENOTFOUND|EAI_AGAIN)$/,
    kind: 'name',
    what: 'cannot be reached: its name could not be resolved',
    hint: 'check the name of the cluster endpoint, and DNS on this machine',
  },
  {
    pattern: /^ETIMEDOUT$/,
    kind: 'timeout',
    what: 'cannot be reached: the connection timed out',
    hint: reachabilityHint,
  },
  {
    pattern: /^CERT_HAS_EXPIRED$/,
    kind: 'certificate',
    what: 'has a server certificate that has expired',
    hint: 'check the clock of this machine and of the control planes: Talos renews this certificate automatically',
  },
  {
    pattern: /^CERT_NOT_YET_VALID$/,
    kind: 'certificate',
    what: 'has a server certificate that is not valid yet',
    hint: 'check the clock of this machine and of the control planes',
  },
  {
    pattern: /^ERR_TLS_CERT_ALTNAME_INVALID$/,
    kind: 'certificate',
    what: 'has a certificate that does not cover this address',
    hint: `add this address to ${nameBothForms('apiServerNames')}, or use the cluster endpoint`,
  },
  {
    pattern: /CERT|ISSUER|SELF_SIGNED/,
    kind: 'certificate',
    what: "has a certificate that the cluster's CA did not sign",
    hint: 'check that the address belongs to this cluster; a proxy that intercepts TLS may be in between',
  },
  {
    pattern: /^(ERR_SSL_|EPROTO)/,
    kind: 'certificate',
    what: 'does not speak TLS as expected',
    hint: wrongServerHint,
  },
  { pattern: /^HPE_/, kind: 'parse', what: 'sent a response that is not HTTP', hint: wrongServerHint },
];

const expiredCertificateFailure = {
  kind: 'certificate-expired',
  what: 'rejects the client certificate: it has expired',
  hint: `check the clock of this machine, and ${nameSetting('kubeconfigLifetime')}: Talos issues a new one each time`,
} as const;

function isClientCertExpired({ certificateNotAfter }: ApiConnection): boolean {
  return certificateNotAfter !== null && certificateNotAfter <= Date.now();
}

export function toConnectionError(connection: ApiConnection, error: unknown): AppError {
  // As with a proxy, a refusal by the jump host says nothing about the API server.
  if (error instanceof AppError)
    return error.kind === 'jump-host' ? new AppError('no-route', error.message, error.hint) : error;
  const code = String((error as { code?: unknown } | null)?.code ?? '');
  // A server that rejects a client certificate may close the connection with or without an alert.
  const isEnded = /^(ECONNRESET|EPIPE|ERR_SSL_.*ALERT.*)$/.test(code);
  const { kind, what, hint } =
    (isEnded && isClientCertExpired(connection) ? expiredCertificateFailure : undefined) ??
    (isEnded && code.includes('ALERT') ? refusedCertificateFailure : undefined) ??
    getConnectionErrorRules().find(({ pattern }) => pattern.test(code)) ??
    brokenConnectionFailure;
  return createApiError(connection, kind, what, hint);
}

const refusedCertificateFailure = {
  kind: 'certificate',
  what: 'rejects the client certificate',
  hint: 'check that the talosconfig belongs to this cluster',
} as const;

const brokenConnectionFailure = {
  kind: 'unavailable',
  what: 'closed the connection before its response was complete',
  hint: 'try again, because the API server may be restarting; otherwise check for a proxy in between',
} as const;

/** Returns a colon followed by the server's message, or "" if there is no message. */
function formatServerMessageSuffix(connection: ApiConnection, serverMessage: string): string {
  const clipped = shortenText(sanitizeAndRedactToken(connection, serverMessage), maxServerMessageLength);
  return clipped === '' ? '' : `: ${clipped}`;
}

/** Explains a status other than 200 for a request that changes `resource`, e.g. "the node intel". */
export function toChangeRequestError(
  connection: ApiConnection,
  resource: string,
  status: number,
  serverMessage: string,
): AppError {
  const suffix = formatServerMessageSuffix(connection, serverMessage);
  if (status === 403) {
    const hint =
      'the kubeconfig needs a Kubernetes role that may change nodes; the one that Talos gives os:admin has it';
    return createApiError(connection, 'permission', `does not allow changes to ${resource}${suffix}`, hint);
  }
  if (status === 404) {
    const hint = `check the node’s name in Kubernetes`;
    return createApiError(connection, 'unimplemented', `does not know ${resource}${suffix}`, hint);
  }
  return toHttpStatusError(connection, resource, status, serverMessage);
}

/** Explains a status other than 200 for `resource`, e.g. "pods". `serverMessage` may be empty. */
export function toHttpStatusError(
  connection: ApiConnection,
  resource: string,
  status: number,
  serverMessage: string,
): AppError {
  const suffix = formatServerMessageSuffix(connection, serverMessage);
  const failure = (kind: FailureKind, what: string, hint: string) => createApiError(connection, kind, what, hint);
  if (status === 401) {
    if (isClientCertExpired(connection))
      return failure(expiredCertificateFailure.kind, expiredCertificateFailure.what, expiredCertificateFailure.hint);
    const hint = 'check that the talosconfig belongs to this cluster, and the clock of this machine';
    return failure('permission', `rejects these credentials${suffix}`, hint);
  }
  if (status === 403) {
    const hint =
      'the kubeconfig needs a Kubernetes role that may list nodes, pods and poddisruptionbudgets; the one that Talos gives os:admin has it';
    return failure('permission', `does not allow reading ${resource}${suffix}`, hint);
  }
  if (status === 404) return failure('unimplemented', `has no list of ${resource}`, wrongServerHint);
  if (status === 429 || status >= 500) {
    return failure('unavailable', `returned ${status} for ${resource}${suffix}`, 'try again in a moment');
  }
  if (status >= 300 && status < 400) {
    return failure('other', `returned a redirect (${status}), which is not followed`, wrongServerHint);
  }
  return failure('other', `returned ${status} for ${resource}${suffix}`, wrongServerHint);
}

export function unreadableResponseError(connection: ApiConnection, resource: string, isHtml: boolean): AppError {
  const what = isHtml
    ? 'returned a web page: something else responds at this address, such as a login or a proxy'
    : `sent an unreadable response for ${resource}`;
  return createApiError(connection, 'parse', what, wrongServerHint);
}

/** @param what - names the limit, e.g. "a response of more than 32 MiB" */
export function responseTooLargeError(connection: ApiConnection, what: string): AppError {
  return createApiError(
    connection,
    'output-limit',
    `sent ${what}, which is too large`,
    'check the cluster endpoint in the machine configuration; no cluster is that large',
  );
}

export function damagedResponseError(connection: ApiConnection): AppError {
  return createApiError(
    connection,
    'unavailable',
    'sent a compressed response that is damaged or incomplete',
    brokenConnectionFailure.hint,
  );
}
