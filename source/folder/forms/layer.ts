import type { ConfigurationDocument, Difference } from '../../domain/drift/difference.ts';
import type { FolderMistake } from '../../domain/drift/drift-state.ts';
import { factsOf } from '../../domain/drift/facts-of.ts';
import { type RunningVersions, wantedBy } from '../../domain/drift/node-drift.ts';
import { isOpenValue } from '../../domain/drift/open-values.ts';
import { parseImage } from '../../domain/image-reference.ts';
import { type LineFinder, lazyLineFinder, readDocuments } from '../../talosctl/parse/configuration-documents.ts';
import { hasSignature, withoutSignature } from '../sops.ts';
import type { Filled } from './fill.ts';

/** A patch of a folder, as far as it can be read without the folder's program. */
export interface Layer {
  /** Below the folder. */
  readonly file: string;
  readonly documents: readonly ConfigurationDocument[];
  /** Fields that it may set to unknown values: those in conditions, or all if it cannot be read. */
  readonly sets: ReadonlySet<string>;
  readonly isEncrypted: boolean;
  /** Only the folder's program can read it. */
  readonly isUnread?: true;
  /** Why that is, if it is no template. */
  readonly whyUnread?: string;
  /** For each piece of its template, whether that certainly applies to the machine. */
  readonly certain?: readonly boolean[] | undefined;
  /** The first line in a loop, or under a condition that cannot be decided. */
  readonly undecidedLine?: number;
  readonly lineOf: LineFinder;
  readonly mistake: FolderMistake | null;
}

/** The names of all fields that the text has, in YAML or as the paths of a JSON patch. */
function namesIn(text: string): ReadonlySet<string> {
  const fields = [...text.matchAll(/^[\s-]*["']?([^\s"':{}]+)["']?\s*:/gm)].map(([, name = '']) => name);
  const paths = [...text.matchAll(/\bpath["']?\s*:\s*["']?(\/[^\s"',}]*)/g)].flatMap(([, path = '']) =>
    path.split('/'),
  );
  return new Set([...fields, ...paths]);
}

/** Operations of a JSON patch: they are a list. */
const isJsonPatch = (text: string): boolean => /^(?:\s|#.*(?:\n|$)|---)*(?:-\s|\[)/.test(text);

/** For a file that is not a template. */
export const plain = (text: string): Filled => ({ text, left: '' });

const nothing = {
  documents: [],
  sets: new Set<string>(),
  isEncrypted: false,
  lineOf: () => null,
  mistake: null,
};

/** @param filled - null: it is a template that only its program can read */
export function layerOf(file: string, filled: Filled | null, original: string, firstLine = 1): Layer {
  const below = (line: number): number => line + firstLine - 1;
  const unread = { ...nothing, file, sets: namesIn(original), isUnread: true } as const;
  if (filled === null || isJsonPatch(filled.text)) return unread;
  const { text, left, certain } = filled;
  const read = readDocuments(text);
  if (!('documents' in read)) {
    // What a template puts there may be more than a value.
    if (/\{\{|\{%/.test(original)) return unread;
    const line = read.line === null ? null : below(read.line);
    return { ...unread, mistake: { file, line, reason: read.reason } };
  }
  const find = lazyLineFinder(text);
  const undecided = left.split('\n').findIndex((line) => line.trim() !== '');
  return {
    ...nothing,
    file,
    documents: withoutSignature(read.documents),
    sets: namesIn(left),
    certain,
    ...(undecided !== -1 && { undecidedLine: below(undecided + 1) }),
    isEncrypted: hasSignature(read.documents),
    lineOf(...field) {
      const line = find(...field);
      return line === null ? null : below(line);
    },
  };
}

/** "v1.13.3", however it is written. */
export const withV = (version: string | null): string | null => (version === null ? null : version.replace(/^v?/, 'v'));

type Said = Pick<Layer, 'documents' | 'sets'>;

/** The versions that one patch sets: undefined for none, null if only the folder's program knows. */
function saidBy({ documents, sets }: Said): Partial<RunningVersions> {
  const { installImage, kubeletImage } = factsOf(documents);
  const { talos, schematic, kubernetes } = wantedBy(documents);
  const isHidden = (image: string | null, holder: string): boolean =>
    image === null ? sets.has('image') && sets.has(holder) : isOpenValue(image);
  const installer = isHidden(installImage, 'install') ? { talos: null, schematic: null } : { talos, schematic };
  const kubelet = { kubernetes: isHidden(kubeletImage, 'kubelet') ? null : kubernetes };
  return {
    ...(installImage === null && !isHidden(null, 'install') ? {} : installer),
    ...(kubeletImage === null && !isHidden(null, 'kubelet') ? {} : kubelet),
  };
}

/** The versions that a machine should run: a patch may set another image than the tool. */
export const wantedWith = (base: RunningVersions, layers: readonly Said[]): RunningVersions =>
  Object.assign({}, base, ...layers.map(saidBy)) as RunningVersions;

/** Settings that tools have fields for, so that they need no patch. */
export type Subject =
  | 'talos'
  | 'schematic'
  | 'kubernetes'
  | 'disk'
  | 'hostname'
  | 'network'
  | 'nameservers'
  | 'labels'
  | 'scheduling'
  | 'sans'
  | 'clusterName'
  | 'endpoint';

const subjects: readonly (readonly [place: RegExp, subject: Subject])[] = [
  [/^running Talos/, 'talos'],
  [/^running schematic/, 'schematic'],
  [/^running Kubernetes/, 'kubernetes'],
  [/^Kube\w+ image|^v1alpha1 (machine\.kubelet|cluster\.\w+)\.image/, 'kubernetes'],
  [/^v1alpha1 machine\.install\.disk|^UnattendedInstallConfig provisioning/, 'disk'],
  [/^HostnameConfig|^v1alpha1 machine\.network\.hostname/, 'hostname'],
  [/^ResolverConfig|^v1alpha1 machine\.network\.nameservers/, 'nameservers'],
  [/^v1alpha1 machine\.network|^(Layer2VIP|DHCPv\d|\w*Link|VLAN|Bond|Bridge|\w*Route)Config/, 'network'],
  [/^v1alpha1 machine\.nodeLabels|^KubeNodeConfig labels/, 'labels'],
  [/^v1alpha1 cluster\.allowScheduling|^KubeNodeConfig taints/, 'scheduling'],
  [/^v1alpha1 (machine|cluster\.apiServer)\.certSANs/, 'sans'],
  [/^v1alpha1 cluster\.clusterName|^KubeClusterConfig clusterName/, 'clusterName'],
  [/^v1alpha1 cluster\.controlPlane|^KubeClusterConfig endpoint/, 'endpoint'],
];

const installer = /^v1alpha1 machine\.install\.image|^UnattendedInstallConfig installer/;

const tagOf = (value: unknown): string | null => (typeof value === 'string' ? (parseImage(value)?.tag ?? null) : null);

/** What a difference is about; null if only patches can set it. */
export function subjectOf({ kind, path, folder, node }: Difference): Subject | null {
  const place = `${kind} ${path.filter((step) => typeof step === 'string').join('.')}`;
  if (installer.test(place)) return tagOf(folder) === tagOf(node) ? 'schematic' : 'talos';
  return subjects.find(([pattern]) => pattern.test(place))?.[1] ?? null;
}
