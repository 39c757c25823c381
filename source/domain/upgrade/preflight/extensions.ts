import { formatNameList } from '../../base/count-text.ts';
import { getLastValue } from '../../base/loaded.ts';
import { describePendingRead, groupReadResults, withoutSilentNodes } from '../../preflight/answers.ts';
import { makeOverridableBlocker, makeWarning } from '../../preflight/finding.ts';
import type { NodePlan, PlanInput } from '../../preflight/plan.ts';
import { type Finding, getNodeSurvey, type MachineConfigSummary } from '../../preflight/survey.ts';
import { isAtLeastMinor } from '../../talos/minor-versions.ts';
import {
  applyExtensionEdits,
  describeSchematicEdits,
  extensionReplacements,
  listEditedExtensions,
  normalizeExtension,
} from '../../talos/schematic-change.ts';
import { hasFeature } from '../../talos/talos-features.ts';
import { listAwaitedDocuments, needsByExtension, storagePatternByExtension } from '../extension-needs.ts';
import { getUpgradeTargets, type UpgradeRule } from './check.ts';
import { checkLostDrivers, isReadingDevices } from './devices.ts';

const getImageEdits = ({ image }: NodePlan) => image?.edits ?? [];

const listExtensionsAfter = (node: NodePlan): readonly string[] =>
  applyExtensionEdits(node.image?.extensions ?? [], getImageEdits(node)).map(normalizeExtension);

const describeConfigFix = (what: string): string => `first add ${what} to its machine configuration, and apply that`;

/** Covers the extensions that a node keeps, too, because the target version may need more than the running one. */
function checkAwaitedDocuments(node: NodePlan, configuration: MachineConfigSummary | null): readonly Finding[] {
  const { name, address, from, to, image } = node;
  if (image === null || image.extensionsAfter === 'dropped') return [];
  const added = listEditedExtensions(getImageEdits(node), true);
  return listExtensionsAfter(node).flatMap((extension) =>
    listAwaitedDocuments(extension, to)
      .filter((document) => !configuration?.[document.field]?.includes(document.name))
      .flatMap(({ key, text, since }) => {
        const lack = `${extension} waits for ${text}`;
        if (isAtLeastMinor(since, from) === false) {
          const fix = `Talos ${from} rejects that document, so you can only apply it while the new boot waits; go without the extension`;
          return makeOverridableBlocker(
            `${extension}/${key}`,
            `${name} would not finish booting ${to}: ${lack}`,
            fix,
            node,
          );
        }
        const fix = describeConfigFix('that document');
        if (added.includes(extension)) {
          return makeOverridableBlocker(`${extension}/${key}`, `${name} would not finish booting: ${lack}`, fix, node);
        }
        // The node has booted with this extension, so it may be a build that does not wait.
        return configuration
          ? makeWarning(`${extension}/${key}`, `${name} may not finish booting: ${lack}`, fix, { address })
          : [];
      }),
  );
}

const announceReplacements = (node: NodePlan): readonly Finding[] =>
  extensionReplacements
    .filter(
      ({ name, feature }) =>
        hasFeature(feature, node.to) && node.image?.schematicAfter && listExtensionsAfter(node).includes(name),
    )
    .map(({ name, by, caveat }) =>
      makeWarning(
        `${name}/replaced`,
        `${node.name} gets ${by} instead of ${name}; ${caveat}`,
        'exclude the node if that does not suit it',
        { address: node.address },
      ),
    );

/** `configuration` is null if it could not be read. */
function checkExtensionRequirements(
  node: NodePlan,
  extension: string,
  configuration: MachineConfigSummary | null,
): readonly Finding[] {
  const { modules = [], waits, device } = needsByExtension.get(extension) ?? {};
  const { name, address } = node;
  const loaded = (configuration?.kernelModules ?? []).map((module) => module.replaceAll('-', '_'));
  const missing = modules.filter((module) => !loaded.includes(module));
  const findings: Finding[] = [];
  if (missing.length > 0) {
    const lack = `${extension} needs the kernel ${missing.length === 1 ? 'module' : 'modules'} ${missing.join(', ')}`;
    const remedy = describeConfigFix(missing.length === 1 ? 'the module' : 'the modules');
    findings.push(
      waits
        ? makeOverridableBlocker(`${extension}/modules`, `${name} would not finish booting: ${lack}`, remedy, node)
        : makeWarning(
            missing.map((moduleName) => `${extension}/module/${moduleName}`),
            `${name}: ${lack}`,
            remedy,
            { address },
          ),
    );
  }
  if (device) {
    const reason = `${name} may not finish booting: ${extension} needs ${device}`;
    findings.push(makeWarning(`${extension}/device`, reason, 'exclude the node if that is not so', { address }));
  }
  return findings;
}

