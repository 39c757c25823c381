import { isIpAddress } from '../../base/address.ts';
import { formatNameList } from '../../base/count-text.ts';
import { getEtcdService } from '../../cluster/etcd/activity.ts';
import { isUnresponsive, nodeName } from '../../cluster/nodes/node.ts';
import { nameSetting } from '../../talos/setting-advice.ts';
import { type DiagnosedNode, listKnownHosts, seesLeader } from '../diagnosed-node.ts';
import type { DoctorFinding, Findings } from '../finding.ts';
import { cleanLogLine } from '../logs/evidence-line.ts';
import { type EtcdPeerError, getEtcdLogTime, listCurrentPeerErrors } from './etcd-log.ts';

/** An error that one member keeps logging about another. */
interface PeerFailure {
  readonly from: DiagnosedNode;
  /** Undefined if no known control plane has the logged ID or address. */
  readonly to: DiagnosedNode | undefined;
  readonly last: EtcdPeerError;
}

const isEtcdHealthy = ({ node }: DiagnosedNode): boolean => seesLeader(node) && getEtcdService(node)?.health !== 'Fail';

/** Between healthy members, a failure counts only if it repeats and is still ongoing. etcd probes its peers every 5 s. */
const healthyPeerThresholds = { lastsMs: 4000, agoMs: 90_000 };

/** Checks whether the error may still apply to the peer, and is not caused merely by the peer being down. */
function isErrorStillRelevant({ kind, at, error }: EtcdPeerError, to: DiagnosedNode | undefined): boolean {
  if (to === undefined) return true;
  const service = getEtcdService(to.node);
  const isRefused = error.includes('connection refused');
  // A peer that responds only when contacted directly is up, so one firewall may block both the endpoint and etcd.
  if (isUnresponsive(to.node)) return to.withoutCredentials === 'configured' && !isRefused;
  if (service === undefined) return false;
  const isNewer = at > (service.changedAt ?? 0);
  if (kind !== 'unreachable') return isNewer || !isEtcdHealthy(to);
  const isStuck = service.health === 'Fail' && !isRefused;
  return service.state === 'Running' && (isNewer || isStuck);
}

function listPeerFailures(from: DiagnosedNode, controlPlanes: readonly DiagnosedNode[]): readonly PeerFailure[] {
  const findTarget = ({ peerId, peerHost }: EtcdPeerError): DiagnosedNode | undefined =>
    controlPlanes.find(({ member }) => peerId !== null && member?.id === peerId) ??
    controlPlanes.find((diagnosed) => peerHost !== null && listKnownHosts(diagnosed).includes(peerHost));
  const errors = listCurrentPeerErrors(from).filter((error) => isErrorStillRelevant(error, findTarget(error)));
  const byPeer = Map.groupBy(errors, (error) => findTarget(error) ?? error.peerHost ?? error.peerId);
  return [...byPeer.values()].flatMap((same) => {
    // The most informative error is chosen, as a rejected certificate also logs closed connections, and timeouts may
    // lack an address.
    const last =
      same.findLast(({ kind }) => kind !== 'unreachable') ??
      same.findLast(({ peerHost }) => peerHost !== null) ??
      same.at(-1);
    if (last === undefined) return [];
    const to = findTarget(last);
    const since = same[0]?.at ?? 0;
    const until = same.at(-1)?.at ?? 0;
    // The member has become healthy since, e.g. after a reboot.
    if (to !== undefined && until < (getEtcdService(to.node)?.changedAt ?? 0) && isEtcdHealthy(to)) return [];
    const isOngoing =
      until - since >= healthyPeerThresholds.lastsMs && getEtcdLogTime(from) - until <= healthyPeerThresholds.agoMs;
    const isReal = isOngoing || !isEtcdHealthy(from) || (to !== undefined && !isEtcdHealthy(to));
    return to !== from && isReal ? [{ from, to, last }] : [];
  });
}

/** Returns the failures in which a running member is dialled at an address that no machine has. */
function filterStaleAddressFailures(
  failures: readonly PeerFailure[],
  controlPlanes: readonly DiagnosedNode[],
): readonly PeerFailure[] {
  const known = new Set(controlPlanes.flatMap(listKnownHosts));
  const misdirected = failures.filter(
    ({ last: { kind, peerHost } }) =>
      kind === 'unreachable' && peerHost !== null && isIpAddress(peerHost) && !known.has(peerHost),
  );
  // Tells moved members from a lost machine: everyone dials a lost machine, but no member dials its own old address.
  const all = new Set(misdirected.map(({ last }) => last.peerHost));
  const byCaller = [...Map.groupBy(misdirected, ({ from }) => from).values()];
  const haveAllMoved =
    byCaller.length > 1 &&
    byCaller.every((own) => own.length < all.size && !own.some(({ from }) => isEtcdHealthy(from)));
  return misdirected.filter(({ to }) => (to ? to.getReading('addresses').status === 'ok' : haveAllMoved));
}

