import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Failure } from '../../../source/domain/base/failure.ts';
import { forgetAtBoot, type ReadingName, type ReadResult, withResult } from '../../../source/domain/base/freshness.ts';
import { getLastValue, type Loaded, loadingState } from '../../../source/domain/base/loaded.ts';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import type { DoctorFinding } from '../../../source/domain/doctor/finding.ts';
import { dateFinding, listLastingFindings } from '../../../source/domain/preflight/dated-findings.ts';
import { getNodeSurvey, type PlanSurvey } from '../../../source/domain/preflight/survey.ts';
import { createSurveyStore, withCurrentBoots, withNodeFact } from '../../../source/state/preflight/survey-store.ts';
import { selectEtcd } from '../../../source/state/selectors.ts';
import { forCurrentBoot, withReadResult } from '../../../source/state/tabs/tab-store.ts';
import { applyContactStatuses, applyTakenDown } from '../../../source/state/updates.ts';
import { getReadingTerms, readingsByName } from '../../../source/talosctl/readings/table.ts';
import { cancelledFailure } from '../../../source/talosctl/runner.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { about } from '../../helpers/doctor-findings.ts';
import { answeringContact, failingContact, homelabNode, readAt } from '../../helpers/nodes.ts';

const timeout: Failure = { kind: 'timeout', message: 'no response', hint: null };
const results = fc.array(
  fc.oneof(fc.record({ value: fc.nat(3) }), fc.record({ problem: fc.constantFrom(timeout, cancelledFailure) })),
);
const readAll = (all: readonly ReadResult<number>[]) =>
  all.reduce<Loaded<number>>((known, one, at) => withResult(known, one, at, Object.is), loadingState);
const names = fc.constantFrom(...(Object.keys(readingsByName) as ReadingName[]));
const ryzen = homelabNode('ryzen');
const { address } = ryzen;
const nextBoot = { stage: 'running', ready: true, unmetConditions: [], bootMarker: '2026-11-23T04:59:00Z' } as const;
const rebooted = homelabNode('ryzen', { machineStatus: nextBoot });

it('keeps the last value through failed reads, and calls it current only if none has failed since', async () => {
  await fc.assert(
    fc.property(results, (all) => {
      const last = all.findLast((one) => 'value' in one || one.problem === timeout);
      expect(getLastValue(readAll(all))).toBe(all.findLast((one) => 'value' in one)?.value ?? null);
      expect(readAll(all).status === 'ok').toBe(last !== undefined && 'value' in last);
    }),
  );
});

it('forgets values and errors at a boot, unless the table says that they outlive it', async () => {
  await fc.assert(
    fc.property(names, results, (name, all) => {
      const expected = getReadingTerms(name).outlivesBoot ? readAll(all) : loadingState;
      expect(forgetAtBoot({ [name]: readAll(all) }, getReadingTerms)).toEqual({ [name]: expected });
    }),
  );
});

it("keeps a tab's values and errors for exactly one boot", async () => {
  await fc.assert(
    fc.property(results, (all) => {
      const state = all.reduce(
        (known, one, at) => withReadResult(known, address, 'links', one, at),
        forCurrentBoot(ryzen),
      );
      expect(forCurrentBoot(ryzen, state)).toBe(state);
      expect(forCurrentBoot(rebooted, state).readings).toEqual({});
    }),
  );
});

it("keeps a plan's default boot entry through a timeout, but not through a boot", () => {
  const read = (survey: PlanSurvey, result: ReadResult<string>) =>
    withNodeFact(survey, 'defaultVersion', new Map([[address, result]]), 0);
  const survey = read(read(withCurrentBoots(createSurveyStore([]).getState(), [ryzen]), { value: 'v1.13.4' }), {
    problem: timeout,
  });
  expect(getNodeSurvey(withCurrentBoots(survey, [ryzen]), address).defaultVersion).toMatchObject({
    status: 'stale',
    value: 'v1.13.4',
  });
  expect(getNodeSurvey(withCurrentBoots(survey, [rebooted]), address).defaultVersion).toBe(loadingState);
});

it('forgets the error of a read during a reboot once the node responds', () => {
  const away = homelabNode(
    'ryzen',
    {},
    { contact: failingContact(3), apiServer: { kind: 'unread', message: 'no route to host' } },
  );
  const { nodes } = applyContactStatuses(clusterOf([away]), new Map([[address, answeringContact]]));
  expect(nodes.byId[address]?.apiServer).toBeNull();
});

it('counts an etcd member out as soon as the run takes it down, until it is read again', () => {
  const down = applyTakenDown(clusterOf(homelabNodes), '192.168.1.102', readAt);
  expect(selectEtcd(clusterOf(homelabNodes)).healthyVoters).toBe(3);
  expect(selectEtcd(down).healthyVoters).toBe(2);
  expect(selectEtcd(applyTakenDown(down, null, readAt)).healthyVoters).toBe(2);
});

describe("a finding of a plan's diagnosis", () => {
  const service = {
    id: 'kubelet',
    state: 'Running',
    health: 'Fail',
    message: 'Health check failed',
    changedAt: readAt,
  } as const;
  const failing = homelabNode('ryzen', { services: [service] });
  const show = (key: string, node: NodeRecord, minutes: number) => {
    const dated = dateFinding(
      { ...about(key), node: address, text: 'broken' } as DoctorFinding,
      { [address]: failing },
      readAt,
    );
    return listLastingFindings([dated], { [address]: node }, readAt + minutes * 60_000).map(({ text }) => text);
  };

  it('ends when its service is well again, or its node has booted', () => {
    expect(show('service:kubelet', failing, 1)).toEqual(['broken']);
    expect(show('service:kubelet', ryzen, 1)).toEqual([]);
    expect(show('disk', rebooted, 1)).toEqual([]);
  });

  it('shows its age, which does not make it a new warning', () => {
    expect(show('disk', ryzen, 16)).toEqual(['broken (as of 05:00)']);
    expect(show('disk', ryzen, 16)).toEqual([expect.stringMatching(/^broken \(as of \d\d:\d\d\)$/)]);
  });
});
