import { afterEach, describe, expect, it, vi } from 'vitest';
import { formatSelection } from '../../source/domain/logs/container-selection.ts';
import { loadRegexEngine } from '../../source/domain/logs/regex.ts';
import type { LogMark } from '../../source/domain/logs/ring.ts';
import { createKernelLogSource, createServiceLogSource } from '../../source/domain/logs/source.ts';
import { openLogAt } from '../../source/ui/logs/open-at.ts';
import { type AppFrame, type AppFrameOptions, renderApp } from '../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { noteOrFooter } from '../helpers/footer.ts';
import { homelabNode, readAt } from '../helpers/nodes.ts';
import { expectAtEverySize, expectFits, type Size } from '../helpers/pictures.ts';
import { unmountAllFrames } from '../helpers/render.tsx';

afterEach(unmountAllFrames);
await loadRegexEngine();

const etcd = createServiceLogSource('192.168.1.101', 'etcd');
const kubelet = createServiceLogSource('192.168.1.101', 'kubelet');
const kernel = createKernelLogSource('192.168.1.102');
const homelab = clusterOf([...homelabNodes]);
const escapeKey = '\u001b';
const clear = '\u0015';

const timeOf = (second: number): string => new Date(readAt - 3_600_000 + second * 1000).toISOString();
const numbered = (from: number, to: number): readonly string[] =>
  Array.from({ length: to - from + 1 }, (_, index) => `${timeOf(from + index)} line ${from + index}.`);

const range = (count: number) => Array.from({ length: count }, (_, index) => index);
const levels = ['info', 'warn', 'info', 'error', 'debug'] as const;
const etcdLines = range(20).map(
  (index) =>
    `{"level":"${levels[index % 5]}","ts":"${timeOf(index * 3)}","caller":"etcdserver/v3_server.go:912","msg":"apply request took too long","took":"1${index}.2ms","expected-duration":"100ms"}`,
);
const kubeletLines = range(20).map(
  (index) =>
    `I1123 04:00:${String(index * 3 + 1).padStart(2, '0')}.000000    2089 kubelet_volumes.go:163] "Cleaned up" podUID="${index}" path="/var/节点-${index}/👍/e\u0301"`,
);
const kernelLines = range(20).map(
  (index) => `kern: ${index % 6 === 0 ? 'err' : 'info'}: [${timeOf(index * 3 + 2)}]: nvme0: request ${index} timed out`,
);

/** The log of the kubelet as a page of its own, with lines 1 to `count`. */
async function openLog(count: number, options: AppFrameOptions = {}): Promise<AppFrame> {
  const app = await renderApp(homelab, { columns: 80, rows: 24, ...options });
  await app.press('lf');
  app.showLines(kubelet, numbered(1, count));
  await app.press('');
  return app;
}

/** Chooses three logs, and has lines come to all of them. */
async function openThree(size: Size): Promise<AppFrame> {
  const app = await renderApp(homelab, size);
  await app.press('L');
  for (const words of ['etcd ryzen', 'kubelet ryzen', 'kernel intel']) await app.press(`${clear}${words}\t`);
  await app.press('\r');
  app.showLines(etcd, etcdLines);
  app.showLines(kubelet, kubeletLines);
  app.showLines(kernel, kernelLines);
  await app.press('');
  return app;
}

const log = ({ screen }: AppFrame) => screen.view.getState().log;
const answerOf = ({ lastFrame }: AppFrame): string => lastFrame().split('\n')[1] ?? '';
const titleOf = ({ lastFrame }: AppFrame): string => lastFrame().split('\n')[2] ?? '';
const footerOf = ({ lastFrame }: AppFrame): string => noteOrFooter(lastFrame()).trim();
/** The numbers of the lines on the page. */
const shownLines = ({ lastFrame }: AppFrame): readonly number[] =>
  [...lastFrame().matchAll(/ line (\d+)\./g)].map(([, number]) => Number(number));
/** The number of the line under the cursor; null while none is. */
function cursorOf({ lastFrame }: AppFrame): number | null {
  const found = /^[▸◆].* line (\d+)\./m.exec(lastFrame());
  return found ? Number(found[1]) : null;
}

