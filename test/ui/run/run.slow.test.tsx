import { afterEach, describe, expect, it, onTestFinished } from 'vitest';
import { type CustomKeysByAction, setCustomKeys } from '../../../source/domain/base/custom-keys.ts';
import { createKernelLogSource } from '../../../source/domain/logs/source.ts';
import type { RunView } from '../../../source/state/run/run-view.ts';
import type { PracticeFaults } from '../../../source/ui/core/screen.ts';
import { getFocus } from '../../../source/ui/core/view-state.ts';
import { unchanged } from '../../domain/run/run-lab.ts';
import { type AppFrame, renderApp } from '../../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { noteOrFooter } from '../../helpers/footer.ts';
import { inSource } from '../../helpers/in-source.ts';
import { failingContact, homelabNode, readAt } from '../../helpers/nodes.ts';
import { byCheck, disturbedBy } from '../../helpers/reasons.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { askedFor, type FakeRun, fakeRun, homelabPlan, progressOf } from '../../helpers/runs.ts';
import { check, checksWith, choices, fakeUpgrade, finding, planFor } from '../../helpers/upgrade.ts';
import { ranTo, runViews, toQuestion } from './phases.ts';

afterEach(unmountAllFrames);

const escapeKey = '\u001b';
const ctrlC = '\u0003';
const intel = '192.168.1.102';

interface Options {
  readonly readOnly?: boolean;
  readonly blocked?: boolean;
  readonly faults?: PracticeFaults;
  readonly columns?: number;
  readonly rows?: number;
  readonly keys?: CustomKeysByAction;
}

interface Opened {
  readonly app: AppFrame;
  readonly run: FakeRun;
}

async function start(view: RunView, options: Options = {}): Promise<Opened> {
  const { readOnly = false, blocked = false, faults, columns = 120, rows = 40, keys = {} } = options;
  const run = fakeRun(view);
  const checks = blocked ? checksWith(check('quorum', [finding('blocked', 'no quorum')])) : checksWith();
  const upgrade = fakeUpgrade((chosen) => planFor(homelabNodes, chosen, checks), choices, null, run);
  const app = await renderApp(clusterOf(homelabNodes, { readOnly }), {
    columns,
    rows,
    keys,
    upgrade,
    ...(faults ? { faults } : {}),
  });
  return { app, run };
}

/** The wizard is open, and so much time has gone by that the question can be answered; keys leave its field first. */
async function open(view: RunView, keys = '', options: Options = {}): Promise<Opened> {
  const opened = await start(view, options);
  await opened.app.press('u');
  await opened.app.elapse(400);
  if (keys === '') return opened;
  if (opened.app.screen.view.getState().pageViews.run?.field) await opened.app.press(escapeKey);
  await opened.app.press(keys);
  return opened;
}

/** The open field, which may stand on the page, or else the footer. */
const inputRow = ({ lastFrame }: AppFrame): string =>
  /^ Type .* to .*:.*/m.exec(lastFrame())?.[0] ?? noteOrFooter(lastFrame());
const header = ({ lastFrame }: AppFrame): string => lastFrame().split('\n')[0] ?? '';
const confirms = ({ asked }: FakeRun): readonly string[] => asked.filter((one) => one.startsWith('confirm'));
const reported = ({ asked }: FakeRun): readonly string[] => asked.filter((one) => one !== 'open');
const phase = ({ getState }: FakeRun): string => {
  const view = getState();
  return view.kind === 'ours' ? view.run.state.phase : view.kind;
};

/** As a person types: key by key. */
async function type(app: AppFrame, text: string): Promise<void> {
  for (const key of text) await app.press(key);
}

