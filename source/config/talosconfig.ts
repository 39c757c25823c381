import { createHash, X509Certificate } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { PlainObject } from '../domain/base/plain-object.ts';
import { isPlainObject } from '../domain/base/plain-object.ts';
import { describeYamlError } from '../text/decode.ts';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { parseYamlDocument } from '../text/yaml.ts';
import { assertValidContextName, findSimilarName, formatValueForMessage } from './names.ts';

interface ClientCertificateInfo {
  /** The subject's organizations are the Talos roles, e.g. `os:admin`. This is null without a readable certificate. */
  readonly roles: string[] | null;
  /** The expiry time in ms since the epoch, or null without a readable certificate. */
  readonly notAfter: number | null;
}

/**
 * Parses a talosconfig's `crt`, a base64-encoded PEM certificate (Talos, pkg/machinery/client/config). It may be
 * missing, as Omni signs its calls with another key. A corrupt one is left for talosctl to report.
 */
export function parseClientCertificate(crt: string | null): ClientCertificateInfo {
  if (crt === null) return { roles: null, notAfter: null };
  try {
    const certificate = new X509Certificate(Buffer.from(crt, 'base64'));
    const notAfter = Date.parse(certificate.validTo);
    return { roles: getSubjectOrganizations(certificate), notAfter: Number.isNaN(notAfter) ? null : notAfter };
  } catch {
    return { roles: null, notAfter: null };
  }
}

/**
 * Parses the subject's text, which has lines like "O=os:admin". Do not use `toLegacyObject`: once it has been called,
 * importing Node's TLS module yields no `createSecureContext`, which breaks the connection to Kubernetes.
 */
function getSubjectOrganizations({ subject }: X509Certificate): string[] {
  const parts = subject.split(/\n| \+ (?=[\w.]+=)/);
  return parts.flatMap((part) => (part.startsWith('O=') ? [part.slice(2).replaceAll(/\\(.)/g, '$1')] : []));
}

/** The parts of a talosconfig that talos-tui needs. The client key is never included. */
export interface Talosconfig {
  readonly path: string;
  readonly contextName: string;
  /** All context names, in file order. They are not sanitised, so sanitise them before showing them. */
  readonly contextNames: readonly string[];
  /** The file's current context, or '' if it has none. */
  readonly currentContext: string;
  /** The other contexts with this CA and these endpoints, such as those for other roles. */
  readonly aliases: readonly string[];
  /** Set if another context has this CA, but other endpoints. It may be another cluster with the same secrets. */
  readonly hasTwinContext?: true;
  /** The addresses are as written in the context, so the caller must validate them. */
  readonly endpoints: readonly string[];
  readonly nodes: readonly string[];
  /** The certificate's Talos roles, e.g. `os:admin`, or null without a readable certificate. */
  readonly roles: readonly string[] | null;
  /** The certificate's expiry time in ms since the epoch, or null without a readable certificate. */
  readonly certificateNotAfter: number | null;
  /** Set if the context has no `crt` at all. */
  readonly lacksCertificate?: true;
  /** Set if the context signs its calls for Omni instead of using a certificate. */
  readonly isOmni?: true;
  /** Omni's endpoint serves all its clusters, and this names one. */
  readonly omniCluster?: string;
  /** A URL, which may contain a password, or "direct". talosctl reads it from 1.14 on. */
  readonly proxyUrl?: string;
  /** Distinguishes clusters with the same name (see `computeClusterKey`). It is null without a CA, as with Omni. */
  readonly clusterKey: string | null;
}

/** `by` names the origin of the request, e.g. `--context` or `context in config.json`. */
export interface RequestedContext {
  readonly name: string;
  readonly by: string;
}

/** A part of the file does not have the shape of a talosconfig. The message is the path of that part. */
class TalosconfigShapeError extends Error {}

