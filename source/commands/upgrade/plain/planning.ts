import type { UpgradeTarget } from '../../../domain/image-reference.ts';
import { getLastValue } from '../../../domain/loaded.ts';
import type { NodePlan, UpgradeChoices, UpgradePlan } from '../../../domain/preflight/plan.ts';
import type { ReleaseTable } from '../../../domain/releases.ts';
import { suggestTargets } from '../../../domain/upgrade/targets.ts';
import { pluralize } from '../../../domain/words.ts';
import { readTarget } from '../../../program/upgrade/target.ts';
import type { ClusterState } from '../../../state/cluster.ts';
import { selectNodes } from '../../../state/selectors.ts';
import { AppError } from '../../../text/errors.ts';
import type { UpgradeSource } from '../../../ui/core/screen.ts';
import { roleText } from '../../../ui/format/cells.ts';
import { upgradePathLines, upgradePathText } from '../../../ui/pages/plan-lines.ts';
import { lineToText } from '../../../ui/text/lines.ts';
import type { Dialogue } from '../../shared/dialogue.ts';
import { option, type Question, type QuestionOption } from '../../shared/question.ts';

/** The dialogue and the data sources that the planning pages use. */
export interface Planning {
  readonly dialogue: Dialogue;
  readonly upgrade: UpgradeSource;
  readonly cluster: {
    readonly getState: () => ClusterState;
    readonly subscribe: (listener: () => void) => () => void;
  };
  /** Refreshes the live cluster data, which the checks also use. */
  readonly refresh: () => void;
}

/** Returns the index of the chosen option. Keep the options in a fixed order, because numbers also select them. */
export async function pick(
  { dialogue }: Planning,
  key: string,
  text: readonly string[],
  options: readonly QuestionOption[],
): Promise<number> {
  const question: Question = { key, text, typed: null, options, other: null, isByLabel: true };
  const answer = await dialogue.ask(question);
  return answer.kind === 'option' ? answer.index : -1;
}

const notConfigured = { to: null, installerImage: null };

/** Parses a version or an installer image, or explains what is wrong with it. */
function targetFrom(text: string, releases: ReleaseTable): UpgradeTarget | { readonly problem: string } {
  const typed = text.includes('/') ? { to: null, image: text } : { to: text, image: null };
  try {
    return readTarget(typed, notConfigured, releases).target;
  } catch (error) {
    if (!(error instanceof AppError)) throw error;
    return { problem: [error.message, ...(error.hint === null ? [] : [error.hint])].join('; ') };
  }
}

const isNamed = ({ version, image }: UpgradeTarget): boolean => version !== null || image !== null;

/** Asks for a target unless the command line or the configuration sets one. Returns null if the user quits. */
export async function askForTarget(planning: Planning, choices: UpgradeChoices): Promise<UpgradeChoices | null> {
  const { dialogue, upgrade, cluster } = planning;
  if (isNamed(choices.target)) return choices;
  const nodes = selectNodes(cluster.getState().nodes);
  const versions = nodes.map(({ facts }) => getLastValue(facts.version)?.talosVersion ?? null);
  const suggested = suggestTargets(versions, upgrade.releases);
  const options = suggested.map(({ version, note, steps }) => option(version, `${note}, ${pluralize(steps, 'step')}`));
  for (;;) {
    const answer = await dialogue.ask({
      key: 'target',
      text: ['Upgrade to which version?'],
      typed: null,
      options: [...options, option('quit', 'change nothing')],
      other: 'a version, e.g. v1.13.9, or an installer image',
      isByLabel: true,
    });
    if (answer.kind === 'option') {
      const chosen = suggested[answer.index];
      return chosen ? { ...choices, target: { version: chosen.version, image: null } } : null;
    }
    const target = answer.kind === 'other' ? targetFrom(answer.text, upgrade.releases) : choices.target;
    if (!('problem' in target)) return { ...choices, target };
    await dialogue.say([target.problem]);
  }
}

const parts: Readonly<Record<NodePlan['part'], string>> = {
  upgrade: 'is upgraded',
  'at target': 'is at the target',
  newer: 'newer than the target',
  'left out': 'excluded',
  'not known': 'its version is unknown',
};

