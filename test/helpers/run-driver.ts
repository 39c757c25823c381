import { expect } from 'vitest';
import { eventually } from './computer.ts';
import { isQuestionOpen } from './footer.ts';
import type { Exit, Expectation, Terminal, TerminalOptions } from './pty.ts';
import { openRunPractice, type RunPractice, type RunPracticeOptions } from './run-practice.ts';

/** The upgrade that every run of these tests does, unless they say otherwise. */
const upgrade = ['upgrade', '--to', 'v1.13.3'];

/** Whoever sits before the wizard: reads the screen, and types what is asked for. */
interface WizardDriver {
  readonly terminal: Terminal;
  /** Until it is on the screen. */
  readonly sees: (expectation: Expectation) => Promise<void>;
  /** Begins the run on the page of the commands, once the plan is ready. */
  readonly begin: () => Promise<void>;
  /** Presses R where the page offers it with this label, until the run is there: a plan that is being made again refuses. */
  readonly start: (label: string) => Promise<void>;
  /** Until the word for the node is asked for, and the question takes keys. */
  readonly asked: (name: string) => Promise<void>;
  /** Types what is asked for: the name of the node, or y. */
  readonly confirm: (name: string) => Promise<void>;
  /** Leaves the field of the question, so that keys act. */
  readonly otherKeys: () => Promise<void>;
  /** Opens the sheet of a choice by its key, and types its word. */
  readonly choose: (key: string, word: string) => Promise<void>;
  readonly key: (keys: string) => void;
  /** Quits, whatever the run does. */
  readonly quit: () => Promise<Exit>;
}

export interface RunDriver extends WizardDriver {
  readonly lab: RunPractice;
}

export const drive = (lab: RunPractice, terminal: Terminal): RunDriver => ({ lab, ...driveWizard(terminal) });

const isAsking = (shown: Terminal): boolean => isQuestionOpen(shown.screen());

export function driveWizard(terminal: Terminal): WizardDriver {
  const sees = (expectation: Expectation): Promise<void> => terminal.waitFor(expectation);

  /** Enter comes by itself: what comes together with others is taken for pasted. */
  async function type(word: string, isTyped: Expectation): Promise<void> {
    terminal.write(word);
    await sees(isTyped);
    const typed = inputRow(terminal);
    terminal.write('\r');
    await sees((shown) => inputRow(shown) !== typed);
  }

  async function otherKeys(): Promise<void> {
    terminal.write('\x1b');
    await sees((shown) => !isAsking(shown));
  }

  const asked = (name: string): Promise<void> =>
    sees((shown) => isAsking(shown) && new RegExp(`^ Type ${name} to .*:[ ▏]*(Esc: not now)?$`).test(inputRow(shown)));

  async function start(label: string): Promise<void> {
    const isRefused = (shown: Terminal): boolean => shown.screen().some((row) => row.startsWith('▸ R: '));
    await sees((shown) => shown.text().includes(label) && !isRefused(shown));
    terminal.write('R');
    await sees(
      (shown) => isRefused(shown) || /NODE +STATE( +TALOS\b.*| +ADDRESS +TOOK)? *$|^ +\$ talosctl /m.test(shown.text()),
    );
    if (isRefused(terminal)) await start(label);
  }

  return {
    terminal,
    sees,
    asked,
    start,
    key: (keys) => terminal.write(keys),
    async begin() {
      await sees('↵ see the checks');
      terminal.write('3');
      await sees(/✔ Ready to .*\n.*─ the checks/);
      terminal.write('4');
      await sees(/─ (the commands, in order|no commands)/);
      await start('R start run');
    },
    async confirm(name) {
      await asked(name);
      await type(name, (shown) => inputRow(shown).includes(`: ${name}`));
    },
    otherKeys,
    async choose(key, word) {
      if (isAsking(terminal)) await otherKeys();
      terminal.write(key);
      await sees(/^ (Type .+|Press Enter) to .* Esc cancels/m);
      await sees((shown) => inputRow(shown).includes('Esc cancels'));
      await type(word, (shown) => !inputRow(shown).includes('Esc cancels') && inputRow(shown).includes(word));
    },
    async quit() {
      terminal.write('\x03');
      await sees((shown) => shown.text().includes('esc stay') || !shown.isAlternateScreen());
      if (terminal.isAlternateScreen()) terminal.write('q');
      return terminal.waitForExit();
    },
  };
}

/** The open field, which may stand on the page, or else the footer. */
const inputRow = (terminal: Terminal): string =>
  terminal.screen().findLast((row) => /^ Type .* to .*:/.test(row)) ?? terminal.screen().at(-1) ?? '';

export interface DriveOptions extends RunPracticeOptions {
  readonly args?: readonly string[];
  readonly terminal?: Omit<TerminalOptions, 'args' | 'command' | 'cwd'>;
}

/** A practice cluster, and the wizard of its upgrade. */
export async function driveRun({ args = upgrade, terminal, ...options }: DriveOptions = {}): Promise<RunDriver> {
  const lab = await openRunPractice(options);
  return drive(lab, lab.open(args, terminal));
}

/** No node was upgraded twice unless it was confirmed twice, and none without its confirmation. */
export function expectNoDoubleUpgrade(lab: RunPractice): void {
  const entries = lab.journal()?.entries ?? [];
  const confirmed = (address: string): number =>
    entries.filter(({ event }) => event.type === 'confirmed' && event.address === address).length;
  for (const counted of [lab.installs(), lab.upgradeCalls()]) {
    for (const [address, times] of Object.entries(counted)) {
      expect(times, address).toBeLessThanOrEqual(confirmed(address));
    }
  }
}

/** Nothing that changes the cluster runs any more. */
export async function expectNothingRuns(lab: RunPractice): Promise<void> {
  await eventually(() => expect([lab.supervisors(), lab.mutating()]).toEqual([[], []]));
}