describe('waiting for storage', () => {
  const state = ranTo(
    (run) => {
      run.send({ type: 'prepared', problems: [], snapshot: null, ticket: run.state().ticket });
      const awaited = [{ key: 'a', extent: 1, message: 'Vault is rebuilding a', remedy: 'add a disk' }];
      run.send({ type: 'storage awaited', awaited, ticket: run.state().ticket });
    },
    { ...homelabPlan, storage: { systems: [], accepted: [], budgets: [] } },
  );

  it('counts the seconds of the wait', async () => {
    const turns = state.nodes.map(() => ({ startedAt: readAt - 5000, endedAt: null }));
    const { app } = await open({ kind: 'ours', run: progressOf(state, { turns }) });
    expect(app.lastFrame()).toMatch(/for 5 s/);
    await app.elapse(1000);
    expect(app.lastFrame()).toMatch(/for 6 s/);
  });

  it('shows the reason, and is overridden by typing the node name', async () => {
    const { app, run } = await open({ kind: 'ours', run: progressOf(state) });
    expect(app.lastFrame()).toMatch(
      /Vault is rebuilding a.*what to do +add a disk.*you confirm m1mac.*o stop waiting +risks data loss/s,
    );
    await type(app, 'ooverride\r');
    expect(reported(run)).toEqual([]);
    await type(app, `${homelabPlan.nodes[0]?.name}\r`);
    expect(reported(run)).toEqual(['choose override']);
  });
});

it('shows the user’s custom keys', async () => {
  onTestFinished(() => setCustomKeys({}));
  const { app } = await open(runViews.paused, '', { keys: { 'run-skip': 'z', pause: 'v' } });
  expect(app.lastFrame()).toMatch(/^ v continue.*^ z skip intel/ms);
});

