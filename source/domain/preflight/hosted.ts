import { formatNameList } from '../base/count-text.ts';
import { getLastValue, type Loaded } from '../base/loaded.ts';
import type { HostedWorkload } from '../cluster/nodes/hosted.ts';
import { type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { getTalosVersion } from '../cluster/nodes/node-facts.ts';
import { hasFeature } from '../talos/talos-features.ts';
import { isBeingRead } from './answers.ts';
import { isFactConfigured } from './configured-facts.ts';
import { warnAbout } from './finding.ts';
import { type Finding, getNodeSurvey, type PlanSurvey } from './survey.ts';

export const nameHostedWorkload = ({ kind, name }: HostedWorkload): string => `${kind} ${name}`;

/** Talos does not start these containers again. */
const endedStates = ['succeeded', 'failed'];

const getFreshValue = <T>(loaded: Loaded<T>): T | undefined => (loaded.status === 'ok' ? loaded.value : undefined);

/** Lists what stops with the node. Where Talos does not report a state, the configuration decides. */
export function listHostedWorkloads(survey: PlanSurvey, address: string): readonly HostedWorkload[] {
  const { configuration, hostedContainers, hostedMachines } = getNodeSurvey(survey, address);
  const { containers = [], machines = [] } = getLastValue(configuration) ?? {};
  const isConfigKnown = getLastValue(configuration) !== null;
  const machineStates = getFreshValue(hostedMachines) ?? [];
  const containerStates = getFreshValue(hostedContainers) ?? [];
  const allMachines = isConfigKnown ? machines : machineStates.map(({ name }) => ({ name, startsAtBoot: true }));
  const allContainers = isConfigKnown ? containers : containerStates.map(({ name }) => name);
  const runningMachines = allMachines.filter(({ name, startsAtBoot }) => {
    const power = machineStates.find((state) => state.name === name)?.power;
    return power === 'running' || (power !== 'stopped' && startsAtBoot);
  });
  const runningContainers = allContainers.filter(
    (name) => !containerStates.some((status) => status.name === name && endedStates.includes(status.state)),
  );
  return [
    ...runningMachines.map(
      ({ name, startsAtBoot }) => ({ kind: 'virtual machine', name, returns: startsAtBoot }) as const,
    ),
    ...runningContainers.map((name) => ({ kind: 'container', name, returns: true }) as const),
  ];
}

export function isReadingHosted(survey: PlanSurvey, record: NodeRecord): boolean {
  if (hasFeature('hostedContainers', getTalosVersion(record)) !== true) return false;
  const read = getNodeSurvey(survey, record.address);
  const facts = (['hostedContainers', 'hostedMachines'] as const).filter((fact) =>
    isFactConfigured(fact, survey, record),
  );
  return [read.configuration, ...facts.map((fact) => read[fact])].some((loaded) => isBeingRead(record, loaded));
}

function warnOfMemoryVolumes(survey: PlanSurvey, record: NodeRecord): readonly Finding[] {
  const { memoryVolumes = [] } = getLastValue(getNodeSurvey(survey, record.address).configuration) ?? {};
  if (memoryVolumes.length === 0) return [];
  const reason = `${nodeName(record)} loses the files in its tmpfs volumes: ${formatNameList(memoryVolumes)}`;
  return warnAbout(
    record.address,
    memoryVolumes.map((name) => `tmpfs/${name}`),
    reason,
    null,
  );
}

/** A run shows a warning before each node, also to a user who confirms many workers at once. */
export const warnOfLossesBesidePods = (survey: PlanSurvey, record: NodeRecord): readonly Finding[] => [
  ...warnOfHostedWorkloads(survey, record),
  ...warnOfMemoryVolumes(survey, record),
];

function warnOfHostedWorkloads(survey: PlanSurvey, record: NodeRecord): readonly Finding[] {
  const { address } = record;
  const hosted = listHostedWorkloads(survey, address);
  if (hosted.length === 0 || isReadingHosted(survey, record)) return [];
  const sentences = [
    `no drain moves what Talos runs on ${nodeName(record)}: ${formatNameList(hosted.map(nameHostedWorkload))}`,
  ];
  const byHand = hosted.filter(({ returns }) => !returns).map(({ name }) => name);
  if (byHand.length > 0) sentences.push(`started by hand, so off after the boot: ${formatNameList(byHand)}`);
  const hasMachine = hosted.some(({ kind }) => kind === 'virtual machine');
  // TeardownVirtualMachineLifecycle in Talos' sequencer.
  const remedy = hasMachine ? 'shut slow guests down first: Talos cuts their power after 9.5 minutes at most' : null;
  const topics = hosted.map(({ kind, name }) => `hosted/${kind}/${name}`);
  return warnAbout(address, topics, sentences.join('; '), remedy);
}
