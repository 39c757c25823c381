import type { ReadingName } from '../base/freshness.ts';
import { hashText } from '../base/hash.ts';
import { getLastList, getLastValue, getLoadError, type Loaded } from '../base/loaded.ts';
import type { Mute } from '../base/mutes.ts';
import { isContainerNode } from '../cluster/nodes/node.ts';
import { findingRulesByName, hasTrait, isProblemFinding } from '../cluster/status/finding-kinds.ts';
import { formatLastEvent, formatServiceState, isServiceDown } from '../cluster/status/health.ts';
import { getBootTime } from '../cluster/status/transitions.ts';
import { runAllNodeChecks } from '../doctor/checks.ts';
import type { DiagnosedNode } from '../doctor/diagnosed-node.ts';
import { type DoctorFinding, getFindingLink, hasTopic, isFindingMuted, toLocalClock } from '../doctor/finding.ts';
import { formatWithQuote } from '../doctor/finding-facts.ts';
import { parseKernelMessages } from '../doctor/kernel/kernel-log.ts';
import { levelNames } from '../logs/level.ts';
import { getPatternKey } from '../logs/pattern-key.ts';
import type { StaticPod } from '../tabs/containers.ts';
import type { ApiServerState } from '../upgrade-k8s/serving.ts';
import { listDiskItems, listLinkItems } from './hardware.ts';
import { listHostedItems } from './hosted-items.ts';
import type { CurrentInventory, NodeBaseline, NodeItem, WorkloadPod, WorkloadReading } from './types.ts';

export interface InventorySources {
  readonly diagnosed: DiagnosedNode;
  readonly kubernetesName: string | null;
  readonly kubernetes: WorkloadReading | null;
  /** The DaemonSet pods on this node, by the NAMESPACE/NAME of their DaemonSet. */
  readonly daemons: readonly (readonly [string, WorkloadPod])[];
  /** Null if it was not asked. */
  readonly server: ApiServerState | null;
  /** The loaded kernel modules, and those that the machine configuration names. */
  readonly modules: Loaded<readonly string[]>;
  readonly configuredModules: readonly string[];
  /** The virtual machines that a boot does not start. */
  readonly idleMachines?: readonly string[];
  readonly muted: readonly string[];
  readonly mutes?: readonly Mute[] | undefined;
}

/** Directories and overlays are left out, because each Talos has other ones. */
const listVolumes = ({ getReading }: DiagnosedNode): readonly NodeItem[] =>
  getLastList(getReading('volumes'))
    .filter(({ type }) => type === null || type === 'partition' || type === 'disk')
    .map(({ name, phase, error }) => ({
      kind: 'volume',
      id: name,
      ...(phase !== 'ready' && { problem: error ?? phase }),
    }));

/** Talos' own services must be healthy after every step anyway. */
const listServices = ({ node }: DiagnosedNode): readonly NodeItem[] =>
  getLastList(node.facts.services)
    .filter(({ id }) => id.startsWith('ext-'))
    .map((service) => ({
      kind: 'service',
      id: service.id,
      ...(isServiceDown(service) && { problem: `${formatServiceState(service)}: ${formatLastEvent(service)}` }),
      isFinal: service.state === 'Failed',
      stage: service.state,
    }));

function toStaticPodItem({ id, isReady, phase, waiting, lastExit }: StaticPod, node: string | null): NodeItem {
  const exit = lastExit?.code ? `exit code ${lastExit.code}` : null;
  return {
    kind: 'static pod',
    // The kubelet appends the node's name.
    id: node !== null && id.endsWith(`-${node}`) ? id.slice(0, -node.length - 1) : id,
    name: id,
    ...(!isReady && phase !== 'Succeeded' && { problem: waiting ?? exit ?? 'starting' }),
  };
}

/** The API server's pod counts as ready whenever its process exists. */
function toServerItem(server: ApiServerState): NodeItem {
  return { kind: 'API server', id: 'kube-apiserver', ...(server.kind === 'down' && { problem: server.reason }) };
}

function toDaemonItem([id, { name, problem, stage, isPulling }]: readonly [string, WorkloadPod]): NodeItem {
  return {
    kind: 'DaemonSet pod',
    id,
    name,
    stage,
    ...(isPulling && { isPulling }),
    ...(problem !== null && { problem }),
  };
}

/** Journals have these names for the readings whose findings are compared. */
const storedSourceNames: Partial<Record<ReadingName, string>> = {
  kernelLog: 'dmesg',
  volumes: 'get volumestatus',
  links: 'get links',
  diskHealth: 'get smartstatuses',
};

const runChecks = (diagnosed: DiagnosedNode) =>
  runAllNodeChecks(diagnosed, [diagnosed.node], []).flatMap((check) => {
    const storedName = check.source && storedSourceNames[check.source.reading];
    return storedName ? { ...check, storedName } : [];
  });

const getFindingId = ({ key, variant = '' }: DoctorFinding): string => `${key} ${variant}`.trim();

const stopsRun = ({ name }: DoctorFinding): boolean => findingRulesByName[name].afterStep === 'stop';

/** Keeps the journal small, and the kernel's text out of it. */
export const getKernelDigest = (text: string): string => hashText(getPatternKey(text)).toString(36);

const maxKernelPatterns = 300;

function toFindingItem(finding: DoctorFinding, bootEnd: number | null | undefined): NodeItem {
  const { name, text, since } = finding;
  const isFinal = 'log' in getFindingLink(finding);
  const problem = isFinal ? formatWithQuote(finding) : text;
  const isInBoot = since != null && bootEnd != null && since <= bootEnd;
  const isBootError = hasTrait(name, 'logged once') && !hasTopic(finding, 'oops') && isInBoot;
  return { kind: 'finding', id: getFindingId(finding), name: text, problem, isFinal, isBootError };
}