function expectMapping(value: unknown, keyPath: string): PlainObject {
  if (isPlainObject(value)) return value;
  throw new TalosconfigShapeError(keyPath);
}

/** Numbers are accepted because Go also reads a bare number into a string field, as in `context: 1`. */
function expectString(value: unknown, keyPath: string): string {
  if (typeof value === 'string' || typeof value === 'number') return String(value);
  throw new TalosconfigShapeError(keyPath);
}

function expectStringList(value: unknown, keyPath: string): readonly string[] {
  if (!Array.isArray(value)) throw new TalosconfigShapeError(keyPath);
  return value.map((item, index) => expectString(item, `${keyPath}.${index}`));
}

/** Returns the name of the current context, and the unvalidated content of each context. */
function parseTopLevelFields(value: unknown) {
  const { context, contexts } = expectMapping(value, '');
  return {
    context: expectString(context ?? '', 'context'),
    contexts: new Map(Object.entries(expectMapping(contexts ?? {}, 'contexts'))),
  };
}

/**
 * Returns 16 hex digits of the SHA-256 of a cluster's CA. Every talosconfig of the cluster has that CA, whatever its
 * role or context name, so the key is known even if no machine responds.
 * @param ca - a base64-encoded PEM certificate
 */
function computeClusterKey(ca: string): string {
  const pem = Buffer.from(ca, 'base64').toString();
  const der = Buffer.from(pem.split('-----')[2] ?? ca, 'base64');
  return createHash('sha256').update(der).digest('hex').slice(0, 16);
}

/** The context's private `key` is never read. */
function parseContext(value: unknown, keyPath: string) {
  const {
    endpoints,
    target,
    nodes,
    auth,
    crt,
    ca,
    cluster,
    'proxy-url': proxyUrl,
  } = expectMapping(value ?? {}, keyPath);
  // An old talosconfig has a single `target`, which talosctl adds to the endpoints.
  const old = expectString(target ?? '', `${keyPath}.target`);
  return {
    endpoints: [...expectStringList(endpoints ?? [], `${keyPath}.endpoints`), ...(old === '' ? [] : [old])],
    nodes: expectStringList(nodes ?? [], `${keyPath}.nodes`),
    crt: typeof crt === 'string' ? crt : null,
    ...(typeof crt !== 'string' && { lacksCertificate: true as const }),
    ...(typeof proxyUrl === 'string' && proxyUrl !== '' && { proxyUrl }),
    ...(typeof auth === 'object' && auth !== null && 'siderov1' in auth && { isOmni: true as const }),
    ...(typeof cluster === 'string' && cluster !== '' && { omniCluster: cluster }),
    clusterKey: typeof ca === 'string' && ca !== '' ? computeClusterKey(ca) : null,
  };
}

/**
 * Parses the requested context of a talosconfig, or else its current context.
 * @throws AppError `configuration` if the file is not YAML, is not a talosconfig, or has no such context. The message
 * quotes nothing from the file except context names.
 */
export function parseTalosconfigText(path: string, source: string, choice: RequestedContext | null): Talosconfig {
  const { context: current, contexts } = withShapeErrorMessage(path, () =>
    parseTopLevelFields(parseYaml(path, source)),
  );
  const contextNames = [...contexts.keys()];
  const { name, by } = choice ?? { name: current, by: 'its current context' };
  if (!contexts.has(name)) throw unknownContextError(path, contextNames, name, by);
  assertValidContextName(name, by);
  const { crt, ...context } = withShapeErrorMessage(path, () => parseContext(contexts.get(name), `contexts.${name}`));
  const { roles, notAfter } = parseClientCertificate(crt);
  const names = { contextName: name, contextNames, currentContext: current, ...findRelatedContexts(contexts, name) };
  return { path, ...names, ...context, roles, certificateNotAfter: notAfter };
}

