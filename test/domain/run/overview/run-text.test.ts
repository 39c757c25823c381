import { describe, expect, it } from 'vitest';
import { describeLastSeen, describeTypicalDuration, formatDuration } from '../../../../source/domain/base/duration.ts';
import {
  describeDrainDelay,
  describeStoppingTalosctl,
  filterSlowEvictions,
} from '../../../../source/domain/run/choices/choice-text.ts';
import {
  describeRunChoice,
  listAvailableChoices,
  needsTypedConfirmation,
} from '../../../../source/domain/run/choices/choices.ts';
import { formatRunHeading } from '../../../../source/domain/run/kinds.ts';
import type { ReportedProgress } from '../../../../source/domain/run/machine/progress.ts';
import { describeCondition } from '../../../../source/domain/run/overview/condition-text.ts';
import {
  describeRunPhase,
  describeVerification,
  describeVerifiedFacts,
  getRunConfirmationText,
} from '../../../../source/domain/run/overview/run-text.ts';
import { buildRunHistory } from '../../../../source/domain/run/report/report-history.ts';
import type {
  NodeCondition,
  RunNodeState,
  RunPhase,
  RunState,
  RunUserChoice,
} from '../../../../source/domain/run/types.ts';
import { createUpgradeProgressParser } from '../../../../source/talosctl/parse/upgrade-progress.ts';
import { readRecordings } from '../../../helpers/recordings.ts';
import { buildPage, getFirstStep } from '../overview-lab.ts';
import { type Recorder, record, upgradeNext } from '../recorder.ts';
import { before, exit, nodesOfLab, runNode, runPlan, unchanged, upgraded } from '../run-lab.ts';

const conditions: Readonly<Record<NodeCondition, true>> = {
  untouched: true,
  'installed, not rebooted': true,
  'perhaps installed': true,
  'left cordoned': true,
  'on its way': true,
  'does not answer': true,
  'rolled back': true,
  'not as planned': true,
  'not well': true,
  upgraded: true,
  rebooted: true,
  'shut down': true,
  reset: true,
  'on trial': true,
  'on trial, without an end': true,
  reverted: true,
  staged: true,
  configured: true,
};
const phases: Readonly<Record<RunPhase, true>> = {
  preparing: true,
  checking: true,
  confirming: true,
  working: true,
  between: true,
  paused: true,
  failed: true,
  ended: true,
};
const choices: Readonly<Record<RunUserChoice, true>> = {
  'take over': true,
  'move back': true,
  'skip watch': true,
  'skip jobs': true,
  'go back': true,
  'all workers': true,
  accept: true,
  'accept all': true,
  retry: true,
  watch: true,
  'stop waiting': true,
  reboot: true,
  uncordon: true,
  rollback: true,
  'end talosctl': true,
  keep: true,
  revert: true,
  override: true,
  skip: true,
  abort: true,
};
const keysOf = <Name extends string>(record: Readonly<Record<Name, true>>) => Object.keys(record) as Name[];
const states: readonly RunNodeState['state'][] = ['waiting', 'working', 'done', 'failed', 'skipped'];

/** The first node of the lab at work. */
function atWork(): Recorder {
  const run = record(runPlan());
  run.prepare(null);
  run.check();
  run.confirm();
  run.started();
  return run;
}