/** Reports an extension that would lack its driver, because the extension is new or the driver is removed. */
function checkExtensionDrivers(node: NodePlan): readonly Finding[] {
  const edits = getImageEdits(node);
  const after = listExtensionsAfter(node);
  const edited = [...listEditedExtensions(edits, true), ...listEditedExtensions(edits, false)];
  return after.flatMap((extension) => {
    const { oneOf } = needsByExtension.get(extension) ?? {};
    if (!oneOf || oneOf.some((extensionName) => after.includes(extensionName))) return [];
    if (![extension, ...oneOf].some((extensionName) => edited.includes(extensionName))) return [];
    const reason = `${node.name} would not finish booting: ${extension} needs ${oneOf.join(' or ')}`;
    return [makeOverridableBlocker(`${extension}/driver`, reason, 'add or remove them together', node)];
  });
}

const listRemovedStorageExtensions = (node: NodePlan): readonly string[] =>
  listEditedExtensions(getImageEdits(node), false).filter((name) => storagePatternByExtension.has(name));

function checkStorageExtensions(node: NodePlan, { survey }: PlanInput): readonly Finding[] {
  const report = getLastValue(survey.cluster.kubernetes);
  return listRemovedStorageExtensions(node).flatMap((extension) => {
    const isUser = (id: string) => storagePatternByExtension.get(extension)?.test(id) === true;
    const systems = (report?.storage ?? []).filter(({ id }) => isUser(id)).map(({ title }) => title);
    const users = systems.length > 0 ? systems : (report?.drivers ?? []).filter(isUser);
    if (users.length > 0) {
      const reason = `${node.name} would lose ${extension}, which the storage needs: ${formatNameList(users)}`;
      return [makeOverridableBlocker(`${extension}/storage`, reason, 'keep the extension', node)];
    }
    if (report && !report.unread?.drivers) return [];
    const reason = `unknown whether the storage needs ${extension} on ${node.name}: its drivers could not be read`;
    return [makeOverridableBlocker(`${extension}/storage-unknown`, reason, 'check again', node)];
  });
}

/** GRUB takes its kernel arguments from the machine configuration, unless grubUseUKICmdline is set or implied. */
function checkKernelArgumentEdits(node: NodePlan, { survey }: PlanInput): readonly Finding[] {
  const { security, configuration } = getNodeSurvey(survey, node.address);
  const { bootedWithUki, secureBoot } = getLastValue(security) ?? {};
  const { grubUsesImageArguments, lacksInstall } = getLastValue(configuration) ?? {};
  const isImplied = lacksInstall && hasFeature('imageArgumentsWithoutInstall', node.to);
  const usesImage = bootedWithUki || secureBoot || grubUsesImageArguments || isImplied;
  if (usesImage || !getImageEdits(node).some(({ kind }) => kind === 'argument')) return [];
  const reason = `${node.name} would ignore the kernel arguments of its image, unless it boots with systemd-boot`;
  const fix = 'first set grubUseUKICmdline: true (Talos 1.12 and newer), or use extraKernelArgs instead';
  return [makeOverridableBlocker('arguments', reason, fix, node)];
}

/** Checks that each node has what its extensions need, and that the cluster needs none of the removed ones. */
export const extensionsCheck: UpgradeRule = (input, draft) => {
  const targets = getUpgradeTargets(draft).filter((node) => getImageEdits(node).length > 0);
  const getConfiguration = (address: string) => getNodeSurvey(input.survey, address).configuration;
  const removing = targets.filter((node) => listRemovedStorageExtensions(node).length > 0);
  const storage = groupReadResults(removing, input, () => input.survey.cluster.kubernetes);
  const awaitingDevices = withoutSilentNodes(targets, input).filter((node) =>
    isReadingDevices(node, getNodeSurvey(input.survey, node.address)),
  );
  // There is no need to wait for the configuration here, because a node has edits only once that read has finished.
  const editFindings = targets.flatMap((node) => [
    ...listEditedExtensions(getImageEdits(node), true).flatMap((extension) =>
      checkExtensionRequirements(node, extension, getLastValue(getConfiguration(node.address))),
    ),
    ...checkExtensionDrivers(node),
    ...(storage.reading.includes(node) ? [] : checkStorageExtensions(node, input)),
    ...checkLostDrivers(node, getNodeSurvey(input.survey, node.address)),
    ...checkKernelArgumentEdits(node, input),
  ]);
  const findings = [
    ...getUpgradeTargets(draft).flatMap((node) =>
      checkAwaitedDocuments(node, getLastValue(getConfiguration(node.address))),
    ),
    ...getUpgradeTargets(draft).flatMap(announceReplacements),
    ...editFindings,
  ];
  const changes = new Set(targets.flatMap(getImageEdits).map((edit) => describeSchematicEdits([edit])));
  return {
    passed: `${[...changes].join(', ')}: no known obstacle`,
    isNeeded: targets.length > 0,
    findings,
    reading: describePendingRead('the storage', storage.reading) ?? describePendingRead('the devices', awaitingDevices),
  };
};
