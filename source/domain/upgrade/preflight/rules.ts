import { joinFirst } from '../../base/count-text.ts';
import { describePendingRead, groupFact } from '../../preflight/answers.ts';
import type { CheckId } from '../../preflight/check-list.ts';
import { getDrainMode } from '../../preflight/drain-mode.ts';
import { makeWarning, warnAbout } from '../../preflight/finding.ts';
import { getKubernetesNodeName } from '../../preflight/kubernetes-state.ts';
import type { PlanInput } from '../../preflight/plan.ts';
import { checkStorageForPlan, formatStoragePassed } from '../../preflight/storage.ts';
import { type Finding, findFailedUpgrade } from '../../preflight/survey.ts';
import { compareMinors, getMinorDistance, getMinorVersion } from '../../talos/minor-versions.ts';
import { findTalosctlProblem } from '../other-talosctl.ts';
import { accessCheck, talosctlCheck } from './access.ts';
import { lastApiServerCheck } from './api-servers.ts';
import { bootLoaderCheck } from './boot-loader.ts';
import { certificateCheck } from './certificate.ts';
import type { PlanDraft, UpgradeRule } from './check.ts';
import { getUpgradeTargets } from './check.ts';
import { configurationCheck } from './configuration.ts';
import { cordonsCheck, drainCheck } from './drain.ts';
import { clusterEndpointCheck, endpointCheck } from './endpoint.ts';
import { etcdCheck, etcdVersionCheck } from './etcd.ts';
import { extensionsCheck } from './extensions.ts';
import { checkGoingBack, listUnreadConfigs, tolerateDamage } from './going-back.ts';
import { healthCheck } from './health.ts';
import { imagePulledCheck, imagesCheck } from './images.ts';
import { kubernetesCheck, kubernetesRangeCheck } from './kubernetes.ts';
import { nodesCheck } from './nodes.ts';
import { quorumCheck } from './quorum.ts';
import { checkRegressions } from './regressions.ts';
import { spaceCheck } from './space.ts';
import { otherUpgradeCheck, stagesCheck } from './stages.ts';

/** Talos is only tested between adjacent minors, so excluded nodes must not fall further behind. */
function warnLaggingExcludedNodes({ step, nodes }: PlanDraft): readonly Finding[] {
  const minor = step && getMinorVersion(step.to);
  if (!minor) return [];
  return nodes.flatMap(({ part, from, name, address }) => {
    const own = from === null ? null : getMinorVersion(from);
    if (part !== 'left out' || own === null || compareMinors(own, minor) >= 0) return [];
    if (getMinorDistance(own, minor) <= 1) return [];
    const reason = `${name} is excluded and would lag by more than one minor: ${from} next to ${step.to}`;
    return warnAbout(address, 'lagging', reason, 'include it and upgrade it first');
  });
}

/** Describes the position in the path, e.g. "v1.6.4 → v1.6.8: step 1 of 9". */
function pathPassedText({ path }: PlanDraft): string {
  const [first] = path.steps;
  if (!first) return 'every node is at the target';
  const what = `${first.kind === 'talos' ? '' : 'Kubernetes '}${first.from} → ${first.to}`;
  if (path.steps.length === 1) return what;
  return `${what}: step 1 of ${path.steps.length}`;
}

function warnOfEarlierFailure({ survey }: PlanInput, { step }: PlanDraft): readonly Finding[] {
  const failed = findFailedUpgrade(survey, step?.to);
  if (!failed) return [];
  return [
    makeWarning(
      `failed-before/${failed.to}`,
      `${failed.to} failed here on ${failed.day}: ${joinFirst(failed.broke, 1)}`,
      'fix the cause first, or choose another version',
    ),
  ];
}

/** The user can fetch another talosctl before the first node goes down. The last step needs the newest. */
function warnOfLaterTalosctl(input: PlanInput, { path }: PlanDraft): readonly Finding[] {
  const problems = path.steps.flatMap((step, index) => {
    const problem = index > 0 && step.kind === 'talos' ? findTalosctlProblem(input, step) : null;
    return problem ? makeWarning('later-talosctl', `for step ${index + 1}, ${problem.reason}`, problem.remedy) : [];
  });
  return problems.slice(-1);
}

const pathCheck: UpgradeRule = (input, draft) => {
  const included = draft.nodes.filter(({ part }) => part !== 'left out');
  const { reading } = groupFact(included, input, 'version');
  const kubernetes = groupFact(draft.nodes, input, 'kubernetesVersion');
  const problems = draft.path.problems.filter(({ status }) => status === 'blocked' || kubernetes.reading.length === 0);
  const regressions = checkRegressions(input, draft);
  // While some versions are still being read, the path may still change.
  const findings =
    reading.length > 0
      ? []
      : [
          ...problems,
          ...regressions.findings,
          ...warnOfEarlierFailure(input, draft),
          ...warnOfLaterTalosctl(input, draft),
          ...warnLaggingExcludedNodes(draft),
          ...checkGoingBack(input, draft),
        ];
  const passed = pathPassedText(draft);
  const pending =
    describePendingRead('the version', reading) ??
    describePendingRead('the Kubernetes version', kubernetes.reading) ??
    describePendingRead('the configuration', listUnreadConfigs(input, draft)) ??
    regressions.reading;
  return { passed, findings, reading: pending };
};

/** Checks that the data stays available while each node is down. */
const storageCheck: UpgradeRule = (input, draft) => {
  const outages = getUpgradeTargets(draft).map((node) => ({
    address: node.address,
    kubernetes: getKubernetesNodeName(input, node),
    isDrained: getDrainMode(node) !== 'nobody',
  }));
  const findings = checkStorageForPlan(input, outages, false);
  return { passed: formatStoragePassed(input), findings, isNeeded: outages.length > 0 };
};

/** A node that boots its other installation needs no image, and writes nothing. */
const forInstallations =
  (rule: UpgradeRule): UpgradeRule =>
  (input, draft) => {
    const nodes = draft.nodes.filter(({ isRollback }) => !isRollback);
    return {
      ...(nodes.length < draft.nodes.length && { skipped: 'nothing is installed' }),
      ...rule(input, { ...draft, nodes }),
    };
  };

export const upgradeCheckRules: Readonly<Record<CheckId, UpgradeRule>> = {
  nodes: nodesCheck,
  path: pathCheck,
  'kubernetes-range': kubernetesRangeCheck,
  talosctl: talosctlCheck,
  access: accessCheck,
  certificate: certificateCheck,
  endpoint: endpointCheck,
  'cluster-endpoint': clusterEndpointCheck,
  stages: tolerateDamage(stagesCheck),
  'other-upgrade': otherUpgradeCheck,
  etcd: etcdCheck,
  quorum: quorumCheck,
  'api-servers': lastApiServerCheck,
  'etcd-version': etcdVersionCheck,
  health: healthCheck,
  kubernetes: tolerateDamage(kubernetesCheck),
  cordons: cordonsCheck,
  drain: drainCheck,
  storage: storageCheck,
  images: forInstallations(imagesCheck),
  extensions: forInstallations(extensionsCheck),
  'image-pulled': forInstallations(imagePulledCheck),
  'boot-loader': forInstallations(bootLoaderCheck),
  space: forInstallations(spaceCheck),
  configuration: configurationCheck,
};
