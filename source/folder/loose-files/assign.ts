import path from 'node:path';
import type { NodeRole } from '../../domain/cluster/nodes/node.ts';
import type { AssignmentSource, NodesByPatch, PatchAssignment, PatchNodes } from '../../domain/drift/assignment.ts';
import { compareConfigurations } from '../../domain/drift/compare.ts';
import { getConfigFacts } from '../../domain/drift/configuration-facts.ts';
import type { ConfigDocument } from '../../domain/drift/difference.ts';
import { findMachinesByName, getShortHostname } from '../../domain/drift/match-nodes.ts';
import { withPatchLayers } from '../../domain/drift/merge-patches.ts';
import type { ParsedFile } from '../list-files.ts';
import { parsePatchTarget } from '../patches.ts';
import { listUniqueNames, type RunningNode } from '../running-cluster.ts';
import { withoutSopsMetadata } from '../sops.ts';
import type { ScriptPatchCommand } from './recipes.ts';

type LoosePatch = Pick<ParsedFile, 'file' | 'path' | 'documents'>;
type PatchMatch = Omit<PatchAssignment, 'file'>;

export interface AssignmentEvidence {
  readonly answers: NodesByPatch;
  readonly calls: readonly ScriptPatchCommand[];
  readonly nodes: readonly RunningNode[];
  /** Maps each node's address to its running configuration. */
  readonly running: ReadonlyMap<string, readonly ConfigDocument[]>;
}

const createMatch = (nodes: PatchNodes, kind: Exclude<AssignmentSource['kind'], 'recipe'>): PatchMatch => ({
  nodes,
  by: { kind },
});

/** Returns the directory names and the file name, without extensions or the word "patch". */
const splitPatchPath = (file: string): readonly string[] =>
  file
    .toLowerCase()
    .replace(/(?:\.(?:sops|enc|ya?ml|json|patch))+$/, '')
    .split(/[\\/]/)
    .map((step) => step.replace(/^patch(?:es)?[-_.]|[-_.]patch(?:es)?$/, ''));

function parseGroupName(word: string): NodeRole | 'all' | null {
  if (/^(?:control[-_]?planes?|cp|masters?)$/.test(word)) return 'controlplane';
  if (/^workers?$/.test(word)) return 'worker';
  return /^(?:all|common|global|shared)$/.test(word) ? 'all' : null;
}

const filterByAddress = (nodes: readonly RunningNode[], wanted: readonly string[]): readonly RunningNode[] =>
  nodes.filter(({ address, addresses = [] }) => [address, ...addresses].some((host) => wanted.includes(host)));

/** Matches a patch to one node if it sets that node's host name or address, or is named after it. */
function matchSingleNode({ file, documents }: LoosePatch, nodes: readonly RunningNode[]): PatchMatch | null {
  const { hostname, addresses, role } = getConfigFacts(documents);
  const name = hostname !== null && /^[\w.-]+$/.test(hostname) ? hostname.toLowerCase() : null;
  const named = name === null ? [] : findMachinesByName(nodes, name);
  if (named.length === 1) return createMatch(listUniqueNames(named, nodes), 'hostname');
  const steps = splitPatchPath(file).filter((step) => parseGroupName(step) === null);
  const matching = [...new Set(steps.flatMap((step) => findMachinesByName(nodes, step)))];
  if (matching.length === 1) return createMatch(listUniqueNames(matching, nodes), 'name');
  // A machine may keep its address when it gets another role, and its old patch stays in the folder.
  const wanted = role ?? findRoleInPath(file);
  const owners = filterByAddress(nodes, addresses).filter((node) => !wanted || !node.role || node.role === wanted);
  if (owners.length === 1) return createMatch(listUniqueNames(owners, nodes), 'address');
  return name === null ? null : createMatch([name], 'hostname');
}

function mergeTargets(parts: readonly PatchNodes[], nodes: readonly RunningNode[]): PatchNodes {
  const [first, ...others] = new Set(parts.filter((part) => typeof part === 'string'));
  if (first === 'all' || others.length > 0) return 'all';
  // Without a cluster, a role cannot be expanded into node names.
  if (first && nodes.length === 0) return parts.every((part) => part === first) ? first : 'all';
  const ofRole = listUniqueNames(
    nodes.filter(({ role }) => role === first),
    nodes,
  );
  const names = [...new Set([...ofRole, ...parts.filter((part) => typeof part !== 'string').flat()])];
  return first && names.length === ofRole.length ? first : names;
}