/** Whether lines are still scanned for the search or the filter. */
const isLooking = (app: AppFrame): boolean => {
  const { reader } = app.screen;
  return [reader.hits(log(app)), reader.passed(log(app))].some((found) => found && found.progress < 1);
};

/** The frames after each of these keys. */
async function framesAfter(app: AppFrame, keys: readonly string[]): Promise<readonly string[]> {
  const frames: string[] = [];
  for (const key of keys) {
    await app.press(key);
    do await app.press('');
    while (isLooking(app));
    frames.push(app.lastFrame());
  }
  return frames;
}

describe('at every size', () => {
  it('renders several logs with search, filter, wrapping, raw mode and relative times', async () => {
    const keys = ['', '/took\r', `${escapeKey}`, '&request -/\\b1[0-4] timed/\re', 'w', 'o', 'wt', 'ott'];
    await expectAtEverySize(async (size) => framesAfter(await openThree(size), keys), {
      inShort: /\b(?:ryz|int)\/\w+/g,
    });
  });

  it('renders the resumed, gap, reboot and stalled markers', async () => {
    await expectAtEverySize(async (size) => {
      const app = await openLog(5, size);
      const ring = app.archive.open(kubelet);
      for (const kind of ['resumed', 'gap', 'reboot', 'stalled'] satisfies LogMark['kind'][]) {
        app.archive.mark(ring, { kind, from: readAt - 61_000, to: readAt });
      }
      app.showLines(kubelet, numbered(6, 9));
      await app.press('');
      return framesAfter(app, ['kkkkk\r', 'q']);
    });
  });

  it('renders selected and marked lines, and the line details', async () => {
    await expectAtEverySize(async (size) => framesAfter(await openThree(size), ['kkkmkkmkkvkkk', '\r']), {
      inShort: /\b(?:ryz|int)\/\w+/g,
    });
  });

  it('renders the log picker', async () => {
    await expectAtEverySize(async (size) => framesAfter(await openThree(size), ['aetcd']));
  });

  it('renders an input field with an error', async () => {
    await expectAtEverySize(async (size) => framesAfter(await openLog(50, size), ['&etcd /(un']));
  });
});

describe('small terminals', () => {
  const name = '节点'.repeat(30);
  const hostile = clusterOf([homelabNode('ryzen', { hostname: name }), homelabNode('intel', { hostname: `${name}2` })]);

  it.each([
    [20, 5],
    [20, 4],
    [20, 3],
    [40, 10],
    [80, 24],
    [101, 30],
  ] as const)('of %i×%i fit every page, even with hostile node names and log lines', async (columns, rows) => {
    const app = await renderApp(hostile, { columns, rows });
    await app.press('L');
    expectFits(app.lastFrame(), { columns, rows });
    await app.press('kubelet all\r');
    const other = createServiceLogSource('192.168.1.102', 'kubelet');
    app.showLines(kubelet, [...kubeletLines, `${timeOf(70)} ${'e\u0301👨‍👩‍👧'.repeat(300)}`]);
    app.showLines(other, ['节'.repeat(200), `${timeOf(71)} ${'\u0301'.repeat(50)}`, '']);
    app.showStatus(other, 'waiting', `no response from ${name}`);
    await app.press('');
    const keys = [
      '',
      '/节',
      '\r',
      'k',
      'w',
      'o',
      'l',
      'm',
      '\r',
      'q',
      '&/(',
      escapeKey,
      's',
      escapeKey,
      'T',
      'x\r',
      escapeKey,
      '?',
      'q',
      'q',
    ];
    for (const key of keys) {
      await app.press(key);
      expectFits(app.lastFrame(), { columns, rows });
    }
  });
});

describe('pause', () => {
  it('freezes the visible lines and counts new ones until G resumes following', async () => {
    const app = await openLog(50);
    expect(shownLines(app).at(-1)).toBe(50);
    await app.press('G');
    expect(footerOf(app)).toBe('G: already following');
    await app.press('k');
    expect(cursorOf(app)).toBe(50);
    const before = shownLines(app);
    app.showLines(kubelet, numbered(51, 62));
    await app.waitFor('Paused: 12 new lines.');
    expect(shownLines(app)).toEqual(before);
    await app.press('G');
    expect(answerOf(app)).toContain('● Following.');
    expect(shownLines(app)).toEqual(range(19).map((index) => 44 + index));
  });

  it('ends on scrolling past the last line; g jumps to the first', async () => {
    const app = await openLog(50);
    await app.press('g');
    expect(cursorOf(app)).toBe(1);
    await app.press('\u0004\u0004\u0004');
    expect(answerOf(app)).toContain('● Following.');
  });
});

