import { getMinorDistance, getMinorVersion } from '../../talos/minor-versions.ts';
import { compareVersions } from '../../talos/versions.ts';
import type { RunningVersions } from '../node-drift.ts';
import { type Doubt, hasWords, type VersionSubject } from './mention.ts';
import type { RepositoryMention } from './repository.ts';

/** Why a line that does disagree with the nodes is not simply given their version. */
export type Caution = 'digest' | 'newer' | 'not replaced' | 'contract' | 'mixed' | 'unknown';

/** A version or schematic in a file that is not what the nodes run. */
export interface VersionLine extends Pick<RepositoryMention, 'file' | 'line' | 'column' | 'content' | 'subject'> {
  /** Versions have no "v". */
  readonly from: string;
  readonly to: string;
  /** The nodes that run something else. */
  readonly addresses: readonly string[];
  /** A line without a doubt is sure: these nodes are not in sync. */
  readonly doubt: Doubt | null;
  readonly caution: Caution | null;
}

/** A version or schematic in which the comparison of a node's configuration has found a difference. */
export interface ComparedValue {
  readonly from: string;
  readonly to: string;
  /** The folder's whole image reference, if the difference is in an image. */
  readonly image: string | null;
  /** The file that sets it, if that is known. */
  readonly file: string | null;
}

export interface VersionedNode {
  readonly address: string;
  readonly hostname: string | null;
  /** The file that has the node's configuration. */
  readonly file: string | null;
  readonly running: RunningVersions;
  readonly compared: readonly ComparedValue[];
}

/** A version that is further from the nodes' belongs to another program. */
const maxMinorDistance = 8;

const isNear = (version: string, other: string): boolean =>
  Math.abs(getMinorDistance(getMinorVersion(version) ?? '', getMinorVersion(other) ?? '')) <= maxMinorDistance;

const kubeProxyPattern = /kube-proxy:v?$/;

export const toBareValue = (value: string): string => value.replace(/^v|-(?:fat|slim)$/g, '');

/** A file for certain machines is named after them, or is the one that they are compared with. */
function listNodesOfFile({ file, config }: RepositoryMention, nodes: readonly VersionedNode[]) {
  if (config === null) return nodes;
  const compared = nodes.filter((node) => node.file === file);
  if (compared.length > 0) return compared;
  const named = nodes.filter(({ hostname }) => hostname !== null && hasWords(file, hostname.replace(/\..*/, '')));
  return named.length > 0 ? named : nodes;
}

/** The difference of this node that the mention accounts for. */
function findCompared(mention: RepositoryMention, node: VersionedNode): ComparedValue | undefined {
  const { value, config, content, file, column } = mention;
  const isProxy = kubeProxyPattern.test(content.slice(0, column));
  return node.compared.find((compared) => {
    if (compared.from !== value || isProxy !== (compared.image?.includes('/kube-proxy:') ?? false)) return false;
    if (config === null) return true;
    const mayBeItsPatch = compared.file === null && config === 'patch' && !file.startsWith('../');
    const isItsFile = file === node.file || file === compared.file || mayBeItsPatch;
    return isItsFile && content.includes(compared.image ?? '');
  });
}

interface NodeValue {
  readonly address: string;
  /** What the node has in place of the mention, or null if that is unknown. */
  readonly value: string | null;
  readonly isCompared: boolean;
}

function listNodeValues(mention: RepositoryMention, nodes: readonly VersionedNode[]): readonly NodeValue[] {
  // An upgrade of Kubernetes may leave the image of kube-proxy alone, so the kubelet's version says nothing about it.
  const isProxy = kubeProxyPattern.test(mention.content.slice(0, mention.column));
  return listNodesOfFile(mention, nodes).flatMap((node) => {
    const compared = findCompared(mention, node);
    const running = node.running[mention.subject];
    const value = compared?.to ?? (running === null ? null : toBareValue(running));
    return isProxy && !compared ? [] : { address: node.address, value, isCompared: compared !== undefined };
  });
}

/** @param named - the values that the same file has for this subject */
function listDisagreeing(mention: RepositoryMention, values: readonly NodeValue[], named: ReadonlySet<string>) {
  const others = values.filter(({ value }) => value !== null && value !== mention.value);
  const compared = others.filter(({ isCompared }) => isCompared);
  const isInUse = values.some(({ value }) => value === mention.value);
  // Machines often have different schematics, so only the comparison knows which of them a line is for.
  if (mention.subject === 'schematic') return isInUse || compared.length > 0 ? compared : others;
  return isInUse ? others.filter(({ value, isCompared }) => isCompared || !named.has(value ?? '')) : others;
}

