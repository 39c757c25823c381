/** The nodes that get a patch: all of them, those with one role, or a list of host names or addresses. */
export type PatchNodes = 'all' | 'controlplane' | 'worker' | readonly string[];

/** The assignments as config.json stores them. The keys are in the order in which the patches are applied. */
export type NodesByPatch = Readonly<Record<string, PatchNodes>>;

export type AssignmentSource =
  | { readonly kind: 'config' | 'answer' | 'layout' | 'hostname' | 'address' | 'type' | 'name' }
  /** A recipe is a talosctl command in a script, Makefile or README. */
  | { readonly kind: 'recipe'; readonly file: string; readonly line: number }
  | { readonly kind: 'nodes' | 'similar name' | 'nothing' };

export interface PatchAssignment {
  readonly file: string;
  readonly nodes: PatchNodes;
  readonly by: AssignmentSource;
}

/** The patches of a folder that does not follow the standard layout, in the order in which they are applied. */
export interface PatchAssignments {
  readonly patches: readonly PatchAssignment[];
  /** True once config.json lists all the patches. Until then, nothing is applied. */
  readonly isConfirmed: boolean;
}

export const isGuessedAssignment = ({ by }: PatchAssignment): boolean =>
  by.kind === 'nodes' || by.kind === 'similar name' || by.kind === 'nothing';

export const toNodesByPatch = (patches: readonly PatchAssignment[]): NodesByPatch =>
  Object.fromEntries(patches.map(({ file, nodes }) => [file, nodes]));

const nodeGroupLabels = { all: 'all nodes', controlplane: 'control planes', worker: 'workers' } as const;

const sourceLabels: Readonly<Record<Exclude<AssignmentSource['kind'], 'recipe'>, string>> = {
  config: 'config.json',
  answer: 'your answer',
  layout: 'its path',
  hostname: 'its host name',
  address: 'its address',
  type: 'its machine.type',
  name: 'its path',
  nodes: 'a guess: they have its settings',
  'similar name': 'a guess from its name',
  nothing: 'a guess',
};

export function formatAssignments(patches: readonly PatchAssignment[]): readonly string[] {
  return patches.map(({ file, nodes, by }) => {
    const nodesText = typeof nodes === 'string' ? nodeGroupLabels[nodes] : nodes.join(', ') || 'no node';
    const source = by.kind === 'recipe' ? `${by.file}:${by.line}` : sourceLabels[by.kind];
    return `${file}: ${nodesText} (${source})`;
  });
}

/** Returns the lines to add to config.json to confirm the assignments. */
export const formatConfigSnippet = (folder: string, patches: readonly PatchAssignment[]): readonly string[] => [
  `"configPatches": { ${JSON.stringify(folder)}: {`,
  ...patches.map(
    ({ file, nodes }, at) => `  ${JSON.stringify(file)}: ${JSON.stringify(nodes)}${at < patches.length - 1 ? ',' : ''}`,
  ),
  '} }',
];

export const reassignHint = 'a file and its nodes (all, controlplane, worker, none or host names)';

/** Updates the assignments from a user's answer such as "gpu.yaml ryzen intel". */
export function reassignPatch(
  patches: readonly PatchAssignment[],
  typed: string,
  nodeNames: readonly string[],
): readonly PatchAssignment[] | { readonly problem: string } {
  const text = typed.trim();
  const namesOf = ({ file }: PatchAssignment) => [file, file.replace(/^.*[\\/]/, '')];
  const [exact, short] = [0, 1].map((at) =>
    patches.filter((assignment) => text.startsWith(`${namesOf(assignment)[at]} `)),
  );
  const [patch, other] = exact?.length ? exact : (short ?? []);
  if (!patch || other) return { problem: `type yes, or e.g.: ${patches[0]?.file} worker` };
  const name = namesOf(patch).find((prefix) => text.startsWith(prefix)) ?? '';
  const words =
    text
      .slice(name.length)
      .toLowerCase()
      .match(/[^\s,]+/g) ?? [];
  const group = (['all', 'controlplane', 'worker', 'none'] as const).find((role) => role === words.join());
  if (!group && !words.every((word) => nodeNames.includes(word)))
    return { problem: `unknown node: the cluster has ${nodeNames.join(', ')}` };
  const nodes = group === 'none' ? [] : (group ?? words);
  return patches.map((assignment) =>
    assignment === patch ? { file: assignment.file, nodes, by: { kind: 'answer' } } : assignment,
  );
}

export const assignFileRemedy = 'Name its nodes under configPatches in config.json, or [] for none.';
