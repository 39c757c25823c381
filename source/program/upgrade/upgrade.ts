import { makePlan } from '../../domain/upgrade/make-plan.ts';
import { buildPlanInput } from '../../state/preflight/plan-input.ts';
import type { PowerSource } from '../../ui/core/data-sources.ts';
import type { UpgradeSource } from '../../ui/core/screen.ts';
import { type FolderOpener, folderOpener } from '../drift/drift.ts';
import type { Engine } from '../engine.ts';
import type { ClusterSetup } from '../find.ts';
import type { WantedUpgrade } from '../program-options.ts';
import { openReleases } from '../releases/releases.ts';
import { openRun } from '../run/run.ts';
import { shownCommand } from '../shown-command.ts';
import { choicesFrom, typedChoices } from './choices.ts';
import { readTarget } from './target.ts';

const notTyped: WantedUpgrade = {
  to: null,
  image: null,
  nodes: [],
  leaveOut: [],
  canary: null,
  order: null,
};

/** Holds the sources for the upgrade wizard and for the other tasks that share its runner. */
export interface OpenUpgrade {
  readonly upgrade: UpgradeSource;
  readonly power: PowerSource;
  readonly folder: FolderOpener;
  /** These warnings about the target are shown before the upgrade starts. */
  readonly warnings: readonly string[];
}

/**
 * @param typed - the arguments of the `upgrade` command, or null if the wizard is opened from the live view
 * @param folder - supplies configurations; by default it asks for no password until the user needs it
 * @throws AppError `configuration` for an invalid target
 */
export function openUpgrade(
  engine: Engine,
  setup: ClusterSetup,
  typed: WantedUpgrade | null,
  folder: FolderOpener = folderOpener(setup, false),
): OpenUpgrade {
  const { store, survey, surveyStore } = engine;
  const { settings, transport, stateFolder, program } = setup;
  const { upgrade: configured } = settings;
  const { table: releases, list: releaseList } = openReleases(setup);
  const { target, note } = readTarget(typed ?? notTyped, configured, releases);
  const everyNode = { ...(typed ?? notTyped), nodes: [], leaveOut: [], canary: null };
  const { run, power, isInProgress } = openRun({
    engine,
    settings,
    transport,
    releases,
    stateFolder,
    program,
    folder,
    findAgainst: async (wanted, signal) =>
      (await import('../upgrade-k8s/checks.ts')).surveyKubernetesUpgrade(engine, setup, wanted, signal),
  });
  const upgrade: UpgradeSource = {
    run,
    survey: surveyStore,
    releases,
    releaseList,
    defaults: choicesFrom(target, everyNode, configured, []),
    commandLine: typed && (() => typedChoices(engine, target, typed, configured)),
    start: survey.start,
    stop() {
      // The checks of an active run still need the survey.
      if (!isInProgress()) survey.stop();
    },
    refresh: survey.refresh,
    pull: survey.pull,
    plan: (choices) =>
      makePlan(buildPlanInput(store.getState(), surveyStore.getState(), choices, releases, Date.now())),
    shown: (command) => shownCommand(command, transport.identity),
  };
  return { upgrade, power, folder, warnings: note === null ? [] : [note] };
}
