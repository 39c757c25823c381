import { hasQuotedField } from '../../domain/preflight/older-talos.ts';
import { describeRunDuration, estimateRunDuration, estimateWayDuration } from '../../domain/run/overview/estimate.ts';
import { toUpgradeGoal } from '../../domain/upgrade/goal.ts';
import { buildUpgradePlan } from '../../domain/upgrade/make-plan.ts';
import { listVersionChanges } from '../../domain/upgrade/preflight/check.ts';
import { buildPlanInput } from '../../state/preflight/plan-input.ts';
import type { PowerSource } from '../../ui/core/data-sources.ts';
import type { UpgradeSource } from '../../ui/core/screen.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import { createFolderOpener, type FolderOpener } from '../drift/drift.ts';
import type { Engine } from '../engine.ts';
import { createFieldLocator } from '../preflight/field-places.ts';
import { openTargetValidator } from '../preflight/validator.ts';
import type { UpgradeArgs } from '../program-options.ts';
import { getReleaseCatalogue } from '../releases/releases.ts';
import { openRun, type RunServices } from '../run/run.ts';
import { buildUpgradeChoices, readCommandLineChoices } from './choices.ts';
import { createFolderSchematicReader } from './folder-schematics.ts';
import { openGoalFile } from './goal-file.ts';
import { resolveUpgradeTarget } from './target.ts';

const defaultUpgradeArgs: UpgradeArgs = { to: null, image: null, nodes: [], leaveOut: [], canary: null, order: null };

/** Holds the sources for the upgrade wizard and for the other tasks that share its runner. */
export interface UpgradeServices {
  readonly upgrade: UpgradeSource;
  readonly power: PowerSource;
  readonly loadRunner: RunServices['loadRunner'];
  readonly folder: FolderOpener;
  /** These warnings about the target are shown before the upgrade starts. */
  readonly warnings: readonly string[];
}

/**
 * @param typed - the arguments of the `upgrade` command, or null if the wizard is opened from the live view
 * @param folder - supplies configurations; by default it asks for no password until the user needs it
 * @throws AppError `configuration` for an invalid target
 */
export function openUpgradeServices(
  engine: Engine,
  setup: ClusterSetup,
  typed: UpgradeArgs | null,
  folder: FolderOpener = createFolderOpener(setup, false),
): UpgradeServices {
  const { store, survey, surveyStore } = engine;
  const { settings } = setup;
  const { upgrade: configured } = settings;
  const { table: releases, list: releaseList } = getReleaseCatalogue(setup);
  const { target, note } = resolveUpgradeTarget(typed ?? defaultUpgradeArgs, configured, releases);
  const everyNode = { ...(typed ?? defaultUpgradeArgs), nodes: [], leaveOut: [], canary: null };
  const validateForTarget = openTargetValidator(engine, setup);
  const { run, power, isInProgress, loadRunner } = openRun({
    engine,
    setup,
    releases,
    folder,
    validateForTarget,
    findClusterBlockers: async (request, signal) =>
      (await import('../upgrade-k8s/checks.ts')).surveyKubernetesUpgrade(engine, setup, request, signal),
  });
  const folderSchematics = createFolderSchematicReader(engine, setup);
  const locateFields = createFieldLocator(engine, setup);
  function withLocating<Plan extends { readonly checks: Parameters<typeof hasQuotedField>[0] }>(plan: Plan): Plan {
    if (hasQuotedField(plan.checks)) void locateFields();
    return plan;
  }
  const goal = openGoalFile(setup.stateFolder, store.getState());
  const upgrade: UpgradeSource = {
    run: {
      ...run,
      begin(choices) {
        const wanted = toUpgradeGoal(choices, upgrade.plan(choices).path.steps.length);
        const refusal = run.begin(choices);
        if (refusal === null) goal.save(wanted);
        return refusal;
      },
    },
    goal,
    survey: surveyStore,
    releases,
    releaseList,
    defaults: buildUpgradeChoices(target, everyNode, configured, []),
    commandLine: typed && (() => readCommandLineChoices(engine, target, typed, configured)),
    start() {
      // The first page needs it, even if the survey is already running or no node responds.
      survey.refreshPast();
      folderSchematics.forget();
      if (!isInProgress()) survey.forgetPods();
      survey.start();
    },
    stop() {
      // The checks of an active run still need the survey.
      if (!isInProgress()) survey.stop();
    },
    refresh() {
      folderSchematics.forget();
      survey.refresh();
    },
    pull: survey.pull,
    plan(choices) {
      const known = { folderSchematics: null, ...surveyStore.getState() };
      const plan = buildUpgradePlan(buildPlanInput(store.getState(), known, choices, releases, Date.now()));
      void folderSchematics.read(plan);
      void validateForTarget(listVersionChanges(plan));
      return withLocating(plan);
    },
    estimateDuration: (plan) => estimateRunDuration(plan, surveyStore.getState(), configured),
    describeDuration: (plan) => describeRunDuration(plan, surveyStore.getState(), configured),
    estimateWay: (size) => estimateWayDuration(size, surveyStore.getState(), configured),
    shown: setup.commandLines.formatPlanned,
  };
  return {
    upgrade,
    power: {
      ...power,
      plan(request) {
        const plan = power.plan(request);
        void validateForTarget(plan.nodes.flatMap(({ versionChange }) => versionChange ?? []));
        return withLocating(plan);
      },
    },
    loadRunner,
    folder,
    warnings: note === null ? [] : [note],
  };
}