function readKernelAndFindings({ diagnosed, muted, mutes }: InventorySources) {
  const messages = isContainerNode(diagnosed.node)
    ? []
    : parseKernelMessages(getLastList(diagnosed.getReading('kernelLog')));
  const bootEnd = toLocalClock(diagnosed.node, messages.findLast(({ isDuringBoot }) => isDuringBoot)?.at);
  const checks = runChecks(diagnosed);
  const findings = checks.flatMap(({ storedName, findings: all }) =>
    all
      .filter((finding) => stopsRun(finding) && (isProblemFinding(finding) || hasTopic(finding, 'unconfirmed log')))
      .map((finding) => ({
        ...toFindingItem(finding, bootEnd),
        source: storedName,
        isMuted: isFindingMuted(finding, muted, mutes),
      })),
  );
  const warnings = messages.filter(({ level }) => level >= levelNames.indexOf('warning'));
  return {
    findings,
    sources: [...new Set(checks.filter(({ state }) => state === 'read').map(({ storedName }) => storedName))],
    kernelMessages: new Map(
      [...new Map(warnings.map(({ text }) => [getKernelDigest(text), text]))].slice(0, maxKernelPatterns),
    ),
    hasBootLog: bootEnd != null,
  };
}

function listUnread(readings: Readonly<Record<string, Loaded<unknown>>>): CurrentInventory['unread'] {
  const unread = Object.entries(readings).filter(([, { status }]) => status !== 'ok');
  return Object.fromEntries(
    unread.map(([name, loaded]) => {
      const error = getLoadError(loaded);
      // After a rollback, Talos may be too old for a resource.
      return [name, error === null || error.kind === 'unimplemented' ? null : error.message];
    }),
  );
}

/** The kernel lists a module with underscores, however it was named. */
const toModuleId = (name: string): string => name.replaceAll('-', '_');

export function buildInventory(sources: InventorySources): CurrentInventory {
  const { diagnosed, kubernetesName, kubernetes, daemons, server, modules, configuredModules } = sources;
  const { node, getReading } = diagnosed;
  const object = kubernetes?.nodes.get(kubernetesName ?? '');
  const { findings, ...kernel } = readKernelAndFindings(sources);
  const loaded = getLastList(modules).map(toModuleId);
  // A container sees the hardware of its host.
  const hardware = isContainerNode(node) ? [] : [...listDiskItems(diagnosed), ...listLinkItems(diagnosed)];
  return {
    ...kernel,
    kubernetesName,
    kernel: object?.kernel ?? null,
    extensions: getLastValue(node.facts.extensions)?.list.map(({ name }) => name) ?? null,
    wantedLinks: getLastValue(getReading('wantedLinks'))?.map(({ name }) => name),
    items: [
      ...hardware,
      ...listVolumes(diagnosed),
      ...configuredModules
        .map(toModuleId)
        .filter((id) => loaded.includes(id))
        .map((id) => ({ kind: 'module', id }) as const),
      ...Object.entries(object?.devices ?? {}).map(([id, amount]) => ({ kind: 'device', id, amount }) as const),
      ...listServices(diagnosed),
      ...listHostedItems(diagnosed, sources.idleMachines ?? []),
      ...getLastList(getReading('staticPods')).map((pod) => toStaticPodItem(pod, kubernetesName)),
      ...(server ? [toServerItem(server)] : []),
      // During a rollout a node may have two pods of a DaemonSet, and the ready one counts.
      ...[...new Map(daemons.toSorted(([, a], [, b]) => Number(a.problem === null) - Number(b.problem === null)))].map(
        toDaemonItem,
      ),
      ...findings,
    ],
    unread: {
      ...listUnread({
        disk: getReading('disks'),
        volume: getReading('volumes'),
        link: getReading('links'),
        module: modules,
        service: node.facts.services,
        'static pod': getReading('staticPods'),
        container: getReading('hostedContainers'),
        'virtual machine': getReading('hostedMachines'),
        dmesg: getReading('kernelLog'),
        'get smartstatuses': getReading('diskHealth'),
      }),
      ...(!server && { 'API server': null }),
      // An unreadable Kubernetes is one difference for the whole cluster.
      ...(!kubernetes && { device: null, 'DaemonSet pod': null }),
    },
  };
}

export function buildNodeBaseline(sources: InventorySources): NodeBaseline {
  const { items, kernelMessages, hasBootLog, unread: _unread, wantedLinks: _links, ...about } = buildInventory(sources);
  const { diagnosed, daemons } = sources;
  // Checking as of the boot also finds old log entries, which the next boot will probably repeat.
  const findings = [diagnosed, { ...diagnosed, now: getBootTime(diagnosed.node) ?? diagnosed.now }]
    .flatMap(runChecks)
    .flatMap((check) => check.findings.filter(stopsRun).map(getFindingId));
  const unstable = daemons.filter(([, pod]) => pod.isUnstable).map(([id]) => id);
  return {
    ...about,
    kernelPatterns: hasBootLog ? [...kernelMessages.keys()] : null,
    items: [
      ...items
        .filter(({ kind, isTransient }) => kind !== 'finding' && !isTransient)
        .map(({ isFinal: _isFinal, stage: _stage, isPulling: _isPulling, ...item }) =>
          item.kind === 'DaemonSet pod' && unstable.includes(item.id) ? { ...item, problem: 'keeps crashing' } : item,
        ),
      ...[...new Set(findings)].map((id) => ({ kind: 'finding', id, problem: '' }) as const),
    ],
  };
}