describe('search', () => {
  it('runs upwards while typing, steps with n and N, and reports when matches run out', async () => {
    const app = await openLog(50);
    await app.press('n');
    expect(footerOf(app)).toBe('n: no search yet; press / to search');
    await app.press('/line 2');
    expect(cursorOf(app)).toBe(29);
    await app.press('5');
    expect(cursorOf(app)).toBe(25);
    await app.press('\u007f\r');
    expect(cursorOf(app)).toBe(29);
    expect(titleOf(app)).toContain('/ line 2: 11 lines');
    await app.press('N');
    expect(cursorOf(app)).toBe(28);
    await app.press('nn');
    const note = 'no more matches';
    expect(footerOf(app)).toBe(`${note} below; N searches up`);
    await app.press('k');
    expect(footerOf(app)).not.toContain(note);
    await app.press('G');
    await app.press('/nowhere\rn');
    // It follows: there is nothing below.
    expect(footerOf(app)).toBe('no line matches nowhere');
  });

  it('jumps to a match in a large log even if it is found after Enter was pressed', async () => {
    const app = await openLog(0, { memoryBytes: 20_000_000 });
    app.showLines(kubelet, [`${timeOf(0)} the one line 0.`, ...numbered(1, 100_000)]);
    await app.press('/the one\r');
    const patience = { timeout: 60_000 };
    await vi.waitFor(async () => {
      await app.press('');
      expect(cursorOf(app)).toBe(0);
    }, patience);
    await app.press('G');
    await app.press('/nowhere\r');
    await vi.waitFor(async () => {
      await app.press('');
      expect(footerOf(app)).toBe('no line matches nowhere');
    }, patience);
  });

  it('restores the previous position on Escape, whether following or paused', async () => {
    const app = await openLog(50);
    await app.press('/line 7');
    await app.press(escapeKey);
    expect(answerOf(app)).toContain('● Following.');
    expect(log(app).search).toBe('');
    await app.press('kkkk');
    await app.press('/line 7');
    expect(cursorOf(app)).toBe(7);
    await app.press(escapeKey);
    expect(cursorOf(app)).toBe(47);
  });

  it('keeps the previous matches while a regular expression is incomplete', async () => {
    const app = await openLog(50);
    await app.press('/line 7\r/');
    await app.press('/line [');
    expect(footerOf(app)).toContain('✖ the regular expression is not finished');
    expect(titleOf(app)).toContain('/ line 7: 1 line');
    await app.press('\r');
    expect(log(app).field).not.toBeNull();
    await app.press('89]/\r');
    expect(log(app).field).toBeNull();
    expect(titleOf(app)).toContain(': 2 lines');
  });

  it('forgets its starting position if the displayed log changes meanwhile', async () => {
    const app = await openLog(50);
    await app.press('kkk');
    await app.press('/line 7');
    app.show(clusterOf([homelabNode('intel'), homelabNode('m1mac')]));
    app.showLines(createServiceLogSource('192.168.1.102', 'kubelet'), numbered(1, 30));
    await app.waitFor('intel');
    await app.press(escapeKey);
    expect(log(app).pause).toBeNull();
    expect(shownLines(app).at(-1)).toBe(30);
  });
});

