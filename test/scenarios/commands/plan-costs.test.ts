import { describe, expect, it } from 'vitest';
import { allCommands } from '../../../source/commands/all.ts';
import type { CostSummary } from '../../../source/views/cost-summary.ts';
import { answerPlainly } from '../../helpers/answer-plainly.ts';
import { openProgram, runProgram } from '../../helpers/program.ts';
import type { Terminal } from '../../helpers/pty.ts';
import { openSandbox } from '../../helpers/sandbox.ts';

/** The keys to press, and what the screen then shows. */
type KeyStep = readonly [keys: string, shown: string | RegExp];

type PlainAnswer = readonly [question: RegExp, answer: string];

interface Change {
  readonly command: string;
  readonly fault?: string;
  /** Leads from the live view to the same plan. */
  readonly steps: readonly KeyStep[];
  /** What the plain wizard asks before it shows the plan. */
  readonly answers?: readonly PlainAnswer[];
  readonly outages: Readonly<Record<string, string>>;
  readonly risks: readonly string[];
}

const jellyfin = 'jellyfin (needs its GPU)';
const postgres = 'postgres (local volume)';
const endpointRisk = 'ryzen is the cluster endpoint: kubectl fails while it is down';
const talosctlRisk =
  'talosctl 1.13.7 or newer is safer: an older one cannot wait for a check between installing and rebooting';
const minorRisk = 'Kubernetes cannot return to an older minor';

const select = (node: string): readonly KeyStep[] => [
  [`/${node}`, '1 shown'],
  ['\r', '(esc clears it)'],
];

const kubernetesTargets: readonly KeyStep[] = [
  [':upgrade-k8s', 'upgrade Kubernetes'],
  ['\r', /▸ +Kubernetes v1\.34/],
];

const wizardAnswers: readonly PlainAnswer[] = [
  [/Type "continue", "exclude"/, 'continue'],
  [/Type "continue", "refresh"/, 'continue'],
];

const changes: readonly Change[] = [
  {
    command: 'upgrade --to 1.13',
    steps: [
      ['u', /▸ +Talos v1\.13/],
      ['\r', 'Ready to upgrade'],
    ],
    answers: wizardAnswers,
    outages: { intel: jellyfin, ryzen: postgres },
    risks: [endpointRisk, talosctlRisk],
  },
  {
    command: 'extensions add iscsi-tools -n ryzen',
    steps: [
      ...select('ryzen'),
      [' I', /1 marked node[\s\S]*amd-ucode/],
      ['aiscsi', '▸ iscsi-tools'],
      ['\r', 'marked: add iscsi-tools'],
      ['\r', 'Type y to send'],
      ['y', 'plan the run: y'],
      ['\r', 'Ready to install'],
    ],
    answers: [[/Type "send"/, 'send'], ...wizardAnswers],
    outages: { ryzen: postgres },
    risks: [endpointRisk, talosctlRisk],
  },
  {
    command: 'upgrade-k8s --to 1.35',
    steps: [...kubernetesTargets, ['j', /▸ +Kubernetes v1\.35/], ['\r', 'Ready to upgrade Kubernetes to v1.35']],
    outages: {},
    risks: [minorRisk],
  },
  {
    command: 'upgrade-k8s',
    steps: [...kubernetesTargets, ['\r', 'Ready to upgrade Kubernetes']],
    outages: {},
    risks: [],
  },
  {
    command: 'apply intel',
    steps: [...select('intel'), ['A', 'Ready to apply']],
    outages: { intel: jellyfin },
    risks: ['intel: machine.kubelet.image stays at v1.34.1: v1.33.5 in your files would downgrade Kubernetes'],
  },
  { command: 'apply m1mac', steps: [...select('m1mac'), ['A', 'Ready to apply']], outages: {}, risks: [] },
  {
    command: 'reboot ryzen',
    steps: [...select('ryzen'), ['R', 'Ready to reboot']],
    outages: { ryzen: postgres },
    risks: [endpointRisk],
  },
  {
    command: 'drain intel',
    steps: [...select('intel'), ['O', 'Drain intel?']],
    outages: { intel: jellyfin },
    risks: [],
  },
  { command: 'cordon intel', steps: [...select('intel'), ['o', 'Esc: not now']], outages: {}, risks: [] },
  {
    command: 'uncordon intel',
    fault: 'cordoned:intel',
    steps: [...select('intel'), ['U', 'Esc: not now']],
    outages: {},
    risks: [],
  },
  {
    command: 'restart intel kubelet',
    steps: [...select('intel'), ['\t', '▸ kubelet'], ['R', 'Esc: not now']],
    outages: {},
    risks: [],
  },
  {
    command: 'fix defrag intel',
    steps: [
      ['e', 'IN USE'],
      ['j', '▸ intel'],
      ['f', 'Esc: not now'],
    ],
    outages: {},
    risks: ['The member is unavailable for seconds, or for minutes if its database is large.'],
  },
  {
    command: 'replace m1mac',
    fault: 'node-down:m1mac',
    steps: [['r', 'm1mac is not responding'], ...select('m1mac'), ['P', /Type m1mac to remove/]],
    outages: {},
    risks: [
      'it is unknown how long m1mac has been down; it may be rebooting, and could not rejoin etcd afterwards',
      'etcd cannot lose another member after that',
    ],
  },
];

