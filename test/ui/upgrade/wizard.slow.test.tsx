import { afterEach, describe, expect, it, vi } from 'vitest';
import { loadingState } from '../../../source/domain/base/loaded.ts';
import type { Check, UpgradeChoices } from '../../../source/domain/preflight/plan.ts';
import { createEmptySurvey, type PlanSurvey } from '../../../source/domain/preflight/survey.ts';
import { extendReleases } from '../../../source/domain/talos/releases.ts';
import { type AppFrame, renderApp } from '../../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { noteOrFooter } from '../../helpers/footer.ts';
import { image } from '../../helpers/plans.ts';
import { releases } from '../../helpers/releases.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { check, checksWith, choices, type FakeUpgrade, fakeUpgrade, finding, planFor } from '../../helpers/upgrade.ts';
import { fakePower, powerCheck } from '../power/power-lab.ts';

afterEach(unmountAllFrames);

const ryzen = '192.168.1.101';
const intel = '192.168.1.102';
const m1mac = '192.168.1.103';
const escapeKey = '\u001b';
const backtab = '\u001b[Z';

interface Opened {
  readonly app: AppFrame;
  readonly upgrade: FakeUpgrade;
  readonly chosen: () => UpgradeChoices;
}

interface Options {
  readonly checks?: (chosen: UpgradeChoices, survey: PlanSurvey) => readonly Check[];
  readonly defaults?: UpgradeChoices;
  readonly readOnly?: boolean;
  readonly production?: boolean;
  readonly columns?: number;
  readonly rows?: number;
}

/** The wizard, opened with `u`, after these keys. */
async function open(
  keys = '',
  { checks, defaults, readOnly = false, production = false, columns, rows }: Options = {},
): Promise<Opened> {
  const upgrade = fakeUpgrade(
    (chosen, survey) => planFor(homelabNodes, chosen, checks?.(chosen, survey) ?? checksWith()),
    defaults,
  );
  const app = await renderApp(clusterOf(homelabNodes, { readOnly, production }), {
    columns: columns ?? 120,
    rows: rows ?? 40,
    upgrade,
  });
  await app.press(`u${keys}`);
  return { app, upgrade, chosen: () => app.screen.view.getState().upgrade.choices };
}

const footer = ({ lastFrame }: AppFrame): string => noteOrFooter(lastFrame());
const stepsLine = ({ lastFrame }: AppFrame): string => /^.*▸\d .*$/m.exec(lastFrame())?.[0] ?? '';

/** The names in the rows of the node page, in order, with the mark of the cursor. */
function nodeRows({ lastFrame }: AppFrame): readonly string[] {
  const found = lastFrame().matchAll(/^ (▸| ) (\d|–) (\w+) /gm);
  return [...found].map(([, mark, order, name]) => `${mark === '▸' ? '>' : ''}${order} ${name}`);
}

it('reopens on the last plan page, not the run page, when there is no run', async () => {
  const { app } = await open(`35${escapeKey}`);
  await app.press('u');
  expect(app.lastFrame()).toContain('─ the checks');
  const { app: other } = await open(`5${escapeKey}`);
  await other.press('u');
  expect(stepsLine(other)).toContain('▸1 target');
});

it('when Kubernetes must be upgraded first, copies that command, and R opens its plan', async () => {
  const command = {
    program: 'talos-tui',
    command: ['upgrade-k8s', '--to', '1.35.8'],
    endpoint: ryzen,
    node: intel,
  };
  const steps = [{ title: 'Kubernetes v1.34.1 → v1.35.8, before Talos', commands: [command] }];
  const step = { kind: 'kubernetes', from: 'v1.34.1', to: 'v1.35.8', why: 'Talos needs it' } as const;
  const path = { steps: [step], problems: [] };
  const upgrade: FakeUpgrade = {
    ...fakeUpgrade((chosen) => ({ ...planFor(homelabNodes, chosen), verdict: 'blocked', path, steps })),
    shown: (one) => [one.program, ...one.command].join(' '),
  };
  const copy = vi.fn(async () => 'copied');
  const sources = { power: fakePower(homelabNodes) };
  const options = { columns: 80, rows: 24, upgrade, sources, exporter: { copy } };
  const app = await renderApp(clusterOf(homelabNodes), options);
  await app.press('u4');
  expect(app.lastFrame()).toMatch(/R plans this Kubernetes upgrade[\s\S]* talos-tui upgrade-k8s --to 1\.35\.8/);
  await app.press('y');
  expect(copy).toHaveBeenCalledWith(
    '# Kubernetes v1.34.1 → v1.35.8, before Talos\ntalos-tui upgrade-k8s --to 1.35.8\n',
  );
  await app.press('R');
  expect(app.screen.view.getState()).toMatchObject({
    pages: ['plan'],
    power: {
      request: {
        task: { kind: 'apply', source: 'upgrade', upgrade: { to: 'v1.35.8' } },
        addresses: [ryzen, intel, m1mac],
      },
    },
  });
});

