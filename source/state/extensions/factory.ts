import { createHash } from 'node:crypto';
import * as z from 'zod';
import { formatNameList } from '../../domain/base/count-text.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { type NodeExtensions, type NodeRecord, nodeName } from '../../domain/cluster/nodes/node.ts';
import { getTalosVersion } from '../../domain/cluster/nodes/node-facts.ts';
import { formatSchematicYaml } from '../../domain/deploy/extensions.ts';
import { editSchematic } from '../../domain/extensions/edit-schematic.ts';
import {
  listChangedSchematics,
  type OfficialExtension,
  type ProposedSchematic,
  type SchematicProposal,
} from '../../domain/extensions/proposal.ts';
import { publicFactoryHost, vanillaSchematicId } from '../../domain/talos/image-reference.ts';
import { isFullVersion } from '../../domain/talos/minor-versions.ts';
import type { SchematicEdit } from '../../domain/talos/schematic-change.ts';
import { compareVersions } from '../../domain/talos/versions.ts';
import { isVerifiedSchematicText } from '../../talosctl/parse/resources.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { fetchFactoryJson, fetchFactoryText, type ImageFactoryClient } from '../releases/read-lists.ts';

interface FactoryProblem {
  readonly problem: string;
}

const noVersionProblem: FactoryProblem = { problem: 'no node has reported its Talos version' };

const getFactoryHost = ({ url }: ImageFactoryClient): string => new URL(url).host;

/** A name is inserted into a schematic verbatim, so it must not need quoting. */
export const isExtensionName = (text: string): boolean => /^[a-z\d][\w.-]*\/[a-z\d][\w.-]*$/.test(text);

const officialExtensionsSchema = z
  .array(z.object({ name: z.string().refine(isExtensionName), description: z.string().nullish() }))
  .min(1);

/** Returns null if no node reports a version. */
export const findNewestTalosVersion = (nodes: readonly NodeRecord[]): string | null =>
  nodes
    .flatMap((node) => getTalosVersion(node) ?? [])
    .filter(isFullVersion)
    .toSorted(compareVersions)
    .at(-1) ?? null;

