import { pluralize } from '../../../domain/base/count-text.ts';
import { getTalosVersion } from '../../../domain/cluster/nodes/node-facts.ts';
import {
  isTargetSet,
  type NodePlan,
  type UpgradeChoices,
  type UpgradePlan,
  withNodeToggled,
} from '../../../domain/preflight/plan.ts';
import { findPreviousVersion } from '../../../domain/upgrade/going-back.ts';
import { getUpgradeTargets } from '../../../domain/upgrade/preflight/check.ts';
import { listBrokenSubjects } from '../../../domain/upgrade/regressions.ts';
import { parseTypedTarget, suggestTargets } from '../../../domain/upgrade/targets.ts';
import type { ClusterState } from '../../../state/cluster.ts';
import type { DataSource } from '../../../state/data-source.ts';
import { runWithTimeout, waitForState } from '../../../state/pause.ts';
import { selectEtcd, selectNodes } from '../../../state/selectors.ts';
import type { UpgradeSource } from '../../../ui/core/screen.ts';
import { roleText } from '../../../ui/format/cells.ts';
import { upgradePathLines, upgradePathText } from '../../../ui/pages/plan-lines.ts';
import { lineToText } from '../../../ui/text/lines.ts';
import { planPartLabels } from '../../../views/plan-rows.ts';
import type { Dialogue } from '../../shared/dialogue.ts';
import { createOption, createQuestion, type QuestionOption } from '../../shared/question.ts';

export interface PlanningContext {
  readonly dialogue: Dialogue;
  readonly upgrade: UpgradeSource;
  readonly cluster: DataSource<ClusterState>;
  /** Refreshes the live cluster data, which the checks also use. */
  readonly refresh: () => void;
  /** The Talos version that the folder asks for, if a node is behind it. */
  readonly readFolderVersion?: () => Promise<string | undefined>;
  /** Reads what the nodes ran before, and what has been failing since. */
  readonly readUpgrades?: () => Promise<void>;
}

/** Returns the index of the chosen option. Keep the options in a fixed order, because numbers also select them. */
export async function askForOption(
  { dialogue }: PlanningContext,
  key: string,
  text: readonly string[],
  options: readonly QuestionOption[],
): Promise<number> {
  const answer = await dialogue.ask(createQuestion(key, text, options));
  return answer.kind === 'option' ? answer.index : -1;
}

/** Asks for a target unless the command line or the configuration sets one. Returns null if the user quits. */
export async function askForTarget(context: PlanningContext, choices: UpgradeChoices): Promise<UpgradeChoices | null> {
  const { dialogue, upgrade, cluster } = context;
  if (isTargetSet(choices.target)) return choices;
  const nodes = selectNodes(cluster.getState().nodes);
  const versions = nodes.map(getTalosVersion);
  const suggested = suggestTargets(versions, upgrade.releases, await context.readFolderVersion?.());
  const survey = upgrade.survey.getState();
  const previous = findPreviousVersion(survey, nodes);
  const listBreaks = (version: string) =>
    listBrokenSubjects({ nodes, survey, releases: upgrade.releases }, version).map((subject) => `breaks ${subject}`);
  const options = [
    ...suggested.map(({ version, note, steps }) =>
      createOption(version, [note, pluralize(steps, 'step'), ...listBreaks(version)].join(', ')),
    ),
    ...(previous ? [createOption(previous.version, `go back to what ran until ${previous.day}`)] : []),
  ];
  for (;;) {
    const answer = await dialogue.ask({
      ...createQuestion('target', ['Upgrade to which version?'], [...options, createOption('quit', 'change nothing')]),
      other: 'a version, e.g. v1.13.9, or an installer image',
    });
    if (answer.kind === 'option') {
      const chosen = options[answer.index];
      return chosen ? { ...choices, target: { version: chosen.label, image: null } } : null;
    }
    const target = answer.kind === 'other' ? parseTypedTarget(answer.text, upgrade.releases) : choices.target;
    if (!('problem' in target)) return { ...choices, target };
    await dialogue.print([target.problem]);
  }
}

function formatNodePlanLine({ name, address, role, from, to, part, place }: NodePlan, number: string | null): string {
  const label = name === address ? name : `${name} ${address}`;
  if (part !== 'upgrade')
    return `not upgraded: ${label}, ${roleText(role)}, ${from ?? 'version unknown'}: ${place ?? planPartLabels[part]}`;
  const reason = place === null ? '' : `, ${place}`;
  return `${number}: ${label}, ${roleText(role)}, ${from ?? '?'} to ${to ?? '?'}${reason}`;
}

