/** Whether these commands are allowed depends on the roles in the talosconfig. */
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
  | 'taint'
  | 'cordon'
  | 'drain'
  | 'uncordon';

export interface SessionPermissions {
  readonly readOnly: boolean;
  /** These roles come from the client certificate. If they are unknown (null), the check is left to Talos. */
  readonly roles: readonly string[] | null;
}

export interface RoleRule {
  /** This names the command in a message, e.g. "a reboot". */
  readonly noun: string;
  readonly roles: readonly string[];
  readonly changes: boolean;
}

const admin = 'os:admin';
const operator = 'os:operator';
const reader = 'os:reader';
const backup = 'os:etcd:backup';

const createChangeRule = (noun: string, ...roles: readonly string[]): RoleRule => ({ noun, roles, changes: true });
const createReadRule = (noun: string, ...roles: readonly string[]): RoleRule => ({ noun, roles, changes: false });

/** The roles are sorted least privileged first (pkg/machinery/role in siderolabs/talos). */
export const talosRoles = [reader, backup, operator, admin] as const;

/**
 * This follows `rules` in internal/app/machined/pkg/system/services/machined.go of Talos 1.10.1 and newer. Older
 * versions allow less and refuse the call themselves. Changing a Node object needs the kubeconfig, which only os:admin
 * gets. A support bundle simply omits whatever the role may not read.
 */
export const roleRuleByCommand: Readonly<Record<GuardedCommand, RoleRule>> = {
  read: createReadRule('reading what runs, logs and events', reader, operator, admin),
  'read etcd': createReadRule('reading etcd status', reader, backup, operator, admin),
  'read file': createReadRule('reading a file', admin),
  'read secrets': createReadRule('reading the machine configuration', admin),
  service: createChangeRule('starting or stopping a service', operator, admin),
  'etcd defragment': createChangeRule('defragmenting etcd', operator, admin),
  'etcd forfeit leadership': createChangeRule('moving etcd leadership', admin),
  'etcd disarm': createChangeRule('disarming etcd alarms', operator, admin),
  'etcd remove member': createChangeRule('removing an etcd member', admin),
  'etcd snapshot': createReadRule('an etcd snapshot', backup, operator, admin),
  bootstrap: createChangeRule('restoring etcd', admin),
  kubeconfig: createReadRule('the kubeconfig', admin),
  reboot: createChangeRule('a reboot', operator, admin),
  shutdown: createChangeRule('a shutdown', operator, admin),
  rollback: createChangeRule('a rollback', admin),
  upgrade: createChangeRule('an upgrade', admin),
  reset: createChangeRule('a reset', admin),
  apply: createChangeRule('applying a configuration', admin),
  'new talosconfig': createReadRule('a new talosconfig', admin),
  support: createReadRule('a support bundle', reader, operator, admin),
  taint: createChangeRule('tainting a node', admin),
  'delete node': createChangeRule('deleting a Node object', admin),
  cordon: createChangeRule('cordoning a node', admin),
  drain: createChangeRule('draining a node', admin),
  uncordon: createChangeRule('uncordoning a node', admin),
};

/** Returns e.g. "the talosconfig has os:reader, a reboot needs os:operator or os:admin", or null if allowed. */
export function findPermissionBlocker({ readOnly, roles }: SessionPermissions, command: GuardedCommand): string | null {
  const rule = roleRuleByCommand[command];
  if (readOnly && rule.changes) return 'this context is read-only';
  if (roles === null || roles.some((role) => rule.roles.includes(role))) return null;
  const own = roles.length === 0 ? 'no role' : roles.join(', ');
  return `the talosconfig has ${own}, ${rule.noun} needs ${formatRoleList(rule.roles)}`;
}

/** Returns e.g. "os:etcd:backup, os:operator or os:admin". */
export function formatRoleList(roles: readonly string[]): string {
  const [last, ...others] = roles.toReversed();
  return others.length === 0 ? `${last}` : `${others.toReversed().join(', ')} or ${last}`;
}
