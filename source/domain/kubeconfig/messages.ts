import { isIpAddress, toCanonicalHost } from '../base/address.ts';
import { joinFirst } from '../base/count-text.ts';
import { dayMs } from '../base/duration.ts';
import type { MembershipLists } from '../cluster/inventory/kubernetes-nodes.ts';
import { createAddressLookup } from '../cluster/inventory/other-addresses.ts';
import { type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import type { AdminKubeconfigInfo, KubeconfigChange, KubeconfigEntryKind, KubeconfigPlan } from './types.ts';

const changeLabels: Readonly<Record<KubeconfigChange, string>> = {
  added: 'is added',
  renewed: 'is renewed',
  replaced: 'is replaced',
  unchanged: 'already exists and stays unchanged',
};

const entryKinds: readonly KubeconfigEntryKind[] = ['cluster', 'user', 'context'];

/** Returns one sentence per change, using the names as they are in the files. */
export function describeKubeconfigPlan({ entries, currentBefore, currentAfter }: KubeconfigPlan): readonly string[] {
  const changed = entryKinds.map((kind) => `the ${kind} ${entries[kind].name} ${changeLabels[entries[kind].change]}`);
  if (currentAfter === null) return [...changed, 'there is no current context'];
  if (currentAfter === currentBefore) return [...changed, `the current context stays ${currentAfter}`];
  const before = currentBefore === null ? '' : `, instead of ${currentBefore}`;
  return [...changed, `the current context becomes ${currentAfter}${before}`];
}

const maxListedNames = 4;

const formatNames = (all: readonly string[]): string => joinFirst(all, maxListedNames);

interface SideEffect {
  readonly text: string;
  /** Whether the effect changes or replaces something that the user already has. */
  readonly isRisky: boolean;
}

export function listSideEffects({ kept, affected, sameServer, replaces }: KubeconfigPlan): readonly SideEffect[] {
  const unchanged = `${kept} other context${kept === 1 ? '' : 's'} in the file stay${kept === 1 ? 's' : ''} unchanged`;
  const all: readonly (readonly [applies: boolean, text: string, isRisky: boolean])[] = [
    [affected.length > 0, `this also changes ${formatNames(affected)}, which use the replaced entries`, true],
    [sameServer.length > 0, `the same server is already configured as ${formatNames(sameServer)}`, false],
    [kept > 0, unchanged, false],
    [replaces, 'the old file is kept in talos-tui’s state directory', true],
  ];
  return all.flatMap(([applies, text, isRisky]) => (applies ? [{ text, isRisky }] : []));
}

/** `now` is in epoch milliseconds. */
export function describeCertExpiry({ certificateNotAfter }: AdminKubeconfigInfo, now: number): string {
  if (certificateNotAfter === null) return 'none, because it uses a token';
  const date = new Date(certificateNotAfter).toISOString().slice(0, 10);
  const days = Math.floor((certificateNotAfter - now) / dayMs);
  if (days < 0) return `expired on ${date}; check the clocks of this machine and the control planes`;
  return `client certificate, until ${date} (${days} day${days === 1 ? '' : 's'}); Talos creates a new one each time`;
}

export function describeWrittenFile(
  { path, backup, plan }: { readonly path: string; readonly backup: string | null; readonly plan: KubeconfigPlan },
  { server }: AdminKubeconfigInfo,
): readonly string[] {
  const { context } = plan.entries;
  const use =
    plan.currentAfter === context.name
      ? 'it is the current context'
      : `kubectl --context ${context.name} uses it; to make it the current one: kubectl config use-context ${context.name}`;
  return [
    `${path} has the context ${context.name} for ${server}; only you can read the file (0600)`,
    use,
    ...(backup === null ? [] : [`the old file is ${backup}`]),
  ];
}

const loopbackPattern = /^(127\.|::1$|localhost$)/;

/** Returns a warning about the kubeconfig's API server URL, or null if there is nothing to warn about. */
export function getServerWarning(server: string, nodes: readonly NodeRecord[], lists?: MembershipLists): string | null {
  if (!URL.canParse(server)) return 'the server URL is invalid; kubectl cannot connect';
  const host = new URL(server).hostname.replace(/^\[|\]$/g, '');
  if (loopbackPattern.test(host)) return `the server ${host} is this machine; it works only through a tunnel or proxy`;
  const owner = nodes.find(
    ({ address, announced }) => toCanonicalHost(address) === host || announced.addresses.includes(host),
  );
  if (owner && !(lists && createAddressLookup(nodes, lists)(owner).virtual.includes(host))) {
    const better = 'if that matters, use a virtual IP or load balancer as the cluster endpoint';
    return `the server ${host} is ${nodeName(owner)}, so kubectl fails while that node is down; ${better}`;
  }
  if (isIpAddress(host)) return null;
  return `the server ${host} is a host name; if it points to only one node, kubectl fails while that node is down`;
}
