import type { StoreApi } from 'zustand/vanilla';
import { type Diagnosis, diagnose } from '../../domain/doctor/diagnose.ts';
import { findingsOf } from '../../domain/doctor/finding.ts';
import type { PodWarning, WayBack } from '../../domain/doctor/kubernetes.ts';
import { logsOfRunning } from '../../domain/doctor/log-storm.ts';
import type { Patient } from '../../domain/doctor/patient.ts';
import { type LogToRead, logsToRead } from '../../domain/doctor/witness.ts';
import { type PastChange, placeChanges } from '../../domain/history.ts';
import type { Loaded } from '../../domain/loaded.ts';
import type { WithoutCredentials } from '../../domain/machine.ts';
import type { KnownBoot } from '../../domain/timeline/known-boots.ts';
import type { ClusterState } from '../cluster.ts';
import { liveCluster } from '../findings.ts';
import { memoize, selectNodes } from '../selectors.ts';
import { noReadings, readingOf, type TabsState } from '../tabs/tab-store.ts';

/** What was read of one machine. A part of this name has the value of this name. */
export const examOf =
  (read: TabsState = noReadings): Patient['exam'] =>
  (part, word) =>
    readingOf(read, part, word === undefined ? [] : [word]).loaded as Loaded<never>;

/** What was read for the doctor, beyond the live view. */
export interface DoctorState {
  /** By address. */
  readonly nodes: ReadonlyMap<string, TabsState>;
  readonly warnings: Loaded<readonly PodWarning[]>;
  /** How silent machines answer somebody without credentials, by address. */
  readonly strangers: Readonly<Record<string, WithoutCredentials>>;
  /** What was done with this program, oldest first. */
  readonly changes: readonly PastChange[];
  /** Only read if there is a trouble that a new Kubernetes may cause. */
  readonly wayBack: WayBack | null;
  /** The boots that followed an unexpected stop, by address. */
  readonly stops: ReadonlyMap<string, readonly KnownBoot[]>;
  /** What the user accepts: see `isMuted`. */
  readonly muted: readonly string[];
  /** What is being read now; null: nothing. */
  readonly reading: string | null;
  /** When everything was read last, in ms since the epoch; null before that. */
  readonly readAt: number | null;
}

export type DoctorStore = StoreApi<DoctorState>;

/** Every machine, with what the live view and the doctor know of it. */
export function patientsOf(cluster: ClusterState, { nodes, strangers }: DoctorState): readonly Patient[] {
  return liveCluster(cluster).patients.map((patient) => {
    const stranger = strangers[patient.node.address];
    return {
      ...patient,
      exam: examOf(nodes.get(patient.node.address)),
      ...(stranger && { withoutCredentials: stranger }),
    };
  });
}

function diagnoseAnew(cluster: ClusterState, read: DoctorState): Diagnosis {
  const { warnings, wayBack, stops, muted } = read;
  const changes = placeChanges(read.changes, selectNodes(cluster.nodes));
  const patients = patientsOf(cluster, read);
  return diagnose({ ...liveCluster(cluster), patients, warnings, changes, wayBack, stops }, muted);
}

const byState = memoize((cluster: ClusterState) => memoize((read: DoctorState) => diagnoseAnew(cluster, read)));

export const diagnosisOf = (cluster: ClusterState, read: DoctorState): Diagnosis => byState(cluster)(read);

/** The logs that may explain what is shown, those of causes first, and those that may show what nothing else does. */
export function logsWanted(cluster: ClusterState, read: DoctorState, round: number): readonly LogToRead[] {
  const { groups, checks } = diagnosisOf(cluster, read);
  const byPlace = new Map(findingsOf(checks).map((one) => [`${one.key} ${one.node}`, one]));
  const shown = [
    ...groups.map(({ cause, addresses }) => ({ finding: cause, addresses })),
    ...groups.flatMap(({ follows }) => follows),
  ].flatMap(({ finding, addresses }) => addresses.flatMap((one) => byPlace.get(`${finding.key} ${one}`) ?? []));
  const patients = patientsOf(cluster, read);
  // In an outage everything complains, and the time is better spent on its witnesses.
  const looksWell = !shown.some(({ gravity }) => gravity === 'bad');
  const running = looksWell && round === 0 ? logsOfRunning(patients, shown) : [];
  return [...logsToRead(shown, patients, round), ...running];
}
