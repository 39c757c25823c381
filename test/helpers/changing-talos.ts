import { readFileSync } from 'node:fs';
import * as YAML from 'yaml';
import { buildPowerPlan } from '../../source/domain/power/make-power-plan.ts';
import type { PowerOverride, PowerTask } from '../../source/domain/power/types.ts';
import type { PlanInput } from '../../source/domain/preflight/plan.ts';
import type { Finding, MachineConfigSummary, NodeSurvey, PlanSurvey } from '../../source/domain/preflight/survey.ts';
import { builtInReleases } from '../../source/domain/talos/releases.ts';
import { buildUpgradePlan } from '../../source/domain/upgrade/make-plan.ts';
import { parseMachineConfigurations } from '../../source/talosctl/parse/machine-configuration.ts';
import type { TalosResource } from '../../source/talosctl/parse/resources.ts';
import { type FactOverrides, ok } from './nodes.ts';
import { controlPlanes, makeInput, readSurvey, talosctl, workers } from './plans.ts';

export const workerAddress = '10.0.1.1';

export const runningTalos = (talosVersion: string) => ({ talosVersion, architecture: 'amd64', platform: 'metal' });

/** What the real parser makes of a worker's configuration with these further documents, or this `machine`. */
export function summarize(documents: readonly object[] = [], machine: object = {}): MachineConfigSummary {
  const kubelet = { image: 'ghcr.io/siderolabs/kubelet:v1.34.1' };
  const main = { version: 'v1alpha1', machine: { type: 'worker', install: { disk: '/dev/sda' }, kubelet, ...machine } };
  const spec = [main, ...documents].map((document) => YAML.stringify(document)).join('---\n');
  const [printed] = parseMachineConfigurations(YAML.stringify({ node: workerAddress, spec }));
  if (!printed?.value || !printed.revision) throw new Error('the configuration was not parsed');
  return { ...printed.value, digest: printed.revision.digest };
}

/** The resources in a recording of `get TYPE -o yaml`. */
export const readHostedRecording = (name: string): readonly TalosResource[] =>
  YAML.parseAllDocuments(readFileSync(new URL(`../fixtures/hosted/${name}.yaml`, import.meta.url), 'utf8')).map(
    (document) => document.toJS(),
  );

export interface TalosScene {
  readonly running: string;
  /** The other installation, as the timeline knows it. */
  readonly other?: string;
  readonly talosctl?: string;
  /** What differs on the worker w-1. */
  readonly read?: Partial<NodeSurvey>;
  readonly facts?: FactOverrides;
  readonly controlPlaneFacts?: FactOverrides;
  readonly survey?: Partial<PlanSurvey>;
}

/** Three control planes and the worker w-1. */
export function inputOf(scene: TalosScene): PlanInput {
  const version = runningTalos(scene.running);
  const nodes = [
    ...controlPlanes(3, { version, ...scene.controlPlaneFacts }),
    ...workers(1, { version, ...scene.facts }),
  ];
  const input = makeInput({
    nodes,
    releases: { ...builtInReleases, regressions: [], withdrawn: [] },
    surveys: { [workerAddress]: readSurvey({ configuration: ok(summarize()), ...scene.read }) },
    cluster: { programs: [talosctl(scene.talosctl ?? scene.running)] },
  });
  const boots = scene.other ? [{ at: 0, version: scene.other }] : [];
  const past = { changes: [], boots: Object.fromEntries(nodes.map(({ address }) => [address, boots])) };
  return { ...input, survey: { ...input.survey, past, ...scene.survey } };
}

export function withTarget(input: PlanInput, version: string): PlanInput {
  return { ...input, choices: { ...input.choices, target: { version, image: null } } };
}

export const planUpgradeTo = (version: string, scene: TalosScene) =>
  buildUpgradePlan(withTarget(inputOf(scene), version));

export const planTask = (
  task: PowerTask,
  scene: TalosScene,
  address = workerAddress,
  overrides: readonly PowerOverride[] = [],
) => buildPowerPlan(inputOf(scene), { task, addresses: [address], overrides });

export const reboot: PowerTask = { kind: 'reboot', mode: 'default', drain: true };
export const rollback: PowerTask = { kind: 'rollback' };
export const shutdown: PowerTask = { kind: 'shutdown', force: false };
export const resetOf = (...labels: readonly string[]): PowerTask => ({
  ...{ kind: 'reset', graceful: true, reboot: true, wipeMode: 'all', snapshot: false },
  ...{ labels, userDisks: [] },
});

export const stagedApply = {
  task: { kind: 'apply', source: 'folder', trial: 120, kubernetes: false } satisfies PowerTask,
  surveyOf: (
    method: 'staged' | 'trial',
    removed: readonly { kind: string; name: string }[] = [],
  ): Partial<PlanSurvey> => {
    const differences = removed.map((document) => ({
      ...document,
      path: [],
      folder: undefined,
      node: {},
      isSecret: false,
    }));
    return {
      changes: { [workerAddress]: { kind: 'ready', change: { differences, lines: ['a change'], notes: [], method } } },
    };
  },
};

function describeStatus({ status, canOverride }: Finding): string {
  return canOverride ? 'overridable' : status;
}

/** The findings whose reason matches, each as "STATUS: REASON". */
export const findingsAbout = (
  pattern: RegExp,
  { checks }: { readonly checks: readonly { readonly findings: readonly Finding[] }[] },
): readonly string[] =>
  checks
    .flatMap(({ findings }) => findings)
    .filter(({ reason }) => pattern.test(reason))
    .map((finding) => `${describeStatus(finding)}: ${finding.reason}`);

export const statusesAbout = (...args: Parameters<typeof findingsAbout>): string =>
  findingsAbout(...args)
    .map((line) => line.slice(0, line.indexOf(':')))
    .join();
