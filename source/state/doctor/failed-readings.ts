import type { ReadingName } from '../../domain/base/freshness.ts';
import { getLoadError } from '../../domain/base/loaded.ts';
import { meansContainerIsGone } from '../../talosctl/readings/doctor.ts';
import { meansNoDefault } from '../../talosctl/readings/plan.ts';
import type { FailedReading } from '../cluster.ts';
import type { DoctorState } from './select-diagnosis.ts';

/** Rules look for problems in these readings too, but no check reports their errors. */
const namesByReading: Partial<Record<ReadingName, string>> = {
  pods: 'containers',
  processes: 'processes',
  wantedLinks: 'link settings',
  addresses: 'addresses',
  sharedAddresses: 'virtual IPs',
  clusterEndpoint: 'the cluster endpoint',
  bootedEntry: 'the boot entry',
  defaultEntry: 'the default boot entry',
  serviceLog: 'service logs',
  serviceHistory: 'service events',
  containerLog: 'container logs',
};

export function listUnreportedFailures({ nodes }: DoctorState): readonly FailedReading[] {
  const failed: FailedReading[] = [];
  for (const [node, { readings }] of nodes) {
    for (const [key, { loaded }] of Object.entries(readings)) {
      const [reading]: [ReadingName] = JSON.parse(key);
      const name = namesByReading[reading];
      const error = getLoadError(loaded);
      if (name === undefined || error === null) continue;
      if (reading === 'defaultEntry' && meansNoDefault(error)) continue;
      if (reading === 'containerLog' && meansContainerIsGone(error)) continue;
      failed.push({ name, node, error });
    }
  }
  return failed;
}
