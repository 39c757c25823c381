import { lastValue } from '../../loaded.ts';
import { groupNodeReadResults, readingText } from '../../preflight/answers.ts';
import { finding, overridable } from '../../preflight/finding.ts';
import type { NodePlan, PlanInput } from '../../preflight/plan.ts';
import { type Finding, getNodeSurvey, type MachineConfiguration } from '../../preflight/survey.ts';
import { editedExtensions, editsText, extensionName, extensionsAfterEdits } from '../../schematic-change.ts';
import { listed } from '../../words.ts';
import { extensionNeeds, neededByStorage } from '../extension-needs.ts';
import { type CheckRule, conclude, getUpgradeTargets } from './check.ts';

const getImageEdits = ({ image }: NodePlan) => image?.edits ?? [];

/** `configuration` is null if it could not be read. */
function needFindings(
  node: NodePlan,
  extension: string,
  configuration: MachineConfiguration | null,
): readonly Finding[] {
  const { serviceConfig, modules = [], waits, device } = extensionNeeds.get(extension) ?? {};
  const { name, address } = node;
  const loaded = (configuration?.kernelModules ?? []).map((one) => one.replaceAll('-', '_'));
  const missing = modules.filter((one) => !loaded.includes(one));
  const fix = (what: string) => `first add ${what} to its machine configuration, and apply that`;
  const findings: Finding[] = [];
  if (serviceConfig && !configuration?.serviceConfigs?.includes(serviceConfig)) {
    const reason = `${name} would not finish booting: ${extension} waits for an ExtensionServiceConfig named ${serviceConfig}`;
    findings.push(overridable(`${extension}/config`, reason, fix('that document'), node));
  }
  if (missing.length > 0) {
    const lack = `${extension} needs the kernel ${missing.length === 1 ? 'module' : 'modules'} ${missing.join(', ')}`;
    const remedy = fix(missing.length === 1 ? 'the module' : 'the modules');
    findings.push(
      waits
        ? overridable(`${extension}/modules`, `${name} would not finish booting: ${lack}`, remedy, node)
        : finding('warning', `${name}: ${lack}`, remedy, { address }),
    );
  }
  if (device) {
    const reason = `${name} may not finish booting: ${extension} needs ${device}`;
    findings.push(finding('warning', reason, 'exclude the node if that is not so', { address }));
  }
  return findings;
}

/** Reports an extension that would lack its driver, because the extension is new or the driver is removed. */
function partnerFindings(node: NodePlan): readonly Finding[] {
  const edits = getImageEdits(node);
  const after = extensionsAfterEdits(node.image?.extensions ?? [], edits).map(extensionName);
  const edited = [...editedExtensions(edits, true), ...editedExtensions(edits, false)];
  return after.flatMap((extension) => {
    const { oneOf } = extensionNeeds.get(extension) ?? {};
    if (!oneOf || oneOf.some((one) => after.includes(one))) return [];
    if (![extension, ...oneOf].some((one) => edited.includes(one))) return [];
    const reason = `${node.name} would not finish booting: ${extension} needs ${oneOf.join(' or ')}`;
    return [overridable(`${extension}/driver`, reason, 'add or remove them together', node)];
  });
}

const removedOfStorage = (node: NodePlan): readonly string[] =>
  editedExtensions(getImageEdits(node), false).filter((name) => neededByStorage.has(name));

function storageFindings(node: NodePlan, { survey }: PlanInput): readonly Finding[] {
  const report = lastValue(survey.cluster.kubernetes);
  return removedOfStorage(node).flatMap((extension) => {
    const isUser = (id: string) => neededByStorage.get(extension)?.test(id) === true;
    const systems = (report?.storage ?? []).filter(({ id }) => isUser(id)).map(({ title }) => title);
    const users = systems.length > 0 ? systems : (report?.drivers ?? []).filter(isUser);
    if (users.length > 0) {
      const reason = `${node.name} would lose ${extension}, which the storage needs: ${listed(users)}`;
      return [overridable(`${extension}/storage`, reason, 'keep the extension', node)];
    }
    if (report && !report.unread?.drivers) return [];
    const reason = `unknown whether the storage needs ${extension} on ${node.name}: its drivers could not be read`;
    return [overridable(`${extension}/storage-unknown`, reason, 'check again', node)];
  });
}

/** GRUB takes its kernel arguments from the machine configuration, unless grubUseUKICmdline is set. */
function argumentFindings(node: NodePlan, { survey }: PlanInput): readonly Finding[] {
  const { security, configuration } = getNodeSurvey(survey, node.address);
  const { bootedWithUki, secureBoot } = lastValue(security) ?? {};
  const usesImage = bootedWithUki || secureBoot || lastValue(configuration)?.grubUsesImageArguments;
  if (usesImage || !getImageEdits(node).some(({ kind }) => kind === 'argument')) return [];
  const reason = `${node.name} would ignore the kernel arguments of its image, unless it boots with systemd-boot`;
  const fix = 'first set grubUseUKICmdline: true (Talos 1.12 and newer), or use extraKernelArgs instead';
  return [overridable('arguments', reason, fix, node)];
}

/** Checks that each node has what its new extensions need, and that the cluster needs none of the removed ones. */
export const extensionsCheck: CheckRule = (input, draft) => {
  const targets = getUpgradeTargets(draft).filter((node) => getImageEdits(node).length > 0);
  const getConfiguration = (address: string) => getNodeSurvey(input.survey, address).configuration;
  const removing = targets.filter((node) => removedOfStorage(node).length > 0);
  const storage = groupNodeReadResults(removing, input, () => input.survey.cluster.kubernetes);
  // A node has edits only after the read of its configuration has succeeded or failed.
  const findings = targets.flatMap((node) => [
    ...editedExtensions(getImageEdits(node), true).flatMap((extension) =>
      needFindings(node, extension, lastValue(getConfiguration(node.address))),
    ),
    ...partnerFindings(node),
    ...(storage.reading.includes(node) ? [] : storageFindings(node, input)),
    ...argumentFindings(node, input),
  ]);
  const changes = new Set(targets.flatMap(getImageEdits).map((edit) => editsText([edit])));
  return conclude(
    {
      id: 'extensions',
      title: 'Extensions',
      passed: `${[...changes].join(', ')}: no known obstacle`,
      isNeeded: targets.length > 0,
      findings,
      reading: readingText('the storage', storage.reading),
    },
    input,
  );
};
