import { type Doubt, hasWords, type Mention, splitWords } from './mention.ts';
import type { FileMentions } from './read-file.ts';

/** All paths start at the top of the repository, and have slashes. */
export interface Repository {
  /** The folder of this cluster's machine configurations. It is empty for the top. */
  readonly folder: string;
  /** All files, also those that were not read. */
  readonly paths: readonly string[];
  readonly files: readonly FileMentions[];
}

export interface RepositoryMention extends Mention {
  /** The path is relative to the folder, and may lead out of it. */
  readonly file: string;
  /** Set if the line is in a machine configuration. */
  readonly config: FileMentions['config'];
  /** The same variable also sets the configuration's contract. */
  readonly isAlsoContract: boolean;
}

/** A folder with such a file describes a cluster. */
const clusterFilePattern = /(?:^|\/)(?:talconfig|talsecret|topf|talstomize)\.[^/]*ya?ml$/;
const examplePattern = /^\.?(?:docs?|examples?|samples?|tests?|testdata|fixtures|old|backups?|archived?)$/;
/** These say what a folder holds, and not which cluster it is for. */
const commonNamePattern =
  /^\.?(?:talos|kubernetes|k8s|clusters?|infra|infrastructure|bootstrap|provision|setup|apps|base|configs?|clusterconfig|patches|nodes|terraform|tofu|modules|scripts|taskfiles|envs|environments|generated|_?out|output)$/;
const stagePattern = /^(?:prod|production|staging|stage|dev|development|test|testing|qa|sandbox)$/;
const clusterListPattern = /^(?:clusters|envs|environments)$/;

const splitPath = (path: string): readonly string[] => (path === '' ? [] : path.split('/'));
const getDirectory = (path: string): string => splitPath(path).slice(0, -1).join('/');
const isInside = (folder: string, path: string): boolean => folder === '' || `${path}/`.startsWith(`${folder}/`);

function countSharedParts(folder: string, path: string): number {
  const own = splitPath(folder);
  const other = splitPath(path);
  const first = own.findIndex((part, at) => part !== other[at]);
  return first === -1 ? own.length : first;
}

/** The parts of a path after those that it shares with the folder. */
const listOwnParts = (folder: string, path: string): readonly string[] =>
  splitPath(path).slice(countSharedParts(folder, path));

const toRelativePath = (folder: string, path: string): string =>
  [...listOwnParts(path, folder).map(() => '..'), ...listOwnParts(folder, path)].join('/');

const isExample = (folder: string, path: string): boolean =>
  listOwnParts(folder, getDirectory(path)).some((part) => examplePattern.test(part));

/** Returns the one part in which two paths differ, as the second has it. */
function findOnlyDifference(path: string, other: string): string | undefined {
  const left = splitPath(path);
  const right = splitPath(other);
  const differing = right.filter((part, at) => part !== left[at]);
  return left.length === right.length && differing.length === 1 ? differing[0] : undefined;
}

/** Another cluster has a tool's main file, complete configurations, or patches at a path like the folder's. */
function listOtherFolders({ folder, paths, files }: Repository): readonly string[] {
  const outside = files.filter(({ path, config }) => config !== null && !isInside(folder, path));
  const found = [
    ...paths.filter((path) => clusterFilePattern.test(path)).map(getDirectory),
    ...outside.flatMap(({ path, config }) => {
      if (config === 'complete') return getDirectory(path);
      const twin = splitPath(getDirectory(path)).slice(0, splitPath(folder).length).join('/');
      const name = findOnlyDifference(folder, twin);
      return name === undefined || commonNamePattern.test(name) ? [] : twin;
    }),
  ];
  const isOnlyExample = (other: string): boolean =>
    listOwnParts(folder, other).some(
      (part) => (examplePattern.test(part) || part === 'templates') && !stagePattern.test(part),
    );
  return [...new Set(found)].filter((other) => other !== folder && !isOnlyExample(other));
}

