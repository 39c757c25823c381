import { sanitizeLine, sanitizeMessage } from '../../text/sanitize.ts';

/** Lists the manifest objects, such as "Namespace/storage", that `talosctl upgrade-k8s` changes. */
export interface ManifestChanges {
  readonly created: readonly string[];
  readonly changed: readonly string[];
  readonly deleted: readonly string[];
  /** These lines were not understood, so each may stand for any change. */
  readonly unknown: readonly string[];
}

type ChangeKind = Exclude<keyof ManifestChanges, 'unknown'>;

/**
 * A dry run prints `Pruned`, and a real run `deleted` (kubernetes/ssa/diff.go and cli/cli.go in
 * siderolabs/go-kubernetes). Before Talos 1.13, the lines come from kubernetes/manifests/cli.go, and nothing is
 * deleted.
 */
const changeKindsByVerb = new Map<string, ChangeKind | null>([
  ['created', 'created'],
  ['configured', 'changed'],
  ['Pruned', 'deleted'],
  ['deleted', 'deleted'],
  ['unchanged', null],
]);
const headingPattern = /^updating manifests( \(dry run\))?$/;
const legacyChangePattern = /^ < (dry run, change skipped|applied successfully)$/;
const noChangePattern = /^( < no changes| > skipped .+: no changes|)$/;

/** Diffs may hold secrets, so none of their lines is ever shown. */
const diffLinePattern = /^([-+\\]|@@ )/;
const diffContextPattern = /^ (\s|[^\s:]+:( |$)|- |$)/;

function withoutDiffs(lines: readonly string[]): readonly string[] {
  let isInDiff = false;
  return lines.filter((line) => {
    isInDiff = diffLinePattern.test(line) || (isInDiff && !/^ [<>] /.test(line));
    return !diffLinePattern.test(line) && !(isInDiff && diffContextPattern.test(line));
  });
}

/** Parses the manifests section of the `upgrade-k8s` output, or returns null if there is none. */
export function parseManifestChanges(stdout: string): ManifestChanges | null {
  const lines = stdout.split(/\r?\n/);
  const start = lines.findIndex((line) => headingPattern.test(line));
  if (start === -1) return null;
  const changes: Record<keyof ManifestChanges, string[]> = {
    created: [],
    changed: [],
    deleted: [],
    unknown: [],
  };
  let manifest = '';
  for (const line of withoutDiffs(lines.slice(start + 1)).filter((logLine) => !noChangePattern.test(logLine))) {
    const [, word = '', subject = ''] = /^ < (\S+) (\S+\/.+)$/.exec(line) ?? [];
    const action = changeKindsByVerb.get(word);
    const [, processed] = /^ > processing manifest (\S+)$/.exec(line) ?? [];
    if (processed !== undefined) manifest = processed;
    else if (legacyChangePattern.test(line)) changes.changed.push(sanitizeLine(manifest));
    else if (action === undefined) changes.unknown.push(sanitizeMessage(line));
    else if (action !== null) changes[action].push(sanitizeLine(subject));
  }
  return changes;
}