describe('the releases', () => {
  const opened = async (isDue: boolean) => {
    let table = releases;
    const update = vi.fn(async () => {
      table = extendReleases(releases, [{ minor: '1.13', latest: 'v1.13.14' }]);
      return 'releases updated from factory.lan';
    });
    const upgrade: FakeUpgrade = {
      ...fakeUpgrade((chosen) => planFor(homelabNodes, chosen)),
      releaseList: { update, refresh: async () => (isDue ? update() : null) },
      get releases() {
        return table;
      },
    };
    const app = await renderApp(clusterOf(homelabNodes), { columns: 120, rows: 40, upgrade });
    await app.press('u');
    return { app, update };
  };

  it('are updated on a key press only, and offered at once', async () => {
    const { app, update } = await opened(false);
    expect(update).not.toHaveBeenCalled();
    expect(app.lastFrame()).not.toContain('v1.13.14');
    await app.press('r');
    expect(update).toHaveBeenCalledOnce();
    expect(app.lastFrame()).toContain('v1.13.14');
    expect(app.lastFrame()).toContain('releases updated from factory.lan');
  });

  it('are updated when the wizard opens, if that is allowed and due', async () => {
    const { app, update } = await opened(true);
    expect(update).toHaveBeenCalledOnce();
    expect(app.lastFrame()).toContain('v1.13.14');
  });

  it('are not fetched in the practice cluster', async () => {
    const { app } = await open('r');
    expect(app.lastFrame()).toContain('the practice cluster has no Image Factory');
  });
});

