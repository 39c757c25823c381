import type {
  EntryKind,
  FileContext,
  FileSummary,
  KubeconfigChange,
  KubeconfigPlan,
  ListedKubeconfig,
  Offered,
  Wishes,
} from './types.ts';

/** Tools that display a kubeconfig cannot handle longer names. */
const maxContextNameLength = 253;

/** Returns an error message, or null if the name is valid. */
export function nameProblem(name: string): string | null {
  if (name === '') return 'a context needs a name';
  if (name.length > maxContextNameLength) return `the name is longer than ${maxContextNameLength} characters`;
  return /^[^\s\p{C}]+$/u.test(name) ? null : 'names cannot contain spaces or invisible characters';
}

const empty: FileSummary = { clusters: [], users: [], contexts: [], current: null };

/** Tries "homelab", then "homelab-1" and so on, as talosctl does when it does not overwrite. */
function findFreeName(name: string, taken: readonly { readonly name: string }[]): string {
  const isTaken = (one: string): boolean => taken.some((entry) => entry.name === one);
  if (!isTaken(name)) return name;
  let count = 1;
  while (isTaken(`${name}-${count}`)) count += 1;
  return `${name}-${count}`;
}

interface Named {
  readonly name: string;
  readonly change: KubeconfigChange;
}

interface Existing {
  readonly name: string;
  readonly isSame: boolean;
}

/**
 * `elsewhere` lists the entries of the other files, which a new entry with the same name would hide. `renews` is true
 * if the existing entry is for the same cluster.
 */
function planEntry(
  wanted: string,
  there: readonly Existing[],
  elsewhere: readonly Existing[],
  overwrites: boolean,
  renews: boolean,
): Named {
  const existing = there.find(({ name }) => name === wanted);
  if (existing?.isSame) return { name: wanted, change: 'unchanged' };
  if (existing && overwrites) return { name: wanted, change: renews ? 'renewed' : 'replaced' };
  const isHiding = elsewhere.some(({ name, isSame }) => name === wanted && !isSame);
  const isFree = !existing && !isHiding;
  return { name: isFree ? wanted : findFreeName(wanted, [...there, ...elsewhere]), change: 'added' };
}

function sameServerContexts({ clusters, contexts }: FileSummary, { server }: Offered): readonly string[] {
  const same = clusters.filter((one) => one.server === server).map(({ name }) => name);
  return contexts.filter(({ cluster }) => same.includes(cluster)).map(({ name }) => name);
}

/** Returns the reason why another file in KUBECONFIG prevents the change, or null. */
function blockedElsewhere(
  { context }: Drafted,
  takenIn: string | null,
  earlier: ListedKubeconfig | undefined,
  freeName: string | null,
  { makesCurrent }: Wishes,
): string | null {
  if (takenIn !== null) {
    return `${takenIn} already has a context ${context.name}: write to that file to replace it, or use another name, e.g. ${freeName}`;
  }
  if (!makesCurrent || !earlier || earlier.current === context.name) return null;
  return `kubectl takes the current context from ${earlier.path}; change it with kubectl config use-context ${context.name}`;
}

/** `isRenewal` is true if the existing context points to the same server. */
function blockedBy(
  draft: Drafted,
  isRenewal: boolean,
  isCurrentKept: boolean,
  freeName: string | null,
  { overwrites }: Wishes,
): string | null {
  const { context } = draft;
  const problem = nameProblem(context.name);
  if (problem !== null) return problem;
  if (isAllThere({ entries: toEntryPlans(draft) }))
    return isCurrentKept ? 'already up to date; nothing to change' : null;
  if (freeName === null || overwrites) return null;
  const what = isRenewal ? 'renew it, as the server is the same' : 'replace it';
  return `the context ${context.name} already exists: ${what}, or use another name, e.g. ${freeName}`;
}

export const isAllThere = ({ entries }: Pick<KubeconfigPlan, 'entries'>): boolean =>
  Object.values(entries).every(({ change }) => change === 'unchanged');

