import { readFileSync } from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import type { RecoveryChange, RecoveryResult, RecoveryUi } from '../../../source/domain/recovery/guide.ts';
import type { RecoveryRequest } from '../../../source/domain/recovery/session.ts';
import type { ClusterState } from '../../../source/state/cluster.ts';
import { createRecoveryManager } from '../../../source/state/recovery/recoveries.ts';
import { getFocus } from '../../../source/ui/core/view-state.ts';
import { handleKey, handlePaste } from '../../../source/ui/keys/handle-key.ts';
import { formatExitMessage } from '../../../source/ui/run/quit.ts';
import { type AppFrameOptions, renderApp } from '../../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { failingContact, homelabNode } from '../../helpers/nodes.ts';
import { expectFits } from '../../helpers/pictures.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { states } from '../../helpers/states.ts';

afterEach(unmountAllFrames);

const escapeKey = '\u001b';
const wipe: RecoveryChange = {
  title: 'wipe etcd on ryzen',
  word: 'ryzen',
  does: ['ryzen restarts without its etcd data.'],
  commands: ['talosctl reset --system-labels-to-wipe EPHEMERAL -n 192.168.1.101'],
  warnings: ['nothing of its data was saved'],
};

/** The screen with a task that wipes twice; `finish` ends the wipe in progress. */
async function open(cluster: ClusterState = clusterOf(homelabNodes), options: AppFrameOptions = {}, change = wipe) {
  const begun: RecoveryRequest[] = [];
  const done: string[] = [];
  let running = Promise.withResolvers<void>();
  async function work(request: RecoveryRequest, guide: RecoveryUi): Promise<RecoveryResult> {
    begun.push(request);
    guide.phase('wipe');
    for (const turn of ['first', 'second']) {
      await guide.confirmChange(change);
      done.push(turn);
      running = Promise.withResolvers<void>();
      await running.promise;
      await guide.notify('done', `the ${turn} one is wiped`);
    }
    return { kind: 'complete', lines: ['etcd is restored.', { command: 'kubectl rollout restart' }] };
  }
  const recovery = createRecoveryManager({ blocker: () => null, work });
  const app = await renderApp(cluster, { columns: 80, rows: 24, ...options, sources: { recovery } });
  async function type(...keys: readonly string[]): Promise<void> {
    for (const key of keys) await app.press(key);
  }
  return {
    ...app,
    recovery,
    begun,
    done,
    type,
    focus: () => getFocus(app.screen.view.getState()),
    note: () => app.screen.view.getState().note,
    async start() {
      await type('V', '\r', 'backup.db', '\r', 'c');
      await app.elapse(400);
    },
    async finish() {
      running.resolve();
      await app.press('j');
    },
  };
}

describe('the plan', () => {
  it('for a backup offers all options of the CLI command', async () => {
    const { type, lastFrame, begun } = await open();
    await type('b', 'j', '\r', '0', '\r');
    expect(lastFrame()).toContain('type a number from 1 to 9999');
    await type('\u007f', '7', '\r', 'j', '\r', 'age1abc', '\r', 'j');
    expectFits(lastFrame(), { columns: 80, rows: 24 });
    expect(lastFrame()).toMatch(/etcd snapshot \/state\/snapshots\/ --keep 7\s+--age-recipient age1abc/);
    await type('c');
    expect(begun).toEqual([{ task: 'backup', path: '/state/snapshots/', keep: 7, recipients: ['age1abc'] }]);
  });

  it('for a restore opens with the cluster down, requires a snapshot, and rejects a secret key', async () => {
    const { type, note, recovery, begun, lastFrame } = await open(states['the view lost']);
    await type(':', 'restore', '\r', 'c');
    expect([note(), begun]).toEqual(['c: choose a snapshot first', []]);
    await type('j', '\r', 'AGE-SECRET-KEY-1ABCDEFGHIJKLMNOP', '\r');
    expect(lastFrame()).toContain('this is a secret key');
    expect(recovery.getState().draft).toMatchObject({ ageIdentity: null });
  });

  it.each([24, 50])('has its answer in row 2 of %i, and starts on Enter in its last row', async (rows) => {
    const { type, lastFrame, begun, done, elapse } = await open(undefined, { rows });
    await type('b');
    expect(lastFrame().split('\n')[1]).toContain('Back up etcd');
    await type('G', '\r');
    expect(begun).toHaveLength(1);
    await elapse(400);
    await type('\r', escapeKey, '\r', '\r');
    expect(done).toEqual([]);
  });

  it('for a restore lists the same steps as the manual', async () => {
    const { type, lastFrame } = await open();
    await type('V');
    const manual = readFileSync('docs/backup.md', 'utf8').split('The restore has five steps')[1] ?? '';
    const steps = manual.toLowerCase().match(/(?<=^\d\. \*\*)[a-z ]+/gm);
    expect(steps).toHaveLength(5);
    expect(/order +([\s\S]*?)\n\s*▸/.exec(lastFrame())?.[1]?.replace(/\s+/g, ' ').split(', ')).toEqual(steps);
  });

  it('is refused in read-only mode, except for a backup', async () => {
    const { type, note, focus } = await open(clusterOf(homelabNodes, { readOnly: true }));
    for (const key of ['V', 'P']) {
      await type(key);
      expect(note()).toBe(`${key}: this context is read-only`);
    }
    await type('b');
    expect(focus()).toBe('recovery-plan');
  });
});

