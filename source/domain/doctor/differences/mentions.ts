import type { FindingName } from '../../cluster/status/finding-kinds.ts';
import type { DoctorFinding } from '../finding.ts';
import { mentions } from '../leads/setting-names.ts';
import type { DifferenceKind, FoundDifference, RankedDifference } from './difference.ts';

// Whether what a failure says points to a difference.

/** These first words of extensions' names are in too many errors. */
const commonWords = ['util', 'intel', 'amd', 'qemu', 'binfmt', 'nonfree', 'container', 'hello', 'xe', 'nut', 'usb'];

/** Kubernetes quotes the names of its objects, which people choose freely. */
const objectNamePattern = /\b(?:secret|configmap|container|volume|image|pod|account|claim)s? "[^"]*"/g;

/** Only such an error shows that something is not installed. */
export const absencePattern = /not found|no such file|no runtime for|unknown filesystem type|\bno \S+ driver/i;

/** A program's path counts as its name. */
const listWords = (error: string): readonly string[] =>
  error
    .toLowerCase()
    .replace(objectNamePattern, '')
    .split(/[\s"'`()[\],;=]+/)
    .map((word) => word.replace(/^\/.*\/|[:.\\]+$/g, ''));

/** An error about iscsiadm or iscsid names iscsi-tools. One about the device nvme0n1 does not name nvme-cli. */
function namesExtension(error: string, extension: string): boolean {
  const stem = extension.split('-').find((part) => !['nonfree', 'kmod'].includes(part)) ?? '';
  if (stem.length < 3 || commonWords.includes(stem)) return false;
  const endings = listWords(error).flatMap((word) => (word.startsWith(stem) ? word.slice(stem.length) : []));
  return endings.some((ending) => /^[a-z_-]*$/.test(ending)) && !endings.some((ending) => /^\d/.test(ending));
}

export const splitIntoWords = (text: string): ReadonlySet<string> =>
  new Set(
    text
      .replace(/(?<=[a-z])(?=[A-Z])/g, ' ')
      .toLowerCase()
      .match(/\d[\d.]{3,}|[a-z][a-z\d]{2,}/g)
      ?.map((word) => (word.length > 5 ? word.replace(/s$/, '') : word)),
  );

const vagueWords = new Set(
  'only this node has lack lacks not the machine cluster config true false another'.split(' '),
);

/** The errors and the kinds of problems that a kind of difference can bring about. */
interface Effects {
  readonly words: RegExp;
  readonly problems?: readonly FindingName[];
}

const lostTraffic: Effects = {
  words: /time(?:d )?out|deadline exceeded|unreachable|no route|refused/i,
  problems: ['pods-unreachable', 'etcd-peers', 'kubespan', 'route', 'link', 'virtual-ip'],
};
const noPlace: Effects = { words: /node\(s\)|affinity|selector|Insufficient/ };

/** Healthy machines differ in these all the time, so they count only beside their effects, unless they have just changed. */
const effectsByKind: Partial<Record<DifferenceKind, Effects>> = {
  link: lostTraffic,
  offload: lostTraffic,
  firewall: lostTraffic,
  route: lostTraffic,
  'name server': { words: /lookup|no such host/, problems: ['dns'] },
  memory: { words: /OOMKilled/, problems: ['memory', 'out-of-memory'] },
  volume: { words: /mount/i, problems: ['volume'] },
  label: noPlace,
  taint: noPlace,
  device: noPlace,
  rollout: { words: /sandbox|\bCNI\b|\bCSI\b/i, problems: ['cni', 'pods-unreachable'] },
};

export const needsMention = (kind: DifferenceKind): boolean => kind in effectsByKind;

/** @param errors - what programs have stated. A finding's own text may name anything, such as an application. */
export function findMention(
  { kind, what, names = [], isCardModelDifference }: FoundDifference,
  errors: readonly string[],
  { name, text }: Pick<DoctorFinding, 'name' | 'text'>,
): RankedDifference['mention'] {
  if (isCardModelDifference) return name === 'pods-unreachable' || name === 'network-card' ? 'words' : null;
  const isNamedBy = kind === 'extension' ? namesExtension : mentions;
  if (errors.some((error) => names.some((word) => isNamedBy(error, word)))) return 'name';
  const all = [text, ...errors].join('\n');
  const effects = effectsByKind[kind];
  if (kind !== 'setting') return effects?.words.test(all) || effects?.problems?.includes(name) ? 'words' : null;
  return splitIntoWords(what).difference(vagueWords).isDisjointFrom(splitIntoWords(all)) ? null : 'words';
}
