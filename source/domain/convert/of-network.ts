import { ofInterfaces } from './of-interfaces.ts';
import { formatFieldPath } from './old-form.ts';
import { document, enabledBy, given, group, refuseSplit, type Subsystem, same } from './subsystem.ts';

const network = 'machine.network';

/** These rules follow types/network in the Talos source. */
export const ofNetwork: readonly Subsystem[] = [
  {
    name: 'hostname',
    takes: [`${network}.hostname`, 'machine.features.stableHostname'],
    makes(old, { isFirst, earlier }) {
      const hostname = given(old.at(network).take('hostname'));
      const isStable = old.at('machine.features').read('stableHostname');
      // Another file may enable the automatic host name, which conflicts with a static one.
      if (hostname) return document('HostnameConfig', { hostname, ...(!isFirst && { auto: 'off' }) });
      if (isStable === false) old.refuse('machine.features.stableHostname: false has no equivalent in the new form');
      if (earlier.values(`${network}.hostname`).some(Boolean)) refuseSplit(old, 'the hostname');
      return isStable === true ? document('HostnameConfig', { auto: 'stable' }) : [];
    },
  },
  {
    name: 'resolver',
    takes: ['nameservers', 'searchDomains', 'disableSearchDomain'].map((name) => `${network}.${name}`),
    makes(old) {
      const section = old.at(network);
      const servers = section.in('nameservers').entries();
      return document('ResolverConfig', {
        ...(servers.length > 0 && { nameservers: servers.map((one) => ({ address: one.whole() })) }),
        searchDomains: group({
          domains: section.take('searchDomains'),
          disableDefault: section.take('disableSearchDomain'),
        }),
      });
    },
  },
  {
    // Talos 1.13 has ResolverConfig, but not its `hostDNS` field.
    name: 'host-dns',
    takes: ['machine.features.hostDNS'],
    since: '1.14',
    makes: (old) =>
      document('ResolverConfig', {
        hostDNS: group(
          same(old.at('machine.features.hostDNS'), 'enabled', 'forwardKubeDNSToHost', 'resolveMemberNames'),
        ),
      }),
  },
  {
    name: 'hosts',
    takes: [`${network}.extraHostEntries`],
    canCoexist: true,
    makes: (old) =>
      old
        .at(`${network}.extraHostEntries`)
        .entries()
        .flatMap((host) => {
          if (host.in('aliases').entries().length === 0) old.refuse(`${formatFieldPath(host.path)} has no aliases`);
          return document('StaticHostConfig', { hostnames: host.take('aliases') }, String(host.read('ip') ?? ''));
        }),
  },
  {
    name: 'kubespan',
    takes: [`${network}.kubespan`],
    makes(old, { earlier }) {
      const mtu = `${network}.kubespan.mtu`;
      if (old.at(mtu).value === 0 && earlier.values(mtu).length > 0) refuseSplit(old, mtu);
      return document(
        'KubeSpanConfig',
        same(
          old.at(`${network}.kubespan`),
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
    takes: ['machine.time'],
    makes(old) {
      const time = old.at('machine.time');
      return document('TimeSyncConfig', {
        enabled: enabledBy(time),
        bootTimeout: time.take('bootTimeout'),
        ntp: group({ servers: time.take('servers') }),
      });
    },
  },
  ofInterfaces,
];