describe('the wizard', () => {
  it('starts on the target page, and polls only while open', async () => {
    const { app, upgrade } = await open();
    expect(upgrade.asked).toEqual(['start']);
    expect(stepsLine(app)).toContain('▸1 target   2 plan   3 checks   4 commands');
    expect(app.lastFrame()).toContain('Kubernetes v1.34.1 on all 3 nodes');
    await app.press('q');
    expect(upgrade.asked).toEqual(['start', 'stop']);
    expect(app.lastFrame()).toContain('SERVICES');
    // The checks judge by the live view as well.
    expect(app.asked).toEqual(['refresh']);
  });

  it('moves forward with Tab, right or Enter, back with Shift+Tab or left, and jumps by number', async () => {
    const { app } = await open('\t');
    expect(app.lastFrame()).toContain('↵ see the checks');
    await app.press('\u001b[C');
    expect(app.lastFrame()).toContain('─ the checks');
    await app.press('\r');
    expect(app.lastFrame()).toContain('─ the commands, in order');
    await app.press('\t');
    expect(app.screen.view.getState().upgrade.page).toBe('run');
    await app.press('\t');
    expect(footer(app)).toContain('Tab: no question is open');
    await app.press(backtab);
    await app.press(backtab);
    expect(app.lastFrame()).toContain('─ the checks');
    await app.press('\u001b[D');
    expect(app.lastFrame()).toContain('↵ see the checks');
    await app.press('1');
    expect(stepsLine(app)).toContain('▸1 target');
    await app.press('4');
    expect(app.lastFrame()).toContain('─ the commands, in order');
  });

  it('keeps its page and choices when reopened', async () => {
    const { app, chosen } = await open('2jx');
    await app.press(escapeKey);
    expect(app.lastFrame()).toContain('SERVICES');
    await app.press('u');
    expect(app.lastFrame()).toContain('↵ see the checks');
    expect(chosen().leftOut).toEqual([intel]);
    expect(nodeRows(app)).toEqual(['1 ryzen', '>2 m1mac', '– intel']);
  });

  it('returns to the same page after the help', async () => {
    const { app, upgrade } = await open('3?');
    expect(app.lastFrame()).toMatch(/^ upgrade: checks$/m);
    await app.press('q');
    expect(app.lastFrame()).toContain('─ the checks');
    expect(upgrade.asked).toEqual(['start']);
  });

  it('opens at startup if requested on the command line, applying the node flags', async () => {
    const typed = Promise.withResolvers<UpgradeChoices>();
    const upgrade = fakeUpgrade(
      (chosen) => planFor(homelabNodes, chosen),
      choices,
      () => typed.promise,
    );
    const app = await renderApp(clusterOf(homelabNodes), { upgrade });
    expect(app.lastFrame()).toContain('↵ see the checks');
    expect(upgrade.asked).toEqual(['start']);
    expect(app.screen.view.getState().upgrade.choices.leftOut).toEqual([]);
    // A run that began now would have all nodes, and so would the commands.
    await app.press('4R');
    expect(footer(app)).toContain('R: still looking for the nodes from the command line');
    expect(app.lastFrame()).toContain('Checking the cluster');
    await app.press('3P');
    expect(footer(app)).toContain('P: still looking for the nodes from the command line');
    typed.resolve({ ...choices, leftOut: ['192.168.1.102'], canary: '192.168.1.103' });
    await typed.promise;
    await app.press('4R');
    expect(footer(app)).not.toContain('still looking');
    expect(app.lastFrame()).toContain('✔ Ready to');
    expect(app.screen.view.getState().upgrade.choices).toEqual({
      ...choices,
      leftOut: ['192.168.1.102'],
      canary: '192.168.1.103',
    });
  });

  it('reports an unknown node given on the command line', async () => {
    const upgrade = fakeUpgrade(
      (chosen) => planFor(homelabNodes, chosen),
      choices,
      () => Promise.reject(new Error('no node "m2mac"')),
    );
    const app = await renderApp(clusterOf(homelabNodes), { upgrade });
    await vi.waitFor(() => expect(footer(app)).toContain('no node "m2mac"'), { timeout: 60_000 });
    await app.press('4R');
    expect(footer(app)).toContain('R: no node "m2mac"; start talos-tui again with other nodes');
    expect(app.lastFrame()).toContain('✖ Blocked: --nodes, --leave-out or --canary');
  });

  it('is not opened without nodes', async () => {
    const upgrade = fakeUpgrade((chosen) => planFor([], chosen));
    const app = await renderApp(clusterOf([]), { upgrade });
    await app.press('u');
    expect(footer(app)).toContain('u: no nodes found yet');
    expect(upgrade.asked).toEqual([]);
  });
});

describe('node rows', () => {
  it('show blockers shared by several nodes, but not warnings common to all', async () => {
    const concerns = [ryzen, intel];
    const { app } = await open('2', {
      checks: () =>
        checksWith(
          check('quorum', [finding('blocked', 'ryzen, intel: no quorum without them', { concerns })]),
          check('image-pulled', [finding('warning', 'not there yet', { concerns: [...concerns, m1mac] })]),
        ),
    });
    const row = (name: string) =>
      app
        .lastFrame()
        ?.split('\n')
        .find((line) => line.includes(` ${name}  `));
    expect(row('ryzen')).toContain('✖');
    expect(row('intel')).toContain('✖');
    expect(row('m1mac')).not.toMatch(/✖|▲/);
  });
});