function nodeLine({ name, address, role, from, to, part, place }: NodePlan, number: string | null): string {
  const called = name === address ? name : `${name} ${address}`;
  if (part !== 'upgrade')
    return `not upgraded: ${called}, ${roleText(role)}, ${from ?? 'version unknown'}: ${place ?? parts[part]}`;
  const reason = place === null ? '' : `, ${place}`;
  return `${number}: ${called}, ${roleText(role)}, ${from ?? '?'} to ${to ?? '?'}${reason}`;
}

const upgraded = ({ nodes }: UpgradePlan): readonly NodePlan[] => nodes.filter(({ part }) => part === 'upgrade');

/** Lists the upgrade path, then the nodes in order, including those that are not upgraded. */
function planLines(plan: UpgradePlan): readonly string[] {
  const going = upgraded(plan);
  const steps = plan.path.steps.length > 1 ? upgradePathLines(plan.path, Number.POSITIVE_INFINITY).map(lineToText) : [];
  return [
    `path: ${upgradePathText(plan.path, plan.step)}`,
    ...steps.map((step) => `step ${step.trim()}`),
    ...plan.nodes.map((node) => nodeLine(node, `node ${going.indexOf(node) + 1} of ${going.length}`)),
  ];
}

export const backOption = option('back', 'change nothing');

async function pickNode(
  planning: Planning,
  key: string,
  text: string,
  nodes: readonly NodePlan[],
  last: QuestionOption,
): Promise<NodePlan | null> {
  const options = [...nodes.map(({ name, part }) => option(name, parts[part])), last];
  return nodes[await pick(planning, key, [text], options)] ?? null;
}

/** Asks which node to exclude or include. */
async function leaveOut(planning: Planning, plan: UpgradePlan, choices: UpgradeChoices): Promise<UpgradeChoices> {
  const nodes = plan.nodes.filter(({ part }) => part === 'upgrade' || part === 'left out');
  const node = await pickNode(planning, 'exclude', 'Which node do you want to exclude or include?', nodes, backOption);
  if (!node) return choices;
  const others = choices.leftOut.filter((address) => address !== node.address);
  return {
    ...choices,
    leftOut: others.length < choices.leftOut.length ? others : [...others, node.address],
    canary: choices.canary === node.address ? null : choices.canary,
  };
}

async function moveNode(planning: Planning, plan: UpgradePlan, choices: UpgradeChoices): Promise<UpgradeChoices> {
  const going = upgraded(plan);
  const node = await pickNode(planning, 'move', 'Which node?', going, backOption);
  if (!node) return choices;
  const others = going.filter((one) => one !== node);
  const places = [
    option('first', `before ${others[0]?.name ?? 'all'}`),
    ...others.map(({ name }) => option(`after ${name}`)),
  ];
  const place = await pick(planning, `place of ${node.address}`, [`Where should ${node.name} go?`], places);
  const sequence = [...others.slice(0, place), node, ...others.slice(place)].map(({ address }) => address);
  return { ...choices, sequence, canary: null };
}

async function reorder(planning: Planning, plan: UpgradePlan, choices: UpgradeChoices): Promise<UpgradeChoices> {
  const orders = [option('control planes first'), option('workers first'), option('move'), option('back')];
  const chosen = await pick(planning, 'order', ['Which order?'], orders);
  if (chosen === 0) return { ...choices, order: 'controlplanes-first', sequence: [] };
  if (chosen === 1) return { ...choices, order: 'workers-first', sequence: [] };
  return chosen === 2 ? moveNode(planning, plan, choices) : choices;
}

async function chooseCanary(planning: Planning, plan: UpgradePlan, choices: UpgradeChoices): Promise<UpgradeChoices> {
  const node = await pickNode(
    planning,
    'canary',
    'Which node should be the canary and go first?',
    upgraded(plan),
    option('none', 'no canary'),
  );
  return { ...choices, canary: node?.address ?? null };
}

const options = ['continue', 'exclude', 'reorder', 'canary', 'quit'].map((label) => option(label));

/** Lets the user choose and order the nodes until they continue. Returns null if they quit. */
export async function chooseNodes(planning: Planning, given: UpgradeChoices): Promise<UpgradeChoices | null> {
  let choices = given;
  for (;;) {
    const plan = planning.upgrade.plan(choices);
    const include = choices.leftOut.length > 0 ? [option('include')] : [];
    const chosen = await pick(planning, 'nodes', planLines(plan), [...options, ...include]);
    const changes = [null, leaveOut, reorder, chooseCanary, null, leaveOut][chosen];
    if (chosen === 4) return null;
    if (!changes) return choices;
    choices = await changes(planning, plan, choices);
  }
}
