import { formatNameList } from '../../base/count-text.ts';
import { minuteMs } from '../../base/duration.ts';
import { withDetails } from '../../base/sentence.ts';
import type { PodWarning } from '../../tabs/pods.ts';
import { nameSetting } from '../../talos/setting-advice.ts';
import { type FindingDraft, type Findings, getEarliestTime } from '../finding.ts';
import { cleanMessage } from '../logs/evidence-line.ts';

/** A Service of the type LoadBalancer. */
export interface BalancedService {
  /** "NAMESPACE/NAME" */
  readonly name: string;
  /** By our clock, or null if it is unknown. */
  readonly createdAt: number | null;
  /** A load balancer has given it one. */
  readonly hasAddress: boolean;
  /** It has addresses in `spec.externalIPs`, which need no load balancer. */
  readonly hasExternalIps?: true;
  /** The pool from which MetalLB has taken its address, if it has. */
  readonly pool: string | null;
  /** What its conditions say, if one is false. */
  readonly message: string | null;
}

export interface MetalLb {
  /** `isExcluded` means that the speaker announces nothing, because of a label on its node. */
  readonly speakers: readonly { readonly node: string; readonly isExcluded: boolean }[];
  /** The pools that no advertisement covers. */
  readonly silentPools: readonly string[];
}

export interface LoadBalancers {
  readonly services: readonly BalancedService[];
  /** Null unless MetalLB has given out an address. Other load balancers do not show who may announce one. */
  readonly metalLb: MetalLb | null;
}

/** Talos sets it on control planes. */
export const exclusionLabel = 'node.kubernetes.io/exclude-from-external-load-balancers';

/** A cloud needs some minutes to create a load balancer. */
const maxPendingMs = 5 * minuteMs;

const formatServices = (services: readonly BalancedService[]): string =>
  formatNameList(services.map(({ name }) => name));

function findPending(all: readonly BalancedService[], warnings: readonly PodWarning[], now: number): Findings {
  const pending = all.filter(
    ({ hasAddress, hasExternalIps, createdAt }) =>
      !hasAddress && !hasExternalIps && now - (createdAt ?? now) >= maxPendingMs,
  );
  if (pending.length === 0) return null;
  const events = warnings.filter(({ namespace, object }) =>
    pending.some(({ name }) => name === object.replace('Service', namespace)),
  );
  const messages = [...events.map(({ message }) => message), ...pending.flatMap(({ message }) => message ?? [])];
  const isUnserved = messages.length === 0 && !all.some(({ hasAddress }) => hasAddress);
  return {
    name: 'load-balancer',
    key: 'load-balancer:pending',
    variant: formatServices(pending),
    // Many charts ask for a load balancer by default, and their users reach the node port instead.
    severity: isUnserved ? 'notice' : 'warning',
    text: `no address for the LoadBalancer ${pending.length === 1 ? 'Service' : 'Services'} ${formatServices(pending)}`,
    next: isUnserved
      ? 'Talos has no load balancer of its own. Install one, such as MetalLB or that of Cilium, and give it a pool of addresses. Or use the node port of the Service.'
      : 'Check that a pool of your load balancer has a free address, and matches what the Service asks for.',
    since: getEarliestTime(pending.map(({ createdAt }) => createdAt)),
    mayBeOlder: true,
    evidence: [...new Set(messages)].slice(0, 2).map((text) => ({ label: 'event', text: cleanMessage(text) })),
  };
}

/** Without any speaker, another program may announce the addresses, as Calico and Cilium can. */
function findUnannounced(all: readonly BalancedService[], { speakers, silentPools }: MetalLb): Findings {
  const own = all.filter(({ hasAddress, pool }) => hasAddress && pool !== null);
  if (speakers.length === 0) return null;
  const describe = (key: string, services: readonly BalancedService[], why: string): Omit<FindingDraft, 'next'> => ({
    name: 'load-balancer',
    key: `load-balancer:${key}`,
    text: withDetails(`no node announces the address of ${formatServices(services)}`, why),
  });
  const silent = own.filter(({ pool }) => silentPools.includes(pool ?? ''));
  return [
    speakers.every(({ isExcluded }) => isExcluded) && {
      ...describe('excluded', own, 'MetalLB skips all its nodes'),
      next: `Remove the label from ${nameSetting('nodeLabels')}, or start the speakers with --ignore-exclude-lb (Helm: speaker.ignoreExcludeLB).`,
      evidence: [{ label: 'label', text: `${exclusionLabel} on ${formatNameList(speakers.map(({ node }) => node))}` }],
    },
    silent.length > 0 && {
      ...describe('unadvertised', silent, `nothing advertises the pool ${silent[0]?.pool}`),
      next: 'Create an L2Advertisement or a BGPAdvertisement for this pool.',
    },
  ];
}

export const findLoadBalancerProblems = (
  { services, metalLb }: LoadBalancers,
  warnings: readonly PodWarning[],
  now: number,
): Findings => [findPending(services, warnings, now), metalLb && findUnannounced(services, metalLb)];
