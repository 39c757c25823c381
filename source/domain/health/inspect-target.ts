import { toCanonicalHost } from '../base/address.ts';
import { getLastValue } from '../base/loaded.ts';
import { getHostname, type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { getServiceFindingLink } from '../doctor/machine/services.ts';
import type { HealthStep, InspectTarget } from './types.ts';

/** talosctl may refer to a node by its internal address, host name or Kubernetes name. */
function findNodeByName(word: string, nodes: readonly NodeRecord[]): NodeRecord | undefined {
  const host = toCanonicalHost(word);
  return nodes.find((node) => {
    const names = [node.address, getHostname(node) ?? '', ...node.announced.addresses];
    const kubernetes = getLastValue(node.facts.kubernetes)?.name;
    return names.some((name) => toCanonicalHost(name) === host) || (kubernetes !== undefined && kubernetes === word);
  });
}

/** talosctl names nodes at the start of a message, as `node "ADDRESS"`, or in a printed Go list. */
const nodeMentionPatterns: readonly RegExp[] = [
  /^(?:active diagnostics: )?([^\s"]+): /,
  /\bnode ["']([^"']+)["']/,
  /\[([^\]]+)\]/g,
];

function findMentionedNode(sentence: string, nodes: readonly NodeRecord[]): NodeRecord | undefined {
  const words = nodeMentionPatterns.flatMap((pattern) => {
    const matches = pattern.global ? [...sentence.matchAll(pattern)] : [pattern.exec(sentence)];
    return matches.flatMap((match) => match?.[1]?.split(/[\s"]+/) ?? []);
  });
  return words.flatMap((word) => findNodeByName(word, nodes) ?? findStaticPodNode(word, nodes) ?? [])[0];
}

/** For example, "kube-apiserver-lab-1" runs on lab-1. */
function findStaticPodNode(pod: string, nodes: readonly NodeRecord[]): NodeRecord | undefined {
  const component = /^kube-(?:apiserver|controller-manager|scheduler)-/.exec(pod)?.[0];
  return component === undefined ? undefined : findNodeByName(pod.slice(component.length), nodes);
}

/** The message formats come from pkg/cluster/check/service.go in Talos. */
function parseServiceState(sentence: string): { readonly service: string; readonly state: string } | null {
  const wrong = /service "([^"]+)" not in/.exec(sentence);
  if (wrong) {
    // talosctl truncates long messages, so the state may be missing.
    const state = /current state \[([^\]]+)\]/.exec(sentence)?.[1] ?? 'Waiting';
    return { service: wrong[1] ?? '', state };
  }
  const unhealthy = /service is not healthy: (\S+)/.exec(sentence);
  if (unhealthy) return { service: unhealthy[1] ?? '', state: 'Running' };
  const silent = /no events recorded yet for service "([^"]+)"/.exec(sentence);
  return silent ? { service: silent[1] ?? '', state: 'Waiting' } : null;
}

/** Matches the steps that wait for a node's kubelet. */
const kubeletStepPattern = /kubelet|report ready|static pods|control plane components/;

/** Returns what to inspect for a sentence about a step, or null if it points to neither a node nor etcd. */
export function findInspectTarget(step: string, sentence: string, nodes: readonly NodeRecord[]): InspectTarget | null {
  const node = findMentionedNode(sentence, nodes);
  const service = parseServiceState(sentence);
  // Talos has no log under a pod's name, but the kubelet's log shows why the pod does not run.
  if (node && service?.service.startsWith('kube-')) {
    return { kind: 'log', address: node.address, service: 'kubelet' };
  }
  if (node && service) {
    const { service: id, state } = service;
    const kind = 'log' in getServiceFindingLink({ id, state, message: sentence }) ? 'log' : 'service';
    return { kind, address: node.address, service: id };
  }
  const isPod = /^(kube-proxy|coredns) /.test(step);
  // A connection error means that the node is unreachable, which implies nothing about the kubelet.
  const isUnreachable = /rpc error|connection|no route to host|i\/o timeout|deadline exceeded/i.test(sentence);
  if (node && kubeletStepPattern.test(step) && !isPod && !isUnreachable) {
    return { kind: 'log', address: node.address, service: 'kubelet' };
  }
  if (node) return { kind: 'node', address: node.address };
  return step.startsWith('etcd ') ? { kind: 'etcd' } : null;
}

export function splitStepMessage({ message }: HealthStep): readonly string[] {
  return (message ?? '').split('; ').filter((sentence) => sentence !== '');
}

/** Replaces a leading node address with the node's name. */
export function withNodeName(sentence: string, nodes: readonly NodeRecord[]): string {
  const [before, address] = nodeMentionPatterns[0]?.exec(sentence) ?? [];
  const node = address === undefined ? undefined : findNodeByName(address, nodes);
  return node && before ? `${nodeName(node)}: ${sentence.slice(before.length)}` : sentence;
}
