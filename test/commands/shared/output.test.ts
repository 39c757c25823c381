import { describe, expect, it } from 'vitest';
import {
  formatHealthCheck,
  formatHealthJson,
  type HealthOutcome,
  healthExitCode,
  healthSummary,
} from '../../../source/commands/health/output.ts';
import { findNodesByName } from '../../../source/commands/shared/read-cluster.ts';
import { buildReportJson, buildReportText } from '../../../source/commands/views/output.ts';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import { loadingState } from '../../../source/domain/base/loaded.ts';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { selectHealthChecks } from '../../../source/state/health/select-checks.ts';
import { selectNodeNameLookup } from '../../../source/state/selectors.ts';
import { AppError } from '../../../source/text/errors.ts';
import { servicesReport } from '../../../source/views/tabs/services-tab.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { denied, failingContact, homelabNode, makeNode, readAt } from '../../helpers/nodes.ts';
import { failedKubelet, states } from '../../helpers/states.ts';

const silent = homelabNode('m1mac', { services: loadingState }, { contact: failingContact(2) });

describe('services', () => {
  const inputOf = (all: readonly NodeRecord[]) => {
    const cluster = clusterOf(all);
    return { cluster, viewState: null, nodes: cluster.nodes.ids, now: readAt };
  };
  const servicesText = (all: readonly NodeRecord[]) => buildReportText(servicesReport, inputOf(all));
  const servicesJson = (all: readonly NodeRecord[]) => buildReportJson(servicesReport, inputOf(all));

  const nodes = [homelabNode('ryzen', failedKubelet), makeNode('10.0.0.1', { hostname: '节点一号' }), silent];

  it('print as a table that aligns wide characters, with read errors below', () => {
    expect(servicesText(nodes)).toMatchInlineSnapshot(`
      {
        "exitCode": 1,
        "text": "NODE      SERVICE    STATE    HEALTH  SINCE  LAST EVENT
      ryzen     apid       Running  OK      –
      ryzen     kubelet    Failed   ?       –      exit code 1
      节点一号  apid       Running  OK      1 d    Health check successful
      节点一号  etcd       Running  OK      1 d    Health check successful
      节点一号  kubelet    Running  OK      1 d    Health check successful
      节点一号  dashboard  Running  ?       1 d    Process started

      m1mac: could not be read: dial tcp 192.168.1.103:50000: connect: no route to host
      ",
      }
    `);
  });

  it('print as one JSON object', () => {
    const { text, exitCode } = servicesJson(nodes);
    expect(exitCode).toBe(1);
    expect(JSON.parse(text)).toMatchObject({
      schema: 1,
      nodes: [
        {
          address: '192.168.1.101',
          hostname: 'ryzen',
          services: [{ id: 'apid' }, { id: 'kubelet', state: 'Failed', changedAt: null }],
          error: null,
        },
        { hostname: '节点一号', services: [{ changedAt: '2026-11-22T05:00:00.000Z' }, {}, {}, {}] },
        { hostname: 'm1mac', services: null, error: { kind: 'no-route' } },
      ],
    });
  });

  it.each([
    [homelabNodes, 0],
    [[silent], 2],
    [[homelabNode('ryzen', { services: denied })], 2],
    [[], 2],
  ])('set the exit code by how much could be read (case %#)', (all, exitCode) => {
    expect(servicesText(all).exitCode).toBe(exitCode);
    expect(servicesJson(all).exitCode).toBe(exitCode);
  });
});

describe('findNodesByName', () => {
  it('returns the named nodes in cluster order, and rejects unknown names', () => {
    const state = clusterOf(homelabNodes);
    const named = (...names: readonly string[]) => findNodesByName(names, state).map(({ address }) => address);
    expect(named()).toHaveLength(3);
    expect(named('m1mac', '192.168.1.101', 'ryzen')).toEqual(['192.168.1.101', '192.168.1.103']);
    expect(() => named('nope')).toThrow(AppError);
  });
});

describe('health', () => {
  const { degraded } = states;
  if (!degraded) throw new Error('no state');
  const talos = selectHealthChecks(degraded);
  const outcome: HealthOutcome = {
    notChecked: [],
    cluster: 'homelab',
    context: 'home',
    isAnswered: true,
    talos,
    talosctl: null,
  };

  it('lists failed checks with a command to investigate further', () => {
    expect(
      talos.flatMap((check) => formatHealthCheck(check, selectNodeNameLookup(degraded), formatUnboundStep)),
    ).toMatchInlineSnapshot(`
      [
        "✔ passed       talosconfig certificate: until 2027-11-23",
        "✔ passed       nodes respond: 3 of 3",
        "✖ failed       machines are ready",
        "               ryzen: not ready (services: kubelet not running)",
        "               → talos-tui nodes",
        "✖ failed       services are up",
        "               ryzen: kubelet failed: exit code 1",
        "               → No fix is known for this error. Talos does not try again until you restart the service.",
        "               → talos-tui logs ryzen -s kubelet",
        "✔ passed       etcd members are healthy: 3 members",
        "✔ passed       etcd quorum: 3 healthy, 2 needed: can lose 1",
        "✔ passed       etcd leader: ryzen",
        "✔ passed       etcd alarms: none",
        "✔ passed       Talos version: v1.13.1",
      ]
    `);
    expect(healthSummary(outcome)).toBe('2 failed, 7 passed');
  });

  const well = selectHealthChecks(clusterOf(homelabNodes));
  const error = { kind: 'unavailable', message: 'nobody', hint: null } as const;
  it.each([
    ['passed', { ...outcome, talos: well }, 0],
    ['failed', outcome, 1],
    ['failed', { ...outcome, talos: well, talosctl: { node: null, steps: [], error } }, 1],
    ['failed', { ...outcome, talos: [], talosctl: { node: 'a', steps: talos, error: null } }, 1],
    ['failed', { ...outcome, isAnswered: false }, 2],
    ['warning', { ...outcome, talos: well.map((check) => ({ ...check, state: 'warning' as const })) }, 0],
    ['failed', { ...outcome, talos: well.map((check) => ({ ...check, state: 'reading' as const })) }, 1],
  ])('has the matching exit code for the verdict %s', (verdict, reported, exitCode) => {
    expect(JSON.parse(formatHealthJson(reported))).toMatchObject({ schema: 1, cluster: { name: 'homelab' }, verdict });
    expect(healthExitCode(reported)).toBe(exitCode);
  });
});
