import { toCanonicalHost } from '../address.ts';
import { placeOfService } from '../doctor/services.ts';
import { lastValue } from '../loaded.ts';
import { getHostname, type NodeRecord, nodeName } from '../node.ts';
import type { HealthStep, InspectTarget } from './types.ts';

/** talosctl may refer to a node by its internal address, host name or Kubernetes name. */
function nodeCalled(word: string, nodes: readonly NodeRecord[]): NodeRecord | undefined {
  const host = toCanonicalHost(word);
  return nodes.find((node) => {
    const names = [node.address, getHostname(node) ?? '', ...node.announced.addresses];
    const kubernetes = lastValue(node.facts.kubernetes)?.name;
    return names.some((name) => toCanonicalHost(name) === host) || (kubernetes !== undefined && kubernetes === word);
  });
}

/** talosctl names nodes at the start of a message, as `node "ADDRESS"`, or in a printed Go list. */
const places: readonly RegExp[] = [/^(?:active diagnostics: )?([^\s"]+): /, /\bnode ["']([^"']+)["']/, /\[([^\]]+)\]/g];

function nodeIn(part: string, nodes: readonly NodeRecord[]): NodeRecord | undefined {
  const words = places.flatMap((place) => {
    const matches = place.global ? [...part.matchAll(place)] : [place.exec(part)];
    return matches.flatMap((match) => match?.[1]?.split(/[\s"]+/) ?? []);
  });
  return words.flatMap((word) => nodeCalled(word, nodes) ?? nodeOfStaticPod(word, nodes) ?? [])[0];
}

/** For example, "kube-apiserver-lab-1" runs on lab-1. */
function nodeOfStaticPod(pod: string, nodes: readonly NodeRecord[]): NodeRecord | undefined {
  const component = /^kube-(?:apiserver|controller-manager|scheduler)-/.exec(pod)?.[0];
  return component === undefined ? undefined : nodeCalled(pod.slice(component.length), nodes);
}

/** The message formats come from pkg/cluster/check/service.go in Talos. */
function serviceIn(part: string): { readonly service: string; readonly state: string } | null {
  const wrong = /service "([^"]+)" not in/.exec(part);
  if (wrong) {
    // talosctl truncates long messages, so the state may be missing.
    const state = /current state \[([^\]]+)\]/.exec(part)?.[1] ?? 'Waiting';
    return { service: wrong[1] ?? '', state };
  }
  const sick = /service is not healthy: (\S+)/.exec(part);
  if (sick) return { service: sick[1] ?? '', state: 'Running' };
  const silent = /no events recorded yet for service "([^"]+)"/.exec(part);
  return silent ? { service: silent[1] ?? '', state: 'Waiting' } : null;
}

/** Matches the steps that wait for a node's kubelet. */
const ofKubelet = /kubelet|report ready|static pods|control plane components/;

/** Returns what to inspect for a sentence about a step, or null if it points to neither a node nor etcd. */
export function findInspectTarget(step: string, part: string, nodes: readonly NodeRecord[]): InspectTarget | null {
  const node = nodeIn(part, nodes);
  const service = serviceIn(part);
  // Talos has no log under a pod's name, but the kubelet's log shows why the pod does not run.
  if (node && service?.service.startsWith('kube-')) {
    return { kind: 'log', address: node.address, service: 'kubelet' };
  }
  if (node && service) {
    const { service: id, state } = service;
    const kind = 'log' in placeOfService({ id, state, message: part }) ? 'log' : 'service';
    return { kind, address: node.address, service: id };
  }
  const isPod = /^(kube-proxy|coredns) /.test(step);
  // A connection error means that the node is unreachable, which implies nothing about the kubelet.
  const isAway = /rpc error|connection|no route to host|i\/o timeout|deadline exceeded/i.test(part);
  if (node && ofKubelet.test(step) && !isPod && !isAway) {
    return { kind: 'log', address: node.address, service: 'kubelet' };
  }
  if (node) return { kind: 'node', address: node.address };
  return step.startsWith('etcd ') ? { kind: 'etcd' } : null;
}

export function splitStepMessage({ message }: HealthStep): readonly string[] {
  return (message ?? '').split('; ').filter((part) => part !== '');
}

/** Replaces a leading node address with the node's name. */
export function withName(part: string, nodes: readonly NodeRecord[]): string {
  const [before, address] = places[0]?.exec(part) ?? [];
  const node = address === undefined ? undefined : nodeCalled(address, nodes);
  return node && before ? `${nodeName(node)}: ${part.slice(before.length)}` : part;
}