function findCaution(mention: RepositoryMention, values: readonly NodeValue[], targets: readonly string[]) {
  const { subject, value, content, isAlsoContract } = mention;
  if (content.slice(mention.column).includes('@sha256:')) return 'digest';
  if (subject !== 'schematic' && compareVersions(value, targets[0] ?? value) > 0) return 'newer';
  if (isAlsoContract) return 'contract';
  if (targets.length > 1 || values.some((node) => node.value === value)) return 'mixed';
  return values.some((node) => node.value === null) ? 'unknown' : null;
}

/** An ID does not say which of two schematics is the newer. */
const findSchematicCaution = ({ subject, value }: RepositoryMention, replaced: ReadonlySet<string>): Caution | null =>
  subject === 'schematic' && !replaced.has(value) ? 'not replaced' : null;

interface MentionContext {
  /** The mentions in the same file. */
  readonly neighbours: readonly RepositoryMention[];
  /** All that the repository surely names. */
  readonly schematics: ReadonlySet<string>;
  readonly replaced: ReadonlySet<string>;
}

const listSureValues = (mentions: readonly RepositoryMention[], subject: VersionSubject): ReadonlySet<string> =>
  new Set(mentions.filter((other) => other.subject === subject && other.doubt === null).map(({ value }) => value));

function judgeMention(
  mention: RepositoryMention,
  { neighbours, schematics, replaced }: MentionContext,
  nodes: readonly VersionedNode[],
): VersionLine | null {
  const { file, line, column, content, subject, value: from, config } = mention;
  const values = listNodeValues(mention, nodes);
  const disagreeing = listDisagreeing(mention, values, listSureValues(neighbours, subject));
  const targets = [...new Set(disagreeing.flatMap(({ value }) => value ?? []))].sort(compareVersions);
  const [to] = targets;
  const isCompared = disagreeing.some((node) => node.isCompared);
  if (to === undefined || (config === 'complete' && !isCompared)) return null;
  if (subject === 'schematic' ? targets.length > 1 : !isNear(from, to)) return null;
  const isOneOfSeveral = subject === 'schematic' && schematics.size > 1;
  const unconfirmed = config !== null ? 'unused' : isOneOfSeveral ? 'other machine' : null;
  // The comparison proves that a machine configuration is in use, wherever it is.
  const doubt = isCompared && config !== null && !content.slice(0, column).includes('#') ? null : mention.doubt;
  return {
    ...{ file, line, column, content, subject, from, to },
    addresses: disagreeing.map(({ address }) => address),
    doubt: doubt ?? (isCompared ? null : unconfirmed),
    caution: findCaution(mention, values, targets) ?? findSchematicCaution(mention, replaced),
  };
}

export const isSure = ({ doubt }: VersionLine): boolean => doubt === null;

/** Only these are written unless the user chooses otherwise. */
export const isChosenAtFirst = (line: VersionLine): boolean => isSure(line) && line.caution === null;

/** A digest overrides the tag, so a new tag alone would only mislead. */
export const canWrite = ({ caution }: VersionLine): boolean => caution !== 'digest';

/** A text may name any version of the past, and a client may well be newer than the nodes. */
const isWorthOffering = (line: VersionLine, outdated: ReadonlySet<string>): boolean =>
  canWrite(line) && line.caution !== 'newer' && (line.doubt !== 'prose' || outdated.has(line.from));

const getRank = (line: VersionLine): number => (isChosenAtFirst(line) ? 0 : isSure(line) ? 1 : 2);

/**
 * Lists the mentions that disagree with the nodes, with the sure ones first.
 * @param replaced - the schematics that earlier runs have taken off a node
 */
export function listVersionLines(
  mentions: readonly RepositoryMention[],
  nodes: readonly VersionedNode[],
  replaced: ReadonlySet<string> = new Set(),
): readonly VersionLine[] {
  const schematics = listSureValues(mentions, 'schematic');
  const lines = [...Map.groupBy(mentions, ({ file }) => file).values()].flatMap((neighbours) =>
    neighbours.flatMap((mention) => judgeMention(mention, { neighbours, schematics, replaced }, nodes) ?? []),
  );
  const outdated = new Set(lines.filter(isSure).map(({ from }) => from));
  const plannedFiles = new Set(
    lines.filter((line) => isSure(line) && line.caution === 'newer').map(({ file }) => file),
  );
  return (
    lines
      .filter((line) => isSure(line) || isWorthOffering(line, outdated))
      // A schematic beside a newer version is a plan too.
      .map((line) =>
        line.subject === 'schematic' && plannedFiles.has(line.file)
          ? { ...line, caution: line.caution ?? 'newer' }
          : line,
      )
      .toSorted((left, right) => getRank(left) - getRank(right))
  );
}

/** Returns the line with the new values. All changes must be of this line. */
export const applyToContent = (content: string, changes: readonly VersionLine[]): string =>
  changes
    .toSorted((left, right) => right.column - left.column)
    .reduce((rest, { column, from, to }) => rest.slice(0, column) + to + rest.slice(column + from.length), content);
