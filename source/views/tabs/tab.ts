import type { ReadingName, ReadingValues } from '../../domain/base/freshness.ts';
import type { FactName, NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { NodeComparison } from '../../domain/drift/drift-state.ts';
import type { ImageSortKey } from '../../domain/tabs/containers.ts';
import type { FileSortKey } from '../../domain/tabs/files.ts';
import type { PodSortKey } from '../../domain/tabs/pods.ts';
import type { ClusterState } from '../../state/cluster.ts';
import type { StoredReading } from '../../state/tabs/tab-store.ts';
import type { ReadingRequest } from '../../talosctl/readings/table.ts';
import type { Sheet } from '../sheet.ts';

export interface TabChoices {
  /** The opened service, if any, shows all its events. */
  readonly services: { readonly opened: string | null };
  readonly containers: { readonly sort: PodSortKey };
  readonly processes: { readonly sort: 'cpu' | 'memory' | 'pid' | 'command'; readonly isTree: boolean };
  readonly network: {
    /** If this is true, the tab also shows the links that Kubernetes and the kernel created. */
    readonly isWhole: boolean;
    readonly connections: 'port' | 'machine' | 'each';
    /** If this is true, the tab shows each connection's program, which puts more load on the node. */
    readonly hasPrograms: boolean;
  };
  /** Secrets stay hidden until the user asks for them, every time. */
  readonly configuration: { readonly showsSecrets: boolean };
  /**
   * `measured` is the parent directory whose disk usage reading covers `path`, or null if `path` is measured itself.
   * `asked` is a file that may contain secrets, which opens only if the user requests it a second time.
   */
  readonly files: {
    readonly path: string;
    readonly mode: 'list' | 'usage';
    readonly sort: FileSortKey;
    readonly measured: string | null;
    readonly asked: string | null;
  };
  /** `type` is the shown type's full name, or null while the user picks one. `id` selects one resource as YAML. */
  readonly resources: {
    readonly type: string | null;
    readonly id: string | null;
    readonly isWatched: boolean;
    readonly showsSecrets: boolean;
  };
  readonly images: { readonly namespace: 'system' | 'cri'; readonly sort: ImageSortKey };
}

/** Secrets are hidden again whenever the user leaves a tab. */
export function withSecretsHidden(choices: TabChoices): TabChoices {
  const { configuration, resources, files } = choices;
  if (!configuration.showsSecrets && !resources.showsSecrets && files.asked === null) return choices;
  return {
    ...choices,
    configuration: { ...configuration, showsSecrets: false },
    resources: { ...resources, showsSecrets: false },
    files: { ...files, asked: null },
  };
}

export const initialTabChoices: TabChoices = {
  services: { opened: null },
  containers: { sort: 'name' },
  processes: { sort: 'cpu', isTree: false },
  network: { isWhole: false, connections: 'port', hasPrograms: false },
  configuration: { showsSecrets: false },
  files: { path: '/var', mode: 'list', sort: 'name', measured: null, asked: null },
  resources: { type: null, id: null, isWatched: false, showsSecrets: false },
  images: { namespace: 'cri', sort: 'size' },
};

export interface TabInput {
  readonly node: NodeRecord;
  /** The state of the live view. Tabs reuse its data instead of reading it again. */
  readonly cluster: ClusterState;
  readonly choices: TabChoices;
  read<K extends ReadingName>(reading: K, words?: readonly string[]): StoredReading<ReadingValues[K]>;
  /** This compares the node with the configuration folder. It is missing if the folder has not been read. */
  readonly comparison?: NodeComparison | undefined;
  /** The time is in ms since the epoch. It comes from the coarse clock, so that the screen does not change every second. */
  readonly now: number;
}

/** This defines a tab of the node screen and its equivalent non-interactive command. */
export interface TabDefinition {
  /** The title in the tab bar defaults to the tab's name. */
  readonly title?: string;
  /** A visible tab refreshes this long after its last response. If this is null, only `r` refreshes it. */
  readonly everyMs: number | null;
  /** If this is or returns true, the tab's data contains secrets and is discarded when the tab is hidden. */
  readonly shouldDiscard?: true | ((choices: TabChoices) => boolean);
  /** The facts of the live view that the tab shows or depends on. The default is all of them. */
  readonly facts?: readonly FactName[];
  /** Returns what to read in addition to the live view. `node` is null while the node is unknown. */
  readings(choices: TabChoices, node: NodeRecord | null): readonly ReadingRequest[];
  /** Lists the live view's commands whose data the tab shows, e.g. `['service']`. The tab does not run them. */
  live?(input: TabInput): readonly (readonly string[])[];
  /** This must be pure, so that the same input gives the same sheet. */
  sheet(input: TabInput): Sheet;
  /** Returns the data for `--json`, without hidden secrets. The default is each reading's value by name. */
  json?(input: TabInput): unknown;
}