describe('the confirmation prompt', () => {
  it('accepts its word and Enter, without treating the letters as shortcuts', async () => {
    const { app, run } = await open(runViews.confirming);
    expect(inputRow(app)).toContain('Type intel to upgrade it: ▏');
    await type(app, 'intel\r');
    expect(confirms(run)).toHaveLength(1);
    expect(phase(run)).toBe('working');
    expect(inputRow(app)).not.toContain(inSource('the run has moved on'));
  });

  it('has its field under the forecast, and a key for all workloads', async () => {
    const { app } = await open(runViews['confirming with a forecast'], '', { columns: 80 });
    expect(app.lastFrame()).toMatch(/postgres \(local volume\).*\n Type intel/s);
    await app.press(escapeKey);
    await app.waitFor('Press Enter, then');
    await app.press('d');
    await app.waitFor('Deployment apps/vaultwarden');
  });

  it('explains Esc once', async () => {
    const { app } = await open(runViews.confirming, '', { columns: 80 });
    expect(app.lastFrame()).toMatch(/ Esc not now$/m);
    expect(app.lastFrame().match(/\besc\b/gi)).toHaveLength(1);
  });

  it('is reported as not shown yet while the help covers it', async () => {
    const { app } = await open(runViews.confirming, '?');
    expect(app.lastFrame()).toContain('not now: the question is not shown yet');
  });

  it('is not confirmed by a bare Enter', async () => {
    const { app, run } = await open(runViews.confirming);
    await app.press('\r');
    expect(phase(run)).toBe('confirming');
    expect(inputRow(app)).toContain('nothing typed');
  });

  it('accepts only the exact word', async () => {
    const { app, run } = await open(runViews.confirming);
    for (const wrong of ['Intel', 'y', 'intel ', 'm1mac']) {
      await type(app, `${wrong}\r`);
      expect(inputRow(app)).toContain(`${JSON.stringify(wrong)} does not match`);
    }
    expect(phase(run)).toBe('confirming');
    await type(app, 'intel\r');
    expect(phase(run)).toBe('working');
  });

  it('ignores keys for its first 400 ms, and restarts that delay on each key', async () => {
    const { app, run } = await start(runViews.confirming);
    await app.press('u');
    expect(app.lastFrame()).toContain('… preparing the question');
    await type(app, 'cintel\r');
    await app.elapse(399);
    expect(app.lastFrame()).toContain('… preparing the question');
    await app.press('c');
    await app.elapse(399);
    await type(app, 'c\r');
    expect(app.lastFrame()).toContain('… preparing the question');
    expect(reported(run)).toEqual([]);
    await app.elapse(400);
    expect(inputRow(app)).toContain('Type intel to upgrade it: ▏');
  });

  it('lets Ctrl+C through during the input delay', async () => {
    const { app } = await start(runViews.confirming);
    await app.press('u');
    await app.press(ctrlC);
    expect(app.lastFrame()).toContain('─ quit now? ─');
  });

  it('restarts the input delay after another page has covered it', async () => {
    const { app } = await open(runViews.confirming, '?');
    await app.press('q');
    expect(app.lastFrame()).toContain('… preparing the question');
    await app.press('c');
    expect(app.screen.view.getState().pageViews.run?.field).toBeNull();
  });

  it('is not confirmed by pasted text', async () => {
    const { app, run } = await open(runViews.confirming);
    await app.paste('intel\r');
    expect(inputRow(app)).toContain('pasting does not work; type it');
    await app.press('\r');
    expect(phase(run)).toBe('confirming');
    // Of a terminal that does not say that it pastes.
    await app.press('intel\r');
    expect(inputRow(app)).toContain('press Enter again to confirm');
    expect(phase(run)).toBe('confirming');
  });

  it('closes on Escape so that other keys work, and reopens on Enter', async () => {
    const { app, run } = await open(runViews.confirming);
    await type(app, 'int');
    await app.press(escapeKey);
    expect(inputRow(app)).toMatch(/c confirm .*s skip .*x end the run/);
    expect(app.lastFrame()).toContain('▸ Press Enter, then type intel to upgrade it.');
    await app.press('\r');
    expect(inputRow(app)).toContain('Type intel to upgrade it: ▏');
    expect(confirms(run)).toEqual([]);
  });

  it('closes when the run moves on, and discards keys that were meant for it', async () => {
    const { app, run } = await open(runViews.confirming);
    await type(app, 'int');
    run.send(disturbedBy('ryzen does not answer'));
    await app.press('');
    expect(inputRow(app)).toContain('the run has moved on');
    await type(app, 'xps\r');
    expect(app.screen.view.getState().pageViews.run?.field).toBeNull();
    expect(reported(run)).toEqual([]);
    await app.elapse(400);
    await app.press('p');
    expect(reported(run)).toEqual(['resume']);
  });

  it('asks for y if the node is a worker', async () => {
    const [first, ...others] = homelabPlan.nodes;
    if (!first) throw new Error('no node');
    const plan = {
      ...homelabPlan,
      nodes: [{ ...first, role: 'worker', confirmation: 'y' } as const, ...others],
    };
    const { app, run } = await open({ kind: 'ours', run: progressOf(ranTo(toQuestion, plan)) });
    expect(inputRow(app)).toContain('Type y to ');
    await type(app, 'y\r');
    expect(phase(run)).toBe('working');
  });

  it('cannot be answered in a read-only context', async () => {
    const { app, run } = await open(runViews.confirming, 'c', { readOnly: true });
    expect(inputRow(app)).toContain('c: this context is read-only');
    for (const key of ['s', 'p', 'x']) {
      await app.press(key);
      expect(inputRow(app)).toContain(`${key}: this context is read-only`);
    }
    expect(reported(run)).toEqual([]);
  });
});

