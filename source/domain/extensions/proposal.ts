import { otherParts } from '../deploy/extensions.ts';
import { publicFactory } from '../image-reference.ts';
import type { Choices } from '../preflight/plan.ts';
import { editsText, type SchematicChange } from '../schematic-change.ts';
import { listed } from '../words.ts';
import { shownSchematic } from './edit-schematic.ts';

/** An entry in the Image Factory's list of extensions. */
export interface OfficialExtension {
  /** An example is "siderolabs/iscsi-tools". */
  readonly name: string;
  readonly description: string;
}

/** The new schematic for a group of nodes that currently share one. */
export interface NewSchematic extends SchematicChange {
  readonly nodes: readonly string[];
  readonly text: string;
  /** The host of the factory that built the running image, or null if the nodes do not report it. */
  readonly builtBy: string | null;
}

/** The effect that schematic edits would have on some nodes. Nothing has been sent or changed yet. */
export interface Proposal {
  /** The host of the configured Image Factory. */
  readonly factory: string;
  /** The newest Talos version that these nodes run. */
  readonly version: string;
  /** The names of the nodes that run an older version. */
  readonly older: readonly string[];
  readonly schematics: readonly NewSchematic[];
  /** One sentence for each node whose schematic cannot be edited. */
  readonly problems: readonly string[];
}

export const changedSchematics = ({ schematics }: Proposal): readonly NewSchematic[] =>
  schematics.filter(({ edits }) => edits.length > 0);

/** Returns the choices for the upgrade that installs a proposal. A null `version` keeps the running one. */
export function choicesFor(proposal: Proposal, choices: Choices, version: string | null): Choices {
  const schematics = proposal.schematics.map(({ from, to, edits }) => ({ from, to, edits }));
  return { ...choices, target: { version: version ?? proposal.version, image: null, schematics } };
}

function differenceLines({ nodes, from, to, edits, text }: NewSchematic, isWhole: boolean): readonly string[] {
  if (edits.length === 0) return [`${listed(nodes)}: nothing to change`];
  const others = otherParts(text);
  const head = `${listed(nodes)}: ${editsText(edits)}`;
  if (isWhole) return [head, `  schematic ${to}`, ...shownSchematic(text).map((line) => `    ${line}`)];
  const rest = others.length > 0 ? `, with ${others.join(', ')}` : '';
  return [head, `  schematic ${from?.slice(0, 8) ?? 'none'} → ${to.slice(0, 8)}${rest}`];
}

/** Describes the changes per node. `isDetailed` adds the text and the full ID of each new schematic. */
export const proposalLines = (proposal: Proposal, isWhole: boolean): readonly string[] => [
  ...proposal.schematics.flatMap((one) => differenceLines(one, isWhole)),
  ...proposal.problems,
];

export const versionLines = ({ older, version }: Proposal): readonly string[] =>
  older.length === 0 ? [] : [`The run also upgrades ${listed(older)} to Talos ${version}, like the other nodes.`];

export const sendingNotice = ({ factory }: Proposal): string =>
  factory === publicFactory
    ? `The new schematics go to ${factory}. Anybody who knows an id can read its schematic there, with kernel arguments and any embedded configuration.`
    : `The new schematics go to ${factory}.`;

export const withoutFactoryNotice =
  'Nothing has changed. You can continue if your registry has the images of these schematics: the run pulls them before any node goes down.';
