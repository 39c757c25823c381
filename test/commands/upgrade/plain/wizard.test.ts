import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createStore } from 'zustand/vanilla';
import { runPlainWizard } from '../../../../source/commands/upgrade/plain/wizard.ts';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import type { NodeRecord } from '../../../../source/domain/cluster/nodes/node.ts';
import type { Check, UpgradeChoices } from '../../../../source/domain/preflight/plan.ts';
import type { RunView } from '../../../../source/state/run/run-view.ts';
import { working } from '../../../domain/run/run-lab.ts';
import { clusterOf, homelabNodes } from '../../../helpers/cluster.ts';
import { failingContact } from '../../../helpers/nodes.ts';
import { makeInput } from '../../../helpers/plans.ts';
import { check, checksWith, fakeUpgrade, finding, choices as given, planFor } from '../../../helpers/upgrade.ts';
import { aMoment, fakeRun, ours, plainTerminal } from './plain-lab.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

interface Options {
  readonly view?: RunView;
  readonly choices?: UpgradeChoices;
  readonly nodes?: readonly NodeRecord[];
  readonly commandLine?: () => Promise<UpgradeChoices>;
  /** What keeps a run from beginning. */
  readonly refusal?: string;
  readonly isNamed?: boolean;
}

function start(options: Options = {}) {
  const { view = { kind: 'none' }, choices = given, nodes = homelabNodes, refusal } = options;
  const terminal = plainTerminal();
  const run = fakeRun(view);
  const cluster = createStore(() => clusterOf(nodes));
  let checks: readonly Check[] = checksWith();
  const chosen: UpgradeChoices[] = [];
  const planned = fakeUpgrade((one) => {
    chosen.push(one);
    const open = checks.map((other) =>
      one.overrides.some((override) => override.check === other.id) ? check(other.id) : other,
    );
    return planFor(nodes, one, open);
  }, choices);
  planned.survey.setState(makeInput().survey);
  const begin = (one: UpgradeChoices) => (refusal === undefined ? run.begin(one) : refusal);
  const commandLine = options.commandLine ?? (async () => choices);
  const refresh = vi.fn();
  const ended = vi.fn();
  const failed = vi.fn();
  void runPlainWizard({
    isNamed: options.isNamed ?? false,
    dialogue: terminal.dialogue,
    upgrade: { ...planned, commandLine, run: { ...run, begin } },
    cluster,
    refresh,
    now: Date.now,
  }).then(ended, failed);
  const find = (next: readonly Check[]): void => {
    checks = next;
    planned.survey.setState((survey) => ({ ...survey }));
  };
  const last = () => chosen.at(-1);
  const list = (known: readonly NodeRecord[]) => cluster.setState(clusterOf(known));
  const answer = () => list(homelabNodes);
  return { list, answer, ...terminal, run, planned, refresh, ended, failed, find, last };
}

const nodesPrompt = 'Type "continue", "exclude", "reorder", "canary" or "quit".';
const preflightPrompt = 'Type "continue", "refresh", "override", "quit" or "back".';

