import type { ImageChoice, NodePlan, PlannedCommand, UpgradePlan } from '../../domain/preflight/plan.ts';
import type { Finding } from '../../domain/preflight/survey.ts';
import type { ReleaseTable } from '../../domain/releases.ts';
import { getPlannedCommandWords, shownCommand } from '../../program/shown-command.ts';
import type { TalosctlIdentity } from '../../talosctl/commands.ts';
import { getDryRunExitCode, type Heading, type PlanOutcome } from './plan-text.ts';

function findingObject({ address, ...finding }: Finding) {
  const { status, reason, remedy, canOverride, key = null } = finding;
  return { status, reason, remedy, node: address, canOverride, key };
}

function commandObject(command: PlannedCommand, identity: TalosctlIdentity) {
  return {
    node: command.node,
    endpoint: command.endpoint,
    argv: getPlannedCommandWords(command, identity),
    shell: shownCommand(command, identity),
  };
}

function imageObject(choice: ImageChoice) {
  const { image, how, schematicBefore, schematicAfter, extensions, extensionsAfter, notes, refusals } = choice;
  return { image, how, schematicBefore, schematicAfter, extensions, extensionsAfter, notes, refusals };
}

function nodeObject(node: NodePlan, identity: TalosctlIdentity) {
  const { address, name, role, part, from, to, place, meanwhile, confirmation } = node;
  return {
    address,
    name,
    role,
    part,
    from,
    to,
    image: node.image && imageObject(node.image),
    command: node.command && commandObject(node.command, identity),
    place,
    meanwhile,
    confirmation: part === 'upgrade' ? confirmation : null,
  };
}

function planObject({ plan, isAnswered }: PlanOutcome, heading: Heading, releases: ReleaseTable) {
  const { identity, clusterName, isPractice } = heading;
  const { path, step, nodes, checks, steps }: UpgradePlan = plan;
  return {
    schema: 1,
    cluster: { name: clusterName, context: identity.context, practice: isPractice, answers: isAnswered },
    releasesDate: releases.date,
    verdict: plan.verdict,
    target: { version: plan.target.version, image: plan.target.image },
    path: { steps: path.steps, problems: path.problems.map(findingObject) },
    step,
    nodes: nodes.map((node) => nodeObject(node, identity)),
    checks: checks.map(({ findings, notes = [], awaits: _, ...check }) => ({
      ...check,
      findings: [
        ...findings.map(findingObject),
        ...notes.map((note) => ({ ...findingObject(note), status: 'passed' })),
      ],
    })),
    steps: steps.map(({ title, commands }) => ({
      title,
      commands: commands.map((command) => commandObject(command, identity)),
    })),
  };
}

/** The fields are listed in docs/dev/json.md. */
export function planJson(
  outcome: PlanOutcome,
  heading: Heading,
  releases: ReleaseTable,
  more: object = {},
): { text: string; exitCode: number } {
  const object = { ...planObject(outcome, heading, releases), ...more };
  return { text: `${JSON.stringify(object, null, 2)}\n`, exitCode: getDryRunExitCode(outcome) };
}
