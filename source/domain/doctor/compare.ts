import { hostOf } from '../address.ts';
import { lastValue } from '../loaded.ts';
import { readLine } from '../logs/line.ts';
import { isSilent, nodeName } from '../node.ts';
import { listed } from '../words.ts';
import { buildCheckIfFound, type DoctorCheck, type DoctorFinding, toOurClock } from './finding.ts';
import type { Patient } from './patient.ts';
import { cleanLine } from './witness-line.ts';

export const hostsOfPatient = ({ node, exam }: Patient): readonly string[] =>
  [
    node.address,
    ...node.announced.addresses,
    ...(lastValue(exam('addresses')) ?? []).map(({ address }) => address),
  ].map(hostOf);

/** Returns the link that has the address at which we contact the node. */
const mainLink = ({ node, exam }: Patient): string | undefined =>
  lastValue(exam('addresses'))?.find(({ address }) => hostOf(address) === hostOf(node.address))?.link;

/** The machines whose cluster endpoint differs from the majority. Of two machines, each differs from the other. */
function otherEndpoints(patients: readonly Patient[]) {
  const entries = patients.flatMap((patient) => {
    const own = isSilent(patient.node) ? null : lastValue(patient.exam('clusterEndpoint'));
    return own ? [{ patient, own }] : [];
  });
  const groups = [...Map.groupBy(entries, ({ own }) => own)].sort((a, b) => b[1].length - a[1].length);
  return entries.flatMap(({ patient, own }) => {
    const [usual, same = []] = groups.find(([other]) => other !== own) ?? [];
    const isOdd = usual !== undefined && (same.length > entries.length / 2 || entries.length === 2);
    return isOdd ? [{ patient, own, usual }] : [];
  });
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

/** Returns the node's latest log line about a recent failed request to this endpoint. */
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

/** Returns the addresses of nodes whose logs must be read to see whether their endpoint works. */
export const withOtherEndpoint = (patients: readonly Patient[]): ReadonlySet<string> =>
  new Set(otherEndpoints(patients).map(({ patient }) => patient.node.address));

/** A different endpoint may be intended, e.g. at another site, so it is only reported if it fails. */
const wrongEndpoints = (patients: readonly Patient[]): readonly DoctorFinding[] =>
  otherEndpoints(patients).flatMap(({ patient, own, usual }) => {
    const line = failedCall(patient, own);
    if (line === undefined) return [];
    return wrongSetting(patient, 'endpoint', {
      text: `its cluster endpoint ${own} does not work, and other nodes use ${usual}`,
      next: 'Correct cluster.controlPlane.endpoint in its machine config.',
      evidence: [{ label: 'Talos log', text: cleanLine(line) }],
    });
  });

/** Finds values that several machines share. A machine listed twice has one identity, so it does not count. */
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
  sharing(patients, ({ node }) => [lastValue(node.facts.kubernetes)?.name ?? []].flat()).flatMap(({ value, same }) =>
    same.map((patient) =>
      wrongSetting(patient, 'name', {
        text: `several machines register in Kubernetes as ${value}, and overwrite each other’s Node object`,
        next: 'Give each machine its own host name.',
      }),
    ),
  );

/** Only contact addresses count, because pod networks, virtual IPs and load balancers repeat on purpose. */
function sameAddresses(patients: readonly Patient[]): readonly DoctorFinding[] {
  const virtual = patients
    .flatMap(({ exam }) => lastValue(exam('sharedAddresses')) ?? [])
    .map(({ address }) => hostOf(address));
  const contactHosts = new Set(patients.map(({ node }) => hostOf(node.address)));
  const ownOf = (patient: Patient): readonly string[] =>
    (lastValue(patient.exam('addresses')) ?? [])
      .filter(({ link, address }) => link === mainLink(patient) && !/\/(32|128)$/.test(address))
      .map(({ address }) => hostOf(address))
      .filter((host) => contactHosts.has(host) && !virtual.includes(host));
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

/** Reports settings that are definitely wrong when compared with the other machines. */
export function settingsChecks(patients: readonly Patient[]): readonly DoctorCheck[] {
  const findings = [wrongEndpoints, sameNodeNames, sameAddresses].flatMap((find) => find(patients));
  return buildCheckIfFound('settings', '', findings);
}