const getName = ({ node }: DiagnosedNode): string => nodeName(node);
const maxQuotedMembers = 3;

const listInvolved = (all: readonly PeerFailure[]) => [...new Set(all.flatMap(({ from, to }) => [from, to ?? from]))];

function buildPeerFinding(
  key: string,
  failures: readonly PeerFailure[],
  describe: (names: string) => Pick<DoctorFinding, 'text' | 'next'>,
): Findings {
  if (failures.length === 0) return [];
  const involved = listInvolved(failures);
  const unhealthy = involved.filter((diagnosed) => !isEtcdHealthy(diagnosed));
  const quoted = [...new Map(failures.map((failure) => [failure.from, failure])).values()].slice(0, maxQuotedMembers);
  return {
    name: 'etcd-peers',
    key: `etcd:peers:${key}`,
    // If exactly one of the members involved is unhealthy, the finding belongs to its node, and otherwise to the cluster.
    node: unhealthy.length === 1 ? (unhealthy[0]?.node.address ?? null) : null,
    concerns: involved.map(({ node }) => node.address),
    severity: unhealthy.length === 0 ? 'warning' : 'bad',
    ...(unhealthy.length === 0 && { isAlone: true }),
    ...describe(new Intl.ListFormat('en-GB').format(involved.map(getName).toSorted())),
    evidence: quoted.map(({ from, last }) => ({
      label: `etcd on ${getName(from)}`,
      text: cleanLogLine(last.line),
    })),
  };
}

/** Returns e.g. "cp3 and the other members" if the same member is involved in every failure, and otherwise null. */
function describeIsolatedMember(failures: readonly PeerFailure[]): string | null {
  const involved = listInvolved(failures);
  const common = involved.find((diagnosed) => failures.every(({ from, to }) => from === diagnosed || to === diagnosed));
  return involved.length > 2 && common ? `${getName(common)} and the other members` : null;
}

/** Reports errors that members log about each other. `controlPlanes` includes machines of unknown role. */
export function findEtcdPeerProblems(controlPlanes: readonly DiagnosedNode[]): Findings {
  const failures = controlPlanes
    .filter(({ node }) => !isUnresponsive(node))
    .flatMap((diagnosed) => listPeerFailures(diagnosed, controlPlanes));
  const moved = filterStaleAddressFailures(failures, controlPlanes);
  const old = [...new Set(moved.flatMap(({ last }) => last.peerHost ?? []))].toSorted();
  // Anyone can connect with a wrong certificate, so an unknown peer only matters to an unhealthy member.
  const filterByKind = (kind: EtcdPeerError['kind']): readonly PeerFailure[] =>
    failures.filter(
      (failure) =>
        failure.last.kind === kind &&
        !moved.includes(failure) &&
        (failure.to !== undefined ||
          (kind !== 'unreachable' && failure.last.peerId !== null && !isEtcdHealthy(failure.from))),
    );
  const blocked = filterByKind('unreachable');
  // A control plane that is not a member has its own finding.
  const otherCluster = filterByKind('other cluster').filter(({ from, to }) =>
    [from, to ?? from].every(
      ({ etcd, member }) => etcd.list !== 'read' || etcd.members?.some(({ id }) => id === member?.id),
    ),
  );
  return [
    buildPeerFinding('moved', moved, () => ({
      text: `etcd members look for each other at ${formatNameList(old)}, which no control plane has now`,
      next: 'The etcd data is intact. Give each machine its old address again, besides the new one. Once etcd has a quorum, remove the old addresses, one machine at a time: Talos updates the peer URLs.',
    })),
    buildPeerFinding('certificate', filterByKind('certificate'), (names) => ({
      text: `etcd rejects the TLS connections between ${names}`,
      next: `Each member must connect from an address in its own certificate, without NAT; ${nameSetting('etcdSubnets')} chooses it. They also need the same etcd CA (${nameSetting('etcdCa')}), and right clocks.`,
    })),
    buildPeerFinding('cluster', otherCluster, (names) => ({
      text: `the etcd members on ${names} belong to different clusters`,
      next: 'One of the members was bootstrapped or restored on its own. Wipe nothing until you know which has the data that you need.',
    })),
    buildPeerFinding('blocked', blocked, (names) => ({
      text: `etcd traffic does not get through between ${describeIsolatedMember(blocked) ?? names}`,
      next: 'Check firewalls, ingress rules, routes and the MTU between the members: TCP port 2380 must be open in both directions. An etcd that hangs on its disk looks the same.',
    })),
  ];
}
