import { describeExpiry } from '../../domain/age.ts';
import { getNodeRole, type NodeRecord } from '../../domain/node.ts';
import {
  findPermissionBlocker,
  formatRoleList,
  type GuardedCommand,
  roleRuleByCommand,
  type SessionPermissions,
  talosRoles,
} from '../../domain/roles.ts';
import { expiredTalosconfigRemedy, formatConfigNewCommand } from '../../domain/talosconfig.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectNodes } from '../../state/selectors.ts';
import type { Detail, Section, SheetRow } from '../sheet.ts';
import type { TonedText } from '../words.ts';
import {
  bad,
  good,
  lineColumns,
  lineRow,
  means,
  type SecurityLine,
  todo,
  unknownStatusText,
  warningText,
} from './security-machine.ts';
import type { TabInput } from './tab.ts';

const from = 'talosconfig';

/** Only a control plane can create a talosconfig. */
const controlPlane = ({ nodes }: ClusterState): string =>
  selectNodes(nodes).find((node) => getNodeRole(node) === 'controlplane')?.address ?? 'CONTROL-PLANE';

function connectionLine({ roles, context }: ClusterState): SecurityLine {
  const status =
    roles === null
      ? unknownStatusText('no readable client certificate in the talosconfig')
      : good('mutual TLS, with a client certificate');
  return {
    what: 'connection',
    told: status,
    from,
    details: [
      means(
        roles === null
          ? 'talosctl may authenticate in another way, e.g. with Omni'
          : `anyone with the talosconfig of ${context} has access; Talos has no passwords and no shell`,
      ),
    ],
  };
}

function describeRoles(roles: readonly string[] | null): TonedText {
  if (roles === null) return unknownStatusText('unknown');
  return roles.length === 0 ? warningText('none; Talos refuses almost every request') : { text: roles.join(', ') };
}

function roleLine(cluster: ClusterState): SecurityLine {
  const isAdmin = cluster.roles?.includes('os:admin') === true;
  return {
    what: 'role',
    told: describeRoles(cluster.roles),
    from,
    details: [
      means('what this talosconfig may do; the table below lists each role’s rights'),
      ...(isAdmin
        ? [
            todo(
              `for read-only access, os:reader is enough: ${formatConfigNewCommand('os:reader', controlPlane(cluster))}`,
            ),
          ]
        : []),
    ],
  };
}

const formatUtcTime = (at: number): string => `${new Date(at).toISOString().slice(0, 16).replace('T', ' ')} UTC`;

function describeCertificate(notAfter: number | null, now: number): TonedText {
  if (notAfter === null) return unknownStatusText('expiry unknown');
  if (notAfter <= now) return bad(`expired on ${formatUtcTime(notAfter)}`);
  const soon = describeExpiry(notAfter, now);
  const until = `valid until ${formatUtcTime(notAfter)}`;
  return soon === null ? good(until) : warningText(`${soon}: ${until}`);
}

function certificateLine(cluster: ClusterState, now: number): SecurityLine {
  const { certificateNotAfter: notAfter } = cluster;
  const isOver = notAfter !== null && notAfter <= now;
  return {
    what: 'client certificate',
    told: describeCertificate(notAfter, now),
    from,
    details: [
      means('Talos does not renew it; once it expires, no node responds'),
      todo(
        isOver
          ? expiredTalosconfigRemedy()
          : `renew it while it is valid, as os:admin: ${formatConfigNewCommand('os:admin', controlPlane(cluster))}`,
      ),
    ],
  };
}

/** Builds a command that shows when a port's certificate expires. Talos, Kubernetes and etcd present theirs to anyone. */
function endCommand({ address }: NodeRecord, port: number): string {
  const host = address.includes(':') ? `[${address}]` : address;
  return `openssl s_client -connect ${host}:${port} </dev/null | openssl x509 -noout -enddate`;
}

/**
 * The resources that hold a machine's certificates also hold the private keys, so they are not read just for a date.
 * For who renews what, see "How to manage certificate lifetimes with Talos Linux" in the documentation.
 */
function machineCertificatesLine(node: NodeRecord): SecurityLine {
  const own: readonly (readonly [string, number])[] = [
    ['Talos API', 50_000],
    ['kubelet', 10_250],
    ...(getNodeRole(node) === 'controlplane'
      ? ([
          ['Kubernetes', 6443],
          ['etcd', 2379],
        ] as const)
      : []),
  ];
  return {
    what: 'node’s certificates',
    told: unknownStatusText('not read, because the private keys are stored with them'),
    from: null,
    details: [
      means('Talos renews them, but the kubelet must restart once a year, e.g. with a reboot or upgrade'),
      todo('to see when one expires, run:'),
      ...own.map(([label, port]): Detail => ({ label, text: endCommand(node, port) })),
    ],
  };
}

/** Shows how talos-tui authenticates, and when its certificate expires. */
export function accessSection({ cluster, node, now }: TabInput): Section {
  return {
    key: 'access',
    title: 'Access',
    columns: lineColumns,
    rows: [
      connectionLine(cluster),
      roleLine(cluster),
      certificateLine(cluster, now),
      machineCertificatesLine(node),
    ].map((line) => lineRow(line, node)),
    isOfAll: true,
  };
}

const guarded = Object.keys(roleRuleByCommand) as readonly GuardedCommand[];

/** Shows whether talos-tui allows the action with this talosconfig. */
function ownCell(allowed: SessionPermissions, what: GuardedCommand): string {
  if (findPermissionBlocker(allowed, what) !== null) return '–';
  return allowed.roles === null ? '?' : '✔';
}

function permissionRow(allowed: SessionPermissions, what: GuardedCommand): SheetRow {
  const { noun, roles } = roleRuleByCommand[what];
  const blocker = findPermissionBlocker(allowed, what);
  return {
    key: `role:${what}`,
    cells: [noun, ownCell(allowed, what), ...talosRoles.map((role) => (roles.includes(role) ? '✔' : '–'))],
    ...(blocker === null ? {} : { tone: 'dim' as const }),
    details: () => [
      { label: 'needs', text: formatRoleList(roles) },
      {
        label: 'you',
        text: blocker ?? (allowed.roles === null ? 'your roles are unknown; Talos checks each request' : 'may'),
      },
    ],
  };
}

/** Shows what each role may do, and what this talosconfig may do here. */
export function rolesSection({ readOnly, roles }: SessionPermissions): Section {
  return {
    key: 'roles',
    title: 'What each role may do (Talos 1.10.1 and newer)',
    columns: [
      { title: 'ACTION' },
      { title: 'YOU' },
      ...talosRoles.map((role, at) => ({
        title: `${role.toUpperCase()}${roles?.includes(role) === true ? ' (YOU)' : ''}`,
        dropOrder: talosRoles.length - at,
      })),
    ],
    rows: guarded.map((what) => permissionRow({ readOnly, roles }, what)),
    isOfAll: true,
  };
}

/** A command's entry is null if it depends on the talosconfig's roles and they are unknown. */
export const mayDo = (allowed: SessionPermissions): Readonly<Record<string, boolean | null>> =>
  Object.fromEntries(
    guarded.map((what) => {
      const isAllowed = findPermissionBlocker(allowed, what) === null;
      return [what, isAllowed && allowed.roles === null ? null : isAllowed];
    }),
  );
