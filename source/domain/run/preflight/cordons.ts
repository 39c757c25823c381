import { getLastValue, mapLoaded } from '../../base/loaded.ts';
import {
  failureThreshold,
  getBootMarker,
  type KubernetesNode,
  type NodeRecord,
  nodeName,
} from '../../cluster/nodes/node.ts';
import { findNodeMemberId, getTalosVersion } from '../../cluster/nodes/node-facts.ts';
import { getDefaultBootVersion } from '../../preflight/next-boot.ts';
import type { PlanInput } from '../../preflight/plan.ts';
import { getNodeSurvey, type PlanSurvey } from '../../preflight/survey.ts';
import type { StateBeforeStep } from '../types.ts';

/** Returns null if the node's version is unknown. `bootId` has just been read, and is null if that failed. */
export function captureStateBefore(input: PlanInput, node: NodeRecord, bootId: string | null): StateBeforeStep | null {
  const version = getTalosVersion(node);
  if (version === null) return null;
  const defaultVersion = getDefaultBootVersion(input.survey, node.address) ?? version;
  const configDigest = getLastValue(getNodeSurvey(input.survey, node.address).configuration)?.digest;
  return {
    version,
    ...(configDigest && { configDigest }),
    ...(defaultVersion !== version && { defaultVersion }),
    bootId,
    bootMarker: getBootMarker(node),
    schematic: getLastValue(node.facts.extensions)?.schematic ?? null,
    cordoned: getCordonState(input, node) ?? null,
    memberId: findNodeMemberId(node, input.etcd),
  };
}

/** Whether the node or Kubernetes reports a cordon. Returns null if it is not registered, undefined if unknown. */
export function getCordonState({ survey }: PlanInput, node: NodeRecord): boolean | null | undefined {
  const { contact, facts } = node;
  const { kubernetes } = survey.cluster;
  const report = kubernetes.status === 'ok' ? kubernetes.value : null;
  const name = getLastValue(facts.kubernetes)?.name ?? nodeName(node);
  const listed = report?.nodes.find((candidate) => candidate.name === name)?.cordoned;
  const isFresh = facts.kubernetes.status === 'ok' && contact.failures < failureThreshold;
  if (!isFresh) return listed;
  const own = facts.kubernetes.value;
  // Talos may fail to see a Node that Kubernetes has.
  return own === null ? (listed ?? null) : own.cordoned || listed === true;
}

/**
 * Hides the cordons left by an interrupted talos-tui run, so that those nodes are drained as usual and uncordoned
 * afterwards. `ownCordons` is reduced to the cordons that still exist.
 */
export function withoutOwnCordons(input: PlanInput): PlanInput {
  const { ownCordons } = input.survey;
  if (ownCordons.length === 0) return input;
  const left = input.nodes.filter((node) => ownCordons.includes(node.address) && getCordonState(input, node) === true);
  const kubernetes = left.reduce((report, node) => uncordonInReport(report, node), input.survey.cluster.kubernetes);
  return {
    ...input,
    nodes: input.nodes.map((node) => (left.includes(node) ? withoutCordon(node) : node)),
    survey: {
      ...input.survey,
      ownCordons: left.map(({ address }) => address),
      cluster: { ...input.survey.cluster, kubernetes },
    },
  };
}

export function uncordonInReport(
  kubernetes: PlanSurvey['cluster']['kubernetes'],
  record: NodeRecord,
): PlanSurvey['cluster']['kubernetes'] {
  const name = getLastValue(record.facts.kubernetes)?.name ?? nodeName(record);
  return mapLoaded(kubernetes, (report) => ({
    ...report,
    nodes: report.nodes.map((node) => (node.name === name ? { ...node, cordoned: false } : node)),
  }));
}

export function withoutCordon(record: NodeRecord): NodeRecord {
  const strip = (node: KubernetesNode | null) => node && { ...node, cordoned: false };
  return { ...record, facts: { ...record.facts, kubernetes: mapLoaded(record.facts.kubernetes, strip) } };
}
