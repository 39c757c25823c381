import { lookWithKubectl } from '../../advice/steps.ts';
import { minuteMs, secondMs } from '../../base/duration.ts';
import { getLastList, getLastValue } from '../../base/loaded.ts';
import { withDetails } from '../../base/sentence.ts';
import { isContainerNode, type NodeRecord } from '../../cluster/nodes/node.ts';
import { hasServiceFailed } from '../../cluster/nodes/service-state.ts';
import { identify } from '../../cluster/status/finding-subject.ts';
import { listSymptoms } from '../../cluster/status/health.ts';
import { getMessageSignature } from '../../logs/pattern-key.ts';
import { nameSetting } from '../../talos/setting-advice.ts';
import { type DiagnosedNode, hasJustBooted } from '../diagnosed-node.ts';
import type { FindingDraft, Findings, Remedy } from '../finding.ts';
import { completeFinding } from '../finding.ts';
import { asLongerDetails } from '../finding-facts.ts';
import { findJobCause, type JobCauses } from '../jobs/job-causes.ts';
import { quoteKernelErrorsBefore } from '../kernel/kernel.ts';
import { memoizeByLog } from '../kernel/kernel-log.ts';
import { admitNoCure } from '../remedies/error-cures.ts';
import { isStillTrue } from './still-true.ts';
import { findCurrentStreak, formatTalosMessage, type TalosMessage } from './talos-log.ts';

/** These controllers put a part of the machine config into effect. The others only observe or report. */
const settingsByController: readonly (readonly [controller: RegExp, settings: string])[] = [
  [/^k8s\.Node(?:Apply|Label|Taint|Annotation)/, 'labels, taints and cordons'],
  [/^runtime\.KernelParam(?:Spec|Config)/, 'sysctls'],
  [/^runtime\.KernelModule/, 'kernel modules'],
  [/^runtime\.ExtensionService/, 'extension settings'],
  [/^runtime\.Watchdog/, 'watchdog settings'],
  [/^network\.(?:Route|RoutingRule)(?:Spec|Config)/, 'routes'],
  [/^network\.Address(?:Spec|Config)/, 'addresses'],
  [/^network\.(?:Link|LinkAlias|Ethernet)(?:Spec|Config)/, 'link settings'],
  [/^network\.NfTables/, 'firewall rules'],
  [/^network\.(?:Resolver|HostDNS|DNSResolveCache|Hostname|EtcFile)/, 'name settings'],
  [/^kubespan\.(?:Manager|Identity)/, 'KubeSpan settings'],
  [/^kubeaccess\./, 'settings for Talos API access'],
  [/^files\.CRI/, 'container runtime settings'],
  [/^files\.EtcFile/, 'files in /etc'],
  [/^block\.(?:\w+Config|Mount)Controller/, 'volume settings'],
  [/^hardware\.PCIDriverRebind/, 'PCI driver settings'],
  [/^security\.ImageVerification/, 'image verification rules'],
];

/** What was asked for is there already, or another writer was faster. */
const harmlessErrorPattern = /file exists|the object has been modified/;

const settingCauses: JobCauses = [
  [
    /is not allowed to modify taints/,
    'a worker may not change its own taints',
    `Remove ${nameSetting('nodeTaints')} from the node’s machine config, and set the taints with kubectl taint. For new nodes, use registerWithTaints in ${nameSetting('kubeletConfig')}.`,
  ],
  [
    /is not allowed to modify labels/,
    'a worker may not give itself this label',
    `Remove the label from ${nameSetting('nodeLabels')}, and set it with kubectl label.`,
  ],
  [
    /module not found/,
    'its image lacks a module',
    `Upgrade to an image with the extension that has the module, or remove it from ${nameSetting('kernelModules')}.`,
  ],
  [
    /\/sys\/\S+ no such file/,
    'the kernel has no such parameter',
    `Correct or remove the parameter in ${nameSetting('sysctls')} or ${nameSetting('sysfs')}, or load the module that provides it.`,
  ],
  [
    /error adding route.*network is unreachable/,
    'the gateway is in none of its subnets',
    'Correct the gateway or the prefix length of the address, or add a route to the gateway.',
  ],
];