describe('the run', () => {
  it('starts with R on the commands page, and opens the run page', async () => {
    const { app, run } = await open({ kind: 'none' }, '4');
    expect(app.lastFrame()).toContain('R start run');
    await app.press('\r');
    expect(inputRow(app)).toContain('press R to start the run');
    await app.press('R');
    expect(reported(run)).toEqual(['begin']);
    expect(app.lastFrame()).toContain('Preparing the run');
    await app.press('q');
    expect(header(app)).toContain('upgrade 1/3: m1mac · preparing');
    expect(inputRow(app)).toContain('the run continues; press u to return to it');
    await app.press('u');
    expect(app.lastFrame()).toContain('Preparing the run');
  });

  it.each([
    ['a check blocks it', { kind: 'none' }, { blocked: true }],
    ['this context is read-only', { kind: 'none' }, { readOnly: true }],
    ['looking for an unfinished run', { kind: 'looking' }, {}],
    ['cannot be read', runViews.broken, {}],
    ['is already changing this cluster', runViews.theirs, {}],
    ['a run is already in progress', runViews.confirming, {}],
    ['a run has ended', runViews.ended, {}],
  ] as const)('does not begin: %s', async (reason, view, options) => {
    const { app, run } = await open(view, '4', options);
    await app.press('R');
    expect(inputRow(app)).toContain(reason);
    expect(reported(run)).toEqual([]);
  });

  it('is looked for when the wizard opens, and shown when it is found', async () => {
    const { app, run } = await open({ kind: 'looking' });
    expect(run.asked).toEqual(['open']);
    expect(app.lastFrame()).toContain('▸1 target');
    run.store.setState(runViews.confirming, true);
    await app.press('');
    expect(app.lastFrame()).toContain('Upgrade intel to v1.13.3?');
    expect(app.lastFrame()).toContain('… preparing the question');
  });

  it('is named in the header of the live view', async () => {
    const { app } = await start(runViews.confirming);
    expect(header(app)).toContain('upgrade 2/3: intel · waiting for confirmation');
  });

  it('reports that the only node is rebooting, instead of the resulting connection errors', async () => {
    const plan = { ...homelabPlan, nodes: homelabPlan.nodes.filter(({ name }) => name === 'ryzen') };
    const question = ranTo(toQuestion, plan);
    const run = fakeRun({ kind: 'ours', run: progressOf(question) });
    const upgrade = fakeUpgrade((chosen) => planFor(homelabNodes, chosen), choices, null, run);
    const message = 'endpoint 192.168.1.101 not reachable: x509: certificate signed by unknown authority';
    const silent = { ...homelabNode('ryzen'), contact: failingContact(3) };
    const accessFailure = { kind: 'certificate', message, hint: null } as const;
    const app = await renderApp(clusterOf([silent], { accessFailure }), { columns: 80, rows: 24, upgrade });
    expect(app.lastFrame()).toContain(message.slice(0, 60));
    run.confirm(question.ticket, 'ryzen');
    await app.press('u');
    app.screen.view.setState({ pages: [] });
    await app.waitFor('◆ ryzen is the only control plane: nothing can be read until it is back');
    expect(app.lastFrame()).not.toContain('certificate signed');
  });

  it('is paused and continued with p', async () => {
    const { app, run } = await open(runViews.working, 'p');
    expect(app.lastFrame()).toContain('pauses after this node: paused by you');
    await app.press('p');
    expect(reported(run)).toEqual(['pause', 'resume']);
  });

  it.each([
    ['s', 'skip', 'skip', runViews.confirming],
    ['x', 'abort', 'end', runViews.working],
    ['E', 'end talosctl', 'end', runViews.working],
  ] as const)('explains what %s does, and requires a confirmation word', async (key, choice, word, view) => {
    const { app, run } = await open(view, key);
    expect(inputRow(app)).toContain(`Type ${word} to `);
    expect(app.lastFrame()).toContain('Esc cancels');
    await app.press('\r');
    expect(inputRow(app)).toContain('✖ ');
    await app.press(escapeKey);
    // Where a node waits for its word, that is typed again.
    if (view === runViews.confirming) await app.press(escapeKey);
    await app.press(key);
    await type(app, `${word}\r`);
    expect(reported(run)).toEqual([`choose ${choice}`]);
  });

  it('refuses choices that do not apply, and shows why', async () => {
    const { app, run } = await open(runViews['rolled back'], 'b');
    expect(inputRow(app)).toContain('b: no node is waiting to boot its new system');
    await app.press('c');
    expect(inputRow(app)).toContain('c: the run has stopped; choose what to do next');
    await app.press('p');
    expect(inputRow(app)).toContain('p: the run has stopped already');
    await app.press('r');
    expect(reported(run)).toEqual(['choose retry']);
    expect(phase(run)).toBe('checking');
  });

  it('asks for a separate confirmation before rebooting into the installed version', async () => {
    const { app, run } = await open(runViews['installed, not rebooted'], 'b');
    const view = run.getState();
    if (view.kind !== 'ours') throw new Error('not ours');
    const { ticket } = view.run.state;
    run.send({ type: 'checked', blocked: [], found: askedFor(intel), address: intel, ticket });
    await app.elapse(400);
    expect(inputRow(app)).toContain('Type intel to reboot it into v1.13.3: ▏');
    expect(confirms(run)).toEqual([]);
  });

  it('is view-only if another talos-tui owns it', async () => {
    const { app, run } = await open(runViews.theirs);
    for (const key of ['c', 's', 'p', 'x', 'E', 'S']) {
      await app.press(key);
      expect(inputRow(app)).toMatch(new RegExp(`^ ${key}: (another talos-tui|this talos-tui has no run)`));
    }
    expect(reported(run)).toEqual([]);
  });

  it('refuses changes while it cannot be recorded', async () => {
    const { app, run } = await open(runViews.problem, 'c');
    expect(inputRow(app)).toContain('c: the run cannot be recorded: no space left on device');
    expect(reported(run)).toEqual([]);
  });

  it('shows all checks with d', async () => {
    const { app } = await open(runViews.confirming, 'd');
    expect(app.lastFrame()).toContain('The last checks:');
    expect(app.lastFrame()).toContain('▲ warning: the certificate expires in 27 days');
    await app.press('q');
    expect(app.lastFrame()).toContain('while intel reboots');
  });

  it('collects a support bundle', async () => {
    const { app, run } = await open(runViews['rolled back'], 'S');
    await app.waitFor('support bundle in /tmp/support.zip');
    expect(reported(run)).toEqual(['support']);
  });

  it('advances the elapsed time only for the running step', async () => {
    const { app } = await open(runViews.working);
    expect(app.lastFrame()).toMatch(/⠋ reboot .* 29 s *$/m);
    await app.elapse(1000);
    expect(app.lastFrame()).toMatch(/⠋ reboot .* 30 s/);
    expect(app.lastFrame()).toMatch(/✔ install +■+ +\d+ s/);
  });

  it('opens the practice faults of the current node with F', async () => {
    const listed: string[] = [];
    const faults: PracticeFaults = {
      list: (address) => {
        listed.push(address);
        return [];
      },
      toggle: () => {},
    };
    const { app } = await open(runViews.confirming, 'F', { faults });
    expect(listed).toEqual([intel]);
    expect(app.lastFrame()).toContain('Which practice faults should intel have');
  });

  it('shows a failed node’s outcome, and opens the report when aborted', async () => {
    const { app, run } = await open(runViews.confirming);
    await type(app, 'intel\r');
    const view = run.getState();
    if (view.kind !== 'ours') throw new Error('not ours');
    const { ticket } = view.run.state;
    run.send({ type: 'step ended', end: { kind: 'code', code: 1 }, installed: 'no', address: intel, ticket });
    run.send({ type: 'observed', observation: unchanged, address: intel, ticket });
    await app.press('');
    expect(app.lastFrame()).toContain('Stopped: the upgrade of intel did not take place.');
    await app.press('x');
    await type(app, 'end\r');
    expect(getFocus(app.screen.view.getState())).toBe('report');
    await app.press('q');
    expect(header(app)).toContain('upgrade ended early');
  });
});

