import { pluralize } from '../../domain/base/count-text.ts';
import { getNodeRole } from '../../domain/cluster/nodes/node.ts';
import { getTalosVersion } from '../../domain/cluster/nodes/node-facts.ts';
import type { UpgradePath } from '../../domain/preflight/plan.ts';
import { countReboots, describeWayBack } from '../../domain/upgrade/goal.ts';
import { selectNodes } from '../../state/selectors.ts';
import type { Screen } from '../core/screen.ts';

/** The API server, the controller manager and the scheduler. */
const componentsPerControlPlane = 3;

/** Says what a way of several steps costs in all, and where it can no longer be undone. */
export function describeWholeWay(screen: Screen, { steps }: UpgradePath): readonly string[] {
  if (steps.length < 2) return [];
  const nodes = selectNodes(screen.cluster().nodes);
  const { leftOut } = screen.view.getState().upgrade.choices;
  const versions = nodes.filter(({ address }) => !leftOut.includes(address)).map(getTalosVersion);
  const reboots = steps.reduce((sum, step) => sum + countReboots(step, versions), 0);
  const controlPlanes = nodes.filter((node) => getNodeRole(node) === 'controlplane').length;
  const upgrades = steps.filter(({ kind }) => kind === 'kubernetes').length;
  const images = upgrades * (nodes.length + controlPlanes * componentsPerControlPlane);
  const time = screen.upgrade.estimateWay({ runs: steps.length, reboots, images });
  return [`in all: ${pluralize(reboots, 'reboot')}, ${time}`, ...describeWayBack(steps)];
}