/** Turns the notice about a controller that keeps failing into a problem if a setting depends on that controller. */
function withFailedSetting(finding: FindingDraft, last: TalosMessage, node: NodeRecord): FindingDraft {
  const controller = last.controller ?? '';
  const settings = settingsByController.find(([pattern]) => pattern.test(controller))?.[1];
  // A container may not change the kernel or the devices of its host.
  const isExpected = harmlessErrorPattern.test(last.error) || (isContainerNode(node) && !controller.startsWith('k8s.'));
  if (!settings || isExpected || last.text !== 'controller failed') return finding;
  const cause = findJobCause(settingCauses, formatTalosMessage(last));
  const { isCauseUnknown: _, ...explained } = finding;
  const cured = cause ? { ...explained, next: cause.next } : finding;
  if (finding.severity !== 'notice') return cured;
  return {
    ...cured,
    severity: 'warning',
    mutedAs: 'notice',
    text: withDetails(`its ${settings} are not all applied`, cause?.reason ?? completeFinding(finding).text),
  };
}

const minRepeatedFailures = 4;
/** Talos waits longer after each failure: up to this long within the first minutes. */
const maxBootErrorAgeMs = minuteMs;
const controllerLogLink = { log: 'controller-runtime' } as const;

/** This detects errors in lines that have no log level. */
export const errorKeywordPattern = /\b(?:error|fail(?:ed|ure)|cannot|unable|invalid|panicked|no suitable)\b/i;

/** Diagnostics, memory kills and volumes are read as resources, and have their own findings. */
const isReportedElsewhere = ({ controller, text }: TalosMessage): boolean =>
  /Diagnostics|OOMController/.test(controller ?? '') || text === 'volume status';

const isControllerError = (message: TalosMessage): boolean =>
  message.controller !== null &&
  !isReportedElsewhere(message) &&
  (message.level ?? 3) >= 3 &&
  (message.error !== '' || errorKeywordPattern.test(message.text));

/** Go includes the URL in an error only if the request got no response. */
const noResponseUrlPattern = /"https:\/\/([^/"]+)\/(?:apis?|version|healthz|readyz)\b/;
/** Clients log these errors while the API server, the kubelet or etcd is down. */
const dependencyDownPattern =
  /:10250|:2379|etcdserver|Authorization error|Unauthorized|no sync for|occurred:\s+timeout$|nodes? "[^"]*" not found|the server (?:is currently|was) unable|an error on the server|^[^"]*deadline exceeded/;

const isApiClientController = ({ controller }: TalosMessage): boolean =>
  /^(?:k8s\.(?!ExtraManifest)|etcd\.|kubeaccess\.|cluster\.Kubernetes|network\.Operator)/.test(controller ?? '');

const isApiAccessError = (message: TalosMessage): boolean =>
  isApiClientController(message) &&
  (noResponseUrlPattern.test(message.error) || dependencyDownPattern.test(message.error));

/** Some requests fail forever on healthy machines, e.g. DHCP on a spare port or one of several time servers. */
const isToleratedError = ({ controller, text }: TalosMessage): boolean =>
  !/^(?:controller failed|campaign failure)$/.test(text) && /^(?:network|time)\./.test(controller ?? '');

/** These controllers prepare etcd, the kubelet and the static pods. */
const isEssentialController = ({ controller }: TalosMessage): boolean =>
  /^(?:k8s\.(?!Node(?:Apply|Label|Taint|Annotation))|etcd\.|secrets\.|cri\.)/.test(controller ?? '');

/** Checks whether the boot or a service is waiting for something that Talos must provide. */
function isNodeWaiting({ facts }: NodeRecord): boolean {
  const services = getLastList(facts.services);
  if (services.some((service) => service.state === 'Waiting' && !hasServiceFailed(service))) return true;
  const isBusy = services.some((service) => service.state === 'Preparing' || hasServiceFailed(service));
  return getLastValue(facts.machineStatus)?.stage === 'booting' && !isBusy;
}

const isWaitingForNetwork = ({ facts }: NodeRecord): boolean =>
  getLastValue(facts.machineStatus)?.unmetConditions.some(({ name }) => name === 'network') === true;