describe('filter and level', () => {
  it('apply while typing; an invalid filter shows an error and changes nothing', async () => {
    const app = await openLog(50);
    await app.press('&/line 4.\\./');
    expect(shownLines(app)).toEqual(range(10).map((index) => 40 + index));
    await app.press(' /(/');
    expect(footerOf(app)).toMatch(/✖ invalid regular expression/);
    expect(shownLines(app)).toEqual(range(10).map((index) => 40 + index));
    await app.press(escapeKey);
    expect(shownLines(app)).toHaveLength(19);
    await app.press('&-line\r');
    expect(app.lastFrame()).toContain('No lines match the filter. Esc clears it.');
  });

  it('accept a time of day, as in their own example', async () => {
    const app = await openLog(50);
    await app.press('&since:04:20');
    expect(footerOf(app)).toMatch(/since:04:20/);
    expect(footerOf(app)).not.toContain('✖');
  });

  it('fill the page with earlier lines when few lines match', async () => {
    const app = await openLog(200);
    await app.press('kkkk');
    await app.press('&/0\\.$/\r');
    expect(shownLines(app)).toEqual(range(19).map((index) => 10 * (index + 2)));
    expect(cursorOf(app)).toBe(200);
    await app.press(escapeKey);
    expect(cursorOf(app)).toBe(197);
  });

  it('e cycles through the levels', async () => {
    const app = await openThree({ columns: 80, rows: 24 });
    const words = [];
    for (const _ of range(4)) {
      await app.press('e');
      words.push(footerOf(app));
    }
    expect(words).toEqual([
      'info and worse only, including their continuation lines',
      'warning and worse only, including their continuation lines',
      'errors only, including their continuation lines',
      'lines of every level',
    ]);
  });

  it('make keys act on the visible cursor line when the original one is filtered out', async () => {
    const app = await openLog(50);
    await app.press('kkk');
    await app.press('&-/7\\.$/\r');
    expect(cursorOf(app)).toBe(48);
    await app.press('y');
    await app.press('m\r');
    expect(app.asked).toEqual([`copy ${timeOf(48)} line 48.\n`]);
    expect(app.lastFrame()).toContain('line 48.');
    await app.press('q');
    expect(app.lastFrame()).toMatch(/^◆.*line 48\./m);
  });
});

const right = '\u001b[C';
const left = '\u001b[D';

describe('the line display', () => {
  it('scrolls horizontally only as far as the lines extend', async () => {
    const app = await openLog(5);
    await app.press(left);
    expect(footerOf(app)).toBe('←: already at the start of the lines');
    await app.press(right);
    expect(footerOf(app)).toBe('→: already at the end of the lines');
    app.showLines(kubelet, [`${timeOf(6)} ${'x'.repeat(70)}end`]);
    await app.waitFor('xxx…');
    await app.press(right);
    expect(app.lastFrame()).toContain('xend');
    await app.press(right.repeat(5));
    expect(log(app).shift).toBe(60);
    await app.press('w');
    expect(log(app).shift).toBe(0);
    await app.press(right);
    expect(footerOf(app)).toBe('→: long lines are wrapped');
  });

  it('pages by the number of visible lines when they are wrapped', async () => {
    const app = await openLog(0);
    const long = numbered(1, 40).map((line) => `${line} ${'x'.repeat(300)}`);
    app.showLines(kubelet, long);
    await app.press('wg');
    const first = shownLines(app);
    expect(first).toHaveLength(4);
    await app.press('\u0004');
    expect(cursorOf(app)).toBe(4);
    await app.press('\u0004');
    expect(shownLines(app)).toContain(5);
  });

  it('cycles the time format with t, and shows raw lines with o', async () => {
    const app = await openLog(3);
    const line = () => app.lastFrame().split('\n')[3]?.trimEnd();
    await app.press('t');
    expect(line()).toBe(' 04:00:01   line 1.');
    await app.press('t');
    expect(line()).toBe('   59 min   line 1.');
    await app.press('o');
    expect(line()).toBe(` ${timeOf(1)} line 1.`);
  });

  it('jumps to a typed time, and rejects an invalid one', async () => {
    const app = await openLog(50);
    await app.press(`T${timeOf(20)}\r`);
    expect(cursorOf(app)).toBe(20);
    expect(footerOf(app)).toMatch(/^first line at or after 2026-11-23 \S+$/);
    await app.press('T2020-01-01\r');
    expect(cursorOf(app)).toBe(1);
    expect(footerOf(app)).toMatch(/^the first line is from 2026-11-23 \S+, after 2020-01-01 00:00:00$/);
    await app.press(`T${timeOf(20)}\r`);
    await app.press('Tsoon\r');
    expect(footerOf(app)).toContain('✖ not a time');
    await app.press(`${clear}2030-01-01\r`);
    expect(footerOf(app)).toContain('✖ no lines since 2030-01-01 00:00:00');
    await app.press(escapeKey);
    expect(cursorOf(app)).toBe(20);
  });

  it('gives the time of the last line if the log ends before the time that was asked for', async () => {
    const app = await openLog(50);
    await app.press('T2030-01-01\r');
    expect(footerOf(app)).toMatch(/; last at \d\d/);
    await app.press(escapeKey);
    await app.press('&since:2030-01-01\r');
    expect(app.lastFrame()).toMatch(/No lines after 2026-11-23 \S+ Esc clears the filter/);
  });
});

