import { isContainerNode, type NodeRecord } from '../node.ts';
import type { NodeFinding } from './finding.ts';
import { findJobCause, type JobCauses } from './job-causes.ts';
import { formatTalosMessage, type TalosMessage } from './talos-log.ts';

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
    'Remove machine.nodeTaints from its machine config, and set the taints with kubectl taint. For new nodes, use registerWithTaints in machine.kubelet.extraConfig.',
  ],
  [
    /is not allowed to modify labels/,
    'a worker may not give itself this label',
    'Remove the label from machine.nodeLabels, and set it with kubectl label.',
  ],
  [
    /module not found/,
    'its image lacks a module',
    'Upgrade to an image with the extension that has the module, or remove it from machine.kernel.modules.',
  ],
  [
    /\/sys\/\S+ no such file/,
    'the kernel has no such parameter',
    'Correct or remove it in machine.sysctls or machine.sysfs, or load the module that provides it.',
  ],
  [
    /error adding route.*network is unreachable/,
    'the gateway is in none of its subnets',
    'Correct the gateway or the prefix length of the address, or add a route to the gateway.',
  ],
];

/** Turns the notice about a controller that keeps failing into a problem if a setting depends on that controller. */
export function withFailedSetting(finding: NodeFinding, last: TalosMessage, node: NodeRecord): NodeFinding {
  const controller = last.controller ?? '';
  const settings = settingsByController.find(([pattern]) => pattern.test(controller))?.[1];
  // A container may not change the kernel or the devices of its host.
  const isExpected = harmlessErrorPattern.test(last.error) || (isContainerNode(node) && !controller.startsWith('k8s.'));
  if (!settings || isExpected || last.text !== 'controller failed') return finding;
  const cause = findJobCause(settingCauses, formatTalosMessage(last));
  if (finding.severity !== 'notice') return cause ? { ...finding, next: cause.next } : finding;
  return {
    ...finding,
    severity: 'warning',
    mutedAs: 'notice',
    text: `its ${settings} are not all applied: ${cause?.reason ?? finding.text}`,
    next: cause?.next ?? finding.next,
  };
}
