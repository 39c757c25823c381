/** Commands that depend on the role: reads, and commands that change something or return more than a read does. */
export type GuardedCommand =
  | 'read'
  | 'read etcd'
  | 'read file'
  | 'read secrets'
  | 'service'
  | 'etcd defragment'
  | 'etcd forfeit leadership'
  | 'etcd disarm'
  | 'etcd remove member'
  | 'etcd snapshot'
  | 'bootstrap'
  | 'kubeconfig'
  | 'reboot'
  | 'shutdown'
  | 'rollback'
  | 'upgrade'
  | 'reset'
  | 'apply'
  | 'new talosconfig'
  | 'support'
  | 'delete node'
  | 'cordon'
  | 'drain'
  | 'uncordon';

/** What the session's context and talosconfig allow. */
export interface Allowed {
  readonly readOnly: boolean;
  /** Roles in the client certificate; null if unknown, then Talos itself refuses. */
  readonly roles: readonly string[] | null;
}

export interface RoleRule {
  /** E.g. "a reboot". */
  readonly noun: string;
  readonly roles: readonly string[];
  readonly changes: boolean;
}

const [admin, operator, reader, backup] = ['os:admin', 'os:operator', 'os:reader', 'os:etcd:backup'];

const change = (noun: string, ...roles: readonly string[]): RoleRule => ({ noun, roles, changes: true });
const read = (noun: string, ...roles: readonly string[]): RoleRule => ({ noun, roles, changes: false });

/** The roles a talosconfig can have, least privileged first (pkg/machinery/role of siderolabs/talos). */
export const talosRoles = [reader, backup, operator, admin] as const;

/**
 * Which role may run what: the `rules` of internal/app/machined/pkg/system/services/machined.go (Talos 1.10.1 and
 * newer; older versions allow less and refuse themselves). Changing a Node object needs the kubeconfig, which only
 * os:admin gets. A support bundle only reads: what the role may not read is missing from it.
 */
export const roleRules: Readonly<Record<GuardedCommand, RoleRule>> = {
  read: read('reading what runs, logs and events', reader, operator, admin),
  'read etcd': read('reading etcd status', reader, backup, operator, admin),
  'read file': read('reading a file', admin),
  'read secrets': read('reading the machine configuration', admin),
  service: change('starting or stopping a service', operator, admin),
  'etcd defragment': change('defragmenting etcd', operator, admin),
  'etcd forfeit leadership': change('moving etcd leadership', admin),
  'etcd disarm': change('disarming etcd alarms', operator, admin),
  'etcd remove member': change('removing an etcd member', admin),
  'etcd snapshot': read('an etcd snapshot', backup, operator, admin),
  bootstrap: change('restoring etcd', admin),
  kubeconfig: read('the kubeconfig', admin),
  reboot: change('a reboot', operator, admin),
  shutdown: change('a shutdown', operator, admin),
  rollback: change('a rollback', admin),
  upgrade: change('an upgrade', admin),
  reset: change('a reset', admin),
  apply: change('applying a configuration', admin),
  'new talosconfig': read('a new talosconfig', admin),
  support: read('a support bundle', reader, operator, admin),
  'delete node': change('deleting a Node object', admin),
  cordon: change('cordoning a node', admin),
  drain: change('draining a node', admin),
  uncordon: change('uncordoning a node', admin),
};

/**
 * Why the session may not run it, e.g. "the talosconfig has os:reader, a reboot needs os:operator or os:admin"; null if
 * it may.
 */
export function whyNotAllowed({ readOnly, roles }: Allowed, what: GuardedCommand): string | null {
  const rule = roleRules[what];
  if (readOnly && rule.changes) return 'this context is read-only';
  if (roles === null || roles.some((role) => rule.roles.includes(role))) return null;
  const own = roles.length === 0 ? 'no role' : roles.join(', ');
  return `the talosconfig has ${own}, ${rule.noun} needs ${rolesText(rule.roles)}`;
}

/** E.g. "os:etcd:backup, os:operator or os:admin". */
export function rolesText(roles: readonly string[]): string {
  const [last, ...others] = roles.toReversed();
  return others.length === 0 ? `${last}` : `${others.toReversed().join(', ')} or ${last}`;
}
