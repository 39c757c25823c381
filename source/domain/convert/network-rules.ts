import { firstMinorWith } from '../talos/talos-features.ts';
import { interfacesSubsystem } from './interface-rules.ts';
import { formatFieldPath } from './old-form.ts';
import {
  buildDocument,
  copyFields,
  groupFields,
  omitIfUnset,
  readEnabledFlag,
  refuseSplitSetting,
  type Subsystem,
} from './subsystem.ts';

const networkPath = 'machine.network';

/** These rules follow types/network in the Talos source. */
export const networkSubsystems: readonly Subsystem[] = [
  {
    name: 'hostname',
    fieldPaths: [`${networkPath}.hostname`, 'machine.features.stableHostname'],
    createDocuments(old, { isFirst, earlier }) {
      const hostname = omitIfUnset(old.at(networkPath).take('hostname'));
      const isStable = old.at('machine.features').read('stableHostname');
      // Another file may enable the automatic host name, which conflicts with a static one.
      if (hostname) return buildDocument('HostnameConfig', { hostname, ...(!isFirst && { auto: 'off' }) });
      if (isStable === false) old.refuse('machine.features.stableHostname: false has no equivalent in the new form');
      if (earlier.values(`${networkPath}.hostname`).some(Boolean)) refuseSplitSetting(old, 'the hostname');
      return isStable === true ? buildDocument('HostnameConfig', { auto: 'stable' }) : [];
    },
  },
  {
    name: 'resolver',
    fieldPaths: ['nameservers', 'searchDomains', 'disableSearchDomain'].map((name) => `${networkPath}.${name}`),
    createDocuments(old) {
      const section = old.at(networkPath);
      const servers = section.in('nameservers').entries();
      return buildDocument('ResolverConfig', {
        ...(servers.length > 0 && { nameservers: servers.map((server) => ({ address: server.whole() })) }),
        searchDomains: groupFields({
          domains: section.take('searchDomains'),
          disableDefault: section.take('disableSearchDomain'),
        }),
      });
    },
  },
  {
    // Talos 1.13 has ResolverConfig, but not its `hostDNS` field.
    name: 'host-dns',
    fieldPaths: ['machine.features.hostDNS'],
    since: firstMinorWith.allDocuments,
    createDocuments: (old) =>
      buildDocument('ResolverConfig', {
        hostDNS: groupFields(
          copyFields(old.at('machine.features.hostDNS'), 'enabled', 'forwardKubeDNSToHost', 'resolveMemberNames'),
        ),
      }),
  },
  {
    name: 'hosts',
    fieldPaths: [`${networkPath}.extraHostEntries`],
    canCoexist: true,
    createDocuments: (old) =>
      old
        .at(`${networkPath}.extraHostEntries`)
        .entries()
        .flatMap((host) => {
          if (host.in('aliases').entries().length === 0) old.refuse(`${formatFieldPath(host.path)} has no aliases`);
          return buildDocument('StaticHostConfig', { hostnames: host.take('aliases') }, String(host.read('ip') ?? ''));
        }),
  },
  {
    name: 'kubespan',
    fieldPaths: [`${networkPath}.kubespan`],
    createDocuments(old, { earlier }) {
      const mtu = `${networkPath}.kubespan.mtu`;
      if (old.at(mtu).value === 0 && earlier.values(mtu).length > 0) refuseSplitSetting(old, mtu);
      return buildDocument(
        'KubeSpanConfig',
        copyFields(
          old.at(`${networkPath}.kubespan`),
          'enabled',
          'advertiseKubernetesNetworks',
          'allowDownPeerBypass',
          'harvestExtraEndpoints',
          'mtu',
          'filters',
        ),
      );
    },
  },
  {
    name: 'time',
    fieldPaths: ['machine.time'],
    createDocuments(old) {
      const time = old.at('machine.time');
      return buildDocument('TimeSyncConfig', {
        enabled: readEnabledFlag(time),
        bootTimeout: time.take('bootTimeout'),
        ntp: groupFields({ servers: time.take('servers') }),
      });
    },
  },
  interfacesSubsystem,
];