/** An error longer than this is left out of the headline, and only quoted as evidence. */
const maxHeadlineErrorLength = 100;

/** Talos gets only an error number if a module does not load. The driver gives its reason in the kernel log. */
function explainControllerError(last: TalosMessage, diagnosed: DiagnosedNode): Pick<FindingDraft, 'evidence'> & Remedy {
  const quote = formatTalosMessage(last);
  const isInText = quote.length <= maxHeadlineErrorLength;
  const reasons =
    last.controller === 'runtime.KernelModuleSpecController'
      ? quoteKernelErrorsBefore(last.at + secondMs, diagnosed)
      : [];
  return {
    evidence: [{ key: isInText ? 'details' : undefined, label: 'Talos log', text: quote }, ...reasons],
    ...(reasons.length > 0
      ? {
          next: "Check the kernel's reason. If the driver does not support the device, use an image with one that does, or remove the module from the machine config.",
        }
      : admitNoCure()),
  };
}

function buildControllerFinding(
  last: TalosMessage,
  since: number,
  verb: string,
  diagnosed: DiagnosedNode,
): FindingDraft {
  const { node } = diagnosed;
  const quote = formatTalosMessage(last);
  const isShort = quote.length <= maxHeadlineErrorLength;
  // Without its link, address or route, a machine reaches neither its name servers nor its time servers.
  const isLinkController = /^network\.(?:Link|Address|Route)Spec/.test(last.controller ?? '');
  const isAwaited = isNodeWaiting(node) || (isLinkController && isWaitingForNetwork(node));
  const explains = isEssentialController(last) || (isAwaited && !isToleratedError(last));
  return {
    name: isLinkController && explains ? 'link' : 'controller',
    ...identify('controller', last.controller ?? ''),
    variant: getMessageSignature(quote),
    // If a controller that prepares Kubernetes crashes, the node is left with old settings and certificates.
    severity: explains && last.text === 'controller failed' ? 'warning' : 'notice',
    text: isShort
      ? withDetails(`${last.controller} ${verb}`, quote)
      : `${last.controller} ${verb}${verb === 'reports' ? ' an error' : ''}`,
    ...explainControllerError(last, diagnosed),
    ...(!explains && { isAlone: true }),
    opens: controllerLogLink,
    evidenceLogs: [],
    since,
  };
}

/** Controllers fail while the network comes up or the cluster forms, and while they wait for each other. */
const startupErrorPattern =
  /\bdial |\blookup |unreachable|no route|refused|timeout|timed out|deadline|canceled|\bEOF\b|x509|no such (?:device|network)|not (?:ready|found)|\byet\b/i;

/** A node in a boot loop is always young, so one error that has gone on for a minute ends its grace. */
function findBootStreak(errors: readonly TalosMessage[], now: number) {
  const crashes = errors.filter(({ text, error }) => text === 'controller failed' && !startupErrorPattern.test(error));
  const last = crashes.at(-1);
  if (!last || now - last.at > maxBootErrorAgeMs) return null;
  const same = crashes.filter(({ error }) => getMessageSignature(error) === getMessageSignature(last.error));
  return findCurrentStreak(same, now, 2 * minRepeatedFailures, minuteMs);
}

const groupByController = memoizeByLog((messages: readonly TalosMessage[]) =>
  [...Map.groupBy(messages, ({ controller }) => controller).values()].map((all) => ({
    all,
    logErrors: all.filter((message) => isControllerError(message) && !isApiAccessError(message)),
  })),
);

function findFailingControllers(messages: readonly TalosMessage[], diagnosed: DiagnosedNode): Findings {
  const { node, now } = diagnosed;
  const isUnhealthy = listSymptoms(node).length > 0;
  const minDurationMs = (hasJustBooted(diagnosed) ? 3 : isUnhealthy ? 1 : 2) * minuteMs;
  return groupByController(messages).map(({ all, logErrors }) => {
    const streak =
      findCurrentStreak(logErrors, now, minRepeatedFailures, minDurationMs) ??
      (hasJustBooted(diagnosed) ? findBootStreak(logErrors, now) : null);
    if (streak) {
      const shouldReport = !isToleratedError(streak.last) || (isNodeWaiting(node) && !hasJustBooted(diagnosed));
      const finding = buildControllerFinding(streak.last, streak.since, 'keeps failing', diagnosed);
      return shouldReport && withFailedSetting(finding, streak.last, node);
    }
    // Some controllers log once what they are missing, and then wait silently.
    const last = all.findLast(({ level }) => level !== 1);
    const waits = last && logErrors.includes(last) && last.text !== 'controller failed' && isEssentialController(last);
    if (!waits || now - last.at <= 2 * minuteMs || !isStillTrue(last, messages, node)) return null;
    return buildControllerFinding(last, last.at, 'reports', diagnosed);
  });
}

