import { getLastValue } from '../../domain/base/loaded.ts';
import { isSameHolder } from '../../domain/cluster/history/lease-holder.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { hasFinishedStarting } from '../../domain/cluster/status/transitions.ts';
import type { ChangeGate } from '../change-gate.ts';
import { selectNodes } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import { createCoalescingJob } from './cluster-reader.ts';
import type { SurveyStore } from './survey-store.ts';

interface LeaseReaderOptions {
  readonly survey: SurveyStore;
  readonly cluster: ClusterStore;
  readonly findLeaseHolder?: ChangeGate['findHolder'];
  readonly signal: AbortSignal;
  readonly onIdle: () => void;
}

const isOutOfService = (node: NodeRecord): boolean =>
  node.contact.failures > 0 || (getLastValue(node.facts.machineStatus) !== null && !hasFinishedStarting(node));

/** Reads who holds the lease, but only while a node is down or not ready: their change may be what blocks the plan. */
export function createLeaseReader({ survey, cluster, findLeaseHolder, signal, onIdle }: LeaseReaderOptions) {
  const listOutOfService = (): string =>
    selectNodes(cluster.getState().nodes)
      .filter(isOutOfService)
      .map(({ address }) => address)
      .join();
  let known = '';

  async function read(): Promise<void> {
    const leaseHolder = (known !== '' && (await findLeaseHolder?.(signal))) || null;
    if (!signal.aborted && !isSameHolder(leaseHolder, survey.getState().leaseHolder))
      updateStore(survey, (state) => ({ ...state, leaseHolder }));
  }
  const job = createCoalescingJob(read, signal, onIdle);

  function again(): void {
    known = listOutOfService();
    void job.begin();
  }
  return {
    again,
    isBusy: job.isBusy,
    scan(): void {
      if (listOutOfService() !== known) again();
    },
  };
}