const bad = /undefined|null|NaN|\[object/;
const m1mac = runNode('m1mac', '10.0.0.3');

describe.each(keysOf(conditions))('the condition "%s"', (condition) => {
  it.each(['upgrade', 'reboot', 'rollback'] as const)('has a heading after the action %s', (action) => {
    const { heading, explanation } = describeCondition(condition, m1mac, { action });
    expect(heading).toMatch(/\.$/);
    expect(`${heading} ${explanation}`).not.toMatch(bad);
  });

  it.each(keysOf(phases))('has no empty or malformed text in the phase %s', (phase) => {
    const base = atWork().state();
    const texts = states.flatMap((state) => {
      const own: RunNodeState = { ...base.nodes[0], state, condition } as RunNodeState;
      const at: RunState = { ...base, phase, nodes: [own, ...base.nodes.slice(1)] };
      const said = listAvailableChoices(at).flatMap((choice) => describeRunChoice(choice, at) ?? []);
      return [describeRunPhase(at), ...buildPage(at).nodes.map(({ status }) => status), ...said];
    });
    expect(texts.filter((text) => text.trim() === '' || bad.test(text))).toEqual([]);
  });
});

describe('describeCondition', () => {
  it('explains that the old version booted again', () => {
    expect(describeCondition('rolled back', m1mac)).toEqual({
      heading: 'Rolled back to v1.13.1: the new system did not boot.',
      explanation: expect.stringMatching(/^It is unknown which version /),
    });
  });

  it('says that pods may have moved only if the run drained a node that was not upgraded', () => {
    expect(describeCondition('untouched', m1mac).explanation).toBe('It has not rebooted.');
    expect(describeCondition('untouched', m1mac, { isDrainedFirst: true }).explanation).toBe(
      'It has not rebooted, but its drain may have moved pods to other nodes.',
    );
  });

  it('blames the installer if the new system was never installed', () => {
    expect(describeCondition('rolled back', m1mac, { installed: 'no' }).heading).toBe(
      'Installer failed: nothing new was installed, and Talos booted v1.13.1 again.',
    );
  });

  it('does not call a chosen rollback a failure', () => {
    const { heading, explanation } = describeCondition('rolled back', m1mac, {
      action: 'rollback',
      direction: { from: 'v1.13.3', to: 'v1.13.1' },
    });
    expect(heading).toBe('Rolled back to v1.13.1, as chosen.');
    expect(explanation).toBe('');
  });
});

describe('the text for run choices and phases', () => {
  it.each(keysOf(choices).filter(needsTypedConfirmation))('explains "%s" before its word is typed', (choice) => {
    const does = describeRunChoice(choice, atWork().state());
    expect(does).toMatch(/^[A-Z].*\.$/);
    expect(does).not.toMatch(bad);
  });

  it('says what an abort leaves behind', () => {
    expect(describeRunChoice('abort', atWork().state())).toBe(
      'You cannot resume it later. So far, 0 of 3 nodes run v1.13.3. talosctl upgrade of m1mac is running and continues on its own.',
    );
  });

  it('counts a node that runs the new version, also if it is left cordoned', () => {
    const run = atWork();
    run.end(exit(1), 'yes');
    run.see({ ...upgraded, cordoned: true });
    expect(describeRunChoice('abort', run.state())).toContain(' 1 of 3 nodes run v1.13.3. ');
  });

  it('says what a skip leaves behind, and does not call a run with skipped nodes complete', () => {
    const run = atWork();
    run.end(exit(1), 'yes');
    run.see({ ...unchanged, cordoned: true });
    expect(describeRunChoice('skip', run.state())).toMatch(
      /^Leaves m1mac as it is \(installed, not rebooted\): m1mac boots .*; m1mac stays cordoned: kubectl uncordon m1mac; you are asked about intel/,
    );
    for (const _ of nodesOfLab) {
      run.choose('skip');
      if (run.state().phase !== 'ended') run.check();
    }
    expect(run.state().outcome).toBe('complete');
    expect(describeRunPhase(run.state())).toBe('ended: 0 of 3 nodes upgraded, 3 skipped');
  });

  it('says that talosctl has ended, and not that the node is being upgraded', () => {
    const run = atWork();
    expect(describeRunPhase(run.state())).toBe('m1mac is being upgraded');
    run.end(exit(143), 'not known');
    expect(describeRunPhase(run.state())).toBe('talosctl exited with code 143: checking m1mac');
  });

  it('names the blocking node instead of reporting the blocked one as failed', () => {
    const plan = runPlan();
    const run = record(plan);
    run.prepare(null);
    const { ticket } = run.state();
    const blocked = ['intel is not responding'];
    run.send({ type: 'checked', blocked, found: null, address: m1mac.address, ticket });
    expect(buildPage(run.state()).facts[0]?.items).toEqual(['intel is not responding']);
    expect(buildRunHistory(plan, run.entries()).interruptions).toEqual([
      expect.objectContaining({ words: 'm1mac was not started: intel is not responding' }),
    ]);
  });

  it('says that the node is still up if talosctl never ran', () => {
    const run = record(runPlan());
    run.prepare(null);
    run.check();
    run.confirm();
    const ticket = run.state().step?.ticket ?? -1;
    run.send({ type: 'not started', address: m1mac.address, ticket, reason: 'disk full' });
    expect(buildPage(run.state()).answer.text).toBe('Stopped before m1mac goes down.');
  });

  it('names the next node after a skip, or says that this is the last one', () => {
    const run = record(runPlan());
    run.prepare(null);
    run.check();
    expect(describeRunChoice('skip', run.state())).toBe('Leaves m1mac as it is; you are asked about intel next.');
    expect(describeRunChoice('skip', { ...run.state(), phase: 'paused' })).toContain('the run stays paused');
    expect(describeRunChoice('skip', { ...run.state(), at: 2 })).toContain('the last node');
  });
});

describe('describeStoppingTalosctl', () => {
  /** What the recording tells up to the line with these words. */
  function reported(scenario: string, until: string, version = 'v1.13.3'): ReportedProgress {
    const generation = version === 'v1.13.3' ? 'client-driven' : 'legacy';
    const following = createUpgradeProgressParser({ action: 'upgrade', generation, isDrained: true }, 0);
    const recording = readRecordings(version, scenario).find(
      ({ argv, stderr }) => argv[0] === 'upgrade' && stderr.includes(until),
    );
    if (!recording) throw new Error(`${until} is not in ${scenario}`);
    following.push('stderr', recording.stderr.slice(0, recording.stderr.indexOf(until)), 1);
    return following.progress();
  }

  it.each([
    ['pulled image', 'Nothing is installed.'],
    ['cordoning', 'has not rebooted; its next boot starts it.'],
    ['node drained', 'It stays cordoned, without its evicted pods.'],
    ['phase: cleanup action: START', 'continues on its own; it stays cordoned'],
  ])('explains the effect of stopping before "%s"', (until, words) => {
    expect(describeStoppingTalosctl(atWork().state(), reported('upgrade-ok', until))).toContain(words);
  });

  it('returns well-formed text during the installation', () => {
    const words = describeStoppingTalosctl(atWork().state(), reported('upgrade-install-fails', 'upgrade failed'));
    expect(words).not.toMatch(bad);
  });

  it('says that an older Talos continues the upgrade on its own', () => {
    const words = describeStoppingTalosctl(atWork().state(), reported('upgrade-ok', 'post check passed', 'v1.9.5'));
    expect(words).toBe('talosctl only watches: m1mac continues the upgrade on its own.');
  });

  it('says when the progress is unknown or no talosctl is running', () => {
    expect(describeStoppingTalosctl(atWork().state())).toContain('Its progress is unknown');
    expect(describeStoppingTalosctl(record(runPlan()).state())).toBe('No talosctl is running.');
  });

  it('says that only talosctl hangs if the node is already done', () => {
    const run = atWork();
    run.see(upgraded);
    expect(describeStoppingTalosctl(run.state())).toBe('m1mac is already done; only talosctl hangs.');
  });
});

describe('the confirmation', () => {
  it('asks for the name of a control plane, and y for a worker', () => {
    const run = record(runPlan({ nodes: [m1mac, runNode('pi', '10.0.0.4', 'worker')] }));
    expect(getRunConfirmationText(run.state())).toBeNull();
    run.prepare(null);
    run.check();
    expect(getRunConfirmationText(run.state())).toMatchObject({ word: 'm1mac', prompt: 'Type m1mac to upgrade it' });
    expect(describeRunPhase(run.state())).toBe('m1mac: waiting for confirmation');
    run.confirm();
    run.started();
    run.end(exit(0), 'yes');
    run.see(upgraded);
    run.check();
    expect(getRunConfirmationText(run.state())).toMatchObject({ word: 'y', prompt: 'Type y to upgrade it' });
  });

  it('says which action is confirmed', () => {
    const run = atWork();
    run.end(exit(1), 'yes');
    run.see(unchanged);
    run.choose('reboot');
    run.check();
    expect(getRunConfirmationText(run.state())?.prompt).toBe('Type m1mac to reboot it into v1.13.3');
  });
});

describe('the verification of a node', () => {
  it('lists what was verified', () => {
    const run = record(runPlan());
    run.prepare(null);
    upgradeNext(run, upgraded);
    expect(describeVerification(getFirstStep(run.state()))).toBe(
      'verified: version, boot id, schematic, extensions, services, etcd in sync, Ready',
    );
  });

  it('omits facts that the node did not report', () => {
    const seen = { ...upgraded, bootId: null, member: null, kubernetesReady: null };
    expect(describeVerifiedFacts({ ...m1mac, schematic: null, extensions: [] }, seen, before)).toBe(
      'verified: version, new boot, services',
    );
    expect(describeVerifiedFacts(m1mac, null)).toBe('verified');
  });
});

describe('describeDrainDelay', () => {
  const eviction = { namespace: 'default', name: 'web-0', since: 0, reason: null };

  it("lists pod, disruption budget, wait time and the user's options", () => {
    const { pods, options } = describeDrainDelay(
      [{ ...eviction, name: 'db-0', since: 60_000 }, eviction],
      [{ node: 'm1mac', pod: 'default/web-0', budget: 'default/web' }],
      125_000,
    );
    expect(pods).toEqual([
      'default/web-0 has been waiting for 2 min: disruption budget default/web allows no eviction',
      'default/db-0 has been waiting for 1 min',
    ]);
    expect(options).toHaveLength(3);
  });

  it('says that waiting does not help a pod with two budgets', () => {
    const blocked = {
      node: 'm1mac',
      pod: 'default/web-0',
      budget: 'default/a and default/b',
      isIrreversible: true,
    };
    expect(describeDrainDelay([eviction], [blocked], 125_000).options[0]).toBe(
      'Waiting does not help: delete all but one of these budgets: Kubernetes never evicts a pod with several.',
    );
  });

  it('says why an eviction failed, and nothing when no pods are left', () => {
    expect(describeDrainDelay([{ ...eviction, reason: 'not found' }], [], 1).pods).toEqual([
      'default/web-0 was not evicted: not found',
    ]);
    expect(describeDrainDelay([], [], 1)).toEqual({ pods: [], options: [] });
  });
});

describe('an eviction', () => {
  const eviction = { namespace: 'default', name: 'web-0', since: 0, reason: null };

  it('is reported as slow after 30 seconds, or immediately if it failed', () => {
    expect(filterSlowEvictions([eviction], 29_999)).toEqual([]);
    expect(filterSlowEvictions([eviction], 30_000)).toEqual([eviction]);
    const refused = { ...eviction, reason: 'not found' };
    expect(filterSlowEvictions([refused, eviction], 1)).toEqual([refused]);
  });
});

describe('time formatting', () => {
  it.each([
    [400, '0 s'],
    [41_000, '41 s'],
    [59_700, '1 min'],
    [161_000, '2 min 41 s'],
    [3_720_000, '1 h 2 min'],
    [-5, '0 s'],
  ])('formats %i ms as "%s"', (ms, text) => {
    expect(formatDuration(ms)).toBe(text);
  });

  it.each([
    [[], 'usually 1 to 5 min'],
    [[161_000], 'the last node took 2 min 41 s'],
    [[161_000, 100_000, 190_000], 'earlier nodes took 1 min 40 s to 3 min 10 s'],
    [[60_000, 60_000], 'earlier nodes took 1 min each'],
  ])('describes the typical duration from the times of earlier nodes: %j', (durations, text) => {
    expect(describeTypicalDuration(durations)).toBe(text);
  });

  it('estimates 1 to 3 minutes for a new Kubernetes image', () => {
    expect(describeTypicalDuration([], 'image')).toBe('usually 1 to 3 min');
  });

  it.each([
    [null, 'not seen yet'],
    [100_000, 'last seen <10 s ago'],
    [71_000, 'last seen 20 s ago'],
    [0, 'last seen 1 min ago'],
  ])('describes a node last seen at %s', (at, text) => {
    expect(describeLastSeen(at, 100_000, true)).toBe(`${text} · usually back after 1–5 min`);
    expect(describeLastSeen(at, 100_000, false)).toBe(text);
  });
});

it('the heading of a non-upgrade run has the node name, or the node count', () => {
  const task = { kind: 'shutdown', force: false, overrides: [] } as const;
  const plan = runPlan({ task, step: null });
  expect(formatRunHeading({ ...plan, nodes: plan.nodes.slice(0, 1) })).toBe(
    `Shutdown of ${plan.nodes[0]?.name} in homelab`,
  );
  expect(formatRunHeading({ ...plan, nodes: plan.nodes.slice(0, 2) })).toBe('Shutdown of 2 nodes in homelab');
});

it('the heading says "Downgrade" if the target version is older', () => {
  const plan = runPlan();
  const back = plan.step && { ...plan.step, from: 'v1.13.9', to: 'v1.13.3' };
  expect(formatRunHeading({ ...plan, step: back })).toBe('Downgrade homelab v1.13.9 → v1.13.3');
  expect(formatRunHeading(plan)).toMatch(/^Upgrade homelab /);
});
