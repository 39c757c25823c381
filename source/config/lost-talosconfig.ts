import { stringify } from 'yaml';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { parseYamlDocument } from '../text/yaml.ts';
import { signClientCertificate, type TalosKeyPair } from './client-certificate.ts';
import { mergeTalosconfig, withNewCertificate } from './edit-talosconfig.ts';
import { getContextCa, parseClientCertificate, parseContextNames } from './talosconfig.ts';

/** The user's choices, and the data that a new context needs. */
export interface ContextRenewalRequest {
  /** The context name that the user gave, or null to use this cluster's existing context or the cluster name. */
  readonly named: string | null;
  /** If this is null, the old certificate's roles are used, or os:admin for a new context. */
  readonly roles: readonly string[] | null;
  readonly clusterName: string | null;
  readonly endpoints: readonly string[];
}

export interface RenewedTalosconfig {
  /** The full text of the updated talosconfig. */
  readonly text: string;
  readonly context: string;
  /** False if an existing context of this cluster received the new credentials. */
  readonly isNew: boolean;
  readonly roles: readonly string[];
  /** The context that talosctl uses by default. */
  readonly currentContext: string;
}

const getCurrentContext = (text: string): string => String(parseYamlDocument(text).get('context') ?? '');

/** Finds this cluster's context with the given name. Without a name, it prefers the current context. */
function findExistingContext(text: string, authority: string, named: string | null): string | null {
  const matching = (parseContextNames(text) ?? []).filter((name) => getContextCa(text, name) === authority);
  return (
    matching.find((name) => name === (named ?? getCurrentContext(text))) ??
    (named === null ? (matching[0] ?? null) : null)
  );
}

/** @throws AppError `configuration` if the roles are unknown, as a guess could turn a reader into an admin */
function readContextRoles(text: string, context: string): readonly string[] {
  const crt = parseYamlDocument(text).getIn(['contexts', context, 'crt']);
  const { roles } = parseClientCertificate(typeof crt === 'string' ? crt : null);
  if (roles !== null && roles.length > 0) return roles;
  throw new AppError(
    'configuration',
    `the role of the context ${sanitizeLine(context)} cannot be read from its certificate`,
    'Set it with --roles, e.g. --roles os:reader.',
  );
}

/** @throws AppError `configuration` if the name is taken, or the endpoints are unknown */
function chooseNewContextName(text: string, { named, clusterName, endpoints }: ContextRenewalRequest): string {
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
export async function renewCredentials(
  text: string,
  authority: TalosKeyPair,
  request: ContextRenewalRequest,
  now: number,
): Promise<RenewedTalosconfig> {
  const old = findExistingContext(text, authority.crt, request.named);
  const context = old ?? chooseNewContextName(text, request);
  const roles = request.roles ?? (old === null ? ['os:admin'] : readContextRoles(text, old));
  const credentials = { ca: authority.crt, ...(await signClientCertificate(authority, roles, now)) };
  const generated = stringify({ contexts: { made: credentials } }, { lineWidth: 0 });
  const entry = { name: context, endpoints: request.endpoints, nodes: [], keepsCurrent: true };
  const changed = old === null ? mergeTalosconfig(text, generated, entry) : withNewCertificate(text, old, generated);
  return { text: changed, context, isNew: old === null, roles, currentContext: getCurrentContext(changed) };
}
