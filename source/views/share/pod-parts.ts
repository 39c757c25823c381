import { listProblemApps } from '../../domain/apps/summary.ts';
import { limitLines } from '../../domain/base/count-text.ts';
import { getWorkloadName, isFindingAbout } from '../../domain/doctor/pods/system-pods.ts';
import type { ExtraPart } from '../../domain/share/markdown.ts';
import type { PodSpecFacts } from '../../domain/share/pods.ts';
import { listGroupFindings, type SharedPodSpec } from '../../state/doctor/share-reads.ts';
import type { SharedReportInput } from './problem-lines.ts';

const maxMounts = 15;

function listEntries(label: string, entries: Readonly<Record<string, string>>): readonly string[] {
  const pairs = Object.entries(entries).map(([name, value]) => `${name}=${value}`);
  return pairs.length === 0 ? [] : [`${label}: ${pairs.join(', ')}`];
}

const describeSpec = ({ nodeSelector, isOnHostNetwork, runtimeClass, containers }: PodSpecFacts): readonly string[] => [
  ...listEntries('node selector', nodeSelector),
  ...(isOnHostNetwork ? ['in the host network'] : []),
  ...(runtimeClass ? [`runtime class: ${runtimeClass}`] : []),
  ...containers.flatMap(({ name, isInit, image, requests, limits, probes, mounts }) => [
    `${isInit ? 'init ' : ''}container ${name}`,
    ...[
      `image: ${image}`,
      ...listEntries('requests', requests),
      ...listEntries('limits', limits),
      ...probes,
      ...limitLines(
        mounts.map((mount) => `mounts ${mount}`),
        maxMounts,
      ),
    ].map((line) => `  ${line}`),
  ]),
];

/** Returns the deciding lines of failed runs, which were kept because a Job's pod may be gone by now. */
export function listFailedRunErrors({ cluster, read, scope }: SharedReportInput): readonly string[] {
  const ofOthers = scope.others.flatMap(listGroupFindings);
  return listProblemApps(cluster)
    .filter((app) => !ofOthers.some((finding) => isFindingAbout(finding, app)))
    .flatMap(({ failedPod }) => failedPod?.id ?? [])
    .flatMap((id) => read.crashErrors?.get(id)?.lines.map((line) => `${id}: ${line}`) ?? []);
}

export const buildPodSpecPart = ({ id, spec }: SharedPodSpec): ExtraPart => ({
  name: `${getWorkloadName(id)}/spec`,
  title: `Pod ${id}: spec, without commands and variables`,
  lines: 'problem' in spec ? [`not read: ${spec.problem}`] : describeSpec(spec),
});