/** Lists the upgrade path, then the nodes in order, including those that are not upgraded. */
function planOverviewLines(plan: UpgradePlan): readonly string[] {
  const toUpgrade = getUpgradeTargets(plan);
  const steps = plan.path.steps.length > 1 ? upgradePathLines(plan.path, Number.POSITIVE_INFINITY).map(lineToText) : [];
  return [
    `path: ${upgradePathText(plan.path, plan.step)}`,
    ...steps.map((step) => `step ${step.trim()}`),
    ...plan.nodes.map((node) => formatNodePlanLine(node, `node ${toUpgrade.indexOf(node) + 1} of ${toUpgrade.length}`)),
  ];
}

export const backOption = createOption('back', 'change nothing');

async function askForNode(
  context: PlanningContext,
  key: string,
  text: string,
  nodes: readonly NodePlan[],
  last: QuestionOption,
): Promise<NodePlan | null> {
  const options = [...nodes.map(({ name, part }) => createOption(name, planPartLabels[part])), last];
  return nodes[await askForOption(context, key, [text], options)] ?? null;
}

async function askToToggleNode(
  context: PlanningContext,
  plan: UpgradePlan,
  choices: UpgradeChoices,
): Promise<UpgradeChoices> {
  const nodes = plan.nodes.filter(({ part }) => part === 'upgrade' || part === 'left out');
  const node = await askForNode(context, 'exclude', 'Which node do you want to exclude or include?', nodes, backOption);
  return node ? withNodeToggled(choices, node.address) : choices;
}

async function askToMoveNode(
  context: PlanningContext,
  plan: UpgradePlan,
  choices: UpgradeChoices,
): Promise<UpgradeChoices> {
  const toUpgrade = getUpgradeTargets(plan);
  const node = await askForNode(context, 'move', 'Which node?', toUpgrade, backOption);
  if (!node) return choices;
  const others = toUpgrade.filter((nodePlan) => nodePlan !== node);
  const positions = [
    createOption('first', `before ${others[0]?.name ?? 'all'}`),
    ...others.map(({ name }) => createOption(`after ${name}`)),
  ];
  const place = await askForOption(context, `place of ${node.address}`, [`Where should ${node.name} go?`], positions);
  const sequence = [...others.slice(0, place), node, ...others.slice(place)].map(({ address }) => address);
  return { ...choices, sequence, canary: null };
}

async function askForOrder(
  context: PlanningContext,
  plan: UpgradePlan,
  choices: UpgradeChoices,
): Promise<UpgradeChoices> {
  const orders = ['control planes first', 'workers first', 'move', 'back'].map((label) => createOption(label));
  const chosen = await askForOption(context, 'order', ['Which order?'], orders);
  if (chosen === 0) return { ...choices, order: 'controlplanes-first', sequence: [] };
  if (chosen === 1) return { ...choices, order: 'workers-first', sequence: [] };
  return chosen === 2 ? askToMoveNode(context, plan, choices) : choices;
}

async function askForCanary(
  context: PlanningContext,
  plan: UpgradePlan,
  choices: UpgradeChoices,
): Promise<UpgradeChoices> {
  const node = await askForNode(
    context,
    'canary',
    'Which node should be the canary and go first?',
    getUpgradeTargets(plan),
    createOption('none', 'no canary'),
  );
  return { ...choices, canary: node?.address ?? null };
}

const nodeMenuOptions = ['continue', 'exclude', 'reorder', 'canary', 'quit'].map((label) => createOption(label));

const orderTimeoutMs = 10_000;

/** The order depends on etcd's leader and on the pods, and a printed page cannot correct itself. */
async function waitForOrder({ cluster, upgrade }: PlanningContext): Promise<void> {
  if (cluster.getState().nodes.ids.length < 2) return;
  await runWithTimeout(orderTimeoutMs, new AbortController().signal, (signal) =>
    Promise.all([
      waitForState(cluster, (state) => !selectEtcd(state).isPending, signal),
      waitForState(upgrade.survey, (survey) => survey.cluster.kubernetes.status !== 'loading', signal),
    ]),
  );
}

/** Lets the user choose and order the nodes until they continue. Returns null if they quit. */
export async function runNodeMenu(context: PlanningContext, given: UpgradeChoices): Promise<UpgradeChoices | null> {
  let choices = given;
  await waitForOrder(context);
  for (;;) {
    const plan = context.upgrade.plan(choices);
    const include = choices.leftOut.length > 0 ? [createOption('include')] : [];
    const chosen = await askForOption(context, 'nodes', planOverviewLines(plan), [...nodeMenuOptions, ...include]);
    const changes = [null, askToToggleNode, askForOrder, askForCanary, null, askToToggleNode][chosen];
    if (chosen === 4) return null;
    if (!changes) return choices;
    choices = await changes(context, plan, choices);
  }
}
