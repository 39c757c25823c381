import type { FindingName } from '../finding-kinds.ts';
import { countServices, formatLastEvent, hasServiceFailed, isDown, serviceReason } from '../health.ts';
import { lastValue } from '../loaded.ts';
import type { Service } from '../node.ts';
import { explainUnsupportedVerb } from '../service-verbs.ts';
import { buildNodeCheck, type DoctorCheck, type EvidenceLog, type FindingPlace, type NodeFinding } from './finding.ts';
import type { DiagnosedNode } from './patient.ts';
import type { Recurrence } from './recurring.ts';
import { findHealthFlapping, findRestartLoop, findStopStartLoop, isExit, type RestartLoop } from './service-loop.ts';
import { adviceForWait } from './service-waits.ts';
import { findKeyErrorLines } from './witness-words.ts';

type Machine = Pick<DiagnosedNode, 'node' | 'now' | 'getDetail' | 'changes'>;

interface Reason {
  readonly words: RegExp;
  readonly name: FindingName;
  /** This text follows the service's name. */
  readonly text: string;
  readonly next: string;
}

/** These rules match Talos and containerd messages that explain why a service is not up. */
const reasons: readonly Reason[] = [
  {
    words: /failed to pull|failed to resolve reference/,
    name: 'image-pull',
    text: 'cannot start: its image cannot be pulled',
    next: 'Check that the tag exists, and that the machine reaches the registry: gateway, name servers, mirror, credentials.',
  },
  {
    words: /error mounting .*MS_BIND.*no space left on device/,
    name: 'service',
    text: 'cannot start: the node has too many mounts',
    next: 'For a bind mount, this error means that the kernel has reached fs.mount-max. Look for extraMounts with rshared, which multiply at each restart of the kubelet. A reboot clears them.',
  },
  {
    words: /no space left on device/,
    name: 'disk-full',
    text: 'cannot start: no space left on the disk',
    next: 'Free some space. The disks tab shows what fills it.',
  },
];

/** In these states, the service's log has the cause. In others, its last event says what it is waiting for. */
const withLog: readonly string[] = ['Running', 'Stopping'];

/** A service that failed before it ran, e.g. because its image is missing, has no log to open. */
export const placeOfService = ({ id, state, message }: Pick<Service, 'id' | 'state' | 'message'>): FindingPlace =>
  (withLog.includes(state) || hasServiceFailed({ state, message }) || isExit({ message })) &&
  !/failed to run pre stage/i.test(message)
    ? { log: id }
    : { tab: 'services' };

const isExtension = (id: string): boolean => id.startsWith('ext-');

