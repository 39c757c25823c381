import { timeSince } from '../../age.ts';
import { parseImage, parseInstallerName } from '../../image-reference.ts';
import { lastValue } from '../../loaded.ts';
import { isVersion } from '../../minors.ts';
import type { NodeRecord } from '../../node.ts';
import { bootedAt, explainStuckBoot, freshBoot, isTransitionalStage } from '../../on-the-way.ts';
import { factsAt, groupNodeReadResults, notSilent, readingText, unreadFindings } from '../../preflight/answers.ts';
import { checkStage } from '../../preflight/check-nodes.ts';
import { finding } from '../../preflight/finding.ts';
import { pendingFindings } from '../../preflight/pending.ts';
import type { NodePlan, PlanInput } from '../../preflight/plan.ts';
import { upgradePolicy } from '../../preflight/policy.ts';
import { problemFindings } from '../../preflight/problems.ts';
import { type Finding, getNodeSurvey } from '../../preflight/survey.ts';
import { upgraderFindings } from '../../preflight/upgraders.ts';
import { compareVersions } from '../../versions.ts';
import { type CheckRule, conclude, getUpgradeTargets } from './check.ts';

export const stagesCheck: CheckRule = (input, draft) => {
  const getFacts = factsAt(input);
  const stages = groupNodeReadResults(draft.nodes, input, (address) => getFacts(address).machineStatus);
  const services = groupNodeReadResults(draft.nodes, input, (address) => getFacts(address).services);
  const targets = notSilent(getUpgradeTargets(draft), input);
  const configurations = groupNodeReadResults(
    targets,
    input,
    (address) => getNodeSurvey(input.survey, address).configuration,
  );
  const records = draft.nodes.flatMap(({ address }) => input.nodes.find((one) => one.address === address) ?? []);
  const findings = [
    ...records.flatMap((node) => checkStage(node, input.now, upgradePolicy)),
    ...problemFindings(input, {
      nodes: records,
      canBlock: true,
      checksApiServers: targets.some(({ role }) => role !== 'worker') && input.etcd.memberCount !== 1,
    }),
    ...unreadFindings('the stage', stages.unread),
    ...unreadFindings('the services', services.unread),
    ...targets.flatMap((node) => pendingFindings(input.survey, node)),
    ...unreadFindings('the staged and trial configurations', configurations.unread),
  ];
  const reading =
    readingText('the stage', stages.reading) ??
    readingText('the services', services.reading) ??
    readingText('the configuration', configurations.reading);
  const passed = 'all nodes are running and ready, and all services are healthy';
  return conclude({ id: 'stages', title: 'Stages', passed, findings, reading }, input);
};

/** The clocks of the node and this computer may differ by this much. */
const clockError = 60_000;

function stageFinding({ name, address }: NodePlan, stage: string | undefined): readonly Finding[] {
  if (stage === undefined || !isTransitionalStage(stage)) return [];
  const reason = `${name} is ${stage}: somebody else may be upgrading`;
  return [finding('blocked', reason, 'wait until it is done, or find out who is working on it', { address })];
}

function bootFinding(record: NodeRecord, name: string, now: number): readonly Finding[] {
  const { address } = record;
  const at = bootedAt(record);
  if (at === null || now - at >= freshBoot || at - now > clockError) return [];
  const reason = `${name} rebooted ${timeSince(at, now)} ago: somebody else may be upgrading`;
  return [finding('warning', reason, 'make sure nobody else is upgrading', { address })];
}

/** A newer installer image that is not part of this plan suggests that somebody else is upgrading the node. */
function imageFinding(node: NodePlan, input: PlanInput): readonly Finding[] {
  const { name, address, from, image } = node;
  const images = lastValue(getNodeSurvey(input.survey, address).systemImages) ?? [];
  const foreign = images.filter((text) => {
    const reference = parseImage(text);
    const isOurs = text === image?.image || text === input.survey.pulls[address]?.image;
    if (!reference || parseInstallerName(reference) === null || isOurs) return false;
    const { tag } = reference;
    return tag !== null && isVersion(tag) && from !== null && compareVersions(tag, from) > 0;
  });
  return foreign.map((text) =>
    finding(
      'warning',
      `${name} has pulled ${text}, which is not part of this plan`,
      'make sure nobody else is upgrading it',
      { address },
    ),
  );
}

export const otherUpgradeCheck: CheckRule = (input, draft) => {
  const getFacts = factsAt(input);
  const statuses = groupNodeReadResults(draft.nodes, input, (address) => getFacts(address).machineStatus);
  const speaking = new Set(notSilent(draft.nodes, input));
  const findings = statuses.told.flatMap(({ node, value }) => {
    if (!speaking.has(node)) return [];
    const record = input.nodes.find(({ address }) => address === node.address);
    // The `stages` check explains why the node is stuck.
    if (!record || explainStuckBoot(record, input.now) !== null) return [];
    const stage = stageFinding(node, value.stage);
    // A machine that is changing its stage also booted recently, so report only one of the two.
    return stage.length > 0 ? stage : bootFinding(record, node.name, input.now);
  });
  return conclude(
    {
      id: 'other-upgrade',
      title: 'Other upgrades',
      passed: 'no sign of another upgrade',
      findings: [
        ...findings,
        ...draft.nodes.flatMap((node) => imageFinding(node, input)),
        ...(draft.step ? upgraderFindings(input, 'Talos', draft.step.to) : []),
        ...unreadFindings('the stage', statuses.unread),
      ],
      reading: readingText('the stage', statuses.reading),
    },
    input,
  );
};
