import { parseDocument, stringify } from 'yaml';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { signClientCertificate, type TalosKeyPair } from './client-certificate.ts';
import { mergeTalosconfig, withNewCertificate } from './edit-talosconfig.ts';
import { getContextCa, parseContextNames, readCertificate } from './talosconfig.ts';

/** The user's choices, and the data that a new context needs. */
export interface WantedContext {
  /** The context name that the user gave, or null to use the cluster's own. */
  readonly named: string | null;
  /** If this is null, the old certificate's roles are used, or os:admin for a new context. */
  readonly roles: readonly string[] | null;
  readonly clusterName: string | null;
  readonly endpoints: readonly string[];
}

export interface Regained {
  /** The full text of the updated talosconfig. */
  readonly text: string;
  readonly context: string;
  /** This is false if an existing context of this cluster received the new credentials. */
  readonly isNew: boolean;
  readonly roles: readonly string[];
  /** The context that talosctl uses by default. */
  readonly currentContext: string;
}

const getCurrentContext = (text: string): string => String(parseDocument(text).get('context') ?? '');

/** Finds this cluster's context with the given name. Without a name, it prefers the current context. */
function oldContext(text: string, authority: string, named: string | null): string | null {
  const own = (parseContextNames(text) ?? []).filter((name) => getContextCa(text, name) === authority);
  return own.find((name) => name === (named ?? getCurrentContext(text))) ?? (named === null ? (own[0] ?? null) : null);
}

/** @throws AppError `configuration` if the roles are unknown, as a guess could turn a reader into an admin */
function readContextRoles(text: string, context: string): readonly string[] {
  const crt = parseDocument(text).getIn(['contexts', context, 'crt']);
  const { roles } = readCertificate(typeof crt === 'string' ? crt : null);
  if (roles !== null && roles.length > 0) return roles;
  throw new AppError(
    'configuration',
    `the role of the context ${sanitizeLine(context)} cannot be read from its certificate`,
    'Set it with --roles, e.g. --roles os:reader.',
  );
}

/** @throws AppError `configuration` if the name is taken, or the endpoints are unknown */
function newContext(text: string, { named, clusterName, endpoints }: WantedContext): string {
  const name = named ?? clusterName ?? 'talos';
  if (parseContextNames(text)?.includes(name)) {
    const message = `the context ${sanitizeLine(name)} and these secrets belong to different clusters`;
    throw new AppError('configuration', message, 'Name a new one with --context NAME.');
  }
  if (endpoints.length > 0) return name;
  throw new AppError(
    'configuration',
    'the addresses of the control planes are unknown',
    'Set their own addresses, not a virtual IP: --endpoints 10.0.0.1,10.0.0.2',
  );
}

/**
 * Puts new credentials into the cluster's context, which is identified by its CA, or else into a new context. Other
 * contexts and the choice of the current context are unchanged.
 * @param text - the existing talosconfig, or an empty string if there is none
 * @param now - the current time in ms since the epoch
 * @throws AppError `configuration`, e.g. if the name belongs to another cluster
 */
export function regain(text: string, authority: TalosKeyPair, wanted: WantedContext, now: number): Regained {
  const old = oldContext(text, authority.crt, wanted.named);
  const context = old ?? newContext(text, wanted);
  const roles = wanted.roles ?? (old === null ? ['os:admin'] : readContextRoles(text, old));
  const credentials = { ca: authority.crt, ...signClientCertificate(authority, roles, now) };
  const made = stringify({ contexts: { made: credentials } }, { lineWidth: 0 });
  const entry = { name: context, endpoints: wanted.endpoints, nodes: [], keepsCurrent: true };
  const changed = old === null ? mergeTalosconfig(text, made, entry) : withNewCertificate(text, old, made);
  return { text: changed, context, isNew: old === null, roles, currentContext: getCurrentContext(changed) };
}
