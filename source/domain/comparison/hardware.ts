import { formatBytes } from '../base/bytes.ts';
import { getLastList } from '../base/loaded.ts';
import type { DiagnosedNode } from '../doctor/diagnosed-node.ts';
import { createDiskResolver } from '../doctor/kernel/kernel-devices.ts';
import { parseKernelMessages } from '../doctor/kernel/kernel-log.ts';
import { isLinkUp, isVirtualLink, type NetworkLink } from '../tabs/network.ts';
import type { NodeItem } from './types.ts';

export function listDiskItems(diagnosed: DiagnosedNode): readonly NodeItem[] {
  const identify = createDiskResolver(diagnosed, parseKernelMessages(getLastList(diagnosed.getReading('kernelLog'))));
  // The disks under a mapper device stand for it.
  return getLastList(diagnosed.getReading('disks'))
    .filter(({ id, bytes }) => bytes && !id.startsWith('dm-'))
    .map(({ id, serial, wwid, model, bytes }) => ({
      kind: 'disk',
      id: serial ?? wwid ?? `${model} ${bytes}`,
      name: `${id} (${[model, formatBytes(bytes ?? 0)].filter(Boolean).join(', ')})`,
      ...(['system', 'data'].includes(identify(id).use) ? { fallbackId: String(bytes) } : { isTransient: true }),
    }));
}

const isVirtualFunction = ({ name, driver, product }: NetworkLink): boolean =>
  /^en.*\dv\d+$/.test(name) || /vf$/.test(driver ?? '') || /Virtual Function/i.test(product ?? '');

export function listLinkItems({ getReading }: DiagnosedNode): readonly NodeItem[] {
  const links = getLastList(getReading('links')).filter((link) => !isVirtualLink(link));
  const ports = links.filter(({ kind }) => kind === '' || kind === 'bond');
  // By default, Talos brings up every physical link.
  const configured = getLastList(getReading('wantedLinks')).flatMap(({ name, layer }) =>
    layer === 'default' ? [] : name,
  );
  const isConfigured = ({ name, otherNames = [] }: NetworkLink): boolean =>
    [name, ...otherNames].some((linkName) => configured.includes(linkName));

  function toPortItem(link: NetworkLink): NodeItem {
    // The ports of a bond share its address.
    const isShared = ports.some((other) => other !== link && other.mac === link.mac);
    return {
      kind: 'link',
      id: (!isShared && link.mac) || link.name,
      fallbackId: isShared ? `${link.mac} ${link.kind}` : link.name,
      name: link.name,
      ...(link.kind === 'bond' && { isLogical: true }),
      // SR-IOV functions move into pods.
      ...(isVirtualFunction(link) && !isConfigured(link) && { isTransient: true }),
      ...(link.speedMegabits && { amount: link.speedMegabits }),
      ...(isLinkUp(link) === false && { problem: 'no signal' }),
    };
  }

  // Signal and speed are those of the ports below. Network plugins make such links too.
  const toLogicalItem = (link: NetworkLink): NodeItem => ({
    kind: 'link',
    id: link.name,
    // A VLAN is renamed with its port.
    fallbackId: `${link.mac} ${link.kind} ${link.name.split('.').at(-1)}`,
    name: link.name,
    isLogical: true,
    ...(!isConfigured(link) && { isTransient: true }),
  });

  return [
    ...ports.map(toPortItem),
    ...links.filter(({ kind }) => kind === 'vlan' || kind === 'bridge').map(toLogicalItem),
  ];
}