describe('the upgrade wizard in plain mode', () => {
  it('guides the user from connecting to starting the run', async () => {
    const { type, lines, news, run, planned } = start();
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(run.asked).toEqual(['open']);
    expect(planned.asked).toEqual(['start']);
    expect(lines().slice(0, 2)).toEqual(['connecting to homelab', 'ryzen: v1.13.1']);
    expect(lines()).toContain('node 1 of 3: ryzen 192.168.1.101, control plane, v1.13.1 to v1.13.9');
    expect(lines().at(-1)).toBe(nodesPrompt);
    await type('continue');
    expect(lines()).toContain('check all nodes answer: passed: nothing blocks it');
    expect(lines().at(-1)).toBe(preflightPrompt);
    news();
    await type('continue');
    const commands = news();
    expect(commands).toContain('1 of 3: ryzen:');
    expect(commands).toContain('while ryzen is down: etcd 2/3, can lose 0; 2 of 3 control planes');
    expect(commands.some((line) => line.startsWith('talosctl -e 192.168.1.101 -n 192.168.1.102 upgrade '))).toBe(true);
    expect(run.asked).toEqual(['open']);
    await type('start');
    expect(run.asked).toEqual(['open', 'begin']);
    expect(lines().at(-1)).toBe('Type "pause" or "end the run".');
    for (const line of lines()) expect(line).toMatch(/^[\x20-\x7e]*$/);
  });

  it('asks for the target version if none is given, and validates it', async () => {
    const { type, lines, last } = start({ choices: { ...given, target: { version: null, image: null } } });
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(lines()).toContain('v1.13.9: latest patch of 1.13, 1 step');
    await type('nonsense');
    expect(lines().some((line) => line.includes('type a version'))).toBe(true);
    await type('1.13.3');
    expect(lines().at(-1)).toBe(nodesPrompt);
    expect(last()?.target).toEqual({ version: 'v1.13.3', image: null });
  });

  it('lets the user exclude, re-include and reorder nodes', async () => {
    const { type, lines, last } = start();
    await type('exclude');
    expect(lines().at(-1)).toBe('Type "ryzen", "intel", "m1mac" or "back".');
    await type('intel');
    expect(last()?.leftOut).toEqual(['192.168.1.102']);
    expect(lines()).toContain('not upgraded: intel 192.168.1.102, control plane, v1.13.1: excluded');
    await type('include');
    await type('intel');
    expect(last()?.leftOut).toEqual([]);
    await type('canary');
    await type('m1mac');
    expect(last()?.canary).toBe('192.168.1.103');
    await type('reorder');
    await type('workers first');
    expect(last()).toMatchObject({ order: 'workers-first', sequence: [] });
    await type('reorder');
    await type('move');
    await type('ryzen');
    await type('after intel');
    const { sequence, canary } = last() ?? given;
    expect(canary).toBeNull();
    expect(sequence).toHaveLength(3);
    expect(lines().at(-1)).toBe(nodesPrompt);
  });

  it('accepts a word instead of a number for every choice', async () => {
    const { type, last, run } = start({ choices: { ...given, target: { version: null, image: null } } });
    for (const word of ['v1.13.9', 'exclude', 'intel', 'exclude', 'ryzen', 'include', 'intel']) await type(word);
    for (const word of ['reorder', 'move', 'intel', 'after m1mac', 'canary', 'back', 'none']) await type(word);
    expect(last()).toMatchObject({
      leftOut: ['192.168.1.101'],
      sequence: ['192.168.1.103', '192.168.1.102'],
    });
    for (const word of ['continue', 'back', 'continue', 'continue', 'start']) await type(word);
    expect(run.asked).toEqual(['open', 'begin']);
  });

  it('prints each check as it finishes, and prompts when all are done', async () => {
    const { type, lines, news, find } = start();
    find(checksWith(check('quorum', [], 'etcd')));
    await type('continue');
    expect(lines().at(-1)).not.toBe(preflightPrompt);
    const heading = 'check quorum stays';
    expect(lines().join('\n')).not.toContain(heading);
    news();
    await type('');
    expect(news()).toEqual(['still loading: quorum stays']);
    await type('continue');
    expect(news()).toEqual(['Dropped "continue": there was no question.']);
    find(checksWith());
    await vi.advanceTimersByTimeAsync(aMoment);
    const known = news();
    expect(known[0]).toBe(`${heading}: passed: nothing blocks it`);
    expect(known.at(-1)).toBe(preflightPrompt);
  });

  it('waits for a flap after "continue", and gives up if it lasts', async () => {
    const { type, news, find, answer } = start();
    find(checksWith(check('stages', [finding('blocked', 'a pod is not ready', { isSettling: true })])));
    await type('continue');
    await type('continue');
    expect(news().at(-1)).toBe('waiting to settle: a pod is not ready');
    await vi.advanceTimersByTimeAsync(91_000);
    expect(news().at(-1)).toBe(preflightPrompt);
    await type('continue');
    find(checksWith());
    answer();
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(news()).toContain('1 of 3: ryzen:');
  });

  it('does not continue past a blocker, and can rerun the checks', async () => {
    const { type, lines, news, find, planned, refresh, run } = start();
    const problem = finding('blocked', 'etcd has lost its quorum', { remedy: 'mend it first' });
    find(checksWith(check('quorum', [problem])));
    await type('continue');
    expect(lines()).toContain('blocked: etcd has lost its quorum');
    expect(lines()).toContain('what to do: mend it first');
    news();
    await type('continue');
    expect(news()).toContain('cannot continue: blocked by: quorum stays');
    await type('override');
    expect(news()).toContain('none of the findings can be overridden');
    await type('refresh');
    expect(planned.asked).toContain('refresh');
    expect(refresh).toHaveBeenCalledOnce();
    news();
    find(checksWith());
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(news()).toEqual(['check quorum stays: passed: nothing blocks it']);
    await type('continue');
    expect(news()).toContain('1 of 3: ryzen:');
    expect(run.asked).not.toContain('begin');
  });

  it("overrides a blocker only when the node's name is typed", async () => {
    const { type, lines, find, last } = start();
    const problem = finding('blocked', 'no schematic', {
      address: '192.168.1.103',
      canOverride: true,
      key: 'schematic',
    });
    find(checksWith(check('images', [problem])));
    await type('continue');
    await type('override');
    expect(lines().at(-1)).toBe('Type m1mac to override it, or "back".');
    await type('');
    await type('y');
    expect(last()?.overrides).toEqual([]);
    await type('m1mac');
    expect(last()?.overrides).toEqual([{ check: 'images', address: '192.168.1.103', key: 'schematic' }]);
    expect(lines().at(-1)).toBe(preflightPrompt);
  });

  it('says why the run did not start, and lets the user quit', async () => {
    const { type, lines, ended } = start({ refusal: 'another talos-tui is already changing this cluster' });
    for (const word of ['continue', 'continue', 'start']) await type(word);
    expect(lines()).toContain('the run was not started: another talos-tui is already changing this cluster');
    await type('quit');
    expect(ended).toHaveBeenCalledWith(1);
  });
});