describe('exporting lines', () => {
  it('copies the selection, the marked lines, or the line under the cursor', async () => {
    const app = await openLog(50);
    await app.press('y');
    await app.press('');
    expect(footerOf(app)).toBe('copied');
    expect(cursorOf(app)).toBe(50);
    await app.press("'");
    expect(footerOf(app)).toBe("': no marked lines; press m to mark one");
    await app.press('kvkky');
    await app.press('');
    expect(footerOf(app)).toBe('copied');
    expect(log(app).selectionStart).toBeNull();
    await app.press('mkkkmG');
    await app.press("'");
    expect(cursorOf(app)).toBe(44);
    await app.press("'");
    expect(cursorOf(app)).toBe(47);
    await app.press('Gy');
    const line = (number: number) => `${timeOf(number)} line ${number}.\n`;
    expect(app.asked).toEqual([
      `copy ${line(50)}`,
      `copy ${line(47)}${line(48)}${line(49)}`,
      `copy ${line(44)}${line(47)}`,
    ]);
    const empty = await openLog(0);
    await empty.press('\r');
    expect(footerOf(empty)).toBe('↵: no lines here yet');
  });

  it('saves either the filtered lines or all lines', async () => {
    const app = await openLog(3);
    await app.press('&"line 2"\rs');
    expect(footerOf(app)).toMatch(/^save these lines in …-folder\/talos as: ryzen-kubelet-\d{8}-\d{6}\.log/);
    await app.press(`${clear}here.log\r`);
    await app.press('');
    expect(footerOf(app)).toBe('saved here.log');
    await app.press(`S${clear}`);
    await app.paste('all.log\n');
    await app.press('\r');
    const line = (number: number) => `${timeOf(number)} line ${number}.`;
    expect(app.asked).toEqual([`save here.log: ${line(2)}`, `save all.log: ${line(1)}|${line(2)}|${line(3)}`]);
    expect(titleOf(app)).toContain('& "line 2": 1 line');
  });

  it('keeps the prompt open and shows the error when saving fails', async () => {
    const save = vi.fn(async () => ({ problem: 'not saved: no room' }));
    const app = await openLog(3, { exporter: { save } });
    await app.press('s\r');
    await app.press('');
    expect(footerOf(app)).toContain('✖ not saved: no room');
    await app.press('x');
    expect(footerOf(app)).not.toContain('✖');
  });

  it('does not disturb the current input when a save finishes late', async () => {
    const done: ((result: { sentence: string } | { problem: string }) => void)[] = [];
    const save = () =>
      new Promise<{ sentence: string } | { problem: string }>((resolve) => {
        done.push(resolve);
      });
    const app = await openLog(50, { exporter: { save } });
    await app.press('s\r');
    await app.press(escapeKey);
    await app.press('/line 7');
    done[0]?.({ sentence: 'saved' });
    await app.press('');
    // Another field is open by now, and stays.
    expect(log(app).field?.kind).toBe('search');
    await app.press(escapeKey);
    await app.press('s\r');
    await app.press(escapeKey);
    done[1]?.({ problem: 'no room' });
    await app.press('');
    expect(log(app).field).toBeNull();
  });

  it('opens them in the pager or editor, and reports a failure', async () => {
    const app = await openLog(2);
    await app.press('pE');
    const lines = numbered(1, 2).join('|');
    expect(app.asked).toEqual([`pager ryzen kubelet: ${lines}`, `editor ryzen kubelet: ${lines}`]);
    const failing = await openLog(2, { exporter: { open: async () => 'no pager' } });
    await failing.press('p');
    await failing.press('');
    expect(footerOf(failing)).toBe('no pager');
  });

  it('refuses to copy more than 100,000 lines', async () => {
    const app = await openLog(100_002, { memoryBytes: 64_000_000 });
    await app.press('kvgy');
    expect(footerOf(app)).toBe('more than 100,000 lines; select fewer, or press s to save them');
    expect(app.asked).toEqual([]);
  });

  it('prefixes each line with its source when several logs are shown', async () => {
    const app = await openThree({ columns: 80, rows: 24 });
    await app.press('ky');
    expect(app.asked[0]).toMatch(/^copy (intel kernel|ryzen kubelet|ryzen etcd): /);
  });
});

