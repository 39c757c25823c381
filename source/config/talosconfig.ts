import { createHash, X509Certificate } from 'node:crypto';
import { parseDocument } from 'yaml';
import { yamlMistake } from '../text/decode.ts';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { checkContextName, didYouMean, showValue } from './names.ts';

/** What a client certificate says about its owner. */
interface CertificateFacts {
  /** Talos roles, as `os:admin`: the organizations of the subject. Null when there is no readable certificate. */
  readonly roles: string[] | null;
  /** The end of its validity, in ms since the epoch; null likewise. */
  readonly notAfter: number | null;
}

/**
 * Reads a talosconfig's `crt`: a PEM certificate in base64 (Talos, pkg/machinery/client/config). A talosconfig
 * may have none (Omni signs its calls with another key), and a garbled one is for talosctl to complain about.
 */
export function readCertificate(crt: string | null): CertificateFacts {
  if (crt === null) return { roles: null, notAfter: null };
  try {
    const certificate = new X509Certificate(Buffer.from(crt, 'base64'));
    const notAfter = Date.parse(certificate.validTo);
    return { roles: organizations(certificate), notAfter: Number.isNaN(notAfter) ? null : notAfter };
  } catch {
    return { roles: null, notAfter: null };
  }
}

/**
 * Read from the text of the subject, a line for each part: "O=os:admin". After `toLegacyObject`, Node's TLS lacks
 * `createSecureContext` for whoever imports it later, and Kubernetes cannot be reached.
 */
function organizations({ subject }: X509Certificate): string[] {
  const parts = subject.split(/\n| \+ (?=[\w.]+=)/);
  return parts.flatMap((part) => (part.startsWith('O=') ? [part.slice(2).replaceAll(/\\(.)/g, '$1')] : []));
}

/** The needed parts of a talosconfig, never the client key. */
export interface Talosconfig {
  readonly path: string;
  /** The context in use. */
  readonly contextName: string;
  /** All contexts, in the file's order, as written: clean them before showing them. */
  readonly contextNames: readonly string[];
  /** As written in the context; checked by whoever uses them. */
  readonly endpoints: readonly string[];
  readonly nodes: readonly string[];
  /** The certificate's Talos roles, as `os:admin`; null when there is no readable certificate. */
  readonly roles: readonly string[] | null;
  /** When the certificate ends, in ms since the epoch; null likewise. */
  readonly certificateNotAfter: number | null;
  /** The context signs its calls for Omni instead of using a certificate. */
  readonly isOmni?: true;
  /** Tells clusters of the same name apart, see `clusterKeyOf`; null without a CA, as with Omni. */
  readonly clusterKey: string | null;
}

/** The wanted context, and where it comes from: `--context`, `context in config.json`. */
export interface ContextChoice {
  readonly name: string;
  readonly by: string;
}

type Fields = Readonly<Record<string, unknown>>;

/** A part of the file has another form than in a talosconfig; the message says which. */
class WrongForm extends Error {}

function fieldsOf(value: unknown, where: string): Fields {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Fields;
  throw new WrongForm(where);
}

/** Go reads a bare number into a text field too, as in `context: 1`. */
function textOf(value: unknown, where: string): string {
  if (typeof value === 'string' || typeof value === 'number') return String(value);
  throw new WrongForm(where);
}

function textsOf(value: unknown, where: string): readonly string[] {
  if (!Array.isArray(value)) throw new WrongForm(where);
  return value.map((one, index) => textOf(one, `${where}.${index}`));
}

/** The current context, and what is written of each. */
function readFile(value: unknown) {
  const { context, contexts } = fieldsOf(value, '');
  return {
    context: textOf(context ?? '', 'context'),
    contexts: new Map(Object.entries(fieldsOf(contexts ?? {}, 'contexts'))),
  };
}

/**
 * 16 hex digits of the SHA-256 of a cluster's CA. Every talosconfig of the cluster has that CA, whatever its role or the name of its
 * context, so the key is known even while no machine responds.
 *
 * @param ca - a PEM certificate in base64
 */
function clusterKeyOf(ca: string): string {
  const pem = Buffer.from(ca, 'base64').toString();
  const der = Buffer.from(pem.split('-----')[2] ?? ca, 'base64');
  return createHash('sha256').update(der).digest('hex').slice(0, 16);
}

