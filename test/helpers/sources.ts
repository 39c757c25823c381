import { openExtensionsSource } from '../../source/program/extensions/extensions.ts';
import { createAppListStore } from '../../source/state/apps/app-list.ts';
import { initialDoctorState } from '../../source/state/doctor/doctor.ts';
import { createRecoveryManager } from '../../source/state/recovery/recoveries.ts';
import { emptyTabsState } from '../../source/state/tabs/tab-store.ts';
import { emptyTimeline } from '../../source/state/timeline/recorder.ts';
import { createManifestsUpdateSource } from '../../source/state/upgrade-k8s/manifests-source.ts';
import type { PageSources } from '../../source/ui/core/data-sources.ts';

const unexpected = (what: string) => (): never => {
  throw new Error(`unexpected: ${what}`);
};

const noKubeconfig = { isReading: false, offered: null, failure: null, preview: null } as const;
/** Without a configuration folder. */
export const noDrift = { folder: { kind: 'none' }, nodes: {} } as const;
const noContexts = { entries: null, failure: null } as const;
const noRenewal = { kind: 'idle' } as const;
const noSupport = { version: null, parts: [], isRunning: false } as const;

/** Sources of which nothing is expected: a test gives those that it is about. */
export function fakeSources(given: Partial<PageSources> = {}): PageSources {
  return {
    actions: {
      getState: () => null,
      subscribe: () => () => {},
      // Asked by keys that say why they cannot act: it changes nothing.
      plan: (request) => ({ request, title: '', steps: [] }),
      begin: unexpected('begin an action'),
      confirm: unexpected('confirm an action'),
      retry: unexpected('retry an action'),
      skip: unexpected('skip an action'),
      close: unexpected('close an action'),
    },
    power: {
      prepare: unexpected('new configurations'),
      plan: unexpected('power plan'),
      begin: unexpected('power run'),
    },
    doctor: {
      getState: () => initialDoctorState,
      subscribe: () => () => {},
      start: () => {},
      stop: () => {},
      collect: unexpected('collect'),
    },
    extensions: openExtensionsSource({
      url: 'https://factory.talos.dev',
      download: unexpected('a request to the factory'),
    }),
    timeline: { getState: () => emptyTimeline, subscribe: () => () => {}, again: () => {} },
    files: {
      snapshotPath: () => '/state/snapshots/etcd.db',
      newestSnapshot: () => undefined,
      takeSnapshot: unexpected('snapshot'),
      kubeconfig: {
        getState: () => noKubeconfig,
        subscribe: () => () => {},
        paths: unexpected('kubeconfig paths'),
        open: unexpected('open the kubeconfig'),
        loadPreview: unexpected('look at the kubeconfig'),
        write: unexpected('write the kubeconfig'),
        close: () => {},
      },
      support: {
        getState: () => noSupport,
        subscribe: () => () => {},
        folder: unexpected('support folder'),
        canEncrypt: () => null,
        plan: unexpected('plan of support bundles'),
        open: unexpected('open support'),
        start: unexpected('support'),
        close: () => {},
      },
    },
    recovery: createRecoveryManager({ blocker: () => null, work: unexpected('a backup, restore or replacement') }),
    tabs: {
      getState: () => emptyTabsState,
      subscribe: () => () => {},
      want: () => {},
      again: unexpected('read a tab again'),
      readFile: unexpected('read a file'),
      command: () => null,
    },
    drift: {
      getState: () => noDrift,
      subscribe: () => () => {},
      refresh: () => {},
      patch: unexpected('patch of a difference'),
      place: unexpected('place of a difference'),
      forFolder: unexpected('patch for the folder'),
      versions: { propose: unexpected('propose versions'), toggle: () => {}, write: unexpected('write versions') },
      saveClusterSettings: unexpected('write into the folder'),
      trust: unexpected('trust a folder'),
      patches: { propose: () => {}, change: unexpected('assign a patch'), save: unexpected('save patches') },
    },
    conversion: {
      open: () => {},
      close: () => {},
      find: unexpected('plan a conversion'),
      write: unexpected('convert'),
    },
    certificate: {
      getState: () => noRenewal,
      subscribe: () => () => {},
      file: '~/.talos/config',
      blocker: () => null,
      command: () => null,
      renew: unexpected('renew the certificate'),
      reset: () => {},
      recoveryCommand: () => '',
    },
    contexts: {
      getState: () => noContexts,
      subscribe: () => () => {},
      start: unexpected('read the contexts'),
      stop: () => {},
      open: unexpected('open a context'),
    },
    apps: { ...createAppListStore(), setShown() {}, findCrashLogs: async () => [] },
    mutes: { mute: unexpected('mute'), unmute: unexpected('unmute') },
    meters: { want: () => {}, wake: () => {}, setFocus: () => {} },
    manifests: createManifestsUpdateSource(async () => 'current', Date.now),
    editConfiguration: { edit: unexpected('edit a configuration') },
    ...given,
  };
}
