// A run must know whether the user has already seen a warning. It compares keys, because the text may be reworded, gain
// a time, or hold a number that ticks.

/** One matter that a warning reports. A warning that lists several pods has one for each. */
export interface Topic {
  /** Unique in its check, and the same on every node and at any time, e.g. "nearly-full/EPHEMERAL". */
  readonly id: string;
  /** How large the matter is, if the user must hear that it has grown. */
  readonly extent?: number | undefined;
  /** The addresses that it is about, if they are not those that the finding concerns. */
  readonly nodes?: readonly string[];
}

/** A string stands for the topic with that id. */
export type Topics = string | Topic | readonly (string | Topic)[];

export const toTopics = (topics: Topics): readonly Topic[] =>
  [topics].flat().map((topic) => (typeof topic === 'string' ? { id: topic } : topic));

/** One topic on one node. */
export interface WarningKey {
  /** The check and the topic. */
  readonly id: string;
  /** The address, or null for the cluster. */
  readonly node: string | null;
  readonly extent: number;
}

export interface KeyedWarning {
  readonly text: string;
  /** Empty if unknown, as in an old journal. */
  readonly keys: readonly WarningKey[];
}

export const listFindingKeys = (
  check: string,
  { topics = [], concerns }: { readonly topics?: readonly Topic[]; readonly concerns: readonly string[] },
): readonly WarningKey[] =>
  topics.flatMap(({ id, extent = 0, nodes = concerns }) =>
    (nodes.length > 0 ? nodes : [null]).map((node) => ({ id: `${check}/${id}`, node, extent })),
  );

/** Begins the topic of data or a pod that a change loses for good. */
export const lossTopicPrefix = 'loss/';

const graveChecksPattern = /^(etcd|quorum|api-servers|cluster-endpoint|storage|drain|wipe|extensions)/;
/** These come from checks whose other warnings are harmless. */
const graveTopicsPattern =
  /^[^/]+\/(cluster-endpoint|only-endpoint|boot-default|pending\/|upgrader\/|undrained|drain-unknown|pods-unknown|loss\/)/;

/** Whether a check, or a warning's key, is about an outage, the quorum or data. */
export const isGrave = (id: string): boolean => graveChecksPattern.test(id) || graveTopicsPattern.test(id);

/** For a warning that comes from the run itself, not from a check. */
export const makeKeyedWarning = (id: string, node: string | null, text: string): KeyedWarning => ({
  text,
  keys: [{ id, node, extent: 0 }],
});

const covers = (seen: WarningKey, { id, node, extent }: WarningKey): boolean =>
  seen.id === id && seen.node === node && seen.extent >= extent;

/** A warning without keys never counts as seen. */
export const isWarningSeen = ({ keys }: KeyedWarning, seen: readonly WarningKey[]): boolean =>
  keys.length > 0 && keys.every((key) => seen.some((warningKey) => covers(warningKey, key)));

/** Adds the keys that are new or have grown. */
export const addSeenKeys = (seen: readonly WarningKey[], keys: readonly WarningKey[]): readonly WarningKey[] => [
  ...seen,
  ...keys.filter((key) => !seen.some((warningKey) => covers(warningKey, key))),
];
