import { expect, it } from 'vitest';
import type { AppRecord } from '../../../../source/domain/apps/types.ts';
import { collectFindings } from '../../../../source/domain/doctor/finding.ts';
import { checkDrainLeftovers } from '../../../../source/domain/doctor/kubernetes/drain-leftovers.ts';
import { upcomingDrainTaint } from '../../../../source/domain/kubernetes/drain-marks.ts';
import { machineSchema } from '../../../../source/kubernetes/client/schemas.ts';
import { nodeObject } from '../../../helpers/scheduling.ts';

const appWith = (pod: object) =>
  new Map([['Deployment apps/web', { pods: [{ id: 'apps/web-1', ...pod }] }]]) as unknown as AppRecord;
const tainted = (key: string) => [
  machineSchema.parse(nodeObject('ryzen', { spec: { taints: [{ ...upcomingDrainTaint, key }] } })),
];

it('names a released pod and a taint, each with the command that undoes it', () => {
  expect(
    collectFindings(checkDrainLeftovers(appWith({ releasedHash: '5d8f' }), tainted(upcomingDrainTaint.key))),
  ).toMatchObject([
    { name: 'drain-leftover', severity: 'notice', run: 'kubectl label pod -n apps web-1 pod-template-hash=5d8f' },
    { name: 'drain-leftover', severity: 'notice', run: 'kubectl taint nodes ryzen talos-tui/upcoming-drain-' },
  ]);
});

it('says nothing of ordinary pods, or of the taint of another tool', () => {
  expect([
    checkDrainLeftovers(appWith({}), tainted('weave.works/kured-node-reboot')),
    checkDrainLeftovers(null, []),
  ]).toEqual([[], []]);
});