describe('the target', () => {
  it('cannot be chosen while the node versions are still loading', async () => {
    const upgrade = fakeUpgrade((chosen) => planFor(homelabNodes, chosen), {
      ...choices,
      target: { version: null, image: null },
    });
    const unread = homelabNodes.map((node) => ({ ...node, facts: { ...node.facts, version: loadingState } }));
    const app = await renderApp(clusterOf(unread), { upgrade });
    await app.press('u\r');
    expect(footer(app)).toContain('↵: still loading the versions');
  });

  const none: Options = { defaults: { ...choices, target: { version: null, image: null } } };

  it('is chosen with Space, or with Enter, which also opens the next page', async () => {
    const { app, chosen } = await open('', none);
    expect(app.lastFrame()).toContain('Which version do you want?');
    expect(app.lastFrame()).toContain('   Talos v1.13.9');
    await app.press(' ');
    expect(app.lastFrame()).toContain('● Talos v1.13.9');
    expect(stepsLine(app)).toContain('▸1 target');
    await app.press('\r');
    expect(chosen().target).toEqual({ version: 'v1.13.9', image: null });
    expect(app.lastFrame()).toContain('↵ see the checks');
  });

  it.each([
    ['v1.13.5', { version: 'v1.13.5', image: null }],
    ['1.13.5', { version: 'v1.13.5', image: null }],
    ['1.13', { version: 'v1.13.9', image: null }],
    ['ghcr.io/me/installer:v1.13.5', { version: 'v1.13.5', image: 'ghcr.io/me/installer:v1.13.5' }],
    ['registry:5000/installer:latest', { version: null, image: 'registry:5000/installer:latest' }],
  ])('%s can be typed', async (typed, target) => {
    const { app, chosen } = await open('G\rG\r', none);
    expect(footer(app)).toContain('upgrade to:');
    await app.press(`${typed}\r`);
    expect(chosen().target).toEqual(target);
    expect(app.lastFrame()).toContain('↵ see the checks');
    await app.press('1');
    expect(app.lastFrame()).toMatch(/▸ ●/);
  });

  it.each(['soon', '1.99', ''])('%j is rejected as invalid', async (typed) => {
    const { app, chosen } = await open(`G\rG\r${typed}\r`, none);
    expect(footer(app)).toContain('✖');
    expect(chosen().target.version).toBeNull();
    await app.press(escapeKey);
    expect(stepsLine(app)).toContain('▸1 target');
  });

  it('is one of the next steps, until the last row shows the others', async () => {
    const { app } = await open('', none);
    expect(app.lastFrame()).not.toContain('another Talos version');
    await app.press('G\r');
    expect(app.lastFrame()).toContain('another Talos version or image…');
    expect(app.lastFrame()).not.toContain('other versions');
  });

  it('may be pasted', async () => {
    const { app, chosen } = await open('G\rG\r', none);
    await app.paste(image);
    await app.press('\r');
    expect(chosen().target).toEqual({ version: 'v1.13.9', image });
  });

  it('clears the overrides when it changes', async () => {
    const override = { check: 'images', address: intel } as const;
    const { app, chosen } = await open('\r', { defaults: { ...choices, overrides: [override] } });
    expect(chosen().overrides).toEqual([override]);
    await app.press('1G\rG\rv1.13.5\r');
    expect(chosen().overrides).toEqual([]);
  });
});