describe('the logs of the run', () => {
  it('follow the current node’s kernel log while the run page is open', async () => {
    const { app } = await open(runViews.working);
    expect(app.logs.at(-1)).toBe(`${intel} kernel`);
    expect(app.lastFrame()).not.toContain('talosctl says');
    await app.press('l');
    expect(app.lastFrame()).toContain('talosctl says');
    await app.press('l');
    app.showLines(createKernelLogSource(intel), [
      '192.168.1.102: kern:    info: [2026-11-23T04:21:07Z]: nvme nvme0: ready',
    ]);
    await app.press('');
    expect(app.lastFrame()).toContain('kernel log · intel');
    expect(app.lastFrame()).toContain('nvme nvme0: ready');
    await app.press('l');
    expect(app.lastFrame()).not.toContain('kernel log');
    await app.press('q');
    expect(app.logs.at(-1)).toBe('192.168.1.101 kubelet');
  });

  it.each([
    [30, false],
    [40, true],
  ])('with %i rows, show before the node is late: %s', async (rows, isShown) => {
    const { app } = await open(runViews.working, '', { rows });
    app.showLines(createKernelLogSource(intel), [
      '192.168.1.102: kern:    info: [2026-11-23T04:21:07Z]: nvme nvme0: ready',
    ]);
    await app.elapse(1000);
    expect(app.lastFrame().includes('kernel log')).toBe(isShown);
    await app.elapse(180_000);
    expect(app.lastFrame()).toContain('kernel log · intel');
  });

  it('leave out the kernel’s lines about the links of pods', async () => {
    const { app } = await open(runViews.working, 'll');
    const lines = ['nvme nvme0: ready', 'veth1a2b: entered promiscuous mode'];
    const prefix = '192.168.1.102: kern:    info: [2026-11-23T04:21:07Z]: ';
    app.showLines(
      createKernelLogSource(intel),
      lines.map((line) => prefix + line),
    );
    await app.press('');
    expect(lines.map((line) => app.lastFrame()?.includes(line))).toEqual([true, false]);
  });

  it('appear beside the talosctl output if there is room', async () => {
    const { app } = await open(runViews.working, 'l', { columns: 200 });
    expect(app.lastFrame()).toMatch(/talosctl says ─+.*kernel log · intel/);
  });
});

