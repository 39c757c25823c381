import { sanitizeLine, sanitizeMessage } from '../../text/sanitize.ts';

/** What `talosctl upgrade-k8s` does to the objects of the manifests, e.g. to "Namespace/storage". */
export interface ManifestChanges {
  readonly created: readonly string[];
  readonly changed: readonly string[];
  readonly deleted: readonly string[];
  /** Lines that were not understood. Each may stand for any change. */
  readonly unknown: readonly string[];
}

type Action = Exclude<keyof ManifestChanges, 'unknown'>;

/**
 * A dry run says `Pruned`, and a real run `deleted` (siderolabs/go-kubernetes: kubernetes/ssa/diff.go and cli/cli.go). For nodes before
 * Talos 1.13 the lines are those of kubernetes/manifests/cli.go, and nothing is deleted.
 */
const actions = new Map<string, Action | null>([
  ['created', 'created'],
  ['configured', 'changed'],
  ['Pruned', 'deleted'],
  ['deleted', 'deleted'],
  ['unchanged', null],
]);
const heading = /^updating manifests( \(dry run\))?$/;
const oldChange = /^ < (dry run, change skipped|applied successfully)$/;
const noChange = /^( < no changes| > skipped .+: no changes|)$/;

/** Diffs may hold secrets, so none of their lines is ever shown. */
const diffMark = /^([-+\\]|@@ )/;
const diffContext = /^ (\s|[^\s:]+:( |$)|- |$)/;

function withoutDiffs(lines: readonly string[]): readonly string[] {
  let isInDiff = false;
  return lines.filter((line) => {
    isInDiff = diffMark.test(line) || (isInDiff && !/^ [<>] /.test(line));
    return !diffMark.test(line) && !(isInDiff && diffContext.test(line));
  });
}

/** The part about manifests in the output of `upgrade-k8s`; null if it has none. */
export function readManifestChanges(stdout: string): ManifestChanges | null {
  const lines = stdout.split(/\r?\n/);
  const start = lines.findIndex((line) => heading.test(line));
  if (start === -1) return null;
  const found: Record<keyof ManifestChanges, string[]> = {
    created: [],
    changed: [],
    deleted: [],
    unknown: [],
  };
  let manifest = '';
  for (const line of withoutDiffs(lines.slice(start + 1)).filter((one) => !noChange.test(one))) {
    const [, word = '', subject = ''] = /^ < (\S+) (\S+\/.+)$/.exec(line) ?? [];
    const action = actions.get(word);
    const [, processed] = /^ > processing manifest (\S+)$/.exec(line) ?? [];
    if (processed !== undefined) manifest = processed;
    else if (oldChange.test(line)) found.changed.push(sanitizeLine(manifest));
    else if (action === undefined) found.unknown.push(sanitizeMessage(line));
    else if (action !== null) found[action].push(sanitizeLine(subject));
  }
  return found;
}
