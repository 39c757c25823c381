import { describe, expect, it } from 'vitest';
import { findUpgradeWay, listRunHistory } from '../../../../source/domain/run/page/history.ts';
import type { PageNode, PageStep } from '../../../../source/domain/run/page/types.ts';
import { buildPage } from '../overview-lab.ts';
import { runPlan, working } from '../run-lab.ts';

describe('the history of a run', () => {
  const state = { ...working().state(), snapshot: null };
  const page = buildPage(state);
  const toNode = (name: string, at: number, patch: Partial<PageNode> = {}): PageNode => {
    const [first = expect.unreachable()] = page.nodes;
    return { ...first, node: { ...first.node, name }, at, isCurrent: false, ...patch };
  };
  const toStep = (patch: Partial<PageStep>): PageStep => ({ ...(page.steps[0] ?? expect.unreachable()), ...patch });

  it('has the single steps only of the node in progress, and nothing of one that waits', () => {
    const nodes = [
      toNode('intel', 1, { isCurrent: true }),
      toNode('m1mac', 0, { mark: 'done', status: 'upgraded', tookMs: 40_000 }),
      toNode('ryzen', 2, { mark: 'waiting' }),
    ];
    const steps = [
      toStep({ name: 'install', state: 'done', endedAt: 60_000 }),
      toStep({ name: 'reboot', state: 'running', endedAt: null }),
    ];
    const turns = [
      { startedAt: 2000, endedAt: 42_000 },
      { startedAt: 50_000, endedAt: null },
    ];
    expect(listRunHistory({ state, turns, startedAt: 1000 }, { nodes, steps })).toEqual([
      { at: 1000, subject: '', text: 'started' },
      { at: 2000, subject: 'm1mac', text: 'confirmed' },
      { at: 42_000, subject: 'm1mac', text: 'upgraded and verified in 40 s' },
      { at: 50_000, subject: 'intel', text: 'confirmed' },
      { at: 60_000, subject: 'intel', text: 'installed' },
    ]);
  });

  it('does not call a skipped node verified', () => {
    const nodes = [toNode('intel', 0, { mark: 'skipped', status: 'skipped', tookMs: 1000 })];
    const turns = [{ startedAt: null, endedAt: 2000 }];
    const history = listRunHistory({ state, turns, startedAt: 1000 }, { nodes, steps: [] });
    expect(history.map(({ text }) => text)).toEqual(['started', 'skipped']);
  });
});

describe('the way of an upgrade', () => {
  const findWay = (from: string, to: string, version: string | null, kubernetes?: string) => {
    const plan = runPlan();
    return findUpgradeWay({
      ...plan,
      step: plan.step && { ...plan.step, from, to },
      choices: { ...plan.choices, target: { version, image: null, ...(kubernetes && { kubernetes }) } },
    });
  };

  it('names each minor, and Kubernetes last', () => {
    expect(findWay('v1.13.2', 'v1.13.9', 'v1.15.0', '1.35')).toEqual({
      from: 'v1.13.2',
      current: 'v1.13.9',
      later: ['v1.14', 'v1.15.0', 'Kubernetes 1.35'],
    });
  });

  it('names the further minors of a Kubernetes run', () => {
    const upgrade = { from: 'v1.34.3', to: 'v1.35.2', way: { to: 'v1.37.4', next: [] } };
    const task = { kind: 'apply', source: 'upgrade', trial: 0, kubernetes: true, overrides: [], upgrade } as const;
    expect(findUpgradeWay(runPlan({ step: null, task }))).toEqual({
      from: 'Kubernetes v1.34.3',
      current: 'v1.35.2',
      later: ['v1.36', 'v1.37.4'],
    });
  });

  it('is missing if this run reaches the goal, goes back, has no version, or is no upgrade', () => {
    expect(findWay('v1.13.2', 'v1.13.3', 'v1.13.3')).toBeNull();
    expect(findWay('v1.13.3', 'v1.13.2', 'v1.13.2')).toBeNull();
    expect(findWay('v1.13.2', 'v1.13.3', null)).toBeNull();
    expect(findUpgradeWay(runPlan({ step: null }))).toBeNull();
  });
});
