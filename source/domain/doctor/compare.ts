import { hostOf } from '../address.ts';
import type { FindingName } from '../finding-kinds.ts';
import { lastValue } from '../loaded.ts';
import { readLine } from '../logs/line.ts';
import { isSilent, nodeName } from '../node.ts';
import { listed } from '../words.ts';
import { checkIfFound, type DoctorCheck, type DoctorFinding, toOurClock } from './finding.ts';
import type { Patient } from './patient.ts';
import { cleanLine } from './witness-line.ts';

/** Every address by which the machine is known. */
export const hostsOfPatient = ({ node, exam }: Patient): readonly string[] =>
  [
    node.address,
    ...node.announced.addresses,
    ...(lastValue(exam('addresses')) ?? []).map(({ address }) => address),
  ].map(hostOf);

/** The link that has the address at which it is asked. */
const mainLink = ({ node, exam }: Patient): string | undefined =>
  lastValue(exam('addresses'))?.find(({ address }) => hostOf(address) === hostOf(node.address))?.link;

const sorted = (values: readonly string[] | null | undefined): string | undefined =>
  values ? values.toSorted().join(', ') || 'none' : undefined;

/** What is usually the same on all machines, the most telling first. null or undefined: not read. None is a secret. */
const settings = {
  'cluster endpoint': ({ exam }) => lastValue(exam('clusterEndpoint')),
  'cluster ID': ({ exam }) => lastValue(exam('clusterId')),
  'pod and service subnets': ({ exam }) => sorted(lastValue(exam('clusterSubnets'))),
  MTU: (one) =>
    lastValue(one.exam('links'))
      ?.find(({ name }) => name === mainLink(one))
      ?.mtu?.toString(),
  'name servers': ({ exam }) => sorted(lastValue(exam('resolvers'))?.servers),
  'time servers': ({ exam }) => sorted(lastValue(exam('timeServers'))),
  'Talos version': ({ node }) => lastValue(node.facts.version)?.talosVersion,
  'kubelet version': ({ node }) => lastValue(node.facts.kubernetesVersion),
  extensions: ({ node }) =>
    sorted(
      lastValue(node.facts.extensions)
        ?.list.map(({ name }) => name)
        .filter((name) => !isForHardware(name)),
    ),
} satisfies Record<string, (patient: Patient) => string | null | undefined>;

type Setting = keyof typeof settings;

const ofKubernetes: readonly FindingName[] = ['kubernetes', 'condition', 'cni', 'network-pod', 'system-pod'];

/** The problems that a difference can explain. Machines differ in many harmless ways. */
const explains: Readonly<Record<Setting, readonly FindingName[]>> = {
  'cluster endpoint': [...ofKubernetes, 'api-access', 'service', 'stage', 'etcd-join'],
  'cluster ID': ['kubespan', 'etcd-join'],
  'pod and service subnets': [...ofKubernetes, 'address-overlap', 'static-pods'],
  MTU: ['etcd-peers', 'etcd-join', 'etcd-member', 'kubespan', 'api-access', 'image-pull', 'network-pod'],
  'name servers': ['dns', 'clock', 'image-pull', 'api-access'],
  'time servers': ['clock'],
  'Talos version': [
    ...ofKubernetes,
    'service',
    'extension',
    'controller',
    'task',
    'stage',
    'kernel',
    'network-card',
    'link',
    'out-of-memory',
  ],
  'kubelet version': [...ofKubernetes, 'service', 'static-pods'],
  extensions: ['extension', 'link', 'network-card'],
};

/** Microcode and graphics drivers follow the hardware. */
const isForHardware = (name: string): boolean => /-ucode$|^(?:i915|amdgpu|xe)$/.test(name);

interface Difference {
  readonly setting: Setting;
  readonly own: string;
  readonly usual: string;
  /** How many machines have the usual value. */
  readonly others: number;
}

/** The machines that differ from the majority in this setting. Of two machines, each differs from the other. */
function differencesIn(
  setting: Setting,
  patients: readonly Patient[],
): readonly (readonly [Patient, Difference])[] {
  const told = patients.flatMap((patient) => {
    const value = isSilent(patient.node) ? null : settings[setting](patient);
    return value ? [{ patient, value }] : [];
  });
  const groups = [...Map.groupBy(told, ({ value }) => value)].sort((a, b) => b[1].length - a[1].length);
  return told.flatMap(({ patient, value }) => {
    const [usual, same] = groups.find(([other]) => other !== value) ?? [];
    const isOdd =
      usual !== undefined && same !== undefined && (same.length > told.length / 2 || told.length === 2);
    return isOdd ? [[patient, { setting, own: value, usual, others: same.length }] as const] : [];
  });
}

const evidenceOf = ({ setting, own, usual, others }: Difference) => ({
  label: 'differs',
  text: `${setting}: ${own}; ${others === 1 ? 'another node has' : `${others} other nodes have`} ${usual}`,
});

const mostDifferences = 3;

/** A difference alone is no problem, but it may explain one. @returns what adds them to a finding of these nodes */
export function differenceTeller(
  patients: readonly Patient[],
): (finding: DoctorFinding, addresses: readonly string[]) => DoctorFinding {
  const all = (Object.keys(settings) as Setting[]).flatMap((setting) => differencesIn(setting, patients));
  const byNode = Map.groupBy(all, ([{ node }]) => node.address);
  return (finding, [address, ...more]) => {
    const own = more.length === 0 ? byNode.get(address ?? '') : undefined;
    if (own === undefined) return finding;
    const told = own
      .filter(([, { setting }]) => explains[setting].includes(finding.name))
      .slice(0, mostDifferences)
      .map(([, difference]) => evidenceOf(difference));
    return { ...finding, evidence: [...(finding.evidence ?? []), ...told] };
  };
}

