import { readFileSync } from 'node:fs';
import { parseTalosconfigText, type Talosconfig } from '../../config/talosconfig.ts';
import { formatStepWithoutCluster } from '../../domain/advice/actions.ts';
import type { DeployedCluster } from '../../state/deploy/deploy-state.ts';
import type { DeployRecord } from '../../state/deploy/record.ts';
import type { CommandLines } from '../command-lines.ts';

function tryReadTalosconfig({ talosconfig, name }: DeployRecord): Talosconfig | null {
  try {
    return parseTalosconfigText(talosconfig, readFileSync(talosconfig, 'utf8'), { name, by: 'the deployment' });
  } catch {
    return null;
  }
}

/** Keeps the first talosconfig that it can read, so that a command stays bound to the deployment's own CA. */
export function createDeployedClusterReader(commandLines: CommandLines): (record: DeployRecord) => DeployedCluster {
  let cluster: DeployedCluster | undefined;
  return (record) => {
    const talosconfig = cluster ? null : tryReadTalosconfig(record);
    if (talosconfig)
      cluster = { formatStep: commandLines.withTalosconfig(talosconfig), endpoints: talosconfig.endpoints };
    return cluster ?? { formatStep: formatStepWithoutCluster, endpoints: null };
  };
}
