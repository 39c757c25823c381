import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { RunState } from '../../../../source/domain/run/types.ts';
import { buildSnapshotFile } from '../../../../source/simulator/etcd/etcd-data.ts';
import { createJournal } from '../../../../source/state/run/journal.ts';
import { updateStore } from '../../../../source/state/store.ts';
import type { CallResult, RunnerCall } from '../../../../source/talosctl/runner.ts';
import { snapshotFile } from '../../../helpers/etcd-snapshot.ts';
import { answer } from '../../../helpers/fake-runner.ts';
import { type HandlerLab, passUntil, startHandlerLab } from '../../../helpers/handler-lab.ts';

beforeEach(() => vi.useFakeTimers({ now: Date.parse('2026-11-23T05:00:00Z') }));
afterEach(() => vi.useRealTimers());

const never = new AbortController().signal;
const content = snapshotFile();
const saved = (file: string, bytes: number): CallResult =>
  answer({ stdout: `etcd snapshot saved to "${file}" (${bytes} bytes)\n` });

const isSnapshot = ({ command }: RunnerCall): boolean => command[1] === 'snapshot';
const isPull = ({ command }: RunnerCall): boolean => command[1] === 'pull';

/** talosctl as it writes a snapshot, which the practice cluster in this process does not. */
function writesSnapshots(lab: HandlerLab, data = content): void {
  lab.intercept = (call) => {
    if (!isSnapshot(call)) return undefined;
    const file = call.command[2] ?? '';
    writeFileSync(file, data);
    return Promise.resolve(saved(file, data.length));
  };
}

const prepare = (lab: HandlerLab, state: RunState, signal = never) =>
  passUntil(lab.handlers.prepare(state, lab.notify, signal));
const callsOf = (lab: HandlerLab, word: string): readonly string[] =>
  lab.calls.filter(({ text }) => text.startsWith(word)).map(({ text }) => text);
const snapshots = (lab: HandlerLab): readonly string[] => readdirSync(path.join(lab.folder, 'snapshots'));

describe('before the first node', () => {
  it('a snapshot is taken, and the images are pulled', async () => {
    const lab = await startHandlerLab();
    writesSnapshots(lab);
    const { problems, snapshot } = await prepare(lab, lab.begin());
    expect(problems).toEqual([]);
    const { path: file = '', bytes, sha256 } = snapshot ?? {};
    expect(path.relative(lab.folder, file)).toMatch(
      /^snapshots\/etcd-homelab-v1\.13\.1-2026-11-23T05-\d\d-\d\d\.\d{3}Z\.db$/,
    );
    expect(readFileSync(file)).toEqual(content);
    expect(bytes).toBe(content.length);
    expect(sha256).toBe(createHash('sha256').update(content).digest('hex'));
    expect(statSync(file).mode & 0o777).toBe(0o600);
    expect(statSync(path.dirname(file)).mode & 0o777).toBe(0o700);
    expect(callsOf(lab, 'etcd snapshot')).toHaveLength(1);
    expect(callsOf(lab, 'image pull')).toHaveLength(3);
    expect(lab.told).toContain('taking an etcd snapshot');
    expect(lab.told.at(-1)).toBe('image pulled on 3 of 3 nodes');
  });

  it('older snapshots are deleted, but not that of an unfinished run or of another cluster', async () => {
    const lab = await startHandlerLab();
    updateStore(lab.store, (state) => ({ ...state, clusterKey: '3fa91c07aabbccdd' }));
    writesSnapshots(lab, buildSnapshotFile({ at: 0, revision: 5, cordoned: [], deleted: [], hostnames: [] }));
    async function run(isEnded: boolean, changes: Partial<RunState['plan']> = {}): Promise<string> {
      const state = lab.begin(changes);
      const { snapshot } = await prepare(lab, state);
      const at = Date.now();
      const address = state.plan.nodes[0]?.address ?? '';
      const journal = createJournal(lab.folder, state.plan, at);
      journal.append({ at, event: { type: 'prepared', problems: [], snapshot, ticket: state.ticket } });
      if (isEnded) journal.append({ at, event: { type: 'chosen', address, choice: 'abort' } });
      journal.close();
      return path.basename(snapshot?.path ?? '');
    }
    const kept = [await run(false), await run(true, { clusterId: 'another' })];
    await run(true);
    kept.push(await run(true), await run(true), await run(true));
    expect(snapshots(lab)).toEqual(kept);
    expect(kept[0]).toMatch(/Z-3fa91c07\.db$/);
    expect(lab.told).toContain('deleted 1 etcd snapshot of earlier runs');
  });

  it('an intact snapshot and finished pulls are not repeated', async () => {
    const lab = await startHandlerLab();
    writesSnapshots(lab);
    const state = lab.begin();
    const { snapshot } = await prepare(lab, state);
    lab.calls.splice(0);
    expect(await prepare(lab, { ...state, snapshot })).toEqual({ problems: [], snapshot });
    expect(callsOf(lab, 'etcd snapshot')).toEqual([]);
    expect(callsOf(lab, 'image pull')).toEqual([]);

    writeFileSync(snapshot?.path ?? '', 'cut');
    const again = await prepare(lab, { ...state, snapshot });
    expect(again.problems).toEqual([]);
    expect(again.snapshot?.path).not.toBe(snapshot?.path);
  });

  it('nodes that are done need no image', async () => {
    const lab = await startHandlerLab();
    writesSnapshots(lab);
    const state = lab.begin();
    const nodes = state.nodes.map((node, index) => ({
      ...node,
      ...(index === 0 ? { state: 'done' as const } : {}),
    }));
    await prepare(lab, { ...state, nodes });
    expect(lab.told.at(-1)).toBe('image pulled on 2 of 2 nodes');
  });

  it('a failed pull is reported with its node, and retried the next time', async () => {
    const lab = await startHandlerLab();
    writesSnapshots(lab);
    const writing = lab.intercept;
    const stderr = 'rpc error: code = NotFound desc = manifest unknown\n';
    lab.intercept = (call) =>
      isPull(call) && call.nodes[0] === '192.168.1.102'
        ? Promise.resolve(answer({ exitCode: 1, stderr }))
        : writing(call);
    const state = lab.begin();
    const { problems, snapshot } = await prepare(lab, state);
    expect(problems).toEqual([expect.stringMatching(/^intel cannot pull factory\..*:v1\.13\.9: .*manifest unknown/)]);
    expect(lab.told.at(-1)).toBe('image pulled on 2 of 3 nodes');
    lab.intercept = writing;
    lab.calls.splice(0);
    expect(await prepare(lab, { ...state, snapshot })).toEqual({ problems: [], snapshot });
    expect(callsOf(lab, 'image pull')).toHaveLength(1);
  });
});

