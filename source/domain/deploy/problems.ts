import { keyLabel } from '../base/custom-keys.ts';
import { getMinorDistance, getMinorVersion } from '../talos/minor-versions.ts';
import { builtInReleases, describeWithdrawal, findRelease, type ReleaseTable } from '../talos/releases.ts';
import { isSingleIpAddress } from './addresses.ts';
import {
  type ClusterChoices,
  type ClusterToJoin,
  type DeployChoices,
  getOldestBootedVersion,
  listChosenControlPlanes,
  type MachineChoices,
} from './choices.ts';
import {
  type BareMachine,
  findContactAddress,
  findReadFailureText,
  hasAddress,
  hostnamePattern,
  type MachineReadFailure,
} from './machine.ts';
import { getContractMinor } from './patches.ts';

/** A validation error. `about` is the machine's address, or null for the cluster. */
export interface ChoiceProblem {
  readonly about: string | null;
  readonly what: 'name' | 'endpoint' | 'talos' | 'kubernetes' | 'role' | 'hostname' | 'disk' | 'network' | 'extensions';
  readonly text: string;
}

interface ValidationContext {
  /** These are only the chosen machines. */
  readonly machines: readonly BareMachine[];
  readonly running: ClusterToJoin | null;
  readonly table: ReleaseTable;
}

type ValidationRule = readonly [what: ChoiceProblem['what'], isWrong: boolean, text: string];

const collectProblems = (about: string | null, rules: readonly ValidationRule[]): readonly ChoiceProblem[] =>
  rules.flatMap(([what, isWrong, text]) => (isWrong ? [{ about, what, text }] : []));

function isValidHost(text: string): boolean {
  if (isSingleIpAddress(text)) return true;
  const labels = text.split('.');
  // No top-level domain is a number.
  return labels.every((label) => hostnamePattern.test(label)) && !/^\d+$/.test(labels.at(-1) ?? '');
}

/** A machine rejects a configuration with a Kubernetes version that its Talos does not support. */
function isKubernetesSupported(talos: string, kubernetes: string, table: ReleaseTable): boolean {
  const range = findRelease(table, talos)?.kubernetesRange;
  const minor = getMinorVersion(kubernetes);
  if (!range || minor === null) return true;
  return getMinorDistance(range.oldest, minor) >= 0 && getMinorDistance(minor, range.newest) >= 0;
}

/** A running cluster cannot be changed here, so only the images of the machines can be wrong. */
function validateJoin(
  { cluster: { contract, kubernetes } }: DeployChoices,
  { machines, table }: ValidationContext,
): readonly ChoiceProblem[] {
  const booted = getOldestBootedVersion(machines);
  const from = getMinorVersion(booted ?? '');
  const to = getContractMinor(contract);
  if (from === null || to === null) return [];
  const needs = (reason: string, minVersion: string): string =>
    `a machine was booted from Talos ${booted}, which does not ${reason}: boot it from Talos ${minVersion} or newer`;
  const isOlder = getMinorDistance(from, to) > 0;
  const fitting = table.releases.find(
    ({ minor }) => getMinorDistance(from, minor) > 0 && isKubernetesSupported(minor, kubernetes, table),
  );
  return collectProblems(null, [
    ['talos', isOlder, needs('understand the configurations of this cluster', to)],
    [
      'talos',
      !isOlder && fitting !== undefined && !isKubernetesSupported(from, kubernetes, table),
      needs(`support its Kubernetes ${kubernetes}`, fitting?.minor ?? ''),
    ],
  ]);
}

const fullVersionPattern = /^v\d+\.\d+\.\d+(-[\w.]+)?$/;

function buildVersionRules(
  { talos, kubernetes }: ClusterChoices,
  { machines, table }: ValidationContext,
): readonly ValidationRule[] {
  const booted = getOldestBootedVersion(machines);
  const isOther =
    booted !== null && fullVersionPattern.test(talos) && getMinorVersion(booted) !== getMinorVersion(talos);
  const range = findRelease(table, talos)?.kubernetesRange;
  const withdrawn = describeWithdrawal(table, talos);
  return [
    ['talos', !fullVersionPattern.test(talos), 'not a version, e.g. v1.13.13'],
    ['talos', withdrawn !== null, `${withdrawn?.reason}: ${withdrawn?.remedy}`],
    [
      'talos',
      isOther,
      `a machine was booted from ${booted}, which may not understand this configuration: install ${getMinorVersion(booted ?? '')} first, then upgrade`,
    ],
    ['kubernetes', !fullVersionPattern.test(kubernetes), 'not a version, e.g. v1.36.3'],
    [
      'kubernetes',
      !isKubernetesSupported(talos, kubernetes, table),
      `Talos ${talos} supports Kubernetes ${range?.oldest} to ${range?.newest}`,
    ],
  ];
}