interface Drafted {
  readonly cluster: Named;
  readonly user: Named;
  readonly context: Named;
}

/** Another cluster may use the same names. Replacing an entry changes every context that uses it. */
function affectedBy({ cluster, user, context }: Drafted, { contexts }: FileSummary): readonly string[] {
  const isReplaced = ({ change }: Named): boolean => change === 'renewed' || change === 'replaced';
  const uses = (one: FileContext): boolean =>
    (isReplaced(cluster) && one.cluster === cluster.name) || (isReplaced(user) && one.user === user.name);
  return contexts.filter((one) => one.name !== context.name && uses(one)).map(({ name }) => name);
}

function toEntryPlans({ cluster, user, context }: Drafted): KubeconfigPlan['entries'] {
  const entry = <K extends EntryKind>(kind: K, { name, change }: Named) => ({ kind, name, change });
  return {
    cluster: entry('cluster', cluster),
    user: entry('user', user),
    context: entry('context', context),
  };
}

function draftEntries(
  offered: Offered,
  file: FileSummary,
  wishes: Wishes,
  listed: readonly ListedKubeconfig[],
): Drafted {
  const { overwrites } = wishes;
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
  const name = wishes.contextName ?? offered.context;
  const there = file.contexts.map((one) => ({
    name: one.name,
    isSame: one.cluster === cluster.name && one.user === user.name,
  }));
  // The user chose this name, so never add a number.
  const isTaken = there.some((one) => one.name === name);
  const planned = planEntry(name, there, [], true, isSameServer);
  return { cluster, user, context: isTaken ? planned : { name, change: 'added' } };
}

/** Returns the current context as kubectl sees it, before and after the change. */
function planCurrentContext(
  name: string,
  there: FileSummary,
  listed: readonly ListedKubeconfig[],
  { makesCurrent }: Wishes,
): Pick<KubeconfigPlan, 'currentBefore' | 'currentAfter' | 'writesCurrent'> {
  const earlier = listed.filter(({ isEarlier }) => isEarlier);
  const all = [...earlier, there, ...listed.filter(({ isEarlier }) => !isEarlier)];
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
  offered: Offered,
  file: FileSummary | null,
  wishes: Wishes,
  listed: readonly ListedKubeconfig[] = [],
): KubeconfigPlan {
  const isOwn = wishes.way === 'own';
  const there = isOwn || file === null ? empty : file;
  const draft = draftEntries(offered, there, wishes, listed);
  const { name } = draft.context;
  const contexts = [there, ...listed].flatMap((one) => one.contexts);
  const sameServer = [there, ...listed].flatMap((one) => sameServerContexts(one, offered));
  const freeName = contexts.some((one) => one.name === name) ? findFreeName(name, contexts) : null;
  const takenIn = listed.find((one) => one.contexts.some((context) => context.name === name))?.path ?? null;
  const earlier = listed.find(({ isEarlier, current }) => isEarlier && current !== null);
  const isFileTaken = isOwn && file !== null;
  const fileBlocked =
    isFileTaken && !wishes.overwrites ? 'the file already exists: replace it, or choose another path' : null;
  const current = planCurrentContext(name, there, listed, wishes);
  const isCurrentKept = current.currentAfter === current.currentBefore;
  const changes = Object.values(draft).map(({ change }: Named) => change);
  return {
    entries: toEntryPlans(draft),
    ...current,
    kept: there.contexts.filter((one) => one.name !== name).length,
    affected: affectedBy(draft, there),
    sameServer: sameServer.filter((one) => one !== name),
    replaces: isFileTaken || changes.some((change) => change === 'renewed' || change === 'replaced'),
    blocked:
      blockedElsewhere(draft, takenIn, earlier, freeName, wishes) ??
      blockedBy(draft, sameServer.includes(name), isCurrentKept, freeName, wishes) ??
      fileBlocked,
    freeName,
    takenIn,
  };
}
