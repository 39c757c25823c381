import { formatNameList } from '../base/count-text.ts';
import { listOtherCustomizations } from '../deploy/extensions.ts';
import type { UpgradeChoices } from '../preflight/plan.ts';
import { publicFactoryHost } from '../talos/image-reference.ts';
import { describeSchematicEdits, type SchematicChange } from '../talos/schematic-change.ts';
import { formatRedactedSchematic } from './edit-schematic.ts';

/** An entry in the Image Factory's list of extensions. */
export interface OfficialExtension {
  /** An example is "siderolabs/iscsi-tools". */
  readonly name: string;
  readonly description: string;
}

/** The new schematic for a group of nodes that currently share one. */
export interface ProposedSchematic extends SchematicChange {
  readonly nodes: readonly string[];
  readonly text: string;
  /** The host of the factory that built the running image, or null if the nodes do not report it. */
  readonly builtBy: string | null;
}

/** The effect that schematic edits would have on some nodes. Nothing has been sent or changed yet. */
export interface SchematicProposal {
  /** The host of the configured Image Factory. */
  readonly factory: string;
  /** The newest Talos version that these nodes run. */
  readonly version: string;
  /** The names of the nodes that run an older version. */
  readonly older: readonly string[];
  readonly schematics: readonly ProposedSchematic[];
  /** One sentence for each node whose schematic cannot be edited. */
  readonly problems: readonly string[];
}

export const listChangedSchematics = ({ schematics }: SchematicProposal): readonly ProposedSchematic[] =>
  schematics.filter(({ edits }) => edits.length > 0);

/** Returns the choices for the upgrade that installs a proposal. A null `version` keeps the running one. */
export function toUpgradeChoices(
  proposal: SchematicProposal,
  choices: UpgradeChoices,
  version: string | null,
): UpgradeChoices {
  const schematics = proposal.schematics.map(({ from, to, edits }) => ({ from, to, edits }));
  return { ...choices, target: { version: version ?? proposal.version, image: null, schematics } };
}

function formatSchematicChange(
  { nodes, from, to, edits, text }: ProposedSchematic,
  isDetailed: boolean,
): readonly string[] {
  if (edits.length === 0) return [`${formatNameList(nodes)}: nothing to change`];
  const others = listOtherCustomizations(text);
  const head = `${formatNameList(nodes)}: ${describeSchematicEdits(edits)}`;
  if (isDetailed) return [head, `  schematic ${to}`, ...formatRedactedSchematic(text).map((line) => `    ${line}`)];
  const rest = others.length > 0 ? `, with ${others.join(', ')}` : '';
  return [head, `  schematic ${from?.slice(0, 8) ?? 'none'} → ${to.slice(0, 8)}${rest}`];
}

/** Describes the changes per node. `isDetailed` adds the text and the full ID of each new schematic. */
export const formatSchematicProposal = (proposal: SchematicProposal, isDetailed: boolean): readonly string[] => [
  ...proposal.schematics.flatMap((schematic) => formatSchematicChange(schematic, isDetailed)),
  ...proposal.problems,
];

export const formatExtraUpgradeNotice = ({ older, version }: SchematicProposal): readonly string[] =>
  older.length === 0
    ? []
    : [`The run also upgrades ${formatNameList(older)} to Talos ${version}, like the other nodes.`];

export const formatUploadNotice = ({ factory }: SchematicProposal): string =>
  factory === publicFactoryHost
    ? `The new schematics go to ${factory}. Anybody who knows an id can read its schematic there, with kernel arguments and any embedded configuration.`
    : `The new schematics go to ${factory}.`;

export const uploadFailedMessage =
  'Nothing has changed. You can continue if your registry has the images of these schematics: the run pulls them before any node goes down.';