function buildEndpointRules(choices: DeployChoices, { machines }: ValidationContext): readonly ValidationRule[] {
  const { endpoint, isVirtual } = choices.cluster;
  if (endpoint === null) return [];
  const owner = machines.find((machine) => hasAddress(machine, endpoint));
  const isWorker = listChosenControlPlanes(choices).every(({ address }) => address !== owner?.address);
  return [
    ['endpoint', !isValidHost(endpoint), 'not an address or host name, e.g. 192.168.1.50'],
    [
      'endpoint',
      isVirtual && (!isSingleIpAddress(endpoint) || owner !== undefined),
      'a virtual IP is a free address in the network of the control planes',
    ],
    [
      'endpoint',
      !isVirtual && owner !== undefined && isWorker,
      `${endpoint} is a worker; the Kubernetes API runs on control planes`,
    ],
  ];
}

const validateNewCluster = (choices: DeployChoices, context: ValidationContext): readonly ChoiceProblem[] => [
  ...collectProblems(null, [
    ['name', !hostnamePattern.test(choices.cluster.name), 'use lowercase letters, digits and hyphens, e.g. homelab'],
    ...buildEndpointRules(choices, context),
    ...buildVersionRules(choices.cluster, context),
  ]),
  ...collectProblems(choices.machines[0]?.address ?? null, [
    ['role', listChosenControlPlanes(choices).length === 0, 'a cluster needs a control plane'],
  ]),
];

/** Requires these parts to have been read. Guessing could erase the wrong disk, or lose extensions or the network. */
function buildReadFailureRules({ network }: MachineChoices, machine: BareMachine): readonly ValidationRule[] {
  const retryRemedy = `remove it (Esc, ${keyLabel('exclude', 'x')}) and add it again`;
  const rule = (
    what: ValidationRule[0],
    remedy: string,
    ...parts: readonly MachineReadFailure['part'][]
  ): ValidationRule => {
    const reason = findReadFailureText(machine, ...parts);
    return [what, reason !== null, `${reason}; ${remedy}`];
  };
  return [
    rule('disk', retryRemedy, 'disks', 'partitions'),
    rule('extensions', retryRemedy, 'extensions'),
    ...(network === 'static' ? [rule('network', 'use DHCP', 'links', 'routes', 'name servers')] : []),
  ];
}

function validateMachine(
  choice: MachineChoices,
  { cluster, machines: all }: DeployChoices,
  { machines, running }: ValidationContext,
): readonly ChoiceProblem[] {
  const { address, hostname, disk, network, role } = choice;
  const machine = machines.find((bareMachine) => bareMachine.address === address);
  const isNode = cluster.joins && running?.nodes.includes(hostname) === true;
  const isDuplicate = isNode || all.some((choices) => choices !== choice && choices.hostname === hostname);
  const isUnknown = machine !== undefined && findContactAddress(machine) === null;
  return collectProblems(address, [
    [
      'hostname',
      machine?.talos === null,
      `the Talos version of its image is unknown: boot it from a newer image, or remove it (Esc, ${keyLabel('exclude', 'x')}) and add it again`,
    ],
    ['hostname', !hostnamePattern.test(hostname), 'use lowercase letters, digits and hyphens'],
    ['hostname', isDuplicate, `another machine has the name ${hostname}, too`],
    ...(machine ? buildReadFailureRules(choice, machine) : []),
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
const findDuplicateMachines = (machines: readonly BareMachine[]): readonly ChoiceProblem[] =>
  machines.flatMap(({ address }) => {
    const same = machines.find((machine) => machine.address !== address && hasAddress(machine, address));
    const text = `this is the same machine as ${same?.address}: press Esc, and remove one of them`;
    return collectProblems(address, [['hostname', same !== undefined, text]]);
  });

/** Each machine needs a configuration of its own. */
const validatePreparedChoices = ({ machines }: DeployChoices): readonly ChoiceProblem[] =>
  machines.flatMap((choice) => {
    const { address, hostname } = choice;
    const isDuplicate = machines.some((machine) => machine !== choice && machine.hostname === hostname);
    return collectProblems(address, [
      ['hostname', hostname === '', 'the folder has no configuration left for it'],
      ['hostname', hostname !== '' && isDuplicate, `another machine gets the configuration of ${hostname}, too`],
    ]);
  });

/**
 * @param discovered - a list that includes at least the chosen machines
 * @param running - the cluster that the machines can join
 */
export function validateDeployChoices(
  choices: DeployChoices,
  discovered: readonly BareMachine[],
  running: ClusterToJoin | null = null,
  table: ReleaseTable = builtInReleases,
): readonly ChoiceProblem[] {
  const machines = discovered.filter(({ address }) => choices.machines.some((machine) => machine.address === address));
  const context = { machines, running, table };
  const same = findDuplicateMachines(machines);
  if (choices.cluster.isPrepared) return [...same, ...validatePreparedChoices(choices)];
  return [
    ...same,
    ...(choices.cluster.joins ? validateJoin : validateNewCluster)(choices, context),
    ...choices.machines.flatMap((choice) => validateMachine(choice, choices, context)),
  ];
}
