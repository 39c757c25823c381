import { afterEach, expect, it } from 'vitest';
import { getLastList } from '../../../source/domain/base/loaded.ts';
import { completeFinding } from '../../../source/domain/doctor/finding.ts';
import { noHeadline } from '../../../source/domain/problems/explain/describe-problems.ts';
import { buildExplanation } from '../../../source/domain/problems/explain/explanation.ts';
import type { ClusterProblem } from '../../../source/domain/problems/problems.ts';
import { selectProblems } from '../../../source/state/problems.ts';
import { leaveErrorToLog } from '../../../source/ui/overview/leave-error-to-log.ts';
import { factLines } from '../../../source/ui/text/frame-lines.ts';
import { lineToText } from '../../../source/ui/text/lines.ts';
import { renderApp } from '../../helpers/app.tsx';
import { appPod, crashLoop, openRecorder } from '../../helpers/apps.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { addresses } from '../../helpers/doctor.ts';
import { etcdStatusOf, failingContact, homelabNode } from '../../helpers/nodes.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';

afterEach(unmountAllFrames);

const small = { columns: 80, rows: 24 };
const withIntel = (intel = homelabNode('intel')) => clusterOf([homelabNode('ryzen'), intel, homelabNode('m1mac')]);
const silent = withIntel(homelabNode('intel', {}, { contact: failingContact(2) }));
const [problem = expect.unreachable()] = selectProblems(silent);
const sources = { selected: null, apps: [], quorum: null, membersLeft: null, headline: noHeadline };

it('shows the error, the risk and the choices between the table and the log, until the node is back', async () => {
  const app = await renderApp(silent, small);
  expect(app.lastFrame()).toMatch(
    /SERVICES.*what happened.*etcd stops if one more node fails.*what now.*Check the power.*m mute.* log/s,
  );
  app.show(withIntel());
  await app.waitFor('worth a look');
  expect(app.lastFrame()).not.toContain('what now');
});

it.each([
  ['h', /^ ✖ The doctor found 1 problem\./],
  ['p', /^ ○ The state of the applications is unknown\./],
  ['t', /^─ Asking the nodes for their events/],
  ['e', /^ ▲ etcd: 2 of 3 members healthy/],
  ['\r', /^ ✖ intel is not responding\./],
])('has one answer in row 2 of the page that %j opens', async (key, answer) => {
  const app = await renderApp(silent, small);
  await app.press(key);
  expect(app.screen.view.getState().pages).toHaveLength(1);
  expect(app.lastFrame().split('\n')[1]).toMatch(answer);
});

it('shows the log of the failed service, which its key opens', async () => {
  const services = getLastList(homelabNode('intel').facts.services).map((service) =>
    service.id === 'etcd' ? { ...service, state: 'Failed', message: 'exit code 1' } : service,
  );
  const app = await renderApp(withIntel(), small);
  app.show(withIntel(homelabNode('intel', { services })));
  await app.waitFor('intel · etcd log');
  await app.press('l');
  expect(app.screen.view.getState()).toMatchObject({
    pane: 'log',
    shownLog: { address: addresses.intel, name: 'etcd' },
  });
});

it('explains a crashing application on healthy nodes, and selects it in the list', async () => {
  const value = openRecorder(appPod('api-1', 'ryzen'), appPod('web-1', 'intel', crashLoop)).at(0);
  const app = await renderApp({ ...withIntel(), apps: { status: 'ok', value, at: 0 } }, small);
  expect(app.lastFrame()).toMatch(/status +CrashLoopBackOff, exit code 1 *\n +pod +web-1 on intel, 7 restarts/);
  expect(app.lastFrame()).toMatch(/p look at web/);
  await app.press('p');
  expect(app.screen.view.getState().pageViews.apps?.cursor).toMatch(/apps\/web$/);
});

it('leads to the pod of the CNI on the node that has no pod network', () => {
  const pods = [
    appPod('api-1', 'intel', crashLoop),
    appPod('flannel-1', 'ryzen', crashLoop),
    appPod('flannel-2', 'intel', crashLoop),
  ];
  const apps = [
    ...openRecorder(...pods)
      .at(0)
      .values(),
  ];
  const finding = completeFinding({ name: 'cni', text: '', next: '' }, addresses.intel);
  expect(buildExplanation({ ...sources, apps, problems: [{ ...problem, finding }] })?.lead?.pod?.id).toBe(
    'apps/flannel-2',
  );
});