describe('before planning', () => {
  it('resumes an unfinished run instead of planning a new one', async () => {
    const { lines, planned, run } = start({ view: ours(working().state()) });
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(planned.asked).toEqual([]);
    expect(run.asked).toEqual(['open']);
    expect(lines()).toContain('node 1 of 3: m1mac is being upgraded');
  });

  it.each([
    ['follows it if other nodes were named', true, 'that run is over; now the nodes that you named'],
    ['does not if none was named', false, null],
  ])('completes an unfinished run first; a new plan %s', async (_, isNamed, words) => {
    const { lines, run, ended } = start({ view: ours(working().state()), isNamed });
    await vi.advanceTimersByTimeAsync(aMoment);
    const { plan } = run.state();
    const others = plan.nodes.map((node) => ({ ...node, address: `10.9.9.${plan.nodes.indexOf(node)}` }));
    const nodes = run.state().nodes.map((node) => ({ ...node, state: 'done' as const }));
    const over = {
      ...run.state(),
      plan: { ...plan, nodes: others },
      nodes,
      phase: 'ended',
      outcome: 'complete',
    };
    const view = ours(over as ReturnType<typeof run.state>);
    run.set(view.kind === 'ours' ? { ...view, run: { ...view.run, report: '# Report' } } : view);
    await vi.advanceTimersByTimeAsync(aMoment);
    if (words === null) expect(ended).toHaveBeenCalledWith(0);
    else expect(lines()).toContain(words);
  });

  it('waits for the cluster to be identified, then shows its unfinished run', async () => {
    const { run, lines, type, news } = start({
      view: { kind: 'looking' },
      commandLine: () => new Promise(() => {}),
    });
    await type('');
    expect(lines()).toContain('still connecting to homelab');
    news();
    run.set(ours(working().state()));
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(news()).toContain('node 1 of 3: m1mac is being upgraded');
  });

  it('lists the nodes once, even if the search for an unfinished run is slow', async () => {
    const { run, lines } = start({ view: { kind: 'looking' } });
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(lines()).toContain('ryzen: v1.13.1');
    run.set({ kind: 'none' });
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(lines().at(-1)).toBe(nodesPrompt);
    expect(lines().filter((line) => line === 'ryzen: v1.13.1')).toHaveLength(1);
  });

  it('fails with a reason when no node responds', async () => {
    const [ryzen] = homelabNodes;
    const silent = { ...ryzen, contact: failingContact(2) };
    const nodes = [silent, silent, silent] as const;
    const { failed } = start({ view: { kind: 'looking' }, nodes });
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(failed.mock.calls[0]?.[0]).toMatchObject({ message: 'no node responds' });
  });

  it.each(['looking', 'none'] as const)('waits for nodes that have not responded yet (run: %s)', async (kind) => {
    const unasked = homelabNodes.map((node) => ({
      ...node,
      contact: { ...node.contact, state: 'unasked' as const },
      facts: { ...node.facts, version: loadingState },
    }));
    const { ended, failed, lines, answer } = start({ nodes: unasked, view: { kind } });
    await vi.advanceTimersByTimeAsync(120_000);
    expect(lines().join()).not.toContain('ryzen: ');
    expect(failed).not.toHaveBeenCalled();
    answer();
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(lines()).toContain('ryzen: v1.13.1');
    expect(failed).not.toHaveBeenCalled();
    expect(ended).not.toHaveBeenCalled();
  });

  it('also waits for a node that is discovered later', async () => {
    const [ryzen, intel, m1mac] = homelabNodes;
    const unasked = { ...intel, facts: { ...intel.facts, version: loadingState } };
    const listed = Promise.withResolvers<UpgradeChoices>();
    const { lines, list, answer } = start({ nodes: [ryzen], commandLine: () => listed.promise });
    await vi.advanceTimersByTimeAsync(aMoment);
    list([ryzen, unasked, m1mac]);
    listed.resolve(given);
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(lines().join()).not.toContain('ryzen: ');
    answer();
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(lines()).toContain('intel: v1.13.1');
  });

  it('fails when a named node does not exist', async () => {
    const commandLine = () => Promise.reject(new Error('no node "x"'));
    const { failed } = start({ commandLine });
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(failed.mock.calls[0]?.[0]).toMatchObject({ message: 'no node "x"' });
  });
});