/** Finds failing time servers in the log, because Talos keeps reporting the clock as synchronised once one responded. */
function findTimeServerProblems(messages: readonly TalosMessage[], { getReading, now }: DiagnosedNode): Findings {
  const errors = messages.filter(({ controller, error }) => controller === 'time.SyncController' && error !== '');
  const streak = findCurrentStreak(errors, now, 5, 5 * minuteMs);
  if (!streak || getLastValue(getReading('timeStatus'))?.synced === false) return [];
  return {
    name: 'clock',
    key: 'clock:servers',
    isAlone: true,
    text: 'its time servers have stopped responding',
    next: 'Check that the node can reach its time servers on UDP port 123, or set others. Do that before you reboot it: etcd and the kubelet wait for the time.',
    since: streak.since,
  };
}

/** Shorter outages are not reported, because a restarting API server is back within this time. */
const minApiOutageMs = 4 * minuteMs;

const groupApiErrorsByHost = memoizeByLog((messages: readonly TalosMessage[]) => {
  const failed = messages.filter((message) => isControllerError(message) && isApiAccessError(message));
  return Map.groupBy(failed, ({ error }) => noResponseUrlPattern.exec(error)?.[1] ?? '');
});

/** Returns one finding for all controllers that cannot reach Kubernetes. */
function findApiAccessProblems(messages: readonly TalosMessage[], diagnosed: DiagnosedNode): Findings {
  const lasting = [...groupApiErrorsByHost(messages)].flatMap(([host, all]) => {
    const streak = findCurrentStreak(all, diagnosed.now, minRepeatedFailures, minApiOutageMs);
    return streak ? { ...streak, host } : [];
  });
  // An error about the cluster endpoint is more useful than one about KubePrism, which only forwards requests.
  const best =
    lasting.find(({ host }) => !/^(?:$|127\.|localhost)/.test(host)) ??
    lasting.find(({ host }) => host !== '') ??
    (listSymptoms(diagnosed.node).length === 0 ? lasting[0] : undefined);
  if (!best || hasJustBooted(diagnosed)) return [];
  const { host, last, since } = best;
  const quote = formatTalosMessage(last);
  const reason = /x509: .*/.exec(quote)?.[0] ?? quote.split(': ').at(-1);
  return {
    name: 'api-access',
    severity: host === '' ? 'notice' : 'warning',
    ...(host === ''
      ? {
          text: withDetails("Talos' requests to Kubernetes keep failing", reason),
          ...(/:10250.*tls: internal error/.test(quote)
            ? {
                next: 'The kubelet has no serving certificate. Check that its request is approved.',
                steps: [lookWithKubectl('get', 'csr')],
              }
            : {
                next: 'Check that the kubelet and the API server are up, and that no firewall blocks ports 10250 and 6443.',
              }),
          isAlone: true,
        }
      : {
          text: withDetails(`cannot reach the Kubernetes API at ${host}`, reason),
          topic: { kind: 'endpoint', host },
          next: `Check ${nameSetting('endpoint')} in the machine config, and the DNS name, load balancer or firewall in front of the API servers.`,
        }),
    opens: controllerLogLink,
    evidenceLogs: [],
    since,
    evidence: [asLongerDetails({ label: 'Talos log', text: `${quote} (${last.controller})` })],
  };
}

/** Reports any Talos controller that fails repeatedly. */
export const findControllerProblems = (messages: readonly TalosMessage[], diagnosed: DiagnosedNode): Findings =>
  [findFailingControllers, findTimeServerProblems, findApiAccessProblems].map((find) => find(messages, diagnosed));
