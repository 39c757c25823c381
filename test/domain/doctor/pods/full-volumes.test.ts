import { expect, it } from 'vitest';
import type { AppPod } from '../../../../source/domain/apps/types.ts';
import { completeFinding } from '../../../../source/domain/doctor/finding.ts';
import { describePodVolume, withVolumeOwners } from '../../../../source/domain/doctor/pods/full-volumes.ts';
import { listProblems } from '../../../../source/domain/problems/list-problems.ts';
import { collectReasons, toClusterVerdict } from '../../../../source/domain/problems/problems.ts';
import { toProblemSources } from '../../../../source/state/problems.ts';
import { appKey, appPod, crashLoop, openRecorder } from '../../../helpers/apps.ts';
import { clusterOf, homelabNodes } from '../../../helpers/cluster.ts';
import { addresses } from '../../../helpers/doctor.ts';
import { ok } from '../../../helpers/nodes.ts';

const container = { name: 'main', image: 'app:1', memoryLimitBytes: null, isRunning: false };
const crashing = { ...crashLoop, failing: { ...container, waiting: null, exit: { code: 1, reason: '', message: '' } } };

function listWithFullVolume(pod: Partial<AppPod>, ...others: Parameters<typeof completeFinding>[0][]) {
  const apps = openRecorder(appPod('db-1', 'ryzen', pod)).at(600);
  const sources = toProblemSources(clusterOf(homelabNodes, { apps: ok(apps) }));
  const volume = describePodVolume(['/var/lib/kubelet/pods/db-1/volumes/kubernetes.io~csi/pvc-1/mount'], '100 % used');
  const full = completeFinding({ name: 'disk-full', ...volume }, addresses.ryzen);
  const findings = [...withVolumeOwners([full], apps, sources.appFacts), ...others.map((one) => completeFinding(one))];
  return listProblems({ ...sources, chains: findings.map((cause) => ({ cause, follows: [] })) });
}

it.each([
  ['crashes', crashing, 'down'],
  ['still runs', {}, 'at risk'],
])('a full volume marks no node and leaves the cluster healthy if its application %s', (_, pod, short) => {
  const problems = listWithFullVolume(pod);
  expect(problems).toMatchObject([
    { subject: { kind: 'app', name: 'apps/db' }, short, appCause: 'its volume is full' },
  ]);
  expect(collectReasons(problems)).toEqual([]);
  expect(toClusterVerdict(problems).health).toBe('healthy');
});

it('a full volume does not explain a pod that cannot pull its image', () => {
  const waiting = { reason: 'ErrImagePull', message: 'app:1: not found' };
  const problems = listWithFullVolume({ problem: 'ErrImagePull', failing: { ...container, waiting, exit: null } });
  expect(problems.map(({ appCause }) => appCause)).toEqual(['its image does not exist', 'its volume is full']);
});

it('an unavailable database has the remedy of its own pods, and not that of another application', () => {
  const listFor = (servedBy: string) =>
    listWithFullVolume(crashing, {
      name: 'data-unavailable',
      severity: 'bad',
      text: 'down',
      next: 'Look.',
      topic: { kind: 'served data', appKey: servedBy },
    });
  expect(listFor(appKey('db'))).toMatchObject([{ remedy: { next: expect.stringMatching(/^Enlarge the claim/) } }]);
  expect(listFor(appKey('other'))).toMatchObject([{ remedy: { next: 'Look.' } }, { appCause: 'its volume is full' }]);
});