describe('the log picker', () => {
  const picked = (app: AppFrame) =>
    log(app).picked?.map((target) =>
      target.kind === 'selection' ? formatSelection(target) : `${target.address} ${target.name}`,
    ) ?? null;

  it('opens the log under the cursor, or all logs checked with Tab', async () => {
    const app = await openLog(3);
    await app.press('aetcd ryz\r');
    expect(picked(app)).toEqual(['192.168.1.101 etcd']);
    await app.press('a');
    await app.press(`etcd ryz\t${clear}kernel intel\t${clear}kubelet m1\t\r`);
    expect(picked(app)).toEqual(['192.168.1.101 etcd', '192.168.1.102 kernel', '192.168.1.103 kubelet']);
    expect(app.logs.at(-1)).toBe('192.168.1.101 etcd, 192.168.1.102 kernel, 192.168.1.103 kubelet');
    await app.press('a\t');
    await app.press(escapeKey);
    expect(picked(app)).toHaveLength(3);
    await app.press('a\t\r');
    expect(picked(app)).toBeNull();
  });

  it('reopens without marks, and names the selected service', async () => {
    const app = await openLog(3);
    await app.press('aall logs\ra');
    expect(app.screen.view.getState().picker.chosen).toEqual([]);
    expect(app.lastFrame()).toMatch(/the selected service +\w+ on ryzen/);
  });

  it('ignores Enter when nothing matches', async () => {
    const app = await openLog(3);
    await app.press('anon sense\r');
    expect(app.lastFrame()).toContain('no match; type');
    await app.paste('\u0007etcd\n');
    expect(app.screen.view.getState().picker.query.text).toBe('non senseetcd');
    await app.press(escapeKey);
    expect(picked(app)).toBeNull();
    expect(log(app).isFull).toBe(true);
  });

  it('says that it is still reading, while a match may come', async () => {
    const app = await openLog(3, { readContainers: () => new Promise(() => {}) });
    await app.press('ashop cart');
    expect(app.lastFrame()).toContain('reading the containers …');
  });

  it('loads containers for a few nodes at a time, and reports failures', async () => {
    const answers: ((read: readonly { id: string; isRunning: boolean }[] | { message: string }) => void)[] = [];
    const app = await openLog(3, {
      readContainers: () =>
        new Promise((resolve) => {
          answers.push(resolve);
        }),
    });
    await app.press('acontainers ryz\r');
    // Of each node once, however often it is asked for.
    expect(answers).toHaveLength(3);
    expect(app.lastFrame()).toMatch(/Kubernetes containers +ryzen \(loading …\)/);
    answers[0]?.({ message: 'not allowed' });
    await app.waitFor('ryzen: not allowed (↵ retries)');
    await app.press('\r');
    answers[3]?.([{ id: 'kube-system/pod:a:1', isRunning: true }]);
    answers[1]?.([{ id: 'kube-system/other:a:2', isRunning: true }]);
    await app.press(`${clear}container a`);
    await app.waitFor(/container a +its pods, now and later/);
    await app.press(`${clear}pod:a`);
    await app.waitFor(/container kube-system\/pod:a:1 +ryzen/);
    await app.press('\r');
    expect(picked(app)).toEqual(['192.168.1.101 kube-system/pod:a:1']);
    // They may be others by the next time.
    await app.press('acontainers ryz');
    expect(app.lastFrame()).toContain('(loading …)');
  });

  it('keeps the cursor on its row when containers load above it', async () => {
    let answer: (read: readonly { id: string; isRunning: boolean }[]) => void = () => {};
    const app = await openLog(3, {
      readContainers: () =>
        new Promise((resolve) => {
          answer = resolve;
        }),
    });
    await app.press('acontainers');
    await app.press('\r\u001b[B');
    expect(app.lastFrame()).toMatch(/▸.*containers +intel/);
    answer(range(5).map((index) => ({ id: `containers-${index}`, isRunning: true })));
    await app.waitFor('containers-4');
    expect(app.lastFrame()).toMatch(/▸.*containers +intel/);
  });
});

