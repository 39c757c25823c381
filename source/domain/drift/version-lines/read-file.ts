import { type Doubt, joinWords, type Mention } from './mention.ts';
import { findParentLine, readLine } from './read-line.ts';

/** What one text file says about versions. */
export interface FileMentions {
  /** The path from the top of the repository. */
  readonly path: string;
  readonly mentions: readonly Mention[];
  /** Set for a machine configuration. */
  readonly config: 'complete' | 'patch' | null;
  /** The variables that it passes on as the configuration's contract, and those that it builds an image's name from. */
  readonly contractVariables: readonly string[];
  readonly imageVariables: readonly string[];
}

/** Splitting by it keeps the line ends: the result alternates between lines and their ends. */
export const lineEndPattern = /(\r\n|\n|\r)/;

/** These record the past, or are written by a program. */
const untouchedPathPattern =
  /(?:^|\/)(?:(?:change-?log|changes|history|news|release[-_]?notes)(?:\.[^/]*)?$|go\.(?:mod|sum)$|(?:[._]?archived?|vendor|node_modules|changelogs?)\/)|\d{4}-\d\d-\d\d|[.-]lock(?:\.\w+)?$|\.(?:sops|enc)\.|\.(?:tfstate|log|diff|svg|bak|orig)(?:\.backup)?$/i;
const encryptedPattern = /ENC\[AES256_GCM,|^sops(?::|_mac=)/m;

export const isEncrypted = (text: string): boolean => encryptedPattern.test(text);

export const isUntouchedPath = (path: string): boolean => untouchedPathPattern.test(path);

const doubtsByPath: readonly (readonly [RegExp, Doubt])[] = [
  [/\.(?:mdx?|rst|adoc|html|org)$|(?:^|\/)readme[^/]*$|[.-](?:example|sample)\b/i, 'prose'],
  [
    /(?:^|\/)(?:\.?mise[./]|\.tool-versions|\.?aqua[./]|devbox\.|\.devcontainer|Brewfile|\.github\/|\.gitlab-ci)|\.nix$/,
    'client',
  ],
  [/\.(?:[cm]?[jt]sx?|go|py|rs|rb|java|cs)$/, 'code'],
];

/** A tool manager's file may also set variables, and `TALOS_VERSION` there is no client. */
function getPathDoubt(path: string, lines: readonly string[], { line }: Mention): Doubt | null {
  const doubt = doubtsByPath.find(([pattern]) => pattern.test(path))?.[1] ?? null;
  return doubt === 'client' && /^\[(?:env|vars)\]/.test(findParentLine(lines, line - 1)) ? null : doubt;
}

/*
 * The contract is the Talos version that a configuration is generated for. It stays at the version that the cluster
 * was created with, because a newer one changes defaults.
 */
const contractFlagPattern = /--talos-version[ =]+((?:\{\{[^}]*\}\}|\S)+)/;
const contractParentPattern = /"talos_machine_(?:secrets|configuration)"|templateOptions:/;
/** A script of the user's may have a flag of the same name, with another meaning. */
const generatorPattern = /\bgen\s+(?:config|secrets)\b|talos_machine_|\btalm\b/;
const clusterApiPattern = /^kind:\s+Talos(?:ControlPlane|Config)/m;

/** Returns the part of a line that sets the contract, if it does. */
function findContractValue(lines: readonly string[], index: number): string | undefined {
  const content = lines[index] ?? '';
  const value = /^\s*talos_?version\s*[:=](.*)/i.exec(content)?.[1];
  if (value !== undefined && contractParentPattern.test(findParentLine(lines, index))) return value;
  return contractFlagPattern.exec(content)?.[1];
}

function isContract(path: string, text: string, lines: readonly string[], mention: Mention): boolean {
  const { subject, content, line, value } = mention;
  if (subject !== 'talos') return false;
  if (/contract/i.test(content) || findContractValue(lines, line - 1)?.includes(value)) return true;
  const isBesideSecrets = /(?:^|\/)cluster\.ya?ml$/.test(path) && /^\W?talosVersion:/.test(content);
  return isBesideSecrets || (/^\s+talosVersion:/.test(content) && clusterApiPattern.test(text));
}

const listVariables = (code: string): readonly string[] => (code.match(/[A-Za-z_]\w*/g) ?? []).map(joinWords);

const imageUsePattern = /installer|factory|--(?:install-)?image\b/;

function listImageVariables(lines: readonly string[], index: number): readonly string[] {
  const content = lines[index] ?? '';
  if (content.length > 500 || !/talos|version/i.test(content) || /^\s*#/.test(content)) return [];
  const isImage = imageUsePattern.test(content) || findParentLine(lines, index).includes('talos_image_factory');
  // The key on the left is no use of a variable, and neither is the contract's flag on the same line.
  return isImage ? listVariables(content.replace(/^\s*\w+\s*=/, '').replace(contractFlagPattern, '')) : [];
}

function getConfigKind(text: string): FileMentions['config'] {
  if (/^machine:/m.test(text) && /^cluster:/m.test(text) && /^\s+crt: [\w+/=]{20}/m.test(text)) return 'complete';
  return /^\W?(?:machine:|cluster:\s+(?:apiServer|controllerManager|scheduler|proxy):|apiVersion: v1alpha1\s)/m.test(
    text,
  )
    ? 'patch'
    : null;
}

/** An encrypted file has no mentions, because an edit would break its signature. */
export function readFileMentions(path: string, text: string): FileMentions {
  const lines = isEncrypted(text) ? [] : text.split(lineEndPattern).filter((_, index) => index % 2 === 0);
  const mentions = lines
    .flatMap((_, index) => readLine(lines, index))
    .filter((mention) => !isContract(path, text, lines, mention))
    .map((mention) => ({
      ...mention,
      doubt: mention.doubt === 'prose' ? mention.doubt : (getPathDoubt(path, lines, mention) ?? mention.doubt),
    }));
  const code = /\.mdx?$/.test(path) ? [] : lines;
  return {
    path,
    mentions,
    config: getConfigKind(text),
    contractVariables: generatorPattern.test(text)
      ? code.flatMap((_, index) => listVariables(findContractValue(code, index) ?? ''))
      : [],
    imageVariables: code.flatMap((_, index) => listImageVariables(code, index)),
  };
}
