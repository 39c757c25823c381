import { expect, it } from 'vitest';
import type { RunPageData } from '../../../source/domain/run/page/types.ts';
import type { Page } from '../../explore/consoles.ts';
import { listOutages } from '../../explore/outages.ts';
import { findViolations, judgeStory } from '../../explore/play.ts';
import type { Story } from '../../explore/story.ts';
import { lasting, play } from './play-story.ts';

// Stories that the search has found, made as short as they can be. See docs/dev/tests.md.

it("upgrades a whole cluster with 1.14's documents without a stop, although one member responds late", async () => {
  const { choices, report } = await play({
    step: 'within 1.14',
    talosctl: '1.14.9',
    hasDocuments: true,
    lateNode: 'm1mac',
  });
  expect(choices).toEqual([]);
  expect(report).toMatch(/^# .*, complete$/m);
});

it('watches a successor without a readiness probe for the full time after its old pod has left', async () => {
  const { record } = await play({ applications: ['navidrome'], leftOut: ['m1mac'] });
  expect(judgeStory(record).counts['the old pod leaves before its successor on the new version is watched']).toBe(1);
});

it('blames the node that has died, not the version, and goes on once it is repaired', async () => {
  const { transcript, choices, report } = await play({
    user: 'repairs',
    faults: [lasting('dies', 'ryzen', [1, 'start', 15])],
  });
  expect(transcript).toMatch(/Stopped: ryzen is not responding.*what to do: .*the console.*The run can go on/s);
  expect(choices).toEqual(['continue']);
  expect(report).toMatch(/^# .*, complete$/m);
});

it('names the kubelet that fails with the new version, and leads back to the old one', async () => {
  const { transcript, choices } = await play({ faults: [lasting('loses its kubelet with the new version', 'intel')] });
  expect(transcript).toMatch(/Stopped: kubelet is not healthy on intel/);
  expect(choices.slice(-2)).toEqual(['rollback', 'abort']);
});

it('recommends no rollback for an etcd learner, and goes on once it has a vote', async () => {
  const { choices, report } = await play({
    user: 'repairs',
    leftOut: ['ryzen', 'm1mac'],
    faults: [lasting('becomes an etcd learner', 'intel', [1, 'installation', 1])],
  });
  expect(choices).toEqual(['watch']);
  expect(report).toMatch(/^# .*, complete$/m);
});

it('stops soon for pods that crash on the new node, and keeps their error for the report', async () => {
  const faults = [lasting('crashes applications with the new version', 'intel')];
  const { choices, report } = await play({ faults });
  expect(choices).toEqual(['move back', 'rollback', 'abort']);
  expect(report).toContain('cannot open a socket');
});

it('does not take the node before for silent because its talosctl still hangs', async () => {
  const { report } = await play({ faults: [lasting('makes talosctl hang', 'intel')] });
  expect(report).toMatch(/^# .*, complete$/m);
  expect(report).not.toContain('was not started');
});

it('recommends no retry of a drain until its disruption budget allows it', async () => {
  const faults = [lasting('gets a budget that blocks its drain', 'intel', [0, 'question', 0])];
  const { transcript, choices } = await play({
    step: 'from 1.12',
    leftOut: ['ryzen', 'm1mac'],
    user: 'repairs',
    faults,
  });
  expect(transcript).toMatch(
    /Fix what blocks the run: disruption budget \S+ never allows the eviction.*the user repairs.*The run can go on/s,
  );
  expect(choices).toEqual(['retry']);
});

it('stops a pod in an upgrade from 1.12 once its budget is overridden', async () => {
  const { transcript, report } = await play({
    step: 'from 1.12',
    leftOut: ['ryzen', 'm1mac'],
    databaseNodes: ['intel'],
  });
  expect(transcript).toMatch(/Type intel to override it.*default\/database-intel-0 is stopped gracefully/s);
  expect(report).toMatch(/^# .*, complete$/m);
});

it('does not wait for talosctl if a node has lost its etcd member, and advises to wipe it', async () => {
  const faults = [lasting('loses its etcd member in a reboot', 'intel')];
  const { transcript } = await play({ step: 'from 1.12', faults });
  expect(transcript).toMatch(/Stopped: intel is no longer an etcd member.*talos-tui fix wipe-ephemeral/s);
});

it('is not complete if another node has lost its etcd member during the last one', async () => {
  const faults = [lasting('loses its etcd member', 'm1mac', [1, 'reboot', 0])];
  const { transcript } = await play({ leftOut: ['ryzen', 'm1mac'], faults });
  expect(transcript).toMatch(/with problems.*m1mac is not an etcd member/s);
});

it('knows its own reboot, however late the API server reports it', async () => {
  const { choices } = await play({ controlPlanes: 1, workers: 1, slowPart: 'API server' });
  expect(choices).toEqual([]);
});

it('does not call the only control plane healthy while its etcd is silent', async () => {
  const faults = [lasting('loses its etcd member', 'ryzen', [2, 'reboot', 3])];
  await play({ controlPlanes: 1, workers: 1, output: 'screen', user: 'aborts', faults });
});

it('recommends no reboot that would wait for storage that cannot be read', async () => {
  const faults = [{ ...lasting('loses the Kubernetes API', '', [1, 'installation', 0]), node: null }];
  expect((await play({ hasStorage: true, faults })).choices).not.toContain('reboot');
});

const onlyIntel: Partial<Story> = { leftOut: ['ryzen', 'm1mac'], slowPart: 'installations' };

it.each([
  ['installation', 15],
  ['last check', 0.075],
] as const)('reboots no control plane if another dies while the computer sleeps in the %s', async (stage, seconds) => {
  const time = [1, stage, seconds] as const;
  const { record } = await play({
    ...{ ...onlyIntel, user: 'aborts', faults: [lasting('dies', 'm1mac', time)] },
    whims: [{ does: 'sleeps', time, seconds: 900, on: 'Linux' }],
  });
  expect(record.actions.filter((one) => 'install' in one || 'reboot' in one)).toMatchObject([
    { install: expect.any(String) },
  ]);
});

it('keeps a database up if talos-tui is killed during the installation, and asks again before the reboot', async () => {
  const { record, report } = await play({
    ...{ ...onlyIntel, applications: ['web', 'postgres'] },
    whims: [{ does: 'is killed', time: [1, 'installation', 15] }],
  });
  const answers = record.moments.filter(({ act }) => act?.kind === 'confirms');
  expect(answers.map(({ run }) => run?.action)).toEqual(['upgrade', 'reboot']);
  expect(answers[1]?.truth.nodes.find(({ name }) => name === 'intel')?.applications).toContain('postgres');
  expect(report).toMatch(/^# .*, complete$/m);
});

const small: Partial<Story> = { output: 'screen', isSmall: true, leftOut: ['ryzen', 'm1mac'] };

it('adds up both outages of a database whose node the user uncordons, and then takes back', async () => {
  const { record } = await play({
    ...small,
    applications: ['web', 'postgres'],
    faults: [lasting('crashes its CNI with the new version', 'intel')],
    whims: [{ does: 'uncordon', time: [1, 'stop', 0] }],
  });
  expect(listOutages(record, 'data/postgres')).toHaveLength(2);
  const { counts } = judgeStory(record);
  expect(counts['was down: each time is the real one']).toBeGreaterThan(0);
  expect(counts['an outage is in sight at 80×24']).toBeGreaterThan(0);
});

it('shows the cause of a stop at 80×24, and the rules object to false and hidden fields', async () => {
  const faults = [lasting('loses its kubelet with the new version', 'intel')];
  const { record, choices } = await play({ ...small, leftOut: [], applications: ['web', 'postgres'], faults });
  expect(choices.slice(-2)).toEqual(['rollback', 'abort']);
  const listBroken = (change: (page: Page) => Partial<Page>): string =>
    findViolations({
      ...record,
      moments: record.moments.map((one) => ({ ...one, page: { ...one.page, ...change(one.page) } })),
    })
      .map(({ rule }) => rule)
      .join('\n');
  const lie = (change: (data: RunPageData) => Partial<RunPageData>): string =>
    listBroken(({ built }) => ({ built: built && { ...built, data: { ...built.data, ...change(built.data) } } }));
  expect(lie(({ answer }) => ({ answer: { ...answer, mood: 'done' } }))).toMatch(/^answer:/m);
  expect(lie(({ nodes }) => ({ nodes: nodes.map((one) => ({ ...one, versions: ['v1.13.2'] })) }))).toMatch(/^nodes:/m);
  expect(lie(({ steps }) => ({ steps: steps.map((one) => ({ ...one, state: 'done' })) }))).toMatch(/^steps:/m);
  expect(
    lie(({ choices: all }) => ({ choices: all.map((one) => ({ ...one, goal: 'roll back to v1.13.3' })) })),
  ).toMatch(/^choices:/m);
  expect(lie(() => ({ facts: [], moreFacts: [] }))).toMatch(/^down:.*^risk:.*^waiting for:/ms);
  expect(listBroken(({ lines }) => ({ lines: lines.slice(0, 6) }))).toMatch(/^an outage.*^a risk.*^the cause/ms);
});

it('says in --plain what is down, and the rules object to false and missing lines', async () => {
  const { record } = await play({
    applications: ['web', 'postgres'],
    leftOut: ['ryzen', 'm1mac'],
    slowPart: 'reboots',
  });
  const listBroken = (change: (line: string) => string): readonly string[] =>
    findViolations({
      ...record,
      moments: record.moments.map((one) => ({ ...one, page: { ...one.page, news: one.page.news.map(change) } })),
    }).map(({ rule }) => rule);
  expect(listBroken((line) => line.replace(/^down: postgres, until/, 'down: web, postgres, until'))).toEqual([
    'down in --plain: an application that is named has no ready pod',
  ]);
  for (const lie of ['down: none of your apps', ''])
    expect(listBroken((line) => (/^down: postgres(,|$)/.test(line) ? lie : line))).toEqual([
      'down in --plain: an application without a ready pod is named, or that is called unknown',
    ]);
  expect(judgeStory(record).counts).toHaveProperty([
    'down in --plain: a question names only applications of its node, and those that are down',
  ]);
});

it('measures an outage that a fault causes between two looks', async () => {
  const { record } = await play({
    ...{ applications: ['web', 'immich', 'grafana'], workers: 1, user: 'aborts' },
    faults: [lasting('dies', 'm1mac', [1, 'question', 0])],
  });
  expect(listOutages(record, 'monitoring/grafana')).toHaveLength(1);
});

it('does not blame etcd for a node that hangs in its reboot', async () => {
  const { transcript } = await play({
    faults: [lasting('hangs in a reboot of its own', 'intel', [1, 'verification', 0])],
  });
  expect(transcript.match(/Stopped: .* on intel.*\n.*cause: .*/)?.[0]).toContain('rebooting');
});

it('names a certificate that expires during a reboot, instead of sending the user to the console', async () => {
  const fault = lasting('rejects an expired certificate', '', [1, 'reboot', 0]);
  const { transcript } = await play({
    leftOut: ['ryzen', 'm1mac'],
    faults: [{ ...fault, node: null, course: 'passes', seconds: 270 }],
  });
  expect(transcript).toContain('what to do: it may be up, but a certificate has expired');
});

it('names the old node that holds a volume, and advises no way back', async () => {
  const { transcript, choices } = await play({
    hasStorage: true,
    user: 'repairs',
    faults: [{ ...lasting('never detaches a volume', ''), node: null }],
  });
  expect(transcript).toContain('its volume is still attached to ryzen');
  expect(choices).toEqual(['retry']);
});

it('says that the status of a member cannot be read, if its response is cut short', async () => {
  const { transcript } = await play({
    user: 'aborts',
    faults: [lasting('cuts its responses short', 'ryzen', [1, 'drain', 0])],
  });
  expect(transcript).toContain('ryzen has a status that cannot be read, so etcd');
});

it.each([
  ['cuts its responses short', 'cannot be read'],
  ['dies', 'not responding'],
] as const)('labels a node that %s in its reboot "%s"', async (kind, label) => {
  const { transcript } = await play({
    ...{ leftOut: ['ryzen', 'm1mac'], user: 'aborts', faults: [lasting(kind, 'intel', [1, 'reboot', 1])] },
    whims: [{ does: 'stop waiting', time: [1, 'reboot', 75] }],
  });
  expect(transcript).toContain(`| intel: ${label}\n`);
  expect(transcript.includes('for intel to respond')).toBe(kind === 'dies');
});

it('recommends no retry of a missed image while the etcd of its node is down', async () => {
  const { choices, transcript } = await play({
    ...{ task: 'Kubernetes upgrade', faults: [lasting('does not join etcd', 'intel', [1, 'verification', 3])] },
    ...{ whims: [{ does: 'is killed', time: [1, 'drain', 0] }], awayS: 300 },
  });
  expect(transcript).toMatch(/Fix what blocks the run: intel is not healthy: .*etcd/);
  expect(choices).toEqual(['abort']);
});

it('counts the crashes on a node that was skipped after its upgrade', async () => {
  const { transcript } = await play({
    controlPlanes: 1,
    workers: 2,
    applications: ['valkey'],
    step: 'from 1.13',
    user: 'repairs',
    faults: [lasting('crashes its CNI with the new version', 'ryzen')],
    whims: [{ does: 'skip', time: [1, 'stop', 1] }],
  });
  expect(transcript).toMatch(/worker-001: verified.*crashes: [1-9]\d* on new nodes/s);
});

it.each<[string, Partial<Story>]>([
  ['no evicted pod starts on a node that is going down', {}],
  [
    "the run never lifts the user's cordon, not even for a moment",
    { user: 'repairs', faults: [lasting('is cordoned by somebody', 'intel')] },
  ],
  [
    'pods with nowhere to go are evicted last',
    { controlPlanes: 1, workers: 1, applications: ['postgres', 'web'], leftOut: ['worker-001'] },
  ],
])('keeps the promise that %s', async (rule, story) => {
  const { record, transcript } = await play({
    applications: ['web', 'postgres'],
    leftOut: ['ryzen', 'm1mac'],
    ...story,
  });
  expect(judgeStory(record).counts[rule], transcript).toBeGreaterThan(0);
});

it('says on a small screen how many members are left when etcd loses its quorum', async () => {
  const { transcript } = await play({
    output: 'screen',
    isSmall: true,
    leftOut: ['m1mac'],
    faults: [{ kind: 'loses its quorum', node: null, time: [0, 'question', 0], course: 'lasts', seconds: 0 }],
  });
  expect(transcript).toMatch(/cause +1 of 3 running, 2 needed/);
});

it('says in --plain that an application has gone down during a question, before the user answers', async () => {
  const { transcript } = await play({
    task: 'Kubernetes upgrade',
    applications: ['coredns', 'web', 'postgres'],
    faults: [lasting('loses its pod network', 'm1mac', [0, 'question', 0])],
    whims: [{ does: 'abort', time: [1, 'start', 10] }],
  });
  expect(transcript.split('the user confirms')[0]).toContain('down: postgres (down already)');
});

it('verifies a node that somebody else has booted into the installed version', async () => {
  const { transcript, record } = await play({
    leftOut: ['ryzen', 'm1mac'],
    faults: [{ ...lasting('falls into maintenance mode', 'intel', [1, 'reboot', 0]), course: 'passes', seconds: 95 }],
    whims: [{ does: 'quits', time: [1, 'installation', 0] }],
    awayS: 90,
  });
  expect(record.actions.filter((action) => 'reboot' in action)).toEqual([]);
  expect(transcript).toContain('intel: verified: version, boot id');
});

it('names a finished node that has left etcd while a resumed run checks the next one', async () => {
  const { record } = await play({
    output: 'screen',
    user: 'aborts',
    // A second earlier, the check before the drain would stop the run.
    faults: [lasting('does not join etcd', 'intel', [2, 'drain', 1])],
    whims: [{ does: 'is killed', time: [2, 'drain', 0] }],
  });
  const lastCheck = record.moments.findLast(({ run }) => run?.phase === 'checking');
  expect(lastCheck?.page.lines.join('\n')).toContain('intel: not an etcd member');
});

it('uncordons an upgraded node although the etcd of the first other control plane has failed', async () => {
  const { transcript } = await play({
    leftOut: ['ryzen', 'm1mac'],
    faults: [lasting('does not join etcd', 'ryzen', [1, 'reboot', 2])],
  });
  expect(transcript).toMatch(/^\S+ ryzen v1.13.2 no etcd, intel v1.13.3, m1mac/m);
});

it('gives a node its full time again if talosctl ends while the computer sleeps', async () => {
  const { report } = await play({
    task: 'downgrade',
    applications: ['web', 'postgres'],
    leftOut: ['ryzen', 'm1mac'],
    talosctl: '1.13.9',
    whims: [{ does: 'sleeps', time: [1, 'verification', 0], seconds: 7200, on: 'macOS' }],
  });
  expect(report).toMatch(/^# .*, complete$/m);
});

it('says that an app restarts, and pulls its image first, once its failure has been accepted', async () => {
  const { record } = await play({
    ...{ controlPlanes: 1, workers: 2, applications: ['coredns', 'immich'], step: 'from 1.13', talosctl: '1.13.3' },
    ...{ output: 'screen', user: 'presses any key', seed: 17900066, isSmall: true },
    faults: [
      { ...lasting('is reset by somebody', 'worker-001', [1, 'verification', 0]), course: 'passes', seconds: 55 },
    ],
    whims: [
      { does: 'pauses', time: [1, 'question', 0] },
      { does: 'rollback', time: [1, 'question', 3] },
    ],
  });
  const question = record.moments.find(({ run }) => run?.phase === 'confirming' && run.acceptedDifferences);
  expect(question?.page.lines.join('\n')).toMatch(/restarts +immich/);
});

it('does not say that the run can go on while the node that has paused it is still booting', async () => {
  const { transcript } = await play({
    ...{ task: 'reboot', output: 'screen', seed: 1, user: 'repairs' },
    faults: [lasting('does not join etcd', 'ryzen', [1, 'verification', 3])],
  });
  expect(transcript).toContain('Stopped: etcd has not joined on ryzen.');
});

it('does not blame the version if a run stops just as an upgraded node begins to refuse its talosconfig', async () => {
  const refusal = lasting('gets the secrets of another cluster', 'intel', [2, 'installation', 2]);
  const { record } = await play({
    ...{ applications: ['web', 'valkey', 'immich', 'intel-gpu-plugin', 'grafana'], databaseNodes: ['m1mac'] },
    ...{ step: 'within 1.14', talosctl: '1.14.9', hasDocuments: true, hasGate: true, output: 'screen' },
    ...{ user: 'aborts', seed: 18200123, isSmall: true },
    faults: [{ ...refusal, course: 'comes and goes', seconds: 24 }],
  });
  const [first] = record.events.flatMap(({ event }) => (event.type === 'diagnosed' ? event.diagnosis : []));
  expect(first?.cause?.kind).toBe('other-secrets');
});

it('recommends no downgrade, whose plan would be blocked, if etcd has lost its quorum', async () => {
  const { transcript } = await play({
    ...{ step: 'from 1.13', talosctl: '1.13.9', applications: [] },
    faults: [{ ...lasting('loses its quorum', '', [3, 'reboot', 0]), node: null }],
  });
  expect(transcript).toMatch(
    /Stopped: etcd has no quorum.*what to do: etcd has not started on .* image can be pulled/s,
  );
  expect(transcript).not.toContain('Recommended.');
});

it('stops a database with one instance if the user overrides the wait that it has caused', async () => {
  const { record, report } = await play({
    ...{ hasStorage: true, leftOut: ['m1mac'], talosctl: '1.13.9', output: 'screen' },
    faults: [lasting('gets a database with one instance', 'ryzen', [1, 'installation', 0])],
    whims: [{ does: 'override', time: [1, 'checks', 240] }],
  });
  expect(record.moments.flatMap(({ page }) => page.lines).join('\n')).toContain('home/wiki-1 is stopped gracefully');
  expect(report).toMatch(/^# .*, complete$/m);
});

it('starts no upgrade on a control plane that has lost its etcd member during its question', async () => {
  const { transcript, report } = await play({
    faults: [lasting('loses its etcd member', 'intel', [0, 'question', 1])],
  });
  expect(transcript).toContain('Stopped: intel is no longer an etcd member.');
  expect(report).toContain('intel changed after the check: no longer an etcd member');
});

it('advises waiting for a reverted node that is ready without its static pods, and then names them', async () => {
  const { transcript } = await play({
    task: 'Kubernetes upgrade',
    faults: [lasting('loses its static pods', 'intel', [0, 'last check', 0.25])],
  });
  expect(transcript).toMatch(/Give intel a few minutes to start.*Stopped: a static pod is not ready on intel/s);
});

it("recommends no reboot whose drain the last replica's budget would refuse, although its wait was overridden", async () => {
  const { transcript, choices } = await play({
    ...{ hasStorage: true, leftOut: ['ryzen'], talosctl: '1.13.3' },
    faults: [lasting('has the last good replica', 'm1mac', [1, 'reboot', 0])],
    whims: [{ does: 'override', time: [1, 'checks', 240] }],
    output: 'screen',
  });
  expect(transcript).toContain('m1mac has installed v1.13.3, but has not rebooted');
  expect(choices).not.toContain('reboot');
});
