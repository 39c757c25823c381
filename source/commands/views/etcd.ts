import type { ProgramOptions } from '../../program/program-options.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { needEtcd } from '../../state/needs.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { createEtcdReport, judgeUnreadQuota } from '../../views/etcd-report.ts';
import { runWithCluster } from '../shared/print.ts';
import { readTableReport } from './table.ts';

/** @param part - the only section to print */
export function printEtcd(program: ProgramOptions, part: string | undefined, shutdown: Shutdown): Promise<void> {
  const request = {
    report: createEtcdReport(judgeUnreadQuota),
    viewState: null,
    names: [],
    isJson: program.json,
    part,
    isWorthShowing: ({ etcdMembers }: ClusterState) => etcdMembers.status === 'ok',
  };
  return runWithCluster(program, shutdown, (setup) =>
    readTableReport({ ...setup, needs: needEtcd }, request, shutdown),
  );
}
