import { afterEach, describe, expect, it } from 'vitest';
import { getLastValue } from '../../../source/domain/base/loaded.ts';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import type { ClusterState } from '../../../source/state/cluster.ts';
import type { RunView } from '../../../source/state/run/run-view.ts';
import { selectRunOutage } from '../../../source/ui/overview/planned-outage.ts';
import { defaultApplyTask } from '../../../source/ui/power/tasks.ts';
import { renderApp } from '../../helpers/app.tsx';
import { clusterOf } from '../../helpers/cluster.ts';
import { inSource } from '../../helpers/in-source.ts';
import { failingContact, homelabNode } from '../../helpers/nodes.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { fakeRun } from '../../helpers/runs.ts';
import { fakeUpgrade, planFor } from '../../helpers/upgrade.ts';
import { runViews } from '../run/phases.ts';

afterEach(unmountAllFrames);

type Name = 'ryzen' | 'intel' | 'm1mac';
const away = (name: Name): NodeRecord => homelabNode(name, {}, { contact: failingContact(2) });
function failed(name: Name, ...ids: readonly string[]): NodeRecord {
  const services = (getLastValue(homelabNode(name).facts.services) ?? []).map((service) =>
    ids.includes(service.id) ? { ...service, state: 'Failed', message: 'exit code 1' } : service,
  );
  return homelabNode(name, { services });
}
const homelab = (...changed: readonly NodeRecord[]) =>
  clusterOf(
    (['ryzen', 'intel', 'm1mac'] as const)
      .map((name) => homelabNode(name))
      .map((node) => changed.find(({ address }) => address === node.address) ?? node),
  );

it.each([
  [80, 24],
  [120, 40],
  [200, 50],
])('at %i×%i, neither the table’s heading and rows nor the log move when nodes break', async (columns, rows) => {
  const app = await renderApp(homelab(), { columns, rows });
  const frame = () => {
    const lines = app.lastFrame().split('\n');
    const log = lines.findIndex((line) => /^─ \w+ · \w+ log/.test(line));
    expect(log).toBeGreaterThan(6);
    return { heading: lines[2], names: lines.slice(3, 6).map((line) => line.slice(3, 8)), log };
  };
  const before = frame();
  app.show(homelab(failed('intel', 'kubelet'), away('m1mac')));
  await app.waitFor('what happened');
  expect(frame()).toEqual(before);
});

it('gives each unhealthy service its own row', async () => {
  const { lastFrame } = await renderApp(homelab(failed('ryzen', 'etcd', 'kubelet')), {
    columns: 80,
    rows: 24,
  });
  expect(lastFrame()).toMatch(
    /^ ▲ ryzen: etcd failed; kubelet failed\.[\s\S]*\n +last event +exit code 1 *\n +also +ryzen: kubelet failed: exit code 1/m,
  );
});

describe('a node that a run has taken down', () => {
  const open = async (state: ClusterState, view: RunView) => {
    const run = fakeRun();
    const app = await renderApp(state, {
      upgrade: fakeUpgrade((chosen) => planFor([], chosen), undefined, null, run),
    });
    run.store.setState(view, true);
    await app.press('');
    // A run that is found opens its page.
    app.screen.view.setState({ pages: [] });
    await app.waitFor('SERVICES');
    return app.lastFrame();
  };

  it('is shown as upgrading, not as unhealthy', async () => {
    const frame = await open(homelab(away('intel')), runViews.working);
    expect(frame).toMatch(/ ◆ upgrading intel, 2 of 3 *$/m);
    expect(frame).toMatch(/intel +◆ upgrading /);
    expect(frame).not.toContain('unhealthy');
    expect(frame).not.toContain(inSource('is not responding'));
  });

  it('is shown as rebooting during the reboot for a staged configuration', () => {
    const view = runViews.working as Extract<RunView, { kind: 'ours' }>;
    const { state } = view.run;
    const plan = { ...state.plan, task: { ...defaultApplyTask, overrides: [] } };
    const run = { ...view.run, state: { ...state, plan, action: 'reboot' as const } };
    expect(selectRunOutage({ ...view, run })?.text).toBe('rebooting intel, 2 of 3');
  });

  it('does not hide a problem of another node', async () => {
    const frame = await open(homelab(away('intel'), failed('ryzen', 'kubelet')), runViews.working);
    expect(frame).toMatch(/nodes 1\/3.*\n ✖ intel is not responding; ryzen: kubelet failed/);
  });

  it('is shown as not responding while no step is running', async () => {
    expect(await open(homelab(away('intel')), runViews.confirming)).toMatch(/intel +✖ not responding/);
  });
});

describe('when something breaks', () => {
  it('the worst node and its failed service’s log are selected, and stay after recovery', async () => {
    const app = await renderApp(homelab());
    app.show(homelab(failed('intel', 'etcd')));
    await app.waitFor('─ intel · etcd log');
    expect(app.lastFrame()).toContain('h doctor');
    app.show(homelab());
    await app.waitFor(/^ ▸ intel +● healthy/m);
    expect(app.logs).toEqual(['192.168.1.101 kubelet', '192.168.1.102 etcd']);
  });

  it('on the selected node, the log switches to the failed service', async () => {
    const app = await renderApp(homelab());
    app.show(homelab(failed('ryzen', 'etcd')));
    await app.waitFor('─ ryzen · etcd log');
  });

  it('an unresponsive control plane’s error is shown above another member’s etcd log', async () => {
    const app = await renderApp(homelab());
    app.show(homelab(away('m1mac')));
    await app.waitFor(/▸ m1mac .*error +dial tcp .*─ ryzen · etcd log/s);
    app.show(homelab());
    await app.waitFor('─ m1mac · kubelet log');
  });

  it.each([
    ['has selected a node', 'jk'],
    ['is in another pane', 'l'],
    ['has a page open', 'a'],
    ['types a filter', '/'],
  ])('the selection stays if the user %s', async (_, keys) => {
    const app = await renderApp(homelab());
    await app.press(keys);
    app.show(homelab(away('m1mac')));
    expect(app.screen.selectedId()).toBe('192.168.1.101');
  });
});
