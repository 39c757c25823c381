import { formatAllCount } from '../../base/count-text.ts';
import { getLoadError } from '../../base/loaded.ts';
import { type NodeRecord, nodeName } from '../../cluster/nodes/node.ts';
import { describePendingRead, withoutSilentNodes } from '../../preflight/answers.ts';
import { checkNodes, type NodeOutcome } from '../../preflight/check-nodes.ts';
import { makeFinding, makeWarning } from '../../preflight/finding.ts';
import { checkAwaitedVolumes, isReadingVolumes } from '../../preflight/held-boot.ts';
import { isReadingHosted, warnOfLossesBesidePods } from '../../preflight/hosted.ts';
import type { PlanInput } from '../../preflight/plan.ts';
import { upgradePolicy } from '../../preflight/policy.ts';
import { getNodeSurvey } from '../../preflight/survey.ts';
import { findPendingImageFact } from '../running-image.ts';
import { getUpgradeTargets, type UpgradeRule } from './check.ts';

/** A node that already runs the target version may still run a different image. */
function checkImageKnown(input: PlanInput, node: NodeRecord): NodeOutcome {
  const { address, facts } = node;
  if (input.choices.target.image === null) return null;
  const survey = getNodeSurvey(input.survey, address);
  if (findPendingImageFact(node, survey) !== null) return 'reading';
  const error = getLoadError(facts.extensions) ?? getLoadError(survey.security);
  const question = `unknown whether ${nodeName(node)} already runs the image`;
  if (error) {
    const remedy = 'exclude the node, or find out why it does not report it';
    return makeFinding('blocked', `${question}: ${error.message}`, remedy, { address });
  }
  // A running custom image cannot be identified, so the node is skipped. Otherwise every plan would upgrade it again.
  const reason = `${question}; not upgraded, because it runs the same version`;
  return makeWarning('image-unknown', reason, 'if it needs the image, upgrade it by hand', { address });
}

export const nodesCheck: UpgradeRule = (input, draft) => {
  const { nodes, accessFailure } = input;

  const passed = nodes.length === 1 ? 'the only node responds' : `${formatAllCount(nodes.length, 'node')} respond`;
  if (accessFailure !== null) {
    return { passed, findings: [makeFinding('blocked', accessFailure.message, accessFailure.hint)] };
  }
  if (nodes.length === 0) {
    const none = makeFinding('blocked', 'no node is known', 'add the nodes of the cluster');
    return { passed, findings: [none] };
  }
  const parts = new Map(draft.nodes.map(({ address, part }) => [address, part]));
  const checked = nodes.map((record) => ({ record, part: parts.get(record.address) ?? 'not known' }));
  const result = checkNodes(input, checked, upgradePolicy, ({ record, part }) =>
    part === 'not known' ? checkImageKnown(input, record) : null,
  );
  const going = withoutSilentNodes(getUpgradeTargets(draft), input).flatMap(({ address, name, to }) => {
    const record = nodes.find((node) => node.address === address);
    return record ? { address, name, record, boot: { version: to, mayBlock: true } } : [];
  });
  const unread = going.filter(
    ({ record, boot }) => isReadingVolumes(input, record, boot) || isReadingHosted(input.survey, record),
  );
  return {
    passed,
    findings: [
      ...result.findings,
      ...going.flatMap(({ record, boot }) => checkAwaitedVolumes(input, record, boot)),
      ...going.flatMap(({ record }) => warnOfLossesBesidePods(input.survey, record)),
    ],
    reading: result.reading ?? describePendingRead('the workloads and volumes', unread),
  };
};