it('explains the problem of the selected node, and lists the others', () => {
  const other: ClusterProblem = {
    ...problem,
    key: 'ryzen',
    subject: { kind: 'node', address: addresses.ryzen, name: 'ryzen' },
  };
  const incident = buildExplanation({
    ...sources,
    problems: [problem, other],
    selected: addresses.ryzen,
    isUserSelection: true,
  });
  expect(incident?.problem).toBe(other);
  expect(incident?.facts.find(({ label }) => label === 'also')?.items).toEqual([expect.stringMatching(/^intel: /)]);
});

it('counts the members that are left, because row 2 already reports the lost quorum', () => {
  const finding = completeFinding({ name: 'etcd-quorum', text: 'etcd has no quorum: 1 of 3 running', next: '' }, null);
  const problems = [{ ...problem, text: finding.text, finding }];
  const incident = buildExplanation({ ...sources, problems, membersLeft: '1 of 3 running' });
  expect(incident?.facts.find(({ label }) => label === 'members')?.items).toEqual(['1 of 3 running']);
});

it.each(['planned', 'starting', 'muted'] as const)('does not give the screen to a %s problem', (excuse) => {
  expect(buildExplanation({ ...sources, problems: [{ ...problem, excuse }] })).toBeNull();
});

it('claims in the cluster’s rows only what was read', async () => {
  const { lastFrame } = await renderApp(withIntel(), small);
  expect(lastFrame()).toContain('p ○ apps not checked');
  expect(lastFrame()).toContain('h ○ disks not checked');
});

it('gives the advice for a silent node once', async () => {
  const app = await renderApp(clusterOf([homelabNode('intel', {}, { contact: failingContact(2) })]), small);
  expect(app.lastFrame().match(/Check the power/g)).toHaveLength(1);
});

it('explains two silent nodes together', () => {
  const down = (name: 'intel' | 'm1mac', message: string) =>
    homelabNode(name, {}, { contact: { ...failingContact(2), error: { kind: 'no-route', message, hint: null } } });
  const state = clusterOf([homelabNode('ryzen'), down('intel', 'no route to .102'), down('m1mac', 'no route to .103')]);
  const explanation = buildExplanation({ ...sources, problems: selectProblems(state), selected: addresses.intel });
  expect(explanation?.facts.map(({ label, items }) => [label, ...items])).toEqual([
    ['error', 'no route to .102', 'no route to .103'],
  ]);
});

it('leaves an error to the log pane that shows it', () => {
  const facts = [
    { label: 'kubelet log', mood: 'plain', items: ['exit code 1', 'cannot load the kubeconfig'], keepsEnd: true },
  ] as const;
  const whole = { problem, facts, lead: null, log: null, advice: { steps: [], commands: [], blocker: null } };
  expect(leaveErrorToLog(whole, 'cannot load the kubeconfig').facts[0]?.items).toEqual(['exit code 1']);
  expect(leaveErrorToLog(whole, null)).toBe(whole);
});

it('counts the rest of a cut fact once, and keeps a long label apart from its value', () => {
  const fact = { label: 'kubelet log', mood: 'plain', items: ['the disk has stalled for good', 'more'] } as const;
  expect(factLines([fact], 40, 1).map(lineToText)).toEqual(['   kubelet log  the disk has stal… (+1)']);
});

it.each(['f', 'm'])('%s does not deny a problem that was seen once', async (key) => {
  const { finding = expect.unreachable() } = problem;
  const readings = { getNodeReadings: () => ({}) };
  const round = { readings, confirmed: new Set<string>(), endedAt: null, fullCheck: null, failedChecks: [] };
  const suspected = new Map([['seen once', finding]]);
  const app = await renderApp({ ...withIntel(), round: { ...round, nodeChecks: new Map(), suspected } }, small);
  await app.press(key);
  expect(app.screen.view.getState().note).toMatch(/this problem is not confirmed yet/);
  app.show(withIntel());
  await app.press(key);
  expect(app.screen.view.getState().note).toMatch(/nothing to (repair|mute)/);
});

it('puts an etcd that takes no writes before the failed kubelet of the selected node', async () => {
  const status = etcdStatusOf('m1mac');
  const etcdStatus = { ...status, alarms: [{ memberId: status.memberId, alarm: 'NOSPACE' }] };
  const services = [{ id: 'kubelet', state: 'Failed', health: '?', message: 'Failed', changedAt: 0 }] as const;
  const nodes = [homelabNode('ryzen', { services }), homelabNode('intel'), homelabNode('m1mac', { etcdStatus })];
  const app = await renderApp(clusterOf(nodes), small);
  expect(app.lastFrame()).toMatch(/etcd is full on m1mac.*; .*ryzen/);
  expect(app.screen.selectedId()).toBe(addresses.ryzen);
  expect(app.screen.explanation()?.advice.steps[0]?.action).toBe('defragment');
});
