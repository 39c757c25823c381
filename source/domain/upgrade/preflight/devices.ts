import { formatNameList } from '../../base/count-text.ts';
import { getLastList, getLoadError } from '../../base/loaded.ts';
import { deviceFacts, devicesByExtension } from '../../cluster/nodes/extension-devices.ts';
import { makeOverridableBlocker, makeWarning } from '../../preflight/finding.ts';
import type { NodePlan } from '../../preflight/plan.ts';
import type { Finding, NodeSurvey } from '../../preflight/survey.ts';
import { applyExtensionEdits, listEditedExtensions, normalizeExtension } from '../../talos/schematic-change.ts';

/** Lists the drivers and firmware that the node has and would lose without a replacement. */
function listLostDrivers({ image }: NodePlan) {
  const { extensions = [], edits = [] } = image ?? {};
  const installed = applyExtensionEdits(extensions, []).map(normalizeExtension);
  const gained = listEditedExtensions(edits, true).map((name) => devicesByExtension.get(name));
  return listEditedExtensions(edits, false).flatMap((extension) => {
    const served = devicesByExtension.get(extension);
    if (!served || !installed.includes(extension) || gained.includes(served)) return [];
    const { isOptional } = served;
    return deviceFacts.flatMap((fact) =>
      served[fact] ? { extension, fact, pattern: served[fact], isVital: fact === 'links' && !isOptional } : [],
    );
  });
}

const findUsers = {
  links: ({ links }: NodeSurvey, pattern: RegExp) =>
    getLastList(links)
      .filter(
        ({ driver, operationalState, hasCarrier }) =>
          pattern.test(driver ?? '') && (hasCarrier || operationalState !== 'down'),
      )
      .map(({ name }) => `the network link ${name}`),
  cards: ({ cards }: NodeSurvey, pattern: RegExp) =>
    getLastList(cards)
      .filter(({ kind, vendor, product }) => pattern.test(`${kind} ${vendor} ${product}`))
      .map(({ vendor, product }) => product || vendor),
};

export const isReadingDevices = (node: NodePlan, survey: NodeSurvey): boolean =>
  listLostDrivers(node).some(({ fact }) => survey[fact].status === 'loading');

/** A node that loses its network cannot be rolled back from here, so that blocks. Any other device gets a warning. */
export const checkLostDrivers = (node: NodePlan, survey: NodeSurvey): readonly Finding[] =>
  listLostDrivers(node).flatMap(({ extension, fact, pattern, isVital }) => {
    const { name, address } = node;
    const report = (key: string, reason: string, fix: string): Finding =>
      isVital
        ? makeOverridableBlocker(`${extension}/${key}`, reason, fix, node)
        : makeWarning(`${extension}/${key}`, reason, fix, { address });
    const users = findUsers[fact](survey, pattern);
    if (users.length > 0) {
      const reason = `${name} would lose ${extension}, the driver or firmware of ${formatNameList(users)}`;
      return report('device', reason, isVital ? 'keep the extension' : 'keep the extension if you use that device');
    }
    if (getLoadError(survey[fact]) === null) return [];
    return report(
      'device-unknown',
      `unknown whether ${name} needs ${extension}: its ${fact} could not be read`,
      'check again',
    );
  });
