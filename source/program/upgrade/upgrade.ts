import { makePlan } from '../../domain/upgrade/make-plan.ts';
import { planInput } from '../../state/preflight/plan-input.ts';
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

/** The wizard's sources, and those of what is run by the same engine. */
export interface OpenUpgrade {
  readonly upgrade: UpgradeSource;
  readonly power: PowerSource;
  readonly folder: FolderOpener;
  /** What is to be said about the target beforehand. */
  readonly warnings: readonly string[];
}

/**
 * Where the wizard has its plan from, and what is to be said about the target beforehand.
 *
 * @param typed - what the command `upgrade` was given; null for the live view, where `u` opens the wizard.
 * @param folder - where configurations come from; by default it asks for no password before the user wants it
 * @throws AppError `configuration` for a target that is none.
 */
export function openUpgrade(
  engine: Engine,
  found: ClusterSetup,
  typed: WantedUpgrade | null,
  folder: FolderOpener = folderOpener(found, false),
): OpenUpgrade {
  const { store, survey, surveyStore } = engine;
  const { settings, way, stateFolder, program } = found;
  const { upgrade: configured } = settings;
  const { table: releases, list: releaseList } = openReleases(found);
  const { target, note } = readTarget(typed ?? notTyped, configured, releases);
  const everyNode = { ...(typed ?? notTyped), nodes: [], leaveOut: [], canary: null };
  const { run, power, isUnderWay } = openRun({
    engine,
    settings,
    way,
    releases,
    stateFolder,
    program,
    folder,
    findAgainst: async (wanted, signal) =>
      (await import('../upgrade-k8s/checks.ts')).findAgainstUpgrade(engine, found, wanted, signal),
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
      // Its checks look at what is read for a plan.
      if (!isUnderWay()) survey.stop();
    },
    refresh: survey.refresh,
    pull: survey.pull,
    plan: (choices) => makePlan(planInput(store.getState(), surveyStore.getState(), choices, releases, Date.now())),
    shown: (command) => shownCommand(command, way.identity),
  };
  return { upgrade, power, folder, warnings: note === null ? [] : [note] };
}
