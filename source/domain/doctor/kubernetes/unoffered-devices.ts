import { getLastList, getLastValue } from '../../base/loaded.ts';
import type { KubernetesMachine } from '../../cluster/inventory/kubernetes-nodes.ts';
import { devicesByExtension } from '../../cluster/nodes/extension-devices.ts';
import { normalizeExtension } from '../../talos/schematic-change.ts';
import type { DoctorRead, FirstPassResult } from '../declaration.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import type { FindingDraft } from '../finding.ts';

/** The resources of device plugins, and the extensions that have their drivers. */
const driversByResource: readonly (readonly [resource: RegExp, extensions: RegExp])[] = [
  [/^nvidia\.com\//, /nvidia/],
  [/^gpu\.intel\.com\/i915/, /^i915$/],
  [/^gpu\.intel\.com\/xe/, /^xe$/],
  [/^amd\.com\//, /^amdgpu$/],
  [/coral|edgetpu/, /^gasket-driver$/],
  [/hailo/, /^hailort$/],
  [/tenstorrent/, /^tenstorrent$/],
];

function listDrivers(resource: string) {
  const pattern = driversByResource.find(([name]) => name.test(resource))?.[1];
  return [...devicesByExtension].filter(([extension]) => pattern?.test(extension));
}

/** Returns the devices in a scheduler's message, e.g. "nvidia.com/gpu". */
export const listLackingDevices = (message: string): readonly string[] =>
  message.match(/(?<=Insufficient )[\w.-]+\/[\w.-]*\w/g) ?? [];

/** Lists the devices that pods wait for and no node offers, if their hardware can be recognised. */
export const listUnofferedDevices = (
  waiting: readonly string[],
  machines: readonly KubernetesMachine[],
): readonly string[] =>
  [...new Set(waiting.flatMap(listLackingDevices))].filter(
    (resource) =>
      machines.length > 0 &&
      listDrivers(resource).length > 0 &&
      !machines.some(({ devices }) => devices?.includes(resource)),
  );

export const getDeviceKey = (resource: string): string => `device:${resource}`;

/** Reports a node that has the hardware for this resource. */
export function findUnofferedDevice(resource: string, { node, getReading }: DiagnosedNode): FindingDraft | null {
  const drivers = listDrivers(resource);
  const card = getLastList(getReading('cards')).find(({ kind, vendor, product }) =>
    drivers.some(([, { cards }]) => cards?.test(`${kind} ${vendor} ${product}`)),
  );
  if (!card) return null;
  const names = drivers.map(([name]) => name);
  const installed = getLastValue(node.facts.extensions)?.list.map(({ name }) => normalizeExtension(name));
  const driver = installed?.find((name) => names.includes(name));
  const pluginAdvice =
    'Check that the device’s kernel module is loaded, and that the device plugin has a running pod on this node.';
  return {
    name: 'device',
    key: getDeviceKey(resource),
    node: node.address,
    text: `has the hardware for ${resource}, but does not offer it to pods`,
    next:
      installed && !driver
        ? `The node’s image has no extension with the driver. Upgrade to one with ${names.length > 1 ? 'a driver such as' : 'the extension'} ${names.at(-1)}, and run the device plugin on this node.`
        : pluginAdvice,
    causedBy: ['driver'],
    command: 'get pcidevices',
    evidence: [
      { label: 'card', text: `${card.vendor} ${card.product}` },
      ...(driver ? [{ label: 'extension', text: driver }] : []),
    ],
  };
}

/** If a pod waits for a device that no node offers, the cards show which node has it. */
export function planCardReads({ warnings, machines }: FirstPassResult): readonly DoctorRead[] {
  const waiting = getLastList(warnings).flatMap(({ held, message }) => (held ? message : []));
  return listUnofferedDevices(waiting, getLastList(machines)).length > 0 ? [{ reading: 'cards' }] : [];
}
