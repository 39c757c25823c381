import { hostOf } from '../../domain/address.ts';
import { type Diagnosis, diagnose } from '../../domain/doctor/diagnose.ts';
import { findingsOf } from '../../domain/doctor/finding.ts';
import { logsOfRunning } from '../../domain/doctor/log-storm.ts';
import type { Patient } from '../../domain/doctor/patient.ts';
import { type LogToRead, logsToRead } from '../../domain/doctor/witness.ts';
import { placeChanges } from '../../domain/history.ts';
import { type Loaded, lastValue, loading } from '../../domain/loaded.ts';
import type { ClusterState } from '../cluster.ts';
import { memoize, selectEtcd, selectMembers, selectNodes } from '../selectors.ts';
import { noReadings, readingOf } from '../tabs/tab-store.ts';
import type { DoctorState } from './doctor.ts';

/** Every machine, with what the live view and the doctor know of it. */
export function patientsOf(cluster: ClusterState, { nodes, strangers }: DoctorState): readonly Patient[] {
  const members = new Map(selectMembers(cluster).map((member) => [member.address, member]));
  const etcd = selectEtcd(cluster);
  // Of a machine with two names, the first one counts.
  const objects = new Map(
    (lastValue(cluster.kubernetesNodes) ?? [])
      .toReversed()
      .flatMap((one) => one.addresses.map((address) => [hostOf(address), one] as const)),
  );
  return selectNodes(cluster.nodes).map((node) => {
    const read = nodes.get(node.address) ?? noReadings;
    const stranger = strangers[node.address];
    const object = objects.get(hostOf(node.address));
    return {
      node,
      now: cluster.clock,
      // A part of this name has the value of this name.
      exam: (part, word) => readingOf(read, part, word === undefined ? [] : [word]).loaded as Loaded<never>,
      member: members.get(node.address),
      etcd,
      ...(object && { object }),
      ...(stranger && { withoutCredentials: stranger }),
    } satisfies Patient;
  });
}

function diagnoseAnew(cluster: ClusterState, read: DoctorState): Diagnosis {
  return diagnose(
    {
      now: cluster.clock,
      trouble: cluster.trouble,
      certificateNotAfter: cluster.certificateNotAfter,
      patients: patientsOf(cluster, read),
      etcd: selectEtcd(cluster),
      etcdMembers: lastValue(cluster.etcdMembers) ?? [],
      machines: cluster.kubernetesNodes,
      warnings: read.warnings,
      storage: cluster.storage ?? loading,
      changes: placeChanges(read.changes, selectNodes(cluster.nodes)),
      wayBack: read.wayBack,
      stops: read.stops,
    },
    read.muted,
  );
}

const byState = memoize((cluster: ClusterState) =>
  memoize((read: DoctorState) => diagnoseAnew(cluster, read)),
);

export const diagnosisOf = (cluster: ClusterState, read: DoctorState): Diagnosis => byState(cluster)(read);

/** The logs that may explain what is shown, those of causes first, and those that may show what nothing else does. */
export function logsWanted(cluster: ClusterState, read: DoctorState, round: number): readonly LogToRead[] {
  const { groups, checks } = diagnosisOf(cluster, read);
  const byPlace = new Map(findingsOf(checks).map((one) => [`${one.key} ${one.node}`, one]));
  const shown = [
    ...groups.map(({ cause, addresses }) => ({ finding: cause, addresses })),
    ...groups.flatMap(({ follows }) => follows),
  ].flatMap(({ finding, addresses }) =>
    addresses.flatMap((one) => byPlace.get(`${finding.key} ${one}`) ?? []),
  );
  const patients = patientsOf(cluster, read);
  // In an outage everything complains, and the time is better spent on its witnesses.
  const looksWell = !shown.some(({ gravity }) => gravity === 'bad');
  const running = looksWell && round === 0 ? logsOfRunning(patients, shown) : [];
  return [...logsToRead(shown, patients, round), ...running];
}
