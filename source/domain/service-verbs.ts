export type ServiceVerb = 'start' | 'stop' | 'restart';

interface ServiceRule {
  readonly matches: (service: string) => boolean;
  readonly verbs: readonly ServiceVerb[];
}

/**
 * What the Talos API can do to a service. It needs APIStartableService, APIStoppableService or APIRestartableService
 * (internal/app/machined/pkg/system/services of Talos 1.6 to 1.13: only kubelet.go and extension.go have them). All
 * others return "service … doesn't support … operation via API" (recorded with apid).
 */
const rules: readonly ServiceRule[] = [
  { matches: (service) => service === 'kubelet', verbs: ['start', 'restart'] },
  { matches: (service) => service.startsWith('ext-'), verbs: ['start', 'stop', 'restart'] },
];

/** Why Talos refuses this for the service, and what to do instead; null if it does not refuse. */
export function whyTalosDoesNot(service: string, verb: ServiceVerb): string | null {
  const verbs = rules.find(({ matches }) => matches(service))?.verbs ?? [];
  if (verbs.includes(verb)) return null;
  const refusal = `Talos does not let you ${verb} ${service} through its API`;
  if (verbs.length > 0) return `${refusal}, only ${verbs.join(' and ')}`;
  const others = 'only the kubelet and extension services (ext-…) can be started and restarted';
  return `${refusal}: ${others}; reboot the node to restart it`;
}
