import * as z from 'zod';
import { parseTimestamp } from '../../domain/age.ts';
import type {
  KubeSpanPeer,
  MemoryAction,
  NameServer,
  ServiceHistory,
  SharedAddress,
  WantedLink,
} from '../../domain/doctor/patient.ts';
import { sanitizeMessage } from '../../text/sanitize.ts';
import { readBootedEntry } from '../parse/boot-entries.ts';
import { messageText, type ResourceReader, text } from '../parse/resources.ts';
import { readServiceEvents } from '../parse/services.ts';
import { type Parser, sortByNode } from '../parsers.ts';
import { proxied, resource } from '../reading.ts';
import { defaultVersionReader } from '../survey-client.ts';
import { readPart } from './part.ts';

/*
 * Only the doctor reads these resources. Their fields come from Talos's pkg/machinery/resources:
 * kubespan/peer_status.go, runtime/oom_action.go and network/{dns_upstream,link_spec,operator_spec}.go.
 */

const peer = z.object({ label: text, state: text, lastHandshakeTime: z.string().nullish() });

export const readKubeSpanPeers: ResourceReader<readonly KubeSpanPeer[]> = (resources) =>
  resources.map(({ spec }) => {
    const { label, state, lastHandshakeTime } = peer.parse(spec);
    return { name: label, state, handshakeAt: parseTimestamp(lastHandshakeTime) };
  });

const memoryAction = z.object({ processes: z.array(messageText).nullish() });

export const readMemoryActions: ResourceReader<readonly MemoryAction[]> = (resources) =>
  resources.map(({ metadata, spec }) => ({
    at: parseTimestamp(metadata.created),
    processes: memoryAction.parse(spec).processes ?? [],
  }));

const upstream = z.object({ healthy: z.union([z.boolean(), z.string()]), addr: text });

export const readNameServers: ResourceReader<readonly NameServer[]> = (resources) =>
  resources.map(({ metadata, spec }) => {
    const { healthy, addr } = upstream.parse(spec);
    return { address: addr, isHealthy: String(healthy) === 'true', changedAt: parseTimestamp(metadata.updated) };
  });

const linkSpec = z.object({ name: text, logical: z.boolean().nullish(), layer: text.nullish() });

export const readWantedLinks: ResourceReader<readonly WantedLink[]> = (resources) =>
  resources.map(({ spec }) => {
    const { name, logical, layer } = linkSpec.parse(spec);
    return { name, isPhysical: logical !== true, layer: layer ?? '' };
  });

const operator = z.object({
  operator: text,
  linkName: text.nullish(),
  vip: z.object({ ip: text.nullish() }).nullish(),
});

export const readSharedAddresses: ResourceReader<readonly SharedAddress[]> = (resources) =>
  resources
    .map(({ spec }) => operator.parse(spec))
    .flatMap(({ operator: kind, linkName, vip }) =>
      kind === 'vip' && vip?.ip ? [{ address: vip.ip, link: linkName ?? '' }] : [],
    );

const prism = z.object({ endpoints: z.array(z.object({ host: text, port: z.number() })).nullish() });

/**
 * This avoids reading the machine config, which has secrets. Talos lists the cluster endpoint first for KubePrism, even
 * if KubePrism is off (k8s/kubeprism_endpoints.go).
 */
const readClusterEndpoint: ResourceReader<string | null> = (resources) => {
  const [first] = resources.flatMap(({ spec }) => prism.parse(spec).endpoints ?? []);
  return first ? `${first.host.includes(':') ? `[${first.host}]` : first.host}:${first.port}` : null;
};

/** Groups log lines of the form "192.168.1.101: LINE" by node. */
export const parseLogLines: Parser<readonly string[]> = (stdout, requested, answered) => {
  const entries = stdout.split('\n').flatMap((line) => {
    const [, node, message] = /^(\S+): (.*)$/.exec(line) ?? [];
    return message === undefined ? [] : [{ node, value: sanitizeMessage(message) }];
  });
  const { byNode, unnamed, garbage } = sortByNode(entries, requested);
  const isNoLog = entries.length === 0 && stdout.trim() !== '';
  const values = new Map(isNoLog ? [] : requested.filter(answered).map((node) => [node, byNode.get(node) ?? []]));
  return { values, unreadable: new Map(), unnamed, garbage: garbage || isNoLog };
};