describe('the nodes', () => {
  it('can be reordered with J and K, and the cursor follows', async () => {
    const { app, chosen } = await open('2');
    expect(nodeRows(app)).toEqual(['>1 ryzen', '2 intel', '3 m1mac']);
    await app.press('K');
    expect(footer(app)).toContain('K: already the first');
    await app.press('J');
    expect(nodeRows(app)).toEqual(['1 intel', '>2 ryzen', '3 m1mac']);
    await app.press('J');
    expect(chosen().sequence).toEqual([intel, m1mac, ryzen]);
    expect(app.lastFrame()).toMatch(/order +moved by hand/);
    await app.press('K');
    expect(nodeRows(app)).toEqual(['1 intel', '>2 ryzen', '3 m1mac']);
    await app.press('o');
    expect(chosen()).toMatchObject({ order: 'workers-first', sequence: [] });
    expect(footer(app)).toContain('your manual order was reset');
    await app.press('o');
    expect(footer(app)).toContain('o: all nodes to upgrade have the same role');
  });

  it('can be excluded and included again', async () => {
    const { app, chosen } = await open('2x');
    expect(nodeRows(app)).toEqual(['>1 intel', '2 m1mac', '– ryzen']);
    expect(app.lastFrame()).toContain('excluded');
    await app.press('G');
    await app.press('J');
    expect(footer(app)).toContain('J: this node is not upgraded, so it has no place in the order');
    await app.press('x');
    expect(chosen().leftOut).toEqual([]);
  });

  it('have a canary, which goes first and stays there', async () => {
    const { app, chosen } = await open('2Gc');
    expect(nodeRows(app)).toEqual(['>1 m1mac', '2 ryzen', '3 intel']);
    expect(app.lastFrame()).toContain('m1mac as canary');
    await app.press('J');
    expect(footer(app)).toContain('J: the canary goes first; press c to change that');
    await app.press('jK');
    expect(footer(app)).toContain('K: the canary goes first; press c to change that');
    await app.press('kc');
    expect(chosen().canary).toBeNull();
    await app.press('cx');
    expect(chosen()).toMatchObject({ canary: null, leftOut: [m1mac] });
  });

  it('show their address, image, extensions and etcd impact in the details', async () => {
    const { app } = await open('2j');
    expect(app.lastFrame()).not.toContain('amd-ucode');
    await app.press('d');
    const frame = app.lastFrame();
    expect(frame).toContain('intel · 192.168.1.102');
    expect(frame).toContain(image.slice(0, 90));
    expect(frame).toContain('amd-ucode 20251125: kept');
    expect(frame).toContain('etcd 2/3, can lose 0');
  });

  it('show their details on a separate page when space is short', async () => {
    const { app } = await open('2', { columns: 80, rows: 16 });
    expect(app.lastFrame()).toContain('d details');
    await app.press('d');
    expect(app.lastFrame()).not.toContain('▸ 1 ryzen');
    await app.press('G');
    expect(app.lastFrame()).toContain('to confirm');
    await app.press('q');
    expect(app.lastFrame()).toContain('▸ 1 ryzen');
  });
});

const lost = finding('blocked', 'extensions would be gone', { address: intel, canOverride: true });

/** `images` refuses intel and m1mac until both are overridden. */
function refusals({ overrides }: UpgradeChoices): readonly Check[] {
  const of = (address: string) => ({
    ...lost,
    address,
    isOverridden: overrides.some((one) => one.check === 'images' && one.address === address),
  });
  return checksWith(check('images', [of(intel), of(m1mac)]));
}

