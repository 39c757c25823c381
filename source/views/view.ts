import type { ActionRequest } from '../domain/actions/types.ts';
import type { Answer } from '../domain/base/frame.ts';
import type { GuardedCommand } from '../domain/talos/roles.ts';
import type { ClusterState } from '../state/cluster.ts';
import type { DetailLine, SheetSection, TabName } from './sheet.ts';

/** The displayed name comes first, then the synonyms that users of talosctl, kubectl, k9s and Linux type. */
export type PaletteEntryNames = readonly [name: string, ...synonyms: string[]];

/** `Own` is the data that only this view needs. It is read while the view's page is open, or once for its command. */
export interface ViewInput<Own = null> {
  readonly cluster: ClusterState;
  readonly viewState: Own;
  /** The addresses of the nodes marked on screen or named on the command line, or of all nodes if none are. */
  readonly nodes: readonly string[];
  /** The time is in ms since the epoch. On the screen it comes from the coarse clock. */
  readonly now: number;
  /** If this is set (`doctor --checks`), the report names its checks instead of counting them. */
  readonly listsChecks?: boolean;
  /** The output goes to no terminal, so news of releases would only fill cron's mail. */
  readonly omitsReleases?: boolean;
}

export interface ReportSection extends SheetSection {
  /** Footnotes are printed below the table to explain its values. */
  readonly footnotes?: readonly string[];
  /** If only this section is requested, the command prints it without the report's summary lines. */
  readonly isAlone?: true;
  /** The section is a list of findings, so each row is printed with its details. */
  readonly isList?: true;
}

/** A report defines what a command prints about the cluster. `commands/views` can print any report. */
export interface CommandReport<Own = null> {
  /** Returns the summary lines at the top of the report. */
  head(input: ViewInput<Own>): readonly string[];
  sections(input: ViewInput<Own>): readonly ReportSection[];
  /** Returns the last lines of the report, e.g. about what could not be read. */
  foot?(input: ViewInput<Own>): readonly string[];
  /** Warnings are printed to standard error. */
  warnings?(input: ViewInput<Own>): readonly string[];
  json(input: ViewInput<Own>): object;
  exitCode(input: ViewInput<Own>): number;
  /** The exit code if nodes may be missing from the list. The default is 1. */
  readonly partialExitCode?: number;
}

/** An action is a key that changes the cluster. The change is planned, shown and confirmed elsewhere. */
export interface ViewAction<Row> {
  /** The default key. */
  readonly key: string;
  /** Users rebind the key by this name under `keys` in config.json. */
  readonly name: string;
  readonly footer: string;
  /** Stands beside the key under "what now". Null if nothing calls for the action, whose key still works. */
  goal(row: Row, cluster: ClusterState): string | null;
  readonly description: string;
  readonly searchNames?: PaletteEntryNames;
  /** Set if the action is available only when something is wrong. Its key then comes first in the footer. */
  readonly isRemedy?: true;
  /** The talosconfig must be allowed to run this command. */
  readonly needs: GuardedCommand;
  /** Returns the request for the selected row, or the reason that there is none now. */
  request(row: Row, cluster: ClusterState): ActionRequest | string;
}

/** A view defines a page about the cluster and its keys. `ui/views` draws it. Most are also a `CommandReport`. */
export interface ViewDefinition<Row, Own = null> {
  readonly title: string;
  /** The view is not about the current cluster, so it opens from every pane, even if there are no nodes. */
  readonly isOfAll?: true;
  /** This key opens the view from the node list. */
  readonly key: string;
  /** Users rebind the key by this name in config.json. */
  readonly keyName: string;
  readonly description: string;
  readonly searchNames?: PaletteEntryNames;
  /** Returns true if users probably need the view now, which puts its key first in the node list's footer. */
  isWanted?(cluster: ClusterState): boolean;
  /** The help shows this text for `r`. */
  readonly refresh: string;
  /** The help shows this text for `/`. A view without it has no filter. */
  readonly filter?: string;
  rows(input: ViewInput<Own>): readonly Row[];
  /** The key must be unique and stable, so that the cursor stays on the row. */
  getKey(row: Row): string;
  /** Returns the addresses of the row's nodes, so that the page can open on the selected node's row. */
  getNodes(row: Row): readonly string[];
  getTitle(row: Row): string;
  /** Returns true for the row on which the cursor starts. The default is the first row. */
  isInitial?(row: Row): boolean;
  table(input: ViewInput<Own>): SheetSection;
  /** It stands in row 2. */
  verdict(input: ViewInput<Own>): Answer;
  /** Remarks are about the whole view, and appear below its verdict. */
  remarks(input: ViewInput<Own>): readonly DetailLine[];
  /** A key that needs a row shows this message while there are none, e.g. "no etcd members found yet". */
  readonly none: string;
  /** Returns the content of the page while there are no rows. */
  waiting(input: ViewInput<Own>): readonly DetailLine[];
  readonly actions: readonly ViewAction<Row>[];
  /** The log of this Talos service explains the rows. */
  readonly log?: string;
  /** This tab of the node screen has the same rows and keys. */
  readonly tab?: TabName;
}
