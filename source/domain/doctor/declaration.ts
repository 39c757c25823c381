import type { ReadingName, ReadingValues } from '../base/freshness.ts';
import { getLoadError, type Loaded } from '../base/loaded.ts';
import type { PastChange } from '../cluster/history/history.ts';
import type { KubernetesMachine } from '../cluster/inventory/kubernetes-nodes.ts';
import { isUnresponsive, type NodeRecord } from '../cluster/nodes/node.ts';
import type { PodWarning } from '../tabs/pods.ts';
import type { DiagnosedNode } from './diagnosed-node.ts';
import { completeFindings, createCheck, type DoctorCheck, type Findings } from './finding.ts';

// A check declares what it reads, from which nodes and when, and its rule. The rounds, the confirming read, the log that
// the screen opens and the printed command follow from that (docs/dev/recipes.md).

export type ReadingLookup = DiagnosedNode['getReading'];

/** @param context - all nodes, and what has been read from this one */
export type ReadFilter = (
  node: NodeRecord,
  context: { readonly all: readonly NodeRecord[]; readonly getReading: ReadingLookup },
) => boolean;

/** What can change a reading within a boot. A routine round skips it until then, but for an hour at most. */
export type ChangeSource = 'anything' | 'status event' | 'configuration' | 'nothing';

/** A reading, and the nodes to read it from. */
export interface DoctorRead {
  readonly reading: ReadingName;
  readonly argument?: string | undefined;
  /** The default is every node. */
  readonly from?: ReadFilter;
}

/** One reading that the doctor's rounds make. */
export interface RoundRead extends DoctorRead {
  /** It is large, so `from` leaves out a large cluster's workers. They are read afterwards, in groups. */
  readonly scansWorkers?: true;
  /** The second pass knows the results of the first. With `on a problem`, it skips the nodes that have none. */
  readonly when?: 'first pass' | 'second pass' | 'on a problem';
  /** The default is `anything`. */
  readonly changesWith?: (getReading: ReadingLookup) => ChangeSource;
  /** If these readings are fresh and pass the test, this one is an empty list, and takes no call. */
  readonly emptyIf?: {
    readonly readings: readonly ReadingName[];
    readonly test: (getReading: ReadingLookup) => boolean;
  };
}

export interface NodeCheckContext {
  readonly nodes: readonly NodeRecord[];
  /** The changes that talos-tui has made to this node, oldest first. */
  readonly ownChanges: readonly PastChange[];
}

/** What the first pass has shown. */
export interface FirstPassResult {
  readonly diagnosedNodes: readonly DiagnosedNode[];
  /** The addresses of the nodes that have a problem. */
  readonly unhealthy: ReadonlySet<string>;
  readonly machines: Loaded<readonly KubernetesMachine[]>;
  readonly warnings: Loaded<readonly PodWarning[]>;
  /** Counts the live view's routine rounds. It is null in any other. */
  readonly routineTurn: number | null;
}

export interface CheckDeclaration<Inputs extends readonly unknown[]> {
  /** What the live view's feed reads anyway is not listed. */
  readonly reads: readonly RoundRead[];
  /** These two plan the reads whose nodes or arguments depend on the whole cluster. */
  readonly planFirstPass?: (nodes: readonly NodeRecord[], now: number) => readonly DoctorRead[];
  readonly planSecondPass?: (result: FirstPassResult) => readonly DoctorRead[];
  readonly run: (...inputs: Inputs) => DoctorCheck | readonly DoctorCheck[] | null;
}

export type NodeCheckDeclaration = CheckDeclaration<[diagnosed: DiagnosedNode, context: NodeCheckContext]>;

interface NodeCheckInput<T>
  extends Pick<DoctorCheck, 'name' | 'command' | 'area'>,
    Required<Pick<DoctorCheck, 'source'>> {
  readonly loaded: Loaded<T>;
  findings(value: T): Findings;
  summary(value: T): string;
}

/** Runs a rule on one reading, or says why that is missing. */
export function buildNodeCheck<T>(node: NodeRecord, input: NodeCheckInput<T>): DoctorCheck {
  const { name, command, source, area, loaded, findings, summary } = input;
  const error = getLoadError(loaded);
  const common = { source, area, error, node: node.address };
  if ((loaded.status !== 'ok' && loaded.status !== 'stale') || isUnresponsive(node)) {
    const state = loaded.status === 'loading' && !isUnresponsive(node) ? 'reading' : 'not read';
    return createCheck(name, command, null, { ...common, state });
  }
  const found = completeFindings(findings(loaded.value), node.address).map((finding) =>
    loaded.status === 'stale' ? { ...finding, staleSince: loaded.at } : finding,
  );
  const state = error === null ? 'read' : 'not read';
  return createCheck(name, command, found, { ...common, state, summary: summary(loaded.value) });
}

export interface NodeCheckSpec<K extends ReadingName>
  extends Pick<DoctorCheck, 'name' | 'command' | 'area'>,
    Pick<NodeCheckDeclaration, 'planSecondPass'>,
    RoundRead {
  readonly reading: K;
  /** The reading shows a state, without saying how long that has lasted. */
  readonly isUndated?: true;
  readonly alsoReads?: readonly RoundRead[];
  /** The default is every node. */
  readonly appliesTo?: (diagnosed: DiagnosedNode) => boolean;
  findings(value: ReadingValues[K], diagnosed: DiagnosedNode, context: NodeCheckContext): Findings;
  summary(value: ReadingValues[K]): string;
}

/** Declares a check that runs one rule on one main reading of each node. */
export function declareNodeCheck<K extends ReadingName>(spec: NodeCheckSpec<K>): NodeCheckDeclaration {
  const { reading, argument, isUndated, planSecondPass, alsoReads = [], appliesTo = () => true } = spec;
  const source = { reading, ...(argument && { argument }), ...(isUndated && { isUndated }) };
  return {
    reads: [spec, ...alsoReads],
    ...(planSecondPass && { planSecondPass }),
    run(diagnosed, context) {
      if (!appliesTo(diagnosed)) return null;
      const loaded = diagnosed.getReading(reading, argument);
      const findings = (value: ReadingValues[K]): Findings => spec.findings(value, diagnosed, context);
      return buildNodeCheck(diagnosed.node, { ...spec, source, loaded, findings });
    },
  };
}
