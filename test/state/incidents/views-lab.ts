import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { getLastList } from '../../../source/domain/base/loaded.ts';
import { toNotificationTiming } from '../../../source/domain/incidents/decide-message.ts';
import { muteProblem } from '../../../source/domain/incidents/muting.ts';
import type { News } from '../../../source/domain/incidents/news.ts';
import { getSubjectName } from '../../../source/domain/incidents/problem-parts.ts';
import type { ClusterState } from '../../../source/state/cluster.ts';
import { initialDoctorState } from '../../../source/state/doctor/doctor.ts';
import { toDoctorReadings } from '../../../source/state/doctor/select-diagnosis.ts';
import { openOwnLog, openSharedLog } from '../../../source/state/incidents/delivery-logs.ts';
import { type IncidentFile, openIncidentFile } from '../../../source/state/incidents/incident-file.ts';
import { IncidentKeeper } from '../../../source/state/incidents/incident-keeper.ts';
import { sendNews } from '../../../source/state/incidents/send-news.ts';
import { selectProblems } from '../../../source/state/problems.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { failingContact, homelabNode, readAt } from '../../helpers/nodes.ts';

export const nodeNames = ['ryzen', 'intel', 'm1mac'] as const;
type NodeName = (typeof nodeNames)[number];

/** A fault is named by its node and the key of its finding. */
export type LabFault = `${NodeName} ${'contact' | 'service:kubelet' | 'service:trustd'}`;

function buildNode(name: NodeName, faults: ReadonlySet<string>) {
  const usual = getLastList(homelabNode(name).facts.services);
  const services = [...usual, ...usual.slice(0, 1).map((service) => ({ ...service, id: 'trustd' }))].map((service) =>
    faults.has(`${name} service:${service.id}`) ? ({ ...service, state: 'Failed', health: 'Fail' } as const) : service,
  );
  return homelabNode(name, { services }, faults.has(`${name} contact`) ? { contact: failingContact(2) } : {});
}

/** An end has only the key of its fault, which is the node's address and the key of its finding. */
const describeNews = ({ kind, problem }: News): string =>
  [`${kind === 'end' ? '-' : '+'}${getSubjectName(problem)}`, ...problem.key.split(' ').slice(1)].join(' ');

/** Live views of one cluster, which share a state directory. */
export function openViewsLab({ pauseMs = 0 } = {}) {
  vi.useFakeTimers({ now: readAt });
  const folder = mkdtempSync(path.join(tmpdir(), 'incidents-'));
  onTestFinished(() => {
    vi.useRealTimers();
    rmSync(folder, { recursive: true });
  });
  const faults = new Set<LabFault>();
  /** E.g. "+intel contact" and "-intel contact", by receiver. */
  const heard = { phone: [] as string[], bell: [] as string[] };
  const broken = new Set<keyof typeof heard>();
  const refreshers = new Set<() => void>();
  const read = () => clusterOf(nodeNames.map((name) => buildNode(name, faults)));

  function openView({
    file = {} as Partial<IncidentFile>,
    state = {} as { -readonly [Key in keyof ClusterState]?: ClusterState[Key] },
    hasFixedNodes = false,
    receivers = ['phone'] as readonly (keyof typeof heard)[],
  } = {}) {
    const cluster = createClusterStore({ ...read(), ...state });
    const keeper = new IncidentKeeper(
      cluster,
      { ...openIncidentFile(folder, { clusterKey: 'lab', context: '' }), ...file },
      hasFixedNodes,
    );
    function refresh(): void {
      const fullCheck = { at: Date.now(), unread: [], spared: [], forbidden: [] };
      const round = {
        readings: toDoctorReadings(initialDoctorState),
        confirmed: new Set<string>(),
        suspected: new Map(),
        endedAt: fullCheck.at,
        nodeChecks: new Map(),
        fullCheck,
        failedChecks: [],
      };
      cluster.setState({ nodes: read().nodes, round, ...state });
    }
    const stops = receivers.map((receiver) =>
      sendNews({
        incidents: keeper,
        log: (receiver === 'phone' ? openSharedLog : openOwnLog)(keeper, receiver),
        timing: toNotificationTiming(pauseMs),
        findOwnWork: () => null,
        async send({ news }) {
          if (broken.has(receiver)) return false;
          heard[receiver].push(...news.map(describeNews));
          return true;
        },
      }),
    );
    refreshers.add(refresh);
    const find = (fault: LabFault) =>
      selectProblems(cluster.getState()).find(
        (problem) => `${getSubjectName(problem)} ${problem.finding?.key}` === fault,
      );
    return {
      keeper,
      cluster,
      state,
      find,
      async mute(fault: LabFault, isAlways = false) {
        const problem = find(fault);
        return problem ? keeper.mute(muteProblem(problem, isAlways)) : 'not listed';
      },
      close() {
        refreshers.delete(refresh);
        for (const stop of stops) stop();
        keeper.stop();
      },
    };
  }

  /** Every view reads the cluster. Returns what the phone got within this time. */
  async function pass(seconds: number): Promise<string[]> {
    for (const refresh of refreshers) refresh();
    await vi.advanceTimersByTimeAsync(seconds * 1000);
    return heard.phone.splice(0);
  }

  return { folder, file: path.join(folder, 'incidents', 'lab.json'), faults, broken, heard, openView, pass };
}
