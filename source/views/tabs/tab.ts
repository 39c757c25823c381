import type { NodeComparison } from '../../domain/drift/drift-state.ts';
import type { NodeRecord } from '../../domain/node.ts';
import type { ImageSort } from '../../domain/tabs/containers.ts';
import type { FileSort } from '../../domain/tabs/files.ts';
import type { PodSort } from '../../domain/tabs/pods.ts';
import type { ClusterState } from '../../state/cluster.ts';
import type { PartReading } from '../../state/tabs/tab-store.ts';
import type { PartName, PartValue, WantedPart } from '../../talosctl/tabs/parts.ts';
import type { Sheet } from '../sheet.ts';

/** The user's choices in the tabs of the node screen. */
export interface TabChoices {
  /** The service with all its events shown; null if none. */
  readonly services: { readonly opened: string | null };
  readonly containers: { readonly sort: PodSort };
  readonly processes: { readonly sort: 'cpu' | 'memory' | 'pid' | 'command'; readonly isTree: boolean };
  readonly network: {
    /** Include links that Kubernetes and the kernel created. */
    readonly isWhole: boolean;
    readonly connections: 'port' | 'machine' | 'each';
    /** Include the programs of connections, which costs the node more. */
    readonly hasPrograms: boolean;
  };
  /** Secrets stay hidden until the user asks for them, every time. */
  readonly configuration: { readonly showsSecrets: boolean };
  /**
   * The directory shown, and how: as a list or as disk usage. `measured`: a parent whose usage reading covers this
   * directory; null if it has its own. `asked`: a file that may contain secrets and opens only when requested a second
   * time; null if none.
   */
  readonly files: {
    readonly path: string;
    readonly mode: 'list' | 'usage';
    readonly sort: FileSort;
    readonly measured: string | null;
    readonly asked: string | null;
  };
  /** Full name of the shown type; null while the user picks one. `id`: a single resource as YAML. */
  readonly resources: {
    readonly type: string | null;
    readonly id: string | null;
    readonly isWatched: boolean;
    readonly showsSecrets: boolean;
  };
  readonly images: { readonly namespace: 'system' | 'cri'; readonly sort: ImageSort };
}

/** The choices after leaving a tab: secrets are hidden again. */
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

export const initialChoices: TabChoices = {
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
  /** The live view. Tabs do not read its data again. */
  readonly cluster: ClusterState;
  readonly choices: TabChoices;
  /** The last reading of a part of the tab. */
  read<K extends PartName>(part: K, words?: readonly string[]): PartReading<PartValue<K>>;
  /** How its configuration compares with the configuration folder; missing if that is not read. */
  readonly comparison?: NodeComparison | undefined;
  /** The coarse clock, in ms since the epoch, so that the screen does not change every second. */
  readonly now: number;
}

/** A tab of the node screen, and the equivalent command without a screen. */
export interface TabDefinition {
  /** In the tab bar, if it is not its name. */
  readonly title?: string;
  /** Refresh interval while the tab is shown, counted from the last response, in ms; null: only on `r`. */
  readonly everyMs: number | null;
  /** True if its data must be forgotten when the tab is hidden, because it contains secrets. */
  readonly forgets?: true | ((choices: TabChoices) => boolean);
  /** True if it shows rates, which need two readings. */
  readonly hasRates?: true;
  /**
   * The parts to read, besides the live view.
   * @param node - null while unknown
   */
  parts(choices: TabChoices, node: NodeRecord | null): readonly WantedPart[];
  /** Commands of the live view that it shows, e.g. `['service']`; the tab does not run them itself. */
  live?(input: TabInput): readonly (readonly string[])[];
  /** Pure: the same input gives the same sheet. */
  sheet(input: TabInput): Sheet;
  /** The data for `--json`; by default the values of its parts by name. Never contains hidden secrets. */
  json?(input: TabInput): unknown;
}
