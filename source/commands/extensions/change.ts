import { type Advise, lookWithTalosTui } from '../../domain/advice/steps.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { formatRedactedSchematic } from '../../domain/extensions/edit-schematic.ts';
import {
  formatExtraUpgradeNotice,
  formatSchematicProposal,
  formatUploadNotice,
  listChangedSchematics,
  type SchematicProposal,
  toUpgradeChoices,
  uploadFailedMessage,
} from '../../domain/extensions/proposal.ts';
import type { UpgradeChoices } from '../../domain/preflight/plan.ts';
import type { SchematicEdit } from '../../domain/talos/schematic-change.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import { type Engine, waitForAllNodesRead } from '../../program/engine.ts';
import { getImageFactory, resolveSchematicEditInput } from '../../program/extensions/extensions.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { nodeDiscoveryTimeoutMs } from '../../program/upgrade/choices.ts';
import {
  fetchOfficialExtensions,
  findNewestTalosVersion,
  proposeSchematics,
  registerProposal,
} from '../../state/extensions/factory.ts';
import type { ImageFactoryClient } from '../../state/releases/read-lists.ts';
import { selectNodes } from '../../state/selectors.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { AppError, exitCodes } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { PlainSession } from '../run/plain-session.ts';
import { printWarning, writeToStream } from '../shared/print.ts';
import { createOption, createQuestion, isFirstOption } from '../shared/question.ts';
import { runPlainUpgrade } from '../upgrade/plain/run.ts';
import { type DryRunAdjustment, runUpgradeDryRun } from '../upgrade/run.ts';
import type { ExtensionsRequest } from './command.ts';

/**
 * Looks up the typed names on the nodes and in the Image Factory's list.
 * @throws AppError `configuration` for an unknown name
 */
async function resolveEdits(
  factory: ImageFactoryClient,
  typed: readonly SchematicEdit[],
  nodes: readonly NodeRecord[],
  version: string | null,
  advise: Advise,
): Promise<readonly SchematicEdit[]> {
  const installed = nodes
    .flatMap(({ facts }) => getLastValue(facts.extensions)?.list ?? [])
    .map(({ name }) => `siderolabs/${name}`);
  const needsList = (edit: SchematicEdit): boolean =>
    edit.kind === 'extension' && (edit.isAdded || typeof resolveSchematicEditInput(edit, installed) === 'string');
  const official = typed.some(needsList) ? await fetchOfficialExtensions(factory, version) : [];
  if ('problem' in official) printWarning(`${official.problem}; the names are not checked`);
  const names = 'problem' in official ? null : official.map(({ name }) => name);
  return typed.map((extensionEdit) => {
    const edit = resolveSchematicEditInput(extensionEdit, needsList(extensionEdit) ? names : installed);
    if (typeof edit !== 'string') return edit;
    throw new AppError(
      'configuration',
      edit,
      extensionEdit.kind === 'extension' ? `run: ${advise(lookWithTalosTui('extensions', 'search'))}` : null,
    );
  });
}

/** Returns the new schematics of the chosen nodes, and the version to install (null if unchanged). */
async function buildProposal(request: ExtensionsRequest, setup: ClusterSetup, engine: Engine, choices: UpgradeChoices) {
  await waitForAllNodesRead(engine, nodeDiscoveryTimeoutMs);
  const factory = getImageFactory(setup);
  const nodes = selectNodes(engine.store.getState().nodes).filter(({ address }) => !choices.leftOut.includes(address));
  // A target version in config.json applies only to upgrades, so it is ignored here.
  const version = request.to === null ? null : choices.target.version;
  const edits = await resolveEdits(
    factory,
    request.edits,
    nodes,
    version ?? findNewestTalosVersion(nodes),
    setup.commandLines.formatStep,
  );
  const proposal = await proposeSchematics(factory, nodes, edits);
  if ('problem' in proposal) throw new AppError('unavailable', proposal.problem);
  return { factory, proposal, version, notes: version === null ? formatExtraUpgradeNotice(proposal) : [] };
}

const schematicsJson = ({ schematics }: SchematicProposal) =>
  schematics.map(({ nodes, from, to, edits, text }) => ({
    nodes,
    from,
    to,
    edits,
    text: `${formatRedactedSchematic(text).join('\n')}\n`,
  }));

async function prepareDryRun(
  request: ExtensionsRequest,
  setup: ClusterSetup,
  engine: Engine,
  given: UpgradeChoices,
): Promise<DryRunAdjustment> {
  const { proposal, version, notes } = await buildProposal(request, setup, engine, given);
  const notice =
    listChangedSchematics(proposal).length > 0
      ? [formatUploadNotice(proposal), 'A dry run sends nothing, so these images may not exist yet.']
      : [];
  return {
    choices: toUpgradeChoices(proposal, given, version),
    lines: [...formatSchematicProposal(proposal, true), ...notice, ...notes],
    json: { schematics: schematicsJson(proposal) },
  };
}

/** Shows and registers the new schematics. Returns the wizard's choices, or an exit code to skip the wizard. */
async function confirmAndSendSchematics(
  request: ExtensionsRequest,
  setup: ClusterSetup,
  { engine, dialogue }: PlainSession,
  given: UpgradeChoices,
): Promise<UpgradeChoices | number> {
  if (engine.store.getState().readOnly) throw new AppError('configuration', 'this context is read-only');
  const { factory, proposal, version, notes } = await buildProposal(request, setup, engine, given);
  const confirm = async (label: string, text: readonly string[]): Promise<boolean> => {
    const options = [createOption(label), createOption('quit')];
    return isFirstOption(await dialogue.ask(createQuestion(label, text, options)));
  };
  await dialogue.print(formatSchematicProposal(proposal, false));
  if (listChangedSchematics(proposal).length === 0) {
    if (proposal.problems.length > 0) return exitCodes.notHealthy;
    return version === null ? exitCodes.healthy : toUpgradeChoices(proposal, given, version);
  }
  if (!(await confirm('send', [...notes, formatUploadNotice(proposal)]))) return exitCodes.notHealthy;
  const sent = await registerProposal(factory, proposal);
  if (!('problem' in sent)) return toUpgradeChoices(sent, given, version);
  await dialogue.print([sent.problem]);
  // The lines are written directly to stdout, because `dialogue.say` would drop the indentation of the YAML.
  await writeToStream(
    process.stdout,
    `${formatSchematicProposal(proposal, true)
      .map((line) => line.replace(/\S.*/s, (text) => sanitizeLine(text)))
      .join('\n')}\n`,
  );
  return (await confirm('continue', [uploadFailedMessage]))
    ? toUpgradeChoices(proposal, given, version)
    : exitCodes.notHealthy;
}

/** Adds or removes extensions with the upgrade wizard, or prints its plan. */
export function changeExtensions(
  program: ProgramOptions,
  request: ExtensionsRequest,
  shutdown: Shutdown,
): Promise<void> {
  const upgrade = {
    to: request.to,
    image: null,
    nodes: request.nodes,
    leaveOut: [],
    canary: null,
    order: null,
    rebootMode: request.rebootMode,
  };
  return request.dryRun
    ? runUpgradeDryRun(program, upgrade, shutdown, (...rest) => prepareDryRun(request, ...rest))
    : runPlainUpgrade(program, upgrade, shutdown, (...rest) => confirmAndSendSchematics(request, ...rest));
}
