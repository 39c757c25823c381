import type {
  AdminKubeconfigInfo,
  KubeconfigChange,
  KubeconfigContext,
  KubeconfigEntryKind,
  KubeconfigPlan,
  KubeconfigSummary,
  KubeconfigWriteOptions,
  OtherKubeconfigFile,
} from './types.ts';

/** Tools that display a kubeconfig cannot handle names longer than this. */
const maxContextNameLength = 253;

/** Returns an error message, or null if the name is valid. */
export function validateContextName(name: string): string | null {
  if (name === '') return 'a context needs a name';
  if (name.length > maxContextNameLength) return `the name is longer than ${maxContextNameLength} characters`;
  return /^[^\s\p{C}]+(?: +[^\s\p{C}]+)*$/u.test(name)
    ? null
    : 'names cannot contain invisible characters, or begin or end with a space';
}

const emptySummary: KubeconfigSummary = { clusters: [], users: [], contexts: [], current: null };

/** Tries "homelab", then "homelab-1" and so on, as talosctl does when it does not overwrite. */
function findFreeName(name: string, taken: readonly { readonly name: string }[]): string {
  const isTaken = (candidate: string): boolean => taken.some((entry) => entry.name === candidate);
  if (!isTaken(name)) return name;
  let count = 1;
  while (isTaken(`${name}-${count}`)) count += 1;
  return `${name}-${count}`;
}

interface PlannedEntry {
  readonly name: string;
  readonly change: KubeconfigChange;
}

interface ExistingEntry {
  readonly name: string;
  readonly isSame: boolean;
}

/**
 * `elsewhere` lists the entries in the other kubeconfig files, which a new entry of the same name would hide. `renews`
 * is true if the existing entry is for the same cluster.
 */
function planEntry(
  requested: string,
  inFile: readonly ExistingEntry[],
  elsewhere: readonly ExistingEntry[],
  overwrites: boolean,
  renews: boolean,
): PlannedEntry {
  const existing = inFile.find(({ name }) => name === requested);
  if (existing?.isSame) return { name: requested, change: 'unchanged' };
  if (existing && overwrites) return { name: requested, change: renews ? 'renewed' : 'replaced' };
  const isHiding = elsewhere.some(({ name, isSame }) => name === requested && !isSame);
  const isFree = !existing && !isHiding;
  return { name: isFree ? requested : findFreeName(requested, [...inFile, ...elsewhere]), change: 'added' };
}

function listSameServerContexts(
  { clusters, contexts }: KubeconfigSummary,
  { server }: AdminKubeconfigInfo,
): readonly string[] {
  const same = clusters.filter((cluster) => cluster.server === server).map(({ name }) => name);
  return contexts.filter(({ cluster }) => same.includes(cluster)).map(({ name }) => name);
}

/** Returns the reason why another file in KUBECONFIG prevents the change, or null. */
function findOtherFileBlocker(
  { context }: DraftEntries,
  takenIn: string | null,
  earlier: OtherKubeconfigFile | undefined,
  freeName: string | null,
  { makesCurrent }: KubeconfigWriteOptions,
): string | null {
  if (takenIn !== null) {
    return `${takenIn} already has a context ${context.name}: write to that file to replace it, or use another name, e.g. ${freeName}`;
  }
  if (!makesCurrent || !earlier || earlier.current === context.name) return null;
  return `kubectl takes the current context from ${earlier.path}; change it with kubectl config use-context ${context.name}`;
}

/** `isRenewal` is true if the existing context points to the same server. */
function findContextBlocker(
  draft: DraftEntries,
  isRenewal: boolean,
  isCurrentKept: boolean,
  freeName: string | null,
  { overwrites }: KubeconfigWriteOptions,
): string | null {
  const { context } = draft;
  const problem = validateContextName(context.name);
  if (problem !== null) return problem;
  if (isKubeconfigUpToDate({ entries: toEntryPlans(draft) }))
    return isCurrentKept ? 'already up to date; nothing to change' : null;
  if (freeName === null || overwrites) return null;
  const what = isRenewal ? 'renew it, as the server is the same' : 'replace it';
  return `the context ${context.name} already exists: ${what}, or use another name, e.g. ${freeName}`;
}

export const isKubeconfigUpToDate = ({ entries }: Pick<KubeconfigPlan, 'entries'>): boolean =>
  Object.values(entries).every(({ change }) => change === 'unchanged');

interface DraftEntries {
  readonly cluster: PlannedEntry;
  readonly user: PlannedEntry;
  readonly context: PlannedEntry;
}

/** Another cluster may use the same names. Replacing an entry changes every context that uses it. */
function listAffectedContexts(
  { cluster, user, context }: DraftEntries,
  { contexts }: KubeconfigSummary,
): readonly string[] {
  const isReplaced = ({ change }: PlannedEntry): boolean => change === 'renewed' || change === 'replaced';
  const uses = (kubeconfigContext: KubeconfigContext): boolean =>
    (isReplaced(cluster) && kubeconfigContext.cluster === cluster.name) ||
    (isReplaced(user) && kubeconfigContext.user === user.name);
  return contexts
    .filter((kubeconfigContext) => kubeconfigContext.name !== context.name && uses(kubeconfigContext))
    .map(({ name }) => name);
}