/** Returns the files that a command argument refers to. If several have that name, the one nearest the top wins. */
function findMatchingPatches(pattern: string, patches: readonly LoosePatch[]): readonly LoosePatch[] {
  const escaped = pattern.split(/\*+/).map(RegExp.escape).join('[^/]*');
  const suffixPattern = new RegExp(`/${escaped}$`);
  const all = patches.filter((patch) => suffixPattern.test(patch.path.replaceAll(path.sep, '/')));
  return pattern.includes('*') ? all : all.toSorted((a, b) => a.file.length - b.file.length).slice(0, 1);
}

interface PatchUse {
  readonly file: string;
  readonly call: ScriptPatchCommand;
  /** Null if the command does not name its nodes. */
  readonly nodes: PatchNodes | null;
  /** The order: 0 for `gen config` patches for all nodes, 1 for role patches, 2 for patches in other commands. */
  readonly stage: number;
}

function listPatchUses(
  call: ScriptPatchCommand,
  patches: readonly LoosePatch[],
  nodes: readonly RunningNode[],
): readonly PatchUse[] {
  const named = call.patches.filter(({ pattern }) => !pattern.includes('*'));
  const own = named
    .flatMap(({ pattern }) => findMatchingPatches(pattern, patches))
    .flatMap((patch) => matchSingleNode(patch, nodes)?.nodes ?? []);
  const targeted = call.nodes.flatMap((name) => {
    const found = [...new Set([...findMachinesByName(nodes, name), ...filterByAddress(nodes, [name])])];
    // A name that fits several machines stays as it is, so that their plans are blocked.
    return found.length > 1 ? [name] : listUniqueNames(found, nodes);
  });
  // A command that uses one machine's patch is for that machine.
  const only = [...new Set([...own, ...targeted])];
  return call.patches.flatMap(({ pattern, role }) => {
    const group = call.role ?? (call.isGenerate ? 'all' : null);
    const stage = role ? 1 : call.isGenerate ? 0 : 2;
    const target = role ?? (only.length > 0 ? only : group);
    return findMatchingPatches(pattern, patches).map(({ file }) => ({ file, call, nodes: target, stage }));
  });
}

function matchByScriptUsage(uses: readonly PatchUse[], nodes: readonly RunningNode[]): PatchMatch | null {
  const clear = uses.filter((use) => use.nodes !== null);
  const inScripts = clear.filter(({ call }) => !/\.md$/i.test(call.file));
  const used = inScripts.length > 0 ? inScripts : clear;
  const [first] = used;
  if (!first) return null;
  const parts = used.map((use) => use.nodes ?? []);
  return {
    nodes: mergeTargets(parts, nodes),
    by: { kind: 'recipe', file: first.call.file, line: first.call.line },
  };
}

function matchByLayout(file: string): PatchMatch | null {
  const target = parsePatchTarget(file);
  if (!target) return null;
  if (typeof target === 'string') return createMatch(target, 'layout');
  return parseGroupName(target.node) ? null : createMatch([target.node], 'layout');
}

/** A name such as cp1.yaml or hosts/attic.yaml indicates a single machine. */
const isForOneMachine = ({ file, documents }: LoosePatch): boolean =>
  getConfigFacts(documents).addresses.length > 0 ||
  splitPatchPath(file).some(
    (step, at, all) =>
      /(?:^|[-_])(?:control[-_]?plane|cp|master|worker|node|w)[-_]?\d+$/.test(step) ||
      (/^(?:nodes?|hosts?|machines)$/.test(all[at - 1] ?? '') && parseGroupName(step) === null),
  );

/** Recognises paths such as controlplane.yaml, workers/a.yaml and cp1.yaml. */
export const findRoleInPath = (file: string): NodeRole | null =>
  splitPatchPath(file)
    .map((step) => parseGroupName(step.replace(/[-_]?\d+$/, '')))
    .findLast((group) => group === 'controlplane' || group === 'worker') ?? null;

function matchByRole(patch: LoosePatch): PatchMatch | null {
  const { role } = getConfigFacts(patch.documents);
  if (role) return createMatch(role, 'type');
  const named = splitPatchPath(patch.file).flatMap((step) => parseGroupName(step) ?? []);
  const group = named.find((groupName) => groupName !== 'all') ?? named[0];
  return group ? createMatch(group, 'name') : null;
}

