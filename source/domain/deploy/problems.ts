import { getMinorVersion, minorDistance } from '../minors.ts';
import { userKey } from '../own-keys.ts';
import { findRelease, type ReleaseTable, releases, withdrawal } from '../releases.ts';
import { isOneAddress } from './addresses.ts';
import {
  bootedVersion,
  type ClusterChoices,
  controlPlanes,
  type DeployChoices,
  type JoinedCluster,
  type MachineChoices,
} from './choices.ts';
import {
  type BareMachine,
  findReadFailureText,
  hasAddress,
  hostnamePattern,
  ownAddress,
  type UnreadPart,
} from './machine.ts';
import { contractMinor } from './patches.ts';

/** A validation error. `about` is the machine's address, or null for the cluster. */
export interface ChoiceProblem {
  readonly about: string | null;
  readonly what: 'name' | 'endpoint' | 'talos' | 'kubernetes' | 'role' | 'hostname' | 'disk' | 'network' | 'extensions';
  readonly text: string;
}

interface Known {
  /** These are only the chosen machines. */
  readonly machines: readonly BareMachine[];
  readonly running: JoinedCluster | null;
  readonly table: ReleaseTable;
}

type Rule = readonly [what: ChoiceProblem['what'], isWrong: boolean, text: string];

const problemsIn = (about: string | null, rules: readonly Rule[]): readonly ChoiceProblem[] =>
  rules.flatMap(([what, isWrong, text]) => (isWrong ? [{ about, what, text }] : []));

const isHost = (text: string): boolean =>
  isOneAddress(text) || text.split('.').every((label) => hostnamePattern.test(label));

/** A machine rejects a configuration with a Kubernetes version that its Talos does not support. */
function supports(talos: string, kubernetes: string, table: ReleaseTable): boolean {
  const range = findRelease(table, talos)?.kubernetesRange;
  const minor = getMinorVersion(kubernetes);
  if (!range || minor === null) return true;
  return minorDistance(range.oldest, minor) >= 0 && minorDistance(minor, range.newest) >= 0;
}

/** A running cluster cannot be changed here, so only the images of the machines can be wrong. */
function joinProblems(
  { cluster: { contract, kubernetes } }: DeployChoices,
  { machines, table }: Known,
): readonly ChoiceProblem[] {
  const booted = bootedVersion(machines);
  const [from, to] = [getMinorVersion(booted ?? ''), contractMinor(contract)];
  if (from === null || to === null) return [];
  const needs = (reason: string, minVersion: string): string =>
    `a machine was booted from Talos ${booted}, which does not ${reason}: boot it from Talos ${minVersion} or newer`;
  const isOlder = minorDistance(from, to) > 0;
  const fitting = table.releases.find(
    ({ minor }) => minorDistance(from, minor) > 0 && supports(minor, kubernetes, table),
  );
  return problemsIn(null, [
    ['talos', isOlder, needs('understand the configurations of this cluster', to)],
    [
      'talos',
      !isOlder && fitting !== undefined && !supports(from, kubernetes, table),
      needs(`support its Kubernetes ${kubernetes}`, fitting?.minor ?? ''),
    ],
  ]);
}

const version = /^v\d+\.\d+\.\d+(-[\w.]+)?$/;

function versionRules({ talos, kubernetes }: ClusterChoices, { machines, table }: Known): readonly Rule[] {
  const booted = bootedVersion(machines);
  const isOther = booted !== null && version.test(talos) && getMinorVersion(booted) !== getMinorVersion(talos);
  const range = findRelease(table, talos)?.kubernetesRange;
  const withdrawn = withdrawal(table, talos);
  return [
    ['talos', !version.test(talos), 'not a version, e.g. v1.13.13'],
    ['talos', withdrawn !== null, `${withdrawn?.reason}: ${withdrawn?.remedy}`],
    [
      'talos',
      isOther,
      `a machine was booted from ${booted}, which may not understand this configuration: install ${getMinorVersion(booted ?? '')} first, then upgrade`,
    ],
    ['kubernetes', !version.test(kubernetes), 'not a version, e.g. v1.36.3'],
    [
      'kubernetes',
      !supports(talos, kubernetes, table),
      `Talos ${talos} supports Kubernetes ${range?.oldest} to ${range?.newest}`,
    ],
  ];
}

function endpointRules(choices: DeployChoices, { machines }: Known): readonly Rule[] {
  const { endpoint, isVirtual } = choices.cluster;
  if (endpoint === null) return [];
  const owner = machines.find((machine) => hasAddress(machine, endpoint));
  const isWorker = controlPlanes(choices).every(({ address }) => address !== owner?.address);
  return [
    ['endpoint', !isHost(endpoint), 'not an address or host name, e.g. 192.168.1.50'],
    [
      'endpoint',
      isVirtual && (!isOneAddress(endpoint) || owner !== undefined),
      'a virtual IP is a free address in the network of the control planes',
    ],
    [
      'endpoint',
      !isVirtual && owner !== undefined && isWorker,
      `${endpoint} is a worker; the Kubernetes API runs on control planes`,
    ],
  ];
}