describe('the preflight', () => {
  it('counts the passed checks, and lists blockers first', async () => {
    const { app } = await open('3', { checks: refusals });
    expect(app.lastFrame()).toContain('22 checks passed');
    expect(app.lastFrame()).toMatch(/^ ▸ ✖ blocked +images/m);
    expect(app.lastFrame()).toContain('✖ blocked: intel: extensions would be gone');
    await app.press('j');
    expect(app.lastFrame()).toMatch(/^ ▸ ✔ passed +image on the nodes/m);
  });

  it('overrides a blocker when the exact node name is typed, and x undoes that', async () => {
    const { app, chosen } = await open('3!', { checks: refusals });
    expect(footer(app)).toContain('Type intel or m1mac to override it:');
    await app.press('Intel\r');
    expect(footer(app)).toContain('✖ "Intel" does not match');
    expect(chosen().overrides).toEqual([]);
    await app.press('intel\r');
    expect(chosen().overrides).toEqual([{ check: 'images', address: intel }]);
    expect(app.lastFrame()).toContain('▲ overridden: intel: extensions would be gone');
    await app.press('!');
    expect(footer(app)).toContain('Type m1mac to override it:');
    await app.press('m1mac\r');
    expect(app.lastFrame().match(/▲ overridden: /g)).toHaveLength(2);
    await app.press('!');
    expect(footer(app)).toContain('this check cannot be overridden');
    await app.press('x');
    expect(chosen().overrides).toEqual([]);
  });

  it('rejects a pasted node name', async () => {
    const { app, chosen } = await open('3!', { checks: refusals });
    await app.paste('intel');
    expect(footer(app)).toContain('✖ pasting does not work; type it');
    await app.press('\r');
    expect(chosen().overrides).toEqual([]);
    expect(footer(app)).toContain('✖ nothing typed');
  });

  it('pulls the images only after confirmation with y', async () => {
    const { app, upgrade } = await open('3P');
    const question = 'Pull the image';
    expect(app.lastFrame()).toContain(`${question} on 3 nodes?`);
    for (const node of [ryzen, intel, m1mac]) {
      expect(app.lastFrame()).toContain(`talosctl -e 192.168.1.101 -n ${node} image pull`);
    }
    await app.press('\r');
    expect(app.lastFrame()).not.toContain(question);
    await app.press('Pn');
    await app.press(`P${escapeKey}`);
    expect(upgrade.asked).toEqual(['start']);
    await app.press('Py');
    expect(upgrade.asked).toEqual(['start', `pull ${ryzen} ${intel} ${m1mac}`]);
    expect(app.lastFrame()).toContain('images: 3 pulling, of 3');
    expect(app.lastFrame()).toContain('… intel: pulling');
    await app.press('P');
    expect(footer(app)).toContain('P: all images are pulled or being pulled');
  });

  it('pulls in production only after the name of the cluster was typed', async () => {
    const { app, upgrade } = await open('3Py', { production: true });
    expect(footer(app)).toContain('Type homelab to pull the images:');
    await app.press('y');
    await app.press('\r');
    expect(footer(app)).toContain('does not match');
    await app.press('homelab\r');
    expect(footer(app)).toContain('press Enter again to confirm');
    expect(upgrade.asked).toEqual(['start']);
    await app.press('\r');
    expect(upgrade.asked).toEqual(['start', `pull ${ryzen} ${intel} ${m1mac}`]);
  });

  it('shows the pull commands with the endpoint and talosctl binary actually used', async () => {
    const upgrade = fakeUpgrade((chosen) => planFor(homelabNodes, chosen));
    upgrade.survey.setState(createEmptySurvey([{ path: '/opt/talosctl', minor: null }]));
    const app = await renderApp(clusterOf(homelabNodes, { endpoint: '192.168.1.103' }), { upgrade });
    await app.press('u3P');
    expect(app.lastFrame()).toContain('/opt/talosctl -e 192.168.1.103 -n 192.168.1.102 image pull');
  });

  it('shows pull progress per node, and can retry failed pulls', async () => {
    const { app, upgrade } = await open('3Py');
    upgrade.survey.setState({
      pulls: {
        [ryzen]: { image, pull: { state: 'pulled' } },
        [intel]: { image, pull: { state: 'failed', message: 'manifest unknown' } },
        [m1mac]: { image: 'another', pull: { state: 'pulled' } },
      },
    });
    await app.press('');
    expect(app.lastFrame()).toContain('images: 1 pulled, 1 failed, of 3');
    expect(app.lastFrame()).toContain('✔ ryzen: pulled');
    expect(app.lastFrame()).toContain('✖ intel: pull failed: manifest unknown');
    await app.press('P');
    expect(app.lastFrame()).toContain('Pull the image on 2 nodes?');
    await app.press('y');
    expect(upgrade.asked.at(-1)).toBe(`pull ${intel} ${m1mac}`);
  });

  it('reports that pulling has stopped when the wizard is closed', async () => {
    const { app } = await open('3Pyqq');
    expect(footer(app)).toContain('stopped pulling the images');
  });

  it('cycles through blockers and warnings with n', async () => {
    const { app } = await open('3', {
      checks: () =>
        checksWith(
          check('certificate', [finding('warning', 'ends soon')]),
          check('space', [finding('blocked', 'no room')]),
          check('cordons', [finding('warning', 'one is cordoned')]),
        ),
    });
    expect(app.lastFrame()).toMatch(/▸ ✖ blocked +space/);
    await app.press('n');
    expect(app.lastFrame()).toMatch(/▸ ▲ warning +certificate/);
    await app.press('n');
    expect(app.lastFrame()).toMatch(/▸ ▲ warning +cordons/);
    await app.press('n');
    expect(app.lastFrame()).toMatch(/▸ ✖ blocked +space/);
  });

  it('reports on n that there are no blockers or warnings', async () => {
    const { app } = await open('3n');
    expect(footer(app)).toContain('n: no other blockers or warnings');
  });

  it('refreshes on r', async () => {
    const { app, upgrade } = await open('3r');
    expect(upgrade.asked).toEqual(['start', 'refresh']);
    expect(app.asked).toEqual(['refresh', 'refresh']);
  });

  it('refreshes automatically with backoff, only while a check blocks and the page is open', async () => {
    const { app, upgrade } = await open('3', { checks: refusals });
    const refreshes = () => upgrade.asked.filter((call) => call === 'refresh').length;
    for (const [ms, count] of [
      [15_000, 1],
      [15_000, 1],
      [15_000, 2],
    ] as const) {
      await app.elapse(ms);
      expect(refreshes()).toBe(count);
    }
    await app.press('1');
    await app.elapse(120_000);
    expect(refreshes()).toBe(2);
    const ready = await open('3');
    await ready.app.elapse(120_000);
    expect(ready.upgrade.asked).toEqual(['start']);
  });

  it('refuses pulls and overrides in a read-only context', async () => {
    const { app, upgrade } = await open('3P', { checks: refusals, readOnly: true });
    expect(footer(app)).toContain('P: this context is read-only');
    await app.press('!');
    expect(footer(app)).toContain('!: this context is read-only');
    expect(upgrade.asked).toEqual(['start']);
  });

  it('re-renders when new data arrives', async () => {
    const { app, upgrade } = await open('3', {
      checks: (_, { pulls }) => (pulls.done ? checksWith() : checksWith(check('health', [], 'the health'))),
    });
    expect(app.lastFrame()).toContain('22 checks passed');
    expect(app.lastFrame()).toContain('… reading');
    upgrade.survey.setState({ pulls: { done: { image, pull: { state: 'pulled' } } } });
    await app.press('');
    expect(app.lastFrame()).toContain('23 checks passed');
    expect(app.lastFrame()).toContain('✔ Ready to');
  });
});

