/** What a finding is about. Rules decide by this, because a key is only stored and compared. */
export type FindingSubject =
  | { readonly kind: NamedSubjectKind | 'disk'; readonly name: string }
  /** One of the cluster's jobs, such as resolving names. For a webhook or an aggregated API, `name` is its name. */
  | { readonly kind: 'job' | 'called API'; readonly name: string }
  /** etcd or a member, if the finding's kind does not say so. */
  | { readonly kind: 'etcd'; readonly name?: never };

/** Users have these keys on disk, in their mutes and incidents. */
const keyPrefixes = {
  service: 'service',
  /** The image of a Talos service, or of the installer. */
  image: 'image',
  'static pod': 'static-pod',
  /** A system pod, by the name of its workload. */
  pod: 'pod',
  /** A condition of Talos' machine status. */
  condition: 'condition',
  controller: 'controller',
  /** A component that keeps logging an error. */
  log: 'log-errors',
  /** A file system, by its mount point. */
  mount: 'full',
} as const;

type NamedSubjectKind = keyof typeof keyPrefixes;

export interface FindingIdentity {
  readonly key: string;
  readonly subject?: FindingSubject | undefined;
}

/** Returns the key and the subject of a finding about this. */
export const identify = (kind: NamedSubjectKind, name: string): FindingIdentity => ({
  key: `${keyPrefixes[kind]}:${name}`,
  subject: { kind, name },
});

type WithSubject = Pick<FindingIdentity, 'subject'>;

/** Returns null unless the finding's subject is of one of these kinds. */
export const findSubjectName = (
  { subject }: WithSubject,
  ...kinds: readonly FindingSubject['kind'][]
): string | null => (subject && kinds.includes(subject.kind) ? (subject.name ?? null) : null);

/** Without a name, any subject of that kind counts. */
export const isAbout = ({ subject }: WithSubject, kind: FindingSubject['kind'], name?: string | null): boolean =>
  subject?.kind === kind && (name === undefined || subject.name === name);

export const isAboutJob = (finding: WithSubject): boolean => isAbout(finding, 'job') || isAbout(finding, 'called API');