/** Newer Talos versions append the last log lines to an exit event, as a quoted Go string. */
function parseLastLogLine(message: string, wasKilled: boolean): string | null {
  const [, quoted] = / \(last log "(.*)/.exec(message) ?? [];
  const lines = (quoted ?? '')
    .replace(/"\)$/, '')
    .replace(/\\(["\\n])/g, (_, sign: string) => (sign === 'n' ? '\n' : sign))
    .split('\n')
    .filter(Boolean);
  return findKeyErrorLines(lines, { now: 0, hasExited: true, wasKilled })[0] ?? null;
}

/** Returns e.g. "exit code 1", or the reason why the process could not be started. */
function describeExit(message: string): string {
  if (message.startsWith('Runner ')) return 'exit code 0';
  return formatLastEvent({ message }).replace(/ \(last log ".*/, '');
}

/** The last line of a panic is only the bottom of its stack. */
const withoutStack = (line: string | null): string | null => (/\.go:\d+ \+0x/.test(line ?? '') ? null : line);

/** A container that could not be created wrote nothing, so its log is from an earlier run. */
const getLastRunLogs = (name: string, exit: string, wasKilled: boolean): readonly EvidenceLog[] =>
  exit.includes('failed to create task')
    ? []
    : [{ kind: 'service', name, hasExited: true, ...(wasKilled && { wasKilled }) }];

/** Talos already restarts the service every few seconds, so another restart would not help. */
function exitFinding(service: Service, loop: RestartLoop | null): NodeFinding {
  const { id, changedAt } = service;
  const { message } = loop ?? service;
  const exit = describeExit(message);
  const known = reasons.find(({ words }) => words.test(message));
  // Other errors may have a process ID in them, and would look like a new problem each time.
  const code = /^(?:exit (?:code|status) \d+|signal: [a-z]+(?: [a-z]+)?)/.exec(exit)?.[0];
  const wasKilled = /\b(?:137|killed)$/.test(code ?? '');
  const lastLog = withoutStack(parseLastLogLine(message, wasKilled));
  const settings = isExtension(id) ? 'its ExtensionServiceConfig' : 'recent changes to the machine config';
  return {
    name: known?.name ?? (isExtension(id) ? 'extension' : 'service'),
    key: `service:${id}`,
    gravity: 'bad',
    hasFailed: true,
    text: loop ? `${id} is in a restart loop${code ? `: ${code}` : ''}` : `${id} failed: ${exit}`,
    next: known?.next ?? `Talos restarts it automatically. Check its log for why it exits, and ${settings}.`,
    opens: { log: id },
    evidenceLogs: getLastRunLogs(id, exit, wasKilled),
    since: loop?.since ?? changedAt,
    evidence: [
      ...(lastLog === null ? [] : [{ label: 'last line', text: lastLog }]),
      ...(loop && code ? [] : [{ label: 'last event', text: exit }]),
      ...(loop ? [{ label: 'exited', text: `at least ${loop.exits} times` }] : []),
    ],
  };
}

/** The service is down but has not exited. Talos restarts only the kubelet and extensions on request. */
function adviceFor(service: Service, services: readonly Service[]): Pick<NodeFinding, 'next' | 'fix'> {
  const { id, state, message } = service;
  if (state === 'Waiting') return adviceForWait(service, services);
  if (state === 'Stopping') return { next: 'Talos is stopping it. If that takes minutes, check the kernel log.' };
  if (state !== 'Running' && state !== 'Failed') {
    return {
      next: 'Talos is preparing it, which usually means pulling its image. If that takes minutes, check the machined log for the error that Talos keeps retrying.',
    };
  }
  const isFailed = state === 'Failed';
  // The service was unhealthy before this start, so it may be in a loop whose events have not been read.
  if (message.startsWith('Started task')) {
    return {
      next: 'It has not been healthy since it started. Check its log, and its events for earlier exits.',
    };
  }
  if (explainUnsupportedVerb(id, 'restart') === null) {
    const first = isFailed ? 'Fix this error, then' : 'Check its log. If it shows no cause,';
    return {
      next: `${first} restart the service.`,
      fix: { does: 'restart', service: id },
    };
  }
  if (isFailed) {
    return {
      next: 'Fix this error, then reboot the node: Talos does not try again.',
      fix: { does: 'reboot' },
    };
  }
  return id === 'etcd'
    ? {
        next: 'Check its log and the other members: etcd is also unhealthy while it has no quorum.',
      }
    : {
        next: 'Check its log, and whether the node lacks memory or waits for a disk. Only a reboot of the node restarts it.',
        fix: { does: 'reboot' },
      };
}

function downFinding(service: Service, { node, getDetail }: Machine): NodeFinding {
  const { id, state, message, changedAt } = service;
  const known = reasons.find(({ words }) => words.test(message));
  // After a restart, the last event is the start, and a failing health check adds no new event.
  const health = state === 'Running' ? (lastValue(getDetail('serviceHistory', id))?.healthError ?? '') : '';
  return {
    name: known?.name ?? (isExtension(id) ? 'extension' : 'service'),
    key: `service:${id}`,
    gravity: hasServiceFailed(service) ? 'bad' : 'warning',
    // The whole event is in the evidence.
    text: known ? `${id} ${known.text}` : serviceReason(service),
    ...(known ? { next: known.next } : adviceFor(service, lastValue(node.facts.services) ?? [])),
    opens: placeOfService(service),
    since: changedAt,
    evidence: [
      ...(message.includes(health) ? [] : [{ label: 'health check', text: health }]),
      ...(message === '' ? [] : [{ label: 'last event', text: message }]),
    ],
  };
}

function orderlyFinding({ id }: Service, { times, since }: Recurrence): NodeFinding {
  return {
    name: isExtension(id) ? 'extension' : 'service',
    key: `service:${id}`,
    gravity: 'bad',
    hasFailed: true,
    text: `${id} is in a restart loop: Talos keeps stopping and starting it`,
    next: 'Talos restarts a service when its settings change, such as an address, the host name or a certificate. Find what keeps changing in the Talos log, and set it in the machine config.',
    opens: { log: 'controller-runtime' },
    // Reading this log also shows which restarts were requested.
    evidenceLogs: [{ kind: 'service', name: 'machined', about: `service[${id}](Failed)` }],
    since,
    evidence: [{ label: 'restarted', text: `at least ${times.length} times` }],
  };
}

function flappingFindings(service: Service, machine: Machine): readonly NodeFinding[] {
  const { id } = service;
  const flaps = service.state === 'Running' ? findHealthFlapping(service, machine) : null;
  if (!flaps) return [];
  return [
    {
      name: 'service',
      key: `service:${id}`,
      // A few minutes of heavy load can cause the first three failures.
      gravity: flaps.times.length >= 5 && flaps.lastsMs >= 15 * 60_000 ? 'warning' : 'notice',
      text: `${id} is healthy now, but keeps failing its health check`,
      next: `Check its log, and the load on the node's CPU, memory and disk${id === 'etcd' ? ', and the network between the members' : ''}.`,
      opens: { log: id },
      since: flaps.since,
      evidence: [{ label: 'last failure', text: `${flaps.message} (${flaps.times.length} times)` }],
    },
  ];
}

function serviceFindings(service: Service, machine: Machine): readonly NodeFinding[] {
  const loop = findRestartLoop(service, machine);
  if (loop || isExit(service)) return [exitFinding(service, loop)];
  const orderly = findStopStartLoop(service, machine);
  if (orderly) return [orderlyFinding(service, orderly)];
  if (isDown(service)) return [downFinding(service, machine)];
  return flappingFindings(service, machine);
}

export const examineServices = (machine: Machine): DoctorCheck =>
  buildNodeCheck(machine.node, {
    name: 'services',
    command: 'service',
    loaded: machine.node.facts.services,
    findings: (services) => services.flatMap((service) => serviceFindings(service, machine)),
    fine: (services) => `${countServices(services).up} up`,
  });