/** Returns the factory's extensions for this Talos version, sorted by name. */
export async function fetchOfficialExtensions(
  factory: ImageFactoryClient,
  version: string | null,
): Promise<readonly OfficialExtension[] | FactoryProblem> {
  if (version === null) return noVersionProblem;
  const response = await fetchFactoryJson(factory, `version/${version}/extensions/official`);
  const list = 'value' in response ? officialExtensionsSchema.safeParse(response.value).data : undefined;
  if (!list) {
    const reason = 'problem' in response ? response.problem : 'the response is not a list of extensions';
    return { problem: `${getFactoryHost(factory)} did not list the extensions of Talos ${version}: ${reason}` };
  }
  return list
    .map(({ name, description }) => ({ name, description: sanitizeLine(description ?? '').slice(0, 500) }))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

/** Uses the node's own text, or text rebuilt from its extension list if the ID matches. Otherwise asks the factory. */
async function resolveSchematicText(
  factory: ImageFactoryClient,
  { schematic, list, contents }: NodeExtensions,
): Promise<string | FactoryProblem> {
  if (schematic === null || schematic === vanillaSchematicId) {
    return list.length === 0 ? formatSchematicYaml([]) : { problem: 'it runs a custom image' };
  }
  const known = contents ?? formatSchematicYaml(list.map(({ name }) => `siderolabs/${name}`));
  if (isVerifiedSchematicText(schematic, known)) return known;
  const response = await fetchFactoryText(factory, `schematics/${encodeURIComponent(schematic)}`);
  if ('text' in response && isVerifiedSchematicText(schematic, response.text)) return response.text;
  const reason = 'problem' in response ? response.problem : 'the response does not match the id';
  return { problem: `neither the node nor ${getFactoryHost(factory)} shows its schematic: ${reason}` };
}

async function buildEditedSchematic(
  factory: ImageFactoryClient,
  nodes: readonly NodeRecord[],
  requestedEdits: readonly SchematicEdit[],
): Promise<ProposedSchematic | string> {
  const names = nodes.map(nodeName);
  const all = nodes.flatMap(({ facts }) => getLastValue(facts.extensions) ?? []);
  const running = all.find(({ contents }) => contents !== undefined) ?? all[0];
  if (!running) return `${formatNameList(names)} cannot be changed: its extensions could not be read`;
  const contents = await resolveSchematicText(factory, running);
  if (typeof contents !== 'string') return `${formatNameList(names)} cannot be changed: ${contents.problem}`;
  const { text, edits } = editSchematic(contents, requestedEdits);
  const builtBy =
    all.find((node) => node.factory && node.factory !== publicFactoryHost)?.factory ?? running.factory ?? null;
  const to = createHash('sha256').update(text).digest('hex');
  return { nodes: names, from: running.schematic, to, edits, text, builtBy };
}

/** Builds each node's new schematic, without sending any to the factory. */
export async function proposeSchematics(
  factory: ImageFactoryClient,
  nodes: readonly NodeRecord[],
  edits: readonly SchematicEdit[],
): Promise<SchematicProposal | FactoryProblem> {
  const version = findNewestTalosVersion(nodes);
  if (version === null) return noVersionProblem;
  const groups = Map.groupBy(nodes, ({ facts }) => {
    const read = getLastValue(facts.extensions);
    return `${read?.schematic} ${read?.list.length === 0}`;
  });
  const results = await Promise.all([...groups.values()].map((group) => buildEditedSchematic(factory, group, edits)));
  return {
    factory: getFactoryHost(factory),
    version,
    older: nodes.filter((node) => (getTalosVersion(node) ?? version) !== version).map(nodeName),
    schematics: results.filter((result) => typeof result !== 'string'),
    problems: results.filter((result) => typeof result === 'string'),
  };
}

const createdSchematicSchema = z.object({ id: z.string(), schematic: z.string().optional() });
const stripFormatting = (text: string): string => text.replaceAll(/[\s'"]/g, '');

/** A factory may reformat the text, which changes its ID. Any other difference is rejected. */
async function registerNewSchematic(
  factory: ImageFactoryClient,
  schematic: ProposedSchematic,
): Promise<ProposedSchematic | FactoryProblem> {
  const host = getFactoryHost(factory);
  if (host === publicFactoryHost && (schematic.builtBy ?? host) !== host) {
    return {
      problem: `${schematic.builtBy} built the image of ${formatNameList(schematic.nodes)}, so its schematic is not sent to ${host}; set upgrade.imageFactory in config.json`,
    };
  }
  const response = await fetchFactoryJson(factory, 'schematics', schematic.text);
  if ('problem' in response) return { problem: `${host} did not accept the schematic: ${response.problem}` };
  const { id = '', schematic: text = schematic.text } = createdSchematicSchema.safeParse(response.value).data ?? {};
  const isSame = isVerifiedSchematicText(id, text) && stripFormatting(text) === stripFormatting(schematic.text);
  return isSame ? { ...schematic, to: id, text } : { problem: `${host} did not return the id of the schematic` };
}

/** Registers the new schematics, because a factory only builds images of those that it knows. */
export async function registerProposal(
  factory: ImageFactoryClient,
  proposal: SchematicProposal,
): Promise<SchematicProposal | FactoryProblem> {
  const registered = new Map<ProposedSchematic, ProposedSchematic>();
  for (const schematic of listChangedSchematics(proposal)) {
    const result = await registerNewSchematic(factory, schematic);
    if ('problem' in result) return result;
    registered.set(schematic, result);
  }
  return { ...proposal, schematics: proposal.schematics.map((schematic) => registered.get(schematic) ?? schematic) };
}
