import { readEtcdMembership } from '../parse/etcd-membership.ts';
import * as resources from '../parse/resources.ts';
import { readUnattendedInstall } from '../parse/unattended-install.ts';
import * as parsers from '../parsers.ts';
import { proxiedReader, resourceReader } from '../reading.ts';
import { defineReading, defineResources, forBoot } from './definition.ts';
import { kubeletSpecReader, readKubeletVersion } from './kubelet-version.ts';

/** In 1.14, `version --json` names no node. Plain `version` does, but has fewer details. */
const versionByNodeReader = proxiedReader(['version'], parsers.parseVersionTextByNode);

const ofMachine = { outlivesBoot: true } as const;

/** What the live view reads of every node, and the lists that any one node has of the cluster. */
export const liveReadings = {
  // It is the reading that shows a boot.
  machineStatus: defineReading(resourceReader('machinestatus', resources.readMachineStatus), {
    priority: 'health',
    endsWith: ['stage event', 'service event'],
    outlivesBoot: true,
  }),
  services: defineReading(proxiedReader(['service'], parsers.parseServices), {
    priority: 'health',
    endsWith: ['service event', 'stage event'],
  }),
  // Null if the node is not registered in Kubernetes (not yet, or due to skipNodeRegistration).
  kubernetes: defineResources('nodestatus', resources.readKubernetesNode, {
    priority: 'health',
    endsWith: ['kubelet event'],
  }),
  // A member that was down counts as down until it reports again.
  etcdStatus: defineReading(proxiedReader(['etcd', 'status'], parsers.parseEtcdStatus), {
    priority: 'guard',
    endsWith: ['etcd event'],
    outlivesBoot: true,
  }),
  version: defineReading({
    ...proxiedReader(['version', '--json'], parsers.parseVersion),
    groupingReader: versionByNodeReader,
    findGroupValue: parsers.findVersionOfGroup,
  }),
  extensions: defineResources('extensions', resources.readExtensions, forBoot),
  // Null if the kubelet image has no version, e.g. with a digest or a mirror's own tag.
  kubernetesVersion: defineReading(kubeletSpecReader, { ...ofMachine, readInSteps: readKubeletVersion }),
  machineType: defineReading(resourceReader('machinetype', resources.readMachineType), ofMachine),
  hostname: defineReading(resourceReader('hostname', resources.readHostname), ofMachine),
  // The node ID from Talos discovery, the only safe key for merging two names of one machine.
  identity: defineReading(resourceReader('identity', resources.readNodeId), ofMachine),
  // Null if no etcd member runs on the node.
  etcdMemberId: defineResources('etcdmember', resources.readEtcdMemberId, ofMachine),
  // Null before Talos 1.15.
  etcdMembership: defineResources('etcdmembershipstatus', readEtcdMembership, { ifUnsupported: null }),
  // Null before Talos 1.14, and without an UnattendedInstallConfig.
  unattendedInstall: defineResources('unattendedinstallstatus', readUnattendedInstall, { ifUnsupported: null }),
  cpu: defineReading(resourceReader('cpustat', resources.readCpu)),
  memory: defineReading(proxiedReader(['memory'], parsers.parseMemory)),
  members: defineResources('members', resources.readMembers, { priority: 'health' }),
  etcdMembers: defineReading(proxiedReader(['etcd', 'members'], parsers.parseEtcdMembers), { priority: 'health' }),
  clusterName: defineReading(resourceReader('info', resources.readClusterName)),
  /** A node's Kubernetes containers, both running and exited. */
  containers: defineReading(proxiedReader(['containers', '-k'], parsers.parseContainerLogSources)),
} as const;
