import { formatNameList } from '../../base/count-text.ts';
import { getLastValue } from '../../base/loaded.ts';
import type { ConfigEffects } from '../../preflight/config-effects.ts';
import { warnAbout } from '../../preflight/finding.ts';
import type { NodePlan, PlanInput } from '../../preflight/plan.ts';
import { type Finding, getNodeSurvey } from '../../preflight/survey.ts';
import { type firstMinorWith, hasFeature } from '../../talos/talos-features.ts';

/** Something that a newer Talos accepts as before, but treats differently. */
interface NewBehaviour {
  readonly feature: keyof typeof firstMinorWith;
  /** Names what the node has that is affected. */
  readonly listAffected: (
    node: ConfigEffects & { readonly isSelinuxEnforcing: boolean },
  ) => readonly string[] | undefined;
  /** Follows "with Talos VERSION, ". */
  readonly describe: (affected: string, node: string) => string;
  readonly remedy: string;
}

const maxExtensionFileBytes = 1024 * 1024;

const newBehaviours: readonly NewBehaviour[] = [
  {
    feature: 'noexecUserVolumes',
    listAffected: ({ secureVolumes }) => secureVolumes,
    describe: (volumes, node) =>
      `${node} mounts these volumes with noexec, so programs on them may not start: ${volumes}`,
    remedy: 'if a volume holds programs, first set mount.secure: false in its document',
  },
  {
    feature: 'readOnlyVolumesForPods',
    listAffected: ({ readOnlyVolumes }) => readOnlyVolumes,
    describe: (volumes, node) => `pods on ${node} can no longer write to these read-only volumes: ${volumes}`,
    remedy: 'if a pod writes to one, first remove mount.readOnly from its document',
  },
  {
    feature: 'mergedRoutes',
    listAffected: ({ ambiguousRoutes }) => ambiguousRoutes,
    describe: (routes, node) => `${node} may use another gateway, because it has ${routes} twice with one metric`,
    remedy: 'first give each route its own metric',
  },
  {
    feature: 'bgpRouteMetric',
    listAffected: ({ bgpInstances }) => bgpInstances,
    describe: (instances, node) => `the routes that ${node} learns over BGP (${instances}) get the metric 20`,
    remedy: 'check that no other route to their destinations has a lower metric, or none',
  },
  {
    feature: 'limitedExtensionFiles',
    listAffected: ({ extensionFileBytes = 0 }) =>
      extensionFileBytes > maxExtensionFileBytes ? ['ExtensionServiceConfig'] : undefined,
    describe: (kind, node) => `the ${kind} files of ${node} exceed their limit of 1 MiB, so a service may not start`,
    remedy: 'first make those files smaller',
  },
  {
    feature: 'selinuxGuardsKubeconfigs',
    listAffected: ({ isSelinuxEnforcing }) => (isSelinuxEnforcing ? ['/etc/kubernetes'] : undefined),
    describe: (path, node) => `SELinux keeps the pods on ${node} from reading ${path}`,
    remedy: 'check that no pod needs that directory as a hostPath',
  },
];

/** Warns of what the new minor does differently, if the node visibly has the thing. */
export function checkNewBehaviours({ name, address, from, to }: NodePlan, { survey }: PlanInput): readonly Finding[] {
  const { configuration, security } = getNodeSurvey(survey, address);
  const isSelinuxEnforcing = getLastValue(security)?.isSelinuxEnforcing === true;
  return newBehaviours
    .filter(({ feature }) => hasFeature(feature, from) === false && hasFeature(feature, to) === true)
    .flatMap(({ feature, listAffected, describe, remedy }) => {
      const affected = listAffected({ ...getLastValue(configuration), isSelinuxEnforcing });
      if (!affected) return [];
      const topics = affected.map((item) => `${feature}/${item}`);
      return warnAbout(address, topics, `with Talos ${to}, ${describe(formatNameList(affected), name)}`, remedy);
    });
}
