import { describe, expect, it } from 'vitest';
import type { Application } from '../../../../source/domain/apps/types.ts';
import type { NodeRecord } from '../../../../source/domain/cluster/nodes/node.ts';
import { isGivenUp, withAnnouncedOutages } from '../../../../source/domain/doctor/causes/last-run.ts';
import type { DoctorFinding } from '../../../../source/domain/doctor/finding.ts';
import { summarizeLastRun } from '../../../../source/domain/run/last-run.ts';
import { selectDiagnosedNodes, selectDiagnosis } from '../../../../source/state/doctor/select-diagnosis.ts';
import { appKey, appPod } from '../../../helpers/apps.ts';
import { clusterOf, homelabNodes } from '../../../helpers/cluster.ts';
import { addresses, doctorInput } from '../../../helpers/doctor.ts';
import { iso } from '../../../helpers/doctor-findings.ts';
import { failingContact, homelabNode } from '../../../helpers/nodes.ts';
import { afterFirstNode, failingOn, stopAtGate, webKey, workersPlan } from '../../run/overview-lab.ts';
import { drive, exit, silent } from '../../run/run-lab.ts';

const { intel } = addresses;

describe('a node that a run has given up on', () => {
  const booting = homelabNode('intel', {
    machineStatus: { stage: 'booting', ready: false, unmetConditions: [], bootMarker: iso(1) },
  });
  const gaveUp = (bootMarker: string, address: string = intel) => ({
    givenUp: [{ address, bootMarker }],
    announced: [],
  });

  it('is not starting', () => {
    const listStarting = (lastRun: ReturnType<typeof gaveUp>) => {
      const { cluster, viewState } = doctorInput({ cluster: clusterOf(homelabNodes.with(1, booting), { lastRun }) });
      return selectDiagnosis(cluster, viewState).starting.length;
    };
    expect([gaveUp(iso(1)), gaveUp(iso(1), addresses.ryzen)].map(listStarting)).toEqual([0, 1]);
  });

  it('may start again after another boot', () => expect(isGivenUp(booting, gaveUp(iso(9)))).toBe(false));
});

describe('an application that is down', () => {
  const problemApps = [{ key: appKey('tv'), pods: [appPod('tv-1', 'intel')] }] as unknown as Application[];

  function adviceOn(node: NodeRecord, more: Partial<DoctorFinding>, reason: string | null = 'it needs a GPU') {
    const { cluster, viewState } = doctorInput({ cluster: clusterOf(homelabNodes.with(1, node)) });
    const lastRun = { givenUp: [], announced: [{ workload: appKey('tv'), address: intel, reason }] };
    const finding = { name: 'application', key: 'other', next: 'Look.', ...more } as DoctorFinding;
    const diagnosedNodes = selectDiagnosedNodes(cluster, viewState);
    return withAnnouncedOutages([finding], { diagnosedNodes, problemApps, lastRun })[0]?.next;
  }

  const own = { key: `application:${appKey('tv')}` };
  const away = homelabNode('intel', {}, { contact: failingContact(3) });
  const withNode = (more: object) =>
    homelabNode('intel', { kubernetes: { name: 'intel', ready: true, cordoned: false, ...more } });

  it.each([away, withNode({ cordoned: true }), withNode({ ready: false })])(
    'is explained by the forecast while its node is away (%#)',
    (node) =>
      expect(adviceOn(node, own)).toBe(
        'As the run has announced, the app is down until intel is back (it needs a GPU).',
      ),
  );

  it('is known by its pods too', () => {
    expect(adviceOn(away, { pods: ['apps/tv-1'] }, null)).toMatch(/is back\.$/);
    expect(adviceOn(away, { pods: ['apps/tv-1', 'apps/web-1'] })).toBe('Look.');
  });

  it('is not explained once the node is back, or if it was not announced', () => {
    expect([adviceOn(withNode({}), own), adviceOn(away, {})]).toEqual(['Look.', 'Look.']);
  });
});

describe('the summary of a run', () => {
  const forecast = [
    { key: webKey, outcome: 'down', reason: 'its volume', clients: ['Deployment apps/shop'] },
    { key: 'Deployment apps/blog', outcome: 'stays up', reason: null },
  ] as never;
  const listGivenUp = (run: ReturnType<typeof drive>) =>
    summarizeLastRun(run.state()).givenUp.map((one) => one.address);

  it('announces the outages of the node in progress, and gives up on it only when the run stops', () => {
    const run = drive(workersPlan(2));
    const address = run.state().plan.nodes[0]?.address;
    run.toQuestion({ forecast });
    expect(summarizeLastRun(run.state()).announced).toEqual([]);
    run.confirm();
    expect(summarizeLastRun(run.state())).toEqual({
      givenUp: [],
      announced: [
        { workload: webKey, address, reason: 'its volume' },
        { workload: 'Deployment apps/shop', address, reason: 'it needs apps/web' },
      ],
    });
    run.end(exit(1), 'not known');
    run.see(silent);
    run.timeIsUp();
    expect(listGivenUp(run)).toEqual([address]);
  });

  it('gives up on a finished node only if it is blamed', () => {
    const run = afterFirstNode(workersPlan(2), { forecast });
    expect(summarizeLastRun(run.state())).toEqual({ givenUp: [], announced: [] });
    expect(listGivenUp(stopAtGate(run, failingOn('w0')))).toEqual([run.state().plan.nodes[0]?.address]);
  });
});