/** Decides by its path whether a file is for this cluster, for another, or perhaps for both. */
function createOwnerTest(repository: Repository, clusterNames: readonly string[]) {
  const { folder, files } = repository;
  const ownNames = [...splitPath(folder), ...clusterNames].filter((name) => !commonNamePattern.test(name));
  const isOwnName = (name: string): boolean => ownNames.some((own) => hasWords(own, name));
  const otherFolders = listOtherFolders(repository);
  const listed = files.flatMap(({ path }) =>
    splitPath(getDirectory(path)).filter((_, at, parts) => clusterListPattern.test(parts[at - 1] ?? '')),
  );
  const otherNames = [
    ...otherFolders.flatMap((other) => listOwnParts(folder, other)),
    ...(listed.some(isOwnName) ? listed : []),
  ].filter((name) => !commonNamePattern.test(name) && !isOwnName(name));
  const hasName = (parts: readonly string[]): boolean => parts.some((name) => !commonNamePattern.test(name));
  // If only the other clusters' paths have names, a path without one is ours.
  const isOnlyUnnamed =
    !hasName([...splitPath(folder), ...listed.filter(isOwnName)]) &&
    otherFolders.every((other) => hasName(listOwnParts(folder, other)));
  const hasOthers = !isOnlyUnnamed && (otherFolders.length > 0 || otherNames.length > 0);
  const sureFiles = files.filter(({ mentions }) => mentions.some(({ doubt }) => doubt === null));

  const listStages = (name: string): readonly string[] => splitWords(name).filter((word) => stagePattern.test(word));
  // A repository that knows only production has one cluster.
  const hasStages = [...ownNames, ...sureFiles.map(({ path }) => path)]
    .flatMap(listStages)
    .some((stage) => !stage.startsWith('prod'));

  /** The same file under another name of a folder, as in main/apps/upgrade.yaml and edge/apps/upgrade.yaml. */
  const hasTwin = (path: string): boolean =>
    sureFiles.some((other) => {
      const name = findOnlyDifference(other.path, path);
      return name !== undefined && name !== splitPath(path).at(-1) && !commonNamePattern.test(name);
    });

  function isOthers(path: string, rest: string): boolean {
    // A folder above ours has only the files that are directly in it.
    const isInOther = otherFolders.some((other) =>
      isInside(other, folder) ? getDirectory(path) === other : isInside(other, path),
    );
    return isInOther || (!isInside(folder, path) && otherNames.some((name) => hasWords(rest, name)));
  }

  return (path: string): 'own' | 'other' | 'shared' => {
    const isInFolder = isInside(folder, path);
    const rest = listOwnParts(folder, path).join('/');
    if (isOthers(path, rest)) return 'other';
    if (hasStages && !listStages(rest).every(isOwnName)) return 'shared';
    if ((isInFolder && folder !== '') || ownNames.some((name) => hasWords(path, name))) return 'own';
    return (hasOthers && !isInFolder) || hasTwin(path) ? 'shared' : 'own';
  };
}

/**
 * Lists the mentions that may be about this cluster.
 * @param clusterNames - what a path may call this cluster
 */
export function listClusterMentions(
  repository: Repository,
  clusterNames: readonly string[],
): readonly RepositoryMention[] {
  const { folder } = repository;
  const getOwner = createOwnerTest(repository, clusterNames);
  const files = repository.files
    .filter((file) => file.mentions.length + file.contractVariables.length + file.imageVariables.length > 0)
    .map((file) => ({ ...file, owner: getOwner(file.path) }))
    .filter(({ owner }) => owner !== 'other');
  const contractVariables = new Set(files.flatMap((file) => file.contractVariables));
  const imageVariables = new Set(files.flatMap((file) => file.imageVariables));
  return files.flatMap(({ path, mentions, config, owner }) =>
    mentions.flatMap((mention) => {
      const { subject, variable = '' } = mention;
      const isAlsoContract = subject === 'talos' && contractVariables.has(variable);
      if (isAlsoContract && !imageVariables.has(variable)) return [];
      const shared: Doubt | null = owner === 'shared' ? 'shared' : null;
      const doubt = isExample(folder, path) ? 'prose' : (mention.doubt ?? shared);
      return { ...mention, doubt, file: toRelativePath(folder, path), config, isAlsoContract };
    }),
  );
}