function toEntryPlans({ cluster, user, context }: DraftEntries): KubeconfigPlan['entries'] {
  const entry = <K extends KubeconfigEntryKind>(kind: K, { name, change }: PlannedEntry) => ({ kind, name, change });
  return {
    cluster: entry('cluster', cluster),
    user: entry('user', user),
    context: entry('context', context),
  };
}

function draftEntries(
  offered: AdminKubeconfigInfo,
  file: KubeconfigSummary,
  options: KubeconfigWriteOptions,
  listed: readonly OtherKubeconfigFile[],
): DraftEntries {
  const { overwrites } = options;
  const isSameServer = file.clusters.some(({ name, server }) => name === offered.cluster && server === offered.server);
  const cluster = planEntry(
    offered.cluster,
    file.clusters,
    listed.flatMap(({ clusters }) => clusters),
    overwrites,
    isSameServer,
  );
  const user = planEntry(
    offered.user,
    file.users,
    listed.flatMap(({ users }) => users),
    overwrites,
    isSameServer,
  );
  const name = options.contextName ?? offered.context;
  const inFile = file.contexts.map((context) => ({
    name: context.name,
    isSame: context.cluster === cluster.name && context.user === user.name,
  }));
  // The user chose this name, so never add a number.
  const isTaken = inFile.some((context) => context.name === name);
  const planned = planEntry(name, inFile, [], true, isSameServer);
  return { cluster, user, context: isTaken ? planned : { name, change: 'added' } };
}

/** Returns the current context as kubectl sees it, before and after the change. */
function planCurrentContext(
  name: string,
  inFile: KubeconfigSummary,
  listed: readonly OtherKubeconfigFile[],
  { makesCurrent }: KubeconfigWriteOptions,
): Pick<KubeconfigPlan, 'currentBefore' | 'currentAfter' | 'writesCurrent'> {
  const earlier = listed.filter(({ isEarlier }) => isEarlier);
  const all = [...earlier, inFile, ...listed.filter(({ isEarlier }) => !isEarlier)];
  const currentBefore = all.map(({ current }) => current).find((current) => current !== null) ?? null;
  // If there are contexts but no current one, the user prefers to name the context each time.
  const isFirst = currentBefore === null && all.every(({ contexts }) => contexts.length === 0);
  const writesCurrent = makesCurrent || isFirst;
  return { currentBefore, currentAfter: writesCurrent ? name : currentBefore, writesCurrent };
}

/**
 * Plans the changes that writing a cluster's kubeconfig would make. Unless the user allows replacing existing entries,
 * a conflicting cluster or user gets a new name, and a conflicting context is not written.
 * @param file - the current content, or null if the file does not exist
 * @param listed - the other files that kubectl reads with it
 */
export function planKubeconfig(
  offered: AdminKubeconfigInfo,
  file: KubeconfigSummary | null,
  options: KubeconfigWriteOptions,
  listed: readonly OtherKubeconfigFile[] = [],
): KubeconfigPlan {
  const isOwn = options.mode === 'own';
  const inFile = isOwn || file === null ? emptySummary : file;
  const draft = draftEntries(offered, inFile, options, listed);
  const { name } = draft.context;
  const contexts = [inFile, ...listed].flatMap((summary) => summary.contexts);
  const sameServer = [inFile, ...listed].flatMap((summary) => listSameServerContexts(summary, offered));
  const freeName = contexts.some((context) => context.name === name) ? findFreeName(name, contexts) : null;
  const takenIn =
    listed.find((kubeconfigFile) => kubeconfigFile.contexts.some((context) => context.name === name))?.path ?? null;
  const earlier = listed.find(({ isEarlier, current }) => isEarlier && current !== null);
  const isFileTaken = isOwn && file !== null;
  const fileBlocked =
    isFileTaken && !options.overwrites ? 'the file already exists: replace it, or choose another path' : null;
  const current = planCurrentContext(name, inFile, listed, options);
  const isCurrentKept = current.currentAfter === current.currentBefore;
  const changes = Object.values(draft).map(({ change }: PlannedEntry) => change);
  return {
    entries: toEntryPlans(draft),
    ...current,
    kept: inFile.contexts.filter((context) => context.name !== name).length,
    affected: listAffectedContexts(draft, inFile),
    sameServer: sameServer.filter((otherName) => otherName !== name),
    replaces: isFileTaken || changes.some((change) => change === 'renewed' || change === 'replaced'),
    blocked:
      findOtherFileBlocker(draft, takenIn, earlier, freeName, options) ??
      findContextBlocker(draft, sameServer.includes(name), isCurrentKept, freeName, options) ??
      fileBlocked,
    freeName,
    takenIn,
  };
}