it.each([['jjP'], ['ejjP']])('%s replaces the selected dead machine', async (keys) => {
  const gone = homelabNode('m1mac', {}, { contact: failingContact(3) });
  const { type, begun } = await open(clusterOf([homelabNode('ryzen'), homelabNode('intel'), gone]));
  await type(...keys);
  expect(begun).toEqual([{ task: 'replace', address: '192.168.1.103', name: 'm1mac' }]);
});

it('the etcd page offers a restore when quorum is lost', async () => {
  const gone = (name: 'intel' | 'm1mac') => homelabNode(name, {}, { contact: failingContact(3) });
  const { type, lastFrame } = await open(clusterOf([homelabNode('ryzen'), gone('intel'), gone('m1mac')]));
  await type('e');
  expect(lastFrame()).toContain('V restore');
});

describe('a recovery step', () => {
  it('shows its command and warnings, and requires the typed word and a separate Enter', async () => {
    const { start, type, screen, done, lastFrame } = await open();
    await start();
    expect(lastFrame()).toContain(wipe.commands[0]);
    expect(lastFrame()).toContain('risk        nothing of its data was saved');
    await type('\r', 'intel', '\r');
    handlePaste('ryzen', screen);
    await type('\r', 'ryzen');
    handleKey('enter', screen, false);
    await type('\u001b[A');
    expect(done).toEqual([]);
    await type('\r');
    expect(done).toEqual(['first']);
  });

  it('ignores type-ahead and responses to an earlier prompt', async () => {
    const { start, type, finish, done, elapse, recovery, lastFrame, focus } = await open();
    await start();
    const ticket = recovery.getState().session?.question?.ticket ?? 0;
    await type('ryzen', '\r');
    await finish();
    expect(lastFrame()).toMatch(/down +Kubernetes, until etcd runs again/);
    recovery.answer(ticket, 'ryzen');
    await type('\r', 'ryzen', '\r');
    expect(done).toEqual(['first']);
    await elapse(400);
    await type('ryzen', '\r');
    await finish();
    expect(lastFrame()).toMatch(/✔ etcd is restored\.[\s\S]*kubectl rollout restart/);
    await type('\r');
    expect(focus()).toBe('table');
  });

  it('is not confirmed while its command is below the edge of the screen', async () => {
    const long = { ...wipe, warnings: Array.from({ length: 20 }, (_, at) => `volume ${at} is lost`) };
    const { start, type, done, lastFrame } = await open(undefined, {}, long);
    await start();
    expect(lastFrame()).toContain('read to the end, then confirm');
    await type('ryzen', '\r');
    expect([done, lastFrame().includes(wipe.commands[0] ?? '')]).toEqual([[], false]);
    await type('\u001b[6~', '\u001b[6~');
    expect(lastFrame()).toContain(wipe.commands[0]);
    await type('ryzen', '\r');
    expect(done).toEqual(['first']);
  });
});

describe('leaving', () => {
  it('before the first change cancels the restore permanently', async () => {
    const { start, type, recovery, done, note } = await open();
    await start();
    const ticket = recovery.getState().session?.question?.ticket ?? 0;
    await type(escapeKey, 'q');
    expect(note()).toBe('restore canceled; this attempt changed nothing');
    recovery.answer(ticket, 'ryzen');
    await type('j');
    expect([done, recovery.getState().session]).toEqual([[], null]);
  });

  it('after the first change reports the restore as unfinished, and V returns to it', async () => {
    const { start, type, note, focus, asked, lastFrame, screen, recovery, finish, elapse } = await open();
    await start();
    await type('ryzen', '\r', 'x');
    expect(note()).toMatch(/^x: .* is in progress/);
    await type('q');
    expect(note()).toBe('the restore is not finished; press V to return to it');
    expect(screen.notice(screen.cluster())).toContain('▲ etcd is being restored');
    await type('b');
    expect(note()).toMatch(/^b: the restore is in progress/);
    await type('q');
    expect([focus(), asked]).toEqual(['quit', []]);
    expect(lastFrame()).toMatch(/its result is not\s+checked/);
    expect(formatExitMessage(screen.upgrade.run, recovery, formatUnboundStep)).toMatch(
      /not finished.* etcd restore backup\.db$/,
    );
    await type(escapeKey, 'V');
    await finish();
    await elapse(400);
    await type(escapeKey, 'x');
    expect(lastFrame()).toMatch(/The restore has stopped, and is not finished\.[\s\S]*r start again/);
  });
});