/** Parses when each configuration last changed, by the node's clock. Each date is on the line below its node. */
export const parseConfigurationDates: Parser<number | null> = (stdout, requested) => {
  const entries = [...stdout.matchAll(/^(\S+)\n"?([^"\n]+)"?$/gm)].map(([, node, at]) => ({
    node,
    value: parseTimestamp(at),
  }));
  const { byNode, unnamed, garbage } = sortByNode(entries, requested);
  const values = new Map([...byNode].map(([node, [at = null]]) => [node, at]));
  return { values, unreadable: new Map(), unnamed, garbage };
};

/** Parses `talosctl service ID`, which prints one block for each node that has the service. */
const parseServiceHistories: Parser<ServiceHistory> = (stdout, requested, _, now) => {
  const blocks = stdout.split(/^(?=NODE )/m).filter((block) => block.trim() !== '');
  const entries = blocks.map((block) => {
    const [, node] = /^NODE +(\S+)\nID /.exec(block) ?? [];
    const [, health = ''] = /^LAST HEALTH MESSAGE +(.*)/m.exec(block) ?? [];
    const value = { healthError: sanitizeMessage(health), events: readServiceEvents(block, now) };
    return node === undefined ? null : { node, value };
  });
  const { byNode, unnamed, garbage } = sortByNode(entries, requested);
  const values = new Map([...byNode].flatMap(([node, all]) => all.map((one) => [node, one] as const)));
  return { values, unreadable: new Map(), unnamed, garbage };
};

/** Only the date is printed, because the configuration has secrets. */
const configurationDate = ['get', 'machineconfig', 'v1alpha1', '-o', 'jsonpath={.node}{.metadata.updated}'];

const createLogPart = (service: string, lines: number) =>
  readPart(proxied(['logs', service, '--tail', String(lines)], parseLogLines));

/** This many lines are enough to reach the error above a stack trace or a usage text. */
const evidenceTailFlags = ['--tail', '300'];

export const doctorParts = {
  kubeSpanPeers: readPart(resource('kubespanpeerstatuses', readKubeSpanPeers, 'null-when-none')),
  memoryActions: readPart(resource('oomactions', readMemoryActions, 'null-when-none'), { since: '1.12' }),
  nameServers: readPart(resource('dnsupstreams', readNameServers, 'null-when-none'), { since: '1.7' }),
  wantedLinks: readPart(resource('linkspecs', readWantedLinks, 'null-when-none')),
  sharedAddresses: readPart(resource('operatorspecs', readSharedAddresses, 'null-when-none')),
  clusterEndpoint: readPart(resource('kubeprismendpoints', readClusterEndpoint, 'null-when-none')),
  bootedEntry: readPart(resource('bootedentry', readBootedEntry, 'null-when-none'), { since: '1.11' }),
  defaultVersion: readPart(defaultVersionReader),
  configurationAt: readPart({
    command: configurationDate,
    fan: 'sequential',
    parse: parseConfigurationDates,
  }),
  etcdLog: createLogPart('etcd', 200),
  kubeletLog: createLogPart('kubelet', 50),
  /** These two parts take a service ID. */
  serviceLog: readPart(([id = '']) => proxied(['logs', id, ...evidenceTailFlags], parseLogLines)),
  serviceHistory: readPart(([id = '']) => proxied(['service', id], parseServiceHistories)),
  /** These two parts take the ID of a Kubernetes container. */
  containerLog: readPart(([id = '']) => proxied(['logs', '-k', id, ...evidenceTailFlags], parseLogLines)),
  containerLogEnd: readPart(([id = '']) => proxied(['logs', '-k', id, '--tail', '1'], parseLogLines)),
  /** This reads the whole log since the last boot, because talosctl cannot print just its tail and exit. */
  kernelLog: readPart(proxied(['dmesg'], parseLogLines)),
} as const;