describe('the report', () => {
  it('opens from its summary, and can be scrolled, copied, saved and dismissed', async () => {
    const last = 'line 40 of the report';
    const { app, run } = await open(runViews.ended);
    const first = 'line 1 of the report';
    expect(app.lastFrame()).not.toContain(first);
    await app.press('\r');
    expect(app.lastFrame()).toContain(`· ${first}`);
    expect(app.lastFrame()).not.toContain(last);
    await app.press('G');
    expect(app.lastFrame()).toContain(last);
    await app.press('y');
    expect(app.asked.at(-1)).toContain('copy # Upgrade of homelab');
    await app.press('w');
    expect(inputRow(app)).toMatch(/write the report to: talos-upgrade-homelab-v1\.13\.3-\d{8}-\d{6}\.md/);
    await app.press('\u0015report.md\r');
    await app.waitFor('saved report.md');
    expect(app.asked.at(-1)).toContain('save report.md: # Upgrade of homelab');
    await app.press('q');
    expect(app.lastFrame()).toContain('read the report');
    await app.press('n');
    expect(reported(run)).toEqual(['dismiss']);
    expect(app.lastFrame()).toContain('▸1 target');
  });
});

describe('a node that has failed', () => {
  it('is shown as not started, rather than failed, if its step never began', async () => {
    const state = ranTo((run) => {
      toQuestion(run);
      run.confirm();
      const ticket = run.state().step?.ticket ?? -1;
      run.send({ type: 'not started', address: '192.168.1.103', ticket, reason: 'intel is not responding' });
    });
    const { app } = await open({ kind: 'ours', run: progressOf(state) });
    expect(app.lastFrame()).toContain('Stopped before m1mac goes down.');
    expect(app.lastFrame()).toContain('intel is not responding');
    expect(app.lastFrame()).toMatch(/▸ m1mac .*not upgraded/);
  });

  it('shows what disrupted the run before the talosctl errors', async () => {
    const view = runViews['installed, not rebooted'];
    if (view.kind !== 'ours' || view.run.step === null) throw new Error('no step of ours');
    const { run } = view;
    const problems = [
      {
        kind: 'install',
        message: 'no space left on device',
        hint: 'the boot partition is small',
        isRefusal: false,
      } as const,
    ];
    const step = { ...view.run.step, reported: { ...view.run.step.reported, problems } };
    const state = { ...run.state, reasons: byCheck('ryzen stopped responding') };
    const { app } = await open({ ...view, run: { ...run, step, state } });
    expect(app.lastFrame()).toContain('ryzen stopped responding');
    await app.press('d');
    const frame = app.lastFrame();
    expect(frame).toContain('talosctl: no space left on device (the boot partition is small)');
    // It may only follow from that.
    expect(frame.indexOf('ryzen stopped responding')).toBeLessThan(frame.indexOf('talosctl:'));
  });
});

