import { hideSecrets } from '../../secrets/secrets.ts';
import { applyToContent, type Caution, type VersionLine } from './judge.ts';
import type { Doubt, VersionSubject } from './mention.ts';

export const versionSubjectLabels: Readonly<Record<VersionSubject, string>> = {
  talos: 'Talos',
  kubernetes: 'Kubernetes',
  schematic: 'schematic',
};

const textsByReason: Readonly<Record<Doubt | Caution, { readonly brief: string; readonly why: string }>> = {
  prose: { brief: 'a text', why: 'It is a comment, a document or an example, and may speak of the past.' },
  client: { brief: 'a tool', why: 'It seems to be a version for a tool, such as talosctl, kubectl or Helm.' },
  application: { brief: 'an application', why: 'It is a setting of a container, which may need another version.' },
  'boot image': {
    brief: 'a boot image',
    why: 'It names an image to boot from. Terraform may replace a machine whose image changes.',
  },
  name: { brief: 'unclear name', why: 'Its name may mean something other than what the nodes run.' },
  code: { brief: 'in a program', why: 'It is in a program, where it may mean anything.' },
  shared: { brief: 'which cluster?', why: 'The file may be for another cluster too, or only for that.' },
  unused: { brief: 'not in use', why: 'No node that was compared gets its configuration from this line.' },
  'other machine': {
    brief: 'which machine?',
    why: 'Your files name several schematics, and this may be another machine’s.',
  },
  digest: { brief: 'has a digest', why: 'The digest decides which image is used. Change both by hand.' },
  newer: { brief: 'ahead of nodes', why: 'The file is ahead of the nodes. Upgrade them, or take the line back.' },
  'not replaced': {
    brief: 'to install?',
    why: 'No run on this computer has replaced this schematic. It may be one that you have yet to install.',
  },
  contract: {
    brief: 'also the contract',
    why: 'It also sets the version that configurations are generated for, and raising that changes their defaults. Give the contract a variable of its own first.',
  },
  mixed: { brief: 'nodes differ', why: 'The nodes do not all run the same. Upgrade the others first.' },
  unknown: { brief: 'a node is unknown', why: 'The version of a node is unknown.' },
};

/** Says why a line is not chosen at first, or returns null if it is. */
export function explainVersionLine({ doubt, caution }: VersionLine) {
  const reason = caution === 'digest' ? caution : (doubt ?? caution);
  return reason === null ? null : textsByReason[reason];
}

export const formatLinePlace = ({ file, line }: VersionLine): string => `${file}:${line}`;

const shownIdLength = 8;

export const shortenLineValue = ({ subject }: VersionLine, value: string): string =>
  subject === 'schematic' ? `${value.slice(0, shownIdLength)}…` : value;

/** Returns e.g. "Talos 1.13.3 → 1.15.0". */
export const formatLineChange = (line: VersionLine): string =>
  `${versionSubjectLabels[line.subject]} ${shortenLineValue(line, line.from)} → ${shortenLineValue(line, line.to)}`;

export interface LineDiff {
  readonly place: string;
  readonly before: string;
  readonly after: string;
}

/** Changes in the same line make one entry. A script may have a password beside a version, so secrets are hidden. */
export const listLineDiffs = (changes: readonly VersionLine[]): readonly LineDiff[] =>
  [...Map.groupBy(changes, formatLinePlace)].map(([place, same]) => {
    const content = same[0]?.content ?? '';
    return { place, before: hideSecrets(content.trim()), after: hideSecrets(applyToContent(content, same).trim()) };
  });
