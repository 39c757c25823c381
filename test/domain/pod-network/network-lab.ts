import { chooseCrossChecks, withoutRepeats } from '../../../source/domain/pod-network/choose-calls.ts';
import { judgePath } from '../../../source/domain/pod-network/judge-paths.ts';
import type { NetworkPath, PodCall, PodNetwork, ProbedPod } from '../../../source/domain/pod-network/types.ts';

export const probe = { scheme: 'http', port: 80, path: '/ready' } as const;
export const reached = { isReached: true };

/** "web@w1" is the pod of the workload web on the node w1. */
export function podAt(name: string): ProbedPod {
  const [workload = '', node = ''] = name.split('@');
  return { name, workload, node, probe };
}

/** The control planes c1 and c2, and workers of which w1 is upgraded. web and dns were reached before. */
export const networkOf = (pods: string, more: Partial<PodNetwork> = {}): PodNetwork => ({
  pods: pods.split(' ').map(podAt),
  controlPlanes: ['c1', 'c2'],
  servers: ['c1', 'c2'],
  changed: new Set(['w1']),
  baseline: { web: reached, dns: reached },
  ...more,
});

export const into = (node: string): NetworkPath => ({ node, direction: 'in' });
export const outOf = (node: string): NetworkPath => ({ node, direction: 'out' });
export const show = (calls: readonly PodCall[]): string =>
  calls.map(({ from, pod }) => `${from}>${pod.name}`).join(' ');

/** Loses the calls that match, as `show` prints them. */
export const judge = (network: PodNetwork, path: NetworkPath, lost: RegExp) =>
  judgePath(
    network,
    path,
    withoutRepeats(chooseCrossChecks(network, path)).map((call) => ({
      ...call,
      outcome: lost.test(show([call])) ? 'lost' : 'reached',
    })),
  );
