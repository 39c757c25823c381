export type ServiceVerb = 'start' | 'stop' | 'restart';

interface ServiceVerbRule {
  readonly matches: (service: string) => boolean;
  readonly verbs: readonly ServiceVerb[];
}

/**
 * The Talos API controls only services that implement APIStartableService, APIStoppableService or
 * APIRestartableService. In Talos 1.6 to 1.13, only kubelet.go and extension.go do
 * (internal/app/machined/pkg/system/services). All others return "service … doesn't support … operation via API"
 * (recorded with apid).
 */
const supportedVerbRules: readonly ServiceVerbRule[] = [
  { matches: (service) => service === 'kubelet', verbs: ['start', 'restart'] },
  { matches: (service) => service.startsWith('ext-'), verbs: ['start', 'stop', 'restart'] },
];

/** Says why Talos refuses the verb for this service and what to do instead. Returns null if it is supported. */
export function explainUnsupportedVerb(service: string, verb: ServiceVerb): string | null {
  const verbs = supportedVerbRules.find(({ matches }) => matches(service))?.verbs ?? [];
  if (verbs.includes(verb)) return null;
  const refusal = `Talos does not let you ${verb} ${service} through its API`;
  if (verbs.length > 0) return `${refusal}, only ${verbs.join(' and ')}`;
  const others = 'only the kubelet and extension services (ext-…) can be started and restarted';
  return `${refusal}: ${others}; reboot the node to restart it`;
}