/** The other contexts are not validated, because a fault in one of them must not keep this one from opening. */
function findRelatedContexts(
  contexts: ReadonlyMap<string, unknown>,
  name: string,
): Pick<Talosconfig, 'aliases' | 'hasTwinContext'> {
  const getField = (context: string, field: string): unknown => {
    const fields = contexts.get(context);
    return isPlainObject(fields) ? fields[field] : undefined;
  };
  const hasSame = (field: string, other: string): boolean =>
    isDeepStrictEqual(getField(other, field), getField(name, field));
  const related = [...contexts.keys()].filter(
    (other) => other !== name && getField(name, 'ca') && hasSame('ca', other),
  );
  const aliases = related.filter((other) => hasSame('endpoints', other) && hasSame('proxy-url', other));
  return { aliases, ...(aliases.length < related.length && { hasTwinContext: true }) };
}

/** Returns the context's CA certificate as base64-encoded PEM, or null if it has none. */
export function getContextCa(source: string, context: string): string | null {
  const document = parseYamlDocument(source);
  const ca = document.errors.length > 0 ? null : document.getIn(['contexts', context, 'ca']);
  return typeof ca === 'string' ? ca.trim() : null;
}

/** Returns the key of each context's CA. The list is empty if the text cannot be parsed as a talosconfig. */
export function listClusterKeys(source: string): readonly string[] {
  const document = parseYamlDocument(source);
  const authorities = (parseContextNames(source) ?? []).map((name) => document.getIn(['contexts', name, 'ca']));
  return authorities.filter((ca) => typeof ca === 'string').map(computeClusterKey);
}

/** Returns null if the text cannot be parsed as a talosconfig. */
export function parseContextNames(source: string): readonly string[] | null {
  const document = parseYamlDocument(source);
  if (document.errors.length > 0) return null;
  try {
    return [...parseTopLevelFields(document.toJS() ?? {}).contexts.keys()];
  } catch (error) {
    if (error instanceof TalosconfigShapeError) return null;
    throw error;
  }
}

function parseYaml(path: string, source: string): unknown {
  const document = parseYamlDocument(source);
  const [yamlError] = document.errors;
  if (yamlError) throw invalidTalosconfigError(path, describeYamlError(source, yamlError));
  try {
    return document.toJS();
  } catch {
    throw invalidTalosconfigError(path, 'is not valid YAML (its aliases cannot be resolved)');
  }
}

/** Runs `read`, and converts a `TalosconfigShapeError` into an AppError. */
function withShapeErrorMessage<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof TalosconfigShapeError)) throw error;
    const keyPath = sanitizeLine(error.message);
    throw invalidTalosconfigError(path, `is not a talosconfig${keyPath ? ` (${keyPath} has the wrong form)` : ''}`);
  }
}

function invalidTalosconfigError(path: string, reason: string): AppError {
  return new AppError(
    'configuration',
    `The talosconfig ${sanitizeLine(path)} ${reason}.`,
    'Check that it is the right file; `talosctl config contexts` reads the same one.',
  );
}

function unknownContextError(path: string, names: readonly string[], requested: string, by: string): AppError {
  const file = `The talosconfig ${sanitizeLine(path)}`;
  if (names.length === 0) {
    return new AppError(
      'configuration',
      `${file} has no contexts.`,
      'Merge one into it with `talosctl config merge FILE`, or use another talosconfig with --talosconfig.',
    );
  }
  const list = names.map((name) => formatValueForMessage(name)).join(', ');
  const choose = 'Choose one with --context, or set a default: `talosctl config context NAME`.';
  if (requested === '') {
    return new AppError('configuration', `${file} has no current context. Its contexts: ${list}.`, choose);
  }
  const suggestion = findSimilarName(requested, names);
  return new AppError(
    'configuration',
    `${file} has no context ${formatValueForMessage(requested)} (${by}). Its contexts: ${list}.`,
    suggestion === null ? choose : `Did you mean ${formatValueForMessage(suggestion)}? ${choose}`,
  );
}
