import { forecastInterruptions } from '../../domain/forecast/interruptions.ts';
import type { ImageChoice, NodePlan, PlannedCommand, UpgradePlan } from '../../domain/preflight/plan.ts';
import type { Finding } from '../../domain/preflight/survey.ts';
import type { ReleaseTable } from '../../domain/talos/releases.ts';
import type { CommandLines } from '../../program/command-lines.ts';
import { summarizeUpgradeCosts } from '../../views/cost-summary.ts';
import type { CommandOutput } from '../shared/print.ts';
import { type DryRunOutcome, getDryRunExitCode, type PlanClusterInfo } from './plan-text.ts';

function findingToJson({ address, ...finding }: Finding) {
  const { status, reason, remedy, canOverride, key = null } = finding;
  return { status, reason, remedy, node: address, canOverride, key };
}

function commandToJson(command: PlannedCommand, commandLines: CommandLines) {
  return {
    node: command.node,
    endpoint: command.endpoint,
    argv: commandLines.getPlannedWords(command),
    shell: commandLines.formatPlanned(command),
  };
}

function imageChoiceToJson(choice: ImageChoice) {
  const { image, how, schematicBefore, schematicAfter, extensions, extensionsAfter, notes, refusals } = choice;
  return { image, how, schematicBefore, schematicAfter, extensions, extensionsAfter, notes, refusals };
}

function nodePlanToJson(node: NodePlan, commandLines: CommandLines) {
  const { address, name, role, part, from, to, place, meanwhile, confirmation } = node;
  return {
    address,
    name,
    role,
    part,
    from,
    to,
    image: node.image && imageChoiceToJson(node.image),
    command: node.command && commandToJson(node.command, commandLines),
    place,
    meanwhile,
    forecast: forecastInterruptions(node.forecastRequest),
    confirmation: part === 'upgrade' ? confirmation : null,
  };
}

function planToJson({ plan, isAnswered }: DryRunOutcome, heading: PlanClusterInfo, releases: ReleaseTable) {
  const { identity, commandLines, clusterName, isPractice } = heading;
  const { path, step, nodes, checks, steps }: UpgradePlan = plan;
  return {
    schema: 1,
    cluster: { name: clusterName, context: identity.context, practice: isPractice, answers: isAnswered },
    releasesDate: releases.date,
    verdict: plan.verdict,
    target: { version: plan.target.version, image: plan.target.image },
    path: { steps: path.steps, problems: path.problems.map(findingToJson) },
    step,
    nodes: nodes.map((node) => nodePlanToJson(node, commandLines)),
    checks: checks.map(({ findings, notes = [], awaits: _, ...check }) => ({
      ...check,
      findings: [
        ...findings.map(findingToJson),
        ...notes.map((note) => ({ ...findingToJson(note), status: 'passed' })),
      ],
    })),
    steps: steps.map(({ title, commands }) => ({
      title,
      commands: commands.map((command) => commandToJson(command, commandLines)),
    })),
    costs: summarizeUpgradeCosts(plan),
  };
}

/** The fields are listed in docs/json-fields.md. */
export function buildUpgradePlanJson(
  outcome: DryRunOutcome,
  heading: PlanClusterInfo,
  releases: ReleaseTable,
  extraFields: object = {},
): CommandOutput {
  const object = { ...planToJson(outcome, heading, releases), ...extraFields };
  return { text: `${JSON.stringify(object, null, 2)}\n`, exitCode: getDryRunExitCode(outcome) };
}
