import { formatTimeSince } from '../../base/age.ts';
import { getLastValue } from '../../base/loaded.ts';
import { mapChangesToNodes } from '../../cluster/history/history.ts';
import type { NodeRecord } from '../../cluster/nodes/node.ts';
import {
  explainStuckBoot,
  getBootTime,
  isTransitionalStage,
  maxBootDurationMs,
} from '../../cluster/status/transitions.ts';
import {
  createGroupFinding,
  createUnreadWarnings,
  describePendingRead,
  groupFact,
  groupSurvey,
  withoutSilentNodes,
} from '../../preflight/answers.ts';
import { checkStage } from '../../preflight/check-nodes.ts';
import { makeWarning } from '../../preflight/finding.ts';
import { checkSurveyKnownPending } from '../../preflight/pending.ts';
import type { NodePlan, PlanInput } from '../../preflight/plan.ts';
import { upgradePolicy } from '../../preflight/policy.ts';
import { checkKnownProblems } from '../../preflight/problems.ts';
import { type Finding, getNodeSurvey } from '../../preflight/survey.ts';
import { checkUpgradeControllers } from '../../preflight/upgraders.ts';
import { parseImage, parseInstallerName } from '../../talos/image-reference.ts';
import { isFullVersion } from '../../talos/minor-versions.ts';
import { compareVersions } from '../../talos/versions.ts';
import { getUpgradeTargets, type PlanDraft, type UpgradeRule } from './check.ts';

const warnOfStagedUpgrades = (targets: readonly NodePlan[]): readonly Finding[] =>
  createGroupFinding(
    targets.filter(({ command }) => command?.command.includes('--stage')),
    (names) =>
      makeWarning(
        'staged-upgrade',
        `Talos does not see the Node of ${names}, so its own drain would fail. The upgrade is staged instead, and boots twice`,
        'if the new version should cure that, override the blocker',
      ),
  );

export const stagesCheck: UpgradeRule = (input, draft) => {
  const stages = groupFact(draft.nodes, input, 'machineStatus');
  const services = groupFact(draft.nodes, input, 'services');
  const targets = withoutSilentNodes(getUpgradeTargets(draft), input);
  const configurations = groupSurvey(targets, input, 'configuration');
  const records = draft.nodes.flatMap(({ address }) => input.nodes.find((node) => node.address === address) ?? []);
  const findings = [
    ...records.flatMap((node) => checkStage(node, input.now, upgradePolicy)),
    ...checkKnownProblems(input, {
      nodes: records,
      canBlock: true,
      checksApiServers: targets.some(({ role }) => role !== 'worker') && input.etcd.memberCount !== 1,
    }),
    ...createUnreadWarnings('the stage', stages.unread),
    ...createUnreadWarnings('the services', services.unread),
    ...warnOfStagedUpgrades(targets),
    ...targets.flatMap((node) => checkSurveyKnownPending(input.survey, node)),
    ...createUnreadWarnings('the staged and trial configurations', configurations.unread),
  ];
  const reading =
    describePendingRead('the stage', stages.reading) ??
    describePendingRead('the services', services.reading) ??
    describePendingRead('the configuration', configurations.reading) ??
    (input.survey.diagnosed === null ? 'logs, disks and links' : null);
  const passed = 'all nodes are running and ready, and all services are healthy';
  return { passed, findings, reading };
};

/** The clocks of the node and this computer may differ by this much. */
const maxClockSkewMs = 60_000;

/** Whether a command from this computer explains the boot. */
const isOwnReboot = ({ survey, nodes }: PlanInput, address: string, bootAt: number): boolean =>
  mapChangesToNodes(survey.past?.changes ?? [], nodes).some(({ node, restarts, waits, end, at, endedAt }) => {
    const until = (endedAt ?? at) + (waits ? maxClockSkewMs : maxBootDurationMs);
    return node === address && restarts && end === 'succeeded' && bootAt >= at - maxClockSkewMs && bootAt <= until;
  });

function checkRecentReboot(record: NodeRecord, name: string, input: PlanInput): readonly Finding[] {
  const { now } = input;
  const { address } = record;
  const at = getBootTime(record);
  if (at === null || now - at >= maxBootDurationMs || at - now > maxClockSkewMs) return [];
  if (isOwnReboot(input, address, at)) return [];
  const reason = `${name} rebooted ${formatTimeSince(at, now)} ago: somebody else may be upgrading`;
  const common = 'rebooted recently: somebody else may be upgrading';
  return [{ ...makeWarning('recent-reboot', reason, 'make sure nobody else is upgrading', { address }), common }];
}

/** The versions that this plan or an upgrade from this computer has left or installed. A run pulls on all of its nodes. */
const listOwnVersions = ({ survey }: PlanInput, { step }: PlanDraft): ReadonlySet<string | null | undefined> =>
  new Set([
    step?.from,
    ...(survey.past?.changes ?? []).flatMap((change) =>
      change.kind === 'upgrade' ? [change.version, change.fromVersion] : [],
    ),
  ]);

/** A newer installer image that none of our runs explains suggests that somebody else is upgrading the node. */
function checkUnplannedInstallers(
  node: NodePlan,
  input: PlanInput,
  own: ReturnType<typeof listOwnVersions>,
): readonly Finding[] {
  const { name, address, from, image } = node;
  const images = getLastValue(getNodeSurvey(input.survey, address).systemImages) ?? [];
  const foreign = images.filter((text) => {
    const reference = parseImage(text);
    const isOurs = text === image?.image || text === input.survey.pulls[address]?.image;
    if (!reference || parseInstallerName(reference) === null || isOurs) return false;
    const { tag } = reference;
    return tag !== null && !own.has(tag) && isFullVersion(tag) && from !== null && compareVersions(tag, from) > 0;
  });
  return foreign.map((text) =>
    makeWarning(
      `installer/${text}`,
      `${name} has pulled ${text}, which is not part of this plan`,
      'make sure nobody else is upgrading it',
      { address },
    ),
  );
}

export const otherUpgradeCheck: UpgradeRule = (input, draft) => {
  const statuses = groupFact(draft.nodes, input, 'machineStatus');
  const ownVersions = listOwnVersions(input, draft);
  const responding = new Set(withoutSilentNodes(draft.nodes, input));
  const findings = statuses.responses.flatMap(({ node, value }) => {
    if (!responding.has(node)) return [];
    const record = input.nodes.find(({ address }) => address === node.address);
    // The `stages` check explains why the node is stuck.
    if (!record || explainStuckBoot(record, input.now) !== null) return [];
    // A node in a transitional stage is not also reported as recently rebooted, because both have the same cause.
    return isTransitionalStage(value.stage)
      ? checkStage(record, input.now, upgradePolicy)
      : checkRecentReboot(record, node.name, input);
  });
  return {
    passed: 'no sign of another upgrade',
    findings: [
      ...findings,
      ...draft.nodes.flatMap((node) => checkUnplannedInstallers(node, input, ownVersions)),
      ...(draft.step ? checkUpgradeControllers(input, 'Talos', draft.step.to) : []),
      ...createUnreadWarnings('the stage', statuses.unread),
    ],
    reading: describePendingRead('the stage', statuses.reading),
  };
};
