/**
 * A node sends its installer's output in chunks of at most this many bytes. talosctl prints the node's name before each,
 * and trims its end (Talos, internal/app/lifecycle/container.go and pkg/reporter). The legacy API sends none of it.
 */
const chunkBytes = 512;
const maxTextLength = 8192;
const maxRefusalLines = 200;

/** Takes whole lines, and returns those that are ready. `end` returns the rest. */
export interface LineFilter {
  read(line: string): readonly string[];
  end(): readonly string[];
}

const installerStartPattern = /^([^\s"]{1,255}: )pulled image /;
const installerEndPattern =
  /^[^\s"]{1,255}: (?:Exit code: |upgrade completed$|upgrade failed with exit code )|^error during upgrade: |^Signal received, aborting/;

/** The installer cannot read the node's configuration, or finds it invalid (Talos, cmd/installer/cmd/installer/install.go). */
export const configurationRefusalPattern =
  /^(?:Error: )?((?:error loading machine configuration|machine configuration is invalid): .*)$/;

/** YAML follows "unknown keys found during decoding:". A chunk may end at any space of that. */
const unknownKeysEnd = 'decoding:';
const yamlKeyPattern = /^([ -]*)([\w./-]{1,100}):(?: (.*))?$/;

/** Returns e.g. "mount.secure". It stops at a value of several lines, which may look like more keys. */
function listKeyPaths(yaml: readonly string[]): readonly string[] {
  const paths = new Set<string>();
  let parents: readonly { readonly depth: number; readonly key: string }[] = [];
  for (const line of yaml) {
    const [, indent = '', key, value] = yamlKeyPattern.exec(line) ?? [];
    if (key !== undefined)
      parents = [...parents.filter(({ depth }) => depth < indent.length), { depth: indent.length, key }];
    // A value follows its key, or is an item of a list.
    if (value !== undefined || (key === undefined && /^ *- /.test(line)))
      paths.add(parents.map((parent) => parent.key).join('.'));
    if (/(?:^| )[|>][\d+-]{0,2}$/.test(line)) break;
  }
  return [...paths];
}

/** An unknown document is named in quotes too, but is no value. */
const quotedPattern = /("\w+" "\w+": not registered)|"(?:[^"\\]|\\.)*"?|`[^`]*`?/g;

/** Makes one line of a refusal, without the values that it quotes: any of them may be a secret. */
function summarizeRefusal(lines: readonly string[]): string {
  const at = lines.findIndex((line) => line.endsWith(unknownKeysEnd));
  const reason = (at === -1 ? lines : lines.slice(0, at + 1)).map((line) => line.trim()).join(' ');
  const keys = at === -1 ? [] : listKeyPaths(lines.slice(at + 1));
  const hidden = reason.replace(quotedPattern, (_, document?: string) => document ?? '[hidden]');
  return `${hidden} ${keys.join(', ')}`.trim().slice(0, maxTextLength);
}

/** Mends the lines that end a full chunk. */
function createChunkJoiner(getPrefix: () => string | null): LineFilter {
  let bytes = 0;
  let cut: string | null = null;
  function end(): readonly string[] {
    const rest = cut === null ? [] : [cut];
    cut = null;
    return rest;
  }
  return {
    end,
    read(line) {
      const prefix = getPrefix();
      if (prefix === null || installerEndPattern.test(line)) return [...end(), line];
      const isFirst = line.startsWith(prefix);
      const text = isFirst ? line.slice(prefix.length) : line;
      // talosctl prints four spaces for the tab before each error of a list.
      bytes = (isFirst ? 0 : bytes + 1) + Buffer.byteLength(text.replace(/^ {4}\* /, '\t* '));
      const ready = isFirst && cut !== null ? [`${end().join('')}${text}`.slice(0, maxTextLength)] : [...end(), line];
      if (bytes === chunkBytes) cut = ready.pop() ?? null;
      return ready;
    },
  };
}

/**
 * Makes the installer's part of talosctl's standard error fit to show: whole lines, and a refused configuration as one
 * line without values. After its error, the installer prints its usage and the error again, which are left out.
 */
export function createInstallerOutputFilter(): LineFilter {
  /** Null unless the installer runs. */
  let prefix: string | null = null;
  let refusal: string[] = [];
  let isErrorOver = false;
  const joiner = createChunkJoiner(() => prefix);

  function endInstaller(): readonly string[] {
    const summary = refusal.length === 0 ? [] : [`${prefix}${summarizeRefusal(refusal)}`];
    prefix = null;
    refusal = [];
    isErrorOver = false;
    return summary;
  }

  function readWhole(line: string): readonly string[] {
    if (prefix === null) {
      prefix = installerStartPattern.exec(line)?.[1] ?? null;
      return [line];
    }
    if (installerEndPattern.test(line)) return [...endInstaller(), line];
    return holdBack(line.startsWith(prefix) ? line.slice(prefix.length) : line) ? [] : [line];
  }

  /** Returns false for a line that may be shown as it is. */
  function holdBack(text: string): boolean {
    const isRefusal = configurationRefusalPattern.test(text);
    isErrorOver ||= text === 'Usage:' || (isRefusal && refusal.length > 0);
    if (isErrorOver) return true;
    if (!isRefusal && refusal.length === 0) return false;
    if (refusal.length < maxRefusalLines) refusal.push(text);
    return true;
  }

  return {
    read: (line) => joiner.read(line).flatMap(readWhole),
    end: () => [...joiner.end().flatMap(readWhole), ...endInstaller()],
  };
}
