import { existsSync } from 'node:fs';
import { loadPracticeKeyBindings } from '../../config/load.ts';
import { expandPath, type HostEnv } from '../../config/paths.ts';
import { resolveSettings } from '../../config/resolve.ts';
import type { Settings } from '../../config/settings.ts';
import { extraContextSettings } from '../../simulator/practice/practice.ts';
import { readScenario } from '../../simulator/practice/practice-folder.ts';
import { simulateImageFactory } from '../../simulator/upgrade/factory.ts';
import { getTimelineFolder } from '../../state/timeline/note-files.ts';
import { AppError } from '../../text/errors.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import { createPracticeCommandLines } from '../command-lines.ts';
import type { DemoChoice, ProgramOptions } from '../program-options.ts';
import { createLocalTransport } from '../transport.ts';
import { createFaultControls, openPracticeClusters, type PracticeClusterSet } from './practice.ts';
import { recallPracticeLoad, seedPracticeTimeline } from './practice-night.ts';

/** Practice machines reboot within half a minute, so the waits after a reboot are shorter too. */
const practiceWaits = { steadyTime: 5, podWatchTime: 10, patience: 40 };

function expandSnapshotPath(demo: DemoChoice, { workingDirectory, homeDirectory }: HostEnv): DemoChoice {
  if (typeof demo === 'string') return demo;
  return { snapshot: expandPath(demo.snapshot, workingDirectory, homeDirectory) };
}

/** @throws AppError for flags that do not suit this cluster */
async function resolvePracticeSettings(
  options: ProgramOptions,
  locations: HostEnv,
  world: PracticeClusterSet,
  context: string,
): Promise<Settings> {
  const { practice } = world.get(context);
  const { role, notAfter } = practice.certificate();
  // Flags such as --nodes are meant for a real cluster. They apply here only if --demo asked for this cluster.
  const shouldUseFlags = options.demo !== null && context === world.first;
  const applicableFlags = shouldUseFlags ? { ...options.flags, config: undefined, context: undefined } : {};
  // Bare machines have no talosconfig until their cluster is created.
  const talosconfig = existsSync(practice.talosconfigPath) ? practice.talosconfigPath : undefined;
  const flags = { ...applicableFlags, readOnly: options.flags.readOnly, talosconfig };
  const settings = await resolveSettings({ ...locations, flags, practice: true });
  const marks = context === world.first ? undefined : extraContextSettings[context];
  return {
    ...settings,
    ...(await loadPracticeKeyBindings(locations, options.flags.config)),
    upgrade: { ...settings.upgrade, ...practiceWaits },
    readOnly: settings.readOnly || marks?.readOnly === true,
    production: marks?.production === true,
    roles: [role],
    certificateNotAfter: notAfter,
  };
}

const createPracticeTransport: typeof createLocalTransport = (settings, program) =>
  Object.assign(createLocalTransport(settings, program), { isPractice: true as const });

/** Creates a practice cluster, which exists until `remove` is called. @throws AppError for invalid options */
export async function createPracticeSetup(
  options: ProgramOptions,
  demo: DemoChoice,
  locations: HostEnv,
): Promise<ClusterSetup> {
  if (demo === 'bare' && options.flags.folder) {
    const hint = 'Omit --folder: the files of a practice deployment are deleted on exit.';
    throw new AppError('configuration', 'Practice machines are not deployed from your own folder.', hint);
  }
  const world = await openPracticeClusters(expandSnapshotPath(demo, locations), options.faults);
  const open = async (context: string): Promise<ClusterSetup> => {
    const { practice, program, openApi, stateFolder, configuration } = world.get(context);
    const settings = await resolvePracticeSettings(options, locations, world, context);
    if (demo === 'homelab' && context === world.first) {
      const cluster = { clusterKey: settings.talosconfig?.clusterKey ?? null, context };
      seedPracticeTimeline(getTimelineFolder(stateFolder, cluster), readScenario(practice.directory));
    }
    const transport = createPracticeTransport(settings, program);
    return {
      settings,
      typedNames: new Map(),
      transport,
      commandLines: createPracticeCommandLines(demo, () => transport.identity),
      program,
      openLink: null,
      ownTalosconfig: practice.talosconfigPath,
      settleAgain: () => resolvePracticeSettings(options, locations, world, context),
      beforeKubernetes: openApi,
      faults: createFaultControls(practice),
      stateFolder,
      practiceFingerprint: practice.fingerprint,
      recallLoad: () => recallPracticeLoad({ ...readScenario(practice.directory), startedAt: Date.now() }),
      // A folder given by a flag replaces the practice folder. config.json is ignored here, so it cannot set one.
      practiceConfiguration: settings.configDirectory === null ? configuration : null,
      practiceFactory: async (url, _redirects, body) => simulateImageFactory(practice.directory, url, body),
      reopen: () => open(context),
      others: { resolve: (other) => resolvePracticeSettings(options, locations, world, other), open },
      leave: () => {},
      remove: world.remove,
    };
  };
  try {
    const { context } = options.flags;
    return await open(context !== undefined && world.has(context) ? context : world.first);
  } catch (error) {
    world.remove();
    throw error;
  }
}
