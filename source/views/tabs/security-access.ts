import { adviseNewTalosconfig } from '../../domain/advice/actions.ts';
import { describeExpiry, formatUtcDateTime } from '../../domain/base/age.ts';
import { getNodeRole, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import {
  findPermissionBlocker,
  formatRoleList,
  type GuardedCommand,
  roleRuleByCommand,
  type SessionPermissions,
  talosRoles,
} from '../../domain/talos/roles.ts';
import { selectAdvise } from '../../state/advice.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectNodes } from '../../state/selectors.ts';
import type { DetailLine, SheetRow, SheetSection } from '../sheet.ts';
import type { SecuritySection, SecurityStatus } from './security-machine.ts';
import {
  badStatusText,
  goodStatusText,
  meaningDetail,
  remedyDetail,
  type SecurityItem,
  securityColumns,
  securityItemRow,
  unknownStatusText,
  warningStatusText,
} from './security-machine.ts';
import type { TabInput } from './tab.ts';

const talosconfigSource = 'talosconfig';

/** Only a control plane can create a talosconfig. */
const getControlPlaneAddress = ({ nodes }: ClusterState): string =>
  selectNodes(nodes).find((node) => getNodeRole(node) === 'controlplane')?.address ?? 'CONTROL-PLANE';

function connectionItem({ roles, context }: ClusterState): SecurityItem {
  const status =
    roles === null
      ? unknownStatusText('no readable client certificate in the talosconfig')
      : goodStatusText('mutual TLS, with a client certificate');
  return {
    what: 'connection',
    status,
    from: talosconfigSource,
    details: [
      meaningDetail(
        roles === null
          ? 'talosctl may authenticate in another way, e.g. with Omni'
          : `anyone with the talosconfig of ${context} has access; Talos has no passwords and no shell`,
      ),
    ],
  };
}

function describeRoles(roles: readonly string[] | null): SecurityStatus {
  if (roles === null) return unknownStatusText('unknown');
  return roles.length === 0
    ? warningStatusText('none; Talos refuses almost every request')
    : { text: roles.join(', ') };
}

function roleItem(cluster: ClusterState): SecurityItem {
  const isAdmin = cluster.roles?.includes('os:admin') === true;
  return {
    what: 'role',
    status: describeRoles(cluster.roles),
    from: talosconfigSource,
    details: [
      meaningDetail('what this talosconfig may do; the table below lists each role’s rights'),
      ...(isAdmin
        ? [
            remedyDetail(
              `for read-only access, os:reader is enough: ${selectAdvise(cluster)({ action: 'renew certificate', role: 'os:reader', address: getControlPlaneAddress(cluster) })}`,
            ),
          ]
        : []),
    ],
  };
}

function describeCertificate(notAfter: number | null, now: number): SecurityStatus {
  if (notAfter === null) return unknownStatusText('expiry unknown');
  if (notAfter <= now) return badStatusText(`expired on ${formatUtcDateTime(notAfter)}`);
  const soon = describeExpiry(notAfter, now);
  const until = `valid until ${formatUtcDateTime(notAfter)}`;
  return soon === null ? goodStatusText(until) : warningStatusText(`${soon}: ${until}`);
}

function clientCertificateItem(cluster: ClusterState, now: number): SecurityItem {
  const { certificateNotAfter: notAfter } = cluster;
  const isExpired = notAfter !== null && notAfter <= now;
  return {
    what: 'client certificate',
    status: describeCertificate(notAfter, now),
    from: talosconfigSource,
    details: [
      meaningDetail('Talos does not renew it; once it expires, no node responds'),
      remedyDetail(
        isExpired
          ? adviseNewTalosconfig(selectAdvise(cluster))
          : `renew it while it is valid, as os:admin: ${selectAdvise(cluster)({ action: 'renew certificate', role: 'os:admin', address: getControlPlaneAddress(cluster) })}`,
      ),
    ],
  };
}

/** Builds a command that shows when a port's certificate expires. Talos, Kubernetes and etcd send theirs to any client. */
function certificateExpiryCommand({ address }: NodeRecord, port: number): string {
  const host = address.includes(':') ? `[${address}]` : address;
  return `openssl s_client -connect ${host}:${port} </dev/null | openssl x509 -noout -enddate`;
}

/**
 * The resources that hold a machine's certificates also hold the private keys, so they are not read just for a date.
 * For who renews what, see "How to manage certificate lifetimes with Talos Linux" in the documentation.
 */
function nodeCertificatesItem(node: NodeRecord): SecurityItem {
  const ports: readonly (readonly [string, number])[] = [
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
    status: unknownStatusText('not read, because the private keys are stored with them'),
    from: null,
    details: [
      meaningDetail('Talos renews them, but the kubelet must restart once a year, e.g. with a reboot or upgrade'),
      remedyDetail('to see when one expires, run:'),
      ...ports.map(([label, port]): DetailLine => ({ label, text: certificateExpiryCommand(node, port) })),
    ],
  };
}

/** Shows how talos-tui authenticates, and when its certificate expires. */
export function accessSection({ cluster, node, now }: TabInput): SecuritySection {
  return {
    key: 'access',
    title: 'Access',
    columns: securityColumns,
    rows: [
      connectionItem(cluster),
      roleItem(cluster),
      clientCertificateItem(cluster, now),
      nodeCertificatesItem(node),
    ].map((line) => securityItemRow(line, node, selectAdvise(cluster))),
    isOfAll: true,
  };
}

const guardedCommands = Object.keys(roleRuleByCommand) as readonly GuardedCommand[];

/** Shows whether talos-tui allows the action with this talosconfig. */
function ownPermissionCell(allowed: SessionPermissions, command: GuardedCommand): string {
  if (findPermissionBlocker(allowed, command) !== null) return '–';
  return allowed.roles === null ? '?' : '✔';
}

function permissionRow(allowed: SessionPermissions, command: GuardedCommand): SheetRow {
  const { noun, roles } = roleRuleByCommand[command];
  const blocker = findPermissionBlocker(allowed, command);
  return {
    key: `role:${command}`,
    cells: [noun, ownPermissionCell(allowed, command), ...talosRoles.map((role) => (roles.includes(role) ? '✔' : '–'))],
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
export function rolesSection({ readOnly, roles }: SessionPermissions): SheetSection {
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
    rows: guardedCommands.map((command) => permissionRow({ readOnly, roles }, command)),
    isOfAll: true,
  };
}

/** Maps each command to whether it is allowed, or to null if that depends on talosconfig roles that are unknown. */
export const getPermissionsByCommand = (allowed: SessionPermissions): Readonly<Record<string, boolean | null>> =>
  Object.fromEntries(
    guardedCommands.map((command) => {
      const isAllowed = findPermissionBlocker(allowed, command) === null;
      return [command, isAllowed && allowed.roles === null ? null : isAllowed];
    }),
  );