describe('preparation fails on a snapshot', () => {
  const refused = answer({
    exitCode: 1,
    stderr: 'error reading: rpc error: code = PermissionDenied desc = not authorized\n',
  });

  it.each<[string, string | null, (file: string) => CallResult, string]>([
    ['that is empty', '', (file) => saved(file, 0), 'is empty'],
    ['that was never written', null, (file) => saved(file, 19), 'talosctl wrote no etcd snapshot'],
    ['that is cut', 'all', (file) => saved(file, 19), 'has 3 bytes, but talosctl reports 19'],
    ['that is refused', 'all', () => refused, 'could not take an etcd snapshot from 192.168.1.10'],
  ])('%s', async (_, written, say, words) => {
    const lab = await startHandlerLab();
    lab.intercept = (call) => {
      if (!isSnapshot(call)) return undefined;
      const file = call.command[2] ?? '';
      if (written !== null) writeFileSync(file, written);
      return Promise.resolve(say(file));
    };
    const { problems, snapshot } = await prepare(lab, lab.begin());
    expect(problems).toEqual([expect.stringContaining(words)]);
    expect(snapshot).toBeNull();
    expect(snapshots(lab)).toEqual([]);
    expect(callsOf(lab, 'image pull')).toEqual([]);
  });

  it('only once if the run goes back, and the images are pulled the second time', async () => {
    const lab = await startHandlerLab();
    lab.intercept = (call) => (isSnapshot(call) ? Promise.resolve(refused) : undefined);
    const state = lab.begin({ step: { kind: 'talos', from: 'v1.13.9', to: 'v1.13.1', why: 'target', etcd: null } });
    const { problems, snapshotProblem } = await prepare(lab, state);
    expect(problems).toEqual([expect.stringContaining('if you continue')]);
    expect(await prepare(lab, { ...state, snapshotProblem })).toEqual({
      problems: [],
      snapshot: null,
      snapshotProblem,
    });
    expect(callsOf(lab, 'image pull')).toHaveLength(3);
  });

  it('whose folder cannot be created', async () => {
    const lab = await startHandlerLab();
    writeFileSync(path.join(lab.folder, 'snapshots'), 'a file');
    const { problems } = await prepare(lab, lab.begin());
    expect(problems).toEqual([expect.stringMatching(/^the etcd snapshot \/.* cannot be saved: /)]);
    expect(callsOf(lab, 'etcd snapshot')).toEqual([]);
  });

  it('in a read-only session', async () => {
    const lab = await startHandlerLab();
    const state = lab.begin();
    updateStore(lab.store, (cluster) => ({ ...cluster, readOnly: true }));
    const { problems } = await prepare(lab, state);
    expect(problems).toEqual(['this session is read-only: nothing is changed']);
    expect(lab.calls).toEqual([]);
  });

  it('when no healthy etcd member responds', async () => {
    const lab = await startHandlerLab();
    const state = lab.begin();
    for (const node of ['192.168.1.101', '192.168.1.102', '192.168.1.103'])
      lab.runner.fault({ name: 'node-down', node });
    const { problems } = await prepare(lab, state);
    expect(problems).toEqual(['cannot take an etcd snapshot, because no control plane with a healthy member responds']);
  });
});

it('an abort cancels the pulls, and nothing starts after it', async () => {
  const lab = await startHandlerLab();
  writesSnapshots(lab);
  const writing = lab.intercept;
  const signals: AbortSignal[] = [];
  const allPulling = Promise.withResolvers<void>();
  lab.intercept = (call) => {
    if (!isPull(call)) return writing(call);
    if (call.signal && signals.push(call.signal) === 3) allPulling.resolve();
    return new Promise<CallResult>(() => {});
  };
  const state = lab.begin();
  const abort = new AbortController();
  const work = lab.handlers.prepare(state, lab.notify, abort.signal);
  await passUntil(allPulling.promise);
  abort.abort();
  const { snapshot } = await work;
  expect(snapshot).not.toBeNull();
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, true, true]);

  lab.calls.splice(0);
  await passUntil(lab.handlers.prepare(state, lab.notify, AbortSignal.abort()));
  expect(callsOf(lab, 'etcd snapshot')).toEqual([]);
  expect(callsOf(lab, 'image pull')).toEqual([]);
});