const clusterProblems = (choices: DeployChoices, known: Known): readonly ChoiceProblem[] => [
  ...problemsIn(null, [
    ['name', !hostnamePattern.test(choices.cluster.name), 'use lowercase letters, digits and hyphens, e.g. homelab'],
    ...endpointRules(choices, known),
    ...versionRules(choices.cluster, known),
  ]),
  ...problemsIn(choices.machines[0]?.address ?? null, [
    ['role', controlPlanes(choices).length === 0, 'a cluster needs a control plane'],
  ]),
];

/** A configuration made without these parts could erase the wrong disk, or lose the machine's extensions or its network. */
function unreadRules({ network }: MachineChoices, machine: BareMachine): readonly Rule[] {
  const again = `remove it (Esc, ${userKey('exclude', 'x')}) and add it again`;
  const rule = (what: Rule[0], remedy: string, ...parts: readonly UnreadPart['part'][]): Rule => {
    const reason = findReadFailureText(machine, ...parts);
    return [what, reason !== null, `${reason}; ${remedy}`];
  };
  return [
    rule('disk', again, 'disks', 'partitions'),
    rule('extensions', again, 'extensions'),
    ...(network === 'static' ? [rule('network', 'use DHCP', 'links', 'routes', 'name servers')] : []),
  ];
}

function machineProblems(
  choice: MachineChoices,
  { cluster, machines: all }: DeployChoices,
  { machines, running }: Known,
): readonly ChoiceProblem[] {
  const { address, hostname, disk, network, role } = choice;
  const machine = machines.find((one) => one.address === address);
  const isNode = cluster.joins && running?.nodes.includes(hostname) === true;
  const isDouble = isNode || all.some((one) => one !== choice && one.hostname === hostname);
  const isUnknown = machine !== undefined && ownAddress(machine) === null;
  return problemsIn(address, [
    [
      'hostname',
      machine?.talos === null,
      `the Talos version of its image is unknown: boot it from a newer image, or remove it (Esc, ${userKey('exclude', 'x')}) and add it again`,
    ],
    ['hostname', !hostnamePattern.test(hostname), 'use lowercase letters, digits and hyphens'],
    ['hostname', isDouble, `another machine has the name ${hostname}, too`],
    ...(machine ? unreadRules(choice, machine) : []),
    ['disk', disk === null, 'no disk that Talos can be installed on; it needs one of at least 10 GB'],
    ['network', network === 'static' && isUnknown, 'its network is unknown: use DHCP'],
    [
      'network',
      cluster.isVirtual && role === 'controlplane' && isUnknown,
      'its network is unknown, so it cannot share the virtual IP: make it a worker, or use another endpoint',
    ],
  ]);
}

/** A machine that is listed under two of its addresses would get two configurations. */
const sameProblems = (machines: readonly BareMachine[]): readonly ChoiceProblem[] =>
  machines.flatMap(({ address }) => {
    const same = machines.find((one) => one.address !== address && hasAddress(one, address));
    const text = `this is the same machine as ${same?.address}: press Esc, and remove one of them`;
    return problemsIn(address, [['hostname', same !== undefined, text]]);
  });

/** Each machine needs a configuration of its own. */
const preparedProblems = ({ machines }: DeployChoices): readonly ChoiceProblem[] =>
  machines.flatMap((choice) => {
    const { address, hostname } = choice;
    const isDouble = machines.some((one) => one !== choice && one.hostname === hostname);
    return problemsIn(address, [
      ['hostname', hostname === '', 'the folder has no configuration left for it'],
      ['hostname', hostname !== '' && isDouble, `another machine gets the configuration of ${hostname}, too`],
    ]);
  });

/**
 * @param discovered - a list that includes at least the chosen machines
 * @param running - the cluster that the machines can join
 */
export function validateDeployChoices(
  choices: DeployChoices,
  discovered: readonly BareMachine[],
  running: JoinedCluster | null = null,
  table: ReleaseTable = releases,
): readonly ChoiceProblem[] {
  const machines = discovered.filter(({ address }) => choices.machines.some((one) => one.address === address));
  const known = { machines, running, table };
  const same = sameProblems(machines);
  if (choices.cluster.isPrepared) return [...same, ...preparedProblems(choices)];
  return [
    ...same,
    ...(choices.cluster.joins ? joinProblems : clusterProblems)(choices, known),
    ...choices.machines.flatMap((choice) => machineProblems(choice, choices, known)),
  ];
}