const wrongSetting = (
  { node }: Patient,
  key: string,
  rest: Pick<DoctorFinding, 'text' | 'next'> & Partial<DoctorFinding>,
): DoctorFinding => ({
  name: 'setting',
  key: `setting:${key}`,
  node: node.address,
  gravity: 'bad',
  opens: { tab: 'overview' },
  ...rest,
});

/** Talos retries at least once a minute. */
const failsWithinMs = 3 * 60_000;

/** Its last recent failure to call this endpoint. */
function failedCall({ node, now, exam }: Patient, endpoint: string): string | undefined {
  const lines = [
    ...(lastValue(exam('kernelLog')) ?? []),
    ...(lastValue(exam('serviceLog', 'controller-runtime')) ?? []),
  ];
  const urls = [`//${endpoint}/`, `//${endpoint.replace(/:443$/, '')}/`];
  return lines.findLast((line) => {
    if (!line.includes('error') || !urls.some((url) => line.includes(url))) return false;
    return now - (toOurClock(node, readLine(line, now).time) ?? 0) < failsWithinMs;
  });
}

/** The addresses of nodes whose log should be read to see whether their endpoint works. */
export const withOtherEndpoint = (patients: readonly Patient[]): ReadonlySet<string> =>
  new Set(differencesIn('cluster endpoint', patients).map(([{ node }]) => node.address));

/** Another endpoint may be intended, e.g. at another site: it is only wrong if it fails. */
const wrongEndpoints = (patients: readonly Patient[]): readonly DoctorFinding[] =>
  differencesIn('cluster endpoint', patients).flatMap(([patient, difference]) => {
    const line = failedCall(patient, difference.own);
    if (line === undefined) return [];
    return wrongSetting(patient, 'endpoint', {
      text: `its cluster endpoint ${difference.own} does not work, and other nodes use ${difference.usual}`,
      next: 'Correct cluster.controlPlane.endpoint in its machine config.',
      evidence: [{ label: 'Talos log', text: cleanLine(line) }],
    });
  });

/** Discovery and KubeSpan only connect machines with the same ID. */
const otherClusterIds = (patients: readonly Patient[]): readonly DoctorFinding[] =>
  differencesIn('cluster ID', patients)
    .filter(([, { others }]) => others > 1)
    .map(([patient, difference]) =>
      wrongSetting(patient, 'cluster', {
        gravity: 'warning',
        text: 'its cluster ID differs, so discovery does not connect it to the other nodes',
        next: 'Copy cluster.id and cluster.secret from the machine config of another node.',
        evidence: [evidenceOf(difference)],
      }),
    );

/** Machines that share a value. Two names of one machine have the same identity. */
function sharing(patients: readonly Patient[], valuesOf: (patient: Patient) => readonly string[]) {
  const identityOf = ({ node }: Patient) => (isSilent(node) ? null : lastValue(node.facts.identity));
  const pairs = patients
    .filter((patient) => identityOf(patient) !== null)
    .flatMap((patient) => valuesOf(patient).map((value) => ({ patient, value })));
  return [...Map.groupBy(pairs, ({ value }) => value)]
    .map(([value, same]) => ({ value, same: same.map(({ patient }) => patient) }))
    .filter(({ same }) => new Set(same.map(identityOf)).size > 1);
}

const sameNodeNames = (patients: readonly Patient[]): readonly DoctorFinding[] =>
  sharing(patients, ({ node }) => [lastValue(node.facts.kubernetes)?.name ?? []].flat()).flatMap(
    ({ value, same }) =>
      same.map((patient) =>
        wrongSetting(patient, 'name', {
          text: `several machines register in Kubernetes as ${value}, and overwrite each other’s Node object`,
          next: 'Give each machine its own host name.',
        }),
      ),
  );

/** Only addresses at which a machine is asked: pod networks, virtual IPs and load balancers repeat on purpose. */
function sameAddresses(patients: readonly Patient[]): readonly DoctorFinding[] {
  const virtual = patients
    .flatMap(({ exam }) => lastValue(exam('sharedAddresses')) ?? [])
    .map(({ address }) => hostOf(address));
  const asked = new Set(patients.map(({ node }) => hostOf(node.address)));
  const ownOf = (patient: Patient): readonly string[] =>
    (lastValue(patient.exam('addresses')) ?? [])
      .filter(({ link, address }) => link === mainLink(patient) && !/\/(32|128)$/.test(address))
      .map(({ address }) => hostOf(address))
      .filter((host) => asked.has(host) && !virtual.includes(host));
  return sharing(patients, ownOf).flatMap(({ value, same }) =>
    same.map((patient) =>
      wrongSetting(patient, `address:${value}`, {
        text: `${listed(same.map(({ node }) => nodeName(node)))} have the same address, ${value}`,
        next: 'Give each machine its own address, in its machine config or on the DHCP server.',
        opens: { tab: 'network' },
      }),
    ),
  );
}

/** Settings that are certainly wrong, given those of the other machines. */
export function settingsChecks(patients: readonly Patient[]): readonly DoctorCheck[] {
  const findings = [wrongEndpoints, otherClusterIds, sameNodeNames, sameAddresses].flatMap((find) =>
    find(patients),
  );
  return checkIfFound('settings', '', findings);
}
