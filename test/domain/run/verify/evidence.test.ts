import { describe, expect, it } from 'vitest';
import {
  countApps,
  findLatestNetworkTest,
  formatEvidence,
  listEvidenceRows,
  type RunEvidence,
} from '../../../../source/domain/run/verify/evidence.ts';
import { appKey, appPod, crashLoop, openRecorder } from '../../../helpers/apps.ts';
import { drive, runPlan, upgraded } from '../run-lab.ts';
import { runWith } from '../state-lab.ts';

const none = { onNew: 0, onOld: 0, mostly: null };
const watched = { apps: { onNew: 2, onOld: 5, down: [] }, crashes: none, warnings: none };
const networkWith = (reachable: number, tested: number, old = 0) => ({
  new: { reachable, tested },
  old: { reachable: old, tested: old },
});
const listRoles = (evidence: RunEvidence) => listEvidenceRows(evidence).map(({ role }) => role);

it('counts the applications with a ready pod on new and on old nodes, without DaemonSets', () => {
  const record = openRecorder(
    appPod('web-1', 'new'),
    appPod('web-2', 'old'),
    appPod('api-1', 'old'),
    appPod('db-1', 'new', crashLoop),
    appPod('agent-1', 'new', { workload: 'DaemonSet apps/agent' }),
  ).at(0);
  expect(countApps([...record.values()], new Set(['new']))).toEqual({
    crashing: ['apps/db-1'],
    onNew: 1,
    onOld: 2,
    down: [appKey('db')],
  });
});

describe('the rows of evidence', () => {
  it('call a count good only if applications run on new nodes, or nothing has happened there', () => {
    expect(listRoles({ watched, network: null })).toEqual(['success', 'success', 'success']);
    const apps = { ...watched.apps, onNew: 0 };
    const counts = { apps, crashes: { ...none, onNew: 1 }, warnings: { ...none, onOld: 9 } };
    expect(listRoles({ watched: counts, network: null })).toEqual(['fact', 'warning', 'success']);
  });

  it('call nothing good while Kubernetes cannot be read', () => {
    expect(listRoles({ watched: null, network: null })).toEqual(['warning']);
  });

  it('include the pod network once a new node was tested', () => {
    const roles = [networkWith(0, 0), networkWith(2, 2), networkWith(1, 2)].map(
      (network) => listRoles({ watched, network })[3],
    );
    expect(roles).toEqual([undefined, 'success', 'warning']);
  });

  it('name the subject, and leave out old nodes that were not tested', () => {
    const crashes = { onNew: 4, onOld: 3, mostly: 'shop/sync' };
    const rows = listEvidenceRows({ watched: { ...watched, crashes }, network: networkWith(1, 2) });
    const lines = formatEvidence(rows, { from: 'v1.13.1', to: 'v1.13.3' });
    expect(formatEvidence(rows, { from: 'v1.13.3', to: 'v1.13.1' })[1]).toMatch(/4 on finished nodes.*3 on the others/);
    expect(lines[1]).toMatch(/4.*new.*shop\/sync.*3.*old/);
    expect(lines[3]).toMatch(/1 of 2 on new \w+$/);
  });
});

it('takes the test of the pod network from the open comparison, or else from the last node that has one', () => {
  const seenWith = (network: ReturnType<typeof networkWith>) => ({
    observation: {
      ...upgraded,
      workloads: {
        state: 'starting' as const,
        problems: [],
        comparison: { workloads: null, differences: [], network },
      },
    },
  });
  const state = runWith(runPlan(), [seenWith(networkWith(1, 1)), seenWith(networkWith(2, 2)), {}]);
  expect(findLatestNetworkTest(state)).toEqual(networkWith(2, 2));
  const comparison = { workloads: null, differences: [], network: networkWith(2, 3) };
  expect(findLatestNetworkTest({ ...state, comparison })).toEqual(networkWith(2, 3));
  expect(findLatestNetworkTest(drive().state())).toBeNull();
});
