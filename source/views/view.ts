import type { ActionRequest } from '../domain/actions/types.ts';
import type { GuardedCommand } from '../domain/roles.ts';
import type { ClusterState } from '../state/cluster.ts';
import type { Detail, Section, TabName } from './sheet.ts';

/**
 * What a view is made from.
 * `Own`: the state of readings that only it needs. They run while its page is open, or once for its command.
 */
export interface ViewInput<Own = null> {
  /** The live view. */
  readonly cluster: ClusterState;
  readonly own: Own;
  /** Addresses of the nodes that it is about: those marked on the screen or named after the command; else all. */
  readonly nodes: readonly string[];
  /** In ms since the epoch; on the screen the coarse clock. */
  readonly now: number;
  /** `doctor --checks`: the report names its checks instead of counting them. */
  readonly listsChecks?: boolean;
}

/** A part of what a command prints. */
export interface ReportSection extends Section {
  /** Below the table: what its values mean. */
  readonly footnotes?: readonly string[];
  /** True if the command prints it without the lines about the whole if only this part is wanted. */
  readonly isAlone?: true;
  /** True for a list of findings: each row is printed with its details. */
  readonly isList?: true;
}

/** What a command prints about the cluster. `commands/views` prints any report. */
export interface Report<Own = null> {
  /** The lines about the whole. */
  head(input: ViewInput<Own>): readonly string[];
  sections(input: ViewInput<Own>): readonly ReportSection[];
  /** The last lines, e.g. what could not be read. */
  foot?(input: ViewInput<Own>): readonly string[];
  /** For standard error. */
  warnings?(input: ViewInput<Own>): readonly string[];
  json(input: ViewInput<Own>): object;
  exitCode(input: ViewInput<Own>): number;
}

/** The state of the whole, in a sentence. */
export interface ViewVerdict {
  readonly text: string;
  readonly gravity: 'fine' | 'warning' | 'grave' | 'not known' | 'plain';
}

/** A key that changes something. What it does is planned, shown and confirmed elsewhere. */
export interface ViewAction<Row> {
  /** The usual key. */
  readonly key: string;
  /** For `keys` in config.json. */
  readonly name: string;
  readonly footer: string;
  readonly description: string;
  /** True if it is only possible when something is wrong: then its key comes first in the footer. */
  readonly isRemedy?: true;
  /** What the talosconfig must be allowed to do. */
  readonly needs: GuardedCommand;
  /** The request for the selected row, or why there is none now. */
  request(row: Row, cluster: ClusterState): ActionRequest | string;
}

/** A page about the cluster, and its keys. `ui/views` draws any view. Most views are also a `Report`. */
export interface View<Row, Own = null> {
  /** The title of the page. */
  readonly title: string;
  /** True if it is not about the cluster on the screen: then it opens from every pane, and without nodes. */
  readonly isOfAll?: true;
  /** Opens it from the nodes. */
  readonly key: string;
  /** The name of this key in config.json. */
  readonly keyName: string;
  /** True if the key came later than users' own keys: see `yields` of a binding. */
  readonly yields?: true;
  /** What the key does, for the help. */
  readonly description: string;
  /** Whether users most likely want it now: then its key comes first in the footer of the nodes. */
  isWanted?(cluster: ClusterState): boolean;
  /** What `r` does, for the help. */
  readonly refresh: string;
  /** What `/` does, for the help; missing if the page needs no filter. */
  readonly filter?: string;
  rows(input: ViewInput<Own>): readonly Row[];
  /** Unique and stable, so that the cursor stays on the row. */
  keyOf(row: Row): string;
  /** The addresses of its nodes: the page opens with the cursor on the selected node. */
  nodesOf(row: Row): readonly string[];
  /** What it is, in a few words. */
  titleOf(row: Row): string;
  /** The row to start on, if not the first. */
  isInitial?(row: Row): boolean;
  /** The same rows as a table. */
  table(input: ViewInput<Own>): Section;
  verdict(input: ViewInput<Own>): ViewVerdict;
  /** More about the whole, below the title of the page. */
  remarks(input: ViewInput<Own>): readonly Detail[];
  /** What keys say while there are no rows, e.g. "no etcd members found yet". */
  readonly none: string;
  /** What the page says then. */
  waiting(input: ViewInput<Own>): readonly Detail[];
  readonly actions: readonly ViewAction<Row>[];
  /** The Talos service whose log explains a row. */
  readonly log?: string;
  /** The tab of the node screen with the same rows and keys. */
  readonly tab?: TabName;
}