describe('going back', () => {
  it('takes one step per Escape, while f or q leaves full screen immediately', async () => {
    const app = await openLog(50);
    await app.press('&line\r');
    await app.press('/7\r');
    await app.press('v');
    for (const left of [{ selectionStart: null }, { search: '' }, { filter: '' }]) {
      await app.press(escapeKey);
      expect(log(app)).toMatchObject(left);
    }
    expect(log(app).isFull).toBe(true);
    await app.press(escapeKey);
    expect(log(app).isFull).toBe(false);
    await app.press('ff');
    expect(log(app).isFull).toBe(false);
    await app.press('fq');
    expect(log(app).isFull).toBe(false);
    expect(app.asked).toEqual([]);
    await app.press(escapeKey);
    expect(app.screen.view.getState().pane).toBe('table');
  });

  it('from the line details happens automatically when their log disappears', async () => {
    const app = await openLog(50);
    await app.press('k\r');
    expect(app.lastFrame()).toContain('log line');
    app.show(clusterOf([homelabNode('intel')]));
    await app.press('');
    expect(app.lastFrame()).not.toContain('log line');
  });

  it('from the details of a dropped line still lets another line be opened', async () => {
    const app = await openLog(50, { memoryBytes: 40_000 });
    await app.press('k\r');
    app.showLines(kubelet, numbered(51, 3000));
    await app.press('?q');
    await app.press('q');
    await app.press('\r');
    expect(app.lastFrame()).toMatch(/line \d+\./);
  });
});

it('does not redraw an idle screen for a finished search', async () => {
  const app = await openLog(2000);
  await app.press('/line 7\r');
  const { scanRevision } = log(app);
  app.showStatus(kubelet, 'following');
  await app.press('');
  expect(log(app).scanRevision).toBe(scanRevision);
});

describe('a log opened at a given time', () => {
  it('pauses there once its lines have arrived', async () => {
    const app = await renderApp(homelab, { columns: 80, rows: 24 });
    const moment = { at: Date.parse(timeOf(40)), isBeforeBoot: false };
    const later = vi.spyOn(app.screen, 'later').mockReturnValue(() => {});
    const look = () => later.mock.lastCall?.[1]();
    openLogAt(app.screen, kubelet.address, { id: 'kubelet', ...moment });
    look();
    app.showLines({ ...kubelet, moment }, numbered(1, 200));
    look();
    const cursor = log(app).pause?.cursor;
    expect(cursor?.ring.text(cursor.line)).toContain('line 40.');
  });

  it.each([
    ['kernel', 'earlier-boot'],
    ['kubelet', 'service'],
  ])('is for %s the %s log if the machine has rebooted since', async (id, kind) => {
    const app = await renderApp(homelab, { columns: 80, rows: 24 });
    openLogAt(app.screen, kubelet.address, { id, at: 1, isBeforeBoot: false });
    expect(log(app).picked).toMatchObject([{ kind, moment: { at: 1 } }]);
  });
});

it('shows only warnings on the overview, and all lines once the log has focus', async () => {
  const app = await renderApp(homelab, { columns: 120, rows: 40 });
  const line = (level: string, text: string) => `${level}1123 04:00:01.000000    2089 kubelet.go:163] "${text}"`;
  app.showLines(kubelet, [line('I', 'chatter')]);
  await app.press('');
  expect(app.lastFrame()).toContain('Nothing unusual.');
  app.showLines(kubelet, [line('W', 'slow-disk')]);
  await app.press('');
  const shown = () => ['chatter', 'slow-disk'].filter((text) => app.lastFrame().includes(text));
  expect(shown()).toEqual(['slow-disk']);
  await app.press('l');
  expect(shown()).toEqual(['chatter', 'slow-disk']);
});
