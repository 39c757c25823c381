import { getLastValue } from '../../base/loaded.ts';
import type { Sentence } from '../../base/sentence.ts';
import { withDetails } from '../../base/sentence.ts';
import { getApiServerProblem } from '../../cluster/nodes/api-server.ts';
import { componentNames } from '../../cluster/nodes/control-plane-components.ts';
import { type IdleComponent, isUnresponsive, type NodeRecord } from '../../cluster/nodes/node.ts';
import { isControlPlane } from '../../cluster/nodes/node-facts.ts';
import { identify } from '../../cluster/status/finding-subject.ts';
import { nameSetting } from '../../talos/setting-advice.ts';
import { settingByComponent } from '../../talos/setting-places.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import { buildCheckIfFound, type DoctorCheck, type FindingDraft, type Findings, type Remedy } from '../finding.ts';
import { admitNoCause } from '../remedies/error-cures.ts';

type ComponentName = IdleComponent['name'];

const lossByComponent: Readonly<Record<ComponentName, Sentence>> = {
  'kube-scheduler': withDetails('the cluster has no scheduler', 'no new pod gets a node'),
  'kube-controller-manager': withDetails('the cluster has no controller manager', 'no pod is created or replaced'),
};

export const noSchedulerKey = 'no-component:kube-scheduler';

/** A machine that is starting, or whose API server fails, has a finding that says more. */
function getIdleState(node: NodeRecord, name: ComponentName): IdleComponent['state'] | undefined {
  const isUp = !isUnresponsive(node) && getLastValue(node.facts.machineStatus)?.stage === 'running';
  return isUp && !getApiServerProblem(node)
    ? node.idleComponents?.find((component) => component.name === name)?.state
    : undefined;
}

function getRemedy(name: ComponentName): Remedy {
  return admitNoCause(`Check ${nameSetting(settingByComponent[name])} in the machine config.`);
}

const buildMissingFinding = ({ address }: NodeRecord, name: ComponentName): FindingDraft => ({
  name: 'static-pods',
  ...identify('static pod', name),
  node: address,
  text: `${name} is missing`,
  ...getRemedy(name),
  isAlone: true,
  // The API server runs, so everything below the static pods works.
  causedBy: [],
  causeKey: 'controller:k8s.ControlPlaneStaticPodController',
  evidenceLogs: [{ kind: 'service', name: 'kubelet', about: name }],
});

function findMissing(name: ComponentName, controlPlanes: readonly NodeRecord[], isComplete: boolean): Findings {
  const states = controlPlanes.map((node) => getIdleState(node, name));
  const isLost = isComplete && !states.includes(undefined) && states.some((state) => state !== 'disabled');
  return [
    controlPlanes.map((node, at) => states[at] === 'missing' && buildMissingFinding(node, name)),
    isLost && {
      name: 'no-component',
      key: `no-component:${name}`,
      severity: 'bad',
      text: lossByComponent[name],
      ...getRemedy(name),
      concerns: controlPlanes.map(({ address }) => address),
      causeKey: `static-pod:${name}`,
    },
  ];
}

/** Reports a scheduler or controller manager that a control plane lacks, or that runs on none. */
export function checkMissingComponents(nodes: readonly DiagnosedNode[]): readonly DoctorCheck[] {
  const controlPlanes = nodes.map(({ node }) => node).filter(isControlPlane);
  // With `--nodes`, there may be control planes that are not in the list.
  const isComplete = controlPlanes.length >= (nodes[0]?.etcd.memberCount ?? Number.POSITIVE_INFINITY);
  const found = componentNames.map((name) => findMissing(name, controlPlanes, isComplete));
  return buildCheckIfFound('scheduler and controller manager', 'containers -k', found);
}
