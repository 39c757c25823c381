import { expect, it } from 'vitest';
import type { Application } from '../../source/domain/apps/types.ts';
import { selectClusterVerdict } from '../../source/state/problems.ts';
import { appPod, crashLoop } from '../helpers/apps.ts';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { ago } from '../helpers/doctor-findings.ts';
import { ok } from '../helpers/nodes.ts';

it.each([
  ['kube-system/kube-flannel-c5twl', 'degraded'],
  ['kube-system/coredns-6d4cf56db6-c5twl', 'degraded'],
  ['kube-system/metrics-server-6d4cf56db6-c5twl', 'healthy'],
  ['apps/web-6d4cf56db6-c5twl', 'healthy'],
])('a crash loop of %s leaves the cluster %s', (id, health) => {
  const [namespace = '', name = ''] = id.split('/');
  const pod = {
    id,
    container: 'main',
    node: 'intel',
    isReady: false,
    restarts: 7,
    lastExit: { container: '', code: 1, reason: 'Error', message: '', ranMs: 1000 },
  };
  const warning = { namespace, object: `Pod/${name}`, reason: 'CrashLoopBackOff', message: '', at: ago(20), pod };
  const pods = [appPod(name, 'intel', { ...crashLoop, id, warnings: [warning as never] })];
  const app = { key: id, hasProblem: true, reason: '', pods, failures: [], services: [] } as unknown as Application;
  expect(selectClusterVerdict(clusterOf(homelabNodes, { apps: ok(new Map([[id, app]])) })).health).toBe(health);
});