describe('a check', () => {
  it('does not show the results of the previous check', async () => {
    const { app } = await open(runViews.checking);
    expect(app.lastFrame()).toContain('Checking the cluster before intel');
    expect(app.lastFrame()).not.toContain('quorum stays');
  });
});

describe('quitting', () => {
  it('warns that the practice cluster is discarded, and does not offer to resume', async () => {
    const faults: PracticeFaults = { list: () => [], toggle: () => {} };
    const { app } = await open(runViews.confirming, ctrlC, { faults });
    expect(app.lastFrame()).toContain('the practice cluster and its run are discarded');
    expect(app.lastFrame()).not.toContain('talos-tui upgrade');
  });

  it('during a run warns what will keep running', async () => {
    const { app } = await open(runViews.working, ctrlC);
    expect(app.lastFrame()).toContain('talosctl upgrade of intel may be running and continues on its own');
    await app.press(escapeKey);
    expect(app.lastFrame()).toMatch(/▸ intel .*rebooting/);
    expect(app.asked).not.toContain('quit');
    await app.press('q');
    await app.press('q');
    expect(app.lastFrame()).toContain('─ quit now? ─');
    await app.press('q');
    expect(app.asked.at(-1)).toBe('quit');
  });

  it('keeps the run in sight, and names the node that is down', async () => {
    const { app } = await open(runViews.working, ctrlC);
    expect(app.lastFrame()).toMatch(/▸ intel .*rebooting[\s\S]*down +intel is rebooting/);
  });

  it('says that a resumed run asks before every node, if a node has not begun', async () => {
    const { app } = await open(runViews.working, ctrlC);
    expect(app.lastFrame()).toMatch(/then +.*talos-tui upgrade.* resumes the run, and asks before every node/);
  });

  it('promises no further question while the last node is being upgraded', async () => {
    const plan = { ...homelabPlan, nodes: homelabPlan.nodes.slice(0, 1) };
    const state = ranTo((run) => {
      toQuestion(run);
      run.confirm();
    }, plan);
    const { app } = await open({ kind: 'ours', run: progressOf(state) }, ctrlC);
    expect(app.lastFrame()).toMatch(/resumes the run$/m);
  });

  it('requires a second Ctrl+C, even from a text field', async () => {
    const { app, run } = await open(runViews.confirming);
    await type(app, 'inte');
    await app.press(ctrlC);
    expect(app.lastFrame()).toContain('the run waits');
    await app.press(ctrlC);
    expect(app.asked.at(-1)).toBe('quit');
    expect(confirms(run)).toEqual([]);
  });

  it('needs no confirmation if the run has ended or is not owned by this session', async () => {
    for (const view of [runViews.ended, runViews.theirs, runViews.none]) {
      const { app } = await open(view, ctrlC);
      expect(app.asked.at(-1)).toBe('quit');
      app.unmount();
    }
  });
});