/** `convert` changes only files, and `etcd restore` has no plan: it chooses each step after the last one. */
const commandsWithoutPlan = ['convert', 'etcd'];

it('compares every command that has a dry run', () => {
  const names = allCommands.filter(({ options }) => 'dry-run' in options).map(({ name }) => name);
  const compared = changes.map(({ command }) => command.split(' ')[0]);
  expect(new Set([...compared, ...commandsWithoutPlan])).toEqual(new Set(names));
});

const open = (args: readonly string[]): Terminal => openProgram(openSandbox(), args, { columns: 200, rows: 60 });

describe.each(changes)('the costs of $command', ({ command, fault, steps, answers = [], outages, risks }) => {
  const cluster = fault ? ['--demo', '--fault', fault] : ['--demo'];
  const args = [...command.split(' '), ...cluster];
  const costs = [...Object.values(outages), ...risks];

  function expectCosts(text: string, shown = costs): void {
    for (const cost of shown) expect(text).toContain(cost);
    for (const other of [jellyfin, postgres, endpointRisk, minorRisk]) {
      if (!costs.includes(other)) expect(text).not.toContain(other);
    }
    if (risks.length === 0) expect(text).not.toMatch(/^\W*risk\b/m);
  }

  it('are on the screen', async () => {
    const terminal = open(cluster);
    await terminal.waitFor(/apps \d+\/\d+ +etcd \d/);
    for (const [keys, shown] of steps) {
      terminal.write(keys);
      await terminal.waitFor(shown);
    }
    // The screen leaves the advice about talosctl to its checks.
    expectCosts(
      terminal.screen().join('\n'),
      costs.filter((cost) => cost !== talosctlRisk),
    );
  });

  it('are in sight at the prompt', async () => {
    const terminal = open(answers.length > 0 ? [...args, '--plain'] : args);
    for (const [index, [question, answer]] of answers.entries()) {
      await answerPlainly(terminal, question, answer, answers[index + 1]?.[0] ?? /Type "start"/);
    }
    await terminal.waitFor(/Type ("start"|\w+ to)/);
    expectCosts(terminal.text().trimEnd().split('\n').slice(-15).join('\n'));
  });

  it('are in the dry run', async () => {
    const { stdout, exitCode } = await runProgram(openSandbox(), [...args, '--dry-run']);
    expect(exitCode).toBe(0);
    expectCosts(stdout);
  });

  it('are in the JSON', async () => {
    const { stdout } = await runProgram(openSandbox(), [...args, '--dry-run', '--json']);
    const summary: CostSummary = JSON.parse(stdout).costs;
    const printed = summary.outages.map(({ name, apps }) => [
      name,
      apps?.map((app) => `${app.name} (${app.reason})`).join(),
    ]);
    expect(printed).toEqual(Object.entries(outages));
    expect(summary.risks).toEqual(risks);
  });
});

it('names the outages of a Kubernetes upgrade that drains the nodes', async () => {
  const { stdout } = await runProgram(openSandbox(), ['upgrade-k8s', '--demo', '--to', '1.35', '--drain', '--dry-run']);
  expect(stdout).toContain(`down with intel: ${jellyfin}`);
});