describe('the commands', () => {
  it('are listed in order, with what stays available while each node is down', async () => {
    const { app } = await open('4', { rows: 60, columns: 200 });
    const frame = app.lastFrame();
    expect(frame).toMatch(/✔ Ready to upgrade/);
    const order = ['Before the first node', 'etcd snapshot etcd-', '1 of 3: ryzen', '2 of 3: intel', '3 of 3: m1mac'];
    const places = order.map((text) => frame.indexOf(text));
    expect(places).toEqual(places.toSorted((a, b) => a - b));
    expect(places).not.toContain(-1);
    expect(frame).toContain('while intel is down: etcd 2/3, can lose 0; 2 of 3 control planes');
  });

  it('scroll', async () => {
    const { app } = await open('4', { columns: 80, rows: 24 });
    expect(app.lastFrame()).not.toContain('3 of 3: m1mac');
    await app.press('G');
    expect(app.lastFrame()).toContain('3 of 3: m1mac');
    await app.press('g');
    expect(app.lastFrame()).toContain('Before the first node');
  });

  it('say that they are blocked, and which key shows why', async () => {
    const { app } = await open('4', { checks: refusals });
    expect(app.lastFrame()).toMatch(/✖ Blocked: fix 1 problem before[\s\S]*Press 3 to see the blockers/);
  });

  it('are copied in full, one per line', async () => {
    const { app } = await open('4y', { columns: 60, rows: 20 });
    const copied = app.asked.at(-1) ?? '';
    const lines = copied
      .replace(/^copy /, '')
      .trimEnd()
      .split('\n');
    expect(lines[0]).toBe('# upgrade to v1.13.9: ✔ ready: 24 passed');
    const commands = lines.filter((line) => line !== '' && !line.startsWith('#'));
    expect(commands).toHaveLength(7);
    for (const command of commands) expect(command).toMatch(/^talosctl -e 192\.168\.1\.101 -n 192\.168\.1\.10\d /);
    expect(lines).toContain('# while intel is down: etcd 2/3, can lose 0; 2 of 3 control planes');
    expect(footer(app)).toContain('copied');
  });

  it('are copied commented out while a check blocks', async () => {
    const { app } = await open('4y', { checks: refusals, columns: 60, rows: 20 });
    const lines = (app.asked.at(-1) ?? '')
      .replace(/^copy /, '')
      .trimEnd()
      .split('\n');
    expect(lines[0]).toBe('# upgrade to v1.13.9: ✖ blocked by: images');
    expect(lines.filter((line) => line !== '' && !line.startsWith('#'))).toEqual([]);
    expect(lines.filter((line) => line.startsWith('# talosctl '))).toHaveLength(7);
  });

  it('list the overrides in a comment when copied', async () => {
    const { app } = await open('3!intel\r!m1mac\r4y', { checks: refusals });
    expect(app.asked.at(-1)).toContain('# overridden: ');
    expect(app.asked.at(-1)).toMatch(/^talosctl /m);
  });

  it('are written to a file', async () => {
    const { app } = await open('4w');
    expect(footer(app)).toMatch(/write the commands to: talos-upgrade-v1\.13\.9-\d{8}-\d{6}\.txt/);
    await app.press('\u0015plan.txt\r');
    await app.waitFor('saved plan.txt');
    expect(app.asked.at(-1)).toMatch(/^save plan\.txt: # upgrade to v1\.13\.9/);
  });
});

describe('Kubernetes upgrades', () => {
  it('are planned, checked and started on the pages of the wizard', async () => {
    const blocker = { ...finding('blocked', 'an old flag'), address: intel, canOverride: true };
    const power = fakePower(homelabNodes, ({ overrides }) => ({
      checks: [powerCheck('configuration', [{ ...blocker, isOverridden: overrides.length > 0 }])],
    }));
    const upgrade = fakeUpgrade((chosen) => planFor(homelabNodes, chosen));
    const app = await renderApp(clusterOf(homelabNodes), {
      columns: 80,
      rows: 24,
      upgrade,
      sources: { power },
    });
    await app.press('uKj');
    expect(app.lastFrame()).toMatch(/▸ {3}Kubernetes v1\.35\.\d+ +1 step +newer minor/);
    await app.press('\r');
    const task = { upgrade: { to: expect.stringMatching(/^v1\.35/), drain: false } };
    expect(app.screen.view.getState().power).toMatchObject({ request: { task } });
    expect(app.lastFrame()).toMatch(/↵ see the checks .* or to override/);
    await app.press('g x');
    expect(app.lastFrame()).toMatch(/drain first +yes[\s\S]*upgraded on all nodes/);
    await app.press('4R');
    expect(power.begun).toEqual([]);
    await app.press('3!');
    await app.press('intel');
    await app.press('\r');
    expect(app.lastFrame()).toMatch(/✔ Ready to .*\n.*─ the checks/);
    await app.press('\rR');
    expect(power.begun).toMatchObject([
      { task: { upgrade: { drain: true } }, overrides: [{ check: 'configuration', address: intel }] },
    ]);
    expect(app.screen.view.getState().upgrade.page).toBe('run');
  });

  it('reopen on the target page after closing, and are replaced by choosing a Talos target', async () => {
    const sources = { power: fakePower(homelabNodes) };
    const upgrade = fakeUpgrade((chosen) => planFor(homelabNodes, chosen));
    const app = await renderApp(clusterOf(homelabNodes), { columns: 80, rows: 24, upgrade, sources });
    await app.press('uKj\r4qqu');
    expect(app.lastFrame()).toMatch(/▸1 target[\s\S]*▸ {3}Kubernetes v1\.35/);
    await app.press('\r1');
    expect(app.lastFrame()).toContain('● Kubernetes v1.35');
    await app.press('g\r');
    expect(app.lastFrame()).toMatch(/Ready to upgrade v1\.13/);
  });

  it.each([
    ['uKj\r', /Ready to upgrade Kubernetes to v1\.35\.\d+\./],
    ['uKjj\r', /Ready to upgrade Kubernetes to v1\.35\.\d+, step 1 of 2\./],
  ])('name their step only on a longer way: %j', async (keys, answer) => {
    const sources = { power: fakePower(homelabNodes) };
    const upgrade = fakeUpgrade((chosen) => planFor(homelabNodes, chosen));
    const app = await renderApp(clusterOf(homelabNodes), { columns: 80, rows: 24, upgrade, sources });
    await app.press(keys);
    expect(app.lastFrame()).toMatch(answer);
  });

  it('do not open in a read-only context, and reject an invalid version', async () => {
    const { app } = await open('K\r', { readOnly: true });
    expect(app.screen.view.getState().pages).toEqual(['target']);
    await app.press('Gk\r');
    await app.press('new');
    await app.press('\r');
    expect(footer(app)).toContain('type a version');
  });
});
