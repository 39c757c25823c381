import { ownTalosconfig } from '../../config/find-talosconfig.ts';
import { expandPath, userPlaces, variable } from '../../config/paths.ts';
import type { AsTyped } from '../../domain/doctor/finding.ts';
import type { PodWarning, WayBack } from '../../domain/doctor/kubernetes.ts';
import { lastValue } from '../../domain/loaded.ts';
import { wayBackOf } from '../../domain/run/report.ts';
import { upgradeIn } from '../../domain/run/turn.ts';
import { createDoctor, type Doctor } from '../../state/doctor/doctor.ts';
import { controlPlaneTellers } from '../../state/preflight/cluster-sources.ts';
import { kubeconfigNow } from '../../state/preflight/survey.ts';
import { endedRuns } from '../../state/run/find-run.ts';
import { whenSettled } from '../../state/settled.ts';
import { runProgram } from '../../talosctl/child.ts';
import { createMaintenanceClient } from '../../talosctl/maintenance.ts';
import { AppError } from '../../text/errors.ts';
import { quoteForShell } from '../../text/shell-quote.ts';
import type { Engine } from '../engine.ts';
import type { ClusterSetup } from '../find.ts';
import { readHistory } from '../history.ts';
import { askClusterId } from '../run/unfinished-run.ts';
import { dialled } from '../way.ts';

/** For kubeconfig and events together, in ms. */
const kubernetesMs = 10_000;

/** A command line with the program and the flags that it needs to reach this cluster when it is typed here. */
function typedFor({ settings, way, faults }: ClusterSetup): AsTyped {
  const { talosconfig, talosctlPath, endpoints } = settings;
  // Nobody else reaches a practice cluster.
  if (faults !== null || talosconfig === null) return (command) => command;
  const { talosconfig: file, context, by } = way.identity;
  const places = userPlaces();
  const named = variable(places, 'TALOSCONFIG');
  const usual = named
    ? expandPath(named, places.workingDirectory, places.homeDirectory)
    : ownTalosconfig(places);
  const ofContext = by === undefined && talosconfig.contextNames.length < 2 ? [] : ['--context', context];
  const isListed = endpoints.some((one) => talosconfig.endpoints.includes(one));
  const flags = [...ofContext, ...(isListed ? [] : ['--endpoints', endpoints.join(',')])];
  const ofFile = by === undefined && file === usual ? [] : ['--talosconfig', file];
  const completed = (line: string, more: readonly string[]): string =>
    more.length === 0 ? line : `${line} ${quoteForShell(more)}`;
  return (command) => {
    // With a jump host, the talosconfig is on that machine.
    if (command.startsWith('talos-tui ')) return completed(command, by ? flags : [...ofFile, ...flags]);
    if (!command.startsWith('talosctl ')) return command;
    const line = `${quoteForShell([talosctlPath])}${command.slice('talosctl'.length)}`;
    const whole = completed(line, [...ofFile, ...flags]);
    return by ? quoteForShell([...by, whole]) : whole;
  };
}

/** What the doctor reads beyond the live view; it ends with the engine at the latest. */
export function openDoctor(engine: Engine, found: ClusterSetup): Doctor {
  const { program, way, settings, stateFolder } = found;
  const { store: cluster, client, feed, survey, surveyStore, beforeStop } = engine;
  const maintenance = createMaintenanceClient(program, runProgram);

  async function readWarnings(signal: AbortSignal): Promise<readonly PodWarning[]> {
    // Just after the start it is not known yet who can give it.
    await whenSettled(cluster, kubernetesMs, (state) => controlPlaneTellers(state) !== null);
    const kubeconfig = await kubeconfigNow(survey, cluster, signal);
    if ('error' in kubeconfig) throw new AppError(kubeconfig.error.kind, kubeconfig.error.message);
    const { listWarnings } = await import('../../kubernetes/list-warnings.ts');
    return listWarnings(kubeconfig.value, dialled(way, { signal, timeoutMs: kubernetesMs }));
  }

  async function readWayBack(): Promise<WayBack | null> {
    const known = () => lastValue(surveyStore.getState().cluster.clusterId);
    if (known() === null) await askClusterId(engine);
    const last = endedRuns(stateFolder, known() ?? '').find(
      ({ state }) => upgradeIn(state.plan.task) !== null,
    );
    const { from, to } = (last && upgradeIn(last.state.plan.task)) ?? {};
    return last && from && to && wayBackOf(last.state).length > 0 ? { from, to } : null;
  }

  const doctor = createDoctor({
    cluster,
    client,
    askAll: feed.askAll,
    // Behind a jump host, this machine does not see them.
    look: async (address, signal) => (way.link === null ? maintenance.look(address, signal) : 'silent'),
    readWarnings,
    readChanges: () => readHistory(found, cluster.getState()),
    readWayBack,
    toFailure(error) {
      if (error instanceof AppError) return error.toFailure();
      throw error;
    },
    muted: settings.doctor.muted,
    asTyped: typedFor(found),
    now: Date.now,
  });
  beforeStop(async () => doctor.stop());
  return doctor;
}