/** Matches the nodes that already have everything that the patch sets. */
function matchByRunningConfig({ documents }: LoosePatch, { nodes, running }: AssignmentEvidence): PatchMatch | null {
  const having = nodes.filter(({ address }) => {
    const own = running.get(address);
    const patched = own && withPatchLayers(own, [withoutSopsMetadata(documents)]);
    return own && patched && compareConfigurations(patched, own, () => null).length === 0;
  });
  const [first] = having;
  if (!first || documents.length === 0) return null;
  if (having.length === nodes.length) return createMatch('all', 'nodes');
  const isRole = nodes.every((node) => having.includes(node) === (node.role === first.role));
  return createMatch(isRole && first.role ? first.role : listUniqueNames(having, nodes), 'nodes');
}

function matchBySimilarName({ file }: LoosePatch, nodes: readonly RunningNode[]): PatchMatch | null {
  const name = `-${splitPatchPath(file).join('-').replaceAll('_', '-')}-`;
  const matching = nodes.filter(({ hostname, address }) => {
    const short = hostname === null ? address : getShortHostname(hostname);
    return name.includes(`-${short}-`) || name.endsWith(`.${short}-`);
  });
  return matching.length > 0 ? createMatch(listUniqueNames(matching, nodes), 'similar name') : null;
}

function matchByRoleWord({ file }: LoosePatch): PatchMatch {
  const words = splitPatchPath(file.replace(/control[-_]plane/gi, 'cp')).flatMap((step) => step.split(/[-_.]/));
  const group = words.map(parseGroupName).find((role) => role !== null);
  return group ? createMatch(group, 'similar name') : createMatch('all', 'nothing');
}

function assignPatch(patch: LoosePatch, uses: readonly PatchUse[], evidence: AssignmentEvidence): PatchMatch {
  const { answers, nodes } = evidence;
  const answer = Object.hasOwn(answers, patch.file) ? answers[patch.file] : undefined;
  if (answer) return createMatch(answer, 'config');
  const explicit = matchSingleNode(patch, nodes) ?? matchByScriptUsage(uses, nodes) ?? matchByLayout(patch.file);
  if (explicit) return explicit;
  // A patch for one machine is never matched by role, or all nodes of that role would get that machine's settings.
  if (isForOneMachine(patch))
    return matchBySimilarName(patch, nodes) ?? matchByRunningConfig(patch, evidence) ?? createMatch([], 'nothing');
  return (
    matchByRole(patch) ??
    matchBySimilarName(patch, nodes) ??
    matchByRunningConfig(patch, evidence) ??
    matchByRoleWord(patch)
  );
}

/** If another patch gives the node the same address, one of them is probably outdated, and the node shows which. */
function doubtSharedAddress(
  patch: LoosePatch,
  match: PatchMatch,
  patches: readonly LoosePatch[],
  evidence: AssignmentEvidence,
): PatchMatch {
  if (match.by.kind !== 'address') return match;
  const { addresses } = getConfigFacts(patch.documents);
  const rivals = patches.filter(
    (loosePatch) =>
      loosePatch !== patch &&
      getConfigFacts(loosePatch.documents).addresses.some((address) => addresses.includes(address)) &&
      matchSingleNode(loosePatch, evidence.nodes),
  );
  if (rivals.length === 0) return match;
  if (matchByRunningConfig(patch, evidence)) return createMatch(match.nodes, 'nodes');
  return createMatch(
    rivals.some((loosePatch) => matchByRunningConfig(loosePatch, evidence)) ? [] : match.nodes,
    'nothing',
  );
}

/** Decides which nodes get each patch, and returns the assignments in the order in which they are applied. */
export function assignPatches(
  patches: readonly LoosePatch[],
  evidence: AssignmentEvidence,
): readonly PatchAssignment[] {
  const uses = evidence.calls.flatMap((call) => listPatchUses(call, patches, evidence.nodes));
  const answered = Object.keys(evidence.answers);
  const ordered = patches.map((patch) => {
    const { file } = patch;
    const own = uses.filter((use) => use.file === file);
    const assignment = { file, ...doubtSharedAddress(patch, assignPatch(patch, own, evidence), patches, evidence) };
    if (assignment.by.kind === 'config') return { assignment, stage: -1, at: answered.indexOf(file) };
    const [use] = own;
    if (use) return { assignment, stage: use.stage, at: uses.indexOf(use) };
    const stage = typeof assignment.nodes === 'string' ? Number(assignment.nodes !== 'all') : 3;
    return { assignment, stage, at: uses.length };
  });
  return ordered.sort((a, b) => a.stage - b.stage || a.at - b.at).map(({ assignment }) => assignment);
}