/** A context without its `key`. */
function readContext(value: unknown, where: string) {
  const { endpoints, target, nodes, auth, crt, ca } = fieldsOf(value ?? {}, where);
  // The one endpoint of an old talosconfig; talosctl adds it to the endpoints.
  const old = textOf(target ?? '', `${where}.target`);
  return {
    endpoints: [...textsOf(endpoints ?? [], `${where}.endpoints`), ...(old === '' ? [] : [old])],
    nodes: textsOf(nodes ?? [], `${where}.nodes`),
    crt: typeof crt === 'string' ? crt : null,
    ...(typeof auth === 'object' && auth !== null && 'siderov1' in auth && { isOmni: true as const }),
    clusterKey: typeof ca === 'string' && ca !== '' ? clusterKeyOf(ca) : null,
  };
}

/**
 * Reads one context of a talosconfig: the one asked for, else the file's current one.
 *
 * @throws AppError `configuration` when it is not YAML, has not the form of a talosconfig, or has no such context.
 *   The message contains nothing from the file except names of contexts.
 */
export function readTalosconfig(path: string, source: string, choice: ContextChoice | null): Talosconfig {
  const { context: current, contexts } = checked(path, () => readFile(parseYaml(path, source)));
  const contextNames = [...contexts.keys()];
  const { name, by } = choice ?? { name: current, by: 'its current context' };
  if (!contexts.has(name)) throw noSuchContext(path, contextNames, name, by);
  checkContextName(name, by);
  const { crt, ...context } = checked(path, () => readContext(contexts.get(name), `contexts.${name}`));
  const { roles, notAfter } = readCertificate(crt);
  return { path, contextName: name, contextNames, ...context, roles, certificateNotAfter: notAfter };
}

/** The certificate by which a context knows its cluster, base64 of PEM; null if it has none. */
export function authorityOf(source: string, context: string): string | null {
  const document = parseDocument(source, { prettyErrors: false, logLevel: 'silent' });
  const ca = document.errors.length > 0 ? null : document.getIn(['contexts', context, 'ca']);
  return typeof ca === 'string' ? ca.trim() : null;
}

/** The names of all contexts; null if the file cannot be read. */
export function contextsOf(source: string): readonly string[] | null {
  const document = parseDocument(source, { prettyErrors: false, logLevel: 'silent' });
  if (document.errors.length > 0) return null;
  try {
    return [...readFile(document.toJS() ?? {}).contexts.keys()];
  } catch (error) {
    if (error instanceof WrongForm) return null;
    throw error;
  }
}

function parseYaml(path: string, source: string): unknown {
  const document = parseDocument(source, { prettyErrors: false, logLevel: 'silent' });
  const [mistake] = document.errors;
  if (mistake) throw notReadable(path, yamlMistake(source, mistake));
  try {
    return document.toJS();
  } catch {
    throw notReadable(path, 'is not valid YAML (its aliases cannot be resolved)');
  }
}

/** @throws AppError for a wrong form */
function checked<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof WrongForm)) throw error;
    const where = sanitizeLine(error.message);
    throw notReadable(path, `is not a talosconfig${where ? ` (${where} has the wrong form)` : ''}`);
  }
}

function notReadable(path: string, why: string): AppError {
  return new AppError(
    'configuration',
    `The talosconfig ${sanitizeLine(path)} ${why}.`,
    'Check that it is the right file; `talosctl config contexts` reads the same one.',
  );
}

function noSuchContext(path: string, names: readonly string[], wanted: string, by: string): AppError {
  const file = `The talosconfig ${sanitizeLine(path)}`;
  if (names.length === 0) {
    return new AppError(
      'configuration',
      `${file} has no contexts.`,
      'Merge one into it with `talosctl config merge FILE`, or use another talosconfig with --talosconfig.',
    );
  }
  const list = names.map((name) => showValue(name)).join(', ');
  const choose = 'Choose one with --context, or set a default: `talosctl config context NAME`.';
  if (wanted === '') {
    return new AppError('configuration', `${file} has no current context. Its contexts: ${list}.`, choose);
  }
  const meant = didYouMean(wanted, names);
  return new AppError(
    'configuration',
    `${file} has no context ${showValue(wanted)} (${by}). Its contexts: ${list}.`,
    meant === null ? choose : `Did you mean ${showValue(meant)}? ${choose}`,
  );
}
